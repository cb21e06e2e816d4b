//! Applies PATCH operations to a resource that [`crate::input`] has normalised.

use serde_json::{Map, Value};
use woad_scim_resources::filter::fold_case;
use woad_scim_resources::schema::{Attribute, AttributeType};

use super::PatchError;
use super::operation::{PatchOpKind, PatchOperation, PatchTarget};
use crate::ignored_attributes::IgnoredAttributes;
use crate::input::{self, InputError};
use crate::limits::MAX_VALUES;
use crate::normalise::{self, is_blank};

/// Applies the operations in order. After an error the resource must not be used.
///
/// # Errors
/// See [`PatchError`].
pub(crate) fn apply(operations: Vec<PatchOperation>, resource: &mut Map<String, Value>) -> Result<(), PatchError> {
    operations.into_iter().try_for_each(|operation| apply_one(operation, resource))
}

fn apply_one(operation: PatchOperation, resource: &mut Map<String, Value>) -> Result<(), PatchError> {
    let PatchOperation { op: change, target, value } = operation;
    target.slot.with_container(resource, |fields| apply_to_fields(change, &target, value, fields))
}

fn apply_to_fields(
    change: PatchOpKind,
    target: &PatchTarget,
    value: Value,
    fields: &mut Map<String, Value>,
) -> Result<(), PatchError> {
    let attribute = target.slot.attribute;
    let old = fields.remove(attribute.name);
    let new = if attribute.multi_valued {
        let old = match old {
            Some(Value::Array(values)) => values,
            _ => Vec::new(),
        };
        let values = apply_to_multi_valued(change, target, value, old)?;
        (!values.is_empty()).then_some(Value::Array(values))
    } else {
        apply_to_single_valued(change, target, value, old)?
    };
    if let Some(new) = new {
        fields.insert(attribute.name.to_owned(), new);
    }
    Ok(())
}

fn apply_to_single_valued(
    change: PatchOpKind,
    target: &PatchTarget,
    value: Value,
    old: Option<Value>,
) -> Result<Option<Value>, PatchError> {
    let attribute = target.slot.attribute;
    let AttributeType::Complex(_) = attribute.kind else {
        return match change {
            PatchOpKind::Remove => Ok(None),
            PatchOpKind::Add | PatchOpKind::Replace => Ok(input::parse_attribute(attribute, value)?),
        };
    };
    let mut fields = match old {
        Some(Value::Object(fields)) => fields,
        _ => Map::new(),
    };
    match (change, target.sub_attribute) {
        (PatchOpKind::Remove, None) => return Ok(None),
        (PatchOpKind::Remove, Some(sub)) => {
            fields.remove(sub.name);
        }
        (_, None) => merge_sub_attributes(&mut fields, attribute, value)?,
        (_, Some(sub)) => set_sub_attribute(&mut fields, sub, value)?,
    }
    // The patched value must still meet the schema's requirements for a complete value.
    if fields.is_empty() { Ok(None) } else { Ok(Some(input::parse_value(attribute, Value::Object(fields))?)) }
}

/// Replaces existing sub-attributes with the given ones; `null` removes a sub-attribute.
fn merge_sub_attributes(
    fields: &mut Map<String, Value>,
    attribute: &'static Attribute,
    value: Value,
) -> Result<(), PatchError> {
    if let Value::Object(sub_attributes) = &value {
        for name in sub_attributes.iter().filter(|(_, value)| value.is_null()).map(|(name, _)| name) {
            let name = attribute.sub_attribute(name).map_or(name.as_str(), |sub| sub.name);
            fields.remove(name);
        }
    }
    fields.extend(input::parse_sub_attributes(attribute, value)?);
    Ok(())
}

fn set_sub_attribute(fields: &mut Map<String, Value>, sub: &'static Attribute, value: Value) -> Result<(), PatchError> {
    match input::parse_attribute(sub, value)? {
        Some(value) => fields.insert(sub.name.to_owned(), value),
        None => fields.remove(sub.name),
    };
    Ok(())
}

fn apply_to_multi_valued(
    change: PatchOpKind,
    target: &PatchTarget,
    value: Value,
    old: Vec<Value>,
) -> Result<Vec<Value>, PatchError> {
    let attribute = target.slot.attribute;
    if target.filter.is_none() && target.sub_attribute.is_none() {
        return apply_to_all_values(change, attribute, value, old);
    }
    let is_selected = |value: &Value| match (&target.filter, value) {
        (Some(filter), Value::Object(fields)) => filter.matches(fields),
        (filter, _) => filter.is_none(),
    };
    let selection: Vec<bool> = old.iter().map(is_selected).collect();
    if !selection.contains(&true) {
        let new = build_implied_value(change, target, value).ok_or(PatchError::NoTarget(attribute.name))?;
        // Normalise the values from the filter like client input. They cannot name undeclared attributes.
        let new = normalise::single_value(attribute, new, &mut IgnoredAttributes::default());
        return apply_to_all_values(PatchOpKind::Add, attribute, new, old);
    }
    let mut out = Vec::with_capacity(old.len());
    let mut primary = false;
    for (old, selected) in old.into_iter().zip(&selection) {
        match (selected, old) {
            (true, Value::Object(fields)) => {
                let new = apply_to_selected_value(change, target, &value, fields)?;
                primary |= new.as_ref().is_some_and(is_primary);
                out.extend(new);
            }
            (_, old) => out.push(old),
        }
    }
    let mut flags = selection.iter();
    if primary && selection.contains(&false) && change != PatchOpKind::Remove {
        for value in &mut out {
            if flags.next() == Some(&false) {
                unset_primary(value);
            }
        }
    }
    Ok(out)
}

