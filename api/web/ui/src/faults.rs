//! Validation messages for form fields.

use std::borrow::Cow;

use crate::input::Input;

/// A validation error for one field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The field's name, which is also its ID in the page.
    pub field: Cow<'static, str>,
    /// The localised message.
    pub words: String,
}

/// A form's validation errors, at most one per field, in field order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Faults(Vec<Fault>);

impl<'a> IntoIterator for &'a Faults {
    type Item = &'a Fault;
    type IntoIter = std::slice::Iter<'a, Fault>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl Faults {
    /// Returns an empty set of errors.
    #[must_use]
    pub const fn none() -> Self {
        Self(Vec::new())
    }

    /// Returns a set with a single error.
    pub fn one(field: impl Into<Cow<'static, str>>, words: String) -> Self {
        Self(vec![Fault { field: field.into(), words }])
    }

    /// Adds an error, unless the field already has one.
    pub fn add(&mut self, field: impl Into<Cow<'static, str>>, words: String) {
        let field = field.into();
        if !self.has(&field) {
            self.0.push(Fault { field, words });
        }
    }

    /// Returns whether there are no errors.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the errors in field order.
    pub fn iter(&self) -> std::slice::Iter<'_, Fault> {
        self.0.iter()
    }

    /// Returns whether a field has an error.
    #[must_use]
    pub fn has(&self, field: &str) -> bool {
        self.of(field).is_some()
    }

    /// Returns whether any of these fields has an error.
    #[must_use]
    pub fn are_in(&self, inputs: &[Input]) -> bool {
        inputs.iter().any(|input| self.has(&input.id))
    }

    /// Returns the error message for a field.
    #[must_use]
    pub fn of(&self, field: &str) -> Option<&str> {
        self.0.iter().find(|fault| fault.field == field).map(|fault| fault.words.as_str())
    }

    /// Returns the IDs of the elements that describe a field: its hint and its error.
    #[must_use]
    pub fn describing(&self, field: &str, hinted: bool) -> Option<String> {
        match (hinted, self.has(field)) {
            (false, false) => None,
            (true, false) => Some(format!("{field}-hint")),
            (false, true) => Some(format!("{field}-fault")),
            (true, true) => Some(format!("{field}-hint {field}-fault")),
        }
    }
}
