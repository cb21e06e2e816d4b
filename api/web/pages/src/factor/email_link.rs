//! `/login/factor/mail`: where a second factor is required, users must open a link sent by email before they add their
//! first one.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_enrolment::mfa_setup_email::{self, FactorLinkError};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath, cookie};
use woad_identity::authentication::required_action;
use woad_identity::authentication::signin::SignInProgress;
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::users::access_blocker::AccessBlocker;
use woad_ui::message::{self, PageMessage};

use super::pending_sign_in::{PendingFactorStep, reload_realm};
use crate::error::PageError;
use crate::html::{message_with_text, plain};
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::path::SecretPath;
use crate::{login, page};

#[derive(Template)]
#[template(path = "factor_email.html")]
struct FactorEmailPage {
    layout: PageLayout,
    text: Safe<String>,
    error: Option<String>,
    sent: bool,
    csrf: String,
}

/// Renders the page. It does not show the email address, because the user has so far presented only a password.
pub(super) async fn render(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = FactorEmailPage {
        text: message_with_text(page_request.lang, "factor-required-text", "user", &sign_in.pending.user.row.user_name),
        error,
        sent: page_request.call.query.has("sent"),
        csrf: page_request.bind_csrf_to(&sign_in.token).await?.token,
        layout: PageLayout { failed: !status.is_success(), ..layout },
    };
    Ok(page::render(status, &template))
}

/// Handles `POST /login/factor/mail`.
pub(crate) async fn send(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let sign_in = PendingFactorStep::load(&mut page_request, AccessBlocker::FactorMissing).await?;
    if !sign_in.has_valid_csrf(&page_request).await? {
        return render(&page_request, &sign_in, StatusCode::FORBIDDEN, Some(page_request.lang.text("common-expired")))
            .await;
    }
    let random = page_request.random()?;
    let caller = page_request.call.caller(None);
    let result = page_request.transact(|tx| {
        let realm = reload_realm(&page_request, tx)?;
        mfa_setup_email::send_link(tx, &realm, &sign_in.token, random, &caller)
    });
    let (status, key) = match result.await? {
        Ok(()) | Err(FactorLinkError::NoPendingSignIn) => return Ok(page::see_other("/login/factor/new?sent=true")),
        Err(FactorLinkError::RateLimited) => (StatusCode::TOO_MANY_REQUESTS, "factor-email-too-many"),
        Err(FactorLinkError::EmailUnavailable) => (StatusCode::CONFLICT, "factor-email-failed"),
    };
    render(&page_request, &sign_in, status, Some(page_request.lang.text(key))).await
}

/// Handles `GET /login/factor/mail/{secret}`. Opening the link can take effect immediately, because an email scanner
/// lacks the sign-in cookie.
pub(crate) async fn open(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SecretPath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let secret = path.secret.as_str();
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    if let Some(token) = page_request.call.cookie(cookie::SIGN_IN).and_then(TokenHash::from_presented) {
        let transaction = page_request.transact(|tx| {
            let realm = reload_realm(&page_request, tx)?;
            required_action::confirm_email(tx, &realm, &token, secret, next_token.hash())
        });
        if transaction.await?.is_ok() {
            return Ok(login::redirect_after_login(
                &page_request,
                &next_token,
                &SignInProgress::ActionRequired(AccessBlocker::FactorMissing),
                None,
                str::to_owned,
            )
            .await);
        }
    }
    let lang = page_request.lang;
    let message = PageMessage {
        title: lang.text("factor-add"),
        text: vec![plain(&lang.text("factor-email-elsewhere"))],
        next: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::render(&page_request, StatusCode::GONE, message).await
}
