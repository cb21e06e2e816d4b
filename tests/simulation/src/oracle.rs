//! The oracle for the clients' results. Every transaction has a revision, so their order is known. An acknowledged
//! transaction must exist at its revision, with the result that the sequential model gives. Every read must match the
//! model at the revision that it was served from, and be at least as fresh as promised. A transaction with an unknown
//! outcome may have happened or not, until a client observes it.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::Freshness;

use crate::model::SequentialModel;
use crate::operation::{CallOutcome, ClientCall, NO_VALUE, Operation, ReadOperation, WriteOperation};

/// How far the hosts' clocks may differ within one step: a tick.
const MAX_HOST_SKEW: Duration = Duration::from_millis(2);
/// How far cluster time may run ahead of true time, in milliseconds. A clock offset is measured to within half a round
/// trip.
const MAX_CLOCK_LEAD_MS: u64 = 1_500;

/// The description of a violated invariant.
pub(crate) type Violation = String;

/// An operation that has started but not finished.
#[derive(Clone, Copy, Debug)]
struct PendingCall {
    call: ClientCall,
    /// The highest revision that any client had seen when the operation started.
    min_revision: u64,
}

/// The known status of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TransactionStatus {
    Open,
    Committed { revision: u64, result: u64, now_ms: u64 },
    ReadOnly,
    NotApplied,
    Unknown,
}

/// A result that was returned from the state at some revision, without a write.
struct Observation {
    revision: u64,
    operation: Operation,
    result: u64,
    now_ms: u64,
    id: u64,
}

/// Records and checks all results that clients received.
#[derive(Default)]
pub(crate) struct Oracle {
    pending: BTreeMap<u64, PendingCall>,
    transactions: BTreeMap<u64, (WriteOperation, TransactionStatus)>,
    observations: Vec<Observation>,
    /// The highest revision that any client has seen.
    highest_revision: u64,
    /// The times at which the highest seen revision increased, with the new revision.
    revision_history: Vec<(Duration, u64)>,
    pub(crate) counts: OutcomeCounts,
}

/// The number of operations with each outcome.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OutcomeCounts {
    pub(crate) committed: u64,
    pub(crate) read_only: u64,
    pub(crate) not_applied: u64,
    pub(crate) unknown: u64,
    pub(crate) in_grace: u64,
}

impl Oracle {
    /// Records that an operation has started at its node.
    pub(crate) fn record_start(&mut self, call: ClientCall) {
        self.pending.insert(call.id, PendingCall { call, min_revision: self.highest_revision });
        if let Operation::Write(write) = call.operation {
            self.transactions.insert(call.id, (write, TransactionStatus::Open));
        }
    }

    fn record_revision(&mut self, revision: u64, finished_at: Duration) {
        if revision > self.highest_revision {
            self.highest_revision = revision;
            // Hosts run one after the other within a step.
            let last = self.revision_history.last().map_or(finished_at, |(last, _)| finished_at.max(*last));
            self.revision_history.push((last, revision));
        }
    }

    /// Returns the highest revision that any client had seen by the given time.
    fn highest_revision_at(&self, time: Duration) -> u64 {
        let first_later_index = self.revision_history.partition_point(|(when, _)| *when <= time);
        first_later_index
            .checked_sub(1)
            .and_then(|last| self.revision_history.get(last))
            .map_or(0, |(_, revision)| *revision)
    }

