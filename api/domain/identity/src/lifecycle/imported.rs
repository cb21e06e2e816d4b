//! The ledger of imported objects. A later run imports none of them again, so that anything removed or revoked since
//! stays that way.
//!
//! Records are keyed by keyed hashes and hold ids only in masked form, so they reveal nothing about a user to a reader
//! who does not already know the id.

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Level, Read, Table, TableId, Tx};

use crate::ids::RealmId;
use crate::realm::secrets::client_secret_key;
use crate::tables;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad imported v1\0";

/// The stored record of an imported object.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Imported {
    /// The time of the import, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// The object's local id, masked with the other half of the hash that forms its key.
    #[prost(bytes = "vec", tag = "2")]
    pub id: Vec<u8>,
    /// Whether the object was suspended at the source when last seen.
    #[prost(bool, tag = "3")]
    pub closed: bool,
}

/// Import records by realm and the hash of the object's name at the source.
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

/// The ledger's entry for an imported object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The time of the import, in milliseconds of cluster time.
    pub at_ms: u64,
    /// The local id, if the object is a user or a group.
    pub id: [u8; 16],
    /// Whether the object was suspended at the source.
    pub closed: bool,
}

/// A realm's ledger of imported objects.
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
    /// Loads a realm's ledger. Returns `None` if the upgrade is not finalised, and nothing can be imported.
    pub(crate) fn of(read: &impl Read, realm: &RealmId) -> Result<Option<Self>, Abort> {
        if read.level() < Imports::SINCE {
            return Ok(None);
        }
        let key = hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?);
        Ok(Some(Self { realm: realm.clone(), key }))
    }

    /// Returns the record's key, and the mask for its id.
    fn place(&self, name: &str) -> (<Imports as Table>::Key, [u8; 16]) {
        let hash = hmac::sign(&self.key, &[PURPOSE, name.as_bytes()].concat());
        let half = |from: usize| masked(hash.as_ref().get(from..).unwrap_or_default(), [0; 16]);
        ((self.realm.clone(), half(0)), half(16))
    }

    /// Returns the entry for the object with this name at the source, if it was imported.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(&self, read: &impl Read, name: &str) -> Result<Option<Entry>, Abort> {
        let (at, mask) = self.place(name);
        let row = read.get::<Imports>(&at)?.map(|stored| stored.row);
        Ok(row.map(|row| Entry { at_ms: row.at_ms, id: masked(&row.id, mask), closed: row.closed }))
    }

    /// Records that the object with this name at the source was imported.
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
