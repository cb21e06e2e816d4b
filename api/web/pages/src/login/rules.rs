//! `/login/rules`: a user who has to sign the acceptable use policy does so, and continues to their destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Timestamp};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::pending::{self, LivePending, NotAccepted};
use woad_identity::rules::{Rules, SignError};

use super::choose_password::finish;
use crate::error::PageError;
use crate::pending::Onwards;
use crate::rules::{Form, current, draw, version};
use crate::visit::Visit;
use crate::{language, page};

const PATH: &str = "/login/rules";

/// The pending sign-in in this browser that waits for a signature.
struct Waiting {
    token: TokenHash,
    pending: LivePending,
    rules: Rules,
    onwards: Option<Onwards>,
    now: Timestamp,
}

async fn waiting(visit: &mut Visit) -> Result<Option<Waiting>, PageError> {
    let presented = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::of_presented);
    let Some(token) = presented else { return Ok(None) };
    let found = visit
        .view(Freshness::Linearizable, |view| {
            let Ok(pending) = pending::look(view, &visit.call.realm.key, &token)? else { return Ok(None) };
            let rules = current(view, visit)?.filter(|_| pending.missing == Some(Obstacle::RulesUnsigned));
            let Some(rules) = rules else { return Ok(None) };
            // An expired return target does not invalidate the sign-in.
            let onwards = Onwards::open(view, &visit.call.realm, &pending.record.going)?;
            Ok(Some(Waiting { token, pending, rules, onwards, now: raft_store_core::Read::now(view) }))
        })
        .await?;
    if let Some(onwards) = found.as_ref().and_then(|waiting| waiting.onwards.as_ref()) {
        visit.speak(onwards.ui_locales());
    }
    Ok(found)
}

async fn ask(visit: &Visit, waiting: &Waiting, said: (StatusCode, Option<String>)) -> Result<Response, PageError> {
    let request = waiting.onwards.as_ref().and_then(Onwards::request);
    let form = Form {
        // The form is bound to this sign-in, because another user may start one in the same browser.
        csrf: visit.bind_to(&waiting.token).await?.proof,
        ..Form::new(visit.lang, PATH, &waiting.pending.user.row, &waiting.rules, waiting.now)
    };
    draw(visit, &waiting.rules, Ok(form), said, request.is_some_and(|request| request.leads_on)).await
}

/// Handles `GET /login/rules`. Without a sign-in pending at this step, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    match waiting(&mut visit).await? {
        Some(waiting) => ask(&visit, &waiting, (StatusCode::OK, None)).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/rules`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let Some(waiting) = waiting(&mut visit).await? else { return Err(visit.fail(PageFault::Stale)) };
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form_of(view, &waiting.token)).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return ask(&visit, &waiting, (StatusCode::FORBIDDEN, refusal)).await;
    }
    let version = version(&visit)?;
    let (next, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let (realm, token) = (&visit.call.realm.key, &waiting.token);
    let signed = visit.transact(|tx| pending::sign_rules(tx, realm, token, version, next.hash(), &caller)).await?;
    match signed {
        Ok(()) => finish(&visit, &next, waiting.onwards.as_ref()).await,
        Err(NotAccepted::Rules(SignError::Changed)) => {
            let refusal = Some(visit.lang.text("rules-changed"));
            ask(&visit, &waiting, (StatusCode::CONFLICT, refusal)).await
        }
        Err(_) => Err(visit.fail(PageFault::Stale)),
    }
}
