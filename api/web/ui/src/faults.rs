//! Messages about invalid fields of forms.

use std::borrow::Cow;

use crate::input::Input;

/// One field's fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The field's name, and its id in the page.
    pub field: Cow<'static, str>,
    /// In words.
    pub words: String,
}

/// The faults of a form, at most one a field, in the order of the fields.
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
    /// None.
    #[must_use]
    pub const fn none() -> Self {
        Self(Vec::new())
    }

    /// One alone.
    pub fn one(field: impl Into<Cow<'static, str>>, words: String) -> Self {
        Self(vec![Fault { field: field.into(), words }])
    }

    /// Adds a fault, unless the field has one.
    pub fn add(&mut self, field: impl Into<Cow<'static, str>>, words: String) {
        let field = field.into();
        if !self.has(&field) {
            self.0.push(Fault { field, words });
        }
    }

    /// Whether all is well.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Each, in the order of the fields.
    pub fn iter(&self) -> std::slice::Iter<'_, Fault> {
        self.0.iter()
    }

    /// Whether a field has a fault.
    #[must_use]
    pub fn has(&self, field: &str) -> bool {
        self.of(field).is_some()
    }

    /// Whether one of these fields has a fault.
    #[must_use]
    pub fn are_in(&self, inputs: &[Input]) -> bool {
        inputs.iter().any(|input| self.has(&input.id))
    }

    /// What is wrong with a field.
    #[must_use]
    pub fn of(&self, field: &str) -> Option<&str> {
        self.0.iter().find(|fault| fault.field == field).map(|fault| fault.words.as_str())
    }

    /// The ids of the elements that describe a field.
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
