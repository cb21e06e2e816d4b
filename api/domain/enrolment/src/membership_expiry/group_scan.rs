//! Finds the groups whose members may need expiry notices.
//!
//! Memberships have no index by expiry. It would add a mutation for each one that is removed, and leaving
//! [`MAX_MEMBERSHIPS`](woad_identity::users::group::MAX_MEMBERSHIPS) groups would no longer fit in one transaction.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, View};
use woad_identity::lifecycle::membership_expiry_cursor::ExpiryNotices;
use woad_identity::users::group::Memberships;
use woad_identity::{GroupId, RealmId, UserId};

use super::notice_horizon_ms;

/// The number of memberships that one step reads.
const STEP_SIZE: usize = 1_000;

/// A sequential pass over the memberships of a realm in which notices are [enabled](super::is_enabled).
#[derive(Debug, Default)]
pub struct ExpiringGroupScan {
    /// The key of the last membership read.
    after: Option<(RealmId, UserId, GroupId)>,
    groups: BTreeSet<GroupId>,
}

impl ExpiringGroupScan {
    /// Reads the next memberships, and returns whether there may be more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(&mut self, view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
        let horizon_ms = notice_horizon_ms(view);
        let page = view.scan::<Memberships>(realm, self.after.as_ref(), STEP_SIZE)?;
        let expiring = page.iter().filter(|membership| (1..=horizon_ms).contains(&membership.row.expires_ms));
        self.groups.extend(expiring.map(|membership| membership.key.2));
        if let Some(last) = page.get(STEP_SIZE - 1) {
            self.after = Some(last.key.clone());
            return Ok(true);
        }
        // An interrupted round of notices still owes the managers their email, even if no member is left to notify.
        let notices = view.scan::<ExpiryNotices>(realm, None, usize::MAX)?;
        let interrupted = notices.iter().filter(|notice| notice.row.notifying_until_ms != 0);
        self.groups.extend(interrupted.map(|notice| notice.key.1));
        Ok(false)
    }

    /// Returns the groups for which [`next_batch`](super::next_batch) may return a batch.
    #[must_use]
    pub fn into_groups(self) -> BTreeSet<GroupId> {
        self.groups
    }
}
