//! Determines the next lifecycle action from plain facts.

use woad_identity::ending::{Cause, Stage};
use woad_identity::outbox::Priority;

use super::{IDLE_GRACE_DAYS, NOTICE};
use crate::day::DAY_MS;
use crate::letter::Letter;

/// An action on a user's account or on a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Announce the upcoming end time.
    Announce,
    /// Warn that the end time has passed or that the account or client is unused. This starts the grace period.
    Warn(Cause),
    /// Suspend the account or client.
    Suspend(Cause),
    /// Announce the removal of an account or client that is suspended or has expired by itself.
    AnnounceRemoval(Cause),
    /// Delete the account or client.
    Remove(Cause),
    /// Leave it suspended, because the realm no longer removes expired accounts and clients.
    Keep(Cause),
    /// Extend the current stage, because its email was delivered late.
    PutOff,
    /// Cancel the announced expiry, because the account or client has a new end time, is in use again, or is exempt.
    Forget,
}

impl Step {
    /// Returns whether the action suspends or removes, so that many of them at once need an administrator's approval.
    #[must_use]
    pub const fn ends(self) -> bool {
        matches!(self, Self::Suspend(_) | Self::Remove(_))
    }

    /// Returns the priority of the email that must be queued for this action to be applied, or `None` if it waits for
    /// no email. Suspensions and removals never wait.
    #[must_use]
    pub const fn required_email(self) -> Option<Priority> {
        match self {
            Self::Announce => Some(Letter::AccountEnds.priority()),
            Self::Warn(_) => Some(Letter::AccountInGrace.priority()),
            Self::AnnounceRemoval(_) => Some(Letter::AccountEnded.priority()),
            Self::Suspend(_) | Self::Remove(_) | Self::Keep(_) | Self::PutOff | Self::Forget => None,
        }
    }
}

/// The lifecycle periods in a realm's settings, in days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Days {
    /// How long users keep access after their end time.
    pub(super) grace: u32,
    /// The time from suspension to removal.
    pub(super) removal: u32,
    /// The time without use after which an account or client counts as unused.
    pub(super) unused: u32,
}

impl Days {
    /// Returns the length of the grace period, in ms.
    pub(super) fn grace_ms(self, cause: Cause) -> u64 {
        let days = if self.grace == 0 && cause == Cause::Unused { IDLE_GRACE_DAYS } else { self.grace };
        u64::from(days) * DAY_MS
    }

    /// Returns the time until removal, in ms; zero if removal is disabled.
    pub(super) fn removal_ms(self) -> u64 {
        u64::from(self.removal) * DAY_MS
    }
}

/// The state of an expiry that has been announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Known {
    pub(super) stage: Stage,
    pub(super) cause: Cause,
    /// The earliest time of the next stage, in ms; zero if there is none, or no email has been queued yet.
    pub(super) until_ms: u64,
    /// Whether the next stage may start now.
    pub(super) is_due: bool,
    /// Whether the stage's email was delivered late.
    pub(super) is_late: bool,
    pub(super) approved: bool,
}

impl Known {
    /// Returns whether a suspension or removal is due by `ms` and has not been approved.
    pub(super) fn ends_by(&self, ms: u64) -> bool {
        let ends = matches!(self.stage, Stage::PendingSuspension | Stage::PendingRemoval);
        ends && !self.approved && self.until_ms != 0 && self.until_ms <= ms
    }

    /// Returns the action that finishes the stage if it is due, or a postponement if the stage's email was late.
    fn end(&self, step: Step) -> Option<Step> {
        if self.is_due { Some(step) } else { self.is_late.then_some(Step::PutOff) }
    }
}

/// The lifecycle facts about a user's account or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Case {
    pub(super) now: u64,
    pub(super) days: Days,
    /// The end time in ms; zero if there is none.
    pub(super) end_ms: u64,
    /// When it was last used, or first became usable, in ms.
    pub(super) idle_since_ms: u64,
    /// Whether it can currently be used.
    pub(super) works: bool,
    /// Whether it is exempt from the lifecycle.
    pub(super) is_exempt: bool,
    pub(super) ending: Option<Known>,
}