    /// Records and checks the outcome of an operation. `true_ms` is the true time.
    pub(crate) fn record_outcome(
        &mut self,
        id: u64,
        outcome: CallOutcome,
        finished_at: Duration,
        true_ms: u64,
    ) -> Result<(), Violation> {
        let Some(PendingCall { call, min_revision }) = self.pending.remove(&id) else { return Ok(()) };
        let status = match outcome {
            CallOutcome::Committed { revision, result, now_ms } => {
                self.counts.committed += 1;
                if revision.0 <= min_revision {
                    return Err(format!(
                        "{call:?} committed at {revision}, although a client had seen {min_revision} before it began"
                    ));
                }
                check_clock_lead(&call, now_ms, true_ms)?;
                self.record_revision(revision.0, finished_at);
                TransactionStatus::Committed { revision: revision.0, result, now_ms }
            }
            CallOutcome::ReadOnly { revision, result, now_ms, age } => {
                self.counts.read_only += 1;
                check_clock_lead(&call, now_ms, true_ms)?;
                self.check_freshness(&call, min_revision, revision.0, age, finished_at)?;
                self.check_receipt(&call, revision.0, result)?;
                self.observations.push(Observation {
                    revision: revision.0,
                    operation: call.operation,
                    result,
                    now_ms,
                    id,
                });
                self.record_revision(revision.0, finished_at);
                TransactionStatus::ReadOnly
            }
            CallOutcome::NotApplied => {
                self.counts.not_applied += 1;
                TransactionStatus::NotApplied
            }
            CallOutcome::Unknown => {
                self.counts.unknown += 1;
                TransactionStatus::Unknown
            }
        };
        if let Some((_, stored)) = self.transactions.get_mut(&id) {
            *stored = status;
        }
        Ok(())
    }

    fn check_freshness(
        &mut self,
        call: &ClientCall,
        min_revision: u64,
        served_revision: u64,
        age: Duration,
        now: Duration,
    ) -> Result<(), Violation> {
        let required = match call.operation {
            Operation::Write(_) | Operation::Read(_, Freshness::Linearizable) => min_revision,
            Operation::Read(_, Freshness::AtLeast(revision)) => revision.0,
            Operation::Read(_, Freshness::Local) => 0,
            Operation::Read(_, Freshness::Bounded { max_age }) => {
                if age > max_age {
                    return Err(format!("{call:?} was served from a view of age {age:?}"));
                }
                if age.is_zero() { min_revision } else { 0 }
            }
            Operation::Read(_, Freshness::Issuing { grace }) => {
                if age > grace {
                    return Err(format!("{call:?} was served from a view of age {age:?}"));
                }
                if age.is_zero() {
                    min_revision
                } else {
                    self.counts.in_grace += 1;
                    0
                }
            }
        };
        // The reported age is also a promise: the result must include everything that clients had seen that long ago.
        let aged = now.checked_sub(age.saturating_add(MAX_HOST_SKEW)).filter(|_| !age.is_zero());
        let required = required.max(aged.map_or(0, |earlier| self.highest_revision_at(earlier)));
        if served_revision < required {
            return Err(format!(
                "stale: {call:?} was served from revision {served_revision} with age {age:?}, but must reflect revision {required}"
            ));
        }
        Ok(())
    }

    /// Checks a receipt that was read against the known status of its transaction.
    fn check_receipt(&self, call: &ClientCall, served_revision: u64, receipt_rev: u64) -> Result<(), Violation> {
        let Operation::Read(ReadOperation::Receipt { transaction_id: call_id }, _) = call.operation else {
            return Ok(());
        };
        match self.transactions.get(&call_id).map(|(_, status)| *status) {
            Some(TransactionStatus::Committed { revision, .. })
                if revision <= served_revision && receipt_rev != revision =>
            {
                Err(format!(
                    "lost: transaction {call_id} was acknowledged at {revision}, but its receipt at {served_revision} is {receipt_rev}"
                ))
            }
            Some(TransactionStatus::NotApplied | TransactionStatus::ReadOnly) if receipt_rev != NO_VALUE => Err(
                format!("phantom: transaction {call_id} was reported as not done, but is committed at {receipt_rev}"),
            ),
            None if receipt_rev != NO_VALUE => {
                Err(format!("phantom: transaction {call_id} was never requested, but is committed at {receipt_rev}"))
            }
            _ => Ok(()),
        }
    }

