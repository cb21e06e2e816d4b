//! Summarises the attribute values in an export, because they decide whether a mapper can be translated.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::import::keycloak::export::RealmExport;
use crate::import::keycloak::{get_field, get_str, is_set};

/// The facts about one attribute, across all users.
#[derive(Clone, Copy, Default)]
pub(super) struct AttributeFacts {
    /// Whether a user has several values, which the import joins with commas.
    pub(super) has_several_values: bool,
    pub(super) has_comma: bool,
    pub(super) has_non_integer: bool,
}

/// The attributes that the users and groups of a realm have.
#[derive(Default)]
pub(crate) struct AttributeUsage<'a> {
    pub(super) of_users: BTreeMap<&'a str, AttributeFacts>,
    pub(super) of_groups: BTreeSet<&'a str>,
    /// The number of users whose email address is not verified.
    pub(super) unverified_emails: usize,
}

fn iter_attributes(owner: &Value) -> impl Iterator<Item = (&str, &[Value])> {
    let attributes = get_field(owner, "attributes").as_object().into_iter().flatten();
    attributes.map(|(name, value)| (name.as_str(), value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)))
}

impl<'a> AttributeUsage<'a> {
    pub(crate) fn collect(export: &'a RealmExport) -> Self {
        let mut usage = Self::default();
        for (name, values) in export.users.iter().flat_map(|(_, users)| users).flat_map(iter_attributes) {
            let facts = usage.of_users.entry(name).or_default();
            facts.has_several_values |= values.len() > 1;
            facts.has_comma |= values.iter().filter_map(Value::as_str).any(|value| value.contains(','));
            facts.has_non_integer |= values.iter().filter_map(Value::as_str).any(|value| value.parse::<i64>().is_err());
        }
        usage.of_groups = export.list_groups().into_iter().flat_map(iter_attributes).map(|(name, _)| name).collect();
        let is_unverified = |user: &&Value| !get_str(user, "email").is_empty() && !is_set(user, "emailVerified");
        usage.unverified_emails = export.users.iter().flat_map(|(_, users)| users).filter(is_unverified).count();
        usage
    }

    pub(super) fn is_used(&self, name: &str) -> bool {
        self.of_users.contains_key(name) || self.of_groups.contains(name)
    }
}