impl Case {
    /// Returns the action that is due, if any.
    pub(super) fn next(&self) -> Option<Step> {
        let forget = self.ending.map(|_| Step::Forget);
        let has_end = self.end_ms != 0 && (self.days.grace != 0 || self.days.removal != 0);
        if self.is_exempt {
            return forget;
        }
        if has_end && self.end_ms <= self.now {
            return self.of(Cause::EndDate);
        }
        let is_unused = self.days.unused != 0 && self.idle_since_ms + u64::from(self.days.unused) * DAY_MS <= self.now;
        let comes_soon = has_end && self.end_ms - self.now <= u64::try_from(NOTICE.as_millis()).unwrap_or(u64::MAX);
        match self.ending.map(|known| (known.stage, known.cause)) {
            Some((_, Cause::Unused)) if self.days.unused != 0 && (is_unused || !self.works) => self.of(Cause::Unused),
            Some((Stage::Announced, _)) if comes_soon => None,
            Some(_) => forget,
            None if is_unused && self.works => Some(Step::Warn(Cause::Unused)),
            None => (comes_soon && self.works).then_some(Step::Announce),
        }
    }

    /// Returns the next action of an expiry with this cause.
    fn of(&self, cause: Cause) -> Option<Step> {
        let removes = self.days.removal != 0;
        let known = self.ending.filter(|known| known.cause == cause && known.stage != Stage::Announced);
        let Some(known) = known else {
            if self.works {
                return Some(Step::Warn(cause));
            }
            return if removes { Some(Step::AnnounceRemoval(cause)) } else { self.ending.map(|_| Step::Forget) };
        };
        match known.stage {
            // The user has not been warned yet, or was resumed.
            _ if self.works && (known.until_ms == 0 || known.stage != Stage::PendingSuspension) => {
                Some(Step::Warn(cause))
            }
            Stage::PendingSuspension if self.works => known.end(Step::Suspend(cause)),
            // It was suspended manually in the meantime, so what happens next is that administrator's decision.
            Stage::PendingSuspension if cause == Cause::Unused => Some(Step::Forget),
            Stage::Announced | Stage::PendingSuspension | Stage::Suspended if removes => {
                Some(Step::AnnounceRemoval(cause))
            }
            Stage::Announced | Stage::PendingSuspension => Some(Step::Keep(cause)),
            Stage::Suspended => None,
            Stage::PendingRemoval if !removes => Some(Step::Keep(cause)),
            Stage::PendingRemoval => known.end(Step::Remove(cause)),
        }
    }
}

#[cfg(test)]
mod tests {
    use Cause::{EndDate, Unused};
    use Stage::{Announced, PendingRemoval, PendingSuspension, Suspended};

    use super::*;

    const NOW: u64 = 1_000 * DAY_MS;
    const CASE: Case = Case {
        now: NOW,
        days: Days { grace: 7, removal: 30, unused: 0 },
        end_ms: 0,
        idle_since_ms: NOW,
        works: true,
        is_exempt: false,
        ending: None,
    };

    const fn at(stage: Stage, cause: Cause, is_due: bool) -> Known {
        Known { stage, cause, until_ms: NOW, is_due, is_late: false, approved: false }
    }

