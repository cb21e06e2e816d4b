//! The page on which users fill in a few profile fields: those that are missing when they sign in, or those that they
//! edit on their account.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::i18n::Lang;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::{CsrfBinding, PageRequest};

#[derive(Template)]
#[template(path = "profile.html")]
struct ProfileFormPage {
    layout: PageLayout,
    title: String,
    text: Safe<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    /// The ID of the user who fills it in, if they are signed in.
    user_id: Option<String>,
    inputs: Vec<FormInput>,
    submit: String,
    restart_url: Option<String>,
}

/// The texts and inputs of the profile page.
pub(crate) struct ProfilePageContent {
    /// The message keys of the title and of the submit button.
    pub(crate) title: &'static str,
    pub(crate) submit: &'static str,
    /// The introductory text.
    pub(crate) text: Safe<String>,
    pub(crate) inputs: Vec<FormInput>,
    /// The link back to the sign-in page, if the page is a step of a sign-in.
    pub(crate) restart_url: Option<String>,
}

impl ProfilePageContent {
    fn into_page(self, lang: Lang, layout: PageLayout, csrf: String) -> ProfileFormPage {
        ProfileFormPage {
            title: lang.text(self.title),
            submit: lang.text(self.submit),
            text: self.text,
            error: None,
            errors: FormErrors::empty(),
            csrf,
            user_id: None,
            inputs: self.inputs,
            restart_url: self.restart_url,
            layout,
        }
    }
}

/// Renders the page during a sign-in, with the errors of the previous submission. `redirects_to_client` is set if the
/// response to its form may redirect to a client.
pub(crate) async fn render(
    page_request: &PageRequest,
    page: ProfilePageContent,
    binding: CsrfBinding,
    redirects_to_client: bool,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let layout = PageLayout { failed: status.is_client_error(), ..layout };
    let template = ProfileFormPage { error, errors, ..page.into_page(page_request.lang, layout, binding.token) };
    let mut response = page::render_redirecting(status, &template, redirects_to_client);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Renders the page for a signed-in user's account, with the errors of the previous submission.
pub(crate) async fn render_for_account(
    request: &AuthenticatedRequest,
    page: ProfilePageContent,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let layout = request.read(|view| request.layout(view, MenuSection::Account)).await?;
    let layout = PageLayout { failed: status.is_client_error(), ..layout };
    let csrf = layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone());
    let user_id = Some(request.user_id().to_string());
    let template = ProfileFormPage { error, errors, user_id, ..page.into_page(request.lang(), layout, csrf) };
    Ok(page::render_console(status, &template))
}
