//! `/account/logins/…`: users link and unlink their accounts at other providers.

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::Read as _;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::access;
use woad_identity::user::{self, LinkedIdentity, UnlinkOwnError};
use woad_identity_sources::provider::{self, Arrival};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::html::{around, around_two};
use crate::{come_back, login, page};

const ISSUER: &str = "issuer";
const SUBJECT: &str = "subject";

const LINK: &str = "/account/logins/link";

/// Loads the external account that this browser has authenticated at a provider. A user who did not sign in here
/// recently must do so again first: a session left open must not be enough to gain permanent access.
async fn arrival(visitor: &Visitor) -> Result<Arrival, PageError> {
    let visit = &visitor.visit;
    let (arrival, now) = visitor.read(|view| Ok((login::provider::arrival(visit, view)?, view.now()))).await?;
    let arrival = arrival.ok_or_else(|| visit.fail(PageFault::Stale))?;
    if !access::can_add_credential(&visitor.session, now, false) {
        let back = come_back::continuation(visit, LINK).await?;
        return Err(PageError::instead(page::see_other(&format!("/login?continue={back}&done=again"))));
    }
    Ok(arrival)
}

async fn ask_to_link(visitor: &Visitor, arrival: &Arrival) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let question = Question {
        title: lang.with("provider-link-title", "provider", arrival.provider.as_str()),
        words: vec![around_two(
            lang,
            "provider-link-words",
            ("name", arrival.called()),
            ("user", &visitor.session.user().row.user_name),
        )],
        submit: lang.text("provider-link-submit"),
        action: LINK.to_owned(),
        sure: arrival.account().subject,
        back: "/account".to_owned(),
        ..Question::default()
    };
    visitor.ask(Place::Account, question).await
}

/// Handles `GET /account/logins/link`.
pub(crate) async fn show_link(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    ask_to_link(&visitor, &arrival(&visitor).await?).await
}

/// Handles `POST /account/logins/link`.
pub(crate) async fn link(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (arrival, lang) = (arrival(&visitor).await?, visitor.lang());
    if visitor.only_shows() || !visitor.is_sure(&arrival.account().subject) {
        return ask_to_link(&visitor, &arrival).await;
    }
    let outcome = match visitor.transact(|tx| provider::link(tx, visitor.realm(), &arrival, &visitor.caller)).await? {
        Ok(()) => Outcome::good(lang.with("provider-linked", "provider", arrival.provider.as_str())),
        Err(_) => Outcome::bad(lang.with("provider-not-linked", "provider", arrival.provider.as_str())),
    };
    let mut response = visitor.tell("/account", outcome).await?;
    response.headers_mut().extend(cookie::ARRIVAL.clear().map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Handles `POST /account/logins/remove`. Asks for confirmation first, because the account may be the user's usual way
/// to sign in.
pub(crate) async fn unlink(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let sent = |name: &str| visitor.form().get(name).unwrap_or_default();
    let is_it = |one: &&LinkedIdentity| one.issuer == sent(ISSUER) && one.subject == sent(SUBJECT);
    let Some(login) = visitor.session.user().row.linked.iter().find(is_it) else {
        return Ok(page::see_other("/account"));
    };
    let (lang, sure) = (visitor.lang(), login.subject.as_str());
    if visitor.only_shows() || !visitor.is_sure(sure) {
        let question = Question {
            title: lang.text("account-login-remove-title"),
            words: vec![around(lang, "account-login-remove-words", "issuer", &login.issuer)],
            submit: lang.text("account-identity-remove"),
            action: "/account/logins/remove".to_owned(),
            fields: [ISSUER, SUBJECT].map(|name| (name.to_owned(), sent(name).to_owned())).into(),
            sure: sure.to_owned(),
            back: "/account".to_owned(),
            ..Question::default()
        };
        return visitor.ask(Place::Account, question).await;
    }
    let (realm, id, caller) = (visitor.realm(), visitor.id(), &visitor.caller);
    let gone = visitor.transact(|tx| user::unlink_own_login(tx, realm, id, login, caller)).await?;
    let outcome = match gone {
        Err(UnlinkOwnError::LastWayIn) => Outcome::bad(lang.text("account-login-last")),
        Ok(_) | Err(UnlinkOwnError::Unlink(_)) => Outcome::good(lang.text("account-login-removed")),
    };
    visitor.tell("/account", outcome).await
}
