//! Sends an attempt until its outcome is known (docs/store.md, rules 7 and 8).

use openraft::async_runtime::WatchReceiver;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use raft_store_core::apply::{Applied, Verdict};
use raft_store_core::limits::OUTCOME_RETENTION_MS;
use raft_store_core::{AttemptId, Mutant, Timestamp, wire};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::forward::{Attempt, Forwarder, Refusal, Sends};
use super::proposer::ProposalRefused;
use crate::machine::{Raft, Shared};
use crate::proto::RefusalKind;
use crate::types::Vote;

/// An attempt without an outcome is resent after this interval, because a stream may have broken unnoticed.
const RESEND: Duration = Duration::from_secs(1);
/// For this long after an attempt's deadline, in cluster time, every replica still retains its outcome. It is well
/// below [`OUTCOME_RETENTION_MS`], because the attempt itself takes time.
const REMEMBERED_MS: u64 = OUTCOME_RETENTION_MS / 3;
/// Delay between a rejection and the next send.
const PAUSE: Duration = Duration::from_millis(15);

/// The final result of an attempt.
pub(super) enum Settled {
    /// The attempt was applied, with this result.
    Outcome(Applied),
    /// The attempt was rejected and none of its sends was appended, so it had no effect.
    Refused(RefusalKind, Timestamp),
    /// The deadline passed before any send could have been appended, so the attempt had no effect.
    NotSent,
    /// The deadline passed, and a send may have been appended.
    Unknown,
}

/// Sends attempts to the leader and waits for their outcomes.
pub(super) struct Settler<S = Forwarder> {
    pub(super) raft: Raft,
    pub(super) shared: Arc<Shared>,
    pub(super) forwarder: S,
}

/// Removes the attempt's waiter when its outcome is known or the attempt is abandoned.
struct Registered<'a> {
    shared: &'a Shared,
    attempt: AttemptId,
}

impl Drop for Registered<'_> {
    fn drop(&mut self) {
        self.shared.waiters.forget(self.attempt);
    }
}

impl<S: Sends> Settler<S> {
    /// Sends the entry until its outcome is known or `deadline` has passed. Every send carries the same bytes.
    pub(super) async fn settle(&self, entry: &wire::Entry, attempt: AttemptId, deadline: Instant) -> Settled {
        let mut outcome = self.shared.waiters.register(attempt);
        let _registered = Registered { shared: &self.shared, attempt };
        let bytes = Arc::new(entry.encode_to_vec());
        let mut in_doubt = false;
        loop {
            let Some((leader, address)) = self.leader(deadline).await else {
                return give_up(&mut outcome, entry, in_doubt);
            };
            if Instant::now() >= deadline {
                return give_up(&mut outcome, entry, in_doubt);
            }
            let send = Attempt { id: attempt.0.to_vec(), bytes: Arc::clone(&bytes), again: in_doubt };
            // A send that is still waiting for room in the queue at the deadline was certainly not sent.
            let Ok(refusal) = timeout_at(deadline, self.forwarder.send(leader, &address, send)).await else {
                return give_up(&mut outcome, entry, in_doubt);
            };
            let answer = tokio::select! {
                biased;
                applied = &mut outcome => match applied {
                    Ok(applied) => return believed(applied, entry, in_doubt),
                    Err(_) => return Settled::Unknown,
                },
                answer = self.answer(refusal, leader) => answer,
                () = sleep_until(deadline) => {
                    return give_up(&mut outcome, entry, true);
                }
            };
            match answer {
                Answer::Refused(ProposalRefused { kind: RefusalKind::RefusalDiscarded, .. })
                    if Mutant::DiscardedRejected.lives() =>
                {
                    return Settled::NotSent;
                }
                Answer::Refused(refused) if definite(refused.kind) => {
                    let retry = matches!(
                        refused.kind,
                        RefusalKind::RefusalNotLeader | RefusalKind::RefusalBusy | RefusalKind::RefusalUnknownTable
                    );
                    if !retry && (!in_doubt || Mutant::EarlyConflict.lives()) {
                        return Settled::Refused(refused.kind, refused.stamp);
                    }
                }
                Answer::Lost | Answer::Silent | Answer::LeaderChanged if Mutant::UnknownReevaluated.lives() => {
                    return Settled::Unknown;
                }
                Answer::Refused(_) | Answer::Lost | Answer::Silent | Answer::LeaderChanged => in_doubt = true,
            }
            let pause = (Instant::now() + PAUSE).min(deadline);
            tokio::select! {
                biased;
                applied = &mut outcome => match applied {
                    Ok(applied) => return believed(applied, entry, in_doubt),
                    Err(_) => return Settled::Unknown,
                },
                () = sleep_until(pause) => {}
            }
        }
    }

