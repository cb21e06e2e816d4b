//! Regenerates a user's recovery codes, and shows new codes only once.

use askama::Template;
use axum::response::{IntoResponse as _, Response};
use http::StatusCode;
use http::header::{CONTENT_DISPOSITION, LOCATION, SET_COOKIE};
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::factor::{self, RecoveryCodes};
use woad_ui::authenticated_request::AuthenticatedRequest;

use super::manage::{handle_rejection, require_confirmation};
use super::pending_sign_in::reload_realm;
use crate::error::PageError;
use crate::layout::{PageLayout, organisation_name};
use crate::page;
use crate::page_request::PageRequest;

/// More than the length of a set of codes.
const MAX_CODES_BYTES: usize = 512;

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
    let next_url = redirect
        .headers()
        .get(LOCATION)
        .and_then(|location| location.to_str().ok())
        .unwrap_or("/account/security")
        .to_owned();
    // No language links: switching the language would reload the page, and the codes would be lost.
    let template = RecoveryCodesPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        codes: codes.reveal(),
        next: next_url,
    };
    let mut response = page::render_with_script(StatusCode::OK, &template, false);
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
        Ok(()) => render_before_redirect(&request.page, &codes, page::see_other("/account/security")).await,
        Err(reason) => handle_rejection(&request, reason).await,
    }
}

/// Handles `POST /account/recovery-codes/download`. Only the codes' hashes are stored, so the page sends the codes back
/// to get them as a file. This reads and changes nothing, and works even if the sign-in has not led to a session.
pub(crate) async fn download_recovery_codes(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let codes = page_request.call.form.get("codes").unwrap_or_default();
    let is_well_formed = (1..=MAX_CODES_BYTES).contains(&codes.len())
        && codes.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b' '));
    if !is_well_formed || !page_request.call.is_same_origin() {
        return Err(page_request.fail(PageErrorKind::CsrfFailure));
    }
    let realm = &page_request.call.realm;
    let title = page_request.lang.text("factor-recovery-title");
    let file =
        format!("{title}\n{} ({})\n\n{}\n", organisation_name(realm), realm.row.issuer, codes.replace(' ', "\n"));
    Ok(([(CONTENT_DISPOSITION, "attachment; filename=\"recovery-codes.txt\"")], file).into_response())
}
