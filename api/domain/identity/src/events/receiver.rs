//! The records of other systems that hear of changes. What they are sent is decided in `woad-authorization`.

use raft_store_core::{Abort, Level, Read, Set, SetId, Stored, Table, TableId, Through};
use serde_json::Value;

use crate::client::Clients;
use crate::ids::{RealmId, UserId};
use crate::keys::KeyCache;
use crate::realm::Realm;
use crate::tables;

/// A system that is told of events.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Receiver {
    /// How: `webhook`, `ssf` or `scim`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// Where.
    #[prost(string, tag = "2")]
    pub url: String,
    /// For a webhook: names of events, or their beginnings with the dot; none: all.
    #[prost(string, repeated, tag = "3")]
    pub events: Vec<String>,
    /// The client that it belongs to; empty: none.
    #[prost(string, tag = "4")]
    pub application: String,
    /// For SCIM: the groups whose members it gets.
    #[prost(bytes = "vec", repeated, tag = "5")]
    pub groups: Vec<Vec<u8>>,
    /// Sealed: a webhook's key, or the bearer token for the others; empty: none.
    #[prost(bytes = "vec", tag = "6")]
    pub secret: Vec<u8>,
    /// Sealed: a webhook's key before the last change, which signs as well for a while.
    #[prost(bytes = "vec", tag = "7")]
    pub former_secret: Vec<u8>,
    /// Until when it does, cluster time in ms.
    #[prost(uint64, tag = "8")]
    pub former_until_ms: u64,
    /// Cluster time in ms.
    #[prost(uint64, tag = "9")]
    pub created_ms: u64,
}

/// Receivers by realm and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Receivers;

impl Table for Receivers {
    type Key = (RealmId, String);
    type Row = Receiver;
    type Indexes = ();
    type Sets = (ReceiversOfRealm,);
    const ID: TableId = tables::RECEIVERS;
    const NAME: &'static str = "receivers of events";
    const SINCE: Level = Level::PEOPLE;
}

/// A realm's receivers.
#[derive(Clone, Copy, Debug)]
pub struct ReceiversOfRealm;

impl Set for ReceiversOfRealm {
    type Of = Receivers;
    type Prefix = RealmId;
    const ID: SetId = tables::RECEIVERS_OF_REALM;
    const THROUGH: Through = Through::Primary;

    fn prefixes((realm, _): &(RealmId, String), _: &Receiver) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// How far a receiver has come. Times are cluster time in ms; zero: never.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Bookmark {
    /// The number of the last event of the realm's chain that it has, or was not to get.
    #[prost(uint64, tag = "1")]
    pub position: u64,
    /// Whether nothing is sent to it.
    #[prost(bool, tag = "2")]
    pub off: bool,
    /// Attempts that have failed in a row.
    #[prost(uint32, tag = "3")]
    pub failures: u32,
    /// When the first of them failed.
    #[prost(uint64, tag = "4")]
    pub failing_since_ms: u64,
    /// When the next one is made.
    #[prost(uint64, tag = "5")]
    pub next_ms: u64,
    /// Why the last one failed: the status and first line of the answer, or why there was none.
    #[prost(string, tag = "6")]
    pub answer: String,
    /// Requests that it has taken.
    #[prost(uint64, tag = "7")]
    pub delivered: u64,
    /// When it took the last one.
    #[prost(uint64, tag = "8")]
    pub delivered_ms: u64,
    /// For SCIM: when the last full reconcile began that has ended; zero: one is due.
    #[prost(uint64, tag = "9")]
    pub reconciled_ms: u64,
}

/// Bookmarks by the key of their receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bookmarks;

impl Table for Bookmarks {
    type Key = (RealmId, String);
    type Row = Bookmark;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::RECEIVER_BOOKMARKS;
    const NAME: &'static str = "bookmarks of receivers";
    const SINCE: Level = Level::PEOPLE;
}

/// Somebody whom a SCIM service has, or may have.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SentPerson {
    /// Their id there; empty: not known yet.
    #[prost(string, tag = "1")]
    pub remote_id: String,
    /// SHA-256 of what it took last; empty: they are switched off there, or it took nothing.
    #[prost(bytes = "vec", tag = "2")]
    pub digest: Vec<u8>,
    /// Whether they may be active there.
    #[prost(bool, tag = "3")]
    pub active: bool,
    /// Why it did not take them; empty: it did.
    #[prost(string, tag = "4")]
    pub refusal: String,
    /// Whether a restore went back to before the user was created. Their account is deactivated, not deleted. Since level 4.
    #[prost(bool, tag = "5")]
    pub lost_in_restore: bool,
}

/// The name under which the people of a SCIM service are noted. A later receiver of the same id may be another service.
#[must_use]
pub fn ledger(receiver: &Stored<Receivers>) -> String {
    format!("{} {}", receiver.key.1, receiver.row.created_ms)
}

/// People by realm, receiver and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SentPeople;

impl Table for SentPeople {
    type Key = (RealmId, String, UserId);
    type Row = SentPerson;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SENT_PEOPLE;
    const NAME: &'static str = "people at SCIM services";
    const SINCE: Level = Level::PEOPLE;
}

/// A Security Event Token (RFC 8417) with these claims, signed like the client's ID tokens. `None`: nothing signs for it.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn security_event_token(
    read: &impl Read,
    realm: &Realm,
    keys: &KeyCache,
    client: &Stored<Clients>,
    claims: &Value,
) -> Result<Option<String>, Abort> {
    // By this claim it is never taken for an ID token.
    if claims.get("events").is_none() {
        return Err(Abort::corrupt("security event"));
    }
    let Ok(signer) = keys.id_token_signer(read, realm, client)? else { return Ok(None) };
    Ok(signer.sign_as("secevent+jwt", claims.to_string().as_bytes()).ok())
}
