//! Moments from which lifecycles count: when a person was last active, and since when a realm looks at that.

use raft_store_core::{Abort, Blind, Key, KeyReader, KeyWriter, Level, Read, Table, TableId, Timestamp, Tx};

use crate::ids::{RealmId, UserId};
use crate::realm::Settings;
use crate::{restore, tables};

/// Something of which the last time is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// A program or service worked for a person: see [`crate::uses`]. Sign-ins are [`LastLogins`](crate::signin::LastLogins).
    Used(UserId),
    /// The realm began to let people work on after their end date.
    GraceGranted,
    /// It began to suspend accounts that nobody uses.
    AccountsWatched,
    /// It began to suspend clients that nobody uses.
    ClientsWatched,
    /// Its administrators were asked whether many people or clients are to be suspended or removed. Absent: nothing waits for them.
    Asked,
}

/// In place of a person's id.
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

/// When it was.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct LastUse {
    /// Cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
}

/// Moments by realm.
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

/// When it last was, if ever.
///
/// # Errors
/// When storage fails.
pub fn at(read: &impl Read, realm: &RealmId, moment: Moment) -> Result<Option<Timestamp>, Abort> {
    Ok(read.get::<LastUses>(&(realm.clone(), moment))?.map(|stored| Timestamp(stored.row.at_ms)))
}

/// Since when it is known who was active, for a realm that began to look at that at this moment. A restore loses what was written
/// down after the point.
///
/// # Errors
/// When storage fails.
pub fn known_since(read: &impl Read, realm: &RealmId, moment: Moment) -> Result<Timestamp, Abort> {
    let since = [at(read, realm, moment)?, restore::began(read)?];
    Ok(since.into_iter().flatten().max().unwrap_or(Timestamp(0)))
}

/// Writes down that it is now. Reads nothing, so that it conflicts with nothing.
///
/// # Errors
/// When storage fails, or the cluster's level is below the table's.
pub fn note(tx: &mut Tx<'_>, realm: &RealmId, moment: Moment) -> Result<(), Abort> {
    let row = LastUse { at_ms: tx.now().0 };
    tx.put_blind::<LastUses>(&(realm.clone(), moment), &row)
}

/// Removes it; answers whether there was one.
///
/// # Errors
/// When storage fails.
pub fn forget(tx: &mut Tx<'_>, realm: &RealmId, moment: Moment) -> Result<bool, Abort> {
    tx.delete::<LastUses>(&(realm.clone(), moment))
}

/// The same for a person who is being deleted; answers how many there were.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, Abort> {
    forget(tx, realm, Moment::Used(user)).map(usize::from)
}

/// Writes down what a realm begins to do with these settings: what was before counts for nobody.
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
