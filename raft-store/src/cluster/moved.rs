//! Handles a change of a member's peer address (docs/adr/0038). The other members would keep calling the old address,
//! so the member announces the new one to any member it can reach. That member checks that the new address responds
//! before the cluster records it.

use std::time::Duration;

use raft_store_core::{Request, TxDecision};
use tonic::Status;

use super::{Cluster, nodes};
use crate::proto;
use crate::trust::PeerAddress;

/// How long another member may take to call this node's new address and record it.
const ANSWERS: Duration = Duration::from_secs(7);

impl Cluster {
    /// Returns this node's configured peer address.
    pub(crate) fn own_address(&self) -> Option<&PeerAddress> {
        Some(&self.credentials.as_ref()?.renewal.address)
    }

    /// Returns this node's configured address and the one that the cluster has recorded, if they differ.
    fn moved(&self) -> Option<(PeerAddress, String)> {
        let own = self.own_address()?.clone();
        let (_, known) = self.members().into_iter().find(|(id, _)| *id == self.node)?;
        (known.address.parse().as_ref() != Ok(&own)).then_some((own, known.address))
    }

    /// Records new addresses that other members have announced to this node, which may be the only one they can reach.
    pub(crate) async fn note_addresses(&self) {
        for (id, peer) in self.members().into_iter().filter(|(id, _)| *id != self.node) {
            let Some(heard) = self.peers.lately(id, self.env.boot()) else { continue };
            if !heard.address.is_empty()
                && heard.address != peer.address
                && let Err(status) = self.hear_address(id, &heard.address).await
            {
                self.say(format!("node {id} is still contacted at {}: {}", peer.address, status.message()));
            }
        }
    }

    /// Announces this node's address to another member, if the cluster has recorded a different one.
    pub(crate) async fn tell_address(&self) {
        let Some((own, known)) = self.moved() else { return };
        self.say(format!("this node is at {own}, but the cluster has recorded {known}: announcing the new address"));
        let request = proto::MovedRequest { address: own.to_string() };
        let mut others = self.members();
        others.retain(|(id, _)| *id != self.node);
        if others.is_empty() {
            // Joining nodes are given this address.
            self.record_own_address(&own).await;
        }
        for (id, peer) in others {
            let mut client = self.client(id, &peer.address);
            match tokio::time::timeout(ANSWERS, client.moved(request.clone())).await {
                Ok(Ok(_)) => {
                    // If this node is the leader, the notified member cannot reach it to record the address.
                    self.record_own_address(&own).await;
                    return;
                }
                Ok(Err(status)) if status.code() == tonic::Code::FailedPrecondition => {
                    self.say(format!("this node keeps its old peer address in the cluster: {}", status.message()));
                }
                _ => {}
            }
        }
    }

    /// Records this node's own address, if it is the leader.
    async fn record_own_address(&self, own: &PeerAddress) {
        if self.raft.as_leader().is_ok()
            && let Err(status) = self.take_address(self.node, own).await
        {
            tracing::warn!(error = status.message(), "failed to record this node's new peer address");
        }
    }

    /// Logs each message only once, not every second.
    fn say(&self, text: String) {
        let mut said = self.said.lock();
        if !said.contains(&text) {
            tracing::warn!("{text}");
            said.insert(text);
        }
    }

    /// Records a member's new address, once this node has reached the member there. A leader records its own address
    /// itself.
    pub(crate) async fn hear_address(&self, node: u64, address: &str) -> Result<(), Status> {
        let malformed = |_| Status::invalid_argument("the peer address is not host:port");
        let address: PeerAddress = address.parse().map_err(malformed)?;
        if !self.channels.finds(node, &address.to_string()).await {
            let why = format!("node {} cannot reach node {node} at {address} (peer.advertise)", self.node);
            return Err(Status::failed_precondition(why));
        }
        let leads = self.other_leader().is_some_and(|(leader, _)| leader == node);
        if leads { Ok(()) } else { self.take_address(node, &address).await }
    }

    /// Writes a member's address into its node record. The leader then changes Raft's membership accordingly.
    async fn take_address(&self, node: u64, address: &PeerAddress) -> Result<(), Status> {
        let request = Request::new("address");
        let written = self.inside.transact(&request, |tx| {
            let news = nodes::set_address(tx, node, &address.to_string())?;
            Ok(if news { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        written.await.map(drop).map_err(|error| Status::unavailable(error.to_string()))
    }
}
