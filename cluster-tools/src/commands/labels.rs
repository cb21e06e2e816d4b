//! Parses and formats labels and attributes for the command line.

use serde_json::Value;
use woad_admin_api::user::{Attribute, Label};

use crate::table::array_field;

/// Formats the labels or attributes of an API object in command-line syntax.
pub(crate) fn format_labels(object: &Value, list_key: &str) -> Vec<String> {
    let text_field = |label: &Value, name: &str| label.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let format_label = |label: &Value| {
        let prefix = text_field(label, "prefix");
        let name = text_field(label, "name");
        let value = text_field(label, "value");
        let prefix = if prefix.is_empty() { prefix } else { format!("{prefix}/") };
        let value = if value.is_empty() { value } else { format!("={value}") };
        let mark = if label.get("self_entered") == Some(&Value::Bool(true)) { " (self-entered)" } else { "" };
        format!("{prefix}{name}{value}{mark}")
    };
    array_field(object, list_key).iter().map(format_label).collect()
}

/// Returns a label's name, with its prefix if it has one.
pub(crate) fn qualified_name(label: &Label) -> String {
    if label.prefix.is_empty() { label.name.clone() } else { format!("{}/{}", label.prefix, label.name) }
}

/// Parses `NAME=VALUE`.
pub(crate) fn parse_attribute(text: &str) -> Result<Attribute, String> {
    let (name, value) = text.split_once('=').filter(|(name, _)| !name.is_empty()).ok_or("expected NAME=VALUE")?;
    Ok(Attribute { name: name.to_owned(), value: value.to_owned(), self_entered: false })
}

/// Parses `[PREFIX/]NAME[=VALUE]`.
pub(crate) fn parse_label(text: &str) -> Result<Label, String> {
    let (key, value) = text.split_once('=').unwrap_or((text, ""));
    let (prefix, name) = key.rsplit_once('/').unwrap_or(("", key));
    if name.is_empty() {
        return Err("expected [PREFIX/]NAME[=VALUE]".to_owned());
    }
    Ok(Label { prefix: prefix.to_owned(), name: name.to_owned(), value: value.to_owned() })
}
