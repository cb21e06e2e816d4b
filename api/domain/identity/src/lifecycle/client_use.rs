//! The day on which each user last signed in to each client. It is only displayed, and grants no access.

use raft_store_core::{
    AbortError, BlindWriteTable, ClusterLevel, DAY_MS, Read as _, StoredRecord, Table, TableId, Timestamp, Tx, View,
};

use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::tables;

/// How long a sign-in is remembered, in ms.
const RETENTION_MS: u64 = 180 * DAY_MS;
/// The maximum number of records that one listing reads.
const MAX_SCANNED: usize = 1_000;

/// A user's last use of a client.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ClientUse {
    /// The first sign-in on the last day (UTC) that had one, in ms of cluster time.
    #[prost(uint64, tag = "1")]
    pub used_ms: u64,
}

/// Last uses by realm, user and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientUses;

impl Table for ClientUses {
    type Key = (RealmId, UserId, ClientId);
    type Row = ClientUse;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLIENT_USES;
    const NAME: &'static str = "client uses";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &ClientUse) -> Option<Timestamp> {
        Some(Timestamp(row.used_ms).plus_ms(RETENTION_MS))
    }
}

impl BlindWriteTable for ClientUses {}

/// Records a sign-in, at most once a day. The record is not guarded, so that concurrent sign-ins do not conflict.
pub(crate) fn record(tx: &mut Tx<'_>, key: &(RealmId, UserId, ClientId)) -> Result<(), AbortError> {
    let used_ms = tx.now().0;
    if tx.level() < ClientUses::SINCE
        || tx.unguarded().get::<ClientUses>(key)?.is_some_and(|last| last.row.used_ms / DAY_MS == used_ms / DAY_MS)
    {
        return Ok(());
    }
    tx.put_blind::<ClientUses>(key, &ClientUse { used_ms })
}

/// Lists the clients that a user has signed in to, most recently used first.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<(StoredRecord<Clients>, Timestamp)>, AbortError> {
    let mut uses = Vec::new();
    for last in view.scan::<ClientUses>(&(realm.clone(), user), None, MAX_SCANNED)? {
        // A new client with the ID of a deleted one does not inherit its uses.
        let client = client::get(view, realm, &last.key.2)?.filter(|client| client.row.created_ms <= last.row.used_ms);
        uses.extend(client.map(|client| (client, Timestamp(last.row.used_ms))));
    }
    uses.sort_by_key(|(_, time)| std::cmp::Reverse(*time));
    Ok(uses)
}

/// Removes at most `limit` records of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let records = tx.unguarded().scan::<ClientUses>(&(realm.clone(), user), None, limit)?;
    for last in &records {
        tx.delete::<ClientUses>(&last.key)?;
    }
    Ok(records.len())
}
