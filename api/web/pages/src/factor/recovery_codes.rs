//! Regenerates a user's recovery codes, and shows new codes only once.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::authentication::factor::{self, RecoveryCodes};
use woad_ui::authenticated_request::AuthenticatedRequest;

use super::manage::{handle_rejection, require_confirmation};
use super::pending_sign_in::reload_realm;
use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;

#[derive(Template)]
#[template(path = "recovery_codes.html")]
struct RecoveryCodesPage {
    layout: PageLayout,
    codes: Vec<String>,
    next: String,
}

/// Shows the codes in place of a redirect, keeping the redirect's cookies and linking to its target.
pub(super) async fn render_before_redirect(
    page_request: &PageRequest,
    codes: &RecoveryCodes,
    redirect: Response,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let next_url =
        redirect.headers().get(LOCATION).and_then(|location| location.to_str().ok()).unwrap_or("/account").to_owned();
    // No language links: switching the language would reload the page, and the codes would be lost.
    let template = RecoveryCodesPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        codes: codes.reveal(),
        next: next_url,
    };
    let mut response = page::render(StatusCode::OK, &template);
    for cookie in redirect.headers().get_all(SET_COOKIE) {
        response.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    Ok(response)
}

/// Handles `POST /account/recovery-codes`.
pub(crate) async fn renew_recovery_codes(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let messages = ["factor-renew-title", "factor-renew-text", "factor-renew"];
    require_confirmation(&request, "/account/recovery-codes", messages).await?;
    let codes = RecoveryCodes::from_random(&request.page.random()?);
    let result = request.transact(|tx| {
        let realm = reload_realm(&request.page, tx)?;
        factor::renew_recovery_codes(tx, &realm, &codes, &request.caller)
    });
    match result.await? {
        Ok(()) => render_before_redirect(&request.page, &codes, page::see_other("/account")).await,
        Err(reason) => handle_rejection(&request, reason).await,
    }
}
