//! The page about one thing of this part: a rule, a scope, an exchange. Whoever may change it has a form there, others read.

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

/// What the page shows. Keys are those of messages.
#[derive(Default)]
pub(super) struct Sheet {
    /// As plain text, for the browser.
    pub(super) title: String,
    /// As HTML.
    pub(super) heading: String,
    /// A line each, as HTML; empty ones are left out.
    pub(super) notes: Vec<String>,
    /// The list that it belongs to, and the key of what that is called.
    pub(super) back: (&'static str, &'static str),
    /// Where the form is sent to.
    pub(super) action: String,
    pub(super) hidden: Vec<(&'static str, String)>,
    /// None: nothing can be changed.
    pub(super) inputs: Vec<Input>,
    /// Those that are folded away, and what they say now.
    pub(super) more: Vec<Input>,
    pub(super) more_now: String,
    /// The key of what the form's button says.
    pub(super) submit: &'static str,
    /// The same of the button that deletes, if there is one.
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

/// What was typed, to be shown again; empty: nothing, or by somebody else.
pub(super) fn typed(visitor: &Visitor) -> Form {
    let form = visitor.form();
    if visitor.only_shows() && !form.has("by") { Form::default() } else { form.clone() }
}

/// Draws the page. `sheet` says what is on it, for somebody who may change things here or not; `None`: there is no such thing.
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

/// An outcome with a button that sends these fields, if an address has room for them.
pub(super) fn undone_by(outcome: Outcome, action: &str, fields: &[(&str, String)]) -> Outcome {
    let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    groups::undone_by(outcome, action, &fields)
}
