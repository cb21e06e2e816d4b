//! Regenerates a user's recovery codes, and shows new codes only once.

use askama::Template;
use axum::response::{IntoResponse as _, Response};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use http::header::{CONTENT_DISPOSITION, LOCATION, SET_COOKIE};
use raft_store_core::{AbortError, Freshness, Read, TxDecision};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_identity::authentication::factor::{self, RecoveryCodes};
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;

use super::manage::{handle_rejection, require_confirmation};
use super::pending_sign_in::reload_realm;
use crate::error::PageError;
use crate::layout::{PageLayout, organisation_name};
use crate::page_request::PageRequest;
use crate::{page, time_format};

/// More than the length of a set of codes.
const MAX_CODES_BYTES: usize = 512;
const MAX_USER_NAME_CHARS: usize = 256;
/// The form field that identifies the codes to replace, so that reloading the page of new codes does not replace those.
const REPLACED_FIELD: &str = "replaces";

#[derive(Template)]
#[template(path = "recovery_codes.html")]
struct RecoveryCodesPage {
    layout: PageLayout,
    user_name: String,
    codes: Vec<String>,
    next: String,
}

/// Shows the codes in place of a redirect, keeping the redirect's cookies and linking to its target.
pub(super) async fn render_before_redirect(
    page_request: &PageRequest,
    user_name: &str,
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
        user_name: user_name.to_owned(),
        codes: codes.reveal(),
        next: next_url,
    };
    let mut response = page::render_with_script(StatusCode::OK, &template, false);
    for cookie in redirect.headers().get_all(SET_COOKIE) {
        response.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    Ok(response)
}

/// Returns a value that differs for each set of the user's codes. It is part of a keyed hash, so it reveals no code.
fn read_fingerprint(request: &AuthenticatedRequest, read: &dyn Read) -> Result<String, AbortError> {
    let user = request.user_id();
    let hashes = request.authorize_read(read, Permission::ManageSessions(user))?.factors(user)?.recovery_codes;
    let prefix = hashes.first().and_then(|hash| hash.get(..8));
    Ok(prefix.map_or_else(|| "none".to_owned(), |prefix| BASE64_URL_SAFE_NO_PAD.encode(prefix)))
}

/// Handles `POST /account/recovery-codes`.
pub(crate) async fn renew_recovery_codes(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let messages = ["factor-renew-title", "factor-renew-text", "factor-renew"];
    let fingerprint = request.read(|view| read_fingerprint(&request, view)).await?;
    require_confirmation(&request, "/account/recovery-codes", messages, (REPLACED_FIELD, &fingerprint), None).await?;
    let codes = RecoveryCodes::from_random(&request.page.random()?);
    let result = request.transact(|tx| {
        let current = read_fingerprint(&request, tx)?;
        if request.form().get(REPLACED_FIELD).is_some_and(|replaced| replaced != current) {
            return Ok(TxDecision::NoWrite(None));
        }
        let realm = reload_realm(&request.page, tx)?;
        Ok(factor::renew_recovery_codes(tx, &realm, &codes, &request.caller)?.map(Some))
    });
    match result.await? {
        Some(Ok(())) => {
            let user_name = &request.session.user().row.user_name;
            render_before_redirect(&request.page, user_name, &codes, page::see_other("/account/security")).await
        }
        Some(Err(reason)) => handle_rejection(&request, reason).await,
        None => {
            let outcome = FlashMessage::failure(request.lang().text("factor-renew-outdated"));
            request.redirect_with_outcome("/account/security", outcome).await
        }
    }
}

/// Handles `POST /account/recovery-codes/download`. Only the codes' hashes are stored, so the page sends the codes back
/// to get them as a file. This changes nothing, and works even if the sign-in has not led to a session.
pub(crate) async fn download_recovery_codes(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let codes = page_request.call.form.get("codes").unwrap_or_default();
    let is_well_formed = (1..=MAX_CODES_BYTES).contains(&codes.len())
        && codes.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b' '));
    if !is_well_formed || !page_request.call.is_same_origin() {
        return Err(page_request.fail(PageErrorKind::CsrfFailure));
    }
    let realm = &page_request.call.realm;
    let now = page_request.view(Freshness::Local, |view| Ok(view.now())).await?;
    let mut args = FluentArgs::new();
    args.set("user", to_single_line(page_request.call.form.get("user").unwrap_or_default(), MAX_USER_NAME_CHARS));
    args.set("day", time_format::format_date(page_request.lang, now.0).text);
    let title = page_request.lang.format("factor-recovery-file", &args);
    let file =
        format!("{title}\n{} ({})\n\n{}\n", organisation_name(realm), realm.row.issuer, codes.replace(' ', "\n"));
    Ok(([(CONTENT_DISPOSITION, "attachment; filename=\"recovery-codes.txt\"")], file).into_response())
}
