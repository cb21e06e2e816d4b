//! Tests for the responses of a node that is partitioned from the others.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Done, Freshness, Request, Store, StoreError};

use crate::testing::World;

/// A store backend whose state is 90 s old and that receives no further updates.
struct CutOff(Arc<MemoryStore>);

impl Backend for CutOff {
    fn transact<'a>(&'a self, _: &'a Request, _: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        Box::pin(ready(Err(StoreError::Stopped)))
    }

    fn view<'a>(
        &'a self,
        cx: &'a Request,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        if fresh != Freshness::Local {
            return Box::pin(ready(Err(StoreError::Stopped)));
        }
        let seen = self.0.view(cx, fresh, f);
        Box::pin(async { Ok(Done { age: Duration::from_secs(90), ..seen.await? }) })
    }
}

#[tokio::test]
async fn people_are_shown_with_their_age_and_nothing_of_sessions() {
    let world = World::with_realm().await;
    assert_eq!(world.post("/v1/realms/vo/users", r#"{"user_name":"alice"}"#).await.status, 201);
    assert_eq!(world.post("/v1/realms/vo/groups", r#"{"full_name":"atlas"}"#).await.status, 201);
    let alone = World::over(&Store::new(Arc::new(CutOff(Arc::clone(&world.store)))), Arc::clone(&world.store));
    assert_eq!(alone.post("/v1/cluster/init", "").await.status, 201);

    for path in ["users/name:alice", "users?sort=user-name", "groups", "groups/name:atlas", "clients", "scope-policies"]
    {
        let path = format!("/v1/realms/vo/{path}");
        assert_eq!(alone.get(&path).await.status, 503, "{path}");
        let joint = if path.contains('?') { '&' } else { '?' };
        let stale = alone.get(&format!("{path}{joint}stale=true")).await;
        assert_eq!(
            (stale.status.as_u16(), &stale.headers["age"]),
            (200, &"90".parse().unwrap()),
            "{path}: {}",
            stale.text
        );
    }
    for path in ["users/name:alice/sessions", "held-end-dates"] {
        assert_eq!(alone.get(&format!("/v1/realms/vo/{path}?stale=true")).await.status, 400, "{path}");
    }
    assert!(world.get("/v1/realms/vo").await.headers.get("age").is_none(), "it is current");
    assert_eq!(world.get("/v1/realms/vo?stale=perhaps").await.status, 400);
}
