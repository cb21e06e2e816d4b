//! Validates client input against the schemas and normalises it: names are spelled as declared, and `null`, empty
//! lists, read-only attributes and undeclared attributes are removed.

use serde_json::{Map, Value};
use woad_scim_resources::path::{self, Named, Place, cut};
use woad_scim_resources::schema::{Attribute, Kind, ResourceType};

use crate::form;
use crate::ignored::Ignored;

/// The reason that a resource or one of its values was rejected. Messages name attributes, never values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InputError {
    /// `schemas` is missing, or does not list the resource's own schema exactly once.
    #[error("schemas must be a list that contains {0} exactly once")]
    Schemas(&'static str),
    /// A path appears where an attribute name is expected.
    #[error("{0} is a path, but a resource takes attribute names: send the attribute with all its values")]
    Path(String),
    /// The value has the wrong type.
    #[error("{0} has a value of the wrong type: expected {1}")]
    Type(String, &'static str),
    /// A required value is missing.
    #[error("{0} is required")]
    Missing(String),
    /// The attribute appears twice: with and without the schema's URN.
    #[error("{0} is given twice")]
    Twice(String),
    /// The attribute has more values than any record can hold.
    #[error("{0} has too many values")]
    TooMany(&'static str),
}

impl InputError {
    /// Returns the error for a value that does not have this attribute's type.
    fn mistyped(attribute: &Attribute) -> Self {
        let wanted = match attribute.kind {
            _ if attribute.multi => "a list",
            Kind::String => "text",
            Kind::Boolean => "true or false",
            Kind::Integer => "an integer",
            Kind::DateTime => "a timestamp",
            Kind::Reference(_) => "a URI",
            Kind::Complex(_) => "an object",
        };
        Self::Type(attribute.name.to_owned(), wanted)
    }

    /// Prefixes the sub-attribute name in the error with the name of its parent attribute.
    fn within(self, attribute: &Attribute) -> Self {
        let path = |name: String| format!("{}.{name}", attribute.name);
        match self {
            Self::Type(name, wanted) => Self::Type(path(name), wanted),
            Self::Missing(name) => Self::Missing(path(name)),
            Self::Twice(name) => Self::Twice(path(name)),
            other => other,
        }
    }
}

/// Validates and normalises a complete resource.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn resource(
    kind: &'static ResourceType,
    body: Map<String, Value>,
    ignored: &mut Ignored,
) -> Result<Map<String, Value>, InputError> {
    let mut out = Map::new();
    let mut schemas = None;
    for (name, value) in body {
        if name.eq_ignore_ascii_case("schemas") {
            schemas = Some(value);
        } else {
            put(kind, &mut out, &name, value, ignored)?;
        }
    }
    check_schemas(kind, schemas.as_ref(), ignored)?;
    let required = |attribute: &&Attribute| attribute.required && !matches!(attribute.name, "schemas" | "active");
    match kind.attributes().filter(required).find(|attribute| !out.contains_key(attribute.name)) {
        Some(missing) => Err(InputError::Missing(missing.name.to_owned())),
        None => Ok(out),
    }
}

/// Inserts a top-level member of a request body at the position that the schemas define for it.
fn put(
    kind: &'static ResourceType,
    out: &mut Map<String, Value>,
    name: &str,
    value: Value,
    ignored: &mut Ignored,
) -> Result<(), InputError> {
    if let Some(schema) = path::schema(kind, name) {
        let fields = match value {
            Value::Null => return Ok(()),
            Value::Object(fields) => fields,
            _ => return Err(InputError::Type(schema.id.to_owned(), "an object")),
        };
        for (name, value) in fields {
            // Some clients treat an extension as a resource of its own and give it `schemas`.
            if !name.eq_ignore_ascii_case("schemas") {
                put(kind, out, &format!("{}:{name}", schema.id), value, ignored)?;
            }
        }
        return Ok(());
    }
    match path::resolve(kind, name) {
        Ok(Named::Attribute { place: Place { attribute, .. }, .. }) if attribute.is_read_only() => Ok(()),
        Ok(Named::Attribute { place, sub: None }) => {
            place.among(out, |fields| insert(fields, place.attribute, value, ignored))
        }
        // Some clients use dotted names for the parts of an object: `name.givenName`.
        Ok(Named::Attribute { place, sub: Some(sub) }) if place.attribute.is_loose() => place.among(out, |fields| {
            let mut parts = match fields.remove(place.attribute.name) {
                Some(Value::Object(parts)) => parts,
                _ => Map::new(),
            };
            insert(&mut parts, sub, value, ignored).map_err(|error| error.within(place.attribute))?;
            if !parts.is_empty() {
                fields.insert(place.attribute.name.to_owned(), parts.into());
            }
            Ok(())
        }),
        Err(_) if !name.contains('[') => {
            ignored.add(name);
            Ok(())
        }
        _ => Err(InputError::Path(cut(name))),
    }
}

fn insert(
    out: &mut Map<String, Value>,
    attribute: &'static Attribute,
    value: Value,
    ignored: &mut Ignored,
) -> Result<(), InputError> {
    if attribute.is_read_only() {
        return Ok(());
    }
    if out.contains_key(attribute.name) {
        return Err(InputError::Twice(attribute.name.to_owned()));
    }
    let value = form::all(attribute, value, ignored);
    if form::is_no_address(attribute, &value) {
        ignored.add(attribute.name);
        return Ok(());
    }
    if let Some(value) = assigned(attribute, value)? {
        out.insert(attribute.name.to_owned(), value);
    }
    Ok(())
}

/// Checks that the resource's own schema is listed. Extensions need not be listed, and unknown schemas are ignored.
fn check_schemas(kind: &ResourceType, schemas: Option<&Value>, ignored: &mut Ignored) -> Result<(), InputError> {
    let all = schemas.and_then(Value::as_array).ok_or(InputError::Schemas(kind.core.id))?;
    let mut core = 0;
    for id in all {
        let id = id.as_str().ok_or(InputError::Schemas(kind.core.id))?;
        match path::schema(kind, id) {
            Some(schema) if schema.id == kind.core.id => core += 1,
            Some(_) => {}
            None => ignored.add(id),
        }
    }
    if core == 1 { Ok(()) } else { Err(InputError::Schemas(kind.core.id)) }
}

/// Validates the complete value of an attribute. Returns `None` if the attribute is unassigned (RFC 7643 §2.5).
///
/// # Errors
/// See [`InputError`].
pub(crate) fn assigned(attribute: &'static Attribute, value: Value) -> Result<Option<Value>, InputError> {
    if attribute.multi {
        return match value {
            Value::Null => Ok(None),
            Value::Array(values) => {
                let values = values.into_iter().map(|value| one(attribute, value)).collect::<Result<Vec<_>, _>>()?;
                Ok((!values.is_empty()).then_some(Value::Array(values)))
            }
            _ => Err(InputError::mistyped(attribute)),
        };
    }
    match (attribute.kind, value) {
        (_, Value::Null) => Ok(None),
        (Kind::Complex(_), value) => {
            let value = one(attribute, value)?;
            Ok(value.as_object().is_some_and(|fields| !fields.is_empty()).then_some(value))
        }
        // An empty string is equivalent to no value.
        (_, Value::String(text)) if text.is_empty() && !attribute.required && !attribute.is_secret() => Ok(None),
        (_, value) => one(attribute, value).map(Some),
    }
}

/// Validates the values to add to a multi-valued attribute, given as a list or as a single value.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn values(attribute: &'static Attribute, value: Value) -> Result<Vec<Value>, InputError> {
    match value {
        Value::Array(values) => values.into_iter().map(|value| one(attribute, value)).collect(),
        value => Ok(vec![one(attribute, value)?]),
    }
}

