//! Records everything that the clients observe, for the oracles to check.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use woad_tests::Answer;

use crate::oracle::linearizable::Accesses;
use crate::oracle::single_use::Presented;
use crate::oracle::suspension::Suspension;
use crate::oracle::tokens::Life;
use crate::oracle::unique::Creations;
use crate::oracle::{Known, Span};
use crate::verdict::Violation;

/// A request of which only the status matters.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    /// The index of the node that received the request.
    pub(crate) node: usize,
    /// The start and end of the request.
    pub(crate) span: Span,
    /// The HTTP status, or 0 if there was no response.
    pub(crate) status: u16,
}

/// The records of one scenario.
#[derive(Debug, Default)]
pub(crate) struct Records {
    /// The number of finished operations.
    pub(crate) operations: usize,
    /// The number of finished operations whose outcome is unknown.
    pub(crate) unknown: usize,
    /// The time at which each write was acknowledged.
    pub(crate) acknowledged: Vec<Instant>,
    /// The same times by node, for checks that depend on which node was asked.
    pub(crate) at: BTreeMap<usize, Vec<Instant>>,
    /// Token requests by a client.
    pub(crate) issues: Vec<Asked>,
    /// Requests for the signing keys.
    pub(crate) keys: Vec<Asked>,
    /// Tokens and their revocations.
    pub(crate) lives: Vec<Life>,
    /// Presentations of single-use credentials, such as codes and refresh tokens.
    pub(crate) presented: BTreeMap<String, Presented>,
    /// Attempts to create users, by user name.
    pub(crate) names: BTreeMap<String, Creations>,
    /// The reads and writes of one user's display name each, with the user's ID.
    pub(crate) registers: Vec<(String, Accesses)>,
    /// Suspensions of users.
    pub(crate) suspensions: Vec<Suspension>,
    /// Violations that the workload detected immediately.
    pub(crate) found: Vec<Violation>,
}

/// The records, shared between the tasks of the workload.
#[derive(Debug, Default)]
pub(crate) struct Book(Mutex<Records>);

impl Book {
    pub(crate) fn open(&self) -> MutexGuard<'_, Records> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the outcome of a write at a node, and returns it.
    pub(crate) fn wrote(&self, node: usize, span: Span, answer: &anyhow::Result<Answer>) -> Known {
        let known = Known::of(answer);
        let mut records = self.open();
        records.operations += 1;
        match known {
            Known::Done => {
                records.acknowledged.push(span.end);
                records.at.entry(node).or_default().push(span.end);
            }
            Known::Unknown => records.unknown += 1,
            Known::Refused => {}
        }
        known
    }

    /// Records a read, whether or not it succeeded.
    pub(crate) fn read(&self, answer: &anyhow::Result<Answer>) {
        let mut records = self.open();
        records.operations += 1;
        records.unknown += usize::from(Known::of(answer) == Known::Unknown);
    }
}

/// Runs a request, and returns its start and end times with its result.
pub(crate) async fn timed<T>(request: impl Future<Output = T>) -> (Span, T) {
    let start = Instant::now();
    let answer = request.await;
    (Span { start, end: Instant::now() }, answer)
}
