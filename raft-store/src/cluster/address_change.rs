//! Handles a change of a member's peer address (docs/internals/adr/0038). The other members would keep calling the old
//! address, so the member announces the new one to any member it can reach. That member checks that the new address
//! responds before the cluster records it.

use std::time::Duration;

use raft_store_core::{StoreRequest, TxDecision};
use tonic::Status;

use super::{Cluster, nodes};
use crate::proto;
use crate::trust::PeerAddress;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::cluster::moved";

/// How long another member may take to call this node's new address and record it.
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(7);

impl Cluster {
    /// Returns this node's configured peer address.
    pub(crate) fn own_address(&self) -> Option<&PeerAddress> {
        Some(&self.credentials.as_ref()?.renewer.address)
    }

    /// Returns this node's configured address and the one that the cluster has recorded, if they differ.
    fn find_address_change(&self) -> Option<(PeerAddress, String)> {
        let advertised = self.own_address()?.clone();
        let (_, recorded) = self.members().into_iter().find(|(id, _)| *id == self.node)?;
        (recorded.address.parse().as_ref() != Ok(&advertised)).then_some((advertised, recorded.address))
    }

    /// Records new addresses that other members have announced to this node, which may be the only one they can reach.
    pub(crate) async fn record_announced_addresses(&self) {
        for (id, peer) in self.members().into_iter().filter(|(id, _)| *id != self.node) {
            let Some(peer_info) = self.peers.get_recent(id, self.env.boot_time()) else { continue };
            if !peer_info.address.is_empty()
                && peer_info.address != peer.address
                && let Err(status) = self.handle_address_change(id, &peer_info.address).await
            {
                self.warn_once(format!("node {id} is still contacted at {}: {}", peer.address, status.message()));
            }
        }
    }

    /// Announces this node's address to another member, if the cluster has recorded a different one.
    pub(crate) async fn announce_address(&self) {
        let Some((advertised, recorded)) = self.find_address_change() else { return };
        self.warn_once(format!(
            "this node is at {advertised}, but the cluster has recorded {recorded}: announcing the new address"
        ));
        let request = proto::AddressChangeRequest { address: advertised.to_string() };
        let mut others = self.members();
        others.retain(|(id, _)| *id != self.node);
        if others.is_empty() {
            // Joining nodes are given this address.
            self.record_own_address(&advertised).await;
        }
        for (id, peer) in others {
            let mut client = self.client(id, &peer.address);
            match tokio::time::timeout(ANNOUNCE_TIMEOUT, client.moved(request.clone())).await {
                Ok(Ok(_)) => {
                    // If this node is the leader, the notified member cannot reach it to record the address.
                    self.record_own_address(&advertised).await;
                    return;
                }
                Ok(Err(status)) if status.code() == tonic::Code::FailedPrecondition => {
                    self.warn_once(format!(
                        "this node keeps its old peer address in the cluster: {}",
                        status.message()
                    ));
                }
                _ => {}
            }
        }
    }

    /// Records this node's own address, if it is the leader.
    async fn record_own_address(&self, advertised: &PeerAddress) {
        if self.raft.as_leader().is_ok()
            && let Err(status) = self.store_address(self.node, advertised).await
        {
            tracing::warn!(target: LOG_TARGET, error = status.message(), "failed to record this node's new peer address");
        }
    }

    /// Logs each message only once, not every second.
    fn warn_once(&self, text: String) {
        let mut logged = self.logged_messages.lock();
        if !logged.contains(&text) {
            tracing::warn!(target: LOG_TARGET, "{text}");
            logged.insert(text);
        }
    }

    /// Records a member's new address, once this node has reached the member there. A leader records its own address
    /// itself.
    pub(crate) async fn handle_address_change(&self, node: u64, address: &str) -> Result<(), Status> {
        let malformed = |_| Status::invalid_argument("the peer address is not host:port");
        let address: PeerAddress = address.parse().map_err(malformed)?;
        if !self.channels.probe_address(node, &address.to_string()).await {
            let reason = format!("node {} cannot reach node {node} at {address} (peer.advertise)", self.node);
            return Err(Status::failed_precondition(reason));
        }
        let is_leader = self.remote_leader().is_some_and(|(leader, _)| leader == node);
        if is_leader { Ok(()) } else { self.store_address(node, &address).await }
    }

    /// Writes a member's address into its node record. The leader then changes Raft's membership accordingly.
    async fn store_address(&self, node: u64, address: &PeerAddress) -> Result<(), Status> {
        let request = StoreRequest::new("address");
        let written = self.internal_store.transact(&request, |tx| {
            let changed = nodes::set_address(tx, node, &address.to_string())?;
            Ok(if changed { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        written.await.map(drop).map_err(|error| Status::unavailable(error.to_string()))
    }
}
