//! The time of each user's last sign-in.

use raft_store_core::{AbortError, BlindWriteTable, Read, Table, TableId, Timestamp, Tx};

use crate::ids::{RealmId, UserId};
use crate::tables;

/// The time of the last sign-in. It is stored separately from the user's record, so that signing in conflicts with no
/// other write.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct LastLogin {
    /// Cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub logged_in_at_ms: u64,
}

/// Last sign-ins by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastLogins;

impl Table for LastLogins {
    type Key = (RealmId, UserId);
    type Row = LastLogin;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::LAST_LOGINS;
    const NAME: &'static str = "last logins";
}

impl BlindWriteTable for LastLogins {}

/// Returns when a user last signed in, if ever.
///
/// # Errors
/// When storage fails.
pub fn last_login(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Option<Timestamp>, AbortError> {
    let stored = read.get::<LastLogins>(&(realm.clone(), user))?;
    Ok(stored.map(|stored| Timestamp(stored.row.logged_in_at_ms)))
}

pub(super) fn record_login(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<(), AbortError> {
    let row = LastLogin { logged_in_at_ms: tx.now().0 };
    tx.put_blind::<LastLogins>(&(realm.clone(), user), &row)
}

/// Removes the record of a user who is being deleted, and returns whether there was one.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<bool, AbortError> {
    tx.delete::<LastLogins>(&(realm.clone(), user))
}
