//! The leader's proposer: a single task that validates, timestamps and proposes transactions in order (store.md 7, 9,
//! 21).

use openraft::async_runtime::WatchReceiver;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use openraft::errors::ClientWriteError;
use prost::Message;
use raft_store_core::apply::early_conflict;
use raft_store_core::check::{Malformed, check};
use raft_store_core::limits::{MAX_DEADLINE_MS, MAX_ENTRY_BYTES};
use raft_store_core::{Level, Mutant, TableId, Timestamp, wire};
use tokio::sync::mpsc;

use super::disk_admission::DiskAdmission;
use super::stamper::Offsets;
use crate::machine::{Raft, Shared};
use crate::proto::{self, RefusalKind};
use crate::types::{Callback, LeaderId, Proposal};

/// Maximum number of proposals queued for the proposer. Further ones wait at their origins.
const QUEUE: usize = 1024;
/// Maximum number of proposals timestamped in one batch.
const BATCH: usize = 256;
/// How long a new leader waits for the entries of earlier leaders to be applied, before it assigns timestamps.
const INHERIT: Duration = Duration::from_secs(2);

/// A proposal received by the leader.
pub(crate) struct Proposed {
    pub(crate) entry: wire::Entry,
    /// The encoded length of the entry, in bytes.
    pub(crate) bytes: usize,
    /// Whether an earlier send of this attempt may have been appended.
    pub(crate) again: bool,
    /// The node that sent the proposal, according to its certificate.
    pub(crate) origin: u64,
    pub(crate) refusals: mpsc::Sender<ProposalRefused>,
}

/// The rejection of a send that was not appended, or whose entry was discarded.
#[derive(Clone, Debug)]
pub(crate) struct ProposalRefused {
    pub(crate) attempt: Vec<u8>,
    pub(crate) kind: RefusalKind,
    pub(crate) stamp: Timestamp,
}

impl ProposalRefused {
    pub(crate) fn into_message(self) -> proto::Refusal {
        proto::Refusal { attempt: self.attempt, kind: self.kind as i32, stamp_ms: self.stamp.0 }
    }

    pub(crate) fn from_message(refusal: proto::Refusal) -> Self {
        let kind = RefusalKind::try_from(refusal.kind).unwrap_or(RefusalKind::RefusalUnknown);
        Self { attempt: refusal.attempt, kind, stamp: Timestamp(refusal.stamp_ms) }
    }
}

/// A handle to the proposer's queue.
#[derive(Clone)]
pub(crate) struct Proposer {
    queue: mpsc::Sender<Proposed>,
    paused: Arc<AtomicBool>,
    newer_origin: Arc<AtomicU64>,
}

/// While this guard is held, the proposer appends nothing.
pub(crate) struct Paused(Arc<AtomicBool>);

impl Drop for Paused {
    fn drop(&mut self) {
        self.0.store(false, Ordering::SeqCst);
    }
}

impl Proposer {
    /// Starts the proposer task.
    pub(crate) fn start(
        raft: Raft,
        shared: Arc<Shared>,
        offsets: Arc<Offsets>,
        node: u64,
        tables: BTreeSet<TableId>,
        room: DiskAdmission,
    ) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE);
        let paused = Arc::new(AtomicBool::new(false));
        let newer_origin = Arc::new(AtomicU64::new(0));
        let task = Task {
            raft,
            shared,
            offsets,
            node,
            tables,
            room,
            paused: Arc::clone(&paused),
            newer_origin: Arc::clone(&newer_origin),
            reign: None,
            last: Timestamp(0),
        };
        tokio::spawn(task.run(receiver));
        Self { queue: sender, paused, newer_origin }
    }

    /// Queues a proposal, waiting while the queue is full.
    pub(crate) async fn submit(&self, proposed: Proposed) {
        drop(self.queue.send(proposed).await);
    }

    /// Returns and clears the last node whose proposal was rejected because it writes to a table that this version does
    /// not know.
    pub(crate) fn take_newer_origin(&self) -> Option<u64> {
        Some(self.newer_origin.swap(0, Ordering::SeqCst)).filter(|node| *node != 0)
    }

    /// Rejects new proposals while the returned guard is held. Their origins retry them.
    pub(crate) fn pause(&self) -> Paused {
        self.paused.store(true, Ordering::SeqCst);
        Paused(Arc::clone(&self.paused))
    }
}

struct Task {
    raft: Raft,
    shared: Arc<Shared>,
    offsets: Arc<Offsets>,
    node: u64,
    /// All tables that this binary knows.
    tables: BTreeSet<TableId>,
    room: DiskAdmission,
    /// Set while leadership is being transferred.
    paused: Arc<AtomicBool>,
    /// See [`Proposer::take_newer_origin`]. Zero means none.
    newer_origin: Arc<AtomicU64>,
    /// The leadership of this node for which all entries of earlier leaders have been applied.
    reign: Option<LeaderId>,
    last: Timestamp,
}

/// A validated and timestamped proposal that is ready to be appended.
struct Stamped {
    bytes: Vec<u8>,
    attempt: Vec<u8>,
    refusals: mpsc::Sender<ProposalRefused>,
    stamp: Timestamp,
}

