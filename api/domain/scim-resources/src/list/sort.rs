//! Orders (RFC 7644 §3.4.2.3).

use std::cmp::Ordering;

use serde_json::{Map, Value};
use woad_identity::listing::Field;

use crate::filter::{field, folded, moment};
use crate::path::{self, Named, Place};
use crate::schema::{Attribute, Kind, ResourceType};

/// Why there is no such order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SortError {
    /// There is no such attribute, or its values have no order.
    #[error("sortBy names no attribute that can be ordered by")]
    Unknown,
    /// It would tell of a secret.
    #[error("the attribute can't be asked for")]
    Sensitive,
}

/// The attribute to order by.
#[derive(Clone, Copy, Debug)]
pub(super) struct SortBy {
    /// The attribute.
    pub(super) place: Place,
    sub: Option<&'static Attribute>,
    /// Whether from last to first.
    pub(super) is_descending: bool,
}

impl SortBy {
    /// The order in which those are found whom a filter asks for by values of a field that follow each other.
    pub(super) fn of_span(kind: &ResourceType, field: Field) -> Option<Self> {
        let (name, is_descending) = match field {
            Field::UserName => ("userName", false),
            Field::DisplayName => ("displayName", false),
            Field::FamilyName => ("name.familyName", false),
            Field::Active => ("active", false),
            Field::Created => ("meta.created", false),
            // The newest first: who changes between two pages by number is shown twice then. The other way round
            // somebody else would take their place on a page that was shown already, and be missed.
            Field::Modified => ("meta.lastModified", true),
            _ => return None,
        };
        Self::resolve(kind, name, is_descending).ok()
    }

    /// Finds it in a resource type.
    pub(super) fn resolve(kind: &ResourceType, text: &str, is_descending: bool) -> Result<Self, SortError> {
        let Ok(Named::Attribute { place, sub }) = path::resolve(kind, text) else { return Err(SortError::Unknown) };
        if place.attribute.is_secret() {
            return Err(SortError::Sensitive);
        }
        let sub = match (place.attribute.kind, sub) {
            (Kind::Complex(_), None) => Some(place.attribute.sub("value").ok_or(SortError::Unknown)?),
            (_, sub) => sub,
        };
        Ok(Self { place, sub, is_descending })
    }

    /// Where the lists in memory hold it.
    pub(super) fn field(&self) -> Option<Field> {
        field(&self.place, self.sub)
    }

    /// The sort key of a resource: of several values the primary, else the first.
    pub(super) fn key(&self, resource: &Map<String, Value>) -> Option<String> {
        let under = match self.place.extension {
            Some(extension) => resource.get(extension)?.as_object()?,
            None => resource,
        };
        let value = match under.get(self.place.attribute.name)? {
            Value::Array(values) => {
                let primary = |value: &&Value| value.get("primary") == Some(&Value::Bool(true));
                values.iter().find(primary).or_else(|| values.first())?
            }
            one => one,
        };
        let (value, attribute) = match self.sub {
            Some(sub) => (value.get(sub.name)?, sub),
            None => (value, self.place.attribute),
        };
        match (attribute.kind, value) {
            (Kind::DateTime, Value::String(text)) => {
                // All of one length, so that they can be compared as text. None is before 1970.
                Some(format!("{:030}", moment(text)?.unix_timestamp_nanos().max(0)))
            }
            (_, Value::String(text)) if attribute.case_exact => Some(text.clone()),
            (_, Value::String(text)) => Some(folded(text)),
            (_, Value::Bool(value)) => Some(u8::from(*value).to_string()),
            _ => None,
        }
    }
}

/// Orders two keys. A resource without value is last.
pub(super) fn compare(one: Option<&String>, other: Option<&String>) -> Ordering {
    one.is_none().cmp(&other.is_none()).then_with(|| one.cmp(&other))
}
