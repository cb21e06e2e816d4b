//! Generates a steady load of token requests and durable writes.
//!
//! Requests are sent at a fixed rate, whether or not earlier ones have completed (up to a limit), so that a stalled
//! cluster cannot slow down the measurement. The writes revoke tokens that the token stream has just obtained.

mod pace;
mod reasons;
mod tally;
mod tokens;
mod writes;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use tokio::task::{JoinHandle, JoinSet};

use super::processes::Killed;
use super::report::Report;
use super::site::Site;
use super::steps::Credentials;
use super::verify::Verifier;
pub(super) use reasons::reasons;
pub(super) use tally::Tally;
use tally::{Event, collect};

/// Time from the start of the load to the kill.
pub(super) const BEFORE: Duration = Duration::from_secs(2);
/// Time from the kill to the end of the load.
pub(super) const AFTER: Duration = Duration::from_secs(10);
/// The kill itself takes a few milliseconds, so the load runs this much longer.
const SLACK: Duration = Duration::from_millis(250);
/// Requests per second to each node. Together, the two nodes get a quarter more than the required minimum.
const TOKENS_PER_SECOND: u32 = 125;
const WRITES_PER_SECOND: u32 = 32;
/// Capacity of the queue of tokens to revoke: one second's worth.
const WAITING: usize = 128;

/// The state that every request stream needs.
#[derive(Clone)]
struct Stream {
    site: Arc<Site>,
    credentials: Arc<Credentials>,
    until: Instant,
    events: mpsc::UnboundedSender<Event>,
}

/// The running request streams.
pub(super) struct Load {
    started: Instant,
    until: Instant,
    streams: JoinSet<()>,
    collected: JoinHandle<Tally>,
}

impl Load {
    /// Starts a token stream and a write stream for each of these nodes.
    pub(super) fn start(sites: &[Arc<Site>], credentials: &Credentials, verifier: &Verifier, report: &Report) -> Self {
        let started = Instant::now();
        let until = started + BEFORE + AFTER + SLACK;
        let (events, received) = mpsc::unbounded_channel();
        let credentials = Arc::new(credentials.clone());
        let verifier = Arc::new(verifier.clone());
        let mut streams = JoinSet::new();
        // Each token is revoked on a different node from the one that issued it.
        let others = sites.iter().cycle().skip(1);
        for (issues, revokes) in sites.iter().zip(others) {
            let (give, take) = mpsc::channel(WAITING);
            let stream = |site: &Arc<Site>| Stream {
                site: Arc::clone(site),
                credentials: Arc::clone(&credentials),
                until,
                events: events.clone(),
            };
            streams.spawn(tokens::run(stream(issues), Arc::clone(&verifier), give));
            streams.spawn(writes::run(stream(revokes), take));
        }
        let collected = tokio::spawn(collect(received, started, report.clone()));
        Self { started, until, streams, collected }
    }

    /// Waits for the streams to end and returns their statistics. The recovery time is measured from the kill.
    pub(super) async fn finished(mut self, killed: Killed) -> Tally {
        while self.streams.join_next().await.is_some() {}
        let mut tally = self.collected.await.unwrap_or_default();
        tally.finish(self.until - self.started, killed);
        tally
    }
}
