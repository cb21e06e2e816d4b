//! `/account/email`: users change their email address, and confirm the change at `/account/email/{secret}`, a link that
//! is sent to the new address.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_enrolment::email_change::{self, ConfirmEmailChangeError, PendingEmailChange, RequestEmailChangeError};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::realms::realm;
use woad_identity::text::trim;
use woad_identity::users::user::limits;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::recent_login;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, plain};
use crate::input::{FormInput, InputKind};
use crate::page;
use crate::path::SecretPath;

const EMAIL: &str = "email";

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let current = request.session.user().row.primary_email();
    let email = FormInput {
        kind: InputKind::SingleLine("email"),
        value: request.form().get(EMAIL).unwrap_or_default().to_owned(),
        max_length: limits::EMAIL,
        ..FormInput::single_line(EMAIL, lang.text("account-email-new"), "email")
    };
    let prompt = ConfirmationPrompt {
        title: lang.text("account-email-change"),
        text: vec![match current {
            Some(current) => message_with_text(lang, "account-email-text", "address", &current.value),
            None => plain(&lang.text("account-email-first")),
        }],
        inputs: vec![email],
        errors,
        submit: lang.text("account-email-submit"),
        action: "/account/email".to_owned(),
        back_url: "/account".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Account, prompt).await
}

/// Checks that the realm lets users change their email address and that this user signed in recently, because password
/// reset emails go to this address.
async fn require_change_allowed(request: AuthenticatedRequest) -> Result<AuthenticatedRequest, PageError> {
    if !email_change::is_available_to(&request.page.call.realm.row, &request.session.user().row) {
        return Err(request.page.fail(PageErrorKind::Forbidden));
    }
    recent_login::require(&request).await?;
    Ok(request)
}

/// Handles `GET /account/email`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = require_change_allowed(AuthenticatedRequest::for_page(services, call).await?).await?;
    render(&request, FormErrors::empty()).await
}

/// Handles `POST /account/email`. The response is the same whether or not another user has the address.
pub(crate) async fn request_change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = require_change_allowed(AuthenticatedRequest::for_form(services, call).await?).await?;
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let random = request.page.random()?;
    let address = trim(request.form().get(EMAIL).unwrap_or_default());
    let requested = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Ok(TxDecision::NoWrite(Err(RequestEmailChangeError::NotAllowed)));
        };
        email_change::request_change(tx, &realm, address, random, &request.caller)
    });
    let key = match requested.await? {
        Ok(()) => {
            let message = lang.with("account-email-sent", "address", address);
            return request.redirect_with_outcome("/account", FlashMessage::success(message)).await;
        }
        Err(RequestEmailChangeError::NotAllowed) => return Err(request.page.fail(PageErrorKind::Forbidden)),
        Err(RequestEmailChangeError::InvalidEmail) => "register-invalid-email",
        Err(RequestEmailChangeError::Unchanged) => "account-email-same",
        Err(RequestEmailChangeError::RateLimited) => "account-email-too-many",
        Err(RequestEmailChangeError::EmailUnavailable) => "requests-email-unavailable",
    };
    render(&request, FormErrors::single(EMAIL, lang.text(key))).await
}

/// Loads the email change that the link refers to, if the link is valid. A user who is signed in to another account is
/// redirected with a message.
async fn load_pending_change(
    request: &AuthenticatedRequest,
    path: &SecretPath,
) -> Result<Result<PendingEmailChange, Response>, PageError> {
    let found = request.read(|view| email_change::validate_link(view, request.realm(), &path.secret)).await?;
    let change = found.ok_or_else(|| request.page.fail(PageErrorKind::InvalidLink))?;
    if change.user_id == request.user_id() {
        return Ok(Ok(change));
    }
    let user = request.session.user().row.user_name.as_str();
    let message = request.lang().with("account-email-other", "user", user);
    Ok(Err(request.redirect_with_outcome("/account", FlashMessage::failure(message)).await?))
}

/// Handles `GET /account/email/{secret}`. Opening the link changes nothing, because email filters open links too.
pub(crate) async fn show_link(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SecretPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let change = match load_pending_change(&request, &path).await? {
        Ok(change) => change,
        Err(redirect) => return Ok(redirect),
    };
    let lang = request.lang();
    let old = request.session.user().row.primary_email().filter(|old| old.value != change.new_email);
    let prompt = ConfirmationPrompt {
        title: lang.text("account-email-confirm-title"),
        text: [
            Some(message_with_text(lang, "account-email-confirm", "address", &change.new_email)),
            old.map(|old| message_with_text(lang, "account-email-old", "address", &old.value)),
        ]
        .into_iter()
        .flatten()
        .collect(),
        submit: lang.text("account-email-confirm-submit"),
        action: format!("/account/email/{}", path.secret),
        back_url: "/account".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Account, prompt).await
}

/// Handles `POST /account/email/{secret}`.
pub(crate) async fn confirm(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SecretPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other(&format!("/account/email/{}", path.secret)));
    }
    let lang = request.lang();
    let random = request.page.random()?;
    let confirmed = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Ok(TxDecision::NoWrite(Err(ConfirmEmailChangeError::InvalidLink)));
        };
        email_change::confirm(tx, &realm, &path.secret, random, &request.caller)
    });
    let outcome = match confirmed.await? {
        Ok(user) => {
            let address = user.row.primary_email().map_or_default(|email| email.value.as_str());
            FlashMessage::success(lang.with("account-email-done", "address", address))
        }
        Err(ConfirmEmailChangeError::InvalidLink) => return Err(request.page.fail(PageErrorKind::InvalidLink)),
        Err(ConfirmEmailChangeError::EmailTaken) => FlashMessage::failure(lang.text("account-email-taken")),
        Err(ConfirmEmailChangeError::Update(_)) => FlashMessage::failure(lang.text("confirm-not-merged")),
        Err(ConfirmEmailChangeError::EmailUnavailable) => {
            FlashMessage::failure(lang.text("requests-email-unavailable"))
        }
    };
    request.redirect_with_outcome("/account", outcome).await
}
