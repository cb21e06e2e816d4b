//! `/account/email`: users change their email address, and confirm the change at `/account/email/{secret}`, a link that
//! is sent to the new address.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_enrolment::new_address::{self, AskError, ConfirmError, Wish};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::realm;
use woad_identity::text::trimmed;
use woad_identity::user::limits;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::recent;
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::{around, plain};
use crate::input::{Input, Typed};
use crate::page;

const EMAIL: &str = "email";

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (lang, now) = (visitor.lang(), visitor.session.user().row.primary_email());
    let email = Input {
        typed: Typed::Line("email"),
        value: visitor.form().get(EMAIL).unwrap_or_default().to_owned(),
        max: limits::EMAIL,
        ..Input::line(EMAIL, lang.text("account-email-new"), "email")
    };
    let question = Question {
        title: lang.text("account-email-change"),
        words: vec![match now {
            Some(now) => around(lang, "account-email-words", "address", &now.value),
            None => plain(&lang.text("account-email-first")),
        }],
        inputs: vec![email],
        faults,
        submit: lang.text("account-email-submit"),
        action: "/account/email".to_owned(),
        back: "/account".to_owned(),
        ..Question::default()
    };
    visitor.ask(Place::Account, question).await
}

/// Checks that the realm lets users change their email address and that this user signed in recently, because password
/// reset emails go to this address.
async fn entered(visitor: Visitor) -> Result<Visitor, PageError> {
    if !new_address::is_offered(&visitor.visit.call.realm.row) {
        return Err(visitor.visit.fail(PageFault::Forbidden));
    }
    recent::or_again(&visitor).await?;
    Ok(visitor)
}

/// Handles `GET /account/email`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = entered(Visitor::opening(services, call).await?).await?;
    draw(&visitor, Faults::none()).await
}

/// Handles `POST /account/email`. The response is the same whether or not another user has the address.
pub(crate) async fn ask(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = entered(Visitor::sending(services, call).await?).await?;
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    let (lang, random) = (visitor.lang(), visitor.visit.random()?);
    let address = trimmed(visitor.form().get(EMAIL).unwrap_or_default());
    let asked = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return Ok(TxDecision::NoWrite(Err(AskError::Closed)));
        };
        new_address::ask(tx, &realm, address, random, &visitor.caller)
    });
    let key = match asked.await? {
        Ok(()) => {
            let sent = lang.with("account-email-sent", "address", address);
            return visitor.tell("/account", Outcome::good(sent)).await;
        }
        Err(AskError::Closed) => return Err(visitor.visit.fail(PageFault::Forbidden)),
        Err(AskError::Invalid) => "register-no-email",
        Err(AskError::Same) => "account-email-same",
        Err(AskError::TooMany) => "account-email-too-many",
        Err(AskError::TryLater) => "requests-no-mail",
    };
    draw(&visitor, Faults::one(EMAIL, lang.text(key))).await
}

fn secret(visitor: &Visitor) -> &str {
    visitor.path(0)
}

/// Loads the email change that the link refers to, if the link is valid. A user who is signed in to another account is
/// redirected with a message.
async fn wish(visitor: &Visitor) -> Result<Result<Wish, Response>, PageError> {
    let found = visitor.read(|view| new_address::look(view, visitor.realm(), secret(visitor))).await?;
    let wish = found.ok_or_else(|| visitor.visit.fail(PageFault::LinkGone))?;
    if wish.person == visitor.id() {
        return Ok(Ok(wish));
    }
    let user = visitor.session.user().row.user_name.as_str();
    let words = visitor.lang().with("account-email-other", "user", user);
    Ok(Err(visitor.tell("/account", Outcome::bad(words)).await?))
}

/// Handles `GET /account/email/{secret}`. Opening the link changes nothing, because email filters open links too.
pub(crate) async fn show_link(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let wish = match wish(&visitor).await? {
        Ok(wish) => wish,
        Err(elsewhere) => return Ok(elsewhere),
    };
    let lang = visitor.lang();
    let old = visitor.session.user().row.primary_email().filter(|old| old.value != wish.address);
    let question = Question {
        title: lang.text("account-email-confirm-title"),
        words: [
            Some(around(lang, "account-email-confirm", "address", &wish.address)),
            old.map(|old| around(lang, "account-email-old", "address", &old.value)),
        ]
        .into_iter()
        .flatten()
        .collect(),
        submit: lang.text("account-email-confirm-submit"),
        action: format!("/account/email/{}", secret(&visitor)),
        back: "/account".to_owned(),
        ..Question::default()
    };
    visitor.ask(Place::Account, question).await
}

/// Handles `POST /account/email/{secret}`.
pub(crate) async fn confirm(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return Ok(page::see_other(&format!("/account/email/{}", secret(&visitor))));
    }
    let (lang, random) = (visitor.lang(), visitor.visit.random()?);
    let confirmed = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return Ok(TxDecision::NoWrite(Err(ConfirmError::NoLink)));
        };
        new_address::confirm(tx, &realm, secret(&visitor), random, &visitor.caller)
    });
    let outcome = match confirmed.await? {
        Ok(person) => {
            let address = person.row.primary_email().map(|email| email.value.as_str()).unwrap_or_default();
            Outcome::good(lang.with("account-email-done", "address", address))
        }
        Err(ConfirmError::NoLink) => return Err(visitor.visit.fail(PageFault::LinkGone)),
        Err(ConfirmError::Taken) => Outcome::bad(lang.text("account-email-taken")),
        Err(ConfirmError::Unfit(_)) => Outcome::bad(lang.text("confirm-not-merged")),
        Err(ConfirmError::TryLater) => Outcome::bad(lang.text("requests-no-mail")),
    };
    visitor.tell("/account", outcome).await
}
