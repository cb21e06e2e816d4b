//! Explains, from a node's metrics, the connections that it closed without a response. A client sees only that they
//! were closed.

use futures::StreamExt as _;

use super::node::DemoNode;
use crate::admin::ApiCall;

/// The connection counters of the HTTPS listener, each with its meaning. `docs/reference/metrics.md` describes them.
const DROP_REASONS: [(&str, &str, &str); 8] = [
    ("refused", "source", "the connection limit per IP address was reached (limits.connections_per_source)"),
    ("refused", "full", "all connection slots were in use (limits.connections)"),
    ("refused", "system", "the system ran out of file descriptors or memory"),
    ("closed", "fresh", "newer connections needed their slots, and they had not sent a request yet"),
    ("closed", "idle", "newer connections needed their slots, and they were idle"),
    ("closed", "handshake", "the TLS handshake took longer than 10 s"),
    ("closed", "slow", "a request or its response took too long"),
    ("closed", "flood", "they sent too many frames without content"),
];

/// Returns a sentence for each reason why the node has closed connections, or nothing if it closed none.
pub(super) async fn describe(node: &DemoNode) -> Vec<String> {
    let Ok(mut chunks) = node.admin_client().stream(ApiCall::get("/metrics")).await else { return Vec::new() };
    let mut text = Vec::new();
    while let Some(Ok(chunk)) = chunks.next().await {
        text.extend_from_slice(&chunk);
    }
    let text = String::from_utf8_lossy(&text);
    DROP_REASONS.iter().filter_map(|counter| describe_counter(node.id(), &text, counter)).collect()
}

fn describe_counter(node: u64, metrics: &str, (action, reason, description): &(&str, &str, &str)) -> Option<String> {
    let labels = [format!("reason=\"{reason}\""), "listener=\"https\"".to_owned()];
    let is_match = |line: &&str| {
        line.starts_with(&format!("woad_connections_{action}_total{{"))
            && labels.iter().all(|label| line.contains(label))
    };
    let count = metrics.lines().find(is_match)?.rsplit(' ').next()?;
    (count != "0").then(|| format!("node {node} closed {count} connections without a response: {description}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dropped_connections_are_reported_with_their_reason() {
        let metrics = "woad_connections_refused_total{listener=\"https\",reason=\"full\"} 0\n\
                       woad_connections_refused_total{listener=\"https\",reason=\"source\"} 12\n\
                       woad_connections_refused_total{listener=\"operations\",reason=\"full\"} 3\n";
        let messages: Vec<String> =
            DROP_REASONS.iter().filter_map(|counter| describe_counter(2, metrics, counter)).collect();
        assert!(messages.len() == 1 && messages[0].contains("node 2 closed 12 connections"), "{messages:?}");
    }
}
