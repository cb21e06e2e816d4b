//! `POST /people/{id}`: executes an action on one user.

use axum::response::Response;
use raft_store_core::{Abort, Denied, Stored, Tx};
use woad_enrolment::letter::Fresh;
use woad_enrolment::password_link;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::realm::{self, Realms};
use woad_identity::role::{self, Holder, Role};
use woad_identity::step::{self, Step as _, Stop};
use woad_identity::text::trimmed;
use woad_identity::user::{
    self, Attribute, CertificateIdentity, Label, LinkError, LinkedIdentity, NewCertificate, NewSshKey, Provenance,
    PublicKey, Users,
};
use woad_identity::{ClientId, DomainError, GroupId, UserId, consent, erasure, factor, rules, session};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::last_day::end_of;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::question::{self, CERTIFICATE, DAY, GROUP, ISSUER, KEY, KIND, MANAGER, NAME, ROLE, SUBJECT, VALUE};
use super::step::Step;
use super::{href, link, name, open};
use crate::groups::choose::{self, Chosen, Reach};

const BY: Provenance = Provenance::Administrator;

/// The outcome of an action.
enum Taken {
    /// A message to show on the user's page.
    Told(Outcome),
    /// The user no longer has a page.
    Gone(Outcome),
    /// A separate page to return.
    Shown(Response),
    /// The submitted values are invalid.
    Wrong(Faults),
}

/// Returns the message for a domain error.
fn refused(lang: Lang, error: &DomainError) -> String {
    lang.text(match error.code {
        "identity-taken" => "person-not-taken",
        "erased" => "person-not-erased",
        "last-administrator" => "person-not-last",
        "own-role" => "refused-own-role",
        "held-for-ever" => "person-not-held",
        "upgrade-not-finalised" | "not-yet" => "person-not-yet",
        "inactive" => "person-not-active",
        "no-address" | "no-mails" | "outbox-full" => "person-not-mailed",
        "no-rules" => "person-not-ruled",
        _ => "person-not-possible",
    })
}

/// Runs an operation in one transaction.
async fn run<T: Send>(
    visitor: &Visitor,
    mut take: impl FnMut(&mut Tx<'_>, &Stored<Realms>) -> Result<T, Stop<DomainError>> + Send,
) -> Result<Result<T, DomainError>, PageError> {
    let run = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else { return Err(Abort::denied(Denied::Ended)) };
        step::all(tx, |tx| take(tx, &realm))
    });
    run.await
}

/// Parses a certificate from the form: either its PEM text, or its subject and issuer.
fn certificate(form: &Form) -> Result<CertificateIdentity, LinkError> {
    let text = |field| trimmed(form.get(field).unwrap_or_default());
    let read = match text(CERTIFICATE) {
        "" => CertificateIdentity::from_names(text(SUBJECT), text(ISSUER)),
        pem => CertificateIdentity::from_pem(pem),
    };
    read.map_err(LinkError::from)
}

/// Links or unlinks a certificate, an SSH key or an external identity.
async fn link_or_unlink(visitor: &Visitor, id: UserId, step: Step) -> Result<Result<(), DomainError>, PageError> {
    let (form, realm, caller) = (visitor.form(), visitor.realm(), &visitor.caller);
    let text = |field| trimmed(form.get(field).unwrap_or_default()).to_owned();
    let login = LinkedIdentity {
        kind: text(KIND).parse().unwrap_or_default(),
        issuer: text(ISSUER),
        subject: text(SUBJECT),
        ..LinkedIdentity::default()
    };
    let fingerprint = text("fingerprint");
    let done = run(visitor, |tx, _| {
        match step {
            Step::AddCertificate | Step::RemoveCertificate => {
                let identity = certificate(form).map_err(|error| Stop::Answer(error.into()))?;
                if step == Step::AddCertificate {
                    let new = NewCertificate { identity, label: String::new(), primary: false };
                    user::add_certificate(tx, realm, id, &new, BY, caller).step()?;
                } else {
                    user::remove_certificate(tx, realm, id, &identity, caller).step()?;
                }
            }
            Step::AddKey => {
                let key = PublicKey::parse(&text(KEY)).map_err(LinkError::from);
                let key = key.map_err(|error| Stop::Answer(error.into()))?;
                user::add_ssh_key(tx, realm, id, &NewSshKey { key, label: String::new(), primary: false }, BY, caller)
                    .step()?;
            }
            Step::RemoveKey => drop(user::remove_ssh_key(tx, realm, id, &fingerprint, caller).step()?),
            Step::AddLogin => drop(user::link_identity(tx, realm, id, &login, BY, caller).step()?),
            _ => drop(user::unlink_identity(tx, realm, id, &login, caller).step()?),
        }
        Ok(())
    });
    done.await
}

