//! Decides when full backups are created and verified, and how soon a failed step is retried.

use std::time::Duration;

use tokio::time::Instant;

/// The delay before the first retry. It doubles with each further failure.
const AGAIN: Duration = Duration::from_secs(30);
const LONGEST: Duration = Duration::from_secs(15 * 60);

/// The next action of the backup schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step<B> {
    /// Create a new backup.
    Make,
    /// Read this backup back to verify it, then prune older ones.
    Check(B),
}

/// The timing of full backups. `B` is the type that represents a backup.
#[derive(Debug)]
pub(super) struct Agenda<B> {
    every: Duration,
    /// When the next backup is due.
    due: Instant,
    /// The earliest time of the next attempt.
    not_before: Instant,
    /// The latest backup, until it has been verified.
    unchecked: Option<B>,
    /// The number of failures since the last successful verification.
    failures: u32,
}

impl<B: Clone> Agenda<B> {
    pub(super) const fn new(every: Duration, due: Instant, unchecked: Option<B>, now: Instant) -> Self {
        Self { every, due, not_before: now, unchecked, failures: 0 }
    }

    /// Returns the next step and its time. `at_once` requests a new backup before it is due.
    pub(super) fn next(&self, at_once: bool) -> (Instant, Step<B>) {
        let make = if at_once { self.not_before } else { self.due.max(self.not_before) };
        match &self.unchecked {
            // The first verification attempt precedes a backup that is due, because old backups are pruned to make room
            // only while a verified one exists.
            Some(backup) if self.not_before < make || (self.failures == 0 && !at_once) => {
                (self.not_before, Step::Check(backup.clone()))
            }
            _ => (make, Step::Make),
        }
    }

    /// Records the completion of a backup that started at `begun`.
    pub(super) fn made(&mut self, begun: Instant, backup: B) {
        (self.due, self.not_before) = (begun + self.every, begun);
        self.unchecked = Some(backup);
    }

    /// Records that the latest backup is verified and older ones are pruned.
    pub(super) fn checked(&mut self) {
        (self.unchecked, self.failures) = (None, 0);
    }

    /// Records that verification failed although the backup may be intact. It is retried until the next backup is due.
    pub(super) fn not_checked(&mut self, now: Instant) {
        self.not_before = now + self.pause();
    }

    /// Records that no backup was created, or that the new backup is corrupt.
    pub(super) fn failed(&mut self, now: Instant) {
        self.not_before = now + self.pause();
        (self.due, self.unchecked) = (self.not_before, None);
    }

    fn pause(&mut self) -> Duration {
        let pause = AGAIN.saturating_mul(1 << self.failures.min(16)).min(LONGEST).min(self.every);
        self.failures += 1;
        pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: Duration = Duration::from_secs(24 * 60 * 60);

    /// Follows a timetable for one day, with each step taking one second. `outcome` decides how each step ends. Returns
    /// the times of the backups, in seconds, and the number of verifications.
    fn day(outcome: impl Fn(&Step<u32>, &mut Agenda<u32>, Instant)) -> (Vec<u64>, usize) {
        let begun = Instant::now();
        let mut agenda = Agenda::new(DAY, begun, None, begun);
        let (mut now, mut made, mut checks) = (begun, Vec::new(), 0);
        loop {
            let (at, step) = agenda.next(false);
            now = now.max(at);
            if now >= begun + DAY {
                return (made, checks);
            }
            match &step {
                Step::Make => made.push((now - begun).as_secs()),
                Step::Check(_) => checks += 1,
            }
            outcome(&step, &mut agenda, now);
            now += Duration::from_secs(1);
        }
    }

    #[test]
    fn a_complete_backup_is_not_made_again_because_its_check_fails() {
        let (made, checks) = day(|step, agenda, now| match step {
            Step::Make => agenda.made(now, 1),
            Step::Check(_) => agenda.not_checked(now),
        });
        assert_eq!(made, [0]);
        assert!((50..120).contains(&checks), "{checks}");
    }

    #[test]
    fn what_fails_is_tried_again_less_and_less_often() {
        let (made, _) = day(|_, agenda, now| agenda.failed(now));
        assert_eq!(made[..7], [0, 30, 90, 210, 450, 930, 1830]);
        assert!(made.len() < 110, "{}", made.len());
        // A target that corrupts everything written to it is not filled up either.
        let (damaged, _) = day(|step, agenda, now| match step {
            Step::Make => agenda.made(now, 1),
            Step::Check(_) => agenda.failed(now),
        });
        assert!(damaged.len() < 110, "{}", damaged.len());
    }

    #[test]
    fn a_hole_in_the_log_brings_a_backup_at_once_but_no_sooner_than_another_attempt() {
        let now = Instant::now();
        let mut agenda = Agenda::new(DAY, now + DAY, Some(1), now);
        assert_eq!(agenda.next(false), (now, Step::Check(1)));
        assert_eq!(agenda.next(true), (now, Step::Make));
        agenda.failed(now);
        assert_eq!(agenda.next(true), (now + AGAIN, Step::Make));
        agenda.made(now + AGAIN, 2);
        agenda.checked();
        assert_eq!(agenda.next(false), (now + AGAIN + DAY, Step::Make));
    }
}
