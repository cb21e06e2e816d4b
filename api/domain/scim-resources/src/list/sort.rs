//! Sorting (RFC 7644 §3.4.2.3).

use std::cmp::Ordering;

use serde_json::{Map, Value};
use woad_identity::listing::ListField;

use crate::filter::{fold_case, list_field, parse_timestamp};
use crate::path::{self, AttributeSlot, ResolvedPath};
use crate::schema::{Attribute, AttributeType, ResourceType};

/// The reason that `sortBy` was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SortError {
    /// The attribute does not exist, or its values cannot be sorted.
    #[error("sortBy does not name a sortable attribute")]
    UnknownAttribute,
    /// Sorting by the attribute would reveal information about a secret.
    #[error("the attribute is secret and cannot be queried")]
    Sensitive,
}

/// The attribute to sort by, and the direction.
#[derive(Clone, Copy, Debug)]
pub(super) struct SortBy {
    pub(super) slot: AttributeSlot,
    sub_attribute: Option<&'static Attribute>,
    pub(super) is_descending: bool,
}

impl SortBy {
    /// Returns the default sort order for a filter that selects a contiguous range of a field's values.
    pub(super) fn for_range_filter(kind: &ResourceType, field: ListField) -> Option<Self> {
        let (name, is_descending) = match field {
            ListField::UserName => ("userName", false),
            ListField::DisplayName => ("displayName", false),
            ListField::FamilyName => ("name.familyName", false),
            ListField::Active => ("active", false),
            ListField::Created => ("meta.created", false),
            // Newest first, so that a resource modified between two index pages causes a duplicate. In ascending order,
            // another resource would move onto a page that was already returned, and be missed.
            ListField::Modified => ("meta.lastModified", true),
            _ => return None,
        };
        Self::resolve(kind, name, is_descending).ok()
    }

    /// Resolves the attribute name in a resource type.
    pub(super) fn resolve(kind: &ResourceType, text: &str, is_descending: bool) -> Result<Self, SortError> {
        let Ok(ResolvedPath::Attribute { slot, sub_attribute: sub }) = path::resolve(kind, text) else {
            return Err(SortError::UnknownAttribute);
        };
        if slot.attribute.is_secret() {
            return Err(SortError::Sensitive);
        }
        let sub = match (slot.attribute.kind, sub) {
            (AttributeType::Complex(_), None) => {
                Some(slot.attribute.sub_attribute("value").ok_or(SortError::UnknownAttribute)?)
            }
            (_, sub) => sub,
        };
        Ok(Self { slot, sub_attribute: sub, is_descending })
    }

    /// Returns the field of the in-memory lists that holds the attribute.
    pub(super) fn field(&self) -> Option<ListField> {
        list_field(&self.slot, self.sub_attribute)
    }

    /// Returns the sort key of a resource. For a multi-valued attribute, it uses the primary value, or else the first.
    pub(super) fn sort_key(&self, resource: &Map<String, Value>) -> Option<String> {
        let fields = match self.slot.extension {
            Some(extension) => resource.get(extension)?.as_object()?,
            None => resource,
        };
        let value = match fields.get(self.slot.attribute.name)? {
            Value::Array(values) => {
                let is_primary = |value: &&Value| value.get("primary") == Some(&Value::Bool(true));
                values.iter().find(is_primary).or_else(|| values.first())?
            }
            left => left,
        };
        let (value, attribute) = match self.sub_attribute {
            Some(sub) => (value.get(sub.name)?, sub),
            None => (value, self.slot.attribute),
        };
        match (attribute.kind, value) {
            (AttributeType::DateTime, Value::String(text)) => {
                // Pad to a fixed width so that timestamps can be compared as text. None is before 1970.
                Some(format!("{:030}", parse_timestamp(text)?.unix_timestamp_nanos().max(0)))
            }
            (_, Value::String(text)) if attribute.case_exact => Some(text.clone()),
            (_, Value::String(text)) => Some(fold_case(text)),
            (_, Value::Bool(value)) => Some(u8::from(*value).to_string()),
            _ => None,
        }
    }
}

/// Compares two sort keys. Resources without a value come last.
pub(super) fn compare_keys(left: Option<&String>, other: Option<&String>) -> Ordering {
    left.is_none().cmp(&other.is_none()).then_with(|| left.cmp(&other))
}
