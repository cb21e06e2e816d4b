//! Tests of the server over real connections.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use woad_admission::{ConnectionCaps, ConnectionLimiter, ConnectionMetrics};

use super::{ListenSocket, ListenerConfig, TlsProvider, serve};
use crate::error::ErrorFormat;
use crate::incoming::{IncomingRequest, Rejection};
use crate::metrics::Metrics;
use crate::route::{RequirementKind, Route, RouteRequirement, Routes};

/// Requires a form.
struct FormCall;

impl RouteRequirement<()> for FormCall {
    const KIND: RequirementKind = RequirementKind::Public;
    async fn admit((): &(), mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        match incoming.read_form().await {
            Ok(_) => Ok(Self),
            Err(crate::BodyError::Rejected(rejection)) => Err(rejection.respond(ErrorFormat::OAuth).into()),
            Err(_) => Err(http::StatusCode::BAD_REQUEST.into()),
        }
    }
}

/// Accepts any request.
pub(super) struct AnyCall;

impl RouteRequirement<()> for AnyCall {
    const KIND: RequirementKind = RequirementKind::Public;
    async fn admit((): &(), _: IncomingRequest) -> Result<Self, Rejection> {
        Ok(Self)
    }
}

/// Extracts the host by which the realm is looked up.
struct HostCall(String);

impl RouteRequirement<()> for HostCall {
    const KIND: RequirementKind = RequirementKind::Public;
    async fn admit((): &(), incoming: IncomingRequest) -> Result<Self, Rejection> {
        match crate::host::from_parts(&incoming.parts) {
            Ok(host) => Ok(Self(host.as_str().to_owned())),
            Err(rejection) => Err(rejection.respond(ErrorFormat::OAuth).into()),
        }
    }
}

fn router() -> Router {
    let slow_handler = |(): (), _: AnyCall| async {
        tokio::time::sleep(Duration::from_millis(200)).await;
        "slow"
    };
    let routes = Routes::new(ErrorFormat::OAuth)
        .with(Route::get("/hello", |(): (), _: AnyCall| async { "hello" }))
        .with(Route::get("/slow", slow_handler))
        .with(Route::get("/host", |(): (), HostCall(host): HostCall| async move { host }))
        .with(Route::post("/form", |(): (), _: FormCall| async { "form" }));
    let metrics = Metrics::register(&prometheus::Registry::new()).unwrap();
    crate::middleware::wrap(routes.into_router(()), ErrorFormat::OAuth, metrics)
}

pub(super) fn limits() -> ListenerConfig {
    let caps = ConnectionCaps { total: 100, per_source: 100, fresh_per_source: 100 };
    ListenerConfig {
        connection_limiter: ConnectionLimiter::new(caps, [], ConnectionMetrics::new("test").unwrap()),
        drain_timeout: Duration::from_secs(1),
        load_shedder: None,
        proxies: None,
        proxy_protocol: None,
    }
}

pub(super) struct RunningServer {
    pub(super) address: std::net::SocketAddr,
    pub(super) stop: oneshot::Sender<()>,
    pub(super) task: tokio::task::JoinHandle<()>,
}

async fn start(tls: Option<TlsProvider>) -> RunningServer {
    start_with(tls, router(), limits()).await
}

pub(super) async fn start_with(tls: Option<TlsProvider>, router: Router, limits: ListenerConfig) -> RunningServer {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel::<()>();
    let shutdown = async move {
        let _ = stopped.await;
    };
    let task = tokio::spawn(serve(ListenSocket::Tcp(listener), tls, router, shutdown, limits));
    RunningServer { address, stop, task }
}

/// Sends bytes and reads until the server closes the connection, or for at most a second.
pub(super) async fn exchange(address: std::net::SocketAddr, bytes: &[u8]) -> String {
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(bytes).await.unwrap();
    let mut response = Vec::new();
    let _ = tokio::time::timeout(Duration::from_secs(1), stream.read_to_end(&mut response)).await;
    String::from_utf8_lossy(&response).into_owned()
}

fn parse_status(response: &str) -> &str {
    response.get(9..12).unwrap_or(response)
}