    /// Waits until a leader is known, and returns its ID and address.
    async fn leader(&self, deadline: Instant) -> Option<(u64, String)> {
        let mut metrics = self.raft.server_metrics();
        loop {
            {
                let metrics = metrics.borrow_and_update();
                if let Some(leader) = metrics.current_leader
                    && let Some(peer) = metrics.membership_config.get_node(&leader)
                {
                    return Some((leader, peer.address.clone()));
                }
            }
            timeout_at(deadline, metrics.changed()).await.ok()?.ok()?;
        }
    }

    /// Completes when another node becomes the leader. It watches the vote, because a follower's metrics change with
    /// every append and heartbeat.
    async fn replacement_of(&self, leader: u64) {
        let mut votes = self.raft.watch_vote_progress();
        // Until the vote for `leader` is synced, this is still the vote for its predecessor.
        let flushed = votes.get();
        if self.raft.server_metrics().borrow_watched().current_leader.is_some_and(|now| now != leader) {
            return;
        }
        let is_successor = |vote: Vote| Some(vote) != flushed && vote.committed && vote.leader_id.node_id != leader;
        if votes.wait_until(|vote| vote.is_some_and(is_successor)).await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    async fn answer(&self, refusal: Refusal, leader: u64) -> Answer {
        tokio::select! {
            biased;
            refused = refusal => refused.map_or(Answer::Lost, Answer::Refused),
            () = self.replacement_of(leader) => Answer::LeaderChanged,
            () = tokio::time::sleep(RESEND) => Answer::Silent,
        }
    }
}

enum Answer {
    /// This send was rejected, or its entry was discarded.
    Refused(ProposalRefused),
    /// The stream broke.
    Lost,
    /// Another node is now the leader.
    LeaderChanged,
    /// No response arrived in time.
    Silent,
}

/// Returns whether a rejection proves that this send was not appended. A leader running a newer version may send a
/// rejection whose meaning is unknown.
const fn definite(kind: RefusalKind) -> bool {
    !matches!(kind, RefusalKind::RefusalDiscarded | RefusalKind::RefusalUnknown)
}

/// Derives an attempt's result from the state machine's verdict. If the attempt may have been sent twice, a negative
/// verdict may belong to the second entry while the first took effect: if cluster time has jumped ahead in the
/// meantime, the first outcome may no longer be retained, and this replica may have missed it by installing a snapshot.
/// The outcome is then unknown.
fn believed(applied: Applied, entry: &wire::Entry, in_doubt: bool) -> Settled {
    let forgotten = applied.stamp.0 > entry.deadline_ms.saturating_add(REMEMBERED_MS);
    let against = applied.verdict != Verdict::Committed && !applied.duplicate;
    if in_doubt && against && forgotten { Settled::Unknown } else { Settled::Outcome(applied) }
}

fn give_up(outcome: &mut oneshot::Receiver<Applied>, entry: &wire::Entry, in_doubt: bool) -> Settled {
    match outcome.try_recv() {
        Ok(applied) => believed(applied, entry, in_doubt),
        Err(_) if in_doubt => Settled::Unknown,
        Err(_) => Settled::NotSent,
    }
}

#[cfg(test)]
#[path = "settle_test.rs"]
mod tests;