    #[test]
    fn an_end_date_goes_through_all_stages() {
        let case = |ending, works| Case { end_ms: NOW - 1, works, ending, ..CASE };
        for (ending, works, step) in [
            (None, true, Some(Step::Warn(EndDate))),
            (Some(at(Announced, EndDate, false)), true, Some(Step::Warn(EndDate))),
            (Some(at(PendingSuspension, EndDate, false)), true, None),
            (Some(at(PendingSuspension, EndDate, true)), true, Some(Step::Suspend(EndDate))),
            // The user was suspended manually.
            (Some(at(PendingSuspension, EndDate, false)), false, Some(Step::AnnounceRemoval(EndDate))),
            (Some(at(Suspended, EndDate, false)), false, Some(Step::AnnounceRemoval(EndDate))),
            (Some(at(PendingRemoval, EndDate, false)), false, None),
            (Some(at(PendingRemoval, EndDate, true)), false, Some(Step::Remove(EndDate))),
            // The user was resumed.
            (Some(at(PendingRemoval, EndDate, true)), true, Some(Step::Warn(EndDate))),
        ] {
            assert_eq!(case(ending, works).next(), step, "{ending:?} {works}");
            let exempt = Case { is_exempt: true, ..case(ending, works) };
            assert_eq!(exempt.next(), ending.map(|_| Step::Forget));
        }
        let late = Known { is_late: true, ..at(PendingRemoval, EndDate, false) };
        assert_eq!(case(Some(late), false).next(), Some(Step::PutOff));
        let not_told = Known { until_ms: 0, ..at(PendingSuspension, EndDate, false) };
        assert_eq!(case(Some(not_told), true).next(), Some(Step::Warn(EndDate)));
    }

    #[test]
    fn an_end_date_is_announced_once_and_two_weeks_before() {
        let next = |days: u64, ending| Case { end_ms: NOW + days * DAY_MS, ending, ..CASE }.next();
        assert_eq!(next(15, None), None);
        assert_eq!(next(14, None), Some(Step::Announce));
        assert_eq!(next(1, Some(at(Announced, EndDate, false))), None);
        assert_eq!(next(90, Some(at(Announced, EndDate, false))), Some(Step::Forget), "it was put off");
    }

    #[test]
    fn without_a_grace_an_end_date_acts_by_itself_and_only_a_removal_is_left() {
        let out = Case { end_ms: NOW - 1, works: false, days: Days { grace: 0, ..CASE.days }, ..CASE };
        assert_eq!(out.next(), Some(Step::AnnounceRemoval(EndDate)));
        assert_eq!(Case { days: Days::default(), ..out }.next(), None, "as in 0.2");
        let kept = Case { days: Days { grace: 7, ..Days::default() }, ..out };
        assert_eq!(kept.next(), None, "who left before the grace stays out, and is told nothing");
    }

    #[test]
    fn removals_stop_when_the_realm_removes_no_more() {
        let case = Case { end_ms: NOW - 1, works: false, days: Days { removal: 0, ..CASE.days }, ..CASE };
        let pending = Case { ending: Some(at(PendingRemoval, EndDate, true)), ..case };
        assert_eq!(pending.next(), Some(Step::Keep(EndDate)));
        assert_eq!(Case { ending: Some(at(Suspended, EndDate, false)), ..case }.next(), None);
    }

    #[test]
    fn what_nobody_uses_ends_and_a_use_takes_it_back() {
        let idle =
            Case { days: Days { grace: 0, removal: 30, unused: 100 }, idle_since_ms: NOW - 100 * DAY_MS, ..CASE };
        let used = Case { idle_since_ms: NOW - 99 * DAY_MS, ..idle };
        assert_eq!((idle.next(), used.next()), (Some(Step::Warn(Unused)), None));
        assert_eq!(Case { works: false, ..idle }.next(), None, "somebody suspended it");
        for (ending, works, of_idle, of_used) in [
            (Some(at(PendingSuspension, Unused, true)), true, Some(Step::Suspend(Unused)), Some(Step::Forget)),
            // A suspension is also a status change, from which the days without use are counted.
            (Some(at(PendingRemoval, Unused, false)), false, None, None),
            (Some(at(PendingRemoval, Unused, true)), false, Some(Step::Remove(Unused)), Some(Step::Remove(Unused))),
            (Some(at(PendingSuspension, Unused, true)), false, Some(Step::Forget), Some(Step::Forget)),
        ] {
            let next = |case: Case| Case { works, ending, ..case }.next();
            assert_eq!((next(idle), next(used)), (of_idle, of_used), "{ending:?} {works}");
        }
        let ended = Case { end_ms: NOW - 1, ending: Some(at(PendingSuspension, Unused, true)), ..idle };
        assert_eq!(ended.next(), Some(Step::Warn(EndDate)), "each cause has a mail of its own");
    }
}
