//! `/login/factor`: a user who has a second factor presents it, and continues to their destination.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_http::metrics::SignInOutcome;
use woad_http::page::PageCall;
use woad_http::{AUTH_FAILURE_EVENT, Services, cookie};
use woad_identity::RecordKey as _;
use woad_identity::authentication::factor::VerifyFactorError;
use woad_identity::authentication::required_action::{self, PresentedFactor, VerifyFactorStepError};
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::authentication::trusted_device::{self, NewTrustedDevice};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::access_blocker::AccessBlocker;

use super::passkey_form::{self, PasskeyCeremony, PasskeyOffer};
use super::pending_sign_in::{PendingFactorStep, reload_realm, sign_in_expired};
use super::trusted_devices::presented_device;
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
/// The checkbox that trusts this browser.
const TRUST: &str = "trust";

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
    /// The label of the checkbox that trusts this browser, if it is offered.
    trust_label: Option<String>,
    is_trust_requested: bool,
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
    let loaded = page_request.view(Freshness::Local, |view| {
        let user = &sign_in.pending.user;
        let days = match presented_device(page_request) {
            Some(device) if trusted_device::can_skip_factor(view, user, device.as_bytes())? => None,
            _ => trusted_device::offered_days(view, &page_request.call.realm.row, user)?,
        };
        Ok((page_request.layout(view)?, days))
    });
    let (layout, trust_days) = loaded.await?;
    let template = VerifyFactorPage {
        trust_label: trust_days.map(|days| lang.with("factor-trust", "days", days)),
        is_trust_requested: page_request.call.form.has(TRUST) && page_request.call.is_same_origin(),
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

/// Handles `GET /login/factor`. On a trusted device, the sign-in continues without the page.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let sign_in = PendingFactorStep::load(&mut page_request, AccessBlocker::FactorNotVerified).await?;
    if let Some(device) = presented_device(&page_request) {
        let realm = &page_request.call.realm.key;
        let next = OpaqueToken::from_random(&page_request.random()?);
        let skipped = page_request
            .transact(|tx| required_action::use_trusted_device(tx, realm, &sign_in.token, &device, next.hash()));
        if skipped.await?.is_ok() {
            return login::finish(&page_request, &next, sign_in.next.as_ref()).await;
        }
    }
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
    let device_token = OpaqueToken::from_random(&page_request.random()?);
    let device = form.has(TRUST).then(|| NewTrustedDevice {
        token: device_token.hash(),
        ip: page_request.call.context.client_ip(),
        user_agent: login::user_agent(&page_request),
    });
    let result = page_request.transact(|tx| {
        let realm = reload_realm(&page_request, tx)?;
        let (token, next) = (&sign_in.token, next_token.hash());
        if let Some(device) = &device {
            return required_action::verify_factor_and_trust(tx, &realm, token, presented, next, device, &caller);
        }
        let decision = required_action::verify_factor(tx, &realm, token, presented, next, &caller)?;
        Ok(decision.map(|verified| verified.map(|()| None)))
    });
    match result.await? {
        Ok(trust_lifetime) => {
            let mut response = login::finish(&page_request, &next_token, sign_in.next.as_ref()).await?;
            let header = trust_lifetime.and_then(|age| cookie::TRUSTED_DEVICE.set(device_token.reveal(), Some(age)));
            response.headers_mut().extend(header.map(|header| (SET_COOKIE, header)));
            Ok(response)
        }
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
        login::record_failure(page_request, user, SignInFailure::Throttled, sign_in.next.as_ref());
        let error = Some(time_format::try_later_message(lang, throttled.retry_after));
        let mut response =
            render(page_request, sign_in, StatusCode::TOO_MANY_REQUESTS, error, FormErrors::empty()).await?;
        page::set_retry_after(&mut response, throttled.retry_after);
        return Ok(response);
    }
    page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    login::record_failure(page_request, user, SignInFailure::WrongFactor, sign_in.next.as_ref());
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
