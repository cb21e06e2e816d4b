//! The format in which a realm is uploaded and staged: batches of items, and a manifest.

use prost::{Message, Oneof};

use crate::realms::realm::Realm;

/// A sequence of items. The markers of a realm precede its records.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct Batch {
    #[prost(message, repeated, tag = "1")]
    pub(super) items: Vec<BatchItem>,
}

#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct BatchItem {
    #[prost(oneof = "ItemKind", tags = "1, 2, 3, 4, 5")]
    pub(super) kind: Option<ItemKind>,
}

#[derive(Clone, PartialEq, Eq, Oneof)]
pub(super) enum ItemKind {
    #[prost(message, tag = "1")]
    Marker(ExportedMarker),
    #[prost(message, tag = "2")]
    Record(ExportedRecord),
    /// The head after the pruned events of the audit chain. The value is its digest.
    #[prost(message, tag = "3")]
    AuditBase(NumberedValue),
    /// An event of the audit chain, as it is stored.
    #[prost(message, tag = "4")]
    AuditEvent(NumberedValue),
    /// The body of an event that the restore has produced.
    #[prost(bytes = "vec", tag = "5")]
    NewEvent(Vec<u8>),
}

#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct ExportedMarker {
    #[prost(uint32, tag = "1")]
    pub(super) id: u32,
    #[prost(bytes = "vec", tag = "2")]
    pub(super) key: Vec<u8>,
}

#[derive(Clone, PartialEq, Eq, Message)]
#[prost(skip_debug)]
pub(crate) struct ExportedRecord {
    #[prost(uint32, tag = "1")]
    pub(super) table: u32,
    #[prost(bytes = "vec", tag = "2")]
    pub(super) key: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) fields: Vec<u8>,
    #[prost(message, repeated, tag = "4")]
    pub(super) secrets: Vec<ExportedSecret>,
}

impl std::fmt::Debug for ExportedRecord {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ExportedRecord").field("table", &self.table).finish_non_exhaustive()
    }
}

/// The plaintext of a sealed value, with the position of its ciphertext in the record's fields.
#[derive(Clone, PartialEq, Eq, Message)]
#[prost(skip_debug)]
pub(super) struct ExportedSecret {
    #[prost(uint64, tag = "1")]
    pub(super) start: u64,
    #[prost(uint64, tag = "2")]
    pub(super) end: u64,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) plaintext: Vec<u8>,
}

#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct NumberedValue {
    #[prost(uint64, tag = "1")]
    pub(super) number: u64,
    #[prost(bytes = "vec", tag = "2")]
    pub(super) value: Vec<u8>,
}

/// The description of a complete upload.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RealmManifest {
    /// The realm's own record.
    #[prost(message, optional, tag = "1")]
    pub realm: Option<Realm>,
    /// The number of batches.
    #[prost(uint32, tag = "2")]
    pub batches: u32,
    /// The name of the backup.
    #[prost(string, tag = "3")]
    pub backup: String,
    /// The time of the restore point, as cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub point_ms: u64,
    /// The authors whose later changes were not reapplied.
    #[prost(string, repeated, tag = "5")]
    pub excluded_authors: Vec<String>,
    /// Whether the realm is moved, so that no change is lost.
    #[prost(bool, tag = "6")]
    pub is_move: bool,
    /// The number of the realm's last audit event at the restore point.
    #[prost(uint64, tag = "7")]
    pub event_at_point: u64,
    /// The number of the realm's last audit event in the last known state.
    #[prost(uint64, tag = "8")]
    pub last_event: u64,
    /// The highest revision that the realm's tokens are known to carry.
    #[prost(uint64, tag = "9")]
    pub last_revision: u64,
}

impl RealmManifest {
    /// Encodes the manifest for [`commit_restore`](super::commit_restore).
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        self.encode_to_vec()
    }
}
