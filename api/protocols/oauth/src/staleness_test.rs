//! Tests of introspection on a replica whose state is out of date, for clients with and without a maximum staleness.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse};
use woad_http::{Metrics, Services};
use woad_identity::clients::client::ClientPatch;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, basic};

const UNAVAILABLE: StoreError = StoreError::Unavailable { retry_after: Duration::from_secs(1) };
/// The maximum staleness of the client `watcher`, in seconds.
const MAX_STALENESS: u32 = 30;

/// A replica with its own state, which sees the leader's state only in linearizable views.
struct LaggingBackend {
    local: Arc<MemoryStore>,
    leader: Arc<MemoryStore>,
    age_seconds: AtomicU64,
    is_cut_off: AtomicBool,
}

impl Backend for LaggingBackend {
    fn transact<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(ready(Err(UNAVAILABLE)))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        let age = Duration::from_secs(self.age_seconds.load(Ordering::Relaxed));
        if freshness == Freshness::Local || matches!(freshness, Freshness::Bounded { max_age } if age <= max_age) {
            let viewed = self.local.view(cx, freshness, f);
            Box::pin(async move { Ok(StoreResponse { age, ..viewed.await? }) })
        } else if self.is_cut_off.load(Ordering::Relaxed) {
            Box::pin(ready(Err(UNAVAILABLE)))
        } else {
            self.leader.view(cx, freshness, f)
        }
    }
}

/// Two copies of a realm that start out equal. The replica has served one request of `watcher`, and its state is ten
/// seconds old.
struct Sites {
    leader: Fixture,
    replica: Fixture,
    backend: Arc<LaggingBackend>,
    token: String,
}

fn set_staleness(fixture: &Fixture, seconds: u32) {
    fixture.patch_client("watcher", &ClientPatch { max_staleness_seconds: Some(seconds), ..ClientPatch::default() });
}

impl Sites {
    async fn new() -> Self {
        let (leader, mut replica) = (Fixture::new(), Fixture::new());
        for fixture in [&leader, &replica] {
            set_staleness(fixture, MAX_STALENESS);
            fixture.patch_client("idle", &ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
            // A client's first token records its use, which is a write.
            fixture.obtain_client_token("reader", "").await;
        }
        let token = leader.obtain_client_token("reader", "").await;
        let backend = Arc::new(LaggingBackend {
            local: Arc::clone(&replica.memory_store),
            leader: Arc::clone(&leader.memory_store),
            age_seconds: AtomicU64::new(10),
            is_cut_off: AtomicBool::new(false),
        });
        let metrics = Metrics::register(&Registry::new()).unwrap();
        replica.router = crate::router(Services::new(Store::new(Arc::clone(&backend) as _), metrics));
        let sites = Self { leader, replica, backend, token };
        assert_eq!(sites.introspect("watcher", &sites.token).await, Ok(true));
        sites
    }

    /// Returns whether the replica reports the token as active, or else the status of its response.
    async fn introspect(&self, client: &str, token: &str) -> Result<bool, u16> {
        let response = self.replica.post_form("/introspect", client, &format!("token={token}")).await;
        if response.status == 200 { Ok(response.json()["active"] == true) } else { Err(response.status) }
    }

    async fn revoke_at_leader(&self) {
        assert_eq!(self.leader.post_form("/revoke", "reader", &format!("token={}", self.token)).await.status, 200);
    }

    fn cut_off(&self) {
        self.backend.is_cut_off.store(true, Ordering::Relaxed);
    }
}

#[tokio::test]
async fn only_a_client_with_a_maximum_staleness_misses_a_revocation_and_only_for_that_long() {
    let sites = Sites::new().await;
    sites.revoke_at_leader().await;
    assert_eq!(sites.introspect("watcher", &sites.token).await, Ok(true));
    for _ in 0..2 {
        assert_eq!(sites.introspect("idle", &sites.token).await, Ok(false));
    }
    sites.backend.age_seconds.store(u64::from(MAX_STALENESS) + 1, Ordering::Relaxed);
    assert_eq!(sites.introspect("watcher", &sites.token).await, Ok(false));
}

#[tokio::test]
async fn without_a_quorum_the_answer_is_503_beyond_the_maximum_staleness() {
    let sites = Sites::new().await;
    sites.cut_off();
    assert_eq!(sites.introspect("watcher", &sites.token).await, Ok(true));
    assert_eq!(sites.introspect("idle", &sites.token).await, Err(503));
    sites.backend.age_seconds.store(u64::from(MAX_STALENESS) + 1, Ordering::Relaxed);
    assert_eq!(sites.introspect("watcher", &sites.token).await, Err(503));
}

#[tokio::test]
async fn the_record_in_the_answering_view_sets_the_limit() {
    for seconds in [0, 9] {
        let sites = Sites::new().await;
        set_staleness(&sites.replica, seconds);
        sites.cut_off();
        assert_eq!(sites.introspect("watcher", &sites.token).await, Err(503), "{seconds}");
    }
}

#[tokio::test]
async fn token_that_is_newer_than_the_state_is_not_decided_from_it() {
    let sites = Sites::new().await;
    sites.leader.create_client("vo", "newcomer");
    let of_new_client = sites.leader.obtain_client_token("newcomer", "").await;
    let of_known_client = sites.leader.obtain_client_token("reader", "").await;
    assert_eq!(sites.introspect("watcher", &of_new_client).await, Ok(true));
    sites.cut_off();
    for token in [of_new_client.as_str(), of_known_client.as_str(), "unknown"] {
        assert_eq!(sites.introspect("watcher", token).await, Err(503), "{token}");
    }
}

#[tokio::test]
async fn known_revocation_is_reported_without_a_quorum() {
    let sites = Sites::new().await;
    sites.replica.set_client_active("reader", false);
    sites.cut_off();
    assert_eq!(sites.introspect("watcher", &sites.token).await, Ok(false));
}

#[tokio::test]
async fn caller_is_never_rejected_from_old_state() {
    let sites = Sites::new().await;
    let form = format!("token={}", sites.token);
    let authorization = basic("watcher", "renewed-elsewhere");
    let headers = [("authorization", authorization.as_str()), ("content-type", FORM_CONTENT_TYPE)];
    assert_eq!(sites.replica.call("POST", "/introspect", &headers, &form).await.status, 401);
    sites.cut_off();
    assert_eq!(sites.replica.call("POST", "/introspect", &headers, &form).await.status, 503);
    assert_eq!(sites.introspect("made-elsewhere", &sites.token).await, Err(503));
}
