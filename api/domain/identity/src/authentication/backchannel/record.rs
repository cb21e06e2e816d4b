//! The clients to notify when a user's sessions end.

use raft_store_core::{Abort, Index, IndexId, Level, Read, Table, TableId, Timestamp, Tx};
use woad_saml::NameId;

use crate::ids::{ClientId, RealmId, UserId};
use crate::tables;

/// How long after a sign-in its client is notified of a logout, in ms. This is longer than clients keep users signed in
/// without contacting Woad again.
const KEPT_MS: u64 = 14 * 86_400_000;
/// Maximum number of entries per user; a new entry evicts the oldest. The record is read whenever the user's access is
/// revoked.
const MAX_ENTRIES: usize = 200;

/// A client that a session signed in to.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Participant {
    /// The session's own `sid`.
    #[prost(string, tag = "1")]
    pub sid: String,
    /// The client's id.
    #[prost(string, tag = "2")]
    pub client: String,
    /// When the entry expires, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub until_ms: u64,
    /// Whether the session was terminated, so that the client must be notified.
    #[prost(bool, tag = "4")]
    pub ended: bool,
    /// The `NameID` of the user that a SAML client received.
    #[prost(message, optional, tag = "5")]
    pub name_id: Option<NameId>,
    /// The `sid` that the client received; empty if it is the session's own.
    #[prost(string, tag = "6")]
    pub pairwise_sid: String,
}

impl Participant {
    /// Returns the `sid` by which the client knows the session.
    pub(crate) fn client_sid(&self) -> &str {
        if self.pairwise_sid.is_empty() { &self.sid } else { &self.pairwise_sid }
    }
}

/// The session participants of one user, oldest first.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Participants {
    /// The entries; never empty.
    #[prost(message, repeated, tag = "1")]
    pub all: Vec<Participant>,
}

/// Session participants by realm and user. A record outlives the deletion of its user until the clients have been
/// notified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionClients;

impl Table for SessionClients {
    type Key = (RealmId, UserId);
    type Row = Participants;
    type Indexes = (LogoutsDue,);
    type Sets = ();
    const ID: TableId = tables::SESSION_CLIENTS;
    const NAME: &'static str = "clients of sessions";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &Participants) -> Option<Timestamp> {
        row.all.iter().map(|one| Timestamp(one.until_ms)).max()
    }
}

/// An index of the users with a logout that a client has not yet been notified of.
#[derive(Clone, Copy, Debug)]
pub struct LogoutsDue;

impl Index for LogoutsDue {
    type Of = SessionClients;
    type Key = RealmId;
    const ID: IndexId = tables::LOGOUTS_DUE;
    const NAME: &'static str = "logouts due";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &Participants) -> Vec<RealmId> {
        row.all.iter().any(|one| one.ended).then(|| realm.clone()).into_iter().collect()
    }
}

/// Returns a user's entries that have not expired.
pub(crate) fn get(read: &impl Read, at: &(RealmId, UserId)) -> Result<Vec<Participant>, Abort> {
    if read.level() < SessionClients::SINCE {
        return Ok(Vec::new());
    }
    let mut all = read.get::<SessionClients>(at)?.map(|stored| stored.row.all).unwrap_or_default();
    all.retain(|one| one.until_ms > read.now().0);
    Ok(all)
}

pub(crate) fn put(tx: &mut Tx<'_>, at: &(RealmId, UserId), all: Vec<Participant>) -> Result<(), Abort> {
    if all.is_empty() {
        tx.delete::<SessionClients>(at)?;
    } else {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<SessionClients>(at.clone(), Participants { all })?;
    }
    Ok(())
}

/// Records that a session has signed in to a client that wants logout notifications.
pub(crate) fn note(
    tx: &mut Tx<'_>,
    at: &(RealmId, UserId),
    (sid, client_sid): (&str, &str),
    client: &ClientId,
    name_id: Option<NameId>,
) -> Result<(), Abort> {
    let mut all = get(tx, at)?;
    let before = all.iter().position(|one| one.sid == sid && one.client == client.as_str());
    let name_id = name_id.or_else(|| all.get(before?)?.name_id.clone());
    all.retain(|one| one.sid != sid || one.client != client.as_str());
    let until_ms = tx.now().plus_ms(KEPT_MS).0;
    let pairwise_sid = if client_sid == sid { String::new() } else { client_sid.to_owned() };
    all.push(Participant {
        sid: sid.to_owned(),
        client: client.to_string(),
        until_ms,
        ended: false,
        name_id,
        pairwise_sid,
    });
    let surplus = all.len().saturating_sub(MAX_ENTRIES);
    put(tx, at, all.split_off(surplus))
}

/// Marks the entries of a user's sessions whose `sid` matches as ended. Writes nothing if there are none.
pub(crate) fn end(tx: &mut Tx<'_>, at: &(RealmId, UserId), is_meant: impl Fn(&str) -> bool) -> Result<(), Abort> {
    let mut all = get(tx, at)?;
    let mut changed = false;
    for one in all.iter_mut().filter(|one| !one.ended && is_meant(&one.sid)) {
        (one.ended, changed) = (true, true);
    }
    if changed { put(tx, at, all) } else { Ok(()) }
}
