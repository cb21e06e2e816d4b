//! The I/O-free part of the replicated store: tables, transactions, the log entry format and apply.
//!
//! This crate does no I/O, depends on no async runtime, reads no clock and generates no random numbers. A transaction
//! is evaluated against a [`ReadKv`] and produces a [`wire::Entry`] that holds its reads (guards) and its writes
//! (mutations). [`apply`] is the deterministic function that every replica runs on that entry. [`Store`] is the handle
//! that protocol and domain code use; a [`Backend`] implements it.

pub mod agreement;
pub mod apply;
pub mod audit;
pub mod changed;
pub mod check;
pub mod cluster;
pub mod declared;
pub mod fill;
pub mod growth;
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
pub mod read;
pub mod row;
mod sandbox;
pub mod seal;
pub mod store;
pub mod sweep;
pub mod table;
pub mod tx;
pub mod view;
pub mod wire;

pub use audit::{Chain, Event};
pub use declared::Declared;
pub use ids::{AttemptId, IndexId, Level, MarkerId, NodeId, Revision, SetId, TableId, Timestamp};
pub use key::{Key, KeyReader, KeyWriter};
pub use kv::{Batch, Keyspace, Kv, KvError, ReadKv};
pub use mutant::Mutant;
pub use read::{Abort, Denied, Read};
pub use row::Row;
pub use sandbox::Sandbox;
pub use seal::{Sealed, Sealer};
pub use store::{AfterCommit, AuditObserver, Backend, Done, Freshness, Request, Store, StoreError, TxDecision};
pub use table::{Blind, Index, IndexSet, Marker, Set, SetList, Stored, Table, Taken, Through, Unique};
pub use tx::{Evaluated, Tx};
pub use view::View;