#[tokio::test]
async fn malformed_and_oversized_requests_get_their_status_and_lose_the_connection() {
    let server = start(None).await;
    let head = "POST /form HTTP/1.1\r\nhost: a\r\ncontent-type: application/x-www-form-urlencoded\r\n";
    let headers: String = (0..120).map(|n| format!("x-{n}: 1\r\n")).collect::<Vec<_>>().concat();
    let table = [
        ("garbage\r\n\r\n".to_owned(), "400"),
        ("GET / HTTP/1.1\r\nhost: a\r\nhost: b\r\nconnection: close\r\n\r\n".to_owned(), "400"),
        ("GET /hello HTTP/1.1\r\nhost: a\r\nx: 1\r\n folded\r\n\r\n".to_owned(), "400"),
        (format!("{head}content-length: 1\r\ncontent-length: 2\r\n\r\nab"), "400"),
        (format!("{head}transfer-encoding: gzip\r\n\r\n"), "400"),
        (format!("{head}content-length: 70000\r\nexpect: 100-continue\r\n\r\n"), "413"),
        (format!("{head}transfer-encoding: chunked\r\n\r\n20000\r\n{}\r\n0\r\n\r\n", "a".repeat(0x20000)), "413"),
        (format!("GET /{} HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n", "a".repeat(9000)), "414"),
        (format!("GET / HTTP/1.1\r\nhost: a\r\ncookie: {}\r\n\r\n", "c".repeat(17_000)), "431"),
        (format!("GET / HTTP/1.1\r\nhost: a\r\ncookie: {}\r\n\r\n", "c".repeat(100_000)), "431"),
        (format!("GET / HTTP/1.1\r\nhost: a\r\n{headers}\r\n"), "431"),
    ];
    for (request, expected) in table {
        let start = Instant::now();
        let response = exchange(server.address, request.as_bytes()).await;
        let excerpt: String = request.chars().take(200).collect();
        assert_eq!(parse_status(&response), expected, "{excerpt:?}: {response}");
        assert!(!response.contains("100 Continue"), "{excerpt:?}");
        assert!(start.elapsed() < Duration::from_millis(900), "the connection was left open: {excerpt:?}");
    }
}

#[tokio::test]
async fn client_can_finish_sending_an_oversized_body_after_its_rejection() {
    let server = start(None).await;
    let mut stream = TcpStream::connect(server.address).await.unwrap();
    let head = "POST /form HTTP/1.1\r\nhost: a\r\ncontent-type: application/x-www-form-urlencoded\r\n";
    stream.write_all(format!("{head}content-length: 500000\r\n\r\n").as_bytes()).await.unwrap();
    let mut status_line = [0; 12];
    stream.read_exact(&mut status_line).await.unwrap();
    assert_eq!(&status_line, b"HTTP/1.1 413");
    for _ in 0..50 {
        stream.write_all(&[b'a'; 10_000]).await.unwrap();
    }
    // The server closes the connection, and does not reset it.
    stream.read_to_end(&mut Vec::new()).await.unwrap();
}

/// A request with a missing, invalid or conflicting host is rejected.
#[tokio::test]
async fn request_must_specify_exactly_one_host() {
    let server = start(None).await;
    let get = |line: &str, headers: &str| format!("{line}\r\n{headers}connection: close\r\n\r\n");
    let expected_ending = "\r\n\r\niam.example";
    for (request, status, end) in [
        (get("GET /host HTTP/1.1", "host: iam.example\r\n"), "200", expected_ending),
        (get("GET /host HTTP/1.1", "host: IAM.Example:443\r\n"), "200", expected_ending),
        (get("GET /host HTTP/1.0", "host: iam.example\r\n"), "200", expected_ending),
        (get("GET https://iam.example/host HTTP/1.1", "host: iam.example\r\n"), "200", expected_ending),
        (get("GET /host HTTP/1.1", "host: iam.example\r\nx-forwarded-host: evil\r\n"), "200", expected_ending),
        (get("GET /host HTTP/1.0", ""), "400", "}"),
        (get("GET /host HTTP/1.1", ""), "400", "}"),
        (get("GET /host HTTP/1.1", "host:\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: \u{e9}\r\n"), "400", "}"),
        (get("GET https://iam.example/host HTTP/1.1", "host: evil.example\r\n"), "400", "}"),
        (get("GET https://evil.example/host HTTP/1.1", "host: iam.example\r\n"), "400", "}"),
        (get("GET https://user@iam.example/host HTTP/1.1", "host: iam.example\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: iam.example.\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: iam.example, evil.example\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: iam.example/x\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: iam.example#\r\n"), "421", "}"),
        (get("GET /host HTTP/1.1", "host: user@iam.example\r\n"), "421", "}"),
    ] {
        let response = exchange(server.address, request.as_bytes()).await;
        assert_eq!(parse_status(&response), status, "{request:?}: {response}");
        assert!(response.ends_with(end) && !response.contains("evil"), "{request:?}: {response}");
    }
    // Request targets that are not a path.
    for request in [
        get("CONNECT iam.example:443 HTTP/1.1", "host: iam.example:443\r\n"),
        get("OPTIONS * HTTP/1.1", "host: iam.example\r\n"),
        get("GET host HTTP/1.1", "host: iam.example\r\n"),
        get("GET  /host HTTP/1.1", "host: iam.example\r\n"),
        get("GET /ho st HTTP/1.1", "host: iam.example\r\n"),
        get("GET /host HTTP/9.9", "host: iam.example\r\n"),
    ] {
        let response = exchange(server.address, request.as_bytes()).await;
        assert_eq!(parse_status(&response), "400", "{request:?}: {response}");
    }
}

