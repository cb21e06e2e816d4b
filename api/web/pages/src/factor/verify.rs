//! `/login/factor`: a user who has a second factor presents it, and continues to their destination.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::metrics::SignInOutcome;
use woad_http::page::PageCall;
use woad_http::{AUTH_FAILURE_EVENT, Services};
use woad_identity::RecordKey as _;
use woad_identity::authentication::factor::VerifyFactorError;
use woad_identity::authentication::required_action::{self, PresentedFactor, VerifyFactorStepError};
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::access_blocker::AccessBlocker;

use super::passkey_form::{self, PasskeyCeremony, PasskeyOffer};
use super::pending_sign_in::{PendingFactorStep, reload_realm, sign_in_expired};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_text;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::{language_switcher, login, page, support, time_format};

/// The form field for an authenticator app's code.
const CODE: &str = "code";
/// The form field for a recovery code.
const RECOVERY: &str = "recovery";

#[derive(Template)]
#[template(path = "factor.html")]
struct VerifyFactorPage {
    layout: PageLayout,
    text: Safe<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    has_app: bool,
    has_recovery_codes: bool,
    passkey_offer: PasskeyOffer,
    /// Tells a user who has lost all factors whom to contact.
    contact_hint: Safe<String>,
}

async fn render(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let factors = &sign_in.factors;
    let passkey_offer = if factors.passkeys.is_empty() {
        PasskeyOffer::None
    } else {
        let ceremony = PasskeyCeremony {
            browser_token: &sign_in.token,
            existing_passkeys: &factors.passkeys,
            registering_user: None,
        };
        PasskeyOffer::prepare(page_request, ceremony, sign_in.next.as_ref()).await?
    };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = VerifyFactorPage {
        text: message_with_text(lang, "factor-text", "user", &sign_in.pending.user.row.user_name),
        error,
        errors,
        csrf: page_request.bind_csrf_to(&sign_in.token).await?.token,
        has_app: factors.app.is_some(),
        has_recovery_codes: !factors.recovery_codes.is_empty(),
        passkey_offer,
        contact_hint: support::contact_message(
            lang,
            &page_request.call.realm.row,
            &layout.organisation,
            "factor-ask",
            "factor-ask-general",
        ),
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    Ok(match template.passkey_offer {
        PasskeyOffer::Available(_) => page::render_with_script(status, &template, sign_in.redirects_to_client()),
        PasskeyOffer::None | PasskeyOffer::OtherHost(_) => {
            page::render_redirecting(status, &template, sign_in.redirects_to_client())
        }
    })
}

/// Handles `GET /login/factor`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let sign_in = PendingFactorStep::load(&mut page_request, AccessBlocker::FactorNotVerified).await?;
    render(&page_request, &sign_in, StatusCode::OK, None, FormErrors::empty()).await
}

/// Handles `POST /login/factor`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let sign_in = PendingFactorStep::load(&mut page_request, AccessBlocker::FactorNotVerified).await?;
    if !sign_in.has_valid_csrf(&page_request).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render(&page_request, &sign_in, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let form = &page_request.call.form;
    let field = if form.has(RECOVERY) { RECOVERY } else { CODE };
    let assertion = passkey_form::has_response(form).then(|| passkey_form::parse_assertion(form));
    let presented =
        assertion.as_ref().map_or(PresentedFactor::Code(form.get(field).unwrap_or_default()), PresentedFactor::Passkey);
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    let caller = page_request.call.caller(None);
    let result = page_request.transact(|tx| {
        let realm = reload_realm(&page_request, tx)?;
        required_action::verify_factor(tx, &realm, &sign_in.token, presented, next_token.hash(), &caller)
    });
    match result.await? {
        Ok(()) => login::finish(&page_request, &next_token, sign_in.next.as_ref()).await,
        Err(VerifyFactorStepError::InvalidSignIn(_)) => Ok(sign_in_expired()),
        Err(VerifyFactorStepError::VerificationFailed(reason)) => reject(&page_request, &sign_in, field, reason).await,
    }
}

async fn reject(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    field: &'static str,
    reason: VerifyFactorError,
) -> Result<Response, PageError> {
    tracing::info!("@type" = AUTH_FAILURE_EVENT, category = "AUTHENTICATION", %reason, "second factor rejected");
    let lang = page_request.lang;
    let user = Some(sign_in.pending.user.id());
    if let VerifyFactorError::Throttled(throttled) = reason {
        page_request.services.metrics.record_sign_in(SignInOutcome::Throttled);
        login::record_failure(page_request, user, SignInFailure::Throttled);
        let error = Some(time_format::try_later_message(lang, throttled.retry_after));
        let mut response =
            render(page_request, sign_in, StatusCode::TOO_MANY_REQUESTS, error, FormErrors::empty()).await?;
        page::set_retry_after(&mut response, throttled.retry_after);
        return Ok(response);
    }
    page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    login::record_failure(page_request, user, SignInFailure::WrongFactor);
    let message = lang.text(match reason {
        VerifyFactorError::InvalidPasskey(error) => passkey_form::error_message_key(error),
        VerifyFactorError::CodeAlreadyUsed => "factor-code-used",
        VerifyFactorError::AppBlocked => "factor-code-blocked",
        _ if field == RECOVERY => "factor-recovery-wrong",
        VerifyFactorError::MalformedCode | VerifyFactorError::WrongCode | VerifyFactorError::Throttled(_) => {
            "factor-code-wrong"
        }
    });
    let has_field =
        if field == RECOVERY { !sign_in.factors.recovery_codes.is_empty() } else { sign_in.factors.app.is_some() };
    if has_field && !matches!(reason, VerifyFactorError::InvalidPasskey(_)) {
        return render(page_request, sign_in, StatusCode::FORBIDDEN, None, FormErrors::single(field, message)).await;
    }
    render(page_request, sign_in, StatusCode::FORBIDDEN, Some(message), FormErrors::empty()).await
}