    /// Compares all results with the receipts in the cluster, in revision order. Called once the cluster is idle.
    pub(crate) fn check_final_state(
        &mut self,
        receipts: &[(u64, u64, u64, u64)],
        stamps: &BTreeMap<u64, u64>,
    ) -> Result<(), Violation> {
        let stored_receipts: BTreeMap<u64, (u64, u64, u64)> =
            receipts.iter().map(|(id, revision, result, now_ms)| (*id, (*revision, *result, *now_ms))).collect();
        let mut order: BTreeMap<u64, (u64, WriteOperation, u64, u64)> = BTreeMap::new();
        for (id, (revision, result, now_ms)) in &stored_receipts {
            let Some((write, status)) = self.transactions.get(id) else { return Err(format!("phantom: {id}")) };
            match status {
                TransactionStatus::NotApplied | TransactionStatus::ReadOnly => {
                    return Err(format!("phantom: {id} {write:?} ended as {status:?}, but is committed at {revision}"));
                }
                TransactionStatus::Committed {
                    revision: acknowledged_revision,
                    result: acknowledged_result,
                    now_ms: earlier,
                } => {
                    if (acknowledged_revision, acknowledged_result, earlier) != (revision, result, now_ms) {
                        return Err(format!(
                            "{id} {write:?} ended as {status:?}; found at {revision}: {result}, {now_ms}"
                        ));
                    }
                }
                TransactionStatus::Open | TransactionStatus::Unknown => {}
            }
            if let Some(other) = order.insert(*revision, (*id, *write, *result, *now_ms)) {
                return Err(format!("{id} and {other:?} share revision {revision}"));
            }
        }
        for (id, (write, status)) in &self.transactions {
            if matches!(status, TransactionStatus::Committed { .. }) && !stored_receipts.contains_key(id) {
                return Err(format!("lost: {id} {write:?} {status:?}"));
            }
        }
        self.replay(&order, stamps)
    }

    fn replay(
        &mut self,
        order: &BTreeMap<u64, (u64, WriteOperation, u64, u64)>,
        stamps: &BTreeMap<u64, u64>,
    ) -> Result<(), Violation> {
        let mut model = SequentialModel::default();
        self.observations.sort_by_key(|observed| (observed.revision, observed.id));
        let mut observed = self.observations.iter().peekable();
        let mut check_reads = |model: &SequentialModel, revision_limit: u64| -> Result<(), Violation> {
            while let Some(observation) = observed.next_if(|observation| observation.revision < revision_limit) {
                let expected = match observation.operation {
                    Operation::Write(write) => model.result_without_write(write, observation.now_ms),
                    Operation::Read(read, _) => Some(model.read(read, observation.now_ms)),
                };
                if expected != Some(observation.result) {
                    return Err(format!(
                        "{} {:?} returned {} at {}; in the order of revisions it is {expected:?}",
                        observation.id, observation.operation, observation.result, observation.revision
                    ));
                }
            }
            Ok(())
        };
        for (revision, (id, write, result, now_ms)) in order {
            check_reads(&model, *revision)?;
            // A transaction is evaluated at one time and applied at a later one. Records that expired in between may be
            // gone.
            let timestamp_ms = stamps.get(revision).copied().unwrap_or(u64::MAX);
            let expected = model.commit(*id, *write, *now_ms, timestamp_ms, *revision);
            if expected != Ok(*result) {
                return Err(format!(
                    "{id} {write:?} committed at {revision} with {result}; in the order of revisions it is {expected:?}"
                ));
            }
        }
        check_reads(&model, u64::MAX)
    }
}

fn check_clock_lead(call: &ClientCall, now_ms: u64, true_ms: u64) -> Result<(), Violation> {
    if now_ms > true_ms + MAX_CLOCK_LEAD_MS {
        return Err(format!("{call:?} was evaluated at {now_ms}, {} ms ahead of true time", now_ms - true_ms));
    }
    Ok(())
}
