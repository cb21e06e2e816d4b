//! Which step comes next: decided from plain facts.

use woad_identity::ending::{Cause, Stage};
use woad_identity::outbox::Priority;

use super::{IDLE_GRACE_DAYS, NOTICE};
use crate::day::DAY_MS;
use crate::letter::Letter;

/// Something that is done with somebody's account, or with a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Say that the end date comes.
    Announce,
    /// Say that it has passed, or that nobody uses the account or client: the grace begins.
    Warn(Cause),
    /// Suspend.
    Suspend(Cause),
    /// Say that what is suspended, or has ended by itself, will be removed.
    AnnounceRemoval(Cause),
    /// Delete.
    Remove(Cause),
    /// Leave it suspended: the realm does not remove any more.
    Keep(Cause),
    /// Let the stage last longer, since its mail came late.
    PutOff,
    /// Forget what was announced: it has another end, is used again, or is exempt.
    Forget,
}

impl Step {
    /// Whether it takes something away, so that many of them at once need somebody's agreement.
    #[must_use]
    pub const fn ends(self) -> bool {
        matches!(self, Self::Suspend(_) | Self::Remove(_))
    }

    /// The priority of the email without which this step is not taken. `None`: it waits for no email, as suspensions and removals
    /// never do.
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

/// The days that a realm's settings give.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Days {
    /// That people work on after their end date.
    pub(super) grace: u32,
    /// From the suspension to the removal.
    pub(super) removal: u32,
    /// Without use.
    pub(super) unused: u32,
}

impl Days {
    /// How long the grace lasts, in ms.
    pub(super) fn grace_ms(self, cause: Cause) -> u64 {
        let days = if self.grace == 0 && cause == Cause::Unused { IDLE_GRACE_DAYS } else { self.grace };
        u64::from(days) * DAY_MS
    }

    /// How long it is until the removal, in ms; zero: there is none.
    pub(super) fn removal_ms(self) -> u64 {
        u64::from(self.removal) * DAY_MS
    }
}

/// What was announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Known {
    pub(super) stage: Stage,
    pub(super) cause: Cause,
    /// When the next stage may come, in ms; zero: there is none, or no mail was written yet.
    pub(super) until_ms: u64,
    /// Whether it may come now.
    pub(super) is_due: bool,
    /// Whether the stage's mail came late.
    pub(super) is_late: bool,
    pub(super) approved: bool,
}

impl Known {
    /// Whether it is to be suspended or removed by then, and nobody has agreed.
    pub(super) fn ends_by(&self, ms: u64) -> bool {
        let ends = matches!(self.stage, Stage::PendingSuspension | Stage::PendingRemoval);
        ends && !self.approved && self.until_ms != 0 && self.until_ms <= ms
    }

    /// The step that ends the stage, if it may come.
    fn end(&self, step: Step) -> Option<Step> {
        if self.is_due { Some(step) } else { self.is_late.then_some(Step::PutOff) }
    }
}

/// A person's account, or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Case {
    pub(super) now: u64,
    pub(super) days: Days,
    /// The end date in ms; zero: there is none.
    pub(super) end_ms: u64,
    /// When it was last used, or could be used at first, in ms.
    pub(super) idle_since_ms: u64,
    /// Whether it can be used now.
    pub(super) works: bool,
    /// Whether none of this is for it.
    pub(super) is_exempt: bool,
    pub(super) ending: Option<Known>,
}

impl Case {
    /// The step that is due; `None`: none is.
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

    /// The next step of what ends for this cause.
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
            // Nobody has told them yet, or they were let in again.
            _ if self.works && (known.until_ms == 0 || known.stage != Stage::PendingSuspension) => {
                Some(Step::Warn(cause))
            }
            Stage::PendingSuspension if self.works => known.end(Step::Suspend(cause)),
            // Somebody suspended it meanwhile, and decides what becomes of it.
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
            // Somebody suspended them by hand.
            (Some(at(PendingSuspension, EndDate, false)), false, Some(Step::AnnounceRemoval(EndDate))),
            (Some(at(Suspended, EndDate, false)), false, Some(Step::AnnounceRemoval(EndDate))),
            (Some(at(PendingRemoval, EndDate, false)), false, None),
            (Some(at(PendingRemoval, EndDate, true)), false, Some(Step::Remove(EndDate))),
            // They were let in again.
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
            // A suspension is a change, too, from which the days count.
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
