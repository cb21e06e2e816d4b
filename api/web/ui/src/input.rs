//! Form fields, as rendered by `templates/field.html`.

use woad_http::Form;

use crate::expiry_date;
use crate::field_change::fingerprint;
pub use crate::input_choice::InputChoice;
use crate::picker::{PickerKind, PickerState};

/// A form carries the fingerprint of an original value that is longer than this many bytes.
const MAX_ORIGINAL_BYTES: usize = 256;
/// A text area that takes this many characters is meant for pasted lists or documents.
const MIN_DOCUMENT_LENGTH: usize = 4_096;

/// The kind of control that a field uses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputKind {
    /// A single line, with the input mode that selects a phone's keyboard: `text`, `email`, `tel` or `url`. Browser
    /// validation is not used, because it rejects some addresses that users really have.
    SingleLine(&'static str),
    /// Several lines. The field's name must start with `lines-`, or forms with line breaks are rejected.
    TextArea,
    /// Radio buttons, for a few choices that are all visible.
    Radio(Vec<InputChoice>),
    /// A drop-down list, for many choices.
    Select(Vec<InputChoice>),
    /// A checkbox. Its value is `true` or empty.
    Checkbox,
    /// A date, such as `2027-01-31`.
    Date,
    /// A search field for users, groups, applications or roles: see [`crate::picker`].
    Picker(PickerState),
}

/// A form field.
#[derive(Clone, Debug)]
pub struct FormInput {
    /// The field's name in the form, which is also its ID in the page.
    pub id: String,
    /// The field's label.
    pub label: String,
    /// The kind of control.
    pub kind: InputKind,
    /// The value of the HTML `autocomplete` attribute.
    pub autocomplete: &'static str,
    /// The current value.
    pub value: String,
    /// Help text for the field; may be empty.
    pub hint: String,
    /// The maximum length, in characters.
    pub max_length: usize,
    /// The size limit that the server enforces for a document. The script checks it before the form is submitted, so that
    /// the user can still shorten the text.
    pub max_bytes: Option<usize>,
    /// Whether the field is required.
    pub required: bool,
    /// Whether other fields decide if this one is needed, so that it is not labelled as optional.
    pub is_conditional: bool,
    /// The stored value when the form was opened, so that submitting it changes only the fields that were edited. See
    /// [`crate::field_change`].
    pub original_value: Option<String>,
    /// The text for which the value is a placeholder. See [`crate::long_text`].
    pub compressed_value: Option<String>,
}

impl FormInput {
    /// Creates an empty, required single-line text field.
    #[must_use]
    pub fn single_line(id: &str, label: String, autocomplete: &'static str) -> Self {
        Self {
            id: id.to_owned(),
            label,
            kind: InputKind::SingleLine("text"),
            autocomplete,
            value: String::new(),
            hint: String::new(),
            max_length: 256,
            max_bytes: None,
            required: true,
            is_conditional: false,
            original_value: None,
            compressed_value: None,
        }
    }

    /// Creates an optional field that shows a stored value.
    #[must_use]
    pub fn from_stored(id: &str, label: String, value: &str) -> Self {
        Self {
            value: value.to_owned(),
            original_value: Some(value.to_owned()),
            required: false,
            ..Self::single_line(id, label, "off")
        }
    }

    /// Replaces the value with the user's input, if the form was submitted.
    #[must_use]
    pub fn with_submitted(mut self, form: &Form) -> Self {
        if !form.parameters().is_empty() {
            form.get(&self.id).unwrap_or_default().clone_into(&mut self.value);
            if let Some(original) = &mut self.original_value {
                form.get(&format!("was-{}", self.id)).unwrap_or_default().clone_into(original);
            }
        }
        self
    }

    /// Returns the value of the hidden field that identifies the original value.
    #[must_use]
    pub fn original_reference(&self) -> Option<String> {
        let original = self.original_value.as_ref()?;
        Some(if original.len() > MAX_ORIGINAL_BYTES { fingerprint(original) } else { original.clone() })
    }

    /// Returns whether the field holds an address or an identifier rather than prose, so that it must not be
    /// autocorrected.
    #[must_use]
    pub fn is_code(&self) -> bool {
        self.autocomplete == "username" || !matches!(self.kind, InputKind::SingleLine("text") | InputKind::TextArea)
    }

    /// Returns the input mode of a single-line field, or `None` for other kinds.
    #[must_use]
    pub const fn input_mode(&self) -> Option<&'static str> {
        match self.kind {
            InputKind::SingleLine(mode) => Some(mode),
            InputKind::Date => Some("text"),
            _ => None,
        }
    }

    /// Returns the HTML type of a single-line field.
    #[must_use]
    pub fn input_type(&self) -> &'static str {
        // A date control silently drops a value in another format, and the form would then submit "no date".
        let is_iso_date =
            || expiry_date::format_last_day(expiry_date::parse_end_of_day(&self.value).unwrap_or(0)) == self.value;
        match self.kind {
            InputKind::Date if is_iso_date() => "date",
            _ if self.autocomplete == "new-password" => "password",
            _ => "text",
        }
    }

    /// Turns the field into a text area for a document of at most this size.
    #[must_use]
    pub fn into_document(self, max_bytes: usize) -> Self {
        Self { kind: InputKind::TextArea, max_length: max_bytes, max_bytes: Some(max_bytes), ..self }
    }

    /// Marks the field as one that is needed only in some cases.
    #[must_use]
    pub fn into_conditional(self) -> Self {
        Self { required: false, is_conditional: true, ..self }
    }

    /// Turns the field into a date field.
    #[must_use]
    pub fn into_date(self) -> Self {
        Self { kind: InputKind::Date, ..self }
    }

    /// Turns the field into a picker, which takes several values if the field's name starts with `lines-`.
    #[must_use]
    pub fn into_picker(self, kind: PickerKind) -> Self {
        Self { kind: InputKind::Picker(PickerState::new(kind)), max_length: 512, ..self }
    }

    /// Turns the field into a picker for the roles of one client or, with an empty ID, for all roles.
    #[must_use]
    pub fn into_role_picker(self, application: &str) -> Self {
        let state = PickerState { application: application.to_owned(), ..PickerState::new(PickerKind::Role) };
        Self { kind: InputKind::Picker(state), ..self.into_picker(PickerKind::Role) }
    }

    /// Returns the state of a picker, or `None` for other kinds.
    #[must_use]
    pub const fn picker_state(&self) -> Option<&PickerState> {
        match &self.kind {
            InputKind::Picker(state) => Some(state),
            _ => None,
        }
    }

    /// Returns the length that the browser enforces. It cuts pasted text without notice, so the length of a text area for
    /// lists or documents is left to the server, which reports its limit.
    #[must_use]
    pub fn browser_max_length(&self) -> Option<usize> {
        (self.kind != InputKind::TextArea || self.max_length < MIN_DOCUMENT_LENGTH).then_some(self.max_length)
    }

    /// Returns the number of visible rows of a text area, so that long text can be read without much scrolling.
    #[must_use]
    pub fn rows(&self) -> usize {
        self.value.lines().count().clamp(3, 20)
    }

    /// Returns the field's options, if it has any, and whether they are shown as radio buttons.
    #[must_use]
    pub fn choices(&self) -> Option<(&[InputChoice], bool)> {
        match &self.kind {
            InputKind::Radio(choices) => Some((choices, true)),
            InputKind::Select(choices) => Some((choices, false)),
            _ => None,
        }
    }

    /// Returns whether the field is a checkbox.
    #[must_use]
    pub fn is_checkbox(&self) -> bool {
        self.kind == InputKind::Checkbox
    }
}
