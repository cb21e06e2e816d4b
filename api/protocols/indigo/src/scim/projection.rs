//! The query parameter `attributes`, which selects the members of each resource that a list returns.

use raft_store_core::AbortError;
use serde::Serialize;
use serde_json::Value;

use crate::operation::AuthenticatedCall;

/// The members to return, or `None` for all.
pub(super) struct AttributeProjection(Option<Vec<String>>);

impl AttributeProjection {
    /// Parses names separated by commas or dots. For `name.givenName`, all of `name` is returned.
    pub(super) fn from_call(call: &AuthenticatedCall) -> Self {
        Self(call.param("attributes").map(|text| {
            // An extension's name may itself contain dots.
            let full_names = text.split(',').map(str::trim);
            let parts = text.split(['.', ',']).map(str::trim);
            full_names
                .chain(parts)
                .chain(["id", "schemas"])
                .filter(|name| !name.is_empty())
                .map(str::to_owned)
                .collect()
        }))
    }

    /// Serializes a resource with only the selected members.
    pub(super) fn apply(&self, resource: &impl Serialize) -> Result<Value, AbortError> {
        let mut value = serde_json::to_value(resource).map_err(|_| AbortError::corrupt("SCIM resource"))?;
        if let (Some(names), Some(members)) = (&self.0, value.as_object_mut()) {
            members.retain(|name, _| names.contains(name));
        }
        Ok(value)
    }
}
