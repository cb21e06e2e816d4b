//! Determines the next lifecycle action from plain facts.

use raft_store_core::DAY_MS;
use woad_identity::events::outbox::Priority;
use woad_identity::lifecycle::expiry::{ExpiryCause, ExpiryStage};

use super::{IDLE_GRACE_DAYS, NOTICE_PERIOD};
use crate::email::EmailKind;

/// An action on a user's account or on a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LifecycleAction {
    /// Announce the upcoming end time.
    Announce,
    /// Warn that the end time has passed or that the account or client is unused. This starts the grace period.
    Warn(ExpiryCause),
    /// Suspend the account or client.
    Suspend(ExpiryCause),
    /// Announce the removal of an account or client that is suspended or has expired by itself.
    AnnounceRemoval(ExpiryCause),
    /// Delete the account or client.
    Remove(ExpiryCause),
    /// Leave it suspended, because the realm no longer removes expired accounts and clients.
    KeepSuspended(ExpiryCause),
    /// Extend the current stage, because its email was delivered late.
    Postpone,
    /// Cancel the announced expiry, because the account or client has a new end time, is in use again, or is exempt.
    Cancel,
}

impl LifecycleAction {
    /// Returns whether the action suspends or removes, so that many of them at once need an administrator's approval.
    #[must_use]
    pub const fn is_destructive(self) -> bool {
        matches!(self, Self::Suspend(_) | Self::Remove(_))
    }

    /// Returns the priority of the email that must be queued for this action to be applied, or `None` if it waits for
    /// no email. Suspensions and removals never wait.
    #[must_use]
    pub const fn required_email(self) -> Option<Priority> {
        match self {
            Self::Announce => Some(EmailKind::AccountExpiring.priority()),
            Self::Warn(_) => Some(EmailKind::AccountInGrace.priority()),
            Self::AnnounceRemoval(_) => Some(EmailKind::AccountExpired.priority()),
            Self::Suspend(_) | Self::Remove(_) | Self::KeepSuspended(_) | Self::Postpone | Self::Cancel => None,
        }
    }
}

/// The lifecycle periods in a realm's settings, in days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LifecycleDays {
    /// How long users keep access after their end time.
    pub(super) grace: u32,
    /// The time from suspension to removal.
    pub(super) removal: u32,
    /// The time without use after which an account or client counts as unused.
    pub(super) unused: u32,
}

impl LifecycleDays {
    /// Returns the length of the grace period, in ms.
    pub(super) fn grace_ms(self, cause: ExpiryCause) -> u64 {
        let days = if self.grace == 0 && cause == ExpiryCause::Unused { IDLE_GRACE_DAYS } else { self.grace };
        u64::from(days) * DAY_MS
    }

    /// Returns the time until removal, in ms; zero if removal is disabled.
    pub(super) fn removal_ms(self) -> u64 {
        u64::from(self.removal) * DAY_MS
    }
}

/// The state of an expiry that has been announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ExpiryState {
    pub(super) stage: ExpiryStage,
    pub(super) cause: ExpiryCause,
    /// The earliest time of the next stage, in ms; zero if there is none, or no email has been queued yet.
    pub(super) until_ms: u64,
    /// Whether the next stage may start now.
    pub(super) is_due: bool,
    /// Whether the stage's email was delivered late.
    pub(super) is_late: bool,
    pub(super) approved: bool,
}

impl ExpiryState {
    /// Returns whether a suspension or removal is due by `ms` and has not been approved.
    pub(super) fn needs_approval_by(&self, ms: u64) -> bool {
        let is_pending = matches!(self.stage, ExpiryStage::PendingSuspension | ExpiryStage::PendingRemoval);
        is_pending && !self.approved && self.until_ms != 0 && self.until_ms <= ms
    }

    /// Returns the action that finishes the stage if it is due, or a postponement if the stage's email was late.
    fn finish_stage(&self, action: LifecycleAction) -> Option<LifecycleAction> {
        if self.is_due { Some(action) } else { self.is_late.then_some(LifecycleAction::Postpone) }
    }
}

/// The lifecycle facts about a user's account or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LifecycleState {
    pub(super) now_ms: u64,
    pub(super) days: LifecycleDays,
    /// The end time in ms; zero if there is none.
    pub(super) end_time_ms: u64,
    /// When it was last used, or first became usable, in ms.
    pub(super) idle_since_ms: u64,
    /// Whether it can currently be used.
    pub(super) is_usable: bool,
    /// Whether it is exempt from the lifecycle.
    pub(super) is_exempt: bool,
    pub(super) expiry: Option<ExpiryState>,
}

impl LifecycleState {
    /// Returns whether it counts as unused at this time, unless it is used before.
    pub(super) fn is_unused_at(&self, ms: u64) -> bool {
        self.days.unused != 0 && self.idle_since_ms + u64::from(self.days.unused) * DAY_MS <= ms
    }

