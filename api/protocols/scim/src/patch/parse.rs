//! Parses a PATCH body into operations. An operation without a path becomes one operation per attribute in its value.

use serde_json::{Map, Value};
use woad_scim_resources::filter::{Filter, parse_value_path};
use woad_scim_resources::limits::{MAX_OPERATIONS, MAX_PATH_BYTES};
use woad_scim_resources::path::{self, Named, PathError, Place, cut};
use woad_scim_resources::schema::{Attribute, Mutability, ResourceType, Schema};

use super::PatchError;
use super::operation::{Change, Operation, Target};
use crate::form;
use crate::ignored::Ignored;
use crate::input::InputError;

const MESSAGE: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";

/// Parses a PATCH body. Undeclared attributes are dropped and recorded in `ignored`.
///
/// # Errors
/// See [`PatchError`].
pub(crate) fn parse(
    kind: &'static ResourceType,
    body: Map<String, Value>,
    ignored: &mut Ignored,
) -> Result<Vec<Operation>, PatchError> {
    let (mut schemas, mut operations) = (None, None);
    for (name, value) in body {
        match name.to_ascii_lowercase().as_str() {
            "schemas" => schemas = Some(value),
            "operations" => operations = Some(value),
            // Some clients repeat the resource's ID.
            "id" | "meta" => {}
            _ => ignored.add(&name),
        }
    }
    let is_message = |schema: &Value| schema.as_str().is_some_and(|id| id.eq_ignore_ascii_case(MESSAGE));
    if !schemas.as_ref().and_then(Value::as_array).is_some_and(|schemas| schemas.iter().any(is_message)) {
        return Err(PatchError::Schemas);
    }
    let Some(Value::Array(operations)) = operations else { return Err(PatchError::Operations) };
    if !(1..=MAX_OPERATIONS).contains(&operations.len()) {
        return Err(PatchError::Operations);
    }
    let mut parser = Parser { kind, out: Vec::new(), ignored };
    for operation in operations {
        parser.operation(operation)?;
    }
    Ok(parser.out)
}

fn change_of(op: &str) -> Result<Change, PatchError> {
    // Some clients capitalise the operation.
    match op.to_ascii_lowercase().as_str() {
        "add" => Ok(Change::Add),
        "remove" => Ok(Change::Remove),
        "replace" => Ok(Change::Replace),
        _ => Err(PatchError::Operation),
    }
}

fn is_common(place: &Place) -> bool {
    ["id", "meta", "schemas"].into_iter().any(|name| place.is(name))
}

struct Parser<'i> {
    kind: &'static ResourceType,
    out: Vec<Operation>,
    ignored: &'i mut Ignored,
}

