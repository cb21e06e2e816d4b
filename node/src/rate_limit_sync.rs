//! Exchanges request counts between nodes, for realms that have rate limits.

use std::sync::Arc;
use std::time::Duration;

use woad_admin::NodeQuery;
use woad_http::Services;

use crate::store::ClusterMember;

/// The interval between exchanges. A limit can be exceeded by the requests that arrive within this time.
const EXCHANGE_INTERVAL: Duration = Duration::from_millis(500);

/// Returns this node's request counts, for other nodes.
#[must_use]
pub fn local_counts(services: &Services) -> Option<String> {
    Some(services.rate_limiter.export_counts()).filter(|counts| !counts.is_empty())
}

/// Polls the other nodes whenever this node applies a rate limit. Never returns.
pub async fn run(services: Services, member: Arc<dyn ClusterMember>) {
    let node_id = member.control().status().node;
    loop {
        tokio::time::sleep(EXCHANGE_INTERVAL).await;
        if !services.rate_limiter.has_recent_requests() {
            continue;
        }
        for (node, counts) in NodeQuery::Rates.broadcast(&*member.control()).await {
            if node != node_id {
                services.rate_limiter.merge_counts(node.0, &counts);
            }
        }
    }
}
