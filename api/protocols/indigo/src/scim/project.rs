//! The query's parameter `attributes`: which members of each resource a list shows.

use raft_store_core::Abort;
use serde::Serialize;
use serde_json::Value;

use crate::operation::MemberCall;

/// The members to show; `None`: all.
pub(super) struct Attributes(Option<Vec<String>>);

impl Attributes {
    /// Names between commas or dots: of `name.givenName`, all of `name` is shown.
    pub(super) fn of(call: &MemberCall) -> Self {
        Self(call.text("attributes").map(|text| {
            // The name of an extension has dots itself.
            let whole = text.split(',').map(str::trim);
            let parts = text.split(['.', ',']).map(str::trim);
            whole.chain(parts).chain(["id", "schemas"]).filter(|name| !name.is_empty()).map(str::to_owned).collect()
        }))
    }

    /// The resource with these members alone.
    pub(super) fn shown(&self, resource: &impl Serialize) -> Result<Value, Abort> {
        let mut shown = serde_json::to_value(resource).map_err(|_| Abort::corrupt("SCIM resource"))?;
        if let (Some(names), Some(members)) = (&self.0, shown.as_object_mut()) {
            members.retain(|name, _| names.contains(name));
        }
        Ok(shown)
    }
}
