//! Sends an attempt until its outcome is known (docs/internals/store.md, rules 7 and 8).

use openraft::async_runtime::WatchReceiver;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use raft_store_core::apply::{AppliedEntry, ApplyVerdict};
use raft_store_core::limits::OUTCOME_RETENTION_MS;
use raft_store_core::{AttemptId, Mutant, Timestamp, wire};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::forward::{EncodedAttempt, ProposalForwarder, ProposalSender, RejectionReceiver};
use super::leader_change::wait_for_new_leader;
use super::proposer::ProposalRejection;
use crate::machine::{Raft, SharedState};
use crate::proto::RejectionKind;

/// An attempt without an outcome is resent after this interval, because a stream may have broken unnoticed.
const RESEND_INTERVAL: Duration = Duration::from_secs(1);
/// For this long after an attempt's deadline, in cluster time, every replica still retains its outcome. It is well
/// below [`OUTCOME_RETENTION_MS`], because the attempt itself takes time.
const OUTCOME_GUARANTEED_MS: u64 = OUTCOME_RETENTION_MS / 3;
/// Delay between a rejection and the next send.
const RETRY_DELAY: Duration = Duration::from_millis(15);

/// The final result of an attempt.
pub(super) enum SubmitOutcome {
    /// The attempt was applied, with this result.
    Applied(AppliedEntry),
    /// The attempt was rejected and none of its sends was appended, so it had no effect.
    Rejected(RejectionKind, Timestamp),
    /// The deadline passed before any send could have been appended, so the attempt had no effect.
    NotSent,
    /// The deadline passed, and a send may have been appended.
    Unknown,
}

/// Sends attempts to the leader and waits for their outcomes.
pub(super) struct AttemptSubmitter<S = ProposalForwarder> {
    pub(super) raft: Raft,
    pub(super) shared: Arc<SharedState>,
    pub(super) forwarder: S,
}

/// Removes the attempt's waiter when its outcome is known or the attempt is abandoned.
struct WaiterGuard<'a> {
    shared: &'a SharedState,
    attempt: AttemptId,
}

impl Drop for WaiterGuard<'_> {
    fn drop(&mut self) {
        self.shared.waiters.unregister(self.attempt);
    }
}

impl<S: ProposalSender> AttemptSubmitter<S> {
    /// Sends the entry until its outcome is known or `deadline` has passed. Every send carries the same bytes.
    pub(super) async fn submit(&self, entry: &wire::TxEntry, attempt: AttemptId, deadline: Instant) -> SubmitOutcome {
        let mut outcome = self.shared.waiters.register(attempt);
        let _registered = WaiterGuard { shared: &self.shared, attempt };
        let bytes = Arc::new(entry.encode_to_vec());
        let mut in_doubt = false;
        loop {
            let Some((leader, address)) = self.wait_for_leader(deadline).await else {
                return outcome_at_deadline(&mut outcome, entry, in_doubt);
            };
            if Instant::now() >= deadline {
                return outcome_at_deadline(&mut outcome, entry, in_doubt);
            }
            let send = EncodedAttempt { id: attempt.0.to_vec(), bytes: Arc::clone(&bytes), is_resend: in_doubt };
            // A send that is still waiting for room in the queue at the deadline was certainly not sent.
            let Ok(rejection_receiver) = timeout_at(deadline, self.forwarder.send(leader, &address, send)).await else {
                return outcome_at_deadline(&mut outcome, entry, in_doubt);
            };
            let status = tokio::select! {
                biased;
                applied = &mut outcome => match applied {
                    Ok(applied) => return interpret_outcome(applied, entry, in_doubt),
                    Err(_) => return SubmitOutcome::Unknown,
                },
                status = self.wait_for_send_status(rejection_receiver, leader) => status,
                () = sleep_until(deadline) => {
                    in_doubt = true;
                    return outcome_at_deadline(&mut outcome, entry, in_doubt);
                }
            };
            match status {
                SendStatus::Rejected(ProposalRejection { kind: RejectionKind::RefusalDiscarded, .. })
                    if Mutant::DiscardedRejected.is_active() =>
                {
                    return SubmitOutcome::NotSent;
                }
                SendStatus::Rejected(rejection) if is_definite_rejection(rejection.kind) => {
                    let is_retryable = matches!(
                        rejection.kind,
                        RejectionKind::RefusalNotLeader
                            | RejectionKind::RefusalBusy
                            | RejectionKind::RefusalUnknownTable
                    );
                    if !is_retryable && (!in_doubt || Mutant::EarlyConflict.is_active()) {
                        return SubmitOutcome::Rejected(rejection.kind, rejection.timestamp);
                    }
                }
                SendStatus::StreamLost | SendStatus::TimedOut | SendStatus::LeaderChanged
                    if Mutant::UnknownReevaluated.is_active() =>
                {
                    return SubmitOutcome::Unknown;
                }
                SendStatus::Rejected(_) | SendStatus::StreamLost | SendStatus::TimedOut | SendStatus::LeaderChanged => {
                    in_doubt = true;
                }
            }
            let retry_at = (Instant::now() + RETRY_DELAY).min(deadline);
            tokio::select! {
                biased;
                applied = &mut outcome => match applied {
                    Ok(applied) => return interpret_outcome(applied, entry, in_doubt),
                    Err(_) => return SubmitOutcome::Unknown,
                },
                () = sleep_until(retry_at) => {}
            }
        }
    }

