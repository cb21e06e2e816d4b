//! The leader's proposer: a single task that validates, timestamps and proposes transactions in order
//! (docs/internals/store.md, rules 7, 9 and 21).

use openraft::async_runtime::WatchReceiver;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use openraft::errors::ClientWriteError;
use prost::Message;
use raft_store_core::apply::find_early_conflict;
use raft_store_core::limits::{MAX_DEADLINE_MS, MAX_ENTRY_BYTES};
use raft_store_core::validate_entry::{MalformedEntryError, validate_entry};
use raft_store_core::{ClusterLevel, Mutant, TableId, Timestamp, wire};
use tokio::sync::mpsc;

use super::clock_offsets::ClockOffsets;
use super::disk_admission::DiskAdmission;
use crate::machine::{Raft, SharedState};
use crate::proto::{self, RejectionKind};
use crate::types::{CallbackResponder, LeaderId, Proposal};

/// Maximum number of proposals queued for the proposer. Further ones wait at their origins.
const QUEUE_SIZE: usize = 1024;
/// Maximum number of proposals timestamped in one batch.
const MAX_BATCH_PROPOSALS: usize = 256;
/// How long a new leader waits for the entries of earlier leaders to be applied, before it assigns timestamps.
const INHERITED_ENTRIES_TIMEOUT: Duration = Duration::from_secs(2);

/// A proposal received by the leader.
pub(crate) struct IncomingProposal {
    pub(crate) entry: wire::TxEntry,
    /// The encoded length of the entry, in bytes.
    pub(crate) encoded_len: usize,
    /// Whether an earlier send of this attempt may have been appended.
    pub(crate) is_resend: bool,
    /// The node that sent the proposal, according to its certificate.
    pub(crate) origin: u64,
    pub(crate) rejections: mpsc::Sender<ProposalRejection>,
}

/// The rejection of a send that was not appended, or whose entry was discarded.
#[derive(Clone, Debug)]
pub(crate) struct ProposalRejection {
    pub(crate) attempt: Vec<u8>,
    pub(crate) kind: RejectionKind,
    pub(crate) timestamp: Timestamp,
}

impl ProposalRejection {
    pub(crate) fn into_message(self) -> proto::Rejection {
        proto::Rejection { attempt: self.attempt, kind: self.kind as i32, stamp_ms: self.timestamp.0 }
    }

    pub(crate) fn from_message(message: proto::Rejection) -> Self {
        let kind = RejectionKind::try_from(message.kind).unwrap_or(RejectionKind::RefusalUnknown);
        Self { attempt: message.attempt, kind, timestamp: Timestamp(message.stamp_ms) }
    }
}

/// A handle to the proposer's queue.
#[derive(Clone)]
pub(crate) struct Proposer {
    queue: mpsc::Sender<IncomingProposal>,
    paused: Arc<AtomicBool>,
    newer_version_origin: Arc<AtomicU64>,
}

/// While this guard is held, the proposer appends nothing.
pub(crate) struct PauseGuard(Arc<AtomicBool>);

impl Drop for PauseGuard {
    fn drop(&mut self) {
        self.0.store(false, Ordering::SeqCst);
    }
}

impl Proposer {
    /// Starts the proposer task.
    pub(crate) fn start(
        raft: Raft,
        shared: Arc<SharedState>,
        clock_offsets: Arc<ClockOffsets>,
        node: u64,
        tables: BTreeSet<TableId>,
        disk_admission: DiskAdmission,
    ) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE_SIZE);
        let paused = Arc::new(AtomicBool::new(false));
        let newer_version_origin = Arc::new(AtomicU64::new(0));
        let task = ProposerTask {
            raft,
            shared,
            clock_offsets,
            node,
            tables,
            disk_admission,
            paused: Arc::clone(&paused),
            newer_version_origin: Arc::clone(&newer_version_origin),
            ready_leader: None,
            last_timestamp: Timestamp(0),
        };
        tokio::spawn(task.run(receiver));
        Self { queue: sender, paused, newer_version_origin }
    }

    /// Queues a proposal, waiting while the queue is full.
    pub(crate) async fn submit(&self, incoming: IncomingProposal) {
        drop(self.queue.send(incoming).await);
    }

    /// Returns and clears the last node whose proposal was rejected because it writes to a table that this version does
    /// not know.
    pub(crate) fn take_newer_origin(&self) -> Option<u64> {
        Some(self.newer_version_origin.swap(0, Ordering::SeqCst)).filter(|node| *node != 0)
    }

    /// Rejects new proposals while the returned guard is held. Their origins retry them.
    pub(crate) fn pause(&self) -> PauseGuard {
        self.paused.store(true, Ordering::SeqCst);
        PauseGuard(Arc::clone(&self.paused))
    }
}

