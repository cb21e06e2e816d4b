//! Tests of a complete node on an in-memory store: lifecycle, listeners and probes.

#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "a test may stop at the first surprise"
)]

#[path = "../../tests/src/ports.rs"]
pub mod ports;

use std::io::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpStream, UnixStream};
use tokio::task::JoinHandle;
use woad::config::{Config, load};
use woad::runtime::{NodeControls, RunError, run};
use woad::store::DataDirState;
use woad::store::memory::{MemoryMember, MemoryOpener};

/// A running node with plain HTTP on loopback.
struct TestNode {
    dir: TempDir,
    config: Config,
    controls: NodeControls,
    member: Arc<MemoryMember>,
    task: JoinHandle<Result<(), RunError>>,
}

impl TestNode {
    fn start(presence: DataDirState) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let data = dir.path().join("data");
        let env = [
            ("WOAD_NODE_DATA_DIR", data.to_str().unwrap().to_owned()),
            ("WOAD_HTTPS_PLAIN", "true".to_owned()),
            ("WOAD_HTTPS_LISTEN", free_address().to_string()),
            ("WOAD_OPERATIONS_LISTEN", free_address().to_string()),
            ("WOAD_PEER_LISTEN", free_address().to_string()),
        ];
        let config = load(None, env.map(|(name, value)| (name.into(), value.into()))).unwrap();
        assert!(!config.check().has_errors(), "{:?}", config.check());
        let controls = NodeControls::default();
        let opener = Arc::new(MemoryOpener::new(presence));
        let member = opener.member();
        let task = tokio::spawn(run(config.clone(), opener, controls.clone()));
        Self { dir, config, controls, member, task }
    }

    fn socket(&self) -> PathBuf {
        self.config.socket_path()
    }

    fn https(&self) -> SocketAddr {
        self.config.https.listen[0]
    }

    /// Polls `path` on the operations socket until the response has the given status.
    async fn wait_for_status(&self, path: &str, status: u16) -> HttpResponse {
        for _ in 0..200 {
            match request_over_socket(&self.socket(), "GET", path).await {
                Some(response) if response.status == status => return response,
                _ => tokio::time::sleep(Duration::from_millis(25)).await,
            }
        }
        panic!("{path} never returned {status}: {:?}", request_over_socket(&self.socket(), "GET", path).await);
    }

    async fn stop(self) -> Duration {
        let start = Instant::now();
        self.controls.stop.cancel();
        self.task.await.unwrap().unwrap();
        assert!(!self.config.socket_path().exists());
        drop(self.dir);
        start.elapsed()
    }
}

#[derive(Debug)]
struct HttpResponse {
    status: u16,
    head: String,
    body: String,
}

/// Returns an address with no listener.
fn free_address() -> SocketAddr {
    ports::free().unwrap()
}

