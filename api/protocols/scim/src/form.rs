//! What clients send beyond the schemas, brought into their form where it can mean only one thing: `"True"`, a list of
//! one or a lone value in the other's place, text for an object that is its `value`, fields that nobody filled in.
//! What no schema declares is left out and noted.

use serde_json::{Map, Value};
use woad_identity::user::is_web_address;
use woad_scim_resources::schema::{Attribute, Kind, Mutability};

use crate::ignored::Ignored;

/// All values of an attribute.
pub(crate) fn all(attribute: &'static Attribute, value: Value, ignored: &mut Ignored) -> Value {
    match named(attribute, value, ignored) {
        Value::Array(mut values) if attribute.multi => {
            values.retain(|value| !is_blank(attribute, value));
            let sent = values.len();
            values.retain(|value| !is_no_address(attribute, value));
            for _ in values.len()..sent {
                ignored.add(attribute.name);
            }
            values.into()
        }
        value => value,
    }
}

/// Whether a value should be an address on the web, or have one, and is none, such as a picture in the form of a URL. No
/// record can hold it, and nobody is kept out for it: it is left out and noted.
pub(crate) fn is_no_address(attribute: &Attribute, value: &Value) -> bool {
    match (attribute.kind, value) {
        (Kind::Reference(["external"]), Value::String(url)) => !url.is_empty() && !is_web_address(url),
        (Kind::Complex(_), Value::Object(fields)) => {
            let url = attribute.sub("value").zip(fields.get("value"));
            url.is_some_and(|(sub, url)| is_no_address(sub, url))
        }
        _ => false,
    }
}

/// The same of values that are only named, to be removed: each may have any part alone.
pub(crate) fn named(attribute: &'static Attribute, value: Value, ignored: &mut Ignored) -> Value {
    match value {
        value if !attribute.multi => one(attribute, value, ignored),
        Value::Null => Value::Null,
        Value::Array(values) => values.into_iter().map(|value| one(attribute, value, ignored)).collect(),
        value => vec![one(attribute, value, ignored)].into(),
    }
}

/// One value of an attribute, be it one of several.
pub(crate) fn one(attribute: &'static Attribute, value: Value, ignored: &mut Ignored) -> Value {
    let Kind::Complex(_) = attribute.kind else { return plain(attribute, value) };
    match value {
        Value::Array(mut values) if values.len() == 1 => {
            values.pop().map_or(Value::Null, |value| one(attribute, value, ignored))
        }
        Value::String(text) if attribute.sub("value").is_some() => {
            Map::from_iter([("value".to_owned(), text.into())]).into()
        }
        Value::Object(fields) => {
            let mut out = Map::new();
            for (name, value) in fields {
                match attribute.sub(current(attribute, &name)) {
                    // What is sent of it is dropped anyway.
                    Some(sub) if sub.is_read_only() => {}
                    Some(sub) => {
                        out.insert(sub.name.to_owned(), all(sub, value, ignored));
                    }
                    None => ignored.add(&format!("{}.{name}", attribute.name)),
                }
            }
            out.into()
        }
        value => value,
    }
}

/// SCIM 1.1 had another name for a manager's id; some templates of today have it still.
fn current<'a>(attribute: &Attribute, name: &'a str) -> &'a str {
    if attribute.name == "manager" && name.eq_ignore_ascii_case("managerId") { "value" } else { name }
}

fn plain(attribute: &Attribute, value: Value) -> Value {
    match (attribute.kind, value) {
        (Kind::Boolean, Value::String(text)) if text.eq_ignore_ascii_case("true") => true.into(),
        (Kind::Boolean, Value::String(text)) if text.eq_ignore_ascii_case("false") => false.into(),
        // Where there must be a text, as in a name, it is taken as it stands, or not at all.
        (Kind::String, Value::String(text)) if !attribute.required && !attribute.case_exact => text.trim().into(),
        (_, value) => value,
    }
}

/// Whether one of several values holds nothing but what kind of value it would be.
pub(crate) fn is_blank(attribute: &Attribute, value: &Value) -> bool {
    // Who names no member means one nevertheless.
    if attribute.sub("value").is_some_and(|sub| sub.mutability == Mutability::Immutable) {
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
