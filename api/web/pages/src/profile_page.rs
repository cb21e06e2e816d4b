//! The page on which users fill in a few profile fields: those that are missing when they sign in, or those that they
//! edit on their account.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::faults::Faults;
use crate::input::Input;
use crate::page;
use crate::shell::Shell;
use crate::text::Lang;
use crate::visit::{Binding, Visit};

#[derive(Template)]
#[template(path = "profile.html")]
struct ProfileTemplate {
    shell: Shell,
    title: String,
    words: Safe<String>,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    /// The ID of the user who fills it in, if they are signed in.
    by: Option<String>,
    inputs: Vec<Input>,
    submit: String,
}

/// The texts and inputs of the profile page.
pub(crate) struct ProfilePage {
    /// The message keys of the title and of the submit button.
    pub(crate) title: &'static str,
    pub(crate) submit: &'static str,
    /// The introductory text.
    pub(crate) words: Safe<String>,
    pub(crate) inputs: Vec<Input>,
}

impl ProfilePage {
    fn template(self, lang: Lang, shell: Shell, csrf: String) -> ProfileTemplate {
        ProfileTemplate {
            title: lang.text(self.title),
            submit: lang.text(self.submit),
            words: self.words,
            refusal: None,
            faults: Faults::none(),
            csrf,
            by: None,
            inputs: self.inputs,
            shell,
        }
    }
}

/// Renders the page during a sign-in, with the errors of the previous submission. `leads_on` is set if the response to
/// its form may redirect to a client.
pub(crate) async fn draw(
    visit: &Visit,
    page: ProfilePage,
    (binding, leads_on): (Binding, bool),
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let shell = Shell { failed: status.is_client_error(), ..shell };
    let template = ProfileTemplate { refusal, faults, ..page.template(visit.lang, shell, binding.proof) };
    let mut response = page::show_leading(status, &template, leads_on);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Renders the page for a signed-in user's account, with the errors of the previous submission.
pub(crate) async fn draw_own(
    visitor: &Visitor,
    page: ProfilePage,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let shell = visitor.read(|view| visitor.shell(view, Place::Account)).await?;
    let shell = Shell { failed: status.is_client_error(), ..shell };
    let csrf = shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default();
    let by = Some(visitor.id().to_string());
    let template = ProfileTemplate { refusal, faults, by, ..page.template(visitor.lang(), shell, csrf) };
    Ok(page::show_console(status, &template))
}
