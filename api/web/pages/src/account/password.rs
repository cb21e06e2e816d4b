//! `POST /account/password`.
//!
//! The user must enter the current password again. A wrong password counts as a failed attempt, as on the sign-in page,
//! so that an open session cannot be used to bypass the delays.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::signin;
use woad_identity::events::rejection::RejectionKind;
use woad_identity::realms::realm;
use woad_ui::authenticated_request::AuthenticatedRequest;
use zeroize::Zeroizing;

use super::show::{AccountPageState, render};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::{login, logout, new_password, page, time_format};

const CURRENT_PASSWORD: &str = "current";

/// Changes the user's password. This terminates all their sessions, so they sign in again with the new one.
pub(crate) async fn change_password(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = AuthenticatedRequest::for_form(services, call).await?;
    if visitor.is_redisplay() {
        return render(&visitor, AccountPageState::default()).await;
    }
    let visit = &visitor.page;
    let user = visitor.session.user();
    let current = Zeroizing::new(visit.call.form.get(CURRENT_PASSWORD).unwrap_or_default().to_owned());
    let mut errors = FormErrors::empty();
    if current.is_empty() {
        errors.push(CURRENT_PASSWORD, visit.lang.text("password-need-current"));
    }
    let new = match new_password::validate_form(visit, &user.row, errors) {
        Ok(new) => new,
        Err(errors) => {
            return render(
                &visitor,
                AccountPageState { status: StatusCode::BAD_REQUEST, errors, ..AccountPageState::default() },
            )
            .await;
        }
    };
    let attempt = match login::begin_attempt(visit, &user.row.user_name).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            login::record_rejection(visit, RejectionKind::SignInDelayed, Some(user.key.1));
            let error = Some(time_format::try_later_message(visit.lang, throttled.retry_after));
            let state =
                AccountPageState { status: StatusCode::TOO_MANY_REQUESTS, error, ..AccountPageState::default() };
            let mut response = render(&visitor, state).await?;
            page::set_retry_after(&mut response, throttled.retry_after);
            return Ok(response);
        }
    };
    let proof = login::verify_password(visit, &attempt, current.clone()).await?;
    if !proof.verified {
        login::record_rejection(visit, RejectionKind::SignIn, Some(user.key.1));
        let errors = FormErrors::single(CURRENT_PASSWORD, visit.lang.text("account-wrong-password"));
        return render(
            &visitor,
            AccountPageState { status: StatusCode::FORBIDDEN, errors, ..AccountPageState::default() },
        )
        .await;
    }
    if !attempt.can_replace_password(&current, &new) {
        let errors = FormErrors::single("password", visit.lang.text("password-temporary"));
        return render(
            &visitor,
            AccountPageState { status: StatusCode::BAD_REQUEST, errors, ..AccountPageState::default() },
        )
        .await;
    }
    let new = new_password::hash(visit, new).await?;
    let changed = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(signin::change_password(tx, &realm, &attempt, &proof, &new, &visitor.caller)?.map(|changed| changed.is_ok()))
    });
    if !changed.await? {
        return Err(visit.fail(PageErrorKind::Stale));
    }
    Ok(logout::clear_session_cookie(page::see_other(&login::url_after_password_change(&user.row.user_name))))
}