impl Parser<'_> {
    fn operation(&mut self, operation: Value) -> Result<(), PatchError> {
        let Value::Object(fields) = operation else { return Err(PatchError::Operations) };
        let (mut change, mut path, mut value) = (None, None, Value::Null);
        for (name, field) in fields {
            match (name.to_ascii_lowercase().as_str(), field) {
                ("op", Value::String(op)) => change = Some(change_of(&op)?),
                ("op", _) => return Err(PatchError::Operation),
                ("path", Value::String(text)) => path = Some(text),
                ("path", Value::Null) => {}
                ("path", field) => return Err(PatchError::Path(cut(&field.to_string()))),
                ("value", field) => value = field,
                // This may be a misspelt `path`, and ignoring it would change the meaning of the operation.
                _ => return Err(PatchError::Member(cut(&name))),
            }
        }
        match (path, change.ok_or(PatchError::Operation)?) {
            (Some(path), change) => self.at_path(change, &path, value),
            (None, Change::Remove) => Err(PatchError::NoPath),
            (None, _) if value.is_null() => Err(PatchError::NoValue("an operation without path")),
            (None, change) => self.everywhere(change, value, None),
        }
    }

    /// Adds an operation for each attribute in `value`, whether in the core schema or under a schema's URN. Copies of
    /// the resource's own `id`, `meta` and `schemas` have no effect.
    fn everywhere(&mut self, change: Change, value: Value, under: Option<&'static Schema>) -> Result<(), PatchError> {
        let Value::Object(fields) = value else {
            let whole = under.map_or("value", |schema| schema.id);
            return Err(InputError::Type(whole.to_owned(), "an object").into());
        };
        for (name, value) in fields {
            let name = match under {
                // Some clients treat an extension as a resource of its own.
                Some(_) if name.eq_ignore_ascii_case("schemas") => continue,
                Some(schema) => format!("{}:{name}", schema.id),
                None => name,
            };
            // Some clients send paths where the RFC expects attribute names.
            if name.contains('[') {
                self.at_path(change, &name, value)?;
                continue;
            }
            match (path::schema(self.kind, &name), path::resolve(self.kind, &name)) {
                (Some(schema), _) => self.everywhere(change, value, Some(schema))?,
                (None, Ok(Named::Attribute { place, sub: None })) if is_common(&place) => {}
                (None, Ok(Named::Attribute { place, sub })) => {
                    self.push(change, Target { place, filter: None, sub }, value)?;
                }
                (None, Ok(Named::Extension(_)) | Err(_)) => self.ignored.add(&name),
            }
        }
        Ok(())
    }

    fn at_path(&mut self, change: Change, text: &str, value: Value) -> Result<(), PatchError> {
        let malformed = || PatchError::Path(cut(text));
        if text.len() > MAX_PATH_BYTES {
            return Err(malformed());
        }
        if let Some(schema) = path::schema(self.kind, text) {
            return if change == Change::Remove {
                self.remove_all(schema)
            } else {
                self.everywhere(change, value, Some(schema))
            };
        }
        // Paths use the filter grammar, but only the expression in brackets reports filter errors.
        let (name, filter, sub) = parse_value_path(text).map_err(|_| malformed())?;
        let (place, named_sub) = match path::resolve(self.kind, &name) {
            Ok(Named::Attribute { place, sub }) => (place, sub),
            Err(PathError::Unknown) => {
                self.ignored.add(text);
                return Ok(());
            }
            Ok(Named::Extension(_)) | Err(PathError::Malformed) => return Err(malformed()),
        };
        let Some(filter) = filter else {
            return self.push(change, Target { place, filter: None, sub: named_sub }, value);
        };
        if named_sub.is_some() || !place.attribute.multi || place.attribute.subs().is_empty() {
            return Err(malformed());
        }
        let filter = Filter::resolve_within(&filter, self.kind, place.attribute).map_err(PatchError::Filter)?;
        let sub = match sub.as_deref().map(|sub| place.attribute.sub(sub)) {
            Some(None) => {
                self.ignored.add(text);
                return Ok(());
            }
            sub => sub.flatten(),
        };
        self.push(change, Target { place, filter: Some(filter), sub }, value)
    }

    /// Removes all writable attributes of a schema, which is what a bare URN as the path means.
    fn remove_all(&mut self, schema: &'static Schema) -> Result<(), PatchError> {
        let extension = (schema.id != self.kind.core.id).then_some(schema.id);
        for attribute in schema.attributes.iter().filter(|attribute| !attribute.is_read_only()) {
            let place = Place { extension, attribute };
            self.push(Change::Remove, Target { place, filter: None, sub: None }, Value::Null)?;
        }
        Ok(())
    }

    /// Adds an operation. Rejects changes to attributes that clients may not write, and the removal of required ones.
    fn push(&mut self, change: Change, target: Target, value: Value) -> Result<(), PatchError> {
        let attribute = target.place.attribute;
        let subject = target.sub.unwrap_or(attribute);
        let fixed = |of: &Attribute| of.is_read_only() || of.mutability == Mutability::Immutable;
        if attribute.is_read_only() || target.place.is("schemas") || target.sub.is_some_and(fixed) {
            return Err(PatchError::Mutability(subject.name));
        }
        let value = match (&target.filter, target.sub) {
            (Some(_), None) => form::one(attribute, value, self.ignored),
            _ if change == Change::Remove => form::named(subject, value, self.ignored),
            _ => form::all(subject, value, self.ignored),
        };
        if change != Change::Remove && form::is_no_address(subject, &value) {
            self.ignored.add(attribute.name);
            return Ok(());
        }
        let unassigns = change == Change::Remove || value.is_null();
        // In a multi-valued attribute, removing a required sub-attribute removes the entry instead.
        let required = subject.required && !attribute.multi;
        if unassigns && required {
            return Err(PatchError::Mutability(subject.name));
        }
        if change == Change::Add && value.is_null() {
            return Err(PatchError::NoValue(subject.name));
        }
        // Replacing with `null` is a removal.
        let change = if change == Change::Replace && value.is_null() { Change::Remove } else { change };
        if self.out.len() == MAX_OPERATIONS * 2 {
            return Err(PatchError::Operations);
        }
        self.out.push(Operation { change, target, value });
        Ok(())
    }
}
