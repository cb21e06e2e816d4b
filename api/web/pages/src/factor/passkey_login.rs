//! `/login/passkey`: signing in with only a passkey. The sign-in page posts here too; this page is for retries.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{AUTH_FAILURE_EVENT, Services, cookie};
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::authentication::signin::{self, PasskeySignInError};
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::access_blocker::AccessBlocker;

use super::passkey_form::{self, PasskeyCeremony, PasskeyOffer};
use super::pending_sign_in::reload_realm;
use crate::confirm_user_at_source::confirm_user;
use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, login, page};

#[derive(Template)]
#[template(path = "passkey.html")]
struct PasskeyLoginPage {
    layout: PageLayout,
    error: Option<String>,
    csrf: String,
    options: String,
    continuation: Option<String>,
    /// The URL of the password sign-in page.
    login: String,
}

/// Opens the return target from the query or the form.
async fn load_return_target(page_request: &mut PageRequest) -> Result<Option<ReturnTarget>, PageError> {
    let (is_offered, return_target) = page_request
        .view(Freshness::Local, |view| {
            let text = page_request.call.form.get("continue").or_else(|| page_request.call.query.get("continue"));
            Ok((
                passkey_form::is_available(page_request, view),
                text.map(|text| ReturnTarget::open(view, &page_request.call.realm, text)).transpose()?,
            ))
        })
        .await?;
    match return_target {
        _ if !is_offered => Err(page_request.fail(PageErrorKind::NotFound)),
        Some(None) => Err(page_request.fail(PageErrorKind::Stale)),
        Some(Some(return_target)) => {
            page_request.set_language(return_target.ui_locales());
            Ok(Some(return_target))
        }
        None => Ok(None),
    }
}

async fn render(
    page_request: &PageRequest,
    return_target: Option<&ReturnTarget>,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let binding = page_request.bind_csrf().await?;
    let options = match PasskeyOffer::prepare(
        page_request,
        PasskeyCeremony { browser_token: &binding.browser, existing_passkeys: &[], registering_user: None },
        return_target,
    )
    .await?
    {
        PasskeyOffer::Available(options) => options,
        PasskeyOffer::OtherHost(login) => return Ok(page::see_other(&login)),
        PasskeyOffer::None => return Err(page_request.fail(PageErrorKind::NotFound)),
    };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = PasskeyLoginPage {
        error,
        csrf: binding.token,
        options,
        continuation: return_target.map(|return_target| return_target.continuation().to_owned()),
        login: return_target.map_or_else(|| "/login".to_owned(), ReturnTarget::login_url),
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    let redirects_to_client =
        return_target.and_then(ReturnTarget::request).is_some_and(|request| request.redirects_to_client);
    let mut response = page::render_with_script(status, &template, redirects_to_client);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /login/passkey`. On another of the realm's host names it redirects to the issuer's sign-in page, not to
/// this page there: behind a proxy that rewrites `Host`, that would loop forever.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let return_target = load_return_target(&mut page_request).await?;
    render(&page_request, return_target.as_ref(), StatusCode::OK, None).await
}

/// Handles `POST /login/passkey`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let return_target = load_return_target(&mut page_request).await?;
    let return_target = return_target.as_ref();
    let has_valid_csrf = page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await?;
    let Some(browser) = page_request.call.csrf_binding().filter(|_| has_valid_csrf) else {
        return render(
            &page_request,
            return_target,
            StatusCode::FORBIDDEN,
            Some(page_request.lang.text("factor-passkey-expired")),
        )
        .await;
    };
    let assertion = passkey_form::parse_assertion(&page_request.call.form);
    let (token, session) = login::new_session(&page_request, Vec::new(), return_target)?;
    let caller = page_request.call.caller(None);
    let device = page_request.call.cookie(cookie::DEVICE);
    let sign_in = page_request.transact(|tx| {
        let realm = reload_realm(&page_request, tx)?;
        signin::with_passkey(tx, &realm, &assertion, &browser, &session, device, &caller)
    });
    let is_listed = confirm_user(&page_request, PresentedCredential::Passkey(&assertion)).await?;
    let outcome =
        if is_listed { sign_in.await? } else { Err(PasskeySignInError::UserBlocked(AccessBlocker::Unconfirmed)) };
    match outcome {
        Ok(progress) => {
            login::record_progress(&page_request, &progress);
            Ok(login::redirect_after_login(&page_request, &token, &progress, return_target, str::to_owned).await)
        }
        Err(reason) => {
            tracing::info!("@type" = AUTH_FAILURE_EVENT, category = "AUTHENTICATION", %reason, "sign-in rejected");
            page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
            let failure = match reason {
                PasskeySignInError::InvalidResponse(_) => SignInFailure::InvalidPasskey,
                PasskeySignInError::UserBlocked(blocker) => blocker.into(),
            };
            login::record_credential_failure(
                &page_request,
                PresentedCredential::Passkey(&assertion),
                failure,
                return_target,
            )
            .await?;
            let key = match reason {
                PasskeySignInError::InvalidResponse(error) => passkey_form::error_message_key(error),
                PasskeySignInError::UserBlocked(_) => "factor-passkey-rejected",
            };
            render(&page_request, return_target, StatusCode::FORBIDDEN, Some(page_request.lang.text(key))).await
        }
    }
}
