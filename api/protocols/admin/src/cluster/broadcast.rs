//! Sends a query to every cluster member.

use raft_store_core::cluster::ClusterControl;
use serde::de::DeserializeOwned;

use crate::node_query::NodeQuery;

/// Returns each member with its response to a query. The response is `None` if the member does not respond or its
/// version does not support the query. Waits at most one second.
pub(crate) async fn query_all_members<T: DeserializeOwned>(
    control: &dyn ClusterControl,
    query: NodeQuery<'_>,
) -> Vec<(u64, Option<T>)> {
    let responses = query.broadcast(control).await;
    let members = control.status().members.into_iter().map(|member| {
        let response = responses.iter().find(|(node, _)| *node == member.id);
        (member.id.0, response.and_then(|(_, text)| serde_json::from_str(text).ok()))
    });
    members.collect()
}
