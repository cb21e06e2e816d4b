//! Application-level queries between members. The store only transports them.

use std::time::Duration;

use futures::future::join_all;
use raft_store_core::NodeId;

use super::Cluster;
use crate::proto;

/// How long to wait for a response, unless the link to the member has a longer timeout.
const QUERY_TIMEOUT: Duration = Duration::from_secs(1);
/// Maximum size of a query.
const MAX_QUERY_BYTES: usize = 1024;
/// Maximum size of a response.
const MAX_RESPONSE_BYTES: usize = 64 * 1024;

impl Cluster {
    /// Returns this node's response; `None` if the application does not know the query.
    pub(crate) fn handle_query(&self, query: &str) -> Option<String> {
        let handler = self.query_handler.get().filter(|_| query.len() <= MAX_QUERY_BYTES)?;
        handler(query).filter(|response| response.len() <= MAX_RESPONSE_BYTES)
    }

    /// Returns the responses of all members that have information.
    pub(super) async fn query_all_members(&self, query: &str) -> Vec<(NodeId, String)> {
        let local_response = self.handle_query(query).map(|response| (NodeId(self.node), response));
        let others = self.members().into_iter().filter(|(id, _)| *id != self.node);
        let calls = others.map(|(id, peer)| {
            let mut client = self.client(id, &peer.address);
            let request = proto::QueryRequest { query: query.to_owned() };
            let timeout = QUERY_TIMEOUT.max(self.channels.timeouts.for_peer(id).call);
            async move {
                // A member that is down or runs an older version gives no response.
                let response =
                    tokio::time::timeout(timeout, client.ask(request)).await.ok()?.ok()?.into_inner().response;
                (!response.is_empty() && response.len() <= MAX_RESPONSE_BYTES).then_some((NodeId(id), response))
            }
        });
        local_response.into_iter().chain(join_all(calls).await.into_iter().flatten()).collect()
    }
}
