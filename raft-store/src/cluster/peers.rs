//! The hello exchange, in which members share their clocks, versions and log progress once a second.

use std::error::Error as _;
use std::time::Duration;

use raft_store_core::Level;

use super::Cluster;
use super::peer_status::Heard;
use crate::convert::log_id_to;
use crate::fault::Fault;
use crate::proto;

/// How long to wait for a peer's response.
const HELLO_WAIT: Duration = Duration::from_millis(800);

impl Cluster {
    /// Returns whether a member was heard from recently. Always true for this node.
    pub(crate) fn alive(&self, node: u64) -> bool {
        node == self.node || self.peers.lately(node, self.env.boot()).is_some()
    }

    /// Sends a hello to all members and returns those that respond now, including this node. [`alive`](Self::alive)
    /// also counts a member that failed a few seconds ago.
    pub(crate) async fn responding(&self) -> Vec<u64> {
        let start = self.env.boot();
        self.greet().await;
        let members = self.members().into_iter().map(|(id, _)| id);
        members.filter(|id| *id == self.node || self.peers.since(*id, start).is_some()).collect()
    }

    /// Handles a peer's hello.
    pub(crate) fn hello(&self, from: &proto::HelloRequest) -> proto::HelloResponse {
        let heard = Heard::new(self.env.boot(), from.disk, from.supported_level, &from.version, &from.address);
        self.take_reports(from.node, heard.disk, from.reports.clone());
        self.peers.note(from.node, heard);
        let last = self.last_held();
        proto::HelloResponse {
            wall_ms: self.env.wall_ms(),
            last: last.as_ref().map(log_id_to),
            supported_level: Level::SUPPORTED.0,
            version: self.version.clone(),
            applied: self.shared.applied_index().0,
            disk: self.space.seen().space as u32,
            address: self.own_address().map(ToString::to_string).unwrap_or_default(),
            reports: self.told_reports(),
        }
    }

    /// Sends a hello to all other members concurrently.
    pub(crate) async fn greet(&self) {
        let last = self.last_held();
        let request = proto::HelloRequest {
            cluster_id: self.id_text.clone(),
            node: self.node,
            last: last.as_ref().map(log_id_to),
            supported_level: Level::SUPPORTED.0,
            version: self.version.clone(),
            applied: self.shared.applied_index().0,
            disk: self.space.seen().space as u32,
            address: self.own_address().map(ToString::to_string).unwrap_or_default(),
            reports: self.told_reports(),
        };
        let others = self.members().into_iter().filter(|(id, _)| *id != self.node);
        let calls = others.map(|(id, peer)| {
            let mut client = self.client(id, &peer.address);
            let request = request.clone();
            async move {
                let sent = self.env.boot();
                let answer = tokio::time::timeout(HELLO_WAIT, client.hello(request)).await;
                // Any response from the peer counts, even an error status. A transport error does not.
                let answered =
                    answer.as_ref().is_ok_and(|answer| !answer.as_ref().is_err_and(|it| it.source().is_some()));
                self.reach.called(id, sent, answered);
                let answer = match answer {
                    Ok(Ok(answer)) => answer,
                    Ok(Err(status)) if crate::net::says_removed(&status) => {
                        if !self.freshness.has_ended() {
                            tracing::error!(told_by = id, "this node was removed from the cluster and no longer serves requests");
                        }
                        self.freshness.end();
                        return;
                    }
                    Ok(Err(status)) if crate::net::says_behind(&status) => {
                        let why = format!("node {id} reports: {}", status.message());
                        self.shared.database.faults.report(Fault::Behind(why));
                        return;
                    }
                    _ => return,
                };
                let answer = answer.into_inner();
                let now = self.env.boot();
                self.offsets.heard(id, answer.wall_ms, now.saturating_sub(sent));
                let heard = Heard::new(now, answer.disk, answer.supported_level, &answer.version, &answer.address);
                self.take_reports(id, heard.disk, answer.reports);
                self.peers.note(id, heard);
            }
        });
        futures::future::join_all(calls).await;
    }
}
