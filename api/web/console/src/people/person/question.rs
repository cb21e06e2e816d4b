//! The page shown before an action on one user, which asks for confirmation or for the value to add.

use raft_store_core::{Abort, Stored, View};
use woad_identity::access::Right;
use woad_identity::role::Role;
use woad_identity::user::{LinkedIdentity, Users};
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::step::Step;
use super::{href, name};
use crate::groups::choose::{self, Reach};
use crate::people::roles;

/// The names of the form fields.
pub(super) const CERTIFICATE: &str = "lines-certificate";
pub(super) const SUBJECT: &str = "subject";
pub(super) const ISSUER: &str = "issuer";
pub(super) const KEY: &str = "lines-key";
pub(super) const KIND: &str = "kind";
pub(super) const ROLE: &str = "role";
pub(super) const GROUP: &str = "group";
pub(super) const DAY: &str = "day";
pub(super) const NAME: &str = "name";
pub(super) const VALUE: &str = "value";

/// The value of the role field for the group manager role.
pub(super) const MANAGER: &str = "manager";

/// Returns the message keys for the title, which takes the user's `$name`, and for the button. Returns `None` if the
/// action needs no confirmation.
const fn words(step: Step) -> Option<(&'static str, &'static str)> {
    Some(match step {
        Step::MailLink | Step::ShowLink | Step::RemoveAttribute | Step::RemoveLabel => return None,
        Step::ResetFactors => ("person-ask-reset-factors", "person-reset-factors"),
        Step::EndAccess => ("person-ask-end-access", "account-session-end-all"),
        Step::Withdraw => ("person-ask-withdraw", "person-withdraw"),
        Step::AddCertificate => ("person-ask-certificate", "person-add"),
        Step::AddKey => ("person-ask-key", "person-add"),
        Step::AddLogin => ("person-ask-login", "person-add"),
        Step::RemoveCertificate | Step::RemoveKey | Step::RemoveLogin => ("person-ask-unlink", "person-unlink-it"),
        Step::GiveRole => ("person-ask-role", "person-give"),
        Step::WithdrawRole => ("person-ask-withdraw-role", "person-withdraw"),
        Step::AskAgain => ("person-ask-sign-again", "person-ask-again"),
        Step::SignFor => ("person-ask-sign-for", "person-sign-for"),
        Step::SetAttribute => ("person-ask-attribute", "profile-save"),
        Step::SetLabel => ("person-ask-label", "profile-save"),
        Step::Delete => ("person-ask-delete", "person-delete"),
        Step::Erase => ("person-ask-erase", "person-erase"),
    })
}

/// Returns the message key that describes an action's effect on the user.
const fn meaning(step: Step) -> Option<&'static str> {
    Some(match step {
        Step::ResetFactors => "person-means-reset-factors",
        Step::EndAccess => "person-means-end-access",
        Step::Withdraw => "person-means-withdraw",
        Step::RemoveCertificate | Step::RemoveKey | Step::RemoveLogin => "person-means-unlink",
        Step::WithdrawRole => "person-means-withdraw-role",
        Step::AskAgain => "person-means-sign-again",
        Step::SetAttribute => "person-means-attribute",
        Step::Delete => "person-means-delete",
        Step::Erase => "person-means-erase",
        _ => return None,
    })
}