/// Grants the role selected in the form.
async fn give_role(
    visitor: &Visitor,
    person: &Stored<Users>,
) -> Result<Result<Result<(), DomainError>, Faults>, PageError> {
    let (lang, form, id) = (visitor.lang(), visitor.form(), person.key.1);
    let chosen = form.get(ROLE).unwrap_or_default();
    let group = if chosen == MANAGER {
        match choose::chosen(visitor, GROUP, &Reach::managed(visitor).await?).await? {
            Chosen::Group { id, .. } => Some(id),
            Chosen::Nothing => return Ok(Err(Faults::one(GROUP, lang.text("people-need-group")))),
            Chosen::Unknown => return Ok(Err(Faults::one(GROUP, lang.text("tree-unknown")))),
        }
    } else {
        None
    };
    let role = Role::by_name(chosen, group).map_err(|_| visitor.visit.fail(PageFault::BadRequest))?;
    let ends_ms = match trimmed(form.get(DAY).unwrap_or_default()) {
        "" => None,
        day => match end_of(day) {
            Some(ends_ms) => Some(ends_ms),
            None => return Ok(Err(Faults::one(DAY, lang.text("group-requests-no-day")))),
        },
    };
    let given = run(visitor, |tx, realm| {
        Ok(role::grant(tx, &realm.key, role, Holder::Person(id), ends_ms, &visitor.caller).step()?)
    });
    given.await.map(Ok)
}

/// Parses a role in the format of `Role`'s `Display`.
fn role(text: &str) -> Option<Role> {
    let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
    Role::by_name(name, group.map(GroupId::parse).transpose().ok()?).ok()
}

/// Splits a label into its prefix, which may be empty, and its name.
fn label(text: &str) -> (&str, &str) {
    text.rsplit_once('/').unwrap_or(("", text))
}

/// Sets or removes an attribute or a label. The outcome's undo button restores the previous value.
async fn note(
    visitor: &Visitor,
    person: &Stored<Users>,
    step: Step,
) -> Result<Result<Outcome, DomainError>, PageError> {
    let (lang, form, id, caller) = (visitor.lang(), visitor.form(), person.key.1, &visitor.caller);
    let text = |field| trimmed(form.get(field).unwrap_or_default()).to_owned();
    let (name, value) = (text(NAME), text(VALUE));
    let (prefix, leaf) = label(&name);
    let done = run(visitor, |tx, realm| {
        match step {
            Step::SetAttribute => {
                let attribute = Attribute { name: name.clone(), value: value.clone(), ..Attribute::default() };
                user::set_attribute(tx, realm, id, &attribute, BY, caller).step()?;
            }
            Step::RemoveAttribute => drop(user::remove_attribute(tx, realm, id, &name, caller).step()?),
            Step::SetLabel => {
                let label = Label { prefix: prefix.to_owned(), name: leaf.to_owned(), value: value.clone() };
                user::set_label(tx, realm, id, &label, caller).step()?;
            }
            _ => drop(user::remove_label(tx, realm, id, prefix, leaf, caller).step()?),
        }
        Ok(())
    });
    if let Err(error) = done.await? {
        return Ok(Err(error));
    }
    let row = &person.row;
    let (set, remove, before) = match step {
        Step::SetAttribute | Step::RemoveAttribute => {
            let before = row.attributes.iter().find(|one| one.name == name).map(|one| &one.value);
            (Step::SetAttribute, Step::RemoveAttribute, before)
        }
        _ => {
            let before = row.labels.iter().find(|one| one.prefix == prefix && one.name == leaf).map(|one| &one.value);
            (Step::SetLabel, Step::RemoveLabel, before)
        }
    };
    let (act, value) = before.map_or((remove, ""), |value| (set, value.as_str()));
    let sure = question::sure(act, &[]);
    let fields = [("act", act.name()), (NAME, name.as_str()), (VALUE, value), ("sure", sure.as_str())];
    Ok(Ok(Outcome::good(lang.text("person-done-note")).with_undo(href(id), &fields)))
}

/// Emails the user a link to set a new password, or shows the link.
async fn send_link(visitor: &Visitor, person: &Stored<Users>, step: Step) -> Result<Taken, PageError> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let error = if step == Step::ShowLink {
        match link::show(visitor, id, &name(person)).await? {
            Ok(response) => return Ok(Taken::Shown(response)),
            Err(error) => DomainError::from(error),
        }
    } else {
        let fresh = Fresh::new(visitor.visit.random()?, visitor.visit.random()?);
        let mailed = run(visitor, |tx, realm| Ok(password_link::mail(tx, realm, id, &fresh, &visitor.caller).step()?));
        match mailed.await? {
            Ok(to) => return Ok(Taken::Told(Outcome::good(lang.with("person-done-mailed", "address", to)))),
            Err(error) => error,
        }
    };
    Ok(Taken::Told(Outcome::bad(refused(lang, &error))))
}

/// Deletes or erases the user.
async fn remove(visitor: &Visitor, person: &Stored<Users>, step: Step) -> Result<Taken, PageError> {
    let (lang, id, caller) = (visitor.lang(), person.key.1, &visitor.caller);
    let called = UserId::from_random(visitor.visit.random()?);
    let done = run(visitor, |tx, realm| {
        if step == Step::Erase {
            erasure::erase(tx, &realm.key, id, called, caller).step()?;
        } else {
            user::delete(tx, &realm.key, id, caller).step()?;
        }
        Ok(())
    });
    let key = if step == Step::Erase { "person-done-erase" } else { "person-done-delete" };
    Ok(match done.await? {
        Ok(()) => Taken::Gone(Outcome::good(lang.with(key, "name", name(person)))),
        Err(error) => Taken::Told(Outcome::bad(refused(lang, &error))),
    })
}

