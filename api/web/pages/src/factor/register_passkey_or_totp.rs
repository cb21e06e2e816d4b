//! `/login/factor/new`: a user adds a passkey or an authenticator app, either voluntarily or because a second factor is
//! required.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::qr_code::QrCode;
use woad_identity::authentication::factor::{AddFactorError, MAX_PASSKEYS, NewPasskey, RecoveryCodes, TotpSecret};
use woad_identity::authentication::required_action::{self, AddFactorStepError, NewFactor, SignInPurpose};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::text::trim;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;
use woad_ui::message::{self, PageMessage};

use super::passkey_form::{self, PasskeyCeremony, PasskeyOffer};
use super::pending_sign_in::{PendingFactorStep, reload_realm, sign_in_expired};
use super::{email_link, recovery_codes};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, plain};
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::{language_switcher, login, page};

const CODE: &str = "code";

#[derive(Template)]
#[template(path = "factor_add.html")]
struct AddFactorPage {
    layout: PageLayout,
    text: Safe<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    passkey_offer: PasskeyOffer,
    qr_code: Option<QrCode>,
    /// The app's secret in groups of four characters, for users who cannot scan the QR code.
    seed: String,
    replaces_app: bool,
    is_voluntary: bool,
}

async fn render(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let user = &sign_in.pending.user;
    let existing_passkeys = &sign_in.factors.passkeys;
    let passkey_offer = if existing_passkeys.len() < MAX_PASSKEYS {
        let ceremony =
            PasskeyCeremony { browser_token: &sign_in.token, existing_passkeys, registering_user: Some(user) };
        PasskeyOffer::prepare(page_request, ceremony, sign_in.next.as_ref()).await?
    } else {
        PasskeyOffer::None
    };
    let is_voluntary = matches!(sign_in.pending.record.purpose(), Ok(SignInPurpose::NewFactor));
    if is_voluntary
        && page_request.call.query.has("offer")
        && let PasskeyOffer::Available(options) = &passkey_offer
    {
        return super::passkey_offer::render(page_request, sign_in, options, status, error).await;
    }
    let new_seed = TotpSecret::from_random(&page_request.random()?);
    let seed = page_request.transact(|tx| {
        let realm = reload_realm(page_request, tx)?;
        required_action::get_or_store_app_secret(tx, &realm, &sign_in.token, &new_seed)
    });
    let Ok(seed) = seed.await? else { return Ok(sign_in_expired()) };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let message_key = if is_voluntary { "factor-add-text" } else { "factor-required-text" };
    let chars: Vec<char> = seed.reveal().chars().collect();
    let template = AddFactorPage {
        text: message_with_text(page_request.lang, message_key, "user", &user.row.user_name),
        error,
        errors,
        csrf: page_request.bind_csrf_to(&sign_in.token).await?.token,
        passkey_offer,
        qr_code: QrCode::encode(&seed.provisioning_uri(&layout.organisation, &user.row.user_name)),
        seed: chars.chunks(4).map(String::from_iter).collect::<Vec<_>>().join(" "),
        replaces_app: sign_in.factors.app.is_some(),
        is_voluntary,
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    Ok(page::render_with_script(status, &template, sign_in.redirects_to_client()))
}

/// Handles `GET /login/factor/new`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let sign_in = PendingFactorStep::load(&mut page_request, AccessBlocker::FactorMissing).await?;
    if sign_in.needs_email_link {
        return email_link::render(&page_request, &sign_in, StatusCode::OK, None).await;
    }
    render(&page_request, &sign_in, StatusCode::OK, None, FormErrors::empty()).await
}

/// Responds to a form whose sign-in is over, as it is when the user reloads the page with their first recovery codes.
async fn redirect_to_security_page(services: Services, call: PageCall) -> Result<Response, PageError> {
    let Ok(request) = AuthenticatedRequest::for_page(services, call).await else { return Ok(sign_in_expired()) };
    let outcome = FlashMessage::failure(request.lang().text("factor-add-repeated"));
    request.redirect_with_outcome("/account/security", outcome).await
}

/// Responds to the same reload if the sign-in has further steps, so that the user has no session yet.
async fn render_already_added(page_request: &PageRequest, next_step: AccessBlocker) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let content = PageMessage {
        title: lang.text("factor-already-added-title"),
        text: vec![plain(&lang.text("factor-already-added-text"))],
        next: Some((login::required_action_path(next_step).to_owned(), lang.text("common-return"))),
    };
    message::render(page_request, StatusCode::CONFLICT, content).await
}

/// Handles `POST /login/factor/new`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let Some(sign_in) = PendingFactorStep::find(&mut page_request).await? else {
        return redirect_to_security_page(page_request.services, page_request.call).await;
    };
    if let Some(step) = sign_in.later_step() {
        return render_already_added(&page_request, step).await;
    }
    let sign_in = sign_in.require_step(AccessBlocker::FactorMissing)?;
    if !sign_in.has_valid_csrf(&page_request).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render(&page_request, &sign_in, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let form = &page_request.call.form;
    let passkey = passkey_form::has_response(form).then(|| NewPasskey {
        attestation: passkey_form::parse_attestation(form),
        label: trim(form.get("label").unwrap_or_default()).to_owned(),
        passwordless: form.has("alone"),
    });
    let new = passkey.as_ref().map_or(NewFactor::App(form.get(CODE).unwrap_or_default()), NewFactor::Passkey);
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    let caller = page_request.call.caller(None);
    let codes = RecoveryCodes::from_random(&page_request.random()?);
    let result = page_request.transact(|tx| {
        let realm = reload_realm(&page_request, tx)?;
        required_action::add_factor(tx, &realm, &sign_in.token, next_token.hash(), new, &codes, &caller)
    });
    let is_first = match result.await? {
        Ok(is_first) => is_first,
        Err(AddFactorStepError::InvalidSignIn(_)) => return Ok(sign_in_expired()),
        Err(AddFactorStepError::AddFailed(reason)) => return reject(&page_request, &sign_in, reason).await,
    };
    let finished = login::finish(&page_request, &next_token, sign_in.next.as_ref()).await;
    if !is_first {
        return finished;
    }
    // This is the only time the codes are shown, so show them even if the session could not be created.
    let redirect = finished.unwrap_or_else(|_| sign_in_expired());
    recovery_codes::render_before_redirect(&page_request, &sign_in.pending.user.row.user_name, &codes, redirect).await
}

async fn reject(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    reason: AddFactorError,
) -> Result<Response, PageError> {
    tracing::info!(%reason, "second factor not added");
    let message = page_request.lang.text(match reason {
        AddFactorError::WrongCode => "factor-code-wrong",
        AddFactorError::NoPendingSecret => "common-expired",
        AddFactorError::InvalidPasskey(error) => passkey_form::error_message_key(error),
        AddFactorError::AlreadyRegistered => "factor-passkey-known",
        AddFactorError::TooManyPasskeys => "factor-passkey-too-many",
        AddFactorError::InvalidLabel => "factor-passkey-bad-label",
    });
    if reason == AddFactorError::WrongCode {
        return render(page_request, sign_in, StatusCode::BAD_REQUEST, None, FormErrors::single(CODE, message)).await;
    }
    render(page_request, sign_in, StatusCode::BAD_REQUEST, Some(message), FormErrors::empty()).await
}
