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
use zeroize::Zeroizing;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::{layout, page};

/// The form fields, in display order.
const NEW_PASSWORD: &str = "password";
const CONFIRM_PASSWORD: &str = "again";

#[derive(Template)]
#[template(path = "new_password.html")]
struct NewPasswordPage {
    shell: PageLayout,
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
    visit: &PageRequest,
    prompt: PasswordPrompt<'_>,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let binding = match prompt.sign_in {
        Some(token) => visit.bind_csrf_to(token).await?,
        None => visit.bind_csrf().await?,
    };
    let shell = visit.view(Freshness::Local, |view| visit.layout(view)).await?;
    let template = NewPasswordPage {
        title: visit.lang.text(prompt.title),
        text: prompt.text,
        error,
        errors,
        csrf: binding.token,
        user_name: prompt.user_name.to_owned(),
        hint: hint(visit.lang, &visit.call.realm.row),
        shell: PageLayout { failed: status.is_client_error(), ..shell },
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
    visit: &PageRequest,
    user: &User,
    mut errors: FormErrors,
) -> Result<Zeroizing<String>, FormErrors> {
    let lang = visit.lang;
    let form = &visit.call.form;
    let new = form.get(NEW_PASSWORD).unwrap_or_default();
    let again = form.get(CONFIRM_PASSWORD).unwrap_or_default();
    if new.is_empty() {
        errors.push(NEW_PASSWORD, lang.text("password-need-new"));
    } else if let Err(error) = password::check_policy(&visit.call.realm.row, user, new) {
        errors.push(NEW_PASSWORD, policy_error_message(visit, error));
    }
    if again.is_empty() {
        errors.push(CONFIRM_PASSWORD, lang.text("password-need-again"));
    } else if !new.is_empty() && new != again {
        errors.push(CONFIRM_PASSWORD, lang.text("password-differ"));
    }
    if errors.is_empty() { Ok(Zeroizing::new(new.to_owned())) } else { Err(errors) }
}

/// Returns an error if the new password equals the temporary one, which someone else knows; `None` if it differs.
pub(crate) async fn check_differs_from_temporary(
    visit: &PageRequest,
    temporary: PasswordHash,
    new: &Zeroizing<String>,
) -> Result<Option<FormErrors>, PageError> {
    let verification =
        visit.services.passwords.verify(temporary, new.clone()).await.map_err(|error| visit.unavailable(error))?;
    Ok(verification.matches.then(|| FormErrors::single(NEW_PASSWORD, visit.lang.text("password-temporary"))))
}

/// Hashes the password on the hashing pool.
pub(crate) async fn hash(visit: &PageRequest, new: Zeroizing<String>) -> Result<PasswordHash, PageError> {
    let salt = visit.random()?;
    let hashed = visit.services.passwords.hash(new, salt).await.map_err(|error| visit.unavailable(error))?;
    // The password has already been validated, so hashing can only fail for lack of memory.
    hashed.map_err(|_| visit.fail(PageErrorKind::Unavailable))
}

fn policy_error_message(visit: &PageRequest, error: PasswordError) -> String {
    let lang = visit.lang;
    match error {
        PasswordError::TooShort(minimum) => lang.with("password-short", "minimum", minimum),
        PasswordError::TooLong => lang.text("password-long"),
        PasswordError::InvalidCharacter => lang.text("password-character"),
        PasswordError::TooCommon => lang.text("password-common"),
        PasswordError::BasedOnPersonalData => lang.text("password-personal"),
        PasswordError::PatternMismatch => {
            lang.with("password-pattern", "organisation", layout::organisation_name(&visit.call.realm))
        }
        PasswordError::HashingFailed => lang.text("shell-busy"),
    }
}