    /// Waits until a leader is known, and returns its ID and address.
    async fn wait_for_leader(&self, deadline: Instant) -> Option<(u64, String)> {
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

    async fn wait_for_send_status(&self, rejection_receiver: RejectionReceiver, leader: u64) -> SendStatus {
        tokio::select! {
            biased;
            rejection = rejection_receiver => rejection.map_or(SendStatus::StreamLost, SendStatus::Rejected),
            () = wait_for_new_leader(&self.raft, leader) => SendStatus::LeaderChanged,
            () = tokio::time::sleep(RESEND_INTERVAL) => SendStatus::TimedOut,
        }
    }
}

enum SendStatus {
    /// This send was rejected, or its entry was discarded.
    Rejected(ProposalRejection),
    /// The stream broke.
    StreamLost,
    /// Another node is now the leader.
    LeaderChanged,
    /// No response arrived in time.
    TimedOut,
}

/// Returns whether a rejection proves that this send was not appended. A leader running a newer version may send a
/// rejection whose meaning is unknown.
const fn is_definite_rejection(kind: RejectionKind) -> bool {
    !matches!(kind, RejectionKind::RefusalDiscarded | RejectionKind::RefusalUnknown)
}

/// Derives an attempt's result from the state machine's verdict. If the attempt may have been sent twice, a negative
/// verdict may belong to the second entry while the first took effect: if cluster time has jumped ahead in the
/// meantime, the first outcome may no longer be retained, and this replica may have missed it by installing a snapshot.
/// The outcome is then unknown.
fn interpret_outcome(applied: AppliedEntry, entry: &wire::TxEntry, in_doubt: bool) -> SubmitOutcome {
    let may_be_forgotten = applied.timestamp.0 > entry.deadline_ms.saturating_add(OUTCOME_GUARANTEED_MS);
    let is_negative = applied.verdict != ApplyVerdict::Committed && !applied.duplicate;
    if in_doubt && is_negative && may_be_forgotten { SubmitOutcome::Unknown } else { SubmitOutcome::Applied(applied) }
}

fn outcome_at_deadline(
    outcome: &mut oneshot::Receiver<AppliedEntry>,
    entry: &wire::TxEntry,
    in_doubt: bool,
) -> SubmitOutcome {
    match outcome.try_recv() {
        Ok(applied) => interpret_outcome(applied, entry, in_doubt),
        Err(_) if in_doubt => SubmitOutcome::Unknown,
        Err(_) => SubmitOutcome::NotSent,
    }
}

#[cfg(test)]
#[path = "submit_test.rs"]
mod tests;
