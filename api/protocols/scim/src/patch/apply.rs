//! Applies PATCH operations to a resource that [`crate::input`] has normalised.

use serde_json::{Map, Value};
use woad_scim_resources::filter::folded;
use woad_scim_resources::schema::{Attribute, Kind};

use super::PatchError;
use super::operation::{Change, Operation, Target};
use crate::form::{self, is_blank};
use crate::ignored::Ignored;
use crate::input::{self, InputError};
use crate::limits::MAX_VALUES;

/// Applies the operations in order. After an error the resource must not be used.
///
/// # Errors
/// See [`PatchError`].
pub(crate) fn apply(operations: Vec<Operation>, resource: &mut Map<String, Value>) -> Result<(), PatchError> {
    operations.into_iter().try_for_each(|operation| apply_one(operation, resource))
}

fn apply_one(operation: Operation, resource: &mut Map<String, Value>) -> Result<(), PatchError> {
    let Operation { change, target, value } = operation;
    target.place.among(resource, |fields| within(change, &target, value, fields))
}

fn within(change: Change, target: &Target, value: Value, fields: &mut Map<String, Value>) -> Result<(), PatchError> {
    let attribute = target.place.attribute;
    let old = fields.remove(attribute.name);
    let new = if attribute.multi {
        let old = match old {
            Some(Value::Array(values)) => values,
            _ => Vec::new(),
        };
        let values = many(change, target, value, old)?;
        (!values.is_empty()).then_some(Value::Array(values))
    } else {
        single(change, target, value, old)?
    };
    if let Some(new) = new {
        fields.insert(attribute.name.to_owned(), new);
    }
    Ok(())
}

fn single(change: Change, target: &Target, value: Value, old: Option<Value>) -> Result<Option<Value>, PatchError> {
    let attribute = target.place.attribute;
    let Kind::Complex(_) = attribute.kind else {
        return match change {
            Change::Remove => Ok(None),
            Change::Add | Change::Replace => Ok(input::assigned(attribute, value)?),
        };
    };
    let mut fields = match old {
        Some(Value::Object(fields)) => fields,
        _ => Map::new(),
    };
    match (change, target.sub) {
        (Change::Remove, None) => return Ok(None),
        (Change::Remove, Some(sub)) => {
            fields.remove(sub.name);
        }
        (_, None) => merge(&mut fields, attribute, value)?,
        (_, Some(sub)) => set(&mut fields, sub, value)?,
    }
    // The patched value must still meet the schema's requirements for a complete value.
    if fields.is_empty() { Ok(None) } else { Ok(Some(input::one(attribute, Value::Object(fields))?)) }
}

/// Replaces existing sub-attributes with the given ones; `null` removes a sub-attribute.
fn merge(fields: &mut Map<String, Value>, attribute: &'static Attribute, value: Value) -> Result<(), PatchError> {
    if let Value::Object(given) = &value {
        for name in given.iter().filter(|(_, value)| value.is_null()).map(|(name, _)| name) {
            let name = attribute.sub(name).map_or(name.as_str(), |sub| sub.name);
            fields.remove(name);
        }
    }
    fields.extend(input::fields(attribute, value)?);
    Ok(())
}

fn set(fields: &mut Map<String, Value>, sub: &'static Attribute, value: Value) -> Result<(), PatchError> {
    match input::assigned(sub, value)? {
        Some(value) => fields.insert(sub.name.to_owned(), value),
        None => fields.remove(sub.name),
    };
    Ok(())
}

fn many(change: Change, target: &Target, value: Value, old: Vec<Value>) -> Result<Vec<Value>, PatchError> {
    let attribute = target.place.attribute;
    if target.filter.is_none() && target.sub.is_none() {
        return whole(change, attribute, value, old);
    }
    let chosen = |value: &Value| match (&target.filter, value) {
        (Some(filter), Value::Object(fields)) => filter.matches(fields),
        (filter, _) => filter.is_none(),
    };
    let places: Vec<bool> = old.iter().map(chosen).collect();
    if !places.contains(&true) {
        let new = wanted(change, target, value).ok_or(PatchError::NoTarget(attribute.name))?;
        // Normalise the values from the filter like client input. They cannot name undeclared attributes.
        let new = form::one(attribute, new, &mut Ignored::default());
        return whole(Change::Add, attribute, new, old);
    }
    let mut out = Vec::with_capacity(old.len());
    let mut primary = false;
    for (old, chosen) in old.into_iter().zip(&places) {
        match (chosen, old) {
            (true, Value::Object(fields)) => {
                let new = chosen_one(change, target, &value, fields)?;
                primary |= new.as_ref().is_some_and(is_primary);
                out.extend(new);
            }
            (_, old) => out.push(old),
        }
    }
    let mut kept = places.iter();
    if primary && places.contains(&false) && change != Change::Remove {
        for value in &mut out {
            if kept.next() == Some(&false) {
                unset_primary(value);
            }
        }
    }
    Ok(out)
}

