//! The hello exchange, in which members share their clocks, versions and log progress once a second.

use std::error::Error as _;
use std::time::Duration;

use raft_store_core::ClusterLevel;

use super::Cluster;
use super::peer_status::PeerHello;
use super::reachability::CallOutcome;
use crate::convert::log_id_to_proto;
use crate::fatal_error::FatalError;
use crate::proto;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::cluster::peers";

/// How long to wait for a peer's response.
const HELLO_TIMEOUT: Duration = Duration::from_millis(800);

impl Cluster {
    /// Returns whether a member was heard from recently. Always true for this node.
    pub(crate) fn is_alive(&self, node: u64) -> bool {
        node == self.node || self.peers.get_recent(node, self.env.boot_time()).is_some()
    }

    /// Sends a hello to all members and returns those that respond now, including this node.
    /// [`is_alive`](Self::is_alive) also counts a member that failed a few seconds ago.
    pub(crate) async fn find_responding_members(&self) -> Vec<u64> {
        let start = self.env.boot_time();
        self.broadcast_hello().await;
        let members = self.members().into_iter().map(|(id, _)| id);
        members.filter(|id| *id == self.node || self.peers.get_since(*id, start).is_some()).collect()
    }

    /// Handles a peer's hello.
    pub(crate) fn handle_hello(&self, from: &proto::HelloRequest) -> proto::HelloResponse {
        let info = PeerHello::new(self.env.boot_time(), from.disk, from.supported_level, &from.version, &from.address);
        self.receive_reports(from.node, info.disk, from.reports.clone());
        self.peers.record(from.node, info);
        let last = self.last_stored_log_id();
        proto::HelloResponse {
            wall_ms: self.env.wall_ms(),
            last: last.as_ref().map(log_id_to_proto),
            supported_level: ClusterLevel::SUPPORTED.0,
            version: self.version.clone(),
            applied: self.shared.applied_index().0,
            disk: self.disk_monitor.usage().space as u32,
            address: self.own_address().map(ToString::to_string).unwrap_or_default(),
            reports: self.outgoing_reports(),
        }
    }

    /// Sends a hello to all other members concurrently.
    pub(crate) async fn broadcast_hello(&self) {
        let last = self.last_stored_log_id();
        let request = proto::HelloRequest {
            cluster_id: self.id_text.clone(),
            node: self.node,
            last: last.as_ref().map(log_id_to_proto),
            supported_level: ClusterLevel::SUPPORTED.0,
            version: self.version.clone(),
            applied: self.shared.applied_index().0,
            disk: self.disk_monitor.usage().space as u32,
            address: self.own_address().map(ToString::to_string).unwrap_or_default(),
            reports: self.outgoing_reports(),
        };
        let others = self.members().into_iter().filter(|(id, _)| *id != self.node);
        let calls = others.map(|(id, peer)| {
            let mut client = self.client(id, &peer.address);
            let request = request.clone();
            async move {
                let sent = self.env.boot_time();
                let response = tokio::time::timeout(HELLO_TIMEOUT, client.hello(request)).await;
                // Any response from the peer counts, even an error status. A transport error does not.
                let responded = response
                    .as_ref()
                    .is_ok_and(|response| !response.as_ref().is_err_and(|rpc_error| rpc_error.source().is_some()));
                let outcome = if responded { CallOutcome::Responded } else { CallOutcome::Missed };
                self.reachability.record_call(id, sent, outcome);
                let response = match response {
                    Ok(Ok(response)) => response,
                    Ok(Err(status)) if crate::net::is_removed_status(&status) => {
                        if !self.freshness.is_removed() {
                            tracing::error!(
                                target: LOG_TARGET,
                                told_by = id,
                                "this node was removed from the cluster and no longer serves requests"
                            );
                        }
                        self.freshness.mark_removed();
                        return;
                    }
                    Ok(Err(status)) if crate::net::is_data_lost_status(&status) => {
                        let reason = format!("node {id} reports: {}", status.message());
                        self.shared.database.fatal_errors.report(FatalError::DataLost(reason));
                        return;
                    }
                    _ => return,
                };
                let response = response.into_inner();
                let now = self.env.boot_time();
                self.clock_offsets.record(id, response.wall_ms, now.saturating_sub(sent));
                let info =
                    PeerHello::new(now, response.disk, response.supported_level, &response.version, &response.address);
                self.receive_reports(id, info.disk, response.reports);
                self.peers.record(id, info);
            }
        });
        futures::future::join_all(calls).await;
    }
}
