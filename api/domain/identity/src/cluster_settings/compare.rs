//! Differences between two versions of the settings.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};

use super::record::ClusterSettings;

/// The field that is set by the cluster, not by operators.
const MARK_FIELD: &str = "mark";

/// A setting that differs between two versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Difference")]
pub struct SettingDifference {
    /// The setting's section and name, such as `backup.keep`.
    pub name: String,
    /// The old value; null if there was none.
    pub old: Value,
    /// The new value; null if it was removed.
    pub new: Value,
}

/// Returns the fields that differ, in the order of the settings.
#[must_use]
pub fn diff(old: &ClusterSettings, new: &ClusterSettings) -> Vec<SettingDifference> {
    let old = flatten_fields(old);
    let new = flatten_fields(new);
    let removed = old.keys().filter(|name| !new.contains_key(*name));
    let field_value = |fields: &Map<String, Value>, name: &str| fields.get(name).cloned().unwrap_or_default();
    let names = new.keys().chain(removed);
    let fields = names.map(|name| SettingDifference {
        name: name.clone(),
        old: field_value(&old, name),
        new: field_value(&new, name),
    });
    fields.filter(|field| field.old != field.new).collect()
}

/// Returns every field that has a value, keyed by section and name.
fn flatten_fields(settings: &ClusterSettings) -> Map<String, Value> {
    let mut fields = Map::new();
    let Ok(Value::Object(parts)) = serde_json::to_value(settings) else { return fields };
    for (part, value) in parts {
        let Value::Object(value) = value else { continue };
        let has_value = |value: &Value| !matches!(value, Value::Null) && *value != "" && *value != Value::Array(vec![]);
        let visible = value.into_iter().filter(|(name, value)| name != MARK_FIELD && has_value(value));
        fields.extend(visible.map(|(name, value)| (format!("{part}.{name}"), value)));
    }
    fields
}
