//! The timestamps from which lifecycles are measured: a user's last activity, and the time since which a realm tracks
//! it.

use raft_store_core::{Abort, Blind, Key, KeyReader, KeyWriter, Level, Read, Table, TableId, Timestamp, Tx};

use crate::ids::{RealmId, UserId};
use crate::realm::Settings;
use crate::{restore, tables};

/// An event whose most recent time is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// A client or service acted for a user: see [`crate::uses`]. Sign-ins are in
    /// [`LastLogins`](crate::signin::LastLogins).
    Used(UserId),
    /// The realm enabled the grace period after end dates.
    GraceGranted,
    /// The realm began to suspend unused accounts.
    AccountsWatched,
    /// The realm began to suspend unused clients.
    ClientsWatched,
    /// The realm's administrators were asked to approve suspending or removing many users or clients. Absent if no
    /// approval is pending.
    Asked,
}

/// The placeholder in keys that have no user id.
const NOBODY: UserId = UserId([0; 16]);

impl Key for Moment {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::Used(id) => (1_u8, *id).write(to),
            Self::GraceGranted => (2_u8, NOBODY).write(to),
            Self::AccountsWatched => (3_u8, NOBODY).write(to),
            Self::ClientsWatched => (4_u8, NOBODY).write(to),
            Self::Asked => (5_u8, NOBODY).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        Ok(match <(u8, UserId)>::read(from)? {
            (1, id) => Self::Used(id),
            (2, _) => Self::GraceGranted,
            (3, _) => Self::AccountsWatched,
            (4, _) => Self::ClientsWatched,
            (5, _) => Self::Asked,
            _ => return Err(Abort::corrupt("moment")),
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
    type Key = (RealmId, Moment);
    type Row = LastUse;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::LAST_USES;
    const NAME: &'static str = "last uses";
    const SINCE: Level = Level::PEOPLE;
}

impl Blind for LastUses {}

/// Returns the time at which the event last happened, if it ever did.
///
/// # Errors
/// When storage fails.
pub fn at(read: &impl Read, realm: &RealmId, moment: Moment) -> Result<Option<Timestamp>, Abort> {
    Ok(read.get::<LastUses>(&(realm.clone(), moment))?.map(|stored| Timestamp(stored.row.at_ms)))
}

/// Returns the time since which activity is known, for a realm that began to track it at this event. A restore loses
/// the activity recorded after its restore point.
///
/// # Errors
/// When storage fails.
pub fn known_since(read: &impl Read, realm: &RealmId, moment: Moment) -> Result<Timestamp, Abort> {
    let since = [at(read, realm, moment)?, restore::began(read)?];
    Ok(since.into_iter().flatten().max().unwrap_or(Timestamp(0)))
}

/// Records that the event is happening now. Reads nothing, so that it never conflicts.
///
/// # Errors
/// When storage fails, or the cluster's level is below the table's.
pub fn note(tx: &mut Tx<'_>, realm: &RealmId, moment: Moment) -> Result<(), Abort> {
    let row = LastUse { at_ms: tx.now().0 };
    tx.put_blind::<LastUses>(&(realm.clone(), moment), &row)
}

/// Deletes the timestamp, and returns whether there was one.
///
/// # Errors
/// When storage fails.
pub fn forget(tx: &mut Tx<'_>, realm: &RealmId, moment: Moment) -> Result<bool, Abort> {
    tx.delete::<LastUses>(&(realm.clone(), moment))
}

/// Deletes the timestamp of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, Abort> {
    forget(tx, realm, Moment::Used(user)).map(usize::from)
}

/// Records the time for each lifecycle setting that this change enables, so that earlier times are not held against any
/// user.
pub(crate) fn begins(tx: &mut Tx<'_>, realm: &RealmId, old: &Settings, new: &Settings) -> Result<(), Abort> {
    for (moment, before, after) in [
        (Moment::GraceGranted, old.end_grace_days, new.end_grace_days),
        (Moment::AccountsWatched, old.unused_account_days, new.unused_account_days),
        (Moment::ClientsWatched, old.unused_client_days, new.unused_client_days),
    ] {
        if before == 0 && after != 0 {
            note(tx, realm, moment)?;
        }
    }
    Ok(())
}
