//! Evaluates a filter against a resource.

use std::cmp::Ordering;

use serde_json::{Map, Value};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::text::fold;

use super::resolve::{Filter, Term};
use super::syntax::Op;
use crate::path::Place;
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
        written: String,
    },
    /// A boolean.
    Boolean(bool),
    /// A timestamp.
    Moment(OffsetDateTime),
}

impl Comparand {
    /// Builds the comparand for a string attribute, folding the text unless the attribute is case-exact.
    pub(super) fn text(attribute: &Attribute, text: &str) -> Self {
        if attribute.case_exact {
            Self::Exact(text.to_owned())
        } else {
            Self::Folded { folded: folded(text), written: text.to_owned() }
        }
    }

    /// Returns the JSON value that a resource would hold, or `None` for a timestamp.
    pub(super) fn as_value(&self) -> Option<Value> {
        match self {
            Self::Exact(text) | Self::Folded { written: text, .. } => Some(text.as_str().into()),
            Self::Boolean(value) => Some((*value).into()),
            Self::Moment(_) => None,
        }
    }

    /// Returns the text to compare with, or `None` if the value is not text.
    pub(super) fn as_text(&self) -> Option<&str> {
        match self {
            Self::Exact(text) | Self::Folded { folded: text, .. } => Some(text),
            Self::Boolean(_) | Self::Moment(_) => None,
        }
    }
}

/// Folds text for case-insensitive comparison.
#[must_use]
pub fn folded(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_lowercase() } else { fold::word(text) }
}

/// Parses an RFC 3339 timestamp.
pub(crate) fn moment(text: &str) -> Option<OffsetDateTime> {
    OffsetDateTime::parse(text, &Rfc3339).ok()
}

impl Filter {
    /// Returns whether a resource matches the filter.
    #[must_use]
    pub fn matches(&self, resource: &Map<String, Value>) -> bool {
        match self {
            Self::And(all) => all.iter().all(|one| one.matches(resource)),
            Self::Or(all) => all.iter().any(|one| one.matches(resource)),
            Self::Not(one) => !one.matches(resource),
            Self::Compare(term, op, wanted) => compare(&values(term, resource), *op, wanted),
            Self::Present(term) => values(term, resource).into_iter().any(is_present),
            Self::Within(place, inner) => {
                let values = at(place, resource);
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
fn at<'a>(place: &Place, resource: &'a Map<String, Value>) -> Vec<&'a Value> {
    let under = match place.extension {
        Some(extension) => resource.get(extension).and_then(Value::as_object),
        None => Some(resource),
    };
    match under.and_then(|under| under.get(place.attribute.name)) {
        Some(Value::Array(values)) => values.iter().collect(),
        Some(value) => vec![value],
        None => Vec::new(),
    }
}

/// Returns the values that a term refers to. Inside a value path (`emails[...]`), `resource` is one value of the
/// attribute.
fn values<'a>(term: &Term, resource: &'a Map<String, Value>) -> Vec<&'a Value> {
    match (&term.place, term.sub) {
        (Some(place), None) => at(place, resource),
        (Some(place), Some(sub)) => at(place, resource).into_iter().filter_map(|value| value.get(sub.name)).collect(),
        (None, Some(sub)) => resource.get(sub.name).into_iter().collect(),
        (None, None) => Vec::new(),
    }
}

/// Returns whether any value passes the comparison. `ne` is the exception: no value may be equal.
fn compare(values: &[&Value], op: Op, wanted: &Comparand) -> bool {
    if op == Op::Ne {
        return !compare(values, Op::Eq, wanted);
    }
    values.iter().any(|value| match (wanted, value) {
        (Comparand::Exact(wanted), Value::String(text)) => text_is(text, op, wanted),
        (Comparand::Folded { folded: wanted, .. }, Value::String(text)) => text_is(&folded(text), op, wanted),
        (Comparand::Boolean(wanted), Value::Bool(value)) => value == wanted,
        (Comparand::Moment(wanted), Value::String(text)) => {
            moment(text).is_some_and(|moment| is(moment.cmp(wanted), op))
        }
        _ => false,
    })
}

fn text_is(text: &str, op: Op, wanted: &str) -> bool {
    match op {
        Op::Co => text.contains(wanted),
        Op::Sw => text.starts_with(wanted),
        Op::Ew => text.ends_with(wanted),
        _ => is(text.cmp(wanted), op),
    }
}

fn is(order: Ordering, op: Op) -> bool {
    match op {
        Op::Eq => order.is_eq(),
        Op::Gt => order.is_gt(),
        Op::Ge => order.is_ge(),
        Op::Lt => order.is_lt(),
        Op::Le => order.is_le(),
        Op::Ne | Op::Co | Op::Sw | Op::Ew => false,
    }
}
