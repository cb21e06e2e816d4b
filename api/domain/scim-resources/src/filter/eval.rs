//! Evaluates a filter against a resource.

use std::cmp::Ordering;

use serde_json::{Map, Value};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::text::fold;

use super::resolve::{Filter, FilterTerm};
use super::syntax::CompareOp;
use crate::path::AttributeSlot;
use crate::schema::Attribute;

/// The value in a filter that attributes are compared with.
#[derive(Clone, Debug, PartialEq)]
pub enum Comparand {
    /// Text that is compared exactly.
    Exact(String),
    /// Text that is compared ignoring case, width and Unicode normalisation form.
    Folded {
        /// The folded text, used for comparison.
        folded: String,
        /// The text as written in the filter.
        original: String,
    },
    /// A boolean.
    Boolean(bool),
    /// A timestamp.
    Timestamp(OffsetDateTime),
}

impl Comparand {
    /// Builds the comparand for a string attribute, folding the text unless the attribute is case-exact.
    pub(super) fn from_text(attribute: &Attribute, text: &str) -> Self {
        if attribute.case_exact {
            Self::Exact(text.to_owned())
        } else {
            Self::Folded { folded: fold_case(text), original: text.to_owned() }
        }
    }

    /// Returns the JSON value that a resource would hold, or `None` for a timestamp.
    pub(super) fn to_value(&self) -> Option<Value> {
        match self {
            Self::Exact(text) | Self::Folded { original: text, .. } => Some(text.as_str().into()),
            Self::Boolean(value) => Some((*value).into()),
            Self::Timestamp(_) => None,
        }
    }

    /// Returns the text to compare with, or `None` if the value is not text.
    pub(super) fn as_text(&self) -> Option<&str> {
        match self {
            Self::Exact(text) | Self::Folded { folded: text, .. } => Some(text),
            Self::Boolean(_) | Self::Timestamp(_) => None,
        }
    }
}

/// Folds text for case-insensitive comparison.
#[must_use]
pub fn fold_case(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_lowercase() } else { fold::word(text) }
}

/// Parses an RFC 3339 timestamp.
pub(crate) fn parse_timestamp(text: &str) -> Option<OffsetDateTime> {
    OffsetDateTime::parse(text, &Rfc3339).ok()
}

impl Filter {
    /// Returns whether a resource matches the filter.
    #[must_use]
    pub fn matches(&self, resource: &Map<String, Value>) -> bool {
        match self {
            Self::And(filters) => filters.iter().all(|filter| filter.matches(resource)),
            Self::Or(filters) => filters.iter().any(|filter| filter.matches(resource)),
            Self::Not(filter) => !filter.matches(resource),
            Self::Compare(term, op, operand) => compare(&term_values(term, resource), *op, operand),
            Self::Present(term) => term_values(term, resource).into_iter().any(is_present),
            Self::ValuePath(slot, inner) => {
                let values = attribute_values(slot, resource);
                values.into_iter().filter_map(Value::as_object).any(|value| inner.matches(value))
            }
            Self::Never => false,
        }
    }
}

fn is_present(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(values) => values.iter().any(is_present),
        Value::Object(fields) => fields.values().any(is_present),
        Value::Bool(_) | Value::Number(_) => true,
    }
}

/// Returns the values of an attribute: all values of a multi-valued attribute, or its single value.
fn attribute_values<'a>(slot: &AttributeSlot, resource: &'a Map<String, Value>) -> Vec<&'a Value> {
    let fields = match slot.extension {
        Some(extension) => resource.get(extension).and_then(Value::as_object),
        None => Some(resource),
    };
    match fields.and_then(|fields| fields.get(slot.attribute.name)) {
        Some(Value::Array(values)) => values.iter().collect(),
        Some(value) => vec![value],
        None => Vec::new(),
    }
}

/// Returns the values that a term refers to. Inside a value path (`emails[...]`), `resource` is one value of the
/// attribute.
fn term_values<'a>(term: &FilterTerm, resource: &'a Map<String, Value>) -> Vec<&'a Value> {
    match (&term.slot, term.sub_attribute) {
        (Some(slot), None) => attribute_values(slot, resource),
        (Some(slot), Some(sub)) => {
            attribute_values(slot, resource).into_iter().filter_map(|value| value.get(sub.name)).collect()
        }
        (None, Some(sub)) => resource.get(sub.name).into_iter().collect(),
        (None, None) => Vec::new(),
    }
}

/// Returns whether any value passes the comparison. `ne` is the exception: no value may be equal.
fn compare(values: &[&Value], op: CompareOp, operand: &Comparand) -> bool {
    if op == CompareOp::Ne {
        return !compare(values, CompareOp::Eq, operand);
    }
    values.iter().any(|value| match (operand, value) {
        (Comparand::Exact(operand), Value::String(text)) => text_matches(text, op, operand),
        (Comparand::Folded { folded: operand, .. }, Value::String(text)) => text_matches(&fold_case(text), op, operand),
        (Comparand::Boolean(operand), Value::Bool(value)) => value == operand,
        (Comparand::Timestamp(operand), Value::String(text)) => {
            parse_timestamp(text).is_some_and(|timestamp| ordering_matches(timestamp.cmp(operand), op))
        }
        _ => false,
    })
}

fn text_matches(text: &str, op: CompareOp, operand: &str) -> bool {
    match op {
        CompareOp::Co => text.contains(operand),
        CompareOp::Sw => text.starts_with(operand),
        CompareOp::Ew => text.ends_with(operand),
        _ => ordering_matches(text.cmp(operand), op),
    }
}

fn ordering_matches(ordering: Ordering, op: CompareOp) -> bool {
    match op {
        CompareOp::Eq => ordering.is_eq(),
        CompareOp::Gt => ordering.is_gt(),
        CompareOp::Ge => ordering.is_ge(),
        CompareOp::Lt => ordering.is_lt(),
        CompareOp::Le => ordering.is_le(),
        CompareOp::Ne | CompareOp::Co | CompareOp::Sw | CompareOp::Ew => false,
    }
}