    /// Returns the action that is due, if any.
    pub(super) fn next_action(&self) -> Option<LifecycleAction> {
        let cancel = self.expiry.map(|_| LifecycleAction::Cancel);
        let has_end = self.end_time_ms != 0 && (self.days.grace != 0 || self.days.removal != 0);
        if self.is_exempt {
            return cancel;
        }
        if has_end && self.end_time_ms <= self.now_ms {
            return self.next_action_for(ExpiryCause::EndTime);
        }
        let is_unused = self.is_unused_at(self.now_ms);
        let expires_soon =
            has_end && self.end_time_ms - self.now_ms <= u64::try_from(NOTICE_PERIOD.as_millis()).unwrap_or(u64::MAX);
        match self.expiry.map(|expiry_state| (expiry_state.stage, expiry_state.cause)) {
            Some((_, ExpiryCause::Unused)) if self.days.unused != 0 && (is_unused || !self.is_usable) => {
                self.next_action_for(ExpiryCause::Unused)
            }
            Some((ExpiryStage::Announced, _)) if expires_soon => None,
            Some(_) => cancel,
            None if is_unused && self.is_usable => Some(LifecycleAction::Warn(ExpiryCause::Unused)),
            None => (expires_soon && self.is_usable).then_some(LifecycleAction::Announce),
        }
    }

    /// Returns the next action of an expiry with this cause.
    fn next_action_for(&self, cause: ExpiryCause) -> Option<LifecycleAction> {
        let removes = self.days.removal != 0;
        let expiry_state = self
            .expiry
            .filter(|expiry_state| expiry_state.cause == cause && expiry_state.stage != ExpiryStage::Announced);
        let Some(expiry_state) = expiry_state else {
            if self.is_usable {
                return Some(LifecycleAction::Warn(cause));
            }
            return if removes {
                Some(LifecycleAction::AnnounceRemoval(cause))
            } else {
                self.expiry.map(|_| LifecycleAction::Cancel)
            };
        };
        match expiry_state.stage {
            // The user has not been warned yet, or was resumed.
            _ if self.is_usable
                && (expiry_state.until_ms == 0 || expiry_state.stage != ExpiryStage::PendingSuspension) =>
            {
                Some(LifecycleAction::Warn(cause))
            }
            ExpiryStage::PendingSuspension if self.is_usable => {
                expiry_state.finish_stage(LifecycleAction::Suspend(cause))
            }
            // It was suspended manually in the meantime, so what happens next is that administrator's decision.
            ExpiryStage::PendingSuspension if cause == ExpiryCause::Unused => Some(LifecycleAction::Cancel),
            ExpiryStage::Announced | ExpiryStage::PendingSuspension | ExpiryStage::Suspended if removes => {
                Some(LifecycleAction::AnnounceRemoval(cause))
            }
            ExpiryStage::Announced | ExpiryStage::PendingSuspension => Some(LifecycleAction::KeepSuspended(cause)),
            ExpiryStage::Suspended => None,
            ExpiryStage::PendingRemoval if !removes => Some(LifecycleAction::KeepSuspended(cause)),
            ExpiryStage::PendingRemoval => expiry_state.finish_stage(LifecycleAction::Remove(cause)),
        }
    }
}

#[cfg(test)]
mod tests {
    use ExpiryCause::{EndTime, Unused};
    use ExpiryStage::{Announced, PendingRemoval, PendingSuspension, Suspended};

    use super::*;

    const NOW: u64 = 1_000 * DAY_MS;
    const DEFAULT_STATE: LifecycleState = LifecycleState {
        now_ms: NOW,
        days: LifecycleDays { grace: 7, removal: 30, unused: 0 },
        end_time_ms: 0,
        idle_since_ms: NOW,
        is_usable: true,
        is_exempt: false,
        expiry: None,
    };

    const fn expiry_at(stage: ExpiryStage, cause: ExpiryCause) -> ExpiryState {
        ExpiryState { stage, cause, until_ms: NOW, is_due: false, is_late: false, approved: false }
    }

    const fn due_expiry_at(stage: ExpiryStage, cause: ExpiryCause) -> ExpiryState {
        ExpiryState { is_due: true, ..expiry_at(stage, cause) }
    }

    #[test]
    fn end_time_goes_through_all_stages() {
        let ended = LifecycleState { end_time_ms: NOW - 1, ..DEFAULT_STATE };
        for (expiry, is_usable, action) in [
            (None, true, Some(LifecycleAction::Warn(EndTime))),
            (Some(expiry_at(Announced, EndTime)), true, Some(LifecycleAction::Warn(EndTime))),
            (Some(expiry_at(PendingSuspension, EndTime)), true, None),
            (Some(due_expiry_at(PendingSuspension, EndTime)), true, Some(LifecycleAction::Suspend(EndTime))),
            // The user was suspended manually.
            (Some(expiry_at(PendingSuspension, EndTime)), false, Some(LifecycleAction::AnnounceRemoval(EndTime))),
            (Some(expiry_at(Suspended, EndTime)), false, Some(LifecycleAction::AnnounceRemoval(EndTime))),
            (Some(expiry_at(PendingRemoval, EndTime)), false, None),
            (Some(due_expiry_at(PendingRemoval, EndTime)), false, Some(LifecycleAction::Remove(EndTime))),
            // The user was resumed.
            (Some(due_expiry_at(PendingRemoval, EndTime)), true, Some(LifecycleAction::Warn(EndTime))),
        ] {
            let state = LifecycleState { is_usable, expiry, ..ended };
            assert_eq!(state.next_action(), action, "{expiry:?} {is_usable}");
            let exempt = LifecycleState { is_exempt: true, ..state };
            assert_eq!(exempt.next_action(), expiry.map(|_| LifecycleAction::Cancel));
        }
        let late = ExpiryState { is_late: true, ..expiry_at(PendingRemoval, EndTime) };
        let suspended = LifecycleState { is_usable: false, expiry: Some(late), ..ended };
        assert_eq!(suspended.next_action(), Some(LifecycleAction::Postpone));
        let not_told = ExpiryState { until_ms: 0, ..expiry_at(PendingSuspension, EndTime) };
        let usable = LifecycleState { is_usable: true, expiry: Some(not_told), ..ended };
        assert_eq!(usable.next_action(), Some(LifecycleAction::Warn(EndTime)));
    }

