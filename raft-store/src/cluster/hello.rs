//! The hello exchange, in which members share their clocks, versions and log progress once a second.

use std::error::Error as _;
use std::time::Duration;

use raft_store_core::ClusterLevel;

use super::Cluster;
use super::peer_status::PeerHello;
use super::reachability::CallOutcome;
use crate::convert::log_id_to_proto;
use crate::fatal_error::FatalError;
use crate::net::Timeouts;
use crate::proto;
use crate::types::PeerNode;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::cluster::peers";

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
            address: self.own_address().map_or_default(ToString::to_string),
            reports: self.outgoing_reports(),
        }
    }

    /// Sends a hello to all other members. It waits no longer for a learner than for a voter, so that a read replica
    /// that is down delays a membership change no more than a voter would.
    pub(crate) async fn broadcast_hello(&self) {
        self.exchange_hellos(self.members(), |_| Timeouts::VOTER.call).await;
    }

    /// Sends a hello to the other voters.
    pub(crate) async fn greet_voters(&self) {
        let voters = self.voters();
        let mut members = self.members();
        members.retain(|(id, _)| voters.contains(id));
        self.greet(members).await;
    }

    /// Returns the other members that have no vote.
    pub(crate) fn other_learners(&self) -> Vec<(u64, PeerNode)> {
        let voters = self.voters();
        let mut members = self.members();
        members.retain(|(id, _)| *id != self.node && !voters.contains(id));
        members
    }

    /// Sends a hello to these members, each with the timeout of its link.
    pub(crate) async fn greet(&self, members: Vec<(u64, PeerNode)>) {
        self.exchange_hellos(members, |id| self.channels.timeouts.for_peer(id).call).await;
    }

    /// Sends a hello to these members concurrently, except to this node.
    async fn exchange_hellos(&self, members: Vec<(u64, PeerNode)>, timeout_for: impl Fn(u64) -> Duration) {
        let last = self.last_stored_log_id();
        let request = proto::HelloRequest {
            cluster_id: self.id_text.clone(),
            node: self.node,
            last: last.as_ref().map(log_id_to_proto),
            supported_level: ClusterLevel::SUPPORTED.0,
            version: self.version.clone(),
            applied: self.shared.applied_index().0,
            disk: self.disk_monitor.usage().space as u32,
            address: self.own_address().map_or_default(ToString::to_string),
            reports: self.outgoing_reports(),
        };
        let others = members.into_iter().filter(|(id, _)| *id != self.node);
        let calls = others.map(|(id, peer)| {
            let mut client = self.client(id, &peer.address);
            let request = request.clone();
            let timeout = timeout_for(id);
            async move {
                let sent = self.env.boot_time();
                let response = tokio::time::timeout(timeout, client.hello(request)).await;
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
