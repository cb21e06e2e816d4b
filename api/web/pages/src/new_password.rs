//! Logic shared by the pages on which users choose a new password.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_http::page::PageFault;
use woad_identity::opaque::TokenHash;
use woad_identity::password::{self, PasswordFault, PasswordHash};
use woad_identity::realm::Realm;
use woad_identity::user::User;
use zeroize::Zeroizing;

use crate::error::PageError;
use crate::faults::Faults;
use crate::shell::Shell;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{page, shell};

/// The form fields, in display order.
const NEW: &str = "password";
const AGAIN: &str = "again";

#[derive(Template)]
#[template(path = "new_password.html")]
struct NewPasswordTemplate {
    shell: Shell,
    title: String,
    words: Safe<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    user_name: String,
    hint: String,
}

/// The content of a page whose only purpose is choosing a password.
pub(crate) struct Chooser<'a> {
    pub(crate) title: &'a str,
    /// The text that says for which account the password is, and why it is needed.
    pub(crate) words: Safe<String>,
    pub(crate) user_name: &'a str,
    /// Whether the response to the form may redirect to a client.
    pub(crate) leads_on: bool,
    /// The pending sign-in that the form is bound to. Another user's sign-in in the same browser does not accept the
    /// form.
    pub(crate) sign_in: Option<&'a TokenHash>,
}

/// Renders the page, with the errors of the previous submission.
pub(crate) async fn draw(
    visit: &Visit,
    chooser: Chooser<'_>,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let binding = match chooser.sign_in {
        Some(token) => visit.bind_to(token).await?,
        None => visit.bind().await?,
    };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = NewPasswordTemplate {
        title: visit.lang.text(chooser.title),
        words: chooser.words,
        refusal,
        faults,
        csrf: binding.proof,
        user_name: chooser.user_name.to_owned(),
        hint: hint(visit.lang, &visit.call.realm.row),
        shell: Shell { failed: status.is_client_error(), ..shell },
    };
    let mut response = page::show_leading(status, &template, chooser.leads_on);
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
pub(crate) fn of_form(visit: &Visit, person: &User, mut faults: Faults) -> Result<Zeroizing<String>, Faults> {
    let lang = visit.lang;
    let form = &visit.call.form;
    let (new, again) = (form.get(NEW).unwrap_or_default(), form.get(AGAIN).unwrap_or_default());
    if new.is_empty() {
        faults.add(NEW, lang.text("password-need-new"));
    } else if let Err(fault) = password::check_policy(&visit.call.realm.row, person, new) {
        faults.add(NEW, words(visit, fault));
    }
    if again.is_empty() {
        faults.add(AGAIN, lang.text("password-need-again"));
    } else if !new.is_empty() && new != again {
        faults.add(AGAIN, lang.text("password-differ"));
    }
    if faults.is_empty() { Ok(Zeroizing::new(new.to_owned())) } else { Err(faults) }
}

/// Returns an error if the new password equals the temporary one, which someone else knows; `None` if it differs.
pub(crate) async fn stays(
    visit: &Visit,
    temporary: PasswordHash,
    new: &Zeroizing<String>,
) -> Result<Option<Faults>, PageError> {
    let same =
        visit.services.passwords.verify(temporary, new.clone()).await.map_err(|error| visit.unavailable(error))?;
    Ok(same.ok.then(|| Faults::one(NEW, visit.lang.text("password-temporary"))))
}

/// Hashes the password on the hashing pool.
pub(crate) async fn hash(visit: &Visit, new: Zeroizing<String>) -> Result<PasswordHash, PageError> {
    let salt = visit.random()?;
    let hashed = visit.services.passwords.hash(new, salt).await.map_err(|error| visit.unavailable(error))?;
    // The password has already been validated, so hashing can only fail for lack of memory.
    hashed.map_err(|_| visit.fail(PageFault::Unavailable))
}

fn words(visit: &Visit, fault: PasswordFault) -> String {
    let lang = visit.lang;
    match fault {
        PasswordFault::TooShort(minimum) => lang.with("password-short", "minimum", minimum),
        PasswordFault::TooLong => lang.text("password-long"),
        PasswordFault::Character => lang.text("password-character"),
        PasswordFault::Common => lang.text("password-common"),
        PasswordFault::Personal => lang.text("password-personal"),
        PasswordFault::Pattern => lang.with("password-pattern", "organisation", shell::organisation(&visit.call.realm)),
        PasswordFault::NotHashed => lang.text("shell-busy"),
    }
}
