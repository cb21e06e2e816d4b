//! The format of a log entry, on disk and on the wire. Golden files protect it against changes.

use prost::{Message, Oneof};

/// An evaluated transaction.
#[derive(Clone, PartialEq, Message)]
pub struct TxEntry {
    /// The attempt ID, 16 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub attempt: Vec<u8>,
    /// The cluster time, in ms, after which the entry must not take effect.
    #[prost(uint64, tag = "2")]
    pub deadline_ms: u64,
    /// The cluster level of the transaction's view.
    #[prost(uint32, tag = "3")]
    pub level: u32,
    /// The conditions that apply checks.
    #[prost(message, repeated, tag = "4")]
    pub guards: Vec<Guard>,
    /// The writes.
    #[prost(message, repeated, tag = "5")]
    pub mutations: Vec<Mutation>,
    /// The audit events to append.
    #[prost(message, repeated, tag = "6")]
    pub audit: Vec<AuditEvent>,
    /// The entry's timestamp: cluster time in ms. Set by the leader just before it appends the entry.
    #[prost(uint64, tag = "14")]
    pub timestamp_ms: u64,
    /// The originating node, taken from that node's certificate. Set by the leader.
    #[prost(uint64, tag = "15")]
    pub origin: u64,
}

/// A condition that must hold when the entry is applied.
#[derive(Clone, PartialEq, Message)]
pub struct Guard {
    /// The condition. Unset if a newer version wrote it, which stops the node.
    #[prost(oneof = "guard::Kind", tags = "1, 2, 3, 4")]
    pub kind: Option<guard::Kind>,
}

/// Kinds of guard.
pub mod guard {
    use super::Oneof;

    /// The condition that a [`super::Guard`] checks.
    #[derive(Clone, PartialEq, Oneof)]
    pub enum Kind {
        /// The value at the key has this revision.
        #[prost(message, tag = "1")]
        Unchanged(super::KeyRevision),
        /// There is no value at the key.
        #[prost(bytes = "vec", tag = "2")]
        Absent(Vec<u8>),
        /// The entry's timestamp is before this cluster time, in ms.
        #[prost(uint64, tag = "3")]
        Before(u64),
        /// The entry's timestamp is not before this cluster time, in ms.
        #[prost(uint64, tag = "4")]
        NotBefore(u64),
    }
}

/// A key at a revision.
#[derive(Clone, PartialEq, Message)]
pub struct KeyRevision {
    /// The physical key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The revision of the value at the key.
    #[prost(uint64, tag = "2")]
    pub revision: u64,
}

/// A write.
#[derive(Clone, PartialEq, Message)]
pub struct Mutation {
    /// The change. Unset if a newer version wrote it, which stops the node.
    #[prost(oneof = "mutation::Kind", tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12")]
    pub kind: Option<mutation::Kind>,
}

/// Kinds of mutation.
pub mod mutation {
    use super::Oneof;

    /// The change that a [`super::Mutation`] makes.
    #[derive(Clone, PartialEq, Oneof)]
    pub enum Kind {
        /// Writes a record.
        #[prost(message, tag = "1")]
        Put(super::Put),
        /// Removes a record, if it exists.
        #[prost(bytes = "vec", tag = "2")]
        Delete(Vec<u8>),
        /// Writes an index entry.
        #[prost(message, tag = "3")]
        IndexPut(super::IndexPut),
        /// Removes an index entry.
        #[prost(bytes = "vec", tag = "4")]
        IndexDelete(Vec<u8>),
        /// Sets the revision of an epoch or marker.
        #[prost(bytes = "vec", tag = "5")]
        Touch(Vec<u8>),
        /// Removes an expired record, if it is unchanged.
        #[prost(message, tag = "6")]
        DeleteIf(super::DeleteIf),
        /// Raises the cluster level.
        #[prost(uint32, tag = "7")]
        Level(u32),
        /// Removes the oldest events of an audit chain.
        #[prost(message, tag = "8")]
        AuditPrune(super::AuditPrune),
        /// Removes the body of an audit event.
        #[prost(message, tag = "9")]
        AuditErase(super::AuditErase),
        /// Removes an epoch or a marker. Written from level [`RELEASE_0_3`](crate::ClusterLevel::RELEASE_0_3) on.
        #[prost(bytes = "vec", tag = "10")]
        Forget(Vec<u8>),
        /// Removes the head and base of the audit chain with this name, unless it has events. Written from level
        /// [`RELEASE_0_4`](crate::ClusterLevel::RELEASE_0_4) on.
        #[prost(string, tag = "11")]
        AuditRemove(String),
        /// Writes a part of an audit chain that comes from another cluster. Written from level
        /// [`RELEASE_0_4`](crate::ClusterLevel::RELEASE_0_4) on.
        #[prost(message, tag = "12")]
        AuditImport(super::AuditImport),
    }
}

