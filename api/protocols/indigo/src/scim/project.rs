//! The query parameter `attributes`, which selects the members of each resource that a list returns.

use raft_store_core::Abort;
use serde::Serialize;
use serde_json::Value;

use crate::operation::MemberCall;

/// The members to return, or `None` for all.
pub(super) struct Attributes(Option<Vec<String>>);

impl Attributes {
    /// Parses names separated by commas or dots. For `name.givenName`, all of `name` is returned.
    pub(super) fn of(call: &MemberCall) -> Self {
        Self(call.text("attributes").map(|text| {
            // An extension's name may itself contain dots.
            let whole = text.split(',').map(str::trim);
            let parts = text.split(['.', ',']).map(str::trim);
            whole.chain(parts).chain(["id", "schemas"]).filter(|name| !name.is_empty()).map(str::to_owned).collect()
        }))
    }

    /// Serializes a resource with only the selected members.
    pub(super) fn shown(&self, resource: &impl Serialize) -> Result<Value, Abort> {
        let mut shown = serde_json::to_value(resource).map_err(|_| Abort::corrupt("SCIM resource"))?;
        if let (Some(names), Some(members)) = (&self.0, shown.as_object_mut()) {
            members.retain(|name, _| names.contains(name));
        }
        Ok(shown)
    }
}
