//! Redirects users to sign in, and brings them back to the requested page afterwards.

use axum::response::Response;
use raft_store_core::Freshness;
use woad_identity::access;
use woad_identity::continuation::{self, Kind};
use woad_identity::session::LiveSession;

use crate::error::PageError;
use crate::visit::Visit;
use crate::{language, page};

/// Creates a continuation that leads to this URL, which must be one of Woad's own.
///
/// # Errors
/// When the store is unavailable.
pub async fn continuation(visit: &Visit, address: &str) -> Result<String, PageError> {
    let realm = &visit.call.realm.key;
    visit.view(Freshness::Local, |view| continuation::write(view, realm, Kind::Page, address.as_bytes())).await
}

/// Returns the browser's session. A user who has none, or whose privileges need a second factor, is redirected and
/// later returns to this page.
///
/// # Errors
/// When the store is unavailable.
pub async fn signed_in(visit: &Visit) -> Result<Result<LiveSession, Response>, PageError> {
    let (session, needs_step_up) = visit
        .view(Freshness::Linearizable, |view| {
            let session = visit.session(view)?;
            let needs_step_up = session.as_ref().map_or(Ok(false), |session| access::needs_step_up(view, session))?;
            Ok((session, needs_step_up))
        })
        .await?;
    let path = match session {
        Some(_) if needs_step_up => "/login/step-up",
        Some(session) => return Ok(Ok(session)),
        None => "/login",
    };
    let text = continuation(visit, &language::address(&visit.call)).await?;
    Ok(Err(page::see_other(&format!("{path}?continue={text}"))))
}

/// Redirects the user to sign in again, and then back to this page.
///
/// # Errors
/// When the store is unavailable.
pub async fn reauthenticate(visit: &Visit) -> Result<Response, PageError> {
    let text = continuation(visit, &language::address(&visit.call)).await?;
    Ok(page::see_other(&format!("/login?done=again&continue={text}")))
}
