//! Redirects users to sign in, and brings them back to the requested page afterwards.

use axum::response::Response;
use raft_store_core::Freshness;
use woad_identity::access;
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session::LiveSession;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::{language_switcher, page};

/// The sign-in page, with the notice that the user must sign in again.
pub const REAUTHENTICATION_URL: &str = "/login?done=again";

/// Creates a continuation that leads to this URL, which must be one of Woad's own.
///
/// # Errors
/// When the store is unavailable.
pub async fn create_continuation(request: &PageRequest, url: &str) -> Result<String, PageError> {
    let realm = &request.call.realm.key;
    request
        .view(Freshness::Local, |view| continuation::sign(view, realm, ContinuationKind::ReturnPage, url.as_bytes()))
        .await
}

/// Returns the browser's session. A user who has no session, or whose privileges need a second factor, is redirected
/// and later returns to this page.
///
/// # Errors
/// When the store is unavailable.
pub async fn require_session(request: &PageRequest) -> Result<Result<LiveSession, Response>, PageError> {
    let (session, needs_step_up) = request
        .view(Freshness::Linearizable, |view| {
            let session = request.session(view)?;
            let own = session.as_ref().filter(|session| session.user_view_end().is_none());
            let needs_step_up = own.map_or(Ok(false), |session| access::needs_step_up(view, session))?;
            Ok((session, needs_step_up))
        })
        .await?;
    let path = match session {
        Some(_) if needs_step_up => "/login/step-up",
        Some(session) => return Ok(Ok(session)),
        None => "/login",
    };
    let token = create_continuation(request, &language_switcher::reopen_url(&request.call)).await?;
    Ok(Err(page::see_other(&format!("{path}?continue={token}"))))
}

/// Redirects the user to sign in again, and then back to this page.
///
/// # Errors
/// When the store is unavailable.
pub async fn reauthenticate(request: &PageRequest) -> Result<Response, PageError> {
    let token = create_continuation(request, &language_switcher::reopen_url(&request.call)).await?;
    Ok(page::see_other(&format!("{REAUTHENTICATION_URL}&continue={token}")))
}

/// Sends a user who skipped their second factor on a trusted device to present it, and then back to this page.
///
/// # Errors
/// With that redirect, or when the store is unavailable.
pub async fn ask_for_skipped_factor(request: &PageRequest, session: &LiveSession) -> Result<(), PageError> {
    if !session.has_skipped_factor() {
        return Ok(());
    }
    let token = create_continuation(request, &language_switcher::reopen_url(&request.call)).await?;
    Err(PageError::from_response(page::see_other(&format!("/login/step-up?continue={token}"))))
}