struct ProposerTask {
    raft: Raft,
    shared: Arc<SharedState>,
    clock_offsets: Arc<ClockOffsets>,
    node: u64,
    /// All tables that this binary knows.
    tables: BTreeSet<TableId>,
    disk_admission: DiskAdmission,
    /// Set while leadership is being transferred.
    paused: Arc<AtomicBool>,
    /// See [`Proposer::take_newer_origin`]. Zero means none.
    newer_version_origin: Arc<AtomicU64>,
    /// The leadership of this node for which all entries of earlier leaders have been applied.
    ready_leader: Option<LeaderId>,
    last_timestamp: Timestamp,
}

/// A validated and timestamped proposal that is ready to be appended.
struct StampedProposal {
    bytes: Vec<u8>,
    attempt: Vec<u8>,
    rejections: mpsc::Sender<ProposalRejection>,
    timestamp: Timestamp,
}

impl StampedProposal {
    fn reject(self, kind: RejectionKind) {
        drop(self.rejections.try_send(ProposalRejection { attempt: self.attempt, kind, timestamp: self.timestamp }));
    }
}

impl ProposerTask {
    async fn run(mut self, mut queue: mpsc::Receiver<IncomingProposal>) {
        let mut batch = Vec::with_capacity(MAX_BATCH_PROPOSALS);
        while queue.recv_many(&mut batch, MAX_BATCH_PROPOSALS).await > 0 {
            let leader = self.wait_for_leadership().await;
            let voters: Vec<u64> = self.raft.voter_ids().collect();
            let level = self.shared.level();
            let Some(leader) = leader else {
                batch.drain(..).for_each(|incoming| self.reject(&incoming, RejectionKind::RefusalNotLeader));
                continue;
            };
            let mut stamped = Vec::with_capacity(batch.len());
            for incoming in batch.drain(..) {
                let last_stamp = self.last_timestamp.max(self.shared.clock.floor());
                self.last_timestamp =
                    self.clock_offsets.next_timestamp(self.node, &voters, last_stamp).unwrap_or(last_stamp);
                match self.find_rejection_reason(&incoming, level, &voters) {
                    Some(kind) => self.reject(&incoming, kind),
                    None => stamped.push(self.stamp_proposal(incoming)),
                }
            }
            // Propose them back to back, because Raft appends and replicates together all the entries that are waiting.
            for proposal in stamped {
                self.propose(leader, proposal).await;
            }
        }
    }

    /// Returns this node's leader ID once all entries of earlier leaders are applied, because new timestamps must not
    /// be lower than theirs.
    async fn wait_for_leadership(&mut self) -> Option<LeaderId> {
        let leader = self.raft.as_leader().ok().map(|leader| *leader.leader_id())?;
        if self.ready_leader == Some(leader) {
            return Some(leader);
        }
        let inherited = self.raft.metrics().borrow_watched().last_log_index.unwrap_or_default();
        let mut applied = self.shared.applied_index.subscribe();
        let waited =
            tokio::time::timeout(INHERITED_ENTRIES_TIMEOUT, applied.wait_for(|applied| *applied >= inherited)).await;
        if !matches!(waited, Ok(Ok(_))) {
            return None;
        }
        self.last_timestamp = self.last_timestamp.max(self.shared.progress.lock().position.clock);
        self.ready_leader = Some(leader);
        self.raft.as_leader().ok().map(|current| *current.leader_id()).filter(|current| *current == leader)
    }

