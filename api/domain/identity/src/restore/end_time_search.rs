//! Finds the end times of accounts and memberships that fall after the restore point, and holds them.

use std::collections::VecDeque;

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, View};

use super::end_time_record::{HeldEndTime, HeldEndTimes, record};
use super::paged_scan::PagedScan;
use crate::RecordKey as _;
use crate::access::Caller;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group::{Membership, Memberships, ROOT};
use crate::users::user::{self, UserStatus, Users};

/// Maximum number of mutations in one [`hold_end_times`] transaction. The store allows 1,024.
const MAX_MUTATIONS: usize = 400;

/// An end time after the restore point that is to be held.
#[derive(Clone, Debug)]
pub struct FutureEndTime {
    /// The record that expires at this time.
    pub(super) record: ExpiringRecord,
    /// The end time that applies while the original end time is held; zero if there is none.
    extended_ms: u64,
}

/// An account or a membership with an end time.
#[derive(Clone, Debug)]
pub(super) enum ExpiringRecord {
    Account {
        user: (RealmId, UserId),
        /// The account's end time, cluster time in ms.
        end_ms: u64,
        /// The number of mutations needed to hold the end time.
        mutation_count: usize,
    },
    Membership(StoredRecord<Memberships>),
}

impl FutureEndTime {
    const fn new(record: ExpiringRecord) -> Self {
        Self { record, extended_ms: 0 }
    }

    const fn mutation_count(&self) -> usize {
        match self.record {
            ExpiringRecord::Account { mutation_count, .. } => mutation_count,
            // The record, its index entry, two sets, and the held end time.
            ExpiringRecord::Membership(_) => 5,
        }
    }

    pub(super) fn user(&self) -> (&RealmId, UserId) {
        match &self.record {
            ExpiringRecord::Account { user, .. } => (&user.0, user.1),
            ExpiringRecord::Membership(stored) => (stored.realm_id(), stored.user_id()),
        }
    }

    /// Returns the end time to hold if the record must not outlast its end time in the `last` state. Returns `None` if
    /// the record was not extended there, in which case the end time applies unchanged.
    pub(super) fn with_extension_from(self, last: &View<'_>) -> Result<Option<Self>, AbortError> {
        let (end_ms, newest_ms) = match &self.record {
            ExpiringRecord::Account { user, end_ms, .. } => {
                (*end_ms, user::get(last, &user.0, user.1)?.map(|newest| newest.row.end_time_ms))
            }
            ExpiringRecord::Membership(stored) => {
                // A membership that was granted again for a later period was not extended.
                let starts_ms = stored.row.starts_ms.max(last.now().0);
                let newest = last.get::<Memberships>(&stored.key)?.filter(|newest| newest.row.starts_ms <= starts_ms);
                (stored.row.expires_ms, newest.map(|newest| newest.row.expires_ms))
            }
        };
        let extended_ms = newest_ms.filter(|newest| *newest == 0 || *newest > end_ms);
        Ok(extended_ms.map(|extended_ms| Self { extended_ms, ..self }))
    }
}

/// A scan for the end times that fall after the restore point.
pub struct EndTimeScanner<'a> {
    restore_point: &'a View<'a>,
    users: PagedScan<Users>,
    memberships: PagedScan<Memberships>,
    pending: VecDeque<FutureEndTime>,
}

impl<'a> EndTimeScanner<'a> {
    /// Creates a scanner over `restore_point_view`, the state at the restore point. The view's time must be that of the restore
    /// point, because expired memberships are not visible.
    #[must_use]
    pub const fn new(restore_point_view: &'a View<'a>) -> Self {
        Self {
            restore_point: restore_point_view,
            users: PagedScan::new(),
            memberships: PagedScan::new(),
            pending: VecDeque::new(),
        }
    }

    /// Creates a scanner for the end times of accounts only.
    pub(super) fn for_accounts(restore_point: &'a View<'a>) -> Self {
        Self { memberships: PagedScan::empty(), ..Self::new(restore_point) }
    }

    /// Creates a scanner for the end times of memberships only.
    pub(super) fn for_memberships(restore_point: &'a View<'a>) -> Self {
        Self { users: PagedScan::empty(), ..Self::new(restore_point) }
    }

