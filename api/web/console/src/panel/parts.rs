//! The building blocks of a panel.

use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

/// The maximum number of rows shown in a table.
const MAX_ROWS: usize = 100;
/// The field that a form's trial button submits.
pub(crate) const TRIAL_FIELD: &str = "trial";

/// A form that consists of a single button.
pub(crate) struct ActionButton {
    pub(crate) text: String,
    /// Text that only screen readers announce, to distinguish buttons with the same label.
    pub(crate) screen_reader_text: String,
    pub(crate) is_destructive: bool,
    pub(crate) fields: Vec<(&'static str, String)>,
}

impl ActionButton {
    /// Creates a button that applies `action` to the object `name`.
    pub(crate) fn new(label: String, action: &str, name: &str) -> Self {
        Self {
            text: label,
            screen_reader_text: String::new(),
            is_destructive: false,
            fields: vec![(ACTION_FIELD, action.to_owned()), ("name", name.to_owned())],
        }
    }

    /// Adds form fields, and the name of the target for screen readers.
    pub(crate) fn with_target(mut self, target: &str, fields: &[(&'static str, &str)]) -> Self {
        self.fields.extend(fields.iter().map(|(name, value)| (*name, (*value).to_owned())));
        Self { screen_reader_text: target.to_owned(), ..self }
    }
}

#[derive(Default)]
pub(crate) struct TableCell {
    pub(crate) text: String,
    pub(crate) href: Option<String>,
    /// The tone, if the text is shown as a badge.
    pub(crate) tone: Option<&'static str>,
    /// Whether the text names a user, who is shown with an avatar in a panel's first column.
    pub(crate) is_user: bool,
    pub(crate) buttons: Vec<ActionButton>,
}

impl<T: Into<String>> From<T> for TableCell {
    fn from(text: T) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

impl TableCell {
    pub(crate) fn link(text: impl Into<String>, href: String) -> Self {
        Self { href: Some(href), ..text.into().into() }
    }

    pub(crate) fn buttons(buttons: Vec<ActionButton>) -> Self {
        Self { buttons, ..Self::default() }
    }
}

pub(crate) struct PanelForm {
    pub(crate) hidden_fields: Vec<(&'static str, String)>,
    pub(crate) inputs: Vec<FormInput>,
    pub(crate) submit: String,
    /// The label of a second button, which tries the input without saving it.
    pub(crate) trial: Option<String>,
}

impl PanelForm {
    /// Builds a form that changes something. If it is the form that was submitted, it keeps the submitted values,
    /// except secrets.
    pub(crate) fn post(request: &AuthenticatedRequest, action: &str, mut inputs: Vec<FormInput>, submit: &str) -> Self {
        if request.form().get(ACTION_FIELD) == Some(action) {
            let refill = |input: FormInput| {
                if input.autocomplete == "new-password" { input } else { input.with_submitted(request.form()) }
            };
            inputs = inputs.into_iter().map(refill).collect();
        }
        Self {
            hidden_fields: vec![(ACTION_FIELD, action.to_owned())],
            inputs,
            submit: request.lang().text(submit),
            trial: None,
        }
    }

    pub(crate) fn with_hidden(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.hidden_fields.push((name, value.into()));
        self
    }
}

pub(crate) enum PanelPart {
    Heading(String),
    Text(String),
    /// An empty state.
    Empty(String),
    Warning(String),
    /// A row of links, each a URL and a label.
    Links(Vec<(String, String)>),
    /// Labelled facts.
    Facts(Vec<(String, String)>),
    /// Values to copy, each with its element ID and its label.
    Values(Vec<(String, String, String)>),
    Buttons(Vec<ActionButton>),
    /// A card of its own with a destructive action and a description of its effect.
    DangerZone(String, ActionButton),
    Table(Vec<String>, Vec<Vec<TableCell>>),
    Form(PanelForm),
}

/// Builds a table whose headers are the given message keys. If only the first rows are shown, adds the total.
pub(crate) fn build_table(
    lang: Lang,
    headers: &[&str],
    rows: impl ExactSizeIterator<Item = Vec<TableCell>>,
) -> Vec<PanelPart> {
    let total = rows.len();
    if total == 0 {
        return vec![PanelPart::Empty(lang.text("panel-none"))];
    }
    let table = PanelPart::Table(headers.iter().map(|key| lang.text(key)).collect(), rows.take(MAX_ROWS).collect());
    let truncation_note =
        (total > MAX_ROWS).then(|| PanelPart::Text(lang.with("panel-first-of", "total", lang.format_number(total))));
    [table].into_iter().chain(truncation_note).collect()
}
