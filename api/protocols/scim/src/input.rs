//! Validates client input against the schemas and normalises it: names are spelled as declared, and `null`, empty
//! lists, read-only attributes and undeclared attributes are removed.

use serde_json::{Map, Value};
use woad_scim_resources::path::{self, AttributeSlot, ResolvedPath, truncate};
use woad_scim_resources::schema::{Attribute, AttributeType, ResourceType};

use crate::ignored_attributes::IgnoredAttributes;
use crate::normalise;

/// The reason that a resource or one of its values was rejected. Messages name attributes, never values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InputError {
    /// `schemas` is missing, or does not list the resource's own schema exactly once.
    #[error("schemas must be a list that contains {0} exactly once")]
    InvalidSchemas(&'static str),
    /// A path appears where an attribute name is expected.
    #[error("{0} is a path, but a resource takes attribute names: send the attribute with all its values")]
    UnexpectedPath(String),
    /// The value has the wrong type.
    #[error("{0} has a value of the wrong type: expected {1}")]
    WrongType(String, &'static str),
    /// A required value is missing.
    #[error("{0} is required")]
    Missing(String),
    /// The attribute appears twice: with and without the schema's URN.
    #[error("{0} is specified more than once")]
    Duplicate(String),
    /// The attribute has more values than any record can hold.
    #[error("{0} has too many values")]
    TooManyValues(&'static str),
}

impl InputError {
    /// Returns the error for a value that does not have this attribute's type.
    fn wrong_type(attribute: &Attribute) -> Self {
        let expected = match attribute.kind {
            _ if attribute.multi_valued => "a list",
            AttributeType::String => "text",
            AttributeType::Boolean => "true or false",
            AttributeType::Integer => "an integer",
            AttributeType::DateTime => "a timestamp",
            AttributeType::Reference(_) => "a URI",
            AttributeType::Complex(_) => "an object",
        };
        Self::WrongType(attribute.name.to_owned(), expected)
    }

    /// Prefixes the sub-attribute name in the error with the name of its parent attribute.
    fn with_parent(self, attribute: &Attribute) -> Self {
        let qualify_name = |name: String| format!("{}.{name}", attribute.name);
        match self {
            Self::WrongType(name, expected) => Self::WrongType(qualify_name(name), expected),
            Self::Missing(name) => Self::Missing(qualify_name(name)),
            Self::Duplicate(name) => Self::Duplicate(qualify_name(name)),
            other => other,
        }
    }
}

/// Validates and normalises a complete resource.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn parse_resource(
    kind: &'static ResourceType,
    body: Map<String, Value>,
    ignored: &mut IgnoredAttributes,
) -> Result<Map<String, Value>, InputError> {
    let mut out = Map::new();
    let mut schemas = None;
    for (name, value) in body {
        if name.eq_ignore_ascii_case("schemas") {
            schemas = Some(value);
        } else {
            insert_by_name(kind, &mut out, &name, value, ignored)?;
        }
    }
    check_schemas(kind, schemas.as_ref(), ignored)?;
    let is_required = |attribute: &&Attribute| attribute.required && !matches!(attribute.name, "schemas" | "active");
    match kind.attributes().filter(is_required).find(|attribute| !out.contains_key(attribute.name)) {
        Some(missing) => Err(InputError::Missing(missing.name.to_owned())),
        None => Ok(out),
    }
}

/// Inserts a top-level member of a request body at the position that the schemas define for it.
fn insert_by_name(
    kind: &'static ResourceType,
    out: &mut Map<String, Value>,
    name: &str,
    value: Value,
    ignored: &mut IgnoredAttributes,
) -> Result<(), InputError> {
    if let Some(schema) = path::find_schema(kind, name) {
        let fields = match value {
            Value::Null => return Ok(()),
            Value::Object(fields) => fields,
            _ => return Err(InputError::WrongType(schema.id.to_owned(), "an object")),
        };
        for (name, value) in fields {
            // Some clients treat an extension as a resource of its own and give it `schemas`.
            if !name.eq_ignore_ascii_case("schemas") {
                insert_by_name(kind, out, &format!("{}:{name}", schema.id), value, ignored)?;
            }
        }
        return Ok(());
    }
    match path::resolve(kind, name) {
        Ok(ResolvedPath::Attribute { slot: AttributeSlot { attribute, .. }, .. }) if attribute.is_read_only() => Ok(()),
        Ok(ResolvedPath::Attribute { slot, sub_attribute: None }) => {
            slot.with_container(out, |fields| insert_attribute(fields, slot.attribute, value, ignored))
        }
        // Some clients use dotted names for the parts of an object: `name.givenName`.
        Ok(ResolvedPath::Attribute { slot, sub_attribute: Some(sub) }) if slot.attribute.is_optional_object() => slot
            .with_container(out, |fields| {
                let mut parts = match fields.remove(slot.attribute.name) {
                    Some(Value::Object(parts)) => parts,
                    _ => Map::new(),
                };
                insert_attribute(&mut parts, sub, value, ignored).map_err(|error| error.with_parent(slot.attribute))?;
                if !parts.is_empty() {
                    fields.insert(slot.attribute.name.to_owned(), parts.into());
                }
                Ok(())
            }),
        Err(_) if !name.contains('[') => {
            ignored.add(name);
            Ok(())
        }
        _ => Err(InputError::UnexpectedPath(truncate(name))),
    }
}

fn insert_attribute(
    out: &mut Map<String, Value>,
    attribute: &'static Attribute,
    value: Value,
    ignored: &mut IgnoredAttributes,
) -> Result<(), InputError> {
    if attribute.is_read_only() {
        return Ok(());
    }
    if out.contains_key(attribute.name) {
        return Err(InputError::Duplicate(attribute.name.to_owned()));
    }
    let value = normalise::all_values(attribute, value, ignored);
    if normalise::is_invalid_url(attribute, &value) {
        ignored.add(attribute.name);
        return Ok(());
    }
    if let Some(value) = parse_attribute(attribute, value)? {
        out.insert(attribute.name.to_owned(), value);
    }
    Ok(())
}

/// Checks that the resource's own schema is listed. Extensions need not be listed, and unknown schemas are ignored.
fn check_schemas(
    kind: &ResourceType,
    schemas: Option<&Value>,
    ignored: &mut IgnoredAttributes,
) -> Result<(), InputError> {
    let ids = schemas.and_then(Value::as_array).ok_or(InputError::InvalidSchemas(kind.core.id))?;
    let mut core_count = 0;
    for id in ids {
        let id = id.as_str().ok_or(InputError::InvalidSchemas(kind.core.id))?;
        match path::find_schema(kind, id) {
            Some(schema) if schema.id == kind.core.id => core_count += 1,
            Some(_) => {}
            None => ignored.add(id),
        }
    }
    if core_count == 1 { Ok(()) } else { Err(InputError::InvalidSchemas(kind.core.id)) }
}

/// Validates the complete value of an attribute. Returns `None` if the attribute is unassigned (RFC 7643 §2.5).
///
/// # Errors
/// See [`InputError`].
pub(crate) fn parse_attribute(attribute: &'static Attribute, value: Value) -> Result<Option<Value>, InputError> {
    if attribute.multi_valued {
        return match value {
            Value::Null => Ok(None),
            Value::Array(values) => {
                let values =
                    values.into_iter().map(|value| parse_value(attribute, value)).collect::<Result<Vec<_>, _>>()?;
                Ok((!values.is_empty()).then_some(Value::Array(values)))
            }
            _ => Err(InputError::wrong_type(attribute)),
        };
    }
    match (attribute.kind, value) {
        (_, Value::Null) => Ok(None),
        (AttributeType::Complex(_), value) => {
            let value = parse_value(attribute, value)?;
            Ok(value.as_object().is_some_and(|fields| !fields.is_empty()).then_some(value))
        }
        // An empty string is equivalent to no value.
        (_, Value::String(text)) if text.is_empty() && !attribute.required && !attribute.is_secret() => Ok(None),
        (_, value) => parse_value(attribute, value).map(Some),
    }
}

/// Validates the values to add to a multi-valued attribute, given as a list or as a single value.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn parse_values(attribute: &'static Attribute, value: Value) -> Result<Vec<Value>, InputError> {
    match value {
        Value::Array(values) => values.into_iter().map(|value| parse_value(attribute, value)).collect(),
        value => Ok(vec![parse_value(attribute, value)?]),
    }
}

