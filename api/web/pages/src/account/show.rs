//! `GET /account`.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read as _, View};
use woad_enrolment::new_address;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::{factor, rules, signin};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;

use super::identities::{self, IdentityLine};
use super::person::Person;
use super::profile;
use super::sessions::SessionLine;
use crate::error::PageError;
use crate::factor::OwnFactors;
use crate::faults::Faults;
use crate::html::plain;
use crate::login::provider::{self, Button};
use crate::rules::standing;
use crate::shell::Shell;
use crate::{certificate, new_password, page, support};

#[derive(Template)]
#[template(path = "account.html")]
struct AccountTemplate {
    shell: Shell,
    /// An error that does not concern the new password.
    wrong: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    person: Person,
    /// The user's status regarding the acceptable use policy, if the realm has one.
    rules: Option<String>,
    /// That status, if the user has to sign soon.
    rules_due: Option<String>,
    /// Whether the user may edit any profile field.
    can_edit: bool,
    /// Whether the user may change their email address.
    can_move: bool,
    /// The user's second factors; `None` if second factors are not available yet.
    factors: Option<OwnFactors>,
    identities: Vec<IdentityLine>,
    /// Whether this browser's certificate can be linked.
    can_link: bool,
    /// The providers at which an account can be linked.
    providers: Vec<Button>,
    sessions: Vec<SessionLine>,
    hint: String,
    /// Tells a user without a password whom to ask for one.
    ask: Safe<String>,
}

impl AccountTemplate {
    /// Returns whether the password form is expanded, which it is when it has errors.
    const fn at_password(&self) -> bool {
        self.refusal.is_some() || !self.faults.is_empty()
    }
}

/// The HTTP status and the messages of the account page.
#[derive(Default)]
pub(crate) struct Said {
    pub(crate) status: StatusCode,
    /// An error that does not concern the new password.
    pub(crate) wrong: Option<String>,
    /// The reason why a new password was rejected.
    pub(crate) refusal: Option<String>,
    pub(crate) faults: Faults,
}

/// Returns the success message for the action in the `done` query parameter.
fn done(visitor: &Visitor) -> Option<Outcome> {
    let key = match visitor.asked("done") {
        "session" => "account-done-session",
        "approval" => "account-done-approval",
        "certificate" => "account-done-certificate",
        "unlinked" => "account-done-unlinked",
        "factor" => "factor-added",
        "again" => "factor-again",
        "joined" => "account-done-joined",
        "merged" => "account-done-merged",
        "profile" => "account-done-profile",
        "rules" => "account-done-rules",
        _ => return None,
    };
    Some(Outcome::good(visitor.lang().text(key)))
}

/// Handles `GET /account`: shows the signed-in user's account page.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Said::default()).await
}

/// Renders the page from a single view.
pub(crate) async fn draw(visitor: &Visitor, said: Said) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view)).await?;
    let shell = Shell { failed: said.status.is_client_error(), ..template.shell };
    let Said { status, wrong, refusal, faults } = said;
    Ok(page::show_console(status, &AccountTemplate { shell, wrong, refusal, faults, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>) -> Result<AccountTemplate, Abort> {
    let (lang, visit, session) = (visitor.lang(), &visitor.visit, &visitor.session);
    let (realm, user, id) = (&visit.call.realm, session.user(), visitor.id());
    let seen = visitor.see(view, Right::ActFor(id))?;
    let shell = visitor.shell(view, Place::Account)?;
    let rules = rules::get(view, &realm.key)?.map(|rules| standing(lang, &rules, &user.row, view.now()));
    Ok(AccountTemplate {
        wrong: None,
        refusal: None,
        faults: Faults::none(),
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        person: Person::of(lang, &user.row, &seen.roles_of(user)?, seen.has_password(id)?),
        rules_due: rules.as_ref().filter(|rules| rules.is_due).map(|rules| rules.words.clone()),
        rules: rules.filter(|rules| !rules.is_due).map(|rules| rules.words),
        can_edit: profile::is_offered(&realm.row),
        can_move: new_address::is_offered(&realm.row),
        factors: factor::are_available(view).then_some(OwnFactors::of(lang, &seen.factors(id)?)),
        identities: identities::lines(lang, &user.row, view.now()),
        providers: provider::buttons(&visitor.visit, view, None, None)?,
        can_link: signin::takes_certificates(view) && certificate::offered(visit).is_some(),
        sessions: seen.sessions(id)?.iter().map(|stored| SessionLine::of(lang, stored, session, view.now())).collect(),
        hint: new_password::hint(lang, &realm.row),
        ask: if session.user().row.managed.is_some() {
            plain(&lang.text("provider-password"))
        } else {
            support::ask(
                lang,
                &realm.row,
                &shell.organisation,
                "account-password-none",
                "account-password-none-general",
            )
        },
        shell: Shell { outcome: shell.outcome.or_else(|| done(visitor)), ..shell },
    })
}