    /// Returns the end times for the next [`hold_end_times`] transaction, or `None` if there are no more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(&mut self) -> Result<Option<Vec<FutureEndTime>>, AbortError> {
        let mut step = Vec::new();
        let mut mutations = 0;
        loop {
            while let Some(date) = self.pending.pop_front() {
                if mutations + date.mutation_count() > MAX_MUTATIONS && !step.is_empty() {
                    self.pending.push_front(date);
                    return Ok(Some(step));
                }
                mutations += date.mutation_count();
                step.push(date);
            }
            if !self.read_next_page()? {
                return Ok(Some(step).filter(|step| !step.is_empty()));
            }
        }
    }

    /// Reads the next page of rows. Returns `false` after the last page.
    fn read_next_page(&mut self) -> Result<bool, AbortError> {
        let now = self.restore_point.now().0;
        if let Some(users) = self.users.next_page(self.restore_point)? {
            let deleting = UserStatus::Deleting.to_stored();
            let expiring =
                users.into_iter().filter(|stored| stored.row.end_time_ms > now && stored.row.status != deleting);
            self.pending.extend(expiring.map(|stored| {
                FutureEndTime::new(ExpiringRecord::Account {
                    end_ms: stored.row.end_time_ms,
                    // The record, the set of administrators, one set for each email address, and the held end time.
                    mutation_count: 3 + stored.row.emails.len(),
                    user: stored.key,
                })
            }));
            return Ok(true);
        }
        let Some(memberships) = self.memberships.next_page(self.restore_point)? else { return Ok(false) };
        let expiring = memberships.into_iter().filter(|stored| stored.row.expires_ms > now);
        self.pending.extend(expiring.map(|stored| FutureEndTime::new(ExpiringRecord::Membership(stored))));
        Ok(true)
    }
}

/// Moves these end times to the list of held end times and returns how many were moved. Skips an end time that has
/// changed in the meantime, for example through a reapplied revocation.
///
/// # Errors
/// When storage fails.
pub fn hold_end_times(tx: &mut Tx<'_>, step: &[FutureEndTime]) -> Result<usize, AbortError> {
    let mut held_count = 0;
    for date in step {
        held_count += usize::from(match &date.record {
            ExpiringRecord::Account { user, end_ms, .. } => hold_account(tx, user, *end_ms, date.extended_ms)?,
            ExpiringRecord::Membership(stored) => hold_membership(tx, stored, date.extended_ms)?,
        });
    }
    Ok(held_count)
}

fn hold_account(tx: &mut Tx<'_>, key: &(RealmId, UserId), end_ms: u64, extended_ms: u64) -> Result<bool, AbortError> {
    let Some(user) = user::get(tx, &key.0, key.1)?.filter(|user| user.row.end_time_ms == end_ms) else {
        return Ok(false);
    };
    let row = user::User { end_time_ms: extended_ms, ..user.row };
    // Cannot fail with `DuplicateKeyError`: neither a name nor an identity changed.
    let _ = tx.put::<Users>(key.clone(), row)?;
    store_held_date(tx, (key.0.clone(), key.1, ROOT), end_ms, extended_ms)
}

/// Writes the membership again, since it may have expired between the restore point and now.
fn hold_membership(tx: &mut Tx<'_>, stored: &StoredRecord<Memberships>, extended_ms: u64) -> Result<bool, AbortError> {
    let now = tx.get::<Memberships>(&stored.key)?;
    if now.is_some_and(|now| now.row != stored.row) || user::get(tx, stored.realm_id(), stored.user_id())?.is_none() {
        return Ok(false);
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Memberships>(stored.key.clone(), Membership { expires_ms: extended_ms, ..stored.row.clone() })?;
    store_held_date(tx, stored.key.clone(), stored.row.expires_ms, extended_ms)
}

fn store_held_date(
    tx: &mut Tx<'_>,
    key: (RealmId, UserId, GroupId),
    end_ms: u64,
    extended_ms: u64,
) -> Result<bool, AbortError> {
    record(tx, "held_end_date.hold", &key, end_ms, &Caller::system())?;
    let held_ms = tx.now().0;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<HeldEndTimes>(key, HeldEndTime { end_ms, held_ms, extended_ms, inherited_ms: 0 })?;
    Ok(true)
}
