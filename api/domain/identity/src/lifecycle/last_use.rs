//! The timestamps from which lifecycles are measured: a user's last activity, and the time since which a realm tracks
//! it.

use raft_store_core::{
    AbortError, BlindWriteTable, ClusterLevel, Key, KeyReader, KeyWriter, Read, Table, TableId, Timestamp, Tx,
};

use crate::ids::{RealmId, UserId};
use crate::realms::realm::Settings;
use crate::{restore, tables};

/// An event whose most recent time is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimestampKey {
    /// A client or service acted for a user: see [`crate::lifecycle::activity`]. Sign-ins are in
    /// [`LastLogins`](crate::authentication::signin::LastLogins).
    Used(UserId),
    /// The realm enabled the grace period after end times.
    GraceEnabled,
    /// The realm began to suspend unused accounts.
    AccountExpiryEnabled,
    /// The realm began to suspend unused clients.
    ClientExpiryEnabled,
    /// The realm's administrators were asked to approve suspending or removing many users or clients. Absent if no
    /// approval is pending.
    ApprovalRequested,
}

/// The placeholder in keys that have no user ID.
const NO_USER: UserId = UserId([0; 16]);

impl Key for TimestampKey {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::Used(id) => (1_u8, *id).write(to),
            Self::GraceEnabled => (2_u8, NO_USER).write(to),
            Self::AccountExpiryEnabled => (3_u8, NO_USER).write(to),
            Self::ClientExpiryEnabled => (4_u8, NO_USER).write(to),
            Self::ApprovalRequested => (5_u8, NO_USER).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        Ok(match <(u8, UserId)>::read(from)? {
            (1, id) => Self::Used(id),
            (2, _) => Self::GraceEnabled,
            (3, _) => Self::AccountExpiryEnabled,
            (4, _) => Self::ClientExpiryEnabled,
            (5, _) => Self::ApprovalRequested,
            _ => return Err(AbortError::corrupt("moment")),
        })
    }
}

/// The time at which an event last happened.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct LastUse {
    /// The time, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
}

/// Timestamps by realm and event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastUses;

impl Table for LastUses {
    type Key = (RealmId, TimestampKey);
    type Row = LastUse;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::LAST_USES;
    const NAME: &'static str = "last uses";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

impl BlindWriteTable for LastUses {}

/// Returns the time at which the event last happened, if it ever did.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, key: TimestampKey) -> Result<Option<Timestamp>, AbortError> {
    Ok(read.get::<LastUses>(&(realm.clone(), key))?.map(|stored| Timestamp(stored.row.at_ms)))
}

/// Returns the time since which activity is known, for a realm that began to track it at this event. A restore loses
/// the activity recorded after its restore point.
///
/// # Errors
/// When storage fails.
pub fn tracked_since(read: &dyn Read, realm: &RealmId, key: TimestampKey) -> Result<Timestamp, AbortError> {
    let since = [get(read, realm, key)?, restore::restored_at(read, realm)?];
    Ok(since.into_iter().flatten().max().unwrap_or(Timestamp(0)))
}

/// Records that the event is happening now. Reads nothing, so that it never conflicts.
///
/// # Errors
/// When storage fails, or the cluster's level is below the table's.
pub fn record(tx: &mut Tx<'_>, realm: &RealmId, key: TimestampKey) -> Result<(), AbortError> {
    let row = LastUse { at_ms: tx.now().0 };
    tx.put_blind::<LastUses>(&(realm.clone(), key), &row)
}

/// Deletes the timestamp, and returns whether there was one.
///
/// # Errors
/// When storage fails.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, key: TimestampKey) -> Result<bool, AbortError> {
    tx.delete::<LastUses>(&(realm.clone(), key))
}

/// Deletes the timestamp of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, AbortError> {
    delete(tx, realm, TimestampKey::Used(user)).map(usize::from)
}

/// Records the time for each lifecycle setting that this change enables, so that earlier times are not held against any
/// user.
pub(crate) fn record_enabled_settings(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    old: &Settings,
    new: &Settings,
) -> Result<(), AbortError> {
    for (key, before, after) in [
        (TimestampKey::GraceEnabled, old.end_grace_days, new.end_grace_days),
        (TimestampKey::AccountExpiryEnabled, old.unused_account_days, new.unused_account_days),
        (TimestampKey::ClientExpiryEnabled, old.unused_client_days, new.unused_client_days),
    ] {
        if before == 0 && after != 0 {
            record(tx, realm, key)?;
        }
    }
    Ok(())
}
