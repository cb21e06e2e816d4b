//! Fuzzes the cluster's own rows (cluster record, keyring and join tokens) in a state that this node did not write.

use prost::Message;
use raft_store::trust::cluster_key::ClusterKey;
use raft_store::trust::cluster_record::{self, ClusterRecord, ClusterRow};
use raft_store::trust::join_token_table::{JoinTokenRow, JoinTokens};
use raft_store::trust::keyring::{DataKey, DataKeyRow, DataKeys, wrap_key};
use raft_store::trust::sealer::KeyringSealer;
use raft_store_core::kv::{Batch, Kv, WriteOp};
use raft_store_core::memory::{MemoryKv, PlainSealer};
use raft_store_core::{Key, Keyspace, Revision, SealedValue, Sealer, Table, Timestamp, View, layout};

use crate::Target;
use crate::script::InputScript;

pub(super) const TARGET: Target = Target { name: "cluster_rows", run: target, seeds, dictionary: &[], rounds: 5000 };

fn cluster_key() -> ClusterKey {
    ClusterKey::from_bytes(&[7; 32]).unwrap()
}

fn seeds() -> Vec<Vec<u8>> {
    let fill = |bytes: &mut [u8]| bytes.fill(5);
    let wrapping = wrap_key(&DataKey::generate(1, &fill), &cluster_key(), &fill).unwrap();
    let key = DataKeyRow { wrappings: vec![wrapping], created_ms: 1, state: 1 };
    let cluster = ClusterRow {
        cluster_id: "0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a".into(),
        created_ms: 1,
        ca_certificate: include_bytes!("../../fixtures/node.der")[..200].to_vec(),
        ca_key_sealed: vec![1; 20],
        custody_confirmed_ms: 0,
    };
    let token = JoinTokenRow {
        secret_hash: vec![1; 32],
        expires_ms: 9,
        created_ms: 1,
        bound_address: "h:1".into(),
        read_replica: true,
        replaces: 3,
    };
    let rows = [key.encode_to_vec(), cluster.encode_to_vec(), token.encode_to_vec()];
    let parts = rows.iter().flat_map(|row| [&[u8::try_from(row.len()).unwrap_or(255)], row.as_slice()].concat());
    vec![parts.collect()]
}

/// The input holds rows, each preceded by its length. A keyring that can be unsealed must open what it has sealed; a
/// corrupted one opens nothing.
pub fn target(data: &[u8]) {
    let mut script = InputScript::new(data);
    let mut write_row = |key: Vec<u8>| {
        let value = layout::row_value(Revision(1), None, script.next_bytes(255));
        WriteOp::Set(Keyspace::State, key, Some(value))
    };
    let writes = vec![
        write_row(layout::row_key(DataKeys::ID, &1_u32.to_bytes())),
        write_row(layout::row_key(ClusterRecord::ID, &().to_bytes())),
        write_row(layout::row_key(JoinTokens::ID, &[0; 8])),
        write_row(layout::row_key(DataKeys::ID, &2_u32.to_bytes())),
    ];
    let kv = MemoryKv::default();
    kv.write(Batch { writes }).unwrap();
    let snapshot = kv.snapshot();
    let view = View::open(&snapshot, &PlainSealer, Timestamp(5)).unwrap();
    let _ = cluster_record::get(&view);
    let _ = cluster_record::load_ca(&view);
    let _ = view.scan::<JoinTokens>(&(), None, 10);
    let sealer = KeyringSealer::new(|bytes| bytes.fill(1));
    if let Ok(Ok(())) = sealer.unseal(cluster_key(), &view) {
        let sealed = sealer.seal(b"record", b"secret").expect("an unsealed keyring must encrypt");
        assert_eq!(*sealer.open(b"record", &sealed).expect("a sealed value must decrypt"), b"secret");
        assert!(sealer.open(b"another", &sealed).is_err(), "a sealed value must decrypt only for its own record");
    }
    let _ = sealer.open(b"record", &SealedValue(data.to_vec()));
}
