//! Normalises input that deviates from the schemas, where it can have only one meaning: `"True"` for a boolean, a
//! one-element list for a single value or the reverse, a string for an object with that `value`, and fields that were
//! left blank. Anything that no schema declares is dropped and recorded as ignored.

use serde_json::{Map, Value};
use woad_identity::users::user::is_web_url;
use woad_scim_resources::schema::{Attribute, AttributeType, Mutability};

use crate::ignored_attributes::IgnoredAttributes;

/// Normalises all values of an attribute.
pub(crate) fn all_values(attribute: &'static Attribute, value: Value, ignored: &mut IgnoredAttributes) -> Value {
    match partial_values(attribute, value, ignored) {
        Value::Array(mut values) if attribute.multi_valued => {
            values.retain(|value| !is_blank(attribute, value));
            let sent_count = values.len();
            values.retain(|value| !is_invalid_url(attribute, value));
            for _ in values.len()..sent_count {
                ignored.add(attribute.name);
            }
            values.into()
        }
        value => value,
    }
}

/// Returns whether a value should be or contain a web URL but does not, such as a picture embedded in a URL. No record
/// can hold it, and it must not stop the user from being provisioned, so it is dropped and recorded as ignored.
pub(crate) fn is_invalid_url(attribute: &Attribute, value: &Value) -> bool {
    match (attribute.kind, value) {
        (AttributeType::Reference(["external"]), Value::String(url)) => !url.is_empty() && !is_web_url(url),
        (AttributeType::Complex(_), Value::Object(fields)) => {
            let url = attribute.sub_attribute("value").zip(fields.get("value"));
            url.is_some_and(|(sub, url)| is_invalid_url(sub, url))
        }
        _ => false,
    }
}

/// Normalises values that only identify what to remove, so that each may consist of any single sub-attribute.
pub(crate) fn partial_values(attribute: &'static Attribute, value: Value, ignored: &mut IgnoredAttributes) -> Value {
    match value {
        value if !attribute.multi_valued => single_value(attribute, value, ignored),
        Value::Null => Value::Null,
        Value::Array(values) => values.into_iter().map(|value| single_value(attribute, value, ignored)).collect(),
        value => vec![single_value(attribute, value, ignored)].into(),
    }
}

/// Normalises one value of an attribute, even if the attribute is multi-valued.
pub(crate) fn single_value(attribute: &'static Attribute, value: Value, ignored: &mut IgnoredAttributes) -> Value {
    let AttributeType::Complex(_) = attribute.kind else { return simple_value(attribute, value) };
    match value {
        Value::Array(mut values) if values.len() == 1 => {
            values.pop().map_or(Value::Null, |value| single_value(attribute, value, ignored))
        }
        Value::String(text) if attribute.sub_attribute("value").is_some() => {
            Map::from_iter([("value".to_owned(), text.into())]).into()
        }
        Value::Object(fields) => {
            let mut out = Map::new();
            for (name, value) in fields {
                match attribute.sub_attribute(current_name(attribute, &name)) {
                    // Values sent for a read-only sub-attribute are dropped anyway.
                    Some(sub) if sub.is_read_only() => {}
                    Some(sub) => {
                        out.insert(sub.name.to_owned(), all_values(sub, value, ignored));
                    }
                    None => ignored.add(&format!("{}.{name}", attribute.name)),
                }
            }
            out.into()
        }
        value => value,
    }
}

/// Maps a legacy sub-attribute name to the current one. SCIM 1.1 had another name for a manager's ID, which some
/// templates still use.
fn current_name<'a>(attribute: &Attribute, name: &'a str) -> &'a str {
    if attribute.name == "manager" && name.eq_ignore_ascii_case("managerId") { "value" } else { name }
}

fn simple_value(attribute: &Attribute, value: Value) -> Value {
    match (attribute.kind, value) {
        (AttributeType::Boolean, Value::String(text)) if text.eq_ignore_ascii_case("true") => true.into(),
        (AttributeType::Boolean, Value::String(text)) if text.eq_ignore_ascii_case("false") => false.into(),
        // A required string, such as a name, is not trimmed: it is accepted as sent, or not at all.
        (AttributeType::String, Value::String(text)) if !attribute.required && !attribute.case_exact => {
            text.trim().into()
        }
        (_, value) => value,
    }
}

/// Returns whether a value of a multi-valued attribute is empty apart from `type` and `primary`.
pub(crate) fn is_blank(attribute: &Attribute, value: &Value) -> bool {
    // An empty member reference is not blank: the client still meant to specify a member.
    if attribute.sub_attribute("value").is_some_and(|sub| sub.mutability == Mutability::Immutable) {
        return false;
    }
    let is_empty = |value: &Value| value.is_null() || value.as_str().is_some_and(|text| text.trim().is_empty());
    match value {
        Value::Object(fields) => {
            fields.iter().all(|(name, value)| matches!(name.as_str(), "type" | "primary") || is_empty(value))
        }
        value => is_empty(value),
    }
}
