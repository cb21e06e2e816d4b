//! Each user's most recent sign-ins, successful or not.
//!
//! A failed attempt writes nothing itself. It is added with its node's next [batch of
//! rejections](crate::events::rejection), so the rate of writes does not depend on the rate of attempts.

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Read, Table, TableId, Timestamp, Tx};

use super::failure::SignInFailure;
use crate::authentication::session::Amr;
use crate::ids::{ClientId, RealmId, UserId};
use crate::tables;

/// The number of entries kept for each user.
const MAX_ENTRIES: usize = 10;
/// How long an entry is kept.
const RETENTION_MS: u64 = 30 * DAY_MS;
/// Failures with the same reason share an entry, unless a pause of this length or a success lies between them.
const MERGE_WINDOW_MS: u64 = 3_600_000;
/// How long after an attempt its failure is recorded at the latest, in normal operation.
pub const FAILURE_DELAY_MS: u64 = 10_000;

/// A successful sign-in, or a series of failures with the same reason.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RecentSignIn {
    /// The time of the last attempt, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// The [name](SignInFailure::name) of the reason; empty for a success.
    #[prost(string, tag = "2")]
    pub failure: String,
    /// The number of attempts.
    #[prost(uint64, tag = "3")]
    pub count: u64,
    /// The [names](Amr::name) of a successful sign-in's authentication methods.
    #[prost(string, repeated, tag = "4")]
    pub amr: Vec<String>,
    /// The ID of the client that requested the sign-in, or the last of the failed attempts; empty if none did.
    #[prost(string, tag = "5")]
    pub client_id: String,
}

impl RecentSignIn {
    /// Returns whether the user got a session.
    #[must_use]
    pub const fn is_success(&self) -> bool {
        self.failure.is_empty()
    }
}

/// A user's recent sign-ins.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SignInHistory {
    /// The entries, newest first.
    #[prost(message, repeated, tag = "1")]
    pub entries: Vec<RecentSignIn>,
}

/// Recent sign-ins by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecentSignIns;

impl Table for RecentSignIns {
    type Key = (RealmId, UserId);
    type Row = SignInHistory;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::RECENT_SIGN_INS;
    const NAME: &'static str = "recent sign-ins";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn expires(row: &SignInHistory) -> Option<Timestamp> {
        row.entries.first().map(|newest| Timestamp(newest.at_ms.saturating_add(RETENTION_MS)))
    }
}

/// Returns a user's recent sign-ins, newest first.
pub(crate) fn list(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<RecentSignIn>, AbortError> {
    if read.level() < RecentSignIns::SINCE {
        return Ok(Vec::new());
    }
    let stored = read.get::<RecentSignIns>(&(realm.clone(), user))?;
    let entries = stored.into_iter().flat_map(|stored| stored.row.entries);
    Ok(entries.filter(|entry| entry.at_ms.saturating_add(RETENTION_MS) > read.now().0).collect())
}

fn save(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, mut entries: Vec<RecentSignIn>) -> Result<(), AbortError> {
    if tx.level() >= RecentSignIns::SINCE {
        entries.truncate(MAX_ENTRIES);
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<RecentSignIns>((realm.clone(), user), SignInHistory { entries })?;
    }
    Ok(())
}

/// Records that a user got a session.
pub(crate) fn record_success(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    amr: &[Amr],
    client: Option<&ClientId>,
) -> Result<(), AbortError> {
    let client_id = client.map_or_default(ToString::to_string);
    let mut entries = list(tx, realm, user)?;
    let amr = amr.iter().map(|method| method.name().to_owned()).collect();
    entries.insert(0, RecentSignIn { at_ms: tx.now().0, failure: String::new(), count: 1, amr, client_id });
    save(tx, realm, user, entries)
}

/// Records failed attempts on an existing user's account.
pub(crate) fn record_failures(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    failure: SignInFailure,
    client_id: &str,
    count: u64,
) -> Result<(), AbortError> {
    let mut entries = list(tx, realm, user)?;
    insert_failures(&mut entries, failure, client_id, count, tx.now().0);
    save(tx, realm, user, entries)
}

fn insert_failures(
    entries: &mut Vec<RecentSignIn>,
    failure: SignInFailure,
    client_id: &str,
    mut count: u64,
    now_ms: u64,
) {
    let age_ms = |entry: &RecentSignIn| now_ms.saturating_sub(entry.at_ms);
    // A user who mistypes a password usually signs in before the failure is recorded.
    let later_success = entries.first().filter(|newest| newest.is_success() && age_ms(newest) < FAILURE_DELAY_MS);
    let (position, at_ms) = later_success.map_or((0, now_ms), |success| (1, success.at_ms));
    // Rules and hooks can differ by client, so their failures are kept apart.
    let is_per_client =
        matches!(failure, SignInFailure::DeniedByRule | SignInFailure::DeniedByHook | SignInFailure::HookFailed);
    let same_reason = entries
        .iter()
        .skip(position)
        .take_while(|entry| !entry.is_success() && age_ms(entry) < MERGE_WINDOW_MS)
        .position(|entry| entry.failure == failure.name() && (!is_per_client || entry.client_id == client_id));
    if let Some(offset) = same_reason {
        count = count.saturating_add(entries.remove(position + offset).count);
    }
    let (failure, client_id) = (failure.name().to_owned(), client_id.to_owned());
    entries.insert(position, RecentSignIn { at_ms, failure, count, amr: Vec::new(), client_id });
}

/// Removes the record of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _limit: usize) -> Result<usize, AbortError> {
    Ok(usize::from(tx.level() >= RecentSignIns::SINCE && tx.delete::<RecentSignIns>(&(realm.clone(), user))?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_share_an_entry_until_a_success_or_a_pause() {
        let mut entries = vec![RecentSignIn { at_ms: 1_000, count: 1, ..RecentSignIn::default() }];
        insert_failures(&mut entries, SignInFailure::WrongPassword, "", 1, 2_000);
        for round in 2..102 {
            insert_failures(&mut entries, SignInFailure::WrongPassword, "", 2, round * FAILURE_DELAY_MS);
            insert_failures(&mut entries, SignInFailure::Throttled, "", 5, round * FAILURE_DELAY_MS);
        }
        insert_failures(&mut entries, SignInFailure::Throttled, "", 3, DAY_MS);
        let counts: Vec<_> = entries.iter().map(|entry| (entry.failure.as_str(), entry.count)).collect();
        assert_eq!(
            counts,
            [("throttled", 3), ("throttled", 500), ("wrong_password", 200), ("", 1), ("wrong_password", 1)]
        );
    }

    #[test]
    fn failures_of_hooks_are_counted_per_client() {
        let mut entries = Vec::new();
        for client in ["batch", "batch", "wiki"] {
            insert_failures(&mut entries, SignInFailure::HookFailed, client, 1, 1_000);
        }
        let counts: Vec<_> = entries.iter().map(|entry| (entry.client_id.as_str(), entry.count)).collect();
        assert_eq!(counts, [("wiki", 1), ("batch", 2)]);
    }
}
