//! Test fixture: a node with an in-memory store and a fake cluster with fixed responses, plus helpers that send
//! requests to its router.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use http::{HeaderMap, Request, StatusCode};
use http_body_util::BodyExt;
use parking_lot::Mutex;
use prometheus::Registry;
use raft_store_core::cluster::{
    ClusterControl, ClusterError, ClusterStatus, IssuedJoinToken, JoinOptions, MemberData, MemberStatus, TrustStatus,
};
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::BoxFuture;
use raft_store_core::{ClusterLevel, NodeId, Store, Timestamp};
use serde_json::Value;
use tower::ServiceExt;
use woad_http::{Metrics, Peer, Services};
use zeroize::Zeroizing;

use crate::{AdminState, ClusterInitError, NodeLifecycle, OperatorToken, RunningNode};

pub(crate) const TOKEN: &str = "operator-token-of-the-test-0123456789";

fn fake_recovery_bundle() -> Zeroizing<String> {
    Zeroizing::new("{\"format\":\"test\"}".to_owned())
}

/// A cluster in which node 1 is the leader and node 2 is a follower that cannot be removed.
struct FakeCluster;

impl ClusterControl for FakeCluster {
    fn status(&self) -> ClusterStatus {
        let member_status = |id| MemberStatus {
            id: NodeId(id),
            peer_address: format!("127.0.0.{id}:7000"),
            voter: true,
            leader: id == 1,
            matched_index: None,
            last_ack_ms: None,
            missed_calls: 0,
            read_replica: false,
            replaces: None,
            disk: None,
            supported_level: None,
            version: None,
            lost_data: false,
        };
        ClusterStatus {
            cluster_id: "c".to_owned(),
            node: NodeId(1),
            state: "leader".to_owned(),
            term: 1,
            leader: Some(NodeId(1)),
            last_log_index: 5,
            applied_index: 5,
            purged_index: 0,
            snapshot_index: 0,
            level: ClusterLevel::FIRST.0,
            clock: Timestamp(7),
            sealed: false,
            custody_confirmed: false,
            trust: TrustStatus::default(),
            version: "0".to_owned(),
            disk: raft_store_core::cluster::DiskSpace::Ample,
            disk_free: 9,
            fatal_error: None,
            members: vec![member_status(1), member_status(2)],
            health: raft_store_core::health::ClusterHealth::default(),
        }
    }

    fn create_join_token<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
        lifetime: Duration,
        _: JoinOptions,
    ) -> BoxFuture<'a, Result<IssuedJoinToken, ClusterError>> {
        let expires_at = Timestamp(u64::try_from(lifetime.as_millis()).unwrap());
        Box::pin(async move { Ok(IssuedJoinToken { token: "join".to_owned(), expires_at }) })
    }

    fn remove<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
        node: NodeId,
        member_data: MemberData,
    ) -> BoxFuture<'a, Result<Option<Zeroizing<String>>, ClusterError>> {
        Box::pin(async move {
            match node {
                NodeId(1) => Ok((member_data == MemberData::MayExist).then(fake_recovery_bundle)),
                NodeId(2) => Err(ClusterError::Unsafe("no quorum would be left".to_owned())),
                other => Err(ClusterError::MemberNotFound(other)),
            }
        })
    }

    fn rotate_key<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
    ) -> BoxFuture<'a, Result<Zeroizing<String>, ClusterError>> {
        Box::pin(async { Ok(fake_recovery_bundle()) })
    }

    fn rotate_ca<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
    ) -> BoxFuture<'a, Result<Zeroizing<String>, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("a rotation is under way".to_owned())) })
    }

    fn finish_rotation<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
    ) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>> {
        Box::pin(async { Ok(vec![NodeId(2)]) })
    }

    fn confirm_custody<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
    ) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async { Ok(true) })
    }

    fn transfer_leadership<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
        to: Option<NodeId>,
    ) -> BoxFuture<'a, Result<NodeId, ClusterError>> {
        Box::pin(async move { Ok(to.unwrap_or(NodeId(2))) })
    }
}

struct FakeNode {
    services: Services,
    running: Mutex<bool>,
}

impl NodeLifecycle for FakeNode {
    fn running(&self) -> Option<RunningNode> {
        let running = RunningNode {
            services: self.services.clone(),
            control: Arc::new(FakeCluster),
            backups: None,
            findings: Vec::new(),
        };
        self.running.lock().then_some(running)
    }

    fn init(&self) -> BoxFuture<'_, Result<Zeroizing<String>, ClusterInitError>> {
        Box::pin(async {
            if std::mem::replace(&mut *self.running.lock(), true) {
                return Err(ClusterInitError::AlreadyInitialised);
            }
            Ok(Zeroizing::new(r#"{"format":"bundle"}"#.to_owned()))
        })
    }

    fn join(&self, _: Zeroizing<String>) -> BoxFuture<'_, Result<(), ClusterInitError>> {
        Box::pin(async { Err(ClusterInitError::Failed("no member answers".to_owned())) })
    }
}

