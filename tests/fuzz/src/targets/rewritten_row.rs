//! Fuzzes an older version rewriting a record of a newer one: the fields that it does not know must be preserved.

use prost::Message;
use raft_store_core::kv::{Batch, Kv, WriteOp};
use raft_store_core::memory::{MemoryKv, PlainSealer};
use raft_store_core::wire::mutation;
use raft_store_core::{AttemptId, Key, Keyspace,  Revision, Table, TableId, Timestamp, Tx, View, layout};

use crate::Target;

pub(super) const TARGET: Target =
    Target { name: "rewritten_row", run: target, seeds, dictionary: &[], rounds: 15_000 };

#[derive(Clone, PartialEq, Message)]
struct NestedMessage {
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(string, repeated, tag = "2")]
    texts: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
struct NewerRow {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(uint64, tag = "2")]
    count: u64,
    #[prost(message, repeated, tag = "3")]
    shared_messages: Vec<NestedMessage>,
    #[prost(string, repeated, tag = "4")]
    texts: Vec<String>,
    #[prost(message, optional, tag = "5")]
    nested: Option<NestedMessage>,
    #[prost(fixed32, tag = "6")]
    fixed: u32,
    #[prost(double, optional, tag = "7")]
    double: Option<f64>,
    #[prost(uint64, repeated, tag = "8")]
    numbers: Vec<u64>,
    #[prost(bytes = "vec", tag = "900")]
    bytes: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
struct OlderRow {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(uint64, tag = "2")]
    count: u64,
    #[prost(message, repeated, tag = "3")]
    shared_messages: Vec<NestedMessage>,
}

struct Rows;

impl Table for Rows {
    type Key = u32;
    type Row = OlderRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(7);
    const NAME: &'static str = "rows";
}

fn seeds() -> Vec<Vec<u8>> {
    let nested_message = |number| NestedMessage { number, texts: vec!["x".into()] };
    let newer = NewerRow {
        name: "a".into(),
        count: 7,
        shared_messages: vec![nested_message(1), NestedMessage::default()],
        texts: vec!["t".into(), String::new()],
        nested: Some(nested_message(2)),
        fixed: 9,
        double: Some(0.0),
        numbers: vec![1, 300],
        bytes: vec![1, 2],
    };
    vec![
        newer.encode_to_vec(),
        NewerRow { nested: Some(NestedMessage::default()), ..NewerRow::default() }.encode_to_vec(),
    ]
}

/// The input is the record of the newer version. Inputs that cannot be decoded are skipped.
pub fn target(data: &[u8]) {
    let (Ok(newer), Ok(older)) = (NewerRow::decode(data), OlderRow::decode(data)) else { return };
    let kv = MemoryKv::default();
    let key = layout::row_key(Rows::ID, &1_u32.to_bytes());
    let value = layout::row_value(Revision(1), None, data);
    kv.write(Batch { writes: vec![WriteOp::Set(Keyspace::State, key, Some(value))] }).unwrap();
    let snapshot = kv.snapshot();
    let mut tx = Tx::new(View::open(&snapshot, &PlainSealer, Timestamp(5)).unwrap());
    let read = tx.get::<Rows>(&1).unwrap().expect("the record must exist").row;
    assert_eq!(read, older);
    tx.put::<Rows>(1, OlderRow { name: "new".into(), count: 0, ..read }).unwrap().unwrap();
    let entry = tx.finish(AttemptId([1; 16]), Timestamp(9)).unwrap();
    let Some(mutation::Kind::Put(put)) = entry.mutations.into_iter().find_map(|mutation| mutation.kind) else {
        panic!("the transaction must write a record")
    };
    let after = NewerRow::decode(put.fields.as_slice()).expect("a rewritten record can be read");
    let expected = NewerRow { name: "new".into(), count: 0, ..newer };
    // Compare the bytes, because a field may be NaN, which is not equal to itself.
    assert_eq!(after.encode_to_vec(), expected.encode_to_vec(), "unknown fields must be preserved");
}
