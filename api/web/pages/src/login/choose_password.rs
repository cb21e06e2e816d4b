//! `/login/password`: a user with a temporary password chooses a new one, and continues to their destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Revision, TxDecision};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::password::PasswordHash;
use woad_identity::pending::{self, ChosenPassword, LivePending};
use woad_identity::realm;
use woad_identity::signin::Progress;

use super::{go_on, new_session, with_new_password};
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around_two;
use crate::new_password::Chooser;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{language, new_password, page, shell};

/// The pending sign-in in this browser that waits for a new password.
struct Waiting {
    token: TokenHash,
    pending: LivePending,
    /// The temporary password.
    temporary: (PasswordHash, Revision),
    onwards: Option<Onwards>,
}

async fn waiting(visit: &mut Visit) -> Result<Option<Waiting>, PageError> {
    let presented = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::of_presented);
    let Some(token) = presented else { return Ok(None) };
    let found = visit
        .view(Freshness::Linearizable, |view| {
            let Ok(pending) = pending::look(view, &visit.call.realm.key, &token)? else { return Ok(None) };
            let Some(temporary) = pending::temporary_password(view, &pending)? else { return Ok(None) };
            // An expired return target does not invalidate the sign-in.
            let onwards = Onwards::open(view, &visit.call.realm, &pending.record.going)?;
            Ok(Some(Waiting { token, pending, temporary, onwards }))
        })
        .await?;
    if let Some(onwards) = found.as_ref().and_then(|waiting| waiting.onwards.as_ref()) {
        visit.speak(onwards.ui_locales());
    }
    Ok(found)
}

async fn draw(
    visit: &Visit,
    waiting: &Waiting,
    said: (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let (user_name, organisation) = (&waiting.pending.user.row.user_name, shell::organisation(&visit.call.realm));
    let request = waiting.onwards.as_ref().and_then(Onwards::request);
    let chooser = Chooser {
        title: "login-choose-title",
        words: around_two(visit.lang, "login-choose-words", ("user", user_name), ("organisation", &organisation)),
        user_name,
        leads_on: request.is_some_and(|request| request.leads_on),
        sign_in: Some(&waiting.token),
    };
    new_password::draw(visit, chooser, said, faults).await
}

/// Handles `GET /login/password`. Without a pending sign-in, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    match waiting(&mut visit).await? {
        Some(waiting) => draw(&visit, &waiting, (StatusCode::OK, None), Faults::none()).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/password`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let Some(waiting) = waiting(&mut visit).await? else { return Err(visit.fail(PageFault::Stale)) };
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form_of(view, &waiting.token)).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return draw(&visit, &waiting, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let refused = async |faults| draw(&visit, &waiting, (StatusCode::BAD_REQUEST, None), faults).await;
    let new = match new_password::of_form(&visit, &waiting.pending.user.row, Faults::none()) {
        Ok(new) => new,
        Err(faults) => return refused(faults).await,
    };
    let (temporary, instead_of) = waiting.temporary.clone();
    if let Some(faults) = new_password::stays(&visit, temporary, &new).await? {
        return refused(faults).await;
    }
    let chosen = ChosenPassword { hash: new_password::hash(&visit, new).await?, instead_of };
    let (next, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let (realm, token) = (&visit.call.realm.key, &waiting.token);
    let set = visit.transact(|tx| pending::choose_password(tx, realm, token, &chosen, next.hash(), &caller)).await?;
    set.map_err(|_| visit.fail(PageFault::Stale))?;
    let finished = finish(&visit, &next, waiting.onwards.as_ref()).await;
    Ok(finished.unwrap_or_else(|_| sign_in_again(&waiting)))
}

/// Redirects to the sign-in page when the new password is set but there is no session. The user signs in with it and
/// continues from there.
fn sign_in_again(waiting: &Waiting) -> Response {
    let login = with_new_password(&waiting.pending.user.row.user_name);
    page::see_other(&match &waiting.onwards {
        Some(onwards) => format!("{login}&continue={}", onwards.text()),
        None => login,
    })
}

/// Signs the user in, or redirects them to the next step.
pub(crate) async fn finish(
    visit: &Visit,
    pending: &OpaqueToken,
    onwards: Option<&Onwards>,
) -> Result<Response, PageError> {
    let (token, new) = new_session(visit, Vec::new(), None)?;
    let (caller, device) = (visit.call.caller(None), visit.call.cookie(cookie::DEVICE));
    let done = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(pending::finish(tx, &realm, &pending.hash(), &new, device, &caller)?.map(Result::ok))
    });
    let progress = done.await?.ok_or_else(|| visit.fail(PageFault::Stale))?;
    let token = match progress {
        Progress::SignedIn(_) => {
            visit.services.metrics.sign_in(SignInOutcome::SignedIn);
            &token
        }
        Progress::Missing(_) => pending,
    };
    Ok(go_on(visit, token, &progress, onwards, str::to_owned))
}