/// Builds the value that an `add` implies when its filter matches nothing: for `emails[type eq "work"].value`, a work
/// email address. RFC 7644 does not specify this, but clients rely on it. Returns `None` if the filter does not
/// determine a value.
fn build_implied_value(change: PatchOpKind, target: &PatchTarget, value: Value) -> Option<Value> {
    let (PatchOpKind::Add, Some(filter)) = (change, &target.filter) else { return None };
    let mut fields = filter.to_implied_value()?;
    let new_values = match (target.sub_attribute, value) {
        (Some(sub), value) => Map::from_iter([(sub.name.to_owned(), value)]),
        (None, Value::Object(new_values)) => new_values,
        (None, _) => return None,
    };
    for (name, value) in new_values {
        if fields.insert(name, value).is_some() {
            return None;
        }
    }
    Some(fields.into())
}

fn apply_to_selected_value(
    change: PatchOpKind,
    target: &PatchTarget,
    value: &Value,
    mut fields: Map<String, Value>,
) -> Result<Option<Value>, PatchError> {
    let attribute = target.slot.attribute;
    match (change, target.sub_attribute) {
        (PatchOpKind::Remove, None) => return Ok(None),
        (PatchOpKind::Remove, Some(sub)) => {
            fields.remove(sub.name);
        }
        (PatchOpKind::Replace, None) => fields = input::parse_sub_attributes(attribute, value.clone())?,
        (PatchOpKind::Add, None) => merge_sub_attributes(&mut fields, attribute, value.clone())?,
        (_, Some(sub)) => set_sub_attribute(&mut fields, sub, value.clone())?,
    }
    // Clearing a required sub-attribute removes the whole entry: a cleared phone number leaves no empty entry behind.
    let is_cleared = |sub: &Attribute| sub.required && fields.get(sub.name).is_none_or(|value| value == "");
    if target.sub_attribute.is_some_and(is_cleared) || is_blank(attribute, &Value::Object(fields.clone())) {
        return Ok(None);
    }
    Ok(Some(input::parse_value(attribute, Value::Object(fields))?))
}

/// Applies an operation to a multi-valued attribute as a whole. A `remove` may list the values to remove, as some
/// clients do.
fn apply_to_all_values(
    change: PatchOpKind,
    attribute: &'static Attribute,
    value: Value,
    mut old: Vec<Value>,
) -> Result<Vec<Value>, PatchError> {
    match change {
        PatchOpKind::Remove if value.is_null() => Ok(Vec::new()),
        PatchOpKind::Remove => {
            let to_remove = parse_partial_values(attribute, value)?;
            let before = old.len();
            old.retain(|value| !to_remove.iter().any(|to_remove| matches_partial(attribute, to_remove, value)));
            if old.len() == before { Err(PatchError::NoTarget(attribute.name)) } else { Ok(old) }
        }
        PatchOpKind::Replace => Ok(input::parse_values(attribute, value)?),
        PatchOpKind::Add => {
            let mut new = input::parse_values(attribute, value)?;
            new.retain(|value| !is_blank(attribute, value));
            if new.iter().any(is_primary) {
                old.iter_mut().for_each(unset_primary);
            }
            for value in new {
                let is_full = old.len() == MAX_VALUES;
                match old.iter_mut().find(|old| is_duplicate(attribute, &value, old)) {
                    Some(Value::Object(same)) => same.extend(value.as_object().cloned().unwrap_or_default()),
                    // The list is bounded because each value is compared with all others.
                    _ if is_full => return Err(InputError::TooManyValues(attribute.name).into()),
                    _ => old.push(value),
                }
            }
            Ok(old)
        }
    }
}

/// Parses a list of values in which any sub-attribute may be omitted.
fn parse_partial_values(attribute: &'static Attribute, value: Value) -> Result<Vec<Value>, PatchError> {
    let Value::Array(values) = value else { return Err(PatchError::MissingValue(attribute.name)) };
    let parse_element = |value| match attribute.kind {
        AttributeType::Complex(_) => Ok(Value::Object(input::parse_sub_attributes(attribute, value)?)),
        _ => input::parse_value(attribute, value),
    };
    Ok(values.into_iter().map(parse_element).collect::<Result<_, InputError>>()?)
}

/// Returns whether `value` has every sub-attribute given in `partial`. An empty object matches nothing.
fn matches_partial(attribute: &Attribute, partial: &Value, value: &Value) -> bool {
    match partial {
        Value::Object(parts) => {
            !parts.is_empty() && parts.keys().all(|name| has_same_sub_attribute(attribute, name, partial, value))
        }
        partial => partial == value,
    }
}

/// Returns whether a value to add duplicates an existing one: it has the same `value` and, if it has a `type`, the same
/// `type`. Entries without `value` must be entirely equal.
fn is_duplicate(attribute: &Attribute, new: &Value, old: &Value) -> bool {
    if new.get("value").is_some() && old.get("value").is_some() {
        let is_same = |name: &str| has_same_sub_attribute(attribute, name, new, old);
        is_same("value") && (new.get("type").is_none() || is_same("type"))
    } else {
        new == old
    }
}

/// Returns whether two values agree in a sub-attribute, compared as the schema specifies. An unset boolean counts as
/// false.
fn has_same_sub_attribute(attribute: &Attribute, name: &str, left: &Value, right: &Value) -> bool {
    match (left.get(name), right.get(name)) {
        (Some(Value::String(left)), Some(Value::String(right))) => {
            left == right
                || attribute.sub_attribute(name).is_some_and(|sub| !sub.case_exact)
                    && fold_case(left) == fold_case(right)
        }
        (Some(Value::Bool(false)), None) => true,
        (left, right) => left == right,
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
