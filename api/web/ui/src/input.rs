//! Form fields, as rendered by `templates/inputs.html`.

use woad_http::Form;

/// The kind of control that a field uses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Typed {
    /// A single line, with the input mode that selects a phone's keyboard: `text`, `email`, `tel` or `url`. Browser
    /// validation is not used, because it rejects some addresses that users really have.
    Line(&'static str),
    /// Several lines. The field's name must start with `lines-`, or forms with line breaks are rejected.
    Lines,
    /// Radio buttons, for a few choices that are all visible.
    Radio(Vec<Choice>),
    /// A drop-down list, for many choices.
    Select(Vec<Choice>),
    /// A checkbox. Its value is `true` or empty.
    Tick,
}

/// One option of a radio group or drop-down list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The value that the form submits.
    pub value: String,
    /// The option's label.
    pub words: String,
    /// An explanation of the option; empty if the label is enough.
    pub hint: String,
}

impl Choice {
    /// Creates an option without a hint.
    #[must_use]
    pub fn new(value: impl Into<String>, words: impl Into<String>) -> Self {
        Self { value: value.into(), words: words.into(), hint: String::new() }
    }
}

/// A form field.
#[derive(Clone, Debug)]
pub struct Input {
    /// The field's name in the form, which is also its ID in the page.
    pub id: String,
    /// The field's label.
    pub label: String,
    /// The kind of control.
    pub typed: Typed,
    /// The value of the HTML `autocomplete` attribute.
    pub complete: &'static str,
    /// The current value.
    pub value: String,
    /// Help text for the field; may be empty.
    pub hint: String,
    /// The maximum length, in characters.
    pub max: usize,
    /// Whether the field is required.
    pub required: bool,
    /// The stored value when the form was opened, so that submitting it changes only the fields that were edited. See
    /// [`crate::written`].
    pub was: Option<String>,
}

impl Input {
    /// Creates an empty, required single-line text field.
    #[must_use]
    pub fn line(id: &str, label: String, complete: &'static str) -> Self {
        Self {
            id: id.to_owned(),
            label,
            typed: Typed::Line("text"),
            complete,
            value: String::new(),
            hint: String::new(),
            max: 256,
            required: true,
            was: None,
        }
    }

    /// Creates an optional field that shows a stored value.
    #[must_use]
    pub fn stored(id: &str, label: String, value: &str) -> Self {
        Self { value: value.to_owned(), was: Some(value.to_owned()), required: false, ..Self::line(id, label, "off") }
    }

    /// Replaces the value with the user's input, if the form was submitted.
    #[must_use]
    pub fn typed_in(mut self, form: &Form) -> Self {
        if !form.parameters().is_empty() {
            form.get(&self.id).unwrap_or_default().clone_into(&mut self.value);
            if let Some(was) = &mut self.was {
                form.get(&format!("was-{}", self.id)).unwrap_or_default().clone_into(was);
            }
        }
        self
    }

    /// Returns whether the field holds an address or an identifier rather than prose, so that it must not be
    /// autocorrected.
    #[must_use]
    pub fn is_code(&self) -> bool {
        self.complete == "username" || !matches!(self.typed, Typed::Line("text") | Typed::Lines)
    }

    /// Returns the input mode of a single-line field, or `None` for other kinds.
    #[must_use]
    pub const fn mode(&self) -> Option<&'static str> {
        match self.typed {
            Typed::Line(mode) => Some(mode),
            _ => None,
        }
    }

    /// Returns the number of visible rows of a text area, so that long text can be read without much scrolling.
    #[must_use]
    pub fn rows(&self) -> usize {
        self.value.lines().count().clamp(3, 20)
    }

    /// Returns the field's options, if it has any, and whether they are shown as radio buttons.
    #[must_use]
    pub fn choices(&self) -> Option<(&[Choice], bool)> {
        match &self.typed {
            Typed::Radio(choices) => Some((choices, true)),
            Typed::Select(choices) => Some((choices, false)),
            _ => None,
        }
    }

    /// Returns whether the field is a checkbox.
    #[must_use]
    pub fn is_tick(&self) -> bool {
        self.typed == Typed::Tick
    }
}