/// The HTTP library ignores the length and closes the connection after the response, as RFC 9112 §6.1 allows. Bytes
/// that another parser would treat as a second request are therefore never served.
#[tokio::test]
async fn request_with_conflicting_framing_closes_the_connection() {
    let server = start(None).await;
    let smuggled = "0\r\n\r\nGET /hello HTTP/1.1\r\nhost: a\r\n\r\n";
    for framing in
        ["content-length: 5\r\ntransfer-encoding: chunked", "transfer-encoding: chunked\r\ncontent-length: 5"]
    {
        let request = format!(
            "POST /form HTTP/1.1\r\nhost: a\r\ncontent-type: application/x-www-form-urlencoded\r\n{framing}\r\n\r\n{smuggled}"
        );
        let response = exchange(server.address, request.as_bytes()).await;
        assert!(response.contains("connection: close") && !response.contains("hello"), "{response}");
    }
}

#[tokio::test]
async fn shutdown_drains_requests_and_ignores_idle_connections() {
    let server = start(None).await;
    let mut idle = TcpStream::connect(server.address).await.unwrap();
    idle.write_all(b"GET /hello HTTP/1.1\r\nhost: a\r\n\r\n").await.unwrap();
    let mut buffer = [0; 64];
    assert!(idle.read(&mut buffer).await.unwrap() > 0);
    let address = server.address;
    let slow = tokio::spawn(async move { exchange(address, b"GET /slow HTTP/1.1\r\nhost: a\r\n\r\n").await });
    tokio::time::sleep(Duration::from_millis(50)).await;
    let start = Instant::now();
    server.stop.send(()).unwrap();
    server.task.await.unwrap();
    assert!(start.elapsed() < Duration::from_millis(800), "{:?}", start.elapsed());
    let response = slow.await.unwrap();
    assert!(response.ends_with("slow"), "{response}");
    assert!(TcpStream::connect(server.address).await.is_err());
}

/// A client that has just connected may already have sent a request.
#[tokio::test]
async fn request_on_new_connection_is_served_during_shutdown() {
    let server = start(None).await;
    let mut queued = TcpStream::connect(server.address).await.unwrap();
    server.stop.send(()).unwrap();
    tokio::time::sleep(Duration::from_millis(70)).await;
    assert!(TcpStream::connect(server.address).await.is_err(), "new connections are not accepted");
    queued.write_all(b"GET /hello HTTP/1.1\r\nhost: a\r\n\r\n").await.unwrap();
    let mut response = String::new();
    queued.read_to_string(&mut response).await.unwrap();
    assert!(response.ends_with("hello"), "{response}");
    server.task.await.unwrap();
}

fn generate_certificate() -> (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>) {
    let generated = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    let key = PrivateKeyDer::from_pem_slice(generated.signing_key.serialize_pem().as_bytes()).unwrap();
    (vec![generated.cert.der().clone()], key)
}

