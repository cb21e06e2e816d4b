//! What a source says of somebody: named values, each of which may come several times.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

/// How deep a claim may lie in objects.
const MAX_DEPTH: usize = 8;

/// A provider's claims, or a directory's attributes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claims {
    values: BTreeMap<String, Vec<String>>,
    /// Directories ignore the case of names. Providers don't: `Groups` may be a claim that people write themselves.
    ignores_case: bool,
}

impl Claims {
    /// A directory's attributes.
    pub fn of_attributes(attributes: impl IntoIterator<Item = (String, Vec<String>)>) -> Self {
        let values = attributes.into_iter().map(|(name, values)| (name.to_ascii_lowercase(), values)).collect();
        Self { values, ignores_case: true }
    }

    /// A provider's claims. What lies in an object is named with dots, as `address.country`; numbers and truth values are text.
    #[must_use]
    pub fn of_json(object: &Map<String, Value>) -> Self {
        let mut claims = Self::default();
        object.iter().for_each(|(name, value)| claims.add(name, value, 0));
        claims
    }

    fn add(&mut self, name: &str, value: &Value, depth: usize) {
        match value {
            Value::Null => {}
            Value::Array(_) | Value::Object(_) if depth == MAX_DEPTH => {}
            Value::Array(all) => {
                self.values.entry(name.to_owned()).or_default();
                for one in all {
                    self.add(name, one, depth + 1);
                }
            }
            Value::Object(all) => {
                for (part, one) in all {
                    self.add(&format!("{name}.{part}"), one, depth + 1);
                }
            }
            Value::String(text) => self.values.entry(name.to_owned()).or_default().push(text.clone()),
            plain => self.values.entry(name.to_owned()).or_default().push(plain.to_string()),
        }
    }

    /// All values of a name; `None`: it is absent.
    #[must_use]
    pub fn all(&self, name: &str) -> Option<&[String]> {
        let found = if self.ignores_case { self.values.get(&name.to_ascii_lowercase()) } else { self.values.get(name) };
        found.map(Vec::as_slice)
    }

    /// The first value of a name that is not blank, without blanks around it.
    #[must_use]
    pub fn first(&self, name: &str) -> Option<&str> {
        self.all(name)?.iter().map(|value| value.trim()).find(|value| !value.is_empty())
    }

    /// Everything, by name.
    #[must_use]
    pub const fn by_name(&self) -> &BTreeMap<String, Vec<String>> {
        &self.values
    }
}
