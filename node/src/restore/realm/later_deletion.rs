//! Detects that the running cluster has served and purged a realm after the last state that a backup knows.

use raft_store_core::Timestamp;
use serde_json::Value;
use woad_admin_api::{EmptyBody, audit};
use woad_identity::RealmId;

use super::node_client::{NodeClient, NodeError, NodeRequest};

/// Returns whether the cluster's audit chain shows that a realm with this ID and issuer was deleted after a time. Its
/// revocations up to that deletion are then in neither the backup nor the cluster.
pub(super) async fn was_deleted_after(
    node: &NodeClient,
    realm: &RealmId,
    issuer: &str,
    time: Timestamp,
) -> Result<bool, NodeError> {
    let is_match = |event: &Value| {
        let text = |pointer| event.pointer(pointer).and_then(Value::as_str);
        text("/event/object") == Some(realm.as_str()) && text("/event/changes/issuer") == Some(issuer)
    };
    let mut before = u64::MAX;
    loop {
        let request = NodeRequest::new(&audit::SEARCH_EVENTS, &[], &EmptyBody {})
            .with_query("event", "realm.delete")
            .with_query("since_ms", &time.plus_ms(1).0.to_string())
            .with_query("before", &before.to_string());
        let page: Value = node.call(&request).await?;
        if page.get("events").and_then(Value::as_array).is_some_and(|events| events.iter().any(is_match)) {
            return Ok(true);
        }
        let Some(next) = page.get("next").and_then(Value::as_u64) else { return Ok(false) };
        before = next;
    }
}
