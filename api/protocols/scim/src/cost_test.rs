//! Tests of the cost of creating a user: the state reads and the size of the transaction. The numbers are exact, and
//! the same on every machine.

use raft_store_core::memory::{Reads, Written};
use serde_json::json;

use crate::testing::World;

#[tokio::test]
async fn a_user_is_made_with_this_many_reads_guards_mutations_and_bytes() {
    let world = World::new();
    let fields = |name: &str| {
        let email = json!({ "value": format!("{name}@example.org"), "primary": true });
        json!({ "name": { "givenName": "Anna", "familyName": "Example" }, "emails": [email], "active": true })
    };
    assert_eq!(world.user("ann0", fields("ann0")).await.status, 201);
    let (reads, before) = (world.memory.reads(), world.revision());
    assert_eq!(world.user("ann1", fields("ann1")).await.status, 201);
    let after = world.memory.reads();
    // `revision` itself counts as a read, so the reads were counted before it.
    assert_eq!(world.revision().0, before.0 + 1, "one transaction");
    let read = Reads { keys: after.keys - reads.keys, ranges: after.ranges - reads.ranges };
    assert_eq!(read, Reads { keys: 37, ranges: 0 });
    assert_eq!(world.memory.written(), Written { guards: 11, mutations: 5, events: 1, bytes: 919 });
}
