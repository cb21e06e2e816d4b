//! Logic shared by the pages on which users choose a new password.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_http::page::PageErrorKind;
use woad_identity::authentication::password::{self, PasswordError, PasswordHash};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realm;
use woad_identity::users::user::User;
use woad_ui::form_fields::CONFIRM_PASSWORD_FIELD;
use zeroize::Zeroizing;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::{layout, page};

/// The form field for the new password.
const NEW_PASSWORD: &str = "password";

#[derive(Template)]
#[template(path = "new_password.html")]
struct NewPasswordPage {
    layout: PageLayout,
    title: String,
    text: Safe<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    user_name: String,
    hint: String,
}

/// The content of a page whose only purpose is choosing a password.
pub(crate) struct PasswordPrompt<'a> {
    pub(crate) title: &'a str,
    /// The text that says for which account the password is, and why it is needed.
    pub(crate) text: Safe<String>,
    pub(crate) user_name: &'a str,
    /// Whether the response to the form may redirect to a client.
    pub(crate) redirects_to_client: bool,
    /// The pending sign-in that the form is bound to. Another user's sign-in in the same browser does not accept the
    /// form.
    pub(crate) sign_in: Option<&'a TokenHash>,
}

/// Renders the page, with the errors of the previous submission.
pub(crate) async fn render(
    page_request: &PageRequest,
    prompt: PasswordPrompt<'_>,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let binding = match prompt.sign_in {
        Some(token) => page_request.bind_csrf_to(token).await?,
        None => page_request.bind_csrf().await?,
    };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = NewPasswordPage {
        title: page_request.lang.text(prompt.title),
        text: prompt.text,
        error,
        errors,
        csrf: binding.token,
        user_name: prompt.user_name.to_owned(),
        hint: hint(page_request.lang, &page_request.call.realm.row),
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    let mut response = page::render_redirecting(status, &template, prompt.redirects_to_client);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Returns the hint shown beside the password field.
pub(crate) fn hint(lang: Lang, realm: &Realm) -> String {
    lang.with("password-hint", "minimum", realm.password_min_length)
}

/// Reads the new password from the form and validates it for this user.
pub(crate) fn validate_form(
    page_request: &PageRequest,
    user: &User,
    mut errors: FormErrors,
) -> Result<Zeroizing<String>, FormErrors> {
    let lang = page_request.lang;
    let form = &page_request.call.form;
    let new = form.get(NEW_PASSWORD).unwrap_or_default();
    let confirmation = form.get(CONFIRM_PASSWORD_FIELD).unwrap_or_default();
    if new.is_empty() {
        errors.push(NEW_PASSWORD, lang.text("password-need-new"));
    } else if let Err(error) = password::check_policy(&page_request.call.realm.row, user, new) {
        errors.push(NEW_PASSWORD, policy_error_message(page_request, error));
    }
    if confirmation.is_empty() {
        errors.push(CONFIRM_PASSWORD_FIELD, lang.text("password-need-again"));
    } else if !new.is_empty() && new != confirmation {
        errors.push(CONFIRM_PASSWORD_FIELD, lang.text("password-differ"));
    }
    if errors.is_empty() { Ok(Zeroizing::new(new.to_owned())) } else { Err(errors) }
}

/// Returns an error if the new password equals the temporary one, which someone else knows; `None` if it differs.
pub(crate) async fn check_differs_from_temporary(
    page_request: &PageRequest,
    temporary: PasswordHash,
    new: &Zeroizing<String>,
) -> Result<Option<FormErrors>, PageError> {
    let verification = page_request
        .services
        .password_pool
        .verify(temporary, new.clone())
        .await
        .map_err(|error| page_request.unavailable(error))?;
    Ok(verification.matches.then(|| FormErrors::single(NEW_PASSWORD, page_request.lang.text("password-temporary"))))
}

/// Hashes the password on the hashing pool.
pub(crate) async fn hash(page_request: &PageRequest, new: Zeroizing<String>) -> Result<PasswordHash, PageError> {
    let salt = page_request.random()?;
    let hashed =
        page_request.services.password_pool.hash(new, salt).await.map_err(|error| page_request.unavailable(error))?;
    // The password has already been validated, so hashing can only fail for lack of memory.
    hashed.map_err(|_| page_request.fail(PageErrorKind::Unavailable))
}

fn policy_error_message(page_request: &PageRequest, error: PasswordError) -> String {
    let lang = page_request.lang;
    match error {
        PasswordError::TooShort(minimum) => lang.with("password-short", "minimum", minimum),
        PasswordError::TooLong => lang.text("password-long"),
        PasswordError::InvalidCharacter => lang.text("password-character"),
        PasswordError::TooCommon => lang.text("password-common"),
        PasswordError::BasedOnPersonalData => lang.text("password-personal"),
        PasswordError::PatternMismatch => {
            lang.with("password-pattern", "organisation", layout::organisation_name(&page_request.call.realm))
        }
        PasswordError::HashingFailed => lang.text("common-busy"),
    }
}
