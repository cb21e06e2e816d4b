//! Fuzzes the stored state that a node reads when it starts. Corruption must be reported, and never cause a panic.

use raft_store_core::audit::{ChainHead, StoredEvent};
use raft_store_core::kv::{Batch, Kv, WriteOp};
use raft_store_core::layout::{self, KeyKind, RowValue};
use raft_store_core::memory::MemoryKv;
use raft_store_core::outcomes::Outcomes;
use raft_store_core::{TableDescriptor, TableId, sweep};
use raft_store_core::{AttemptId, Keyspace, Timestamp, audit};

use crate::Target;
use crate::script::InputScript;

pub(super) const TARGET: Target = Target { name: "stored_state", run: target, seeds, dictionary: &["position", "log_id", "membership"], rounds: 8000 };

fn seeds() -> Vec<Vec<u8>> {
    let mut replica = crate::replica::Replica::new();
    let seed = super::entry::TARGET;
    for bytes in (seed.seeds)() {
        let entry = prost::Message::decode(bytes.as_slice()).unwrap();
        replica.apply(&[entry]).unwrap();
    }
    let mut out = Vec::new();
    for (space, key, value) in replica.dump() {
        out.push(u8::from(space == Keyspace::Outcomes) << 7);
        for part in [key, value] {
            out.push(u8::try_from(part.len()).unwrap_or(255));
            out.extend_from_slice(part.get(..255).unwrap_or(&part));
        }
    }
    vec![out]
}

/// The input holds records: a byte for the keyspace, then key and value, each preceded by its length.
pub fn target(data: &[u8]) {
    let mut script = InputScript::new(data);
    let kv = MemoryKv::default();
    let mut batch = Batch::default();
    while !script.is_exhausted() {
        let space = if script.next_byte() & 0x80 == 0 { Keyspace::State } else { Keyspace::Outcomes };
        let key = script.next_bytes(255).to_vec();
let value = script.next_bytes(255).to_vec();
        let _ = RowValue::parse(&value).map(|row| row.expires_at);
        let _ = (ChainHead::parse(&value), StoredEvent::parse(1, &value), layout::parse_index_target(&value), layout::parse_revision(&value));
        batch.writes.push(WriteOp::Set(space, key, Some(value)));
    }
    kv.write(batch).unwrap();
    let snapshot = kv.snapshot();
    let _ = Outcomes::load(&snapshot).map(|outcomes| outcomes.len());
    let _ = raft_store::fuzz::open_state(&snapshot);
    let tables = [TableDescriptor { id: TableId(7), writable_when_disk_full: false, index_keys: |_, _| Ok(Vec::new()) }];
    let _ = sweep::build_next_entry(&snapshot, &tables, 1, Timestamp(u64::MAX), AttemptId([1; 16]), Timestamp(u64::MAX));
    let _ = sweep::lag_ms(&snapshot, Timestamp(0));
    let _ = (audit::event_key("vo", u64::MAX), KeyKind::from_key(data));
}
