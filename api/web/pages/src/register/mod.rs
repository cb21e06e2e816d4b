//! `/register`: users request an account. No response reveals whether a member already has the email address; only the
//! email does.

mod bot_check;
mod form;
mod show;
mod status;
mod submission;
mod submit;
mod verify_email;

pub(crate) use bot_check::is_suspected_bot;
pub(crate) use form::{RegistrationForm, RegistrationFormSpec, RegistrationPrefill};
pub(crate) use show::show;
pub(crate) use submission::{RegistrationSubmission, to_form_errors};
pub(crate) use submit::submit;
pub(crate) use verify_email::{show as show_confirmation, submit as confirm};

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_identity::realms::realm::RegistrationMode;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, message_with_two_texts};
use crate::layout::PageLayout;
use crate::login::provider;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{page, support};

#[derive(Template)]
#[template(path = "register.html")]
struct RegisterPage {
    layout: PageLayout,
    title: String,
    /// The key of the message that explains what happens after the form is submitted.
    next_steps_key: &'static str,
    /// A notice that the visitor is signed in, and so already has an account.
    member: Option<Safe<String>>,
    /// The provider account to which the new account will be linked.
    linked_account_notice: Option<Safe<String>>,
    error: Option<String>,
    form: RegistrationForm,
}

/// Renders the form, with the errors of the previous submission.
async fn render(
    page_request: &PageRequest,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let next_steps_key = match page_request.call.realm.row.registration() {
        Ok(RegistrationMode::Approval) => "register-course-approval",
        Ok(RegistrationMode::Open) => "register-course-open",
        Ok(RegistrationMode::Off) | Err(_) => return render_closed(page_request).await,
    };
    let binding = page_request.bind_csrf().await?;
    let lang = page_request.lang;
    let proof = &binding.token;
    let template = page_request.view(Freshness::Local, |view| {
        let layout = page_request.layout(view)?;
        let member = page_request
            .session(view)?
            .map(|session| message_with_text(lang, "register-signed-in", "user", &session.user().row.user_name));
        let identity = provider::read_unlinked_identity(page_request, view)?.filter(|identity| identity.can_register);
        let prefill = identity
            .as_ref()
            .map(|identity| RegistrationPrefill { email: identity.email.clone(), name: identity.name.clone() })
            .unwrap_or_default();
        let form_spec = RegistrationFormSpec::for_public(page_request, view)?;
        Ok(RegisterPage {
            linked_account_notice: identity.map(|value| {
                message_with_two_texts(
                    lang,
                    "provider-register",
                    ("provider", &value.provider),
                    ("name", value.display_label()),
                )
            }),
            title: lang.with("register-title", "organisation", layout.organisation.as_str()),
            next_steps_key,
            member,
            error: error.clone(),
            form: RegistrationForm::new(page_request, view, &form_spec, &prefill, proof.clone(), errors.clone())?,
            layout: PageLayout { failed: status.is_client_error(), ..layout },
        })
    });
    let mut response = page::render(status, &template.await?);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Renders the page for realms in which registration is closed.
async fn render_closed(page_request: &PageRequest) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let realm = &page_request.call.realm;
    let organisation = crate::layout::organisation_name(realm);
    let contact =
        support::contact_message(lang, &realm.row, &organisation, "register-closed", "register-closed-general");
    let message = PageMessage {
        title: lang.text("register-closed-title"),
        text: vec![contact],
        next: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::render(page_request, StatusCode::NOT_FOUND, message).await
}
