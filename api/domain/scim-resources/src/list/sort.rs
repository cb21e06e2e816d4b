//! Sorting (RFC 7644 §3.4.2.3).

use std::cmp::Ordering;

use serde_json::{Map, Value};
use woad_identity::listing::Field;

use crate::filter::{field, folded, moment};
use crate::path::{self, Named, Place};
use crate::schema::{Attribute, Kind, ResourceType};

/// The reason that `sortBy` was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SortError {
    /// The attribute does not exist, or its values cannot be sorted.
    #[error("sortBy does not name a sortable attribute")]
    Unknown,
    /// Sorting by the attribute would reveal information about a secret.
    #[error("the attribute is secret and cannot be queried")]
    Sensitive,
}

/// The attribute to sort by, and the direction.
#[derive(Clone, Copy, Debug)]
pub(super) struct SortBy {
    pub(super) place: Place,
    sub: Option<&'static Attribute>,
    pub(super) is_descending: bool,
}

impl SortBy {
    /// Returns the default sort order for a filter that selects a contiguous range of a field's values.
    pub(super) fn of_span(kind: &ResourceType, field: Field) -> Option<Self> {
        let (name, is_descending) = match field {
            Field::UserName => ("userName", false),
            Field::DisplayName => ("displayName", false),
            Field::FamilyName => ("name.familyName", false),
            Field::Active => ("active", false),
            Field::Created => ("meta.created", false),
            // Newest first, so that a resource modified between two index pages causes a duplicate. In ascending order,
            // another resource would move onto a page that was already returned, and be missed.
            Field::Modified => ("meta.lastModified", true),
            _ => return None,
        };
        Self::resolve(kind, name, is_descending).ok()
    }

    /// Resolves the attribute name in a resource type.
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

    /// Returns the field of the in-memory lists that holds the attribute.
    pub(super) fn field(&self) -> Option<Field> {
        field(&self.place, self.sub)
    }

    /// Returns the sort key of a resource. For a multi-valued attribute, it uses the primary value, or else the first.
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
                // Pad to a fixed width so that timestamps can be compared as text. None is before 1970.
                Some(format!("{:030}", moment(text)?.unix_timestamp_nanos().max(0)))
            }
            (_, Value::String(text)) if attribute.case_exact => Some(text.clone()),
            (_, Value::String(text)) => Some(folded(text)),
            (_, Value::Bool(value)) => Some(u8::from(*value).to_string()),
            _ => None,
        }
    }
}

/// Compares two sort keys. Resources without a value come last.
pub(super) fn compare(one: Option<&String>, other: Option<&String>) -> Ordering {
    one.is_none().cmp(&other.is_none()).then_with(|| one.cmp(&other))
}
