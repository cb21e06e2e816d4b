//! The stored record of somebody who was erased.

use raft_store_core::{Index, IndexId, Level, Set, SetId, Table, TableId, Through};

use crate::ids::{RealmId, UserId};
use crate::tables;

/// Somebody who was erased. Holds nothing that tells who they were, once the erasure is done.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ErasedPerson {
    /// Keyed hashes of their user name, their addresses and what else they were known by; none once they may return.
    #[prost(bytes = "vec", repeated, tag = "1")]
    pub marks: Vec<Vec<u8>>,
    /// The same of their id. It stays, so that what was issued to them can't count again.
    #[prost(bytes = "vec", tag = "2")]
    pub id_mark: Vec<u8>,
    /// When they were erased, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub erased_ms: u64,
    /// When the last trace was gone, cluster time in ms; zero: not yet.
    #[prost(uint64, tag = "4")]
    pub done_ms: u64,
    /// When they were allowed to return, cluster time in ms; zero: they were not.
    #[prost(uint64, tag = "5")]
    pub readmitted_ms: u64,
    /// What went.
    #[prost(message, repeated, tag = "6")]
    pub removed: Vec<Removed>,
    /// Whom to look for, until the erasure is done.
    #[prost(message, optional, tag = "7")]
    pub traces: Option<Traces>,
}

/// Records of one kind that went.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Removed {
    /// Which: the name of their table, or `audit events`.
    #[prost(string, tag = "1")]
    pub what: String,
    /// How many.
    #[prost(uint64, tag = "2")]
    pub count: u64,
}

/// What somebody is found by while their data goes.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Traces {
    /// The id.
    #[prost(bytes = "vec", tag = "1")]
    pub id: Vec<u8>,
    /// The user name; empty: they had been deleted before.
    #[prost(string, tag = "2")]
    pub user_name: String,
    /// Mail addresses.
    #[prost(string, repeated, tag = "3")]
    pub addresses: Vec<String>,
    /// Of these, those that somebody else has as well.
    #[prost(string, repeated, tag = "4")]
    pub shared: Vec<String>,
    /// Where they came from and nobody else did, as far as the audit log tells.
    #[prost(string, repeated, tag = "5")]
    pub places: Vec<String>,
    /// The ids of their applications for the account, by which the audit log names those.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub applications: Vec<Vec<u8>>,
}

impl std::fmt::Debug for Traces {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Traces(hidden)")
    }
}

impl ErasedPerson {
    /// Notes that records went.
    pub(super) fn count(&mut self, what: &str, count: usize) {
        if count == 0 {
            return;
        }
        match self.removed.iter_mut().find(|removed| removed.what == what) {
            Some(removed) => removed.count += count as u64,
            None => self.removed.push(Removed { what: what.to_owned(), count: count as u64 }),
        }
    }
}

/// Erased people by realm and the id that the audit log has for them since.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasedPeople;

impl Table for ErasedPeople {
    type Key = (RealmId, UserId);
    type Row = ErasedPerson;
    type Indexes = (ErasedByMark, ErasuresUnderWay);
    type Sets = (ErasedWithMark, ErasedOfRealm);
    const ID: TableId = tables::ERASED_PEOPLE;
    const NAME: &'static str = "erased people";
    const SINCE: Level = Level::PEOPLE;
}

/// Erased people by each of their hashes.
#[derive(Clone, Copy, Debug)]
pub struct ErasedByMark;

impl Index for ErasedByMark {
    type Of = ErasedPeople;
    type Key = (RealmId, [u8; 32]);
    const ID: IndexId = tables::ERASED_BY_MARK;
    const NAME: &'static str = "erased people by hash";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &ErasedPerson) -> Vec<Self::Key> {
        let mut marks: Vec<[u8; 32]> =
            row.marks.iter().chain([&row.id_mark]).filter_map(|mark| mark.as_slice().try_into().ok()).collect();
        marks.sort_unstable();
        marks.dedup();
        marks.into_iter().map(|mark| (realm.clone(), mark)).collect()
    }
}

/// The erased people with one hash, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ErasedWithMark;

impl Set for ErasedWithMark {
    type Of = ErasedPeople;
    type Prefix = (RealmId, [u8; 32]);
    const ID: SetId = tables::ERASED_WITH_MARK;
    const THROUGH: Through = Through::Index(tables::ERASED_BY_MARK);
    fn prefixes(key: &(RealmId, UserId), row: &ErasedPerson) -> Vec<Self::Prefix> {
        ErasedByMark::keys(key, row)
    }
}

/// The erased people of a realm. Most realms have none, which one look at this set tells.
#[derive(Clone, Copy, Debug)]
pub struct ErasedOfRealm;

impl Set for ErasedOfRealm {
    type Of = ErasedPeople;
    type Prefix = RealmId;
    const ID: SetId = tables::ERASED_OF_REALM;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, _): &(RealmId, UserId), _: &ErasedPerson) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// The erasures of all realms that are not done, for the job that does them.
#[derive(Clone, Copy, Debug)]
pub struct ErasuresUnderWay;

impl Index for ErasuresUnderWay {
    type Of = ErasedPeople;
    type Key = ();
    const ID: IndexId = tables::ERASURES_UNDER_WAY;
    const NAME: &'static str = "erasures under way";
    const UNIQUE: bool = false;
    fn keys(_: &(RealmId, UserId), row: &ErasedPerson) -> Vec<()> {
        if row.traces.is_some() { vec![()] } else { Vec::new() }
    }
}
