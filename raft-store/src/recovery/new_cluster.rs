//! Converts an existing state into that of a new cluster: runs the final steps and builds the metadata with which the
//! new log starts.

use openraft::vote::RaftLeaderId;
use prost::Message;
use raft_store_core::apply::{ApplyVerdict, Overlay, apply};
use raft_store_core::kv::{Batch, WriteOp};
use raft_store_core::{AbortError, AttemptId, Keyspace, NodeId, ReadKv, Revision, Timestamp, Tx, View, layout, wire};

use super::RecoveryError;
use super::write_overlay::WriteOverlay;
use crate::convert::{log_id_to_proto, membership_from_proto, stored_membership_to_proto, vote_to_proto};
use crate::env::SharedEnv;
use crate::machine::ApplyProgress;
use crate::node::{self, NodeOptions};
use crate::proto;
use crate::trust::{ClusterCa, ClusterId, KeyringSealer, NodeIdentity, NodeKey, PeerIdentity, ca};
use crate::types::{LeaderId, LogId, StoredMembership, Vote};

/// How far a step's deadline is ahead of its timestamp. Steps are applied immediately.
const DEADLINE_MS: u64 = 10_000;

pub(super) fn state_error(error: impl std::fmt::Display) -> RecoveryError {
    RecoveryError::State(error.to_string())
}

/// The only node of the new cluster.
#[derive(Clone, Copy)]
pub(super) struct FoundingNode<'a> {
    pub(super) env: &'a SharedEnv,
    pub(super) options: &'a NodeOptions,
    pub(super) sealer: &'a KeyringSealer,
    pub(super) node: u64,
}

/// Builds the state of the new cluster.
pub(super) struct NewClusterBuilder<'a> {
    pub(super) founder: FoundingNode<'a>,
    pub(super) overlay: WriteOverlay<'a>,
    pub(super) progress: ApplyProgress,
    /// The log index of the next step.
    pub(super) next_index: u64,
}

/// The writes that hand the state and its log over to the new cluster.
pub(super) struct NewClusterWrites {
    pub(super) state: Batch,
    /// The metadata records stored next to the log. `None` deletes the record.
    pub(super) meta: [(&'static str, Option<Vec<u8>>); 4],
}

impl<'a> NewClusterBuilder<'a> {
    pub(super) fn new(
        founder: FoundingNode<'a>,
        state: &'a dyn ReadKv,
        progress: ApplyProgress,
        next_index: u64,
    ) -> Self {
        Self { founder, overlay: WriteOverlay::new(state), progress, next_index }
    }

    pub(super) fn apply(&mut self, index: u64, entry: &wire::TxEntry) -> Result<ApplyVerdict, RecoveryError> {
        let mut overlay = Overlay::new(&self.overlay);
        let ApplyProgress { outcomes, position, .. } = &mut self.progress;
        let applied = apply(&mut overlay, outcomes, position, Revision(index), entry).map_err(state_error)?;
        overlay.push(position.to_write_op());
        let batch = overlay.into_batch();
        self.overlay.add(batch);
        Ok(applied.verdict)
    }

    pub(super) fn view(&self) -> Result<View<'_>, AbortError> {
        View::open(&self.overlay, self.founder.sealer, self.progress.position.clock)
    }

    /// Runs and applies one transaction of the new cluster.
    pub(super) fn run_step(&mut self, f: &dyn Fn(&mut Tx<'_>) -> Result<(), AbortError>) -> Result<(), RecoveryError> {
        let FoundingNode { env, sealer, node, .. } = self.founder;
        let wall_ms = u64::try_from(env.wall_ms()).unwrap_or_default();
        let timestamp = self.progress.position.clock.max(Timestamp(wall_ms));
        let entry = {
            let mut tx = Tx::new(View::open(&self.overlay, sealer, timestamp)?);
            f(&mut tx)?;
            let entry = tx.finish(AttemptId(env.random_id()), timestamp.plus_ms(DEADLINE_MS))?;
            wire::TxEntry { timestamp_ms: timestamp.0, origin: node, ..entry }
        };
        match self.apply(self.next_index, &entry)? {
            ApplyVerdict::Committed => {
                self.next_index += 1;
                Ok(())
            }
            other => Err(state_error(format_args!("a recovery step was not applied: {other:?}"))),
        }
    }

    /// Finishes the new cluster and returns its writes. `term` must be higher than every term of the old log.
    pub(super) fn finish(mut self, cluster: ClusterId, term: u64) -> Result<NewClusterWrites, RecoveryError> {
        let FoundingNode { options, node, .. } = self.founder;
        let leader = LeaderId::new(term, node);
        let last = LogId::new(leader, self.next_index - 1);
        let single_voter = proto::Membership {
            configs: vec![proto::VoterSet { voters: vec![node] }],
            nodes: vec![proto::Member { id: node, address: options.peer_advertise.clone() }],
        };
        let membership =
            stored_membership_to_proto(&StoredMembership::new(Some(last), membership_from_proto(single_voter)?));
        let set_meta = |name: &str, bytes: Vec<u8>| WriteOp::Set(Keyspace::State, layout::meta_key(name), Some(bytes));
        let writes = vec![
            set_meta("membership", membership.encode_to_vec()),
            set_meta("log_id", log_id_to_proto(&last).encode_to_vec()),
        ];
        self.overlay.add(Batch { writes });
        let vote = vote_to_proto(&Vote { leader_id: leader, committed: true });
        let meta = [
            ("vote", Some(vote.encode_to_vec())),
            ("purged", Some(log_id_to_proto(&last).encode_to_vec())),
            // Versions up to 0.2 stored this record.
            ("committed", None),
            ("owner", Some(node::encode_owner(node, cluster))),
        ];
        Ok(NewClusterWrites { state: self.overlay.into_batch(), meta })
    }
}

/// The new cluster's ID and CA, and the identity of its first node.
pub(super) struct NewClusterCredentials {
    pub(super) id: ClusterId,
    pub(super) ca: ClusterCa,
    pub(super) identity: NodeIdentity,
}

impl NewClusterCredentials {
    pub(super) fn generate(env: &SharedEnv, options: &NodeOptions, node: u64) -> Result<Self, RecoveryError> {
        let now = Timestamp(u64::try_from(env.wall_ms()).unwrap_or_default());
        let id = ClusterId::generate(&|buffer| env.fill_random(buffer));
        let cluster_ca = ClusterCa::generate(id, now, env.random_id()).map_err(state_error)?;
        let key = NodeKey::generate().map_err(state_error)?;
        let certificate = cluster_ca
            .issue(&ca::CertificateRequest {
                csr: &key.create_csr().map_err(state_error)?,
                node: PeerIdentity { cluster: id, node: NodeId(node) },
                address: &node::parse_advertised_address(options)?,
                now,
                serial: env.random_id(),
                lifetime_ms: options.certificate_lifetime_ms(),
            })
            .map_err(state_error)?;
        let identity =
            NodeIdentity::new(key, vec![certificate, cluster_ca.certificate().clone()]).map_err(state_error)?;
        Ok(Self { id, ca: cluster_ca, identity })
    }
}
