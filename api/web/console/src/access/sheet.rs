//! The shared detail page for a scope policy, a scope or a token exchange policy. Callers who may edit get a form;
//! others get a read-only view.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_http::Form;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use crate::groups;

/// The content of a detail page.
#[derive(Default)]
pub(super) struct Sheet {
    /// The browser title, as plain text.
    pub(super) title: String,
    /// The heading, as HTML.
    pub(super) heading: String,
    /// Additional lines of HTML. Empty ones are omitted.
    pub(super) notes: Vec<String>,
    /// The URL of the parent list, and the message key for the link to it.
    pub(super) back: (&'static str, &'static str),
    /// The URL to which the form is submitted.
    pub(super) action: String,
    pub(super) hidden: Vec<(&'static str, String)>,
    /// The form's inputs; empty if the page is read-only.
    pub(super) inputs: Vec<Input>,
    /// The collapsed inputs. `more_now` summarises their current values.
    pub(super) more: Vec<Input>,
    pub(super) more_now: String,
    /// The message key for the submit button.
    pub(super) submit: &'static str,
    /// The message key for the delete button, if there is one.
    pub(super) delete: Option<&'static str>,
}

#[derive(Template)]
#[template(path = "access_sheet.html")]
struct SheetTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    sheet: Sheet,
    heading: Safe<String>,
    notes: Vec<Safe<String>>,
    faults: Faults,
}

/// Returns the submitted form for redisplay. It is empty if nothing was submitted or another user filled it in.
pub(super) fn typed(visitor: &Visitor) -> Form {
    let form = visitor.form();
    if visitor.only_shows() && !form.has("by") { Form::default() } else { form.clone() }
}

/// Renders the page. `sheet` builds its content, given whether the caller may edit, and returns `None` if the object
/// does not exist.
pub(super) async fn draw(
    visitor: &Visitor,
    faults: Faults,
    sheet: impl Fn(&View<'_>, bool) -> Result<Option<Sheet>, Abort> + Send + Sync,
) -> Result<Response, PageError> {
    let read = visitor.read(|view| {
        let sheet = sheet(view, visitor.has(view, Right::Administer)?)?;
        Ok((visitor.shell(view, Place::Access)?, sheet))
    });
    let (shell, sheet) = read.await?;
    let mut sheet = sheet.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = SheetTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell: Shell { failed: !faults.is_empty(), ..shell },
        heading: Safe(std::mem::take(&mut sheet.heading)),
        notes: std::mem::take(&mut sheet.notes).into_iter().filter(|note| !note.is_empty()).map(Safe).collect(),
        sheet,
        faults,
    };
    Ok(page::show_console(status, &template))
}

/// Adds an undo button that submits `fields` to an outcome, if the fields fit into a URL.
pub(super) fn undone_by(outcome: Outcome, action: &str, fields: &[(&str, String)]) -> Outcome {
    let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    groups::undone_by(outcome, action, &fields)
}
