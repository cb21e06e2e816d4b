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
    /// Why something else than a new password was refused.
    wrong: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    person: Person,
    /// How they stand with the rules of use, if there are any.
    rules: Option<String>,
    /// The same if they have to sign soon.
    rules_due: Option<String>,
    /// Whether there is anything of their profile that they may change.
    can_edit: bool,
    /// The same for their e-mail address.
    can_move: bool,
    /// `None`: nobody can have any yet.
    factors: Option<OwnFactors>,
    identities: Vec<IdentityLine>,
    /// Whether the certificate of this browser can be linked.
    can_link: bool,
    /// The providers at which an account can be linked.
    providers: Vec<Button>,
    sessions: Vec<SessionLine>,
    hint: String,
    /// Whom somebody without a password asks for one.
    ask: Safe<String>,
}

impl AccountTemplate {
    /// Whether the form for a new password is unfolded: when something is to be mended there.
    const fn at_password(&self) -> bool {
        self.refusal.is_some() || !self.faults.is_empty()
    }
}

/// Status and messages of the page, beside the account's data.
#[derive(Default)]
pub(crate) struct Said {
    pub(crate) status: StatusCode,
    /// Why something was refused.
    pub(crate) wrong: Option<String>,
    /// Why a new password was refused.
    pub(crate) refusal: Option<String>,
    pub(crate) faults: Faults,
}

/// What the address says was done before.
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

/// See the module's documentation.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Said::default()).await
}

/// The page, read from one view.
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
