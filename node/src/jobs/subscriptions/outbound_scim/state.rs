//! The leader's memory of its work for one SCIM target. A new leader has none, so it starts with a pass.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::time::Duration;

use raft_store_core::Timestamp;
use tokio::time::Instant;
use woad_events::PublishedEvent;
use woad_events::scim::ReconcileCursor;
use woad_identity::{GroupId, UserId};

/// The delays before the retries of a user whose request failed. After the last one, each pass retries them.
const RETRY_DELAYS: [Duration; 3] = [Duration::from_secs(2), Duration::from_secs(15), Duration::from_secs(60)];

/// A pass over the selected and provisioned users.
#[derive(Clone, Copy)]
pub(super) struct ReconcilePass {
    pub(super) cursor: ReconcileCursor,
    /// For a full pass, which resends every user, the time and revision at which it started.
    pub(super) full_since: Option<(Timestamp, u64)>,
}

/// The users who wait to be added to one group in a single request.
pub(super) struct PendingMembers {
    /// The order is random, so that the same failing members do not always come first.
    pub(super) users: HashSet<UserId>,
    /// The number of requests that have failed since the last success.
    pub(super) failures: u32,
    pub(super) since: Instant,
    /// The size of the next request. It halves after a failure, until the member who causes it is found.
    pub(super) batch_size: usize,
}

/// The progress of provisioning that is not stored.
#[derive(Default)]
pub(in crate::jobs::subscriptions) struct ReconciliationState {
    pub(super) pass: Option<ReconcilePass>,
    /// The progress of a pass that only removes access, after a change of a whole group or role.
    pub(super) removal_pass: Option<ReconcileCursor>,
    /// When the next pass is due. `None`: immediately.
    pub(super) next_pass: Option<Instant>,
    /// The last event that was examined for access to remove.
    pub(super) scanned_until: u64,
    /// The groups that were sent since the last pass started, with the name that was sent.
    pub(super) sent_groups: BTreeMap<GroupId, Option<String>>,
    /// The additions that are not sent yet, by the group's ID at the target.
    pub(super) pending_members: BTreeMap<String, PendingMembers>,
    /// The number of items that failed for the first time since the last success.
    pub(super) consecutive_failures: u32,
    /// The users who are named in inherited events and have already been resent.
    pub(super) resent: BTreeSet<UserId>,
    /// The last event that existed when this leader first served the target.
    inherited_until: Option<u64>,
    /// The number of failures of each failing user.
    failures: BTreeMap<UserId, usize>,
    /// The scheduled retries, earliest first.
    pub(super) retries: BTreeSet<(Instant, UserId)>,
}

impl ReconciliationState {
    /// Records the realm's last event, if this is this leader's first turn.
    pub(in crate::jobs::subscriptions) fn record_first_turn(&mut self, last_event: u64) {
        self.inherited_until.get_or_insert(last_event);
    }

    /// Returns whether a user must be sent regardless of the ledger, because a previous leader may have acted on this
    /// event without recording it.
    pub(super) fn must_resend(&self, event: &PublishedEvent, user: UserId) -> bool {
        self.inherited_until.is_some_and(|until| event.position <= until) && !self.resent.contains(&user)
    }

    /// Schedules a retry for a user whose request has failed, or forgets the failures of one whose request has not.
    pub(super) fn record_result(&mut self, user: UserId, has_failed: bool) {
        if !has_failed {
            self.failures.remove(&user);
            return;
        }
        let failures = self.failures.entry(user).or_default();
        self.retries.extend(RETRY_DELAYS.get(*failures).map(|delay| (Instant::now() + *delay, user)));
        *failures += 1;
    }

    pub(super) fn due_retry(&self) -> Option<(Instant, UserId)> {
        self.retries.first().copied().filter(|(due, _)| *due <= Instant::now())
    }

    pub(super) fn is_pass_due(&self) -> bool {
        self.next_pass.is_none_or(|next| next <= Instant::now())
    }

    pub(in crate::jobs::subscriptions) fn is_in_progress(&self) -> bool {
        self.pass.is_some() || self.removal_pass.is_some() || !self.pending_members.is_empty()
    }

    pub(in crate::jobs::subscriptions) fn is_due(&self) -> bool {
        self.is_in_progress() || self.is_pass_due() || self.due_retry().is_some()
    }
}
