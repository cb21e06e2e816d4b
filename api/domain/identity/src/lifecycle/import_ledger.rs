//! The ledger of imported objects. A later run imports none of them again, so that anything removed or revoked since
//! stays that way.
//!
//! Records are keyed by keyed hashes and hold IDs only in masked form, so they reveal nothing about a user to a reader
//! who does not already know the ID.

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx};

use crate::ids::RealmId;
use crate::realms::realm::secrets::load_client_secret_key;
use crate::tables;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad imported v1\0";

/// The stored record of an imported object.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ImportRecord {
    /// The time of the import, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub imported_at_ms: u64,
    /// The object's local ID, masked with the other half of the hash that forms its key.
    #[prost(bytes = "vec", tag = "2")]
    pub masked_id: Vec<u8>,
    /// Whether the object was suspended at the source when last seen.
    #[prost(bool, tag = "3")]
    pub suspended: bool,
}

/// Import records by realm and the hash of the object's name at the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Imports;

impl Table for Imports {
    type Key = (RealmId, [u8; 16]);
    type Row = ImportRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::IMPORTS;
    const NAME: &'static str = "imported records";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The ledger's entry for an imported object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LedgerEntry {
    /// The time of the import, in milliseconds of cluster time.
    pub imported_at_ms: u64,
    /// The local ID, if the object is a user or a group.
    pub id: [u8; 16],
    /// Whether the object was suspended at the source.
    pub suspended: bool,
}

/// A realm's ledger of imported objects.
#[derive(Debug)]
pub struct ImportLedger {
    realm: RealmId,
    key: hmac::Key,
}

fn apply_mask(id: &[u8], mut mask: [u8; 16]) -> [u8; 16] {
    mask.iter_mut().zip(id).for_each(|(to, from)| *to ^= from);
    mask
}

impl ImportLedger {
    /// Loads a realm's ledger. Returns `None` if the upgrade is not finalised, and nothing can be imported.
    pub(crate) fn load(read: &dyn Read, realm: &RealmId) -> Result<Option<Self>, AbortError> {
        if read.level() < Imports::SINCE {
            return Ok(None);
        }
        let key = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
        Ok(Some(Self { realm: realm.clone(), key }))
    }

    /// Returns the record's key, and the mask for its ID.
    fn locate(&self, name: &str) -> (<Imports as Table>::Key, [u8; 16]) {
        let hash = hmac::sign(&self.key, &[PURPOSE, name.as_bytes()].concat());
        let hash_half = |from: usize| apply_mask(hash.as_ref().get(from..).unwrap_or_default(), [0; 16]);
        ((self.realm.clone(), hash_half(0)), hash_half(16))
    }

    /// Returns the entry for the object with this name at the source, if it was imported.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(&self, read: &dyn Read, name: &str) -> Result<Option<LedgerEntry>, AbortError> {
        let (key, mask) = self.locate(name);
        let row = read.get::<Imports>(&key)?.map(|stored| stored.row);
        Ok(row.map(|row| LedgerEntry {
            imported_at_ms: row.imported_at_ms,
            id: apply_mask(&row.masked_id, mask),
            suspended: row.suspended,
        }))
    }

    /// Records that the object with this name at the source was imported.
    ///
    /// # Errors
    /// When storage fails.
    pub fn record(&self, tx: &mut Tx<'_>, name: &str, entry: LedgerEntry) -> Result<(), AbortError> {
        let (key, mask) = self.locate(name);
        let row = ImportRecord {
            imported_at_ms: entry.imported_at_ms,
            masked_id: apply_mask(&entry.id, mask).to_vec(),
            suspended: entry.suspended,
        };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Imports>(key, row)?;
        Ok(())
    }
}
