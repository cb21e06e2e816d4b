//! Handles a form that was submitted after its session expired. The user's input stays in the browser while they sign
//! in again in another tab.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::form_fields::{CONFIRM_PASSWORD_FIELD, CONFIRMATION_FIELD, CURRENT_PASSWORD_FIELD, PRESERVED_FIELD};
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::{login_redirect, long_text, page};

/// The home page, with the notice that the user's input is waiting in the other tab.
const SIGNED_IN_FROM_OTHER_TAB_URL: &str = "/home?done=tab";

#[derive(Template)]
#[template(path = "preserved_form.html")]
struct PreservedFormPage {
    layout: PageLayout,
    /// The URL of the sign-in page.
    login: String,
    action: String,
    /// `None` if the input is too large for a page.
    fields: Option<Vec<(String, String)>>,
}

/// Returns whether a field must not be preserved: tokens, confirmations and secrets.
fn is_excluded(name: &str) -> bool {
    [PRESERVED_FIELD, "csrf", CONFIRMATION_FIELD, CURRENT_PASSWORD_FIELD, CONFIRM_PASSWORD_FIELD].contains(&name)
        || name.contains("password")
        || name.contains("secret")
}

/// Renders a page that reports that nothing was saved and carries the submitted fields, except tokens and secrets.
pub(crate) async fn render(request: &PageRequest) -> Result<Response, PageError> {
    let continuation = login_redirect::create_continuation(request, SIGNED_IN_FROM_OTHER_TAB_URL).await?;
    let layout = request.view(Freshness::Local, |view| request.layout(view)).await?;
    let fields = request.call.form.parameters().iter().filter(|(name, _)| !is_excluded(name)).cloned();
    let mut fields = fields.chain([(PRESERVED_FIELD.to_owned(), "true".to_owned())]).collect();
    let template = PreservedFormPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        login: format!("/login?continue={continuation}"),
        action: request.call.parts.uri.path().to_owned(),
        fields: long_text::fit_hidden_fields(&mut fields).then_some(fields),
    };
    Ok(page::render(StatusCode::FORBIDDEN, &template))
}
