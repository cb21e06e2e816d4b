//! Statistics over all request streams.

use std::time::{Duration, Instant};

use tokio::sync::mpsc;

use crate::demo::processes::KillTimes;
use crate::demo::reporter::Reporter;

/// Interval between progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(3);

/// An event reported by a request stream.
pub(super) enum LoadEvent {
    /// A token request has completed. Its duration is measured from when it was scheduled.
    TokenCompleted { elapsed: Duration, failure: Option<String> },
    /// A token that will not be revoked.
    TokenLeftUnrevoked(String),
    /// A write is sent for the first time.
    WriteSent,
    /// A write is sent again, because its outcome is unknown.
    WriteRetried,
    /// A write was acknowledged as durable.
    Acknowledged { token: String, sent_at: Instant, acknowledged_at: Instant },
    /// A write was abandoned without an acknowledgement.
    Unacknowledged,
    /// A node rejected a write.
    WriteRejected(String),
}

/// Statistics of the token requests.
#[derive(Default)]
pub(in crate::demo) struct TokenStats {
    pub(in crate::demo) sent: usize,
    pub(in crate::demo) failures: Vec<String>,
    latencies: Vec<Duration>,
}

impl TokenStats {
    /// Returns the latency at the given quantile, including failed requests.
    pub(in crate::demo) fn latency(&self, quantile: f64) -> Duration {
        #[expect(
            clippy::cast_precision_loss,
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "an index into a list of a few thousand entries"
        )]
        let index = ((self.latencies.len().saturating_sub(1)) as f64 * quantile).round() as usize;
        self.latencies.get(index).copied().unwrap_or_default()
    }
}

/// Statistics of a load run.
#[derive(Default)]
pub(in crate::demo) struct LoadStats {
    pub(in crate::demo) tokens: TokenStats,
    /// Tokens whose revocation was acknowledged.
    pub(in crate::demo) revoked_tokens: Vec<String>,
    /// Tokens that were not revoked.
    pub(in crate::demo) unrevoked_tokens: Vec<String>,
    pub(in crate::demo) writes_sent: usize,
    pub(in crate::demo) writes_retried: usize,
    pub(in crate::demo) writes_unacknowledged: usize,
    pub(in crate::demo) write_failures: Vec<String>,
    /// Time from the kill to the first acknowledgement of a write that was sent after it.
    pub(in crate::demo) recovery_time: Option<Duration>,
    write_times: Vec<(Instant, Instant)>,
    duration: Duration,
}

impl LoadStats {
    fn record(&mut self, event: LoadEvent) {
        match event {
            LoadEvent::TokenCompleted { elapsed, failure } => {
                self.tokens.sent += 1;
                self.tokens.latencies.push(elapsed);
                self.tokens.failures.extend(failure);
            }
            LoadEvent::TokenLeftUnrevoked(token) => self.unrevoked_tokens.push(token),
            LoadEvent::WriteSent => self.writes_sent += 1,
            LoadEvent::WriteRetried => self.writes_retried += 1,
            LoadEvent::Acknowledged { token, sent_at, acknowledged_at } => {
                self.revoked_tokens.push(token);
                self.write_times.push((sent_at, acknowledged_at));
            }
            LoadEvent::Unacknowledged => self.writes_unacknowledged += 1,
            LoadEvent::WriteRejected(reason) => self.write_failures.push(reason),
        }
    }

    /// Computes the values that depend on all events.
    pub(super) fn finish(&mut self, duration: Duration, kill_times: KillTimes) {
        self.duration = duration;
        self.tokens.latencies.sort_unstable();
        let after = self
            .write_times
            .iter()
            .filter(|(sent_at, _)| *sent_at >= kill_times.exited_at)
            .map(|(_, acknowledged_at)| *acknowledged_at)
            .min();
        self.recovery_time = after.map(|acknowledged_at| acknowledged_at - kill_times.signalled_at);
    }

    /// Converts a request count into a rate over the whole run.
    pub(in crate::demo) fn per_second(&self, requests: usize) -> f64 {
        #[expect(clippy::cast_precision_loss, reason = "the count is a few thousand")]
        let requests = requests as f64;
        requests / self.duration.as_secs_f64().max(f64::EPSILON)
    }
}

/// Collects events until the last stream has ended, and prints progress periodically.
pub(super) async fn collect(
    mut events: mpsc::UnboundedReceiver<LoadEvent>,
    started: Instant,
    reporter: Reporter,
) -> LoadStats {
    let mut stats = LoadStats::default();
    let mut next = started + PROGRESS_INTERVAL;
    while let Some(event) = events.recv().await {
        stats.record(event);
        if Instant::now() >= next {
            reporter.print_detail(&format!(
                "           {:>2} s: {} token requests, {} failed; {} writes acknowledged",
                started.elapsed().as_secs(),
                stats.tokens.sent,
                stats.tokens.failures.len(),
                stats.revoked_tokens.len()
            ));
            next += PROGRESS_INTERVAL;
        }
    }
    stats
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovery_time_counts_only_writes_sent_after_the_kill() {
        let start = Instant::now();
        let instant_after = |ms| start + Duration::from_millis(ms);
        let mut stats = LoadStats::default();
        for (sent_at, acknowledged_at) in [(0, 5), (90, 130), (115, 900), (200, 700)] {
            stats.record(LoadEvent::Acknowledged {
                token: String::new(),
                sent_at: instant_after(sent_at),
                acknowledged_at: instant_after(acknowledged_at),
            });
        }
        stats.finish(
            Duration::from_secs(1),
            KillTimes { signalled_at: instant_after(100), exited_at: instant_after(110) },
        );
        assert_eq!(stats.recovery_time, Some(Duration::from_millis(600)));
    }

    #[test]
    fn latency_quantiles_cover_all_requests() {
        let mut stats = LoadStats::default();
        for ms in (1..=101).rev() {
            stats.record(LoadEvent::TokenCompleted {
                elapsed: Duration::from_millis(ms),
                failure: (ms == 7).then(|| "no".to_owned()),
            });
        }
        let now = Instant::now();
        stats.finish(Duration::from_secs(2), KillTimes { signalled_at: now, exited_at: now });
        let ms = [0.0, 0.5, 0.99, 1.0].map(|quantile| stats.tokens.latency(quantile).as_millis());
        assert_eq!(ms, [1, 51, 100, 101]);
        assert_eq!(stats.tokens.failures.len(), 1);
        assert!((stats.per_second(stats.tokens.sent) - 50.5).abs() < 1e-9);
    }
}
