//! `GET /login/welcome`: the page for a user who has authenticated with a provider account that is not linked to any
//! account here.
//!
//! The page is the same whether or not an account here has the user's email address.

use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Freshness, Read};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::realm::Admission;
use woad_identity_sources::provider::Arrival;

use crate::error::PageError;
use crate::html::{around_two, escaped, inner_link};
use crate::message::{self, Message};
use crate::visit::Visit;
use crate::{language, shell, support};

/// Returns the unlinked identity that this browser has authenticated at a provider.
pub(crate) fn arrival(visit: &Visit, read: &impl Read) -> Result<Option<Arrival>, Abort> {
    Arrival::open(read, &visit.call.realm.key, visit.call.cookie(cookie::ARRIVAL))
}

pub(crate) async fn welcome(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let (lang, realm) = (visit.lang, &visit.call.realm);
    let arrival = visit
        .view(Freshness::Local, |view| arrival(&visit, view))
        .await?
        .ok_or_else(|| visit.fail(PageFault::Stale))?;
    let link = inner_link("/account/logins/link", &lang.text("provider-welcome-link"));
    let mut words = vec![
        around_two(lang, "provider-welcome", ("provider", &arrival.provider), ("name", arrival.called())),
        Safe(format!("{} {}", escaped(&lang.text("register-member")), link.0)),
    ];
    let applies = arrival.may_apply && !matches!(realm.row.registration(), Ok(Admission::Off) | Err(_));
    if !applies {
        words.push(support::ask(
            lang,
            &realm.row,
            &shell::organisation(realm),
            "register-closed",
            "register-closed-general",
        ));
    }
    let onwards = applies.then(|| ("/register".to_owned(), lang.text("login-register")));
    message::show(&visit, StatusCode::OK, Message { title: lang.text("provider-welcome-title"), words, onwards }).await
}
