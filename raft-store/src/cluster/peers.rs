//! What members tell each other once a second: clocks, versions, how far they are.

use std::error::Error as _;
use std::time::Duration;

use raft_store_core::Level;

use super::Cluster;
use super::peer_status::Heard;
use crate::convert::log_id_to;
use crate::fault::Fault;
use crate::proto;

/// A peer's answer takes no longer.
const HELLO_WAIT: Duration = Duration::from_millis(800);

impl Cluster {
    /// Whether a member was heard lately. This node itself always is.
    pub(crate) fn alive(&self, node: u64) -> bool {
        node == self.node || self.peers.lately(node, self.env.boot()).is_some()
    }

    /// Greets the members, and returns those that respond now, including this node. [`alive`](Self::alive) also counts one
    /// that failed a few seconds ago.
    pub(crate) async fn responding(&self) -> Vec<u64> {
        let start = self.env.boot();
        self.greet().await;
        let members = self.members().into_iter().map(|(id, _)| id);
        members.filter(|id| *id == self.node || self.peers.since(*id, start).is_some()).collect()
    }

    /// Answers a peer's hello.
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

    /// Says hello to every other member at once.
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
                // Any word of its own will do.
                let answered =
                    answer.as_ref().is_ok_and(|answer| !answer.as_ref().is_err_and(|it| it.source().is_some()));
                self.reach.called(id, sent, answered);
                let answer = match answer {
                    Ok(Ok(answer)) => answer,
                    Ok(Err(status)) if crate::net::says_removed(&status) => {
                        if !self.freshness.has_ended() {
                            tracing::error!(told_by = id, "this node was removed from the cluster; it serves no more");
                        }
                        self.freshness.end();
                        return;
                    }
                    Ok(Err(status)) if crate::net::says_behind(&status) => {
                        let why = format!("node {id} says: {}", status.message());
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