impl Stamped {
    fn refuse(self, kind: RefusalKind) {
        drop(self.refusals.try_send(ProposalRefused { attempt: self.attempt, kind, stamp: self.stamp }));
    }
}

impl Task {
    async fn run(mut self, mut queue: mpsc::Receiver<Proposed>) {
        let mut batch = Vec::with_capacity(BATCH);
        while queue.recv_many(&mut batch, BATCH).await > 0 {
            let leader = self.leadership().await;
            let voters: Vec<u64> = self.raft.voter_ids().collect();
            let level = self.shared.level();
            let Some(leader) = leader else {
                batch.drain(..).for_each(|proposed| self.refuse(&proposed, RefusalKind::RefusalNotLeader));
                continue;
            };
            let mut stamped = Vec::with_capacity(batch.len());
            for proposed in batch.drain(..) {
                let last = self.last.max(self.shared.clock.floor());
                self.last = self.offsets.stamp(self.node, &voters, last).unwrap_or(last);
                match self.objection(&proposed, level, &voters) {
                    Some(kind) => self.refuse(&proposed, kind),
                    None => stamped.push(self.stamped(proposed)),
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
    async fn leadership(&mut self) -> Option<LeaderId> {
        let leader = self.raft.as_leader().ok().map(|leader| *leader.leader_id())?;
        if self.reign == Some(leader) {
            return Some(leader);
        }
        let inherited = self.raft.metrics().borrow_watched().last_log_index.unwrap_or_default();
        let mut applied = self.shared.applied.subscribe();
        let waited = tokio::time::timeout(INHERIT, applied.wait_for(|applied| *applied >= inherited)).await;
        if !matches!(waited, Ok(Ok(_))) {
            return None;
        }
        self.last = self.last.max(self.shared.progress.lock().position.clock);
        self.reign = Some(leader);
        self.raft.as_leader().ok().map(|now| *now.leader_id()).filter(|now| *now == leader)
    }

    fn refuse(&self, proposed: &Proposed, kind: RefusalKind) {
        let refused = ProposalRefused { attempt: proposed.entry.attempt.clone(), kind, stamp: self.last };
        // A full channel means that the origin is not reading rejections. It will resend.
        drop(proposed.refusals.try_send(refused));
    }

    /// Returns the reason a proposal must not be appended, if there is one. A resend is only checked for being
    /// well-formed and for a deadline that is not too far ahead; the state machine decides the rest.
    fn objection(&self, proposed: &Proposed, level: Level, voters: &[u64]) -> Option<RefusalKind> {
        let entry = &proposed.entry;
        // The state machine cannot skip an entry that it does not understand, so a malformed entry in the log would
        // stop every node.
        let malformed = check(entry, |table| self.tables.contains(&table));
        if let Err(Malformed::Table(table)) = malformed {
            tracing::warn!(origin = proposed.origin, %table, "a proposal writes to a table that this version does not know");
            self.newer_origin.store(proposed.origin, Ordering::SeqCst);
            return Some(RefusalKind::RefusalUnknownTable);
        }
        if malformed.is_err() || proposed.bytes > MAX_ENTRY_BYTES {
            tracing::error!(origin = proposed.origin, ?malformed, "rejected a malformed proposal");
            return Some(RefusalKind::RefusalMalformed);
        }
        if entry.deadline_ms > self.last.0.saturating_add(MAX_DEADLINE_MS) {
            return Some(RefusalKind::RefusalDeadlineTooFar);
        }
        if proposed.again {
            if Mutant::EarlyConflict.lives()
                && self.shared.view().is_ok_and(|view| matches!(early_conflict(&view, entry), Ok(Some(_))))
            {
                return Some(RefusalKind::RefusalLevel);
            }
            return None;
        }
        if entry.deadline_ms < self.last.0 {
            return Some(RefusalKind::RefusalLate);
        }
        if entry.level != level.0 {
            return Some(RefusalKind::RefusalLevel);
        }
        if self.room.refuses(entry, voters) {
            return Some(RefusalKind::RefusalFull);
        }
        None
    }

    fn stamped(&self, mut proposed: Proposed) -> Stamped {
        proposed.entry.stamp_ms = self.last.0;
        proposed.entry.origin = proposed.origin;
        let bytes = proposed.entry.encode_to_vec();
        Stamped { bytes, attempt: proposed.entry.attempt, refusals: proposed.refusals, stamp: self.last }
    }

    async fn propose(&self, leader: LeaderId, proposal: Stamped) {
        if self.paused.load(Ordering::SeqCst) {
            proposal.refuse(RefusalKind::RefusalBusy);
            return;
        }
        let Stamped { bytes, attempt, refusals, stamp } = proposal;
        let responder = Callback::new(move |result: openraft::raft::ClientWriteResult<_>| {
            let kind = match result {
                Ok(_) => return,
                Err(ClientWriteError::ForwardToLeader(_)) => RefusalKind::RefusalNotLeader,
                Err(_) => RefusalKind::RefusalDiscarded,
            };
            drop(refusals.try_send(ProposalRefused { attempt, kind, stamp }));
        });
        let sent = self.raft.write(Proposal(bytes.into())).with_leader(leader).responder(responder).await;
        if let Err(error) = sent {
            tracing::error!(%error, "raft has stopped");
        }
    }
}
