//! Records everything that the clients observe, for the oracles to check.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use woad_tests::HttpResponse;

use crate::oracle::linearizable::RegisterHistory;
use crate::oracle::revocation::TokenHistory;
use crate::oracle::single_use::CredentialHistory;
use crate::oracle::suspension::Suspension;
use crate::oracle::uniqueness::CreationAttempts;
use crate::oracle::{TimeInterval, WriteOutcome};
use crate::verdict::Violation;

/// A request of which only the status matters.
#[derive(Clone, Debug)]
pub(crate) struct RequestRecord {
    /// The index of the node that received the request.
    pub(crate) node: usize,
    /// The start and end of the request.
    pub(crate) interval: TimeInterval,
    /// The HTTP status, or 0 if there was no response.
    pub(crate) status: u16,
}

/// The records of one scenario.
#[derive(Debug, Default)]
pub(crate) struct WorkloadRecords {
    /// The number of finished operations.
    pub(crate) operations: usize,
    /// The number of finished operations whose outcome is unknown.
    pub(crate) unknown_outcomes: usize,
    /// The time at which each write was acknowledged.
    pub(crate) acknowledged_at: Vec<Instant>,
    /// The same times by node, for checks that depend on which node was asked.
    pub(crate) acknowledged_by_node: BTreeMap<usize, Vec<Instant>>,
    /// Token requests by a client.
    pub(crate) token_requests: Vec<RequestRecord>,
    /// Requests for the signing keys.
    pub(crate) jwks_requests: Vec<RequestRecord>,
    /// Tokens and their revocations.
    pub(crate) token_histories: Vec<TokenHistory>,
    /// Presentations of single-use credentials, such as codes and refresh tokens.
    pub(crate) presentations: BTreeMap<String, CredentialHistory>,
    /// Attempts to create users, by user name.
    pub(crate) creations_by_name: BTreeMap<String, CreationAttempts>,
    /// The reads and writes of one user's display name each, with the user's ID.
    pub(crate) registers: Vec<(String, RegisterHistory)>,
    /// Suspensions of users.
    pub(crate) suspensions: Vec<Suspension>,
    /// Violations that the workload detected immediately.
    pub(crate) violations: Vec<Violation>,
}

/// The records, shared between the tasks of the workload.
#[derive(Debug, Default)]
pub(crate) struct Recorder(Mutex<WorkloadRecords>);

impl Recorder {
    pub(crate) fn lock(&self) -> MutexGuard<'_, WorkloadRecords> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the outcome of a write at a node, and returns it.
    pub(crate) fn record_write(
        &self,
        node: usize,
        interval: TimeInterval,
        response: &anyhow::Result<HttpResponse>,
    ) -> WriteOutcome {
        let outcome = WriteOutcome::from_response(response);
        let mut records = self.lock();
        records.operations += 1;
        match outcome {
            WriteOutcome::Succeeded => {
                records.acknowledged_at.push(interval.end);
                records.acknowledged_by_node.entry(node).or_default().push(interval.end);
            }
            WriteOutcome::Unknown => records.unknown_outcomes += 1,
            WriteOutcome::Rejected => {}
        }
        outcome
    }

    /// Records a read, whether or not it succeeded.
    pub(crate) fn record_read(&self, response: &anyhow::Result<HttpResponse>) {
        let mut records = self.lock();
        records.operations += 1;
        records.unknown_outcomes += usize::from(WriteOutcome::from_response(response) == WriteOutcome::Unknown);
    }
}

/// Runs a request, and returns its start and end times with its result.
pub(crate) async fn timed<T>(request: impl Future<Output = T>) -> (TimeInterval, T) {
    let start = Instant::now();
    let response = request.await;
    (TimeInterval { start, end: Instant::now() }, response)
}
