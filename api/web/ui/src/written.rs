//! What somebody changed in a form that others may have changed meanwhile.
//!
//! Beside each field the form carries the value that it began with, as `was-NAME`. So a form changes only what was changed in it.

use woad_http::Form;
use woad_identity::text::trimmed;

/// A field, compared with what is stored now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    /// As it was, or as it is by now.
    Same,
    /// To be stored.
    New(String),
    /// Somebody else has stored this meanwhile.
    Clash(String),
}

impl Written {
    /// What a form says of a field whose stored value is `now`.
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

    /// The new value, if there is one.
    #[must_use]
    pub fn new_value(self) -> Option<String> {
        match self {
            Self::New(value) => Some(value),
            Self::Same | Self::Clash(_) => None,
        }
    }
}

/// Browsers end lines in their own way.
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
