//! What imports have brought. A later run brings none of it again, so that what was removed or revoked since stays so.
//!
//! Records are found by keyed hashes and hold ids only masked: they say nothing of anybody to whom does not know the id already.

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Level, Read, Table, TableId, Tx};

use crate::ids::RealmId;
use crate::realm::secrets::client_secret_key;
use crate::tables;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad imported v1\0";

/// That something was imported.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Imported {
    /// When, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// The id that it has here, masked by the other half of the hash that is its key.
    #[prost(bytes = "vec", tag = "2")]
    pub id: Vec<u8>,
    /// Whether the source had it suspended when it was last seen.
    #[prost(bool, tag = "3")]
    pub closed: bool,
}

/// These by realm and the hash of what the source calls it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Imports;

impl Table for Imports {
    type Key = (RealmId, [u8; 16]);
    type Row = Imported;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::IMPORTS;
    const NAME: &'static str = "imported records";
    const SINCE: Level = Level::PEOPLE;
}

/// What is known of something that was imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// When it came, cluster time in ms.
    pub at_ms: u64,
    /// Its id here, if it is a person or a group.
    pub id: [u8; 16],
    /// Whether the source had it suspended.
    pub closed: bool,
}

/// A realm's records of imports.
#[derive(Debug)]
pub struct Ledger {
    realm: RealmId,
    key: hmac::Key,
}

fn masked(id: &[u8], mut mask: [u8; 16]) -> [u8; 16] {
    mask.iter_mut().zip(id).for_each(|(to, from)| *to ^= from);
    mask
}

impl Ledger {
    /// `None`: the upgrade is not finalised, and nothing can be imported.
    pub(crate) fn of(read: &impl Read, realm: &RealmId) -> Result<Option<Self>, Abort> {
        if read.level() < Imports::SINCE {
            return Ok(None);
        }
        let key = hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?);
        Ok(Some(Self { realm: realm.clone(), key }))
    }

    /// The record's key, and the mask of its id.
    fn place(&self, name: &str) -> (<Imports as Table>::Key, [u8; 16]) {
        let hash = hmac::sign(&self.key, &[PURPOSE, name.as_bytes()].concat());
        let half = |from: usize| masked(hash.as_ref().get(from..).unwrap_or_default(), [0; 16]);
        ((self.realm.clone(), half(0)), half(16))
    }

    /// What the source calls so, if it was imported.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(&self, read: &impl Read, name: &str) -> Result<Option<Entry>, Abort> {
        let (at, mask) = self.place(name);
        let row = read.get::<Imports>(&at)?.map(|stored| stored.row);
        Ok(row.map(|row| Entry { at_ms: row.at_ms, id: masked(&row.id, mask), closed: row.closed }))
    }

    /// Notes that it was.
    ///
    /// # Errors
    /// When storage fails.
    pub fn note(&self, tx: &mut Tx<'_>, name: &str, entry: Entry) -> Result<(), Abort> {
        let (at, mask) = self.place(name);
        let row = Imported { at_ms: entry.at_ms, id: masked(&entry.id, mask).to_vec(), closed: entry.closed };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Imports>(at, row)?;
        Ok(())
    }
}
