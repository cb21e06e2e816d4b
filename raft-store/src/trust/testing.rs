//! Fixtures for the tests of this module.

use aws_lc_rs::rand;
use raft_store_core::{NodeId, Timestamp};

use super::ca::{CertificateRequest, ClusterCa, NODE_LIFETIME_MS};
use super::{ClusterId, NodeIdentity, NodeKey, PeerIdentity};

/// 2026-11-18.
pub(super) const NOW: Timestamp = Timestamp(1_795_000_000_000);

pub(super) fn fill(bytes: &mut [u8]) {
    rand::fill(bytes).unwrap();
}

pub(super) fn cluster(number: u8) -> ClusterId {
    ClusterId::generate(&|bytes| bytes.fill(number))
}

pub(super) fn ca(cluster_number: u8) -> ClusterCa {
    ClusterCa::generate(cluster(cluster_number), NOW, [cluster_number; 16]).unwrap()
}

/// Creates a node identity whose certificate was issued by `ca` at `now` for cluster `cluster_number`.
pub(super) fn node(ca: &ClusterCa, cluster_number: u8, node: u64, now: Timestamp) -> NodeIdentity {
    let key = NodeKey::generate().unwrap();
    let mut serial = [0; 16];
    fill(&mut serial);
    let certificate = ca
        .issue(&CertificateRequest {
            csr: &key.create_csr().unwrap(),
            node: PeerIdentity { cluster: cluster(cluster_number), node: NodeId(node) },
            address: &"127.0.0.1:7000".parse().unwrap(),
            now,
            serial,
            lifetime_ms: NODE_LIFETIME_MS,
        })
        .unwrap();
    NodeIdentity::new(key, vec![certificate, ca.certificate().clone()]).unwrap()
}
