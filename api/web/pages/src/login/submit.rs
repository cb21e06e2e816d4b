//! `POST /login`: handles the sign-in form.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{AUTH_FAILURE_EVENT, Services};
use woad_identity::authentication::signin::{PasswordSignInError, ThrottledError};
use woad_identity::protocols::oauth::authorize::{self, AuthorizeDecision};
use woad_identity::text;
use woad_identity::users::organisation;
use zeroize::Zeroizing;

use super::attempt::{LoginError, record_progress, sign_in};
use super::{LoginPageState, redirect_after_login, render};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::page_request::PageRequest;
use crate::return_target::{PendingAuthorization, ReturnTarget};
use crate::{page, time_format};

/// Returns whether the browser has a session of this user, and the request does not demand a new sign-in.
fn is_signed_in(
    page_request: &PageRequest,
    read: &dyn Read,
    pending: &PendingAuthorization,
    username: &str,
) -> Result<bool, AbortError> {
    let realm = &page_request.call.realm;
    let Some(session) = page_request.session(read)? else { return Ok(false) };
    if !session.user().row.user_name.eq_ignore_ascii_case(username) {
        return Ok(false);
    }
    let decision = authorize::evaluate(read, realm, &pending.with_session(Some(&session)))?;
    Ok(!matches!(decision, AuthorizeDecision::Login(_)))
}

/// Handles the sign-in form. A rejected sign-in gets the same message whatever the reason, which is only logged.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let (has_valid_csrf, return_target) = page_request
        .view(Freshness::Local, |view| {
            let return_target = page_request
                .call
                .form
                .get("continue")
                .map(|text| ReturnTarget::open(view, &page_request.call.realm, text))
                .transpose()?;
            Ok((page_request.call.has_valid_csrf(view)?, return_target))
        })
        .await?;
    if matches!(return_target, Some(None)) {
        return Err(page_request.fail(PageErrorKind::Stale));
    }
    let return_target = return_target.flatten();
    if let Some(return_target) = &return_target {
        page_request.set_language(return_target.ui_locales());
    }
    let lang = page_request.lang;
    let username = text::trim(page_request.call.form.get("username").unwrap_or_default()).to_owned();
    let state = LoginPageState { username: username.clone(), ..LoginPageState::default() };
    if !has_valid_csrf {
        // A sign-in in another tab invalidates this form. The authorization endpoint checks the session again.
        if let Some(pending) = return_target.as_ref().and_then(ReturnTarget::request)
            && page_request.call.is_same_origin()
            && page_request.view(Freshness::Local, |view| is_signed_in(&page_request, view, pending, &username)).await?
        {
            return Ok(page::see_other(&pending.authorize_url()));
        }
        // The page was open for too long, or another site sent the form: nothing is checked, and the entered username
        // is kept.
        let error = Some(lang.text("common-expired"));
        return render(&page_request, return_target, LoginPageState { status: StatusCode::FORBIDDEN, error, ..state })
            .await;
    }
    if page_request.call.form.has("find") {
        let domain_match = page_request
            .view(Freshness::Local, |view| organisation::find_by_domain(view, &page_request.call.realm.key, &username))
            .await?;
        if domain_match.is_some() && username.contains('@') {
            return render(&page_request, return_target, state).await;
        }
        let errors = FormErrors::single("username", lang.text("login-no-organisation"));
        return render(
            &page_request,
            return_target,
            LoginPageState { status: StatusCode::BAD_REQUEST, errors, ..state },
        )
        .await;
    }
    let password = Zeroizing::new(page_request.call.form.get("password").unwrap_or_default().to_owned());
    let mut errors = FormErrors::empty();
    if username.is_empty() {
        errors.push("username", lang.text("login-need-username"));
    }
    if password.is_empty() {
        errors.push("password", lang.text("login-need-password"));
    }
    if !errors.is_empty() {
        return render(
            &page_request,
            return_target,
            LoginPageState { status: StatusCode::BAD_REQUEST, errors, ..state },
        )
        .await;
    }

    match sign_in(&page_request, &username, password, return_target.as_ref()).await {
        Ok(Ok((token, progress))) => {
            record_progress(&page_request, &progress);
            Ok(redirect_after_login(&page_request, &token, &progress, return_target.as_ref(), str::to_owned).await)
        }
        Ok(Err(reason)) => reject(&page_request, return_target, reason, state).await,
        Err(page) => {
            page_request.services.metrics.record_sign_in(SignInOutcome::Unavailable);
            Err(page)
        }
    }
}

/// Renders a rejected sign-in. The message is the same for every reason except throttling, which would be reported with
/// the right password too, and an unavailable identity source.
async fn reject(
    page_request: &PageRequest,
    return_target: Option<ReturnTarget>,
    reason: LoginError,
    state: LoginPageState,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    tracing::info!("@type" = AUTH_FAILURE_EVENT, category = "AUTHENTICATION", %reason, "sign-in rejected");
    let (status, error, outcome) = match reason {
        LoginError::Throttled(ThrottledError { retry_after }) => {
            (StatusCode::TOO_MANY_REQUESTS, time_format::try_later_message(lang, retry_after), SignInOutcome::Throttled)
        }
        LoginError::SourceUnavailable => {
            (StatusCode::SERVICE_UNAVAILABLE, lang.text("provider-directory-down"), SignInOutcome::Unavailable)
        }
        LoginError::Denied(PasswordSignInError::ExpiredAtSource) => {
            (StatusCode::FORBIDDEN, lang.text("provider-password-expired"), SignInOutcome::Rejected)
        }
        LoginError::Denied(_) | LoginError::RealmNotFound => {
            (StatusCode::FORBIDDEN, lang.text("login-rejected"), SignInOutcome::Rejected)
        }
    };
    page_request.services.metrics.record_sign_in(outcome);
    let mut response =
        render(page_request, return_target, LoginPageState { status, error: Some(error), ..state }).await?;
    if let LoginError::Throttled(ThrottledError { retry_after }) = reason {
        page::set_retry_after(&mut response, retry_after);
    }
    Ok(response)
}
