//! `POST /account/password`: users change their own password.
//!
//! The user must enter the current password again. A wrong password counts as a failed attempt, as on the sign-in page,
//! so that an open session cannot be used to bypass the delays.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::RecordKey as _;
use woad_identity::authentication::signin;
use woad_identity::events::rejection::RejectionKind;
use woad_identity::realms::realm;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::CURRENT_PASSWORD_FIELD;
use zeroize::Zeroizing;

use super::security::{SecurityPageState, render};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::{login, logout, new_password, page, time_format};

/// Changes the user's password. This terminates all their sessions, so they sign in again with the new one.
pub(crate) async fn change_password(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, SecurityPageState::default()).await;
    }
    let page_request = &request.page;
    let user = request.session.user();
    let current = Zeroizing::new(page_request.call.form.get(CURRENT_PASSWORD_FIELD).unwrap_or_default().to_owned());
    let mut errors = FormErrors::empty();
    if current.is_empty() {
        errors.push(CURRENT_PASSWORD_FIELD, page_request.lang.text("password-need-current"));
    }
    let new = match new_password::validate_form(page_request, &user.row, errors) {
        Ok(new) => new,
        Err(errors) => {
            return render(
                &request,
                SecurityPageState { status: StatusCode::BAD_REQUEST, errors, ..SecurityPageState::default() },
            )
            .await;
        }
    };
    let attempt = match login::begin_attempt(page_request, &user.row.user_name).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            login::record_rejection(page_request, RejectionKind::SignInDelayed, Some(user.id()));
            let error = Some(time_format::try_later_message(page_request.lang, throttled.retry_after));
            let state =
                SecurityPageState { status: StatusCode::TOO_MANY_REQUESTS, error, ..SecurityPageState::default() };
            let mut response = render(&request, state).await?;
            page::set_retry_after(&mut response, throttled.retry_after);
            return Ok(response);
        }
    };
    let proof = login::verify_password(page_request, &attempt, current.clone()).await?;
    if !proof.verified {
        login::record_rejection(page_request, RejectionKind::SignIn, Some(user.id()));
        let errors = FormErrors::single(CURRENT_PASSWORD_FIELD, page_request.lang.text("account-wrong-password"));
        return render(
            &request,
            SecurityPageState { status: StatusCode::FORBIDDEN, errors, ..SecurityPageState::default() },
        )
        .await;
    }
    if !attempt.can_replace_password(&current, &new) {
        let errors = FormErrors::single("password", page_request.lang.text("password-temporary"));
        return render(
            &request,
            SecurityPageState { status: StatusCode::BAD_REQUEST, errors, ..SecurityPageState::default() },
        )
        .await;
    }
    let new = new_password::hash(page_request, new).await?;
    let changed = request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(signin::change_password(tx, &realm, &attempt, &proof, &new, &request.caller)?.map(|changed| changed.is_ok()))
    });
    if !changed.await? {
        return Err(page_request.fail(PageErrorKind::Stale));
    }
    Ok(logout::clear_session_cookie(page::see_other(&login::url_after_password_change(&user.row.user_name))))
}
