//! The claims or attributes that an identity source returns for a user. Each name can have several values.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

/// The maximum nesting depth of a claim.
const MAX_DEPTH: usize = 8;

/// A provider's claims or a directory's attributes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claims {
    values: BTreeMap<String, Vec<String>>,
    /// Directory attribute names are case-insensitive. Claim names are not: `Groups` may be a claim that users can edit
    /// themselves.
    ignores_case: bool,
}

impl Claims {
    /// Creates claims from a directory's attributes.
    pub fn from_attributes(attributes: impl IntoIterator<Item = (String, Vec<String>)>) -> Self {
        let values = attributes.into_iter().map(|(name, values)| (name.to_ascii_lowercase(), values)).collect();
        Self { values, ignores_case: true }
    }

    /// Creates claims from a provider's JSON. Nested members get dotted names such as `address.country`, and numbers
    /// and booleans become strings.
    #[must_use]
    pub fn from_json(object: &Map<String, Value>) -> Self {
        let mut claims = Self::default();
        object.iter().for_each(|(name, value)| claims.insert_value(name, value, 0));
        claims
    }

    fn insert_value(&mut self, name: &str, value: &Value, depth: usize) {
        match value {
            Value::Null => {}
            Value::Array(_) | Value::Object(_) if depth == MAX_DEPTH => {}
            Value::Array(items) => {
                self.values.entry(name.to_owned()).or_default();
                for element in items {
                    self.insert_value(name, element, depth + 1);
                }
            }
            Value::Object(items) => {
                for (key, member) in items {
                    self.insert_value(&format!("{name}.{key}"), member, depth + 1);
                }
            }
            Value::String(text) => self.values.entry(name.to_owned()).or_default().push(text.clone()),
            scalar => self.values.entry(name.to_owned()).or_default().push(scalar.to_string()),
        }
    }

    /// Returns all values of a claim, or `None` if it is absent.
    #[must_use]
    pub fn get_all(&self, name: &str) -> Option<&[String]> {
        let values =
            if self.ignores_case { self.values.get(&name.to_ascii_lowercase()) } else { self.values.get(name) };
        values.map(Vec::as_slice)
    }

    /// Returns the first non-blank value of a claim, trimmed.
    #[must_use]
    pub fn first(&self, name: &str) -> Option<&str> {
        self.get_all(name)?.iter().map(|value| value.trim()).find(|value| !value.is_empty())
    }

    /// Returns all claims, keyed by name.
    #[must_use]
    pub const fn as_map(&self) -> &BTreeMap<String, Vec<String>> {
        &self.values
    }
}