/// Validates a single value of an attribute.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn one(attribute: &'static Attribute, value: Value) -> Result<Value, InputError> {
    let fits = match attribute.kind {
        Kind::Complex(_) => {
            let fields = fields(attribute, value)?;
            let missing = attribute.subs().iter().find(|sub| sub.required && !fields.contains_key(sub.name));
            return match missing {
                Some(_) if fields.is_empty() && !attribute.multi => Ok(Value::Object(fields)),
                Some(sub) => Err(InputError::Missing(sub.name.to_owned()).within(attribute)),
                None => Ok(Value::Object(fields)),
            };
        }
        Kind::Boolean => value.is_boolean(),
        Kind::Integer => value.is_i64() || value.is_u64(),
        Kind::String | Kind::DateTime | Kind::Reference(_) => value.is_string(),
    };
    if fits { Ok(value) } else { Err(InputError::mistyped(attribute)) }
}

/// Validates the sub-attributes of a complex value. Required sub-attributes may be missing.
///
/// # Errors
/// See [`InputError`].
pub(crate) fn fields(attribute: &'static Attribute, value: Value) -> Result<Map<String, Value>, InputError> {
    let Value::Object(fields) = value else {
        return Err(InputError::Type(attribute.name.to_owned(), "an object"));
    };
    let mut out = Map::new();
    for (name, value) in fields {
        // Unknown sub-attributes were already recorded when the request was parsed.
        let Some(sub) = attribute.sub(&name).filter(|sub| !sub.is_read_only()) else { continue };
        if let Some(value) = assigned(sub, value).map_err(|error| error.within(attribute))? {
            out.insert(sub.name.to_owned(), value);
        }
    }
    Ok(out)
}

#[cfg(test)]
mod tests;
