//! Exchanges request counts between nodes, for realms that have rate limits.

use std::sync::Arc;
use std::time::Duration;

use woad_admin::Question;
use woad_http::Services;

use crate::store::Member;

/// The interval between exchanges. A limit can be exceeded by the requests that arrive within this time.
const EVERY: Duration = Duration::from_millis(500);

/// Returns this node's request counts, for other nodes.
#[must_use]
pub fn answer(services: &Services) -> Option<String> {
    Some(services.rates.told()).filter(|told| !told.is_empty())
}

/// Polls the other nodes whenever this node applies a rate limit. Never returns.
pub async fn exchange(services: Services, member: Arc<dyn Member>) {
    let own = member.control().status().node;
    loop {
        tokio::time::sleep(EVERY).await;
        if !services.rates.is_needed() {
            continue;
        }
        for (node, told) in Question::Rates.ask(&*member.control()).await {
            if node != own {
                services.rates.heard(node.0, &told);
            }
        }
    }
}
