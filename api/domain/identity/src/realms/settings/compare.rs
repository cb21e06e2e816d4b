//! Differences between two versions of the settings.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};

use super::record::ClusterSettings;

/// The field that is set by the cluster, not by operators.
const MARK: &str = "mark";

/// A setting that differs between two versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Difference {
    /// The setting's section and name, such as `backup.keep`.
    pub name: String,
    /// The old value; null if there was none.
    pub old: Value,
    /// The new value; null if it was removed.
    pub new: Value,
}

/// Returns the fields that differ, in the order of the settings.
#[must_use]
pub fn differences(old: &ClusterSettings, new: &ClusterSettings) -> Vec<Difference> {
    let (old, new) = (fields(old), fields(new));
    let gone = old.keys().filter(|name| !new.contains_key(*name));
    let value = |of: &Map<String, Value>, name: &str| of.get(name).cloned().unwrap_or_default();
    let all = new.keys().chain(gone);
    let all = all.map(|name| Difference { name: name.clone(), old: value(&old, name), new: value(&new, name) });
    all.filter(|field| field.old != field.new).collect()
}

/// Returns every field that has a value, keyed by section and name.
fn fields(settings: &ClusterSettings) -> Map<String, Value> {
    let mut fields = Map::new();
    let Ok(Value::Object(parts)) = serde_json::to_value(settings) else { return fields };
    for (part, value) in parts {
        let Value::Object(value) = value else { continue };
        let has_value = |value: &Value| !matches!(value, Value::Null) && *value != "" && *value != Value::Array(vec![]);
        let named = value.into_iter().filter(|(name, value)| name != MARK && has_value(value));
        fields.extend(named.map(|(name, value)| (format!("{part}.{name}"), value)));
    }
    fields
}