/// Builds the value that an `add` implies when its filter matches nothing: for `emails[type eq "work"].value`, a work
/// email address. RFC 7644 does not specify this, but clients rely on it. Returns `None` if the filter does not
/// determine a value.
fn wanted(change: Change, target: &Target, value: Value) -> Option<Value> {
    let (Change::Add, Some(filter)) = (change, &target.filter) else { return None };
    let mut fields = filter.as_value()?;
    let given = match (target.sub, value) {
        (Some(sub), value) => Map::from_iter([(sub.name.to_owned(), value)]),
        (None, Value::Object(given)) => given,
        (None, _) => return None,
    };
    for (name, value) in given {
        if fields.insert(name, value).is_some() {
            return None;
        }
    }
    Some(fields.into())
}

fn chosen_one(
    change: Change,
    target: &Target,
    value: &Value,
    mut fields: Map<String, Value>,
) -> Result<Option<Value>, PatchError> {
    let attribute = target.place.attribute;
    match (change, target.sub) {
        (Change::Remove, None) => return Ok(None),
        (Change::Remove, Some(sub)) => {
            fields.remove(sub.name);
        }
        (Change::Replace, None) => fields = input::fields(attribute, value.clone())?,
        (Change::Add, None) => merge(&mut fields, attribute, value.clone())?,
        (_, Some(sub)) => set(&mut fields, sub, value.clone())?,
    }
    // Clearing a required sub-attribute removes the whole entry: a cleared phone number leaves no empty entry behind.
    let cleared = |sub: &Attribute| sub.required && fields.get(sub.name).is_none_or(|value| value == "");
    if target.sub.is_some_and(cleared) || is_blank(attribute, &Value::Object(fields.clone())) {
        return Ok(None);
    }
    Ok(Some(input::one(attribute, Value::Object(fields))?))
}

/// Applies an operation to a multi-valued attribute as a whole. A `remove` may list the values to remove, as some
/// clients do.
fn whole(
    change: Change,
    attribute: &'static Attribute,
    value: Value,
    mut old: Vec<Value>,
) -> Result<Vec<Value>, PatchError> {
    match change {
        Change::Remove if value.is_null() => Ok(Vec::new()),
        Change::Remove => {
            let gone = parts(attribute, value)?;
            let before = old.len();
            old.retain(|value| !gone.iter().any(|gone| is_like(attribute, gone, value)));
            if old.len() == before { Err(PatchError::NoTarget(attribute.name)) } else { Ok(old) }
        }
        Change::Replace => Ok(input::values(attribute, value)?),
        Change::Add => {
            let mut new = input::values(attribute, value)?;
            new.retain(|value| !is_blank(attribute, value));
            if new.iter().any(is_primary) {
                old.iter_mut().for_each(unset_primary);
            }
            for value in new {
                let full = old.len() == MAX_VALUES;
                match old.iter_mut().find(|old| is_same(attribute, &value, old)) {
                    Some(Value::Object(same)) => same.extend(value.as_object().cloned().unwrap_or_default()),
                    // The list is bounded because each value is compared with all others.
                    _ if full => return Err(InputError::TooMany(attribute.name).into()),
                    _ => old.push(value),
                }
            }
            Ok(old)
        }
    }
}

/// Parses a list of values in which any sub-attribute may be omitted.
fn parts(attribute: &'static Attribute, value: Value) -> Result<Vec<Value>, PatchError> {
    let Value::Array(values) = value else { return Err(PatchError::NoValue(attribute.name)) };
    let part = |value| match attribute.kind {
        Kind::Complex(_) => Ok(Value::Object(input::fields(attribute, value)?)),
        _ => input::one(attribute, value),
    };
    Ok(values.into_iter().map(part).collect::<Result<_, InputError>>()?)
}

/// Returns whether `value` has every sub-attribute given in `named`. An empty object matches nothing.
fn is_like(attribute: &Attribute, named: &Value, value: &Value) -> bool {
    match named {
        Value::Object(parts) => !parts.is_empty() && parts.keys().all(|name| has_same(attribute, name, named, value)),
        named => named == value,
    }
}

/// Returns whether a value to add duplicates an existing one: it has the same `value` and, if it has a `type`, the same
/// `type`. Entries without `value` must be entirely equal.
fn is_same(attribute: &Attribute, new: &Value, old: &Value) -> bool {
    if new.get("value").is_some() && old.get("value").is_some() {
        let same = |name: &str| has_same(attribute, name, new, old);
        same("value") && (new.get("type").is_none() || same("type"))
    } else {
        new == old
    }
}

/// Returns whether two values agree in a sub-attribute, compared as the schema specifies. An unset boolean counts as
/// false.
fn has_same(attribute: &Attribute, name: &str, one: &Value, other: &Value) -> bool {
    match (one.get(name), other.get(name)) {
        (Some(Value::String(one)), Some(Value::String(other))) => {
            one == other || attribute.sub(name).is_some_and(|sub| !sub.case_exact) && folded(one) == folded(other)
        }
        (Some(Value::Bool(false)), None) => true,
        (one, other) => one == other,
    }
}

fn is_primary(value: &Value) -> bool {
    value.get("primary") == Some(&Value::Bool(true))
}

fn unset_primary(value: &mut Value) {
    if let Some(primary) = value.get_mut("primary") {
        *primary = Value::Bool(false);
    }
}
