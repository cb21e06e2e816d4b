//! Decides when full backups are created and verified, and how soon a failed step is retried.

use std::time::Duration;

use tokio::time::Instant;

/// The delay before the first retry. It doubles with each further failure.
const INITIAL_BACKOFF: Duration = Duration::from_secs(30);
const MAX_BACKOFF: Duration = Duration::from_mins(15);

/// The next action of the backup schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum BackupStep<B> {
    /// Create a new backup.
    Create,
    /// Read this backup back to verify it, then prune older ones.
    Verify(B),
}

/// How soon a new backup is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BackupUrgency {
    /// When it is due.
    Scheduled,
    /// Before it is due, as soon as the backoff allows.
    Immediate,
}

/// The timing of full backups. `B` is the type that represents a backup.
#[derive(Debug)]
pub(super) struct BackupTimetable<B> {
    interval: Duration,
    /// When the next backup is due.
    due_at: Instant,
    /// The earliest time of the next attempt.
    not_before: Instant,
    /// The latest backup, until it has been verified.
    unverified: Option<B>,
    /// The number of failures since the last successful verification.
    failures: u32,
}

impl<B: Clone> BackupTimetable<B> {
    pub(super) const fn new(interval: Duration, first_due_at: Instant, unverified: Option<B>, now: Instant) -> Self {
        Self { interval, due_at: first_due_at, not_before: now, unverified, failures: 0 }
    }

    /// Returns the next step and its time.
    pub(super) fn next_step(&self, urgency: BackupUrgency) -> (Instant, BackupStep<B>) {
        let immediately = urgency == BackupUrgency::Immediate;
        let create_at = if immediately { self.not_before } else { self.due_at.max(self.not_before) };
        match &self.unverified {
            // The first verification attempt precedes a backup that is due, because old backups are pruned to make room
            // only while a verified one exists.
            Some(backup) if self.not_before < create_at || (self.failures == 0 && !immediately) => {
                (self.not_before, BackupStep::Verify(backup.clone()))
            }
            _ => (create_at, BackupStep::Create),
        }
    }

    /// Records the completion of a backup that started at `started`.
    pub(super) fn record_created(&mut self, started: Instant, backup: B) {
        self.due_at = started + self.interval;
        self.not_before = started;
        self.unverified = Some(backup);
    }

    /// Records that the latest backup is verified and older ones are pruned.
    pub(super) fn record_verified(&mut self) {
        self.unverified = None;
        self.failures = 0;
    }

    /// Records that verification failed although the backup may be intact. It is retried until the next backup is due.
    pub(super) fn record_verify_error(&mut self, now: Instant) {
        self.not_before = now + self.next_backoff();
    }

    /// Records that no backup was created, or that the new backup is corrupt.
    pub(super) fn record_failure(&mut self, now: Instant) {
        self.not_before = now + self.next_backoff();
        self.due_at = self.not_before;
        self.unverified = None;
    }

    fn next_backoff(&mut self) -> Duration {
        let backoff = INITIAL_BACKOFF.saturating_mul(1 << self.failures.min(16)).min(MAX_BACKOFF).min(self.interval);
        self.failures += 1;
        backoff
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::DAY;

    use super::*;

    /// Follows a timetable for one day, with each step taking one second. `outcome` decides how each step ends. Returns
    /// the times of the backups, in seconds, and the number of verifications.
    fn simulate_day(outcome: impl Fn(&BackupStep<u32>, &mut BackupTimetable<u32>, Instant)) -> (Vec<u64>, usize) {
        let started = Instant::now();
        let mut timetable = BackupTimetable::new(DAY, started, None, started);
        let mut now = started;
        let mut created = Vec::new();
        let mut checks = 0;
        loop {
            let (due_at, step) = timetable.next_step(BackupUrgency::Scheduled);
            now = now.max(due_at);
            if now >= started + DAY {
                return (created, checks);
            }
            match &step {
                BackupStep::Create => created.push((now - started).as_secs()),
                BackupStep::Verify(_) => checks += 1,
            }
            outcome(&step, &mut timetable, now);
            now += Duration::from_secs(1);
        }
    }

    #[test]
    fn failed_verification_does_not_repeat_a_complete_backup() {
        let (created, checks) = simulate_day(|step, timetable, now| match step {
            BackupStep::Create => timetable.record_created(now, 1),
            BackupStep::Verify(_) => timetable.record_verify_error(now),
        });
        assert_eq!(created, [0]);
        assert!((50..120).contains(&checks), "{checks}");
    }

    #[test]
    fn failures_are_retried_with_backoff() {
        let (created, _) = simulate_day(|_, timetable, now| timetable.record_failure(now));
        assert_eq!(created[..7], [0, 30, 90, 210, 450, 930, 1830]);
        assert!(created.len() < 110, "{}", created.len());
        // A target that corrupts everything written to it is not filled up either.
        let (damaged, _) = simulate_day(|step, timetable, now| match step {
            BackupStep::Create => timetable.record_created(now, 1),
            BackupStep::Verify(_) => timetable.record_failure(now),
        });
        assert!(damaged.len() < 110, "{}", damaged.len());
    }

    #[test]
    fn log_gap_triggers_an_immediate_backup_but_respects_backoff() {
        let now = Instant::now();
        let mut timetable = BackupTimetable::new(DAY, now + DAY, Some(1), now);
        assert_eq!(timetable.next_step(BackupUrgency::Scheduled), (now, BackupStep::Verify(1)));
        assert_eq!(timetable.next_step(BackupUrgency::Immediate), (now, BackupStep::Create));
        timetable.record_failure(now);
        assert_eq!(timetable.next_step(BackupUrgency::Immediate), (now + INITIAL_BACKOFF, BackupStep::Create));
        timetable.record_created(now + INITIAL_BACKOFF, 2);
        timetable.record_verified();
        assert_eq!(timetable.next_step(BackupUrgency::Scheduled), (now + INITIAL_BACKOFF + DAY, BackupStep::Create));
    }
}