    fn reject(&self, incoming: &IncomingProposal, kind: RejectionKind) {
        let rejection =
            ProposalRejection { attempt: incoming.entry.attempt.clone(), kind, timestamp: self.last_timestamp };
        // A full channel means that the origin is not reading rejections. It will resend.
        drop(incoming.rejections.try_send(rejection));
    }

    /// Returns the reason a proposal must not be appended, if there is one. A resend is only checked for being
    /// well-formed and for a deadline that is not too far ahead; the state machine decides the rest.
    fn find_rejection_reason(
        &self,
        incoming: &IncomingProposal,
        level: ClusterLevel,
        voters: &[u64],
    ) -> Option<RejectionKind> {
        let entry = &incoming.entry;
        // The state machine cannot skip an entry that it does not understand, so a malformed entry in the log would
        // stop every node.
        let malformed = validate_entry(entry, |table| self.tables.contains(&table));
        if let Err(MalformedEntryError::Table(table)) = malformed {
            tracing::warn!(origin = incoming.origin, %table, "a proposal writes to a table that this version does not know");
            self.newer_version_origin.store(incoming.origin, Ordering::SeqCst);
            return Some(RejectionKind::RefusalUnknownTable);
        }
        if malformed.is_err() || incoming.encoded_len > MAX_ENTRY_BYTES {
            tracing::error!(origin = incoming.origin, ?malformed, "rejected a malformed proposal");
            return Some(RejectionKind::RefusalMalformed);
        }
        if entry.deadline_ms > self.last_timestamp.0.saturating_add(MAX_DEADLINE_MS) {
            return Some(RejectionKind::RefusalDeadlineTooFar);
        }
        if incoming.is_resend {
            if Mutant::EarlyConflict.is_active()
                && self.shared.view().is_ok_and(|view| matches!(find_early_conflict(&view, entry), Ok(Some(_))))
            {
                return Some(RejectionKind::RefusalLevel);
            }
            return None;
        }
        if entry.deadline_ms < self.last_timestamp.0 {
            return Some(RejectionKind::RefusalLate);
        }
        if entry.level != level.0 {
            return Some(RejectionKind::RefusalLevel);
        }
        if self.disk_admission.should_reject(entry, voters) {
            return Some(RejectionKind::RefusalFull);
        }
        None
    }

    fn stamp_proposal(&self, mut incoming: IncomingProposal) -> StampedProposal {
        incoming.entry.timestamp_ms = self.last_timestamp.0;
        incoming.entry.origin = incoming.origin;
        let bytes = incoming.entry.encode_to_vec();
        StampedProposal {
            bytes,
            attempt: incoming.entry.attempt,
            rejections: incoming.rejections,
            timestamp: self.last_timestamp,
        }
    }

    async fn propose(&self, leader: LeaderId, proposal: StampedProposal) {
        if self.paused.load(Ordering::SeqCst) {
            proposal.reject(RejectionKind::RefusalBusy);
            return;
        }
        let StampedProposal { bytes, attempt, rejections, timestamp: entry_timestamp } = proposal;
        let responder = CallbackResponder::new(move |result: openraft::raft::ClientWriteResult<_>| {
            let kind = match result {
                Ok(_) => return,
                Err(ClientWriteError::ForwardToLeader(_)) => RejectionKind::RefusalNotLeader,
                Err(_) => RejectionKind::RefusalDiscarded,
            };
            drop(rejections.try_send(ProposalRejection { attempt, kind, timestamp: entry_timestamp }));
        });
        let sent = self.raft.write(Proposal(bytes.into())).with_leader(leader).responder(responder).await;
        if let Err(error) = sent {
            tracing::error!(%error, "raft has stopped");
        }
    }
}
