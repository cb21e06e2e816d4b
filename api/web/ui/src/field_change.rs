//! Detects which fields of a form the user edited, and conflicts with concurrent edits.
//!
//! Next to each field, the form carries the field's original value as `was-NAME`. A submission therefore changes only
//! the fields that were edited. For a long text, the form carries its [`fingerprint`] instead.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use woad_http::Form;
use woad_identity::text::trim;

/// The result of comparing a submitted field with the stored value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldChange {
    /// The field was not edited, or already has the submitted value.
    Unchanged,
    /// The new value to store.
    Updated(String),
    /// Another user has stored this value in the meantime.
    Conflict(String),
}

impl FieldChange {
    /// Compares a field of the form with its stored value `stored`.
    #[must_use]
    pub fn from_form(form: &Form, field: &str, stored: &str) -> Self {
        let field_value = |name: &str| normalize(form.get(name).unwrap_or_default());
        let submitted = field_value(field);
        let original = field_value(&format!("was-{field}"));
        let stored = normalize(stored);
        if matches_original(&original, &submitted) || submitted == stored {
            Self::Unchanged
        } else if matches_original(&original, &stored) {
            Self::Updated(submitted)
        } else {
            Self::Conflict(stored)
        }
    }

    /// Returns the new value, if there is one.
    #[must_use]
    pub fn new_value(self) -> Option<String> {
        match self {
            Self::Updated(value) => Some(value),
            Self::Unchanged | Self::Conflict(_) => None,
        }
    }
}

/// Returns a short substitute for a field's original value.
#[must_use]
pub fn fingerprint(value: &str) -> String {
    format!("sha256:{}", URL_SAFE_NO_PAD.encode(digest(&SHA256, normalize(value).as_bytes())))
}

/// Returns whether `original` is this value or its fingerprint.
fn matches_original(original: &str, value: &str) -> bool {
    original == value || original == fingerprint(value)
}

/// Trims the text and normalizes line endings, which browsers submit as CRLF.
#[must_use]
pub fn normalize(text: &str) -> String {
    trim(text).replace("\r\n", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn form_updates_only_edited_fields() {
        let parse_change =
            |form: &str, stored: &str| FieldChange::from_form(&Form::parse(form.as_bytes()).unwrap(), "name", stored);
        assert_eq!(parse_change("name=a&was-name=a", "b"), FieldChange::Unchanged);
        assert_eq!(parse_change("name=b&was-name=a", "a"), FieldChange::Updated("b".to_owned()));
        assert_eq!(parse_change("name=&was-name=a", "a"), FieldChange::Updated(String::new()));
        assert_eq!(parse_change("name=c&was-name=a", "b"), FieldChange::Conflict("b".to_owned()));
        assert_eq!(parse_change("name=b&was-name=a", "b"), FieldChange::Unchanged);
    }
}
