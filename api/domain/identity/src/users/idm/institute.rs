//! The stored records of SAML identity providers, from their metadata.

use std::collections::BTreeMap;

use raft_store_core::{Level, Table, TableId};

use crate::ids::{ManagerId, RealmId};
use crate::tables;

/// An institute's record. It counts only while its [`Feed`](super::Feed) does. Addresses that it does not have are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct InstituteRecord {
    /// Its entity id.
    #[prost(string, tag = "1")]
    pub entity_id: String,
    /// What it is called, by language.
    #[prost(btree_map = "string, string", tag = "2")]
    pub names: BTreeMap<String, String>,
    /// Further words by which people look for it.
    #[prost(string, tag = "3")]
    pub keywords: String,
    /// Those of its signing keys, in DER.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub certificates: Vec<Vec<u8>>,
    /// Where people sign in.
    #[prost(string, tag = "5")]
    pub sign_in_url: String,
    /// Where it takes requests to log out.
    #[prost(string, tag = "6")]
    pub logout_url: String,
    /// Where it takes the answers to its own.
    #[prost(string, tag = "7")]
    pub logout_response_url: String,
    /// The domains for which it may speak.
    #[prost(string, repeated, tag = "8")]
    pub scopes: Vec<String>,
    /// Its entity categories and certifications.
    #[prost(string, repeated, tag = "9")]
    pub categories: Vec<String>,
    /// When its own description ends, in seconds since 1970.
    #[prost(uint64, optional, tag = "10")]
    pub valid_until: Option<u64>,
}

/// Institutes by realm, identity manager, and the SHA-256 of their source's address and of their entity id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Institutes;

impl Table for Institutes {
    type Key = (RealmId, ManagerId, [u8; 32], [u8; 32]);
    type Row = InstituteRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::INSTITUTES;
    const NAME: &'static str = "institutes";
    const SINCE: Level = Level::PEOPLE;
}
