//! Generates a steady load of token requests and durable writes.
//!
//! Requests are sent at a fixed rate, whether or not earlier ones have completed (up to a limit), so that a stalled
//! cluster cannot slow down the measurement. The writes revoke tokens that the token stream has just obtained.

mod failure_summary;
mod pacer;
mod stats;
mod tokens;
mod writes;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use tokio::task::{JoinHandle, JoinSet};

use super::node::DemoNode;
use super::processes::KillTimes;
use super::reporter::Reporter;
use super::steps::DemoCredentials;
use super::verify::TokenVerifier;
pub(super) use failure_summary::summarise_failures;
pub(super) use stats::LoadStats;
use stats::{LoadEvent, collect};

/// Time from the start of the load to the kill.
pub(super) const BEFORE_KILL: Duration = Duration::from_secs(2);
/// Time from the kill to the end of the load.
pub(super) const AFTER_KILL: Duration = Duration::from_secs(10);
/// The kill itself takes a few milliseconds, so the load runs this much longer.
const KILL_MARGIN: Duration = Duration::from_millis(250);
/// Requests per second to each node. Together, the two nodes get a quarter more than the required minimum.
const TOKENS_PER_SECOND: u32 = 125;
const WRITES_PER_SECOND: u32 = 32;
/// Capacity of the queue of tokens to revoke: one second's worth.
const REVOCATION_QUEUE_SIZE: usize = 128;

/// The state that every request stream needs.
#[derive(Clone)]
struct StreamContext {
    node: Arc<DemoNode>,
    credentials: Arc<DemoCredentials>,
    deadline: Instant,
    events: mpsc::UnboundedSender<LoadEvent>,
}

/// The running request streams.
pub(super) struct LoadGenerator {
    started: Instant,
    deadline: Instant,
    streams: JoinSet<()>,
    collector: JoinHandle<LoadStats>,
}

impl LoadGenerator {
    /// Starts a token stream and a write stream for each of these nodes.
    pub(super) fn start(
        nodes: &[Arc<DemoNode>],
        credentials: &DemoCredentials,
        verifier: &TokenVerifier,
        reporter: &Reporter,
    ) -> Self {
        let started = Instant::now();
        let deadline = started + BEFORE_KILL + AFTER_KILL + KILL_MARGIN;
        let (events, event_receiver) = mpsc::unbounded_channel();
        let credentials = Arc::new(credentials.clone());
        let verifier = Arc::new(verifier.clone());
        let mut streams = JoinSet::new();
        // Each token is revoked on a different node from the one that issued it.
        let others = nodes.iter().cycle().skip(1);
        for (issuer, revoker) in nodes.iter().zip(others) {
            let (token_sender, token_receiver) = mpsc::channel(REVOCATION_QUEUE_SIZE);
            let stream_context = |node: &Arc<DemoNode>| StreamContext {
                node: Arc::clone(node),
                credentials: Arc::clone(&credentials),
                deadline,
                events: events.clone(),
            };
            streams.spawn(tokens::run(stream_context(issuer), Arc::clone(&verifier), token_sender));
            streams.spawn(writes::run(stream_context(revoker), token_receiver));
        }
        let collector = tokio::spawn(collect(event_receiver, started, reporter.clone()));
        Self { started, deadline, streams, collector }
    }

    /// Waits for the streams to end and returns their statistics. The recovery time is measured from the kill.
    pub(super) async fn finish(mut self, kill_times: KillTimes) -> LoadStats {
        while self.streams.join_next().await.is_some() {}
        let mut stats = self.collector.await.unwrap_or_default();
        stats.finish(self.deadline - self.started, kill_times);
        stats
    }
}