async fn take(visitor: &Visitor, person: &Stored<Users>, step: Step) -> Result<Taken, PageError> {
    let (lang, form, id, caller) = (visitor.lang(), visitor.form(), person.key.1, &visitor.caller);
    // The field on which to report an error, and the message key for success.
    let (field, key, done) = match step {
        Step::MailLink | Step::ShowLink => return send_link(visitor, person, step).await,
        Step::Delete | Step::Erase => return remove(visitor, person, step).await,
        Step::AddCertificate => (Some(CERTIFICATE), "person-done-added", link_or_unlink(visitor, id, step).await?),
        Step::AddKey => (Some(KEY), "person-done-added", link_or_unlink(visitor, id, step).await?),
        Step::AddLogin => (Some(SUBJECT), "person-done-added", link_or_unlink(visitor, id, step).await?),
        Step::RemoveCertificate | Step::RemoveKey | Step::RemoveLogin => {
            (None, "person-done-unlinked", link_or_unlink(visitor, id, step).await?)
        }
        Step::SetAttribute | Step::SetLabel | Step::RemoveAttribute | Step::RemoveLabel => {
            match note(visitor, person, step).await? {
                Ok(outcome) => return Ok(Taken::Told(outcome)),
                Err(error) => (Some(NAME), "person-done-note", Err(error)),
            }
        }
        Step::GiveRole => match give_role(visitor, person).await? {
            Ok(done) => (Some(ROLE), "person-done-role", done),
            Err(faults) => return Ok(Taken::Wrong(faults)),
        },
        Step::WithdrawRole => {
            let role = form.get(ROLE).and_then(role).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
            let done =
                run(visitor, |tx, realm| Ok(role::withdraw(tx, &realm.key, role, Holder::Person(id), caller).step()?));
            (None, "person-done-role-withdrawn", done.await?)
        }
        Step::ResetFactors => {
            let _had_none = visitor.transact(|tx| factor::reset(tx, visitor.realm(), id, caller)).await?;
            (None, "person-done-reset-factors", Ok(()))
        }
        Step::EndAccess => {
            let done = run(visitor, |tx, realm| {
                session::end_all_access(tx, &realm.key, id, caller)?.into_inner();
                Ok(())
            });
            (None, "person-done-end-access", done.await?)
        }
        Step::Withdraw => {
            let client = form.get("client").and_then(|id| ClientId::parse(id).ok());
            let client = client.ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
            let _already_gone =
                visitor.transact(|tx| consent::remove(tx, visitor.realm(), id, &client, caller)).await?;
            (None, "account-done-approval", Ok(()))
        }
        Step::AskAgain => {
            let done = run(visitor, |tx, realm| {
                rules::ask_again(tx, &realm.key, id, caller).step()?;
                Ok(())
            });
            (None, "person-done-ask-again", done.await?)
        }
        Step::SignFor => {
            let at_ms = match trimmed(form.get(DAY).unwrap_or_default()) {
                "" => None,
                day => match end_of(day) {
                    Some(ms) => Some(ms.saturating_sub(1)),
                    None => return Ok(Taken::Wrong(Faults::one(DAY, lang.text("group-requests-no-day")))),
                },
            };
            let done = run(visitor, |tx, realm| {
                rules::sign_for(tx, &realm.key, id, at_ms, caller).step()?;
                Ok(())
            });
            (Some(DAY), "person-done-sign-for", done.await?)
        }
    };
    Ok(match (done, field) {
        (Ok(()), _) => Taken::Told(Outcome::good(lang.text(key))),
        (Err(error), Some(field)) => Taken::Wrong(Faults::one(field, refused(lang, &error))),
        (Err(error), None) => Taken::Told(Outcome::bad(refused(lang, &error))),
    })
}

/// Asks for confirmation if the action needs it, and otherwise executes it.
pub(in crate::people) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let person = open(&visitor).await?;
    let step = Step::of(visitor.form()).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let mut question = question::of(&visitor, &person, step).await?;
    if let Some(question) = question.take_if(|question| visitor.only_shows() || !visitor.is_sure(&question.sure)) {
        return visitor.ask(Place::People, question).await;
    }
    let own = href(person.key.1);
    if visitor.only_shows() {
        return Ok(page::see_other(&own));
    }
    match take(&visitor, &person, step).await? {
        Taken::Told(outcome) => visitor.tell(&own, outcome).await,
        Taken::Gone(outcome) => visitor.tell("/people", outcome).await,
        Taken::Shown(response) => Ok(response),
        Taken::Wrong(faults) => match question {
            Some(question) => visitor.ask(Place::People, Question { faults, ..question }).await,
            None => {
                visitor.tell(&own, Outcome::bad(faults.iter().map(|one| one.words.clone()).collect::<String>())).await
            }
        },
    }
}
