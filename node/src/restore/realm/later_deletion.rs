//! Detects that the running cluster has served and purged a realm after the last state that a backup knows.

use raft_store_core::StoredRecord;
use serde_json::Value;
use woad_admin::restore_api::{EmptyBody, SEARCH_EVENTS};
use woad_identity::realms::realm::Realms;

use super::node_client::{NodeClient, NodeError, NodeRequest};

/// Returns whether the cluster's audit chain shows that this realm was deleted after a time. Its revocations up to that
/// deletion are then in neither the backup nor the cluster.
pub(super) async fn was_deleted_after(
    node: &NodeClient,
    realm: &StoredRecord<Realms>,
    time_ms: u64,
) -> Result<bool, NodeError> {
    let is_match = |event: &Value| {
        let number = |pointer| event.pointer(pointer).and_then(Value::as_u64);
        event.pointer("/event/object").and_then(Value::as_str) == Some(realm.key.as_str())
            && number("/event/changes/created_ms") == Some(realm.row.created_ms)
            && number("/event/changes/deleted_ms") > Some(time_ms)
    };
    let mut before = u64::MAX;
    loop {
        let request = NodeRequest::new(&SEARCH_EVENTS, &[], &EmptyBody {})
            .with_query("event", "realm.delete")
            .with_query("since_ms", &time_ms.to_string())
            .with_query("before", &before.to_string());
        let page: Value = node.call(&request).await?;
        if page.get("events").and_then(Value::as_array).is_some_and(|events| events.iter().any(is_match)) {
            return Ok(true);
        }
        let Some(next) = page.get("next").and_then(Value::as_u64) else { return Ok(false) };
        before = next;
    }
}
