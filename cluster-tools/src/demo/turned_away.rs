//! Explains, from a node's metrics, the connections that it closed without a response. A client sees only that they
//! were closed.

use futures::StreamExt as _;

use super::site::Site;
use crate::admin::Call;

/// The connection counters of the HTTPS listener, each with its meaning. `docs/metrics.md` describes them.
const COUNTED: [(&str, &str, &str); 8] = [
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
pub(super) async fn told(site: &Site) -> Vec<String> {
    let Ok(mut pieces) = site.administration().stream(Call::get("/metrics")).await else { return Vec::new() };
    let mut text = Vec::new();
    while let Some(Ok(piece)) = pieces.next().await {
        text.extend_from_slice(&piece);
    }
    let text = String::from_utf8_lossy(&text);
    COUNTED.iter().filter_map(|counted| sentence(site.id(), &text, counted)).collect()
}

fn sentence(node: u64, metrics: &str, (what, reason, why): &(&str, &str, &str)) -> Option<String> {
    let labels = [format!("reason=\"{reason}\""), "listener=\"https\"".to_owned()];
    let is_it = |line: &&str| {
        line.starts_with(&format!("woad_connections_{what}_total{{")) && labels.iter().all(|label| line.contains(label))
    };
    let count = metrics.lines().find(is_it)?.rsplit(' ').next()?;
    (count != "0").then(|| format!("node {node} closed {count} connections without a response: {why}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_says_whom_it_turned_away_and_why() {
        let metrics = "woad_connections_refused_total{listener=\"https\",reason=\"full\"} 0\n\
                       woad_connections_refused_total{listener=\"https\",reason=\"source\"} 12\n\
                       woad_connections_refused_total{listener=\"operations\",reason=\"full\"} 3\n";
        let told: Vec<String> = COUNTED.iter().filter_map(|counted| sentence(2, metrics, counted)).collect();
        assert!(told.len() == 1 && told[0].contains("node 2 closed 12 connections"), "{told:?}");
    }
}
