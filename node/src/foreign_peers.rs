//! Tracks nodes of another cluster that connect to this one, such as remnants of the old cluster after a restore or
//! recovery.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::cluster::{ClusterControl, OTHER_CLUSTER, RejectedPeer};
use raft_store_core::health::HealthFinding;
use woad_admin::NodeQuery;

/// A caller is forgotten after being silent for this long.
const FORGET_AFTER: Duration = Duration::from_secs(60);
/// The maximum number of addresses to remember.
const MAX_ADDRESSES: usize = 16;

/// The addresses of foreign callers, with the time of their last call. Every node reports all of them, because an old
/// node may know the address of only one node.
#[derive(Debug, Default)]
pub struct ForeignPeers {
    local: Mutex<BTreeMap<IpAddr, Instant>>,
    remote: Mutex<Vec<IpAddr>>,
}

impl ForeignPeers {
    /// Records a rejected peer if it belongs to another cluster.
    pub fn record(&self, peer: &RejectedPeer) {
        let Some(from) = peer.ip.filter(|_| peer.kind == OTHER_CLUSTER) else { return };
        let mut local = self.local.lock();
        if local.len() < MAX_ADDRESSES || local.contains_key(&from) {
            local.insert(from, Instant::now());
        }
    }

    fn local_addresses(&self) -> Vec<IpAddr> {
        let mut local = self.local.lock();
        local.retain(|_, last| last.elapsed() < FORGET_AFTER);
        local.keys().copied().collect()
    }

    /// Returns this node's foreign callers as JSON, for other nodes.
    #[must_use]
    pub fn to_json(&self) -> Option<String> {
        let local = Some(self.local_addresses()).filter(|local| !local.is_empty())?;
        serde_json::to_string(&local).ok()
    }

    /// Fetches the foreign callers of the other nodes.
    pub async fn fetch_from_peers(&self, control: &dyn ClusterControl) {
        // A cluster in its first incarnation cannot have left old nodes behind.
        if control.status().trust.incarnation == 0 {
            return;
        }
        let responses = NodeQuery::ForeignCallers.broadcast(control).await;
        let reported = responses.iter().filter_map(|(_, text)| serde_json::from_str::<Vec<IpAddr>>(text).ok());
        *self.remote.lock() = reported.flatten().take(MAX_ADDRESSES).collect();
    }

    /// Returns the findings for the operator.
    #[must_use]
    pub fn findings(&self) -> Vec<HealthFinding> {
        let mut addresses = self.local_addresses();
        addresses.extend(self.remote.lock().iter());
        addresses.sort_unstable();
        addresses.dedup();
        let to_finding = |from: &IpAddr| HealthFinding {
            code: "other-cluster",
            node: None,
            message: format!("a node of another cluster is connecting from {from} and being rejected"),
            remedy: "if it remains from the cluster that this one was restored or recovered from, stop it: the \
                tokens it issues are accepted here, because the signing keys are the same"
                .to_owned(),
            seconds: None,
        };
        addresses.iter().map(to_finding).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_nodes_of_another_cluster_are_reported() {
        let callers = ForeignPeers::default();
        let peer_ip = |last: u8| Some(IpAddr::from([192, 0, 2, last]));
        callers.record(&RejectedPeer { kind: "handshake", ip: peer_ip(1), count: 1 });
        callers.record(&RejectedPeer { kind: OTHER_CLUSTER, ip: None, count: 1 });
        assert!(callers.findings().is_empty() && callers.to_json().is_none());
        callers.record(&RejectedPeer { kind: OTHER_CLUSTER, ip: peer_ip(7), count: 3 });
        let findings = callers.findings();
        assert!(findings.len() == 1 && findings[0].message.contains("192.0.2.7"), "{findings:?}");
        assert_eq!(callers.to_json().as_deref(), Some(r#"["192.0.2.7"]"#));
    }
}
