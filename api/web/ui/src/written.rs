//! Detects which fields of a form the user edited, and conflicts with concurrent edits.
//!
//! Next to each field, the form carries the field's original value as `was-NAME`. A submission therefore changes only
//! the fields that were edited.

use woad_http::Form;
use woad_identity::text::trimmed;

/// The result of comparing a submitted field with the stored value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    /// The field was not edited, or already has the submitted value.
    Same,
    /// The new value to store.
    New(String),
    /// Another user has stored this value in the meantime.
    Clash(String),
}

impl Written {
    /// Compares a field of the form with its stored value `now`.
    #[must_use]
    pub fn of(form: &Form, field: &str, now: &str) -> Self {
        let value = |name: &str| lines(form.get(name).unwrap_or_default());
        let (sent, was, now) = (value(field), value(&format!("was-{field}")), lines(now));
        if sent == was || sent == now {
            Self::Same
        } else if was == now {
            Self::New(sent)
        } else {
            Self::Clash(now)
        }
    }

    /// Returns the new value, if there is one.
    #[must_use]
    pub fn new_value(self) -> Option<String> {
        match self {
            Self::New(value) => Some(value),
            Self::Same | Self::Clash(_) => None,
        }
    }
}

/// Trims the text and normalizes line endings, which browsers submit as CRLF.
fn lines(text: &str) -> String {
    trimmed(text).replace("\r\n", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_form_changes_what_was_changed_in_it() {
        let of = |form: &str, now: &str| Written::of(&Form::parse(form.as_bytes()).unwrap(), "name", now);
        assert_eq!(of("name=a&was-name=a", "b"), Written::Same);
        assert_eq!(of("name=b&was-name=a", "a"), Written::New("b".to_owned()));
        assert_eq!(of("name=&was-name=a", "a"), Written::New(String::new()));
        assert_eq!(of("name=c&was-name=a", "b"), Written::Clash("b".to_owned()));
        assert_eq!(of("name=b&was-name=a", "b"), Written::Same);
    }
}
