//! The I/O-free part of the replicated store: tables, transactions, the log entry format and apply.
//!
//! This crate does no I/O, depends on no async runtime, reads no clock and generates no random numbers. A transaction
//! is evaluated against a [`ReadKv`] and produces a [`wire::TxEntry`] that holds its reads (guards) and its writes
//! (mutations). [`apply`] is the deterministic function that every replica runs on that entry. [`Store`] is the handle
//! that protocol and domain code use; a [`Backend`] implements it.

mod abort;
pub mod agreement;
pub mod apply;
pub mod audit;
pub mod backfill;
pub mod changed_keys;
pub mod cluster;
pub mod descriptor;
pub mod disk_full;
pub mod health;
pub mod ids;
pub mod key;
pub mod kv;
pub mod layout;
pub mod limits;
pub mod memory;
pub mod mutant;
pub mod outcomes;
mod overlay;
mod position;
mod raw_read;
pub mod read;
pub mod recent_writes;
mod recorder;
pub mod row;
mod sandbox;
pub mod seal;
pub mod store;
pub mod sweep;
pub mod table;
pub mod tx;
mod typed_read;
pub mod validate_entry;
pub mod view;
pub mod wire;

pub use abort::{AbortError, PermissionDenial};
pub use audit::{AuditChain, EncodedEvent};
pub use descriptor::TableDescriptor;
pub use ids::{
    AttemptId, ClusterLevel, DAY, DAY_MS, DAY_SECS, IndexId, MarkerId, NodeId, Revision, SetId, TableId, Timestamp,
};
pub use key::{Key, KeyReader, KeyWriter};
pub use kv::{Batch, Keyspace, Kv, KvError, ReadKv};
pub use mutant::Mutant;
pub use read::Read;
pub use row::Row;
pub use sandbox::Sandbox;
pub use seal::{SealedValue, Sealer};
pub use store::{
    AfterCommit, AuditObserver, Backend, Freshness, Store, StoreError, StoreRequest, StoreResponse, TxDecision,
};
pub use table::{
    BlindWriteTable, DuplicateKeyError, Index, IndexSet, Marker, RecordSet, SetAccessPath, SetList, StoredRecord,
    Table, UniqueIndex,
};
pub use tx::{EvaluatedTx, RemovalPosition, Tx};
pub use view::{QueryDependencies, SealedField, View, WrittenPage, WrittenSince};
