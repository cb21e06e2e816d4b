//! Tests for the responses of a node that is partitioned from the others.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse};

use crate::testing::TestNode;

/// A store backend whose state is 90 s old and that receives no further updates.
struct PartitionedBackend(Arc<MemoryStore>);

impl Backend for PartitionedBackend {
    fn transact<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(ready(Err(StoreError::Stopped)))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        if freshness != Freshness::Local {
            return Box::pin(ready(Err(StoreError::Stopped)));
        }
        let viewed = self.0.view(cx, freshness, f);
        Box::pin(async { Ok(StoreResponse { age: Duration::from_secs(90), ..viewed.await? }) })
    }
}

#[tokio::test]
async fn stale_reads_show_users_with_an_age_header_but_no_sessions() {
    let node = TestNode::with_realm().await;
    assert_eq!(node.post("/v1/realms/vo/users", r#"{"user_name":"alice"}"#).await.status, 201);
    assert_eq!(node.post("/v1/realms/vo/groups", r#"{"full_name":"atlas"}"#).await.status, 201);
    let partitioned_node = TestNode::with_store(
        &Store::new(Arc::new(PartitionedBackend(Arc::clone(&node.store)))),
        Arc::clone(&node.store),
    );
    assert_eq!(partitioned_node.post("/v1/cluster/init", "").await.status, 201);

    for path in ["users/name:alice", "users?sort=user-name", "groups", "groups/name:atlas", "clients", "scope-policies"]
    {
        let path = format!("/v1/realms/vo/{path}");
        assert_eq!(partitioned_node.get(&path).await.status, 503, "{path}");
        let joint = if path.contains('?') { '&' } else { '?' };
        let stale = partitioned_node.get(&format!("{path}{joint}stale=true")).await;
        assert_eq!(
            (stale.status.as_u16(), &stale.headers["age"]),
            (200, &"90".parse().unwrap()),
            "{path}: {}",
            stale.text
        );
    }
    for path in ["users/name:alice/sessions", "held-end-dates"] {
        assert_eq!(partitioned_node.get(&format!("/v1/realms/vo/{path}?stale=true")).await.status, 400, "{path}");
    }
    assert!(node.get("/v1/realms/vo").await.headers.get("age").is_none(), "a current response has no Age header");
    assert_eq!(node.get("/v1/realms/vo?stale=perhaps").await.status, 400);
}
