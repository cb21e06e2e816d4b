//! The shared detail page for a scope policy, a scope or a token exchange policy. Callers who may edit get a form;
//! others get a read-only view.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_http::Form;
use woad_http::page::PageErrorKind;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use crate::{groups, picker};

/// The content of a detail page.
#[derive(Default)]
pub(super) struct DetailView {
    /// The browser title, as plain text.
    pub(super) title: String,
    /// The heading, as HTML.
    pub(super) heading: String,
    /// Additional lines of HTML. Empty ones are omitted.
    pub(super) notes: Vec<String>,
    /// The labels and values of settings that cannot be edited.
    pub(super) facts: Vec<(String, Safe<String>)>,
    /// The URL of the parent list, and the message key for the link to it.
    pub(super) back_link: (&'static str, &'static str),
    /// The URL to which the form is submitted.
    pub(super) action: String,
    pub(super) hidden_fields: Vec<(&'static str, String)>,
    /// The form's inputs; empty if the page is read-only.
    pub(super) inputs: Vec<FormInput>,
    /// The collapsed inputs. `collapsed_summary` summarises their current values.
    pub(super) collapsed_inputs: Vec<FormInput>,
    pub(super) collapsed_summary: String,
    /// The message key for the submit button.
    pub(super) submit: &'static str,
    /// The label of the delete button, if there is one.
    pub(super) delete_label: Option<String>,
}

#[derive(Template)]
#[template(path = "access_detail.html")]
struct AccessDetailPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    detail: DetailView,
    heading: Safe<String>,
    notes: Vec<Safe<String>>,
    errors: FormErrors,
}

/// Returns the submitted form for redisplay. It is empty if nothing was submitted or another user filled it in.
pub(super) fn submitted_form(request: &AuthenticatedRequest) -> Form {
    let form = request.form();
    if request.is_redisplay() && !form.has("by") { Form::default() } else { form.clone() }
}

/// Renders the page. `detail` builds its content, given whether the caller may edit, and returns `None` if the object
/// does not exist.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    errors: FormErrors,
    detail: impl Fn(&View<'_>, bool) -> Result<Option<DetailView>, AbortError> + Send + Sync,
) -> Result<Response, PageError> {
    let read = request.read(|view| {
        let detail = detail(view, request.has_permission(view, Permission::Administer)?)?;
        Ok((request.layout(view, MenuSection::Access)?, detail))
    });
    let (layout, detail) = read.await?;
    let mut detail = detail.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    picker::populate(request, &mut detail.inputs).await?;
    let status = if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = AccessDetailPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout: PageLayout { failed: !errors.is_empty(), ..layout },
        heading: Safe(std::mem::take(&mut detail.heading)),
        notes: std::mem::take(&mut detail.notes).into_iter().filter(|note| !note.is_empty()).map(Safe).collect(),
        detail,
        errors,
    };
    Ok(page::render_console(status, &template))
}

/// Adds an undo button that submits `fields` to an outcome, if the fields fit into a URL.
pub(super) fn with_undo_fields(outcome: FlashMessage, action: &str, fields: &[(&str, String)]) -> FlashMessage {
    let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    groups::with_undo_fields(outcome, action, &fields)
}
