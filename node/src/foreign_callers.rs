//! Tracks nodes of another cluster that connect to this one, such as remnants of the old cluster after a restore or
//! recovery.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::cluster::{ClusterControl, OTHER_CLUSTER, RefusedPeer};
use raft_store_core::health::Finding;
use woad_admin::Question;

/// A caller is forgotten after being silent for this long.
const GONE: Duration = Duration::from_secs(60);
/// The maximum number of addresses to remember.
const KEPT: usize = 16;

/// The addresses of foreign callers, with the time of their last call. Every node reports all of them, because an old
/// node may know the address of only one node.
#[derive(Debug, Default)]
pub struct ForeignCallers {
    own: Mutex<BTreeMap<IpAddr, Instant>>,
    told: Mutex<Vec<IpAddr>>,
}

impl ForeignCallers {
    /// Records a rejected peer if it belongs to another cluster.
    pub fn note(&self, peer: &RefusedPeer) {
        let Some(from) = peer.from.filter(|_| peer.kind == OTHER_CLUSTER) else { return };
        let mut own = self.own.lock();
        if own.len() < KEPT || own.contains_key(&from) {
            own.insert(from, Instant::now());
        }
    }

    fn own(&self) -> Vec<IpAddr> {
        let mut own = self.own.lock();
        own.retain(|_, last| last.elapsed() < GONE);
        own.keys().copied().collect()
    }

    /// Returns this node's foreign callers as JSON, for other nodes.
    #[must_use]
    pub fn answer(&self) -> Option<String> {
        let own = Some(self.own()).filter(|own| !own.is_empty())?;
        serde_json::to_string(&own).ok()
    }

    /// Fetches the foreign callers of the other nodes.
    pub async fn ask(&self, control: &dyn ClusterControl) {
        // A cluster in its first incarnation cannot have left old nodes behind.
        if control.status().trust.incarnation == 0 {
            return;
        }
        let answers = Question::ForeignCallers.ask(control).await;
        let told = answers.iter().filter_map(|(_, text)| serde_json::from_str::<Vec<IpAddr>>(text).ok());
        *self.told.lock() = told.flatten().take(KEPT).collect();
    }

    /// Returns the findings for the operator.
    #[must_use]
    pub fn findings(&self) -> Vec<Finding> {
        let mut all = self.own();
        all.extend(self.told.lock().iter());
        all.sort_unstable();
        all.dedup();
        let finding = |from: &IpAddr| {
            Finding {
            code: "other-cluster",
            node: None,
            what: format!("a node of another cluster is connecting from {from} and being rejected"),
            remedy: "if it remains from the cluster that this one was restored or recovered from, stop it: the \
                tokens it issues are accepted here, because the signing keys are the same"
                .to_owned(),
            seconds: None,
        }
        };
        all.iter().map(finding).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_nodes_of_another_cluster_are_named() {
        let callers = ForeignCallers::default();
        let from = |last: u8| Some(IpAddr::from([192, 0, 2, last]));
        callers.note(&RefusedPeer { kind: "handshake", from: from(1), count: 1 });
        callers.note(&RefusedPeer { kind: OTHER_CLUSTER, from: None, count: 1 });
        assert!(callers.findings().is_empty() && callers.answer().is_none());
        callers.note(&RefusedPeer { kind: OTHER_CLUSTER, from: from(7), count: 3 });
        let found = callers.findings();
        assert!(found.len() == 1 && found[0].what.contains("192.0.2.7"), "{found:?}");
        assert_eq!(callers.answer().as_deref(), Some(r#"["192.0.2.7"]"#));
    }
}