#[tokio::test]
async fn http1_and_http2_are_served_over_tls() {
    let (chain, key) = generate_certificate();
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let versions = rustls::ServerConfig::builder_with_provider(provider.clone());
    let mut config = versions
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain.clone(), key)
        .unwrap();
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    let config = Arc::new(config);
    let server = start(Some(Arc::new(move || Arc::clone(&config)))).await;

    let mut roots = rustls::RootCertStore::empty();
    roots.add(chain[0].clone()).unwrap();
    for (alpn, version) in [(&b"h2"[..], http::Version::HTTP_2), (b"http/1.1", http::Version::HTTP_11)] {
        let builder = rustls::ClientConfig::builder_with_provider(provider.clone());
        let builder = builder.with_safe_default_protocol_versions().unwrap();
        let mut client = builder.with_root_certificates(roots.clone()).with_no_client_auth();
        client.alpn_protocols = vec![alpn.to_vec()];
        let stream = TcpStream::connect(server.address).await.unwrap();
        let connector = tokio_rustls::TlsConnector::from(Arc::new(client));
        let stream = connector.connect("localhost".try_into().unwrap(), stream).await.unwrap();
        let io = hyper_util::rt::TokioIo::new(stream);
        let request = http::Request::get("https://localhost/hello").body(axum::body::Body::empty()).unwrap();
        let response = if version == http::Version::HTTP_2 {
            let executor = hyper_util::rt::TokioExecutor::new();
            let (mut sender, connection) = hyper::client::conn::http2::handshake(executor, io).await.unwrap();
            tokio::spawn(connection);
            sender.send_request(request).await.unwrap()
        } else {
            let (mut sender, connection) = hyper::client::conn::http1::handshake(io).await.unwrap();
            tokio::spawn(connection);
            sender.send_request(request).await.unwrap()
        };
        assert_eq!((response.status().as_u16(), response.version()), (200, version));
    }
    for (host, status) in [(None, 200), (Some("localhost"), 200), (Some("evil.example"), 400)] {
        let mut client = rustls::ClientConfig::builder_with_provider(provider.clone())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots.clone())
            .with_no_client_auth();
        client.alpn_protocols = vec![b"h2".to_vec()];
        let stream = TcpStream::connect(server.address).await.unwrap();
        let connector = tokio_rustls::TlsConnector::from(Arc::new(client));
        let stream = connector.connect("localhost".try_into().unwrap(), stream).await.unwrap();
        let executor = hyper_util::rt::TokioExecutor::new();
        let io = hyper_util::rt::TokioIo::new(stream);
        let (mut sender, connection) = hyper::client::conn::http2::handshake(executor, io).await.unwrap();
        tokio::spawn(connection);
        let mut request = http::Request::get("https://localhost/host");
        if let Some(host) = host {
            request = request.header("host", host);
        }
        let response = sender.send_request(request.body(axum::body::Body::empty()).unwrap()).await.unwrap();
        assert_eq!(response.status().as_u16(), status, ":authority localhost, host {host:?}");
    }
    let plain_http_response = exchange(server.address, b"GET /hello HTTP/1.1\r\nhost: a\r\n\r\n").await;
    assert!(!plain_http_response.contains("200"));
}

/// Starts an HTTP/2 server and connects to it.
async fn connect_http2() -> (RunningServer, h2::client::SendRequest<bytes::Bytes>) {
    let (chain, key) = generate_certificate();
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let versions = rustls::ServerConfig::builder_with_provider(provider.clone());
    let versions = versions.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let mut config = versions.with_single_cert(chain.clone(), key).unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    let config = Arc::new(config);
    let server = start(Some(Arc::new(move || Arc::clone(&config)))).await;

    let mut roots = rustls::RootCertStore::empty();
    roots.add(chain[0].clone()).unwrap();
    let builder = rustls::ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let mut client = builder.with_root_certificates(roots).with_no_client_auth();
    client.alpn_protocols = vec![b"h2".to_vec()];
    let stream = TcpStream::connect(server.address).await.unwrap();
    let connector = tokio_rustls::TlsConnector::from(Arc::new(client));
    let stream = connector.connect("localhost".try_into().unwrap(), stream).await.unwrap();
    let (sender, connection) = h2::client::handshake(stream).await.unwrap();
    tokio::spawn(connection);
    (server, sender)
}

/// curl drops a response whose stream is reset, even if the response was complete.
#[tokio::test]
async fn rejection_before_the_body_does_not_reset_the_stream() {
    let (_server, mut sender) = connect_http2().await;
    // Rejections by a handler, by the router and by the middleware.
    for (path, status) in [("/form", 415), ("/none", 404), ("/hello", 405), ("/hello?token=x", 400)] {
        let post = http::Request::post(format!("https://localhost{path}")).body(()).unwrap();
        sender = sender.ready().await.unwrap();
        let (response, mut body) = sender.send_request(post, false).unwrap();
        let mut response = response.await.unwrap();
        assert_eq!(response.status().as_u16(), status, "{path}");
        while let Some(data) = response.body_mut().data().await {
            data.unwrap();
        }
        // Frames arrive in order, so a reset would have arrived before the next response.
        let get = http::Request::get("https://localhost/hello").body(()).unwrap();
        let (response, _) = sender.send_request(get, true).unwrap();
        assert_eq!(response.await.unwrap().status().as_u16(), 200);
        let reset = std::future::poll_fn(|context| std::task::Poll::Ready(body.poll_reset(context))).await;
        assert!(reset.is_pending(), "{path}: {reset:?}");
        body.send_data(bytes::Bytes::from_static(b"a=b"), true).unwrap();
    }
}
