//! The shared page that checks a request: a form, and the decision with its reasons.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::PRESERVED_FIELD;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::tabs::{AccessTab, TabLink, tabs};
use crate::picker;

/// The total size of the details that a page shows, including the markup around each line.
const MAX_DETAIL_BYTES: usize = 60_000;
const LINE_MARKUP_BYTES: usize = 150;

/// The decision on a request.
pub(super) struct DecisionView {
    pub(super) tone: &'static str,
    pub(super) heading: Safe<String>,
    /// The reason why the whole request is denied.
    pub(super) denial: Option<String>,
    /// The details, each with its tone.
    pub(super) lines: Vec<(&'static str, Safe<String>)>,
}

impl DecisionView {
    /// Replaces the details that do not fit on a page with their number.
    fn shorten(mut self, lang: Lang) -> Self {
        let total = self.lines.len();
        let mut bytes = 0;
        self.lines.retain(|(_, line)| {
            bytes += line.0.len() + LINE_MARKUP_BYTES;
            bytes <= MAX_DETAIL_BYTES
        });
        let omitted = total - self.lines.len();
        if omitted != 0 {
            self.lines.push(("info", plain(&lang.with("policy-more-scopes", "number", lang.format_number(omitted)))));
        }
        self
    }
}

/// The form that describes a request.
pub(super) struct DecisionForm {
    pub(super) tab: AccessTab,
    pub(super) title: String,
    pub(super) intro: String,
    /// The client whose Cedar policies decide, and the URL of their editor.
    pub(super) client: Option<(String, String)>,
    pub(super) inputs: Vec<FormInput>,
}

#[derive(Template)]
#[template(path = "access_decision.html")]
struct DecisionPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    action: String,
    form: DecisionForm,
    errors: FormErrors,
    decision: Option<DecisionView>,
}

/// Returns whether the URL has one of these fields, and was not requested by a picker's button.
pub(super) fn is_submitted(request: &AuthenticatedRequest, fields: &[&str]) -> bool {
    let query = &request.page.call.query;
    !query.has(PRESERVED_FIELD) && fields.iter().any(|field| query.has(field))
}

/// Renders the form with its decision or errors, if it was submitted.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    mut form: DecisionForm,
    result: Option<Result<DecisionView, FormErrors>>,
) -> Result<Response, PageError> {
    let layout = request.read(|view| {
        request.authorize_read(view, Permission::ReadRealm)?;
        request.layout(view, MenuSection::Access)
    });
    let layout = layout.await?;
    picker::populate(request, &mut form.inputs).await?;
    let (decision, errors) = match result.transpose() {
        Ok(decision) => (decision.map(|decision| decision.shorten(request.lang())), FormErrors::empty()),
        Err(errors) => (None, errors),
    };
    let failed = !errors.is_empty();
    let template = DecisionPage {
        layout: PageLayout { failed, ..layout },
        tabs: tabs(request.lang(), form.tab),
        action: request.page.call.parts.uri.path().to_owned(),
        form,
        errors,
        decision,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}
