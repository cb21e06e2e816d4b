//! Converts an existing state into that of a new cluster: runs the final steps and builds the metadata with which the
//! new log starts.

use openraft::vote::RaftLeaderId;
use prost::Message;
use raft_store_core::apply::{Overlay, Verdict, apply};
use raft_store_core::kv::{Batch, Write};
use raft_store_core::{Abort, AttemptId, Keyspace, NodeId, ReadKv, Revision, Timestamp, Tx, View, layout, wire};

use super::RecoverError;
use super::tail::Tail;
use crate::convert::{log_id_to, membership_from, stored_membership_to, vote_to};
use crate::env::SharedEnv;
use crate::machine::Progress;
use crate::node::{self, Options};
use crate::proto;
use crate::trust::{ClusterCa, ClusterId, KeyringSealer, NodeIdentity, NodeKey, PeerIdentity, ca};
use crate::types::{LeaderId, LogId, StoredMembership, Vote};

/// How far a step's deadline is ahead of its timestamp. Steps are applied immediately.
const DEADLINE_MS: u64 = 10_000;

pub(super) fn state(error: impl std::fmt::Display) -> RecoverError {
    RecoverError::State(error.to_string())
}

/// The only node of the new cluster.
#[derive(Clone, Copy)]
pub(super) struct Founder<'a> {
    pub(super) env: &'a SharedEnv,
    pub(super) options: &'a Options,
    pub(super) sealer: &'a KeyringSealer,
    pub(super) node: u64,
}

/// Builds the state of the new cluster.
pub(super) struct NewCluster<'a> {
    pub(super) founder: Founder<'a>,
    pub(super) tail: Tail<'a>,
    pub(super) progress: Progress,
    /// The log index of the next step.
    pub(super) next: u64,
}

/// The writes that hand the state and its log over to the new cluster.
pub(super) struct Begun {
    pub(super) state: Batch,
    /// The metadata records stored next to the log. `None` deletes the record.
    pub(super) meta: [(&'static str, Option<Vec<u8>>); 4],
}

impl<'a> NewCluster<'a> {
    pub(super) fn on(founder: Founder<'a>, state: &'a dyn ReadKv, progress: Progress, next: u64) -> Self {
        Self { founder, tail: Tail::new(state), progress, next }
    }

    pub(super) fn apply(&mut self, index: u64, entry: &wire::Entry) -> Result<Verdict, RecoverError> {
        let mut overlay = Overlay::new(&self.tail);
        let Progress { outcomes, position, .. } = &mut self.progress;
        let applied = apply(&mut overlay, outcomes, position, Revision(index), entry).map_err(state)?;
        overlay.push(position.write());
        let batch = overlay.into_batch();
        self.tail.add(batch);
        Ok(applied.verdict)
    }

    pub(super) fn view(&self) -> Result<View<'_>, Abort> {
        View::open(&self.tail, self.founder.sealer, self.progress.position.clock)
    }

    /// Runs and applies one transaction of the new cluster.
    pub(super) fn step(&mut self, f: &dyn Fn(&mut Tx<'_>) -> Result<(), Abort>) -> Result<(), RecoverError> {
        let Founder { env, sealer, node, .. } = self.founder;
        let wall = u64::try_from(env.wall_ms()).unwrap_or_default();
        let stamp = self.progress.position.clock.max(Timestamp(wall));
        let entry = {
            let mut tx = Tx::new(View::open(&self.tail, sealer, stamp)?);
            f(&mut tx)?;
            let entry = tx.finish(AttemptId(env.random_id()), stamp.plus_ms(DEADLINE_MS))?;
            wire::Entry { stamp_ms: stamp.0, origin: node, ..entry }
        };
        match self.apply(self.next, &entry)? {
            Verdict::Committed => {
                self.next += 1;
                Ok(())
            }
            other => Err(state(format_args!("a recovery step was not applied: {other:?}"))),
        }
    }

    /// Finishes the new cluster and returns its writes. `term` must be higher than every term of the old log.
    pub(super) fn end(mut self, cluster: ClusterId, term: u64) -> Result<Begun, RecoverError> {
        let Founder { options, node, .. } = self.founder;
        let leader = LeaderId::new(term, node);
        let last = LogId::new(leader, self.next - 1);
        let alone = proto::Membership {
            configs: vec![proto::VoterSet { voters: vec![node] }],
            nodes: vec![proto::Member { id: node, address: options.peer_advertise.clone() }],
        };
        let membership = stored_membership_to(&StoredMembership::new(Some(last), membership_from(alone)?));
        let meta = |name: &str, bytes: Vec<u8>| Write::Set(Keyspace::State, layout::meta_key(name), Some(bytes));
        let writes =
            vec![meta("membership", membership.encode_to_vec()), meta("log_id", log_id_to(&last).encode_to_vec())];
        self.tail.add(Batch { writes });
        let vote = vote_to(&Vote { leader_id: leader, committed: true });
        let meta = [
            ("vote", Some(vote.encode_to_vec())),
            ("purged", Some(log_id_to(&last).encode_to_vec())),
            // Versions up to 0.2 stored this record.
            ("committed", None),
            ("owner", Some(node::owner(node, cluster))),
        ];
        Ok(Begun { state: self.tail.into_batch(), meta })
    }
}

/// The new cluster's ID and CA, and the identity of its first node.
pub(super) struct Anew {
    pub(super) id: ClusterId,
    pub(super) authority: ClusterCa,
    pub(super) identity: NodeIdentity,
}

impl Anew {
    pub(super) fn of(env: &SharedEnv, options: &Options, node: u64) -> Result<Self, RecoverError> {
        let now = Timestamp(u64::try_from(env.wall_ms()).unwrap_or_default());
        let id = ClusterId::generate(&|buffer| env.fill_random(buffer));
        let authority = ClusterCa::generate(id, now, env.random_id()).map_err(state)?;
        let key = NodeKey::generate().map_err(state)?;
        let certificate = authority
            .issue(&ca::CertificateRequest {
                csr: &key.request().map_err(state)?,
                node: PeerIdentity { cluster: id, node: NodeId(node) },
                address: &node::address(options)?,
                now,
                serial: env.random_id(),
                lifetime_ms: options.certificate_life_ms(),
            })
            .map_err(state)?;
        let identity = NodeIdentity::new(key, vec![certificate, authority.certificate().clone()]).map_err(state)?;
        Ok(Self { id, authority, identity })
    }
}