    #[test]
    fn end_time_is_announced_once_two_weeks_ahead() {
        let action_for = |days: u64, expiry| {
            LifecycleState { end_time_ms: NOW + days * DAY_MS, expiry, ..DEFAULT_STATE }.next_action()
        };
        assert_eq!(action_for(15, None), None);
        assert_eq!(action_for(14, None), Some(LifecycleAction::Announce));
        assert_eq!(action_for(1, Some(expiry_at(Announced, EndTime))), None);
        assert_eq!(
            action_for(90, Some(expiry_at(Announced, EndTime))),
            Some(LifecycleAction::Cancel),
            "the end time was postponed"
        );
    }

    #[test]
    fn without_a_grace_period_the_end_time_applies_by_itself_and_only_removal_remains() {
        let expired = LifecycleState {
            end_time_ms: NOW - 1,
            is_usable: false,
            days: LifecycleDays { grace: 0, ..DEFAULT_STATE.days },
            ..DEFAULT_STATE
        };
        assert_eq!(expired.next_action(), Some(LifecycleAction::AnnounceRemoval(EndTime)));
        assert_eq!(
            LifecycleState { days: LifecycleDays::default(), ..expired }.next_action(),
            None,
            "no action without lifecycle settings, as in release 0.2"
        );
        let with_grace = LifecycleState { days: LifecycleDays { grace: 7, ..LifecycleDays::default() }, ..expired };
        assert_eq!(
            with_grace.next_action(),
            None,
            "an account that expired before the grace period was set stays expired and is not notified"
        );
    }

    #[test]
    fn pending_removals_stop_when_removal_is_disabled() {
        let state = LifecycleState {
            end_time_ms: NOW - 1,
            is_usable: false,
            days: LifecycleDays { removal: 0, ..DEFAULT_STATE.days },
            ..DEFAULT_STATE
        };
        let pending = LifecycleState { expiry: Some(due_expiry_at(PendingRemoval, EndTime)), ..state };
        assert_eq!(pending.next_action(), Some(LifecycleAction::KeepSuspended(EndTime)));
        assert_eq!(LifecycleState { expiry: Some(expiry_at(Suspended, EndTime)), ..state }.next_action(), None);
    }

    #[test]
    fn unused_account_expires_and_a_use_cancels_the_expiry() {
        let idle = LifecycleState {
            days: LifecycleDays { grace: 0, removal: 30, unused: 100 },
            idle_since_ms: NOW - 100 * DAY_MS,
            ..DEFAULT_STATE
        };
        let used = LifecycleState { idle_since_ms: NOW - 99 * DAY_MS, ..idle };
        assert_eq!((idle.next_action(), used.next_action()), (Some(LifecycleAction::Warn(Unused)), None));
        assert_eq!(
            LifecycleState { is_usable: false, ..idle }.next_action(),
            None,
            "the account was suspended manually"
        );
        for (expiry, works, expected_idle, expected_used) in [
            (
                Some(due_expiry_at(PendingSuspension, Unused)),
                true,
                Some(LifecycleAction::Suspend(Unused)),
                Some(LifecycleAction::Cancel),
            ),
            // A suspension is also a status change, from which the days without use are counted.
            (Some(expiry_at(PendingRemoval, Unused)), false, None, None),
            (
                Some(due_expiry_at(PendingRemoval, Unused)),
                false,
                Some(LifecycleAction::Remove(Unused)),
                Some(LifecycleAction::Remove(Unused)),
            ),
            (
                Some(due_expiry_at(PendingSuspension, Unused)),
                false,
                Some(LifecycleAction::Cancel),
                Some(LifecycleAction::Cancel),
            ),
        ] {
            let action_for = |state: LifecycleState| LifecycleState { is_usable: works, expiry, ..state }.next_action();
            assert_eq!((action_for(idle), action_for(used)), (expected_idle, expected_used), "{expiry:?} {works}");
        }
        let ended =
            LifecycleState { end_time_ms: NOW - 1, expiry: Some(due_expiry_at(PendingSuspension, Unused)), ..idle };
        assert_eq!(ended.next_action(), Some(LifecycleAction::Warn(EndTime)), "each cause has its own email");
    }
}
