//! The clients to notify when a user's sessions end.

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Index, IndexId, Read, Table, TableId, Timestamp, Tx};
use woad_saml::NameId;

use crate::ids::{ClientId, RealmId, UserId};
use crate::tables;

/// How long after a sign-in its client is notified of a logout, in ms. This is longer than clients keep users signed in
/// without contacting Woad again.
const RETENTION_MS: u64 = 14 * DAY_MS;
/// Maximum number of entries per user; a new entry evicts the oldest. The record is read whenever the user's access is
/// revoked.
const MAX_ENTRIES: usize = 200;

/// A client that a session signed in to.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SessionParticipant {
    /// The session's own `sid`.
    #[prost(string, tag = "1")]
    pub sid: String,
    /// The client's ID.
    #[prost(string, tag = "2")]
    pub client: String,
    /// When the entry expires, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub expires_at_ms: u64,
    /// Whether the session was terminated, so that the client must be notified.
    #[prost(bool, tag = "4")]
    pub terminated: bool,
    /// The `NameID` of the user that a SAML client received.
    #[prost(message, optional, tag = "5")]
    pub name_id: Option<NameId>,
    /// The `sid` that the client received; empty if it is the session's own.
    #[prost(string, tag = "6")]
    pub pairwise_sid: String,
}

impl SessionParticipant {
    /// Returns the `sid` by which the client knows the session.
    pub(crate) fn client_sid(&self) -> &str {
        if self.pairwise_sid.is_empty() { &self.sid } else { &self.pairwise_sid }
    }
}

/// The session participants of one user, oldest first.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SessionParticipants {
    /// The entries; never empty.
    #[prost(message, repeated, tag = "1")]
    pub entries: Vec<SessionParticipant>,
}

/// Session participants by realm and user. A record outlives the deletion of its user until the clients have been
/// notified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionClients;

impl Table for SessionClients {
    type Key = (RealmId, UserId);
    type Row = SessionParticipants;
    type Indexes = (LogoutsDue,);
    type Sets = ();
    const ID: TableId = tables::SESSION_CLIENTS;
    const NAME: &'static str = "clients of sessions";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &SessionParticipants) -> Option<Timestamp> {
        row.entries.iter().map(|entry| Timestamp(entry.expires_at_ms)).max()
    }
}

/// An index of the users with a logout that a client has not yet been notified of.
#[derive(Clone, Copy, Debug)]
pub struct LogoutsDue;

impl Index for LogoutsDue {
    type Table = SessionClients;
    type Key = RealmId;
    const ID: IndexId = tables::LOGOUTS_DUE;
    const NAME: &'static str = "logouts due";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &SessionParticipants) -> Vec<RealmId> {
        row.entries.iter().any(|entry| entry.terminated).then(|| realm.clone()).into_iter().collect()
    }
}

/// Returns a user's entries that have not expired.
pub(crate) fn get(read: &dyn Read, key: &(RealmId, UserId)) -> Result<Vec<SessionParticipant>, AbortError> {
    if read.level() < SessionClients::SINCE {
        return Ok(Vec::new());
    }
    let mut entries = read.get::<SessionClients>(key)?.map_or_default(|stored| stored.row.entries);
    entries.retain(|entry| entry.expires_at_ms > read.now().0);
    Ok(entries)
}

pub(crate) fn put(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId),
    entries: Vec<SessionParticipant>,
) -> Result<(), AbortError> {
    if entries.is_empty() {
        tx.delete::<SessionClients>(key)?;
    } else {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SessionClients>(key.clone(), SessionParticipants { entries })?;
    }
    Ok(())
}

/// Records that a session has signed in to a client that wants logout notifications.
pub(crate) fn add_participant(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId),
    sid: &str,
    client_sid: &str,
    client: &ClientId,
    name_id: Option<NameId>,
) -> Result<(), AbortError> {
    let mut entries = get(tx, key)?;
    let before = entries.iter().position(|entry| entry.sid == sid && entry.client == client.as_str());
    let name_id = name_id.or_else(|| entries.get(before?)?.name_id.clone());
    entries.retain(|entry| entry.sid != sid || entry.client != client.as_str());
    let until_ms = tx.now().plus_ms(RETENTION_MS).0;
    let pairwise_sid = if client_sid == sid { String::new() } else { client_sid.to_owned() };
    entries.push(SessionParticipant {
        sid: sid.to_owned(),
        client: client.to_string(),
        expires_at_ms: until_ms,
        terminated: false,
        name_id,
        pairwise_sid,
    });
    let surplus = entries.len().saturating_sub(MAX_ENTRIES);
    put(tx, key, entries.split_off(surplus))
}

/// Marks the entries of a user's sessions whose `sid` matches as ended. Writes nothing if there are none.
pub(crate) fn mark_terminated(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId),
    matches_sid: impl Fn(&str) -> bool,
) -> Result<(), AbortError> {
    let mut entries = get(tx, key)?;
    let mut changed = false;
    for entry in entries.iter_mut().filter(|entry| !entry.terminated && matches_sid(&entry.sid)) {
        entry.terminated = true;
        changed = true;
    }
    if changed { put(tx, key, entries) } else { Ok(()) }
}