/// Counts what a user loses with their account. Help desk staff may lack the permission to see the user's sessions and
/// clients.
fn loses(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Vec<(&'static str, usize)>, Abort> {
    let (id, row) = (person.key.1, &person.row);
    let groups = visitor.see(view, Right::ReadGroupsOf(id))?.memberships_of(id)?.len();
    let identities = row.certificates.len() + row.ssh_keys.len() + row.linked.len();
    let mut all = vec![("person-loses-groups", groups), ("person-loses-identities", identities)];
    all.extend(uses(visitor, view, person)?);
    if visitor.has(view, Right::ReadOwned(id))? {
        all.push(("person-loses-own", visitor.see(view, Right::ReadOwned(id))?.clients_of(id)?.len()));
    }
    Ok(all)
}

/// Counts the user's sessions and the clients that have access to the account.
fn uses(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Vec<(&'static str, usize)>, Abort> {
    let id = person.key.1;
    if !visitor.has(view, Right::ReadOwned(id))? {
        return Ok(Vec::new());
    }
    let seen = visitor.see(view, Right::ReadOwned(id))?;
    let applications = seen.accesses(id)?.clients.len();
    Ok(vec![("people-ask-sessions", seen.sessions(id)?.len()), ("people-ask-applications", applications)])
}

fn line(lang: Lang, id: &str, key: &str) -> Input {
    Input::line(id, lang.text(key), "off")
}

fn optional(input: Input, hint: String) -> Input {
    Input { required: false, hint, ..input }
}

fn roles_to_give(lang: Lang) -> Input {
    let choice = |(role, key, gives): &(Role, &str, &str)| Choice {
        hint: lang.text(gives),
        ..Choice::new(role.name(), lang.text(key))
    };
    let manager = Choice {
        hint: lang.text("person-role-manager-gives"),
        ..Choice::new(MANAGER, lang.text("person-role-managing"))
    };
    let choices = roles::OF_REALM.iter().map(choice).chain([manager]).collect();
    Input { typed: Typed::Radio(choices), ..line(lang, ROLE, "person-role") }
}

async fn inputs(visitor: &Visitor, step: Step) -> Result<Vec<Input>, PageError> {
    let lang = visitor.lang();
    let day = |key, hint| optional(Input { max: 32, ..line(lang, DAY, key) }, lang.text(hint));
    let mut all = match step {
        Step::AddCertificate => vec![
            optional(
                Input { typed: Typed::Lines, max: 16_384, ..line(lang, CERTIFICATE, "person-certificate") },
                lang.text("person-certificate-hint"),
            ),
            optional(Input { max: 1024, ..line(lang, SUBJECT, "certificate-subject") }, lang.text("person-names-hint")),
            optional(Input { max: 1024, ..line(lang, ISSUER, "certificate-issuer") }, String::new()),
        ],
        Step::AddKey => {
            let hint = lang.text("person-key-hint");
            vec![Input { typed: Typed::Lines, max: 16_384, hint, ..line(lang, KEY, "person-key") }]
        }
        Step::AddLogin => {
            let kinds = [(LinkedIdentity::OIDC, "OpenID Connect"), (LinkedIdentity::SAML, "SAML")];
            let kinds = kinds.map(|(kind, name)| Choice::new(kind.to_string(), name));
            vec![
                Input { typed: Typed::Radio(kinds.into()), ..line(lang, KIND, "person-login-kind") },
                Input {
                    max: 1024,
                    hint: lang.text("person-login-issuer-hint"),
                    ..line(lang, ISSUER, "person-login-issuer")
                },
                Input {
                    max: 1024,
                    hint: lang.text("person-login-subject-hint"),
                    ..line(lang, SUBJECT, "person-login-subject")
                },
            ]
        }
        Step::GiveRole => vec![roles_to_give(lang), day("person-role-until", "person-role-until-hint")],
        Step::SignFor => vec![day("person-signed-on", "person-signed-on-hint")],
        Step::SetAttribute => {
            vec![
                Input { max: 64, ..line(lang, NAME, "person-note-name") },
                optional(line(lang, VALUE, "person-note-value"), String::new()),
            ]
        }
        Step::SetLabel => vec![
            Input { max: 321, hint: lang.text("person-label-hint"), ..line(lang, NAME, "person-note-name") },
            optional(Input { max: 64, ..line(lang, VALUE, "person-note-value") }, String::new()),
        ],
        _ => Vec::new(),
    };
    all = all.into_iter().map(|input| input.typed_in(visitor.form())).collect();
    if step == Step::GiveRole {
        let group = Input { required: false, ..line(lang, GROUP, "person-role-group") };
        let group = choose::inputs(visitor, group, &Reach::managed(visitor).await?).await?;
        drop(all.splice(1..1, group));
    }
    for input in &mut all {
        // A radio group always has a selection.
        if let (true, Typed::Radio(choices)) = (input.value.is_empty(), &input.typed)
            && let Some(first) = choices.first()
        {
            input.value.clone_from(&first.value);
        }
    }
    Ok(all)
}

/// Returns the value that the user confirms.
pub(super) fn sure(step: Step, counts: &[(&str, usize)]) -> String {
    format!("{} {counts:?}", step.name())
}

/// Builds the confirmation page. Returns `None` if the action needs none.
pub(super) async fn of(visitor: &Visitor, person: &Stored<Users>, step: Step) -> Result<Option<Question>, PageError> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let Some((title, submit)) = words(step) else { return Ok(None) };
    let counts = visitor.read(|view| match step {
        Step::Delete | Step::Erase => loses(visitor, view, person),
        Step::EndAccess => uses(visitor, view, person),
        _ => Ok(Vec::new()),
    });
    let counts = counts.await?;
    let means = meaning(step).map(|key| lang.text(key));
    let lines = counts.iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.with(key, "count", *count));
    let typed = inputs(visitor, step).await?;
    let is_typed =
        |name: &str| ["csrf", "sure", "by", "kept"].contains(&name) || typed.iter().any(|input| input.id == name);
    let fields = visitor.form().parameters().iter().filter(|(name, _)| !is_typed(name)).cloned().collect();
    Ok(Some(Question {
        title: lang.with(title, "name", name(person)),
        words: means.into_iter().chain(lines).map(|words| plain(&words)).collect(),
        submit: lang.text(submit),
        action: href(id),
        fields,
        sure: sure(step, &counts),
        back: href(id),
        inputs: typed,
        ..Question::default()
    }))
}