async fn send_request(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    method: &str,
    path: &str,
) -> Option<HttpResponse> {
    let request = format!("{method} {path} HTTP/1.1\r\nhost: woad\r\ncontent-length: 0\r\nconnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await.ok()?;
    let mut text = String::new();
    stream.read_to_string(&mut text).await.ok()?;
    let (head, body) = text.split_once("\r\n\r\n")?;
    let status = head.split(' ').nth(1)?.parse().ok()?;
    Some(HttpResponse { status, head: head.to_ascii_lowercase(), body: body.to_owned() })
}

async fn request_over_socket(path: &Path, method: &str, target: &str) -> Option<HttpResponse> {
    send_request(UnixStream::connect(path).await.ok()?, method, target).await
}

async fn request_over_tcp(address: SocketAddr, target: &str) -> Option<HttpResponse> {
    send_request(TcpStream::connect(address).await.ok()?, "GET", target).await
}

#[tokio::test]
async fn node_without_data_serves_only_operations_until_its_cluster_is_created() {
    let node = TestNode::start(DataDirState::Empty);
    let waiting = node.wait_for_status("/readyz", 503).await;
    assert!(waiting.body.contains("\"phase\":\"uninitialised\""), "{}", waiting.body);
    assert_eq!(node.wait_for_status("/livez", 200).await.status, 200);
    assert!(
        request_over_tcp(node.https(), "/livez").await.is_none(),
        "the HTTPS listener must stay closed until there is a cluster"
    );

    let response = request_over_socket(&node.socket(), "POST", "/v1/cluster/init").await.unwrap();
    assert_eq!(response.status, 201, "{response:?}");
    node.wait_for_status("/readyz", 200).await;
    let second_init = request_over_socket(&node.socket(), "POST", "/v1/cluster/init").await.unwrap();
    assert_eq!(second_init.status, 409, "{second_init:?}");
    node.stop().await;
}

#[tokio::test]
async fn https_listener_serves_probes_but_no_operations_endpoints() {
    let node = TestNode::start(DataDirState::Member);
    node.wait_for_status("/readyz", 200).await;
    for path in ["/livez", "/readyz"] {
        let response = request_over_tcp(node.https(), path).await.unwrap();
        assert_eq!((response.status, response.body.as_str()), (200, ""));
    }
    let health = request_over_tcp(node.https(), "/actuator/health").await.unwrap();
    assert_eq!((health.status, health.body.as_str()), (200, "{\"status\":\"UP\"}"));
    // HAProxy probes with OPTIONS unless a method is configured.
    let options = send_request(TcpStream::connect(node.https()).await.unwrap(), "OPTIONS", "/readyz").await.unwrap();
    assert_eq!(options.status, 200);
    assert_eq!(request_over_tcp(node.https(), "/metrics").await.unwrap().status, 404);
    assert_eq!(request_over_tcp(node.https(), "/v1/cluster").await.unwrap().status, 404);

    node.member.set_health(|health| health.quorum_age = Some(Duration::from_secs(2)));
    assert_eq!(request_over_tcp(node.https(), "/readyz").await.unwrap().status, 503);
    assert_eq!(request_over_tcp(node.https(), "/livez").await.unwrap().status, 200);
    let health = request_over_tcp(node.https(), "/actuator/health").await.unwrap();
    assert_eq!((health.status, health.body.as_str()), (503, "{\"status\":\"DOWN\"}"));
    let details: serde_json::Value = serde_json::from_str(&node.wait_for_status("/readyz", 503).await.body).unwrap();
    assert_eq!(details["checks"]["quorum"], serde_json::json!({"ok": false, "seen": {"age_ms": 2000}}));
    assert_eq!(details["checks"]["storage"]["ok"], true);

    node.member.set_health(|health| health.storage_ok = false);
    assert_eq!(request_over_tcp(node.https(), "/livez").await.unwrap().status, 503);
    node.stop().await;
}

#[tokio::test]
async fn admin_api_over_tcp_requires_a_token() {
    let node = TestNode::start(DataDirState::Member);
    node.wait_for_status("/readyz", 200).await;
    let operations = node.config.operations.listen.unwrap();
    assert_eq!(request_over_tcp(operations, "/metrics").await.unwrap().status, 200);
    assert_eq!(request_over_tcp(operations, "/v1/cluster").await.unwrap().status, 401);
    assert_eq!(request_over_socket(&node.socket(), "GET", "/v1/cluster").await.unwrap().status, 200);
    node.stop().await;
}

#[tokio::test]
async fn shutdown_waits_a_limited_time_for_requests() {
    let node = TestNode::start(DataDirState::Member);
    node.wait_for_status("/readyz", 200).await;
    // Sends half a request and never the rest.
    let mut slow = TcpStream::connect(node.https()).await.unwrap();
    slow.write_all(b"GET /livez HTTP/1.1\r\nhost:").await.unwrap();
    let https = node.https();
    let elapsed = node.stop().await;
    assert!(elapsed < Duration::from_secs(3), "{elapsed:?}");
    assert!(TcpStream::connect(https).await.is_err());
}

#[tokio::test]
async fn node_can_be_stopped_while_waiting_for_a_cluster() {
    let node = TestNode::start(DataDirState::Empty);
    node.wait_for_status("/livez", 200).await;
    assert!(node.stop().await < Duration::from_secs(1));
}

#[tokio::test]
async fn promtool_accepts_the_metrics() {
    let node = TestNode::start(DataDirState::Member);
    node.wait_for_status("/readyz", 200).await;
    let response = node.wait_for_status("/metrics", 200).await;
    assert!(response.head.contains("content-type: text/plain; version=0.0.4"), "{}", response.head);
    assert!(response.body.contains("woad_build_info{revision="), "{}", response.body);
    assert!(response.body.contains("\nwoad_ready 1\n"), "{}", response.body);
    assert!(response.body.contains("\nprocess_resident_memory_bytes "), "{}", response.body);
    node.stop().await;

    let promtool = Command::new("promtool").args(["check", "metrics"]).stdin(Stdio::piped()).spawn();
    let mut promtool = match promtool {
        Ok(child) => child,
        Err(error) => {
            assert!(std::env::var_os("WOAD_REQUIRE_ALL").is_none(), "promtool: {error}");
            eprintln!("not exercised: promtool is not installed");
            return;
        }
    };
    promtool.stdin.take().unwrap().write_all(response.body.as_bytes()).unwrap();
    assert!(promtool.wait().unwrap().success());
}
