//! `/register`: users request an account. No response reveals whether a member already has the email address; only the
//! email does.

mod bot_check;
mod form;
pub(crate) mod providers;
mod show;
mod status;
mod submission;
mod submit;
mod verify_email;

pub(crate) use bot_check::is_suspected_bot;
pub(crate) use form::{RegistrationForm, RegistrationFormSpec, RegistrationPrefill};
pub(crate) use show::show;
pub(crate) use submission::{RegistrationSubmission, describe_hook_rejection, to_form_errors};
pub(crate) use submit::submit;
pub(crate) use verify_email::{show as show_confirmation, submit as confirm};

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_identity::realms::realm::RegistrationMode;
use woad_ui::urls;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_text;
use crate::layout::PageLayout;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{page, saved_target, support};
use providers::ProviderChoice;

#[derive(Template)]
#[template(path = "register.html")]
struct RegisterPage {
    layout: PageLayout,
    title: String,
    /// The key of the message that explains what happens after the form is submitted.
    next_steps_key: &'static str,
    /// A notice that the visitor is signed in, and so already has an account.
    member: Option<Safe<String>>,
    providers: ProviderChoice,
    login_url: String,
    /// Whether an application or a page is waiting for the visitor.
    has_destination: bool,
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
    let Ok(mode @ (RegistrationMode::Approval | RegistrationMode::Open)) = page_request.call.realm.row.registration()
    else {
        return render_closed(page_request).await;
    };
    let binding = page_request.bind_csrf().await?;
    let lang = page_request.lang;
    let proof = &binding.token;
    let template = page_request.view(Freshness::Local, |view| {
        let layout = page_request.layout(view)?;
        let member = page_request
            .session(view)?
            .map(|session| message_with_text(lang, "register-signed-in", "user", &session.user().row.user_name));
        let continuation = saved_target::load_continuation(page_request, view)?;
        let providers = ProviderChoice::load(page_request, view, &continuation)?;
        let next_steps_key = match mode {
            _ if providers.is_required => "register-course-provider",
            RegistrationMode::Open if providers.identity.is_some() => "register-course-linked",
            RegistrationMode::Open => "register-course-open",
            RegistrationMode::Approval | RegistrationMode::Off => "register-course-approval",
        };
        let prefill = providers.identity.as_ref().map_or_default(|identity| RegistrationPrefill {
            email: identity.email.clone(),
            name: identity.name.clone(),
        });
        let form_spec = RegistrationFormSpec::for_public(page_request, view)?;
        Ok(RegisterPage {
            providers,
            login_url: urls::build("/login", &[("continue", &continuation)]),
            has_destination: !continuation.is_empty(),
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
