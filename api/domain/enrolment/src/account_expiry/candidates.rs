//! Narrows a run to the users and clients whose expiry may start now. Those whose expiry has started are found by their
//! expiry records.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::listing::clients::client_id;
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::{ClientId, UserId};

use super::NOTICE_PERIOD;

/// The interval between scans of all users, in a realm that suspends unused accounts.
pub(super) const FULL_SCAN_INTERVAL_MS: u64 = DAY_MS;
/// How long before the previous run a user may have been modified without that run seeing it: a transaction takes its
/// time before it commits, and the lists are older than the run.
const MODIFICATION_MARGIN_MS: u64 = 120_000;

/// The accounts that may become unused before the next scan of all users. The lists do not know when an account was
/// last used, so each run passes these on to the next. With the default value, a run scans all users.
#[derive(Clone, Debug, Default)]
pub struct UnusedUsers {
    /// The realm's `unused_account_days` when all users were scanned.
    days: u32,
    /// When that scan started, in cluster time in ms.
    scanned_ms: u64,
    /// When the last run started, in cluster time in ms.
    checked_ms: u64,
    pub(super) ids: Vec<UserId>,
}

impl UnusedUsers {
    /// Returns whether the next run must scan all users.
    pub(super) const fn is_outdated(&self, realm: &Realm, now_ms: u64) -> bool {
        realm.unused_account_days != 0
            && (realm.unused_account_days != self.days || now_ms >= self.scanned_ms + FULL_SCAN_INTERVAL_MS)
    }

    /// Returns the value for a run that starts now, which has yet to fill in the accounts.
    pub(super) const fn for_next_run(&self, realm: &Realm, now_ms: u64) -> Self {
        let scanned_ms = if self.is_outdated(realm, now_ms) { now_ms } else { self.scanned_ms };
        Self { days: realm.unused_account_days, scanned_ms, checked_ms: now_ms, ids: Vec::new() }
    }

    /// Lists the users who may be unused now. A modified account is included, because it may have been imported with an
    /// old sign-in, extended, or stripped of its exemption.
    pub(super) fn list_candidates(&self, realm: &Realm, lists: &RealmLists) -> Vec<UserId> {
        if realm.unused_account_days == 0 {
            return Vec::new();
        }
        let since_ms = self.checked_ms.saturating_sub(MODIFICATION_MARGIN_MS);
        let modified = lists.users.rows_between(ListField::Modified, since_ms..u64::MAX);
        modified.map(|(id, _)| UserId(id)).chain(self.ids.iter().copied()).collect()
    }
}

/// Lists the users whose end time is near or has passed, if the realm acts on it.
pub(super) fn list_ending_users(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    lists: &RealmLists,
) -> Result<Vec<UserId>, AbortError> {
    let now_ms = read.now().0;
    let from_ms = match (realm.row.end_grace_days, realm.row.removal_days) {
        (0, 0) => return Ok(Vec::new()),
        // Without removal, nothing happens to an account that expired before the grace period was enabled.
        (_, 0) => last_use::get(read, &realm.key, TimestampKey::GraceEnabled)?.map_or(0, |since| since.0.min(now_ms)),
        _ => 0,
    };
    let notice_ms = u64::try_from(NOTICE_PERIOD.as_millis()).unwrap_or_default();
    let ending = lists.users.rows_between(ListField::EndTime, from_ms..now_ms + notice_ms + 1);
    Ok(ending.map(|(id, _)| UserId(id)).collect())
}

/// Lists the clients that have not been used for the realm's `unused_client_days`.
pub(super) fn list_idle_clients(realm: &Realm, lists: &RealmLists, now_ms: u64) -> Vec<ClientId> {
    if realm.unused_client_days == 0 {
        return Vec::new();
    }
    let before_ms = (now_ms + 1).saturating_sub(u64::from(realm.unused_client_days) * DAY_MS);
    lists.clients.rows_between(ListField::IdleSince, 0..before_ms).filter_map(|(_, row)| client_id(row)).collect()
}