/// Validates a single value of an attribute.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn parse_value(attribute: &'static Attribute, value: Value) -> Result<Value, InputError> {
    let is_valid = match attribute.kind {
        AttributeType::Complex(_) => {
            let fields = parse_sub_attributes(attribute, value)?;
            let missing = attribute.sub_attributes().iter().find(|sub| sub.required && !fields.contains_key(sub.name));
            return match missing {
                Some(_) if fields.is_empty() && !attribute.multi_valued => Ok(Value::Object(fields)),
                Some(sub) => Err(InputError::Missing(sub.name.to_owned()).with_parent(attribute)),
                None => Ok(Value::Object(fields)),
            };
        }
        AttributeType::Boolean => value.is_boolean(),
        AttributeType::Integer => value.is_i64() || value.is_u64(),
        AttributeType::String | AttributeType::DateTime | AttributeType::Reference(_) => value.is_string(),
    };
    if is_valid { Ok(value) } else { Err(InputError::wrong_type(attribute)) }
}

/// Validates the sub-attributes of a complex value. Required sub-attributes may be missing.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn parse_sub_attributes(
    attribute: &'static Attribute,
    value: Value,
) -> Result<Map<String, Value>, InputError> {
    let Value::Object(fields) = value else {
        return Err(InputError::WrongType(attribute.name.to_owned(), "an object"));
    };
    let mut out = Map::new();
    for (name, value) in fields {
        // Unknown sub-attributes were already recorded when the request was parsed.
        let Some(sub) = attribute.sub_attribute(&name).filter(|sub| !sub.is_read_only()) else { continue };
        if let Some(value) = parse_attribute(sub, value).map_err(|error| error.with_parent(attribute))? {
            out.insert(sub.name.to_owned(), value);
        }
    }
    Ok(out)
}

#[cfg(test)]
mod tests;
