//! The stored record of an erased user.

use raft_store_core::{ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId};

use crate::ids::{RealmId, UserId};
use crate::tables;

/// An erased user. Once the erasure is complete, the record holds nothing that identifies them.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ErasedUser {
    /// Keyed hashes of the user's name, email addresses and other identifiers; empty after readmission.
    #[prost(bytes = "vec", repeated, tag = "1")]
    pub fingerprints: Vec<Vec<u8>>,
    /// The keyed hash of the user's ID. It is kept after readmission, so that nothing issued to them becomes valid
    /// again.
    #[prost(bytes = "vec", tag = "2")]
    pub id_fingerprint: Vec<u8>,
    /// The time of the erasure, in milliseconds of cluster time.
    #[prost(uint64, tag = "3")]
    pub erased_ms: u64,
    /// The time at which the last trace was removed, in milliseconds of cluster time; zero if not yet.
    #[prost(uint64, tag = "4")]
    pub done_ms: u64,
    /// The time of readmission, in milliseconds of cluster time; zero if the user was not readmitted.
    #[prost(uint64, tag = "5")]
    pub readmitted_ms: u64,
    /// The number of records removed, by kind.
    #[prost(message, repeated, tag = "6")]
    pub removed: Vec<RemovalCount>,
    /// The identifiers to search for, until the erasure is complete.
    #[prost(message, optional, tag = "7")]
    pub traces: Option<UserTraces>,
}

/// The number of removed records of one kind.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RemovalCount {
    /// The name of their table, or `audit events`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// The number of records.
    #[prost(uint64, tag = "2")]
    pub count: u64,
}

/// The identifiers by which a user's data is found during their erasure.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct UserTraces {
    /// The user ID.
    #[prost(bytes = "vec", tag = "1")]
    pub id: Vec<u8>,
    /// The user name; empty if the user had already been deleted.
    #[prost(string, tag = "2")]
    pub user_name: String,
    /// The user's email addresses.
    #[prost(string, repeated, tag = "3")]
    pub emails: Vec<String>,
    /// Those of the email addresses that another user also has.
    #[prost(string, repeated, tag = "4")]
    pub shared_emails: Vec<String>,
    /// The IP addresses that only this user came from, according to the audit log.
    #[prost(string, repeated, tag = "5")]
    pub ips: Vec<String>,
    /// The IDs of the user's registration requests, by which the audit log refers to them.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub registration_requests: Vec<Vec<u8>>,
    /// The user names that the user had after a restore point, if the restore interrupted the erasure.
    #[prost(string, repeated, tag = "7")]
    pub later_user_names: Vec<String>,
}

impl UserTraces {
    /// Iterates over all known user names.
    pub(super) fn user_names(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.user_name).filter(|name| !name.is_empty()).chain(&self.later_user_names)
    }
}

impl std::fmt::Debug for UserTraces {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Traces(hidden)")
    }
}

impl ErasedUser {
    /// Adds to the count of removed records of one kind.
    pub(super) fn add_removed(&mut self, kind: &str, count: usize) {
        if count == 0 {
            return;
        }
        match self.removed.iter_mut().find(|removed| removed.kind == kind) {
            Some(removed) => removed.count += count as u64,
            None => self.removed.push(RemovalCount { kind: kind.to_owned(), count: count as u64 }),
        }
    }
}

/// Erased users by realm and their pseudonym in the audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasedUsers;

impl Table for ErasedUsers {
    type Key = (RealmId, UserId);
    type Row = ErasedUser;
    type Indexes = (ErasedByFingerprint, ErasuresInProgress);
    type Sets = (ErasedWithFingerprint, ErasedOfRealm);
    const ID: TableId = tables::ERASED_USERS;
    const NAME: &'static str = "erased people";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// Index of erased users by each of their fingerprints.
#[derive(Clone, Copy, Debug)]
pub struct ErasedByFingerprint;

impl Index for ErasedByFingerprint {
    type Table = ErasedUsers;
    type Key = (RealmId, [u8; 32]);
    const ID: IndexId = tables::ERASED_BY_FINGERPRINT;
    const NAME: &'static str = "erased people by hash";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &ErasedUser) -> Vec<Self::Key> {
        let mut fingerprints: Vec<[u8; 32]> = row
            .fingerprints
            .iter()
            .chain([&row.id_fingerprint])
            .filter_map(|fingerprint| fingerprint.as_slice().try_into().ok())
            .collect();
        fingerprints.sort_unstable();
        fingerprints.dedup();
        fingerprints.into_iter().map(|fingerprint| (realm.clone(), fingerprint)).collect()
    }
}

/// The erased users with one fingerprint, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ErasedWithFingerprint;

impl RecordSet for ErasedWithFingerprint {
    type Table = ErasedUsers;
    type Prefix = (RealmId, [u8; 32]);
    const ID: SetId = tables::ERASED_WITH_FINGERPRINT;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::ERASED_BY_FINGERPRINT);
    fn prefixes(key: &(RealmId, UserId), row: &ErasedUser) -> Vec<Self::Prefix> {
        ErasedByFingerprint::keys(key, row)
    }
}

/// The erased users of a realm. Most realms have none, which a single read of this set shows.
#[derive(Clone, Copy, Debug)]
pub struct ErasedOfRealm;

impl RecordSet for ErasedOfRealm {
    type Table = ErasedUsers;
    type Prefix = RealmId;
    const ID: SetId = tables::ERASED_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, UserId), _: &ErasedUser) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// Index of the incomplete erasures of all realms, for the job that completes them.
#[derive(Clone, Copy, Debug)]
pub struct ErasuresInProgress;

impl Index for ErasuresInProgress {
    type Table = ErasedUsers;
    type Key = ();
    const ID: IndexId = tables::ERASURES_IN_PROGRESS;
    const NAME: &'static str = "erasures under way";
    const UNIQUE: bool = false;
    fn keys(_: &(RealmId, UserId), row: &ErasedUser) -> Vec<()> {
        if row.traces.is_some() { vec![()] } else { Vec::new() }
    }
}