/// A record to write.
#[derive(Clone, PartialEq, Message)]
pub struct Put {
    /// The physical key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The encoded fields.
    #[prost(bytes = "vec", tag = "2")]
    pub fields: Vec<u8>,
    /// When the record expires, as cluster time in ms; zero for never.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
}

/// An index entry to write.
#[derive(Clone, PartialEq, Message)]
pub struct IndexPut {
    /// The physical key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The record's typed key.
    #[prost(bytes = "vec", tag = "2")]
    pub record_key: Vec<u8>,
}

/// An expired record to remove atomically with its index entries.
#[derive(Clone, PartialEq, Message)]
pub struct DeleteIf {
    /// The physical key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The deletion is skipped if the record has a different revision.
    #[prost(uint64, tag = "2")]
    pub revision: u64,
    /// The deletion is skipped if the entry's timestamp is earlier than this, in ms.
    #[prost(uint64, tag = "3")]
    pub not_before_ms: u64,
    /// The record's index entries.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub index_entries: Vec<Vec<u8>>,
}

/// The oldest events of a chain, to be removed. Nothing happens unless `from` is the oldest remaining event.
#[derive(Clone, PartialEq, Message)]
pub struct AuditPrune {
    /// The name of the chain.
    #[prost(string, tag = "1")]
    pub chain: String,
    /// The number of the first event to remove.
    #[prost(uint64, tag = "2")]
    pub first_number: u64,
    /// The number of the last event to remove.
    #[prost(uint64, tag = "3")]
    pub last_number: u64,
    /// The checkpoint that attests to the head after the last removed event.
    #[prost(bytes = "vec", tag = "4")]
    pub checkpoint: Vec<u8>,
}

/// An event whose body is to be erased. Nothing happens if the event does not exist.
#[derive(Clone, PartialEq, Message)]
pub struct AuditErase {
    /// The name of the chain.
    #[prost(string, tag = "1")]
    pub chain: String,
    /// The event's number.
    #[prost(uint64, tag = "2")]
    pub number: u64,
}

/// The base of an empty chain, or the event that follows a chain's head. Nothing happens if it is neither.
#[derive(Clone, PartialEq, Message)]
pub struct AuditImport {
    /// The name of the chain.
    #[prost(string, tag = "1")]
    pub chain: String,
    /// The event's number; zero for the base.
    #[prost(uint64, tag = "2")]
    pub number: u64,
    /// The event or the base, as it is stored.
    #[prost(bytes = "vec", tag = "3")]
    pub value: Vec<u8>,
}

/// An audit event to append to a chain.
#[derive(Clone, PartialEq, Message)]
pub struct AuditEvent {
    /// The name of the chain: a realm ID, or empty for the cluster's chain.
    #[prost(string, tag = "1")]
    pub chain: String,
    /// The event, as encoded by the domain.
    #[prost(bytes = "vec", tag = "2")]
    pub body: Vec<u8>,
}

/// The stored outcome of an attempt.
#[derive(Clone, PartialEq, Message)]
pub struct OutcomeRecord {
    /// The attempt ID, 16 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub attempt: Vec<u8>,
    /// The timestamp of the attempt's entry, in ms.
    #[prost(uint64, tag = "2")]
    pub timestamp_ms: u64,
    /// The encoded [`crate::apply::ApplyVerdict`].
    #[prost(uint32, tag = "3")]
    pub verdict: u32,
    /// The key of the guard that failed. From cluster level 4, only its kind and ID.
    #[prost(bytes = "vec", tag = "4")]
    pub conflict_key: Vec<u8>,
}
