//! Tests of the cost of creating a user: the state reads and the size of the transaction. The numbers are exact, and
//! the same on every machine.

use raft_store_core::memory::{EntrySize, ReadCounts};
use serde_json::json;

use crate::testing::Fixture;

#[tokio::test]
async fn creating_a_user_has_expected_reads_guards_mutations_and_bytes() {
    let fixture = Fixture::new();
    let user_fields = |name: &str| {
        let email = json!({ "value": format!("{name}@example.org"), "primary": true });
        json!({ "name": { "givenName": "Anna", "familyName": "Example" }, "emails": [email], "active": true })
    };
    assert_eq!(fixture.create_user("ann0", user_fields("ann0")).await.status, 201);
    let reads = fixture.memory_store.read_counts();
    let before = fixture.revision();
    assert_eq!(fixture.create_user("ann1", user_fields("ann1")).await.status, 201);
    let after = fixture.memory_store.read_counts();
    // `revision` itself counts as a read, so the reads were counted before it.
    assert_eq!(fixture.revision().0, before.0 + 1, "one transaction");
    let read = ReadCounts { keys: after.keys - reads.keys, ranges: after.ranges - reads.ranges };
    assert_eq!(read, ReadCounts { keys: 38, ranges: 0 });
    assert_eq!(fixture.memory_store.last_entry_size(), EntrySize { guards: 11, mutations: 5, events: 1, bytes: 919 });
}
