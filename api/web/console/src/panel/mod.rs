//! A generic page of headings, tables and forms, used for organisations, access reviews and federations.

mod domain;
mod paging;
mod parts;
mod report_table;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_identity::text::trim;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{expiry_date, page};

pub(crate) use domain::{error_message, query, to_outcome, transact};
pub(crate) use paging::paginate;
pub(crate) use parts::{ActionButton, PanelForm, PanelPart, TRIAL_FIELD, TableCell, build_table};
pub(crate) use report_table::{cell_text, complete_report, display_cell, run_report, run_report_page, visible_columns};

/// The content of a generic page.
#[derive(Default)]
pub(crate) struct Panel {
    pub(crate) title: String,
    /// The URL and label of the parent page.
    pub(crate) back_link: Option<(String, String)>,
    pub(crate) notes: Vec<String>,
    /// The URL to which the page's forms are submitted.
    pub(crate) action: String,
    pub(crate) parts: Vec<PanelPart>,
    /// The parts in a narrow second column.
    pub(crate) side_parts: Vec<PanelPart>,
    pub(crate) errors: FormErrors,
}

#[derive(Template)]
#[template(path = "panel.html")]
struct PanelPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    panel: Panel,
    /// The tabs of the access section, if the page is one of them.
    tabs: Vec<(String, String, bool)>,
}

impl Panel {
    /// Returns the cards of each column that has any. Each heading and danger zone starts a card, and each form ends
    /// one.
    fn columns(&self) -> Vec<Vec<&[PanelPart]>> {
        let is_same_card = |part: &PanelPart, next: &PanelPart| {
            !matches!(part, PanelPart::Form(_)) && !matches!(next, PanelPart::Heading(_) | PanelPart::DangerZone(..))
        };
        let columns = [&self.parts, &self.side_parts].into_iter().filter(|parts| !parts.is_empty());
        columns.map(|parts| parts.chunk_by(is_same_card).collect()).collect()
    }

    pub(crate) async fn render(self, request: &AuthenticatedRequest, nav: MenuSection) -> Result<Response, PageError> {
        self.render_with_tabs(request, nav, Vec::new()).await
    }

    /// Renders the page under the header of the access section, unless `tabs` is empty.
    pub(crate) async fn render_with_tabs(
        mut self,
        request: &AuthenticatedRequest,
        nav: MenuSection,
        tabs: Vec<(String, String, bool)>,
    ) -> Result<Response, PageError> {
        for part in self.parts.iter_mut().chain(&mut self.side_parts) {
            if let PanelPart::Form(form) = part {
                crate::picker::populate(request, &mut form.inputs).await?;
            }
        }
        let layout = request.read(|view| request.layout(view, nav)).await?;
        let failed = !self.errors.is_empty();
        let csrf = layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone());
        let template = PanelPage {
            layout: PageLayout { failed, ..layout },
            csrf,
            signed_in_user_id: request.user_id().to_string(),
            panel: self,
            tabs,
        };
        Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }
}

/// Returns the submitted value of a field, trimmed.
pub(crate) fn field_value<'a>(request: &'a AuthenticatedRequest, name: &str) -> &'a str {
    trim(request.form().get(name).unwrap_or_default())
}

/// Returns the submitted value of a field, or `None` if it is empty.
pub(crate) fn optional_value(request: &AuthenticatedRequest, name: &str) -> Option<String> {
    Some(field_value(request, name).to_owned()).filter(|text| !text.is_empty())
}

/// Returns the non-empty lines of a field.
pub(crate) fn field_lines(request: &AuthenticatedRequest, name: &str) -> Vec<String> {
    field_value(request, name).lines().map(trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Returns the action of the submitted form; empty if the form is only to be shown again.
pub(crate) fn submitted_action(request: &AuthenticatedRequest) -> &str {
    if request.is_redisplay() { "" } else { field_value(request, ACTION_FIELD) }
}

/// Returns the end of the day given in a field, as cluster time in ms. Returns zero if the field is empty.
pub(crate) fn parse_day_end(request: &AuthenticatedRequest, name: &'static str) -> Result<u64, FormErrors> {
    let invalid = || FormErrors::single(name, request.lang().text("panel-day-hint"));
    optional_value(request, name).map_or(Ok(0), |text| expiry_date::parse_end_of_day(&text).ok_or_else(invalid))
}

/// Builds an optional input, which is multi-line if its name starts with `lines-`. `hint_key` may be empty.
pub(crate) fn optional_input(
    lang: Lang,
    id: &str,
    [label_key, hint_key]: [&str; 2],
    value: impl Into<String>,
) -> FormInput {
    let (input_kind, max_length) =
        if id.starts_with("lines-") { (InputKind::TextArea, 40_000) } else { (InputKind::SingleLine("text"), 2_048) };
    let hint = if hint_key.is_empty() { String::new() } else { lang.text(hint_key) };
    FormInput {
        kind: input_kind,
        max_length,
        hint,
        value: value.into(),
        required: false,
        ..FormInput::single_line(id, lang.text(label_key), "off")
    }
}

/// Builds a required input.
pub(crate) fn required_input(lang: Lang, id: &str, texts: [&str; 2], value: impl Into<String>) -> FormInput {
    FormInput { required: true, ..optional_input(lang, id, texts, value) }
}

/// Builds a checkbox that is not checked.
pub(crate) fn checkbox_input(lang: Lang, id: &str, texts: [&str; 2]) -> FormInput {
    FormInput { kind: InputKind::Checkbox, ..optional_input(lang, id, texts, "") }
}

/// Builds a checkbox that shows a current value.
pub(crate) fn prefilled_checkbox_input(lang: Lang, id: &str, texts: [&str; 2], is_checked: bool) -> FormInput {
    FormInput { kind: InputKind::Checkbox, ..optional_input(lang, id, texts, if is_checked { "true" } else { "" }) }
}

/// Shows a confirmation page before a deletion, which submits the same form again. `confirmation` is the value that the
/// user confirms.
pub(crate) async fn confirm(
    request: &AuthenticatedRequest,
    nav: MenuSection,
    action: &str,
    back_url: String,
    [title, submit]: [String; 2],
    texts: &[String],
    confirmation: &str,
) -> Result<Response, PageError> {
    request.read(|view| request.authorize_read(view, woad_identity::access::Permission::Administer).map(drop)).await?;
    let fields = [ACTION_FIELD, "name"].map(|name| (name.to_owned(), field_value(request, name).to_owned())).into();
    let texts = texts.iter().map(|texts| plain(texts)).collect();
    let prompt = ConfirmationPrompt {
        title,
        text: texts,
        submit,
        is_destructive: true,
        action: action.to_owned(),
        fields,
        confirmation_value: confirmation.to_owned(),
        back_url,
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(nav, prompt).await
}
