//! Validation messages for form fields.

use std::borrow::Cow;

use crate::input::FormInput;

/// The number of characters that are kept at each end of a long message. A message may quote input of any length.
const KEPT_CHARS: usize = 500;

/// A validation error for one field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldError {
    /// The field's name, which is also its ID in the page.
    pub field: Cow<'static, str>,
    /// The localised message.
    pub text: String,
}

/// A form's validation errors, at most one per field, in field order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FormErrors(Vec<FieldError>);

impl<'a> IntoIterator for &'a FormErrors {
    type Item = &'a FieldError;
    type IntoIter = std::slice::Iter<'a, FieldError>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl FormErrors {
    /// Returns an empty set of errors.
    #[must_use]
    pub const fn empty() -> Self {
        Self(Vec::new())
    }

    /// Returns a set with a single error.
    pub fn single(field: impl Into<Cow<'static, str>>, message: String) -> Self {
        Self(vec![FieldError { field: field.into(), text: shorten(message) }])
    }

    /// Adds an error, unless the field already has one.
    pub fn push(&mut self, field: impl Into<Cow<'static, str>>, message: String) {
        let field = field.into();
        if !self.has(&field) {
            self.0.push(FieldError { field, text: shorten(message) });
        }
    }

    /// Returns whether there are no errors.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the errors in field order.
    pub fn iter(&self) -> std::slice::Iter<'_, FieldError> {
        self.0.iter()
    }

    /// Returns whether a field has an error.
    #[must_use]
    pub fn has(&self, field: &str) -> bool {
        self.message_for(field).is_some()
    }

    /// Returns whether any of these fields has an error.
    #[must_use]
    pub fn has_any(&self, inputs: &[FormInput]) -> bool {
        inputs.iter().any(|input| self.has(&input.id))
    }

    /// Returns the error message for a field.
    #[must_use]
    pub fn message_for(&self, field: &str) -> Option<&str> {
        self.0.iter().find(|error| error.field == field).map(|error| error.text.as_str())
    }

    /// Returns the IDs of the elements that describe a field: its hint and its error.
    #[must_use]
    pub fn described_by(&self, field: &str, has_hint: bool) -> Option<String> {
        match (has_hint, self.has(field)) {
            (false, false) => None,
            (true, false) => Some(format!("{field}-hint")),
            (false, true) => Some(format!("{field}-fault")),
            (true, true) => Some(format!("{field}-hint {field}-fault")),
        }
    }
}

fn shorten(message: String) -> String {
    let length = message.chars().count();
    if length <= 2 * KEPT_CHARS {
        return message;
    }
    message.chars().take(KEPT_CHARS).chain(['…']).chain(message.chars().skip(length - KEPT_CHARS)).collect()
}