pub(crate) struct TestNode {
    router: Router,
    pub(crate) store: Arc<MemoryStore>,
    /// The Unix user who sends the requests.
    pub(crate) uid: u32,
}

pub(crate) struct TestResponse {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) text: String,
}

impl TestResponse {
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_else(|_| panic!("the response is not JSON: {}", self.text))
    }

    /// Returns the status and kind of a problem response.
    pub(crate) fn problem(&self) -> (u16, String) {
        assert_eq!(self.headers["content-type"], "application/problem+json", "{}", self.text);
        let kind = self.json()["type"].as_str().unwrap().to_owned();
        (self.status.as_u16(), kind.trim_start_matches("urn:woad:problem:").to_owned())
    }
}

impl TestNode {
    /// Creates a node without a cluster.
    pub(crate) fn uninitialised() -> Self {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_http::tables());
        Self::with_store(&Store::new(Arc::<MemoryStore>::clone(&memory)), memory)
    }

    /// Creates a node without a cluster, which uses this store once it is initialised.
    pub(crate) fn with_store(store: &Store, memory: Arc<MemoryStore>) -> Self {
        let metrics = Metrics::register(&Registry::new()).unwrap();
        let services = Services::new(store.clone(), metrics.clone());
        let lifecycle = Arc::new(FakeNode { services, running: Mutex::new(false) });
        let token = Some(OperatorToken::new(TOKEN).unwrap());
        Self { router: crate::router(AdminState { lifecycle, operator_token: token }, metrics), store: memory, uid: 0 }
    }

    /// Creates a node with an initialised cluster.
    pub(crate) async fn new() -> Self {
        let node = Self::uninitialised();
        assert_eq!(node.post("/v1/cluster/init", "").await.status, 201);
        node
    }

    pub(crate) async fn send(&self, request: Request<Body>) -> TestResponse {
        let response = self.router.clone().oneshot(request).await.unwrap();
        let (parts, body) = response.into_parts();
        let text = String::from_utf8(body.collect().await.unwrap().to_bytes().to_vec()).unwrap();
        TestResponse { status: parts.status, headers: parts.headers, text }
    }

    /// Sends a request as an operator on the local socket.
    pub(crate) async fn call(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> TestResponse {
        let mut request = Request::builder().method(method).uri(path).extension(Peer::Unix { uid: Some(self.uid) });
        if !body.is_empty() && !headers.iter().any(|(name, _)| *name == "content-type") {
            request = request.header("content-type", "application/json");
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        self.send(request.body(Body::from(body.to_owned())).unwrap()).await
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.call("GET", path, &[], "").await
    }

    pub(crate) async fn post(&self, path: &str, body: &str) -> TestResponse {
        self.call("POST", path, &[], body).await
    }

    /// Creates a node with the realm `vo`.
    pub(crate) async fn with_realm() -> Self {
        let node = Self::new().await;
        let created = node.post("/v1/realms", r#"{"id":"vo","issuer":"https://iam.example.org/"}"#).await;
        assert_eq!(created.status, 201, "{}", created.text);
        node
    }
}

impl TestNode {
    /// Returns the ID of the list entry that contains `text`.
    pub(crate) async fn find_id(&self, list: &str, text: &str) -> String {
        let response = self.get(list).await.json();
        let mut entries = response.as_object().unwrap().values().filter_map(Value::as_array).flatten();
        let id = &entries.find(|entry| entry.to_string().contains(text)).unwrap()["id"];
        id.to_string().replace('"', "")
    }

    /// Sends `METHOD PATH [BODY]`. A final path segment `~TEXT` is replaced by an ID: see [`Self::find_id`].
    pub(crate) async fn request(&self, line: &str) -> TestResponse {
        let mut tokens = line.splitn(3, ' ');
        let method = tokens.next().unwrap();
        let path = tokens.next().unwrap();
        let body = tokens.next().unwrap_or_default();
        let mut path = format!("/v1/realms/vo{}", path.trim_start_matches('.'));
        if let Some((list, text)) = path.split_once("/~") {
            path = format!("{list}/{}", self.find_id(list, text).await);
        }
        self.call(method, &path, &[], body).await
    }

    pub(crate) async fn run(&self, lines: &str) {
        for line in lines.trim().lines() {
            let response = self.request(line).await;
            assert!(response.status.is_success(), "{line}: {}", response.text);
        }
    }

    /// Creates a node with a copy of this state, whose next transaction has the revision `next`.
    pub(crate) async fn fork(&self, next: Option<raft_store_core::Revision>) -> Self {
        let revision = self.store.with_view(|view| Ok(view.position().applied)).unwrap();
        let memory = self.store.fork(next.unwrap_or(raft_store_core::Revision(revision.0 + 1)));
        let node = Self::with_store(&Store::new(Arc::<MemoryStore>::clone(&memory)), memory);
        assert_eq!(node.post("/v1/cluster/init", "").await.status, 201);
        node
    }
}
