//! Tests of connections from a proxy that uses the PROXY protocol.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use prometheus::proto::MetricFamily;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use woad_admission::IpNetwork;

use super::serve_test::{RunningServer, exchange, limits, start_with};
use super::{ListenerConfig, ProxyProtocol};
use crate::error::ErrorFormat;
use crate::forwarded::{ForwardedHeader, TrustedProxies};
use crate::incoming::{IncomingRequest, Rejection};
use crate::metrics::Metrics;
use crate::route::{RequirementKind, Route, RouteRequirement, Routes};

/// Extracts the client's IP address.
struct ClientIpCall(String);

impl RouteRequirement<()> for ClientIpCall {
    const KIND: RequirementKind = RequirementKind::Public;
    async fn admit((): &(), incoming: IncomingRequest) -> Result<Self, Rejection> {
        Ok(Self(incoming.context.client_ip().map_or_default(|client| client.to_string())))
    }
}

fn router() -> Router {
    let routes =
        Routes::new(ErrorFormat::OAuth)
            .with(Route::get("/who", |(): (), ClientIpCall(client): ClientIpCall| async move {
                format!("client={client}")
            }));
    let metrics = Metrics::register(&prometheus::Registry::new()).unwrap();
    crate::middleware::wrap(routes.into_router(()), ErrorFormat::OAuth, metrics)
}

/// Starts a server that expects a header from addresses in this network.
async fn start(proxies: &str) -> (RunningServer, ListenerConfig) {
    let networks: [IpNetwork; 1] = [proxies.parse().unwrap()];
    let trusted = TrustedProxies::new(networks, ForwardedHeader::XForwardedFor);
    let limits = ListenerConfig {
        proxies: Some(Arc::new(trusted)),
        proxy_protocol: Some(Arc::new(ProxyProtocol::new(networks))),
        ..limits()
    };
    (start_with(None, router(), limits.clone()).await, limits)
}

const REQUEST: &str = "GET /who HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n";
const FORWARDED_REQUEST: &str =
    "GET /who HTTP/1.1\r\nhost: a\r\nx-forwarded-for: 198.51.100.7\r\nconnection: close\r\n\r\n";
const LOCAL_HEADER: &str = "\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";

#[tokio::test]
async fn client_ip_comes_from_the_proxy_header_not_from_the_client() {
    let (server, _) = start("127.0.0.1").await;
    for (header, request, client) in [
        ("PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n", REQUEST, "203.0.113.9"),
        ("PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n", FORWARDED_REQUEST, "203.0.113.9"),
        ("PROXY TCP6 ::ffff:203.0.113.9 ::1 4711 443\r\n", REQUEST, "203.0.113.9"),
        ("PROXY TCP6 2001:db8::9 2001:db8::1 4711 443\r\n", REQUEST, "2001:db8::9"),
        // The proxy connects on its own behalf, and its forwarding headers are trusted.
        ("PROXY UNKNOWN\r\n", REQUEST, "127.0.0.1"),
        (LOCAL_HEADER, REQUEST, "127.0.0.1"),
        (LOCAL_HEADER, FORWARDED_REQUEST, "198.51.100.7"),
        // Another trusted proxy, behind the first one.
        ("PROXY TCP4 127.0.0.1 192.0.2.1 4711 443\r\n", FORWARDED_REQUEST, "198.51.100.7"),
    ] {
        let response = exchange(server.address, format!("{header}{request}").as_bytes()).await;
        assert!(response.ends_with(&format!("client={client}")), "{header:?} {request:?}: {response}");
    }
    let mut pieces = TcpStream::connect(server.address).await.unwrap();
    pieces.set_nodelay(true).unwrap();
    for piece in ["PRO", "XY TCP4 203.0.113.9 192.0.2.1 47", "11 443\r", "\nGET /who HTTP/1.1\r\n"] {
        pieces.write_all(piece.as_bytes()).await.unwrap();
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    pieces.write_all(b"host: a\r\nconnection: close\r\n\r\n").await.unwrap();
    let mut response = String::new();
    pieces.read_to_string(&mut response).await.unwrap();
    assert!(response.ends_with("client=203.0.113.9"), "{response}");
}

#[tokio::test]
async fn untrusted_peer_cannot_set_the_client_ip() {
    let (server, _) = start("192.0.2.0/24").await;
    let header = "PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n";
    let response = exchange(server.address, format!("{header}{REQUEST}").as_bytes()).await;
    assert!(response.starts_with("HTTP/1.1 400"), "{response}");
    assert!(exchange(server.address, REQUEST.as_bytes()).await.ends_with("client=127.0.0.1"));
}

#[tokio::test]
async fn proxy_without_header_is_disconnected_and_counted() {
    let (server, limits) = start("127.0.0.1").await;
    let closed_count = || {
        let families =
            limits.connection_limiter.metrics().collectors().into_iter().flat_map(|collector| collector.collect());
        let closed_families: Vec<_> =
            families.filter(|family| family.name() == "woad_connections_closed_total").collect();
        let metrics = closed_families.iter().flat_map(MetricFamily::get_metric);
        let ours = metrics.filter(|metric| metric.get_label().iter().any(|label| label.value() == "proxy_protocol"));
        ours.map(|metric| metric.get_counter().get_value()).sum::<f64>()
    };
    for (bytes, count) in [("", 0.0), (REQUEST, 1.0), ("PROXY TCP4 203.0.113.9\r\n", 2.0), ("\x16\x03\x01\x02", 3.0)] {
        let start = Instant::now();
        let mut stream = TcpStream::connect(server.address).await.unwrap();
        stream.write_all(bytes.as_bytes()).await.unwrap();
        if bytes.is_empty() {
            // A health check that only tests whether the port is open.
            stream.shutdown().await.unwrap();
        }
        let mut response = Vec::new();
        let _ = stream.read_to_end(&mut response).await;
        assert!(response.is_empty() && start.elapsed() < Duration::from_secs(1), "{bytes:?}: {response:?}");
        assert!((closed_count() - count).abs() < 0.5, "{bytes:?}: {}", closed_count());
    }
    let start = Instant::now();
    let mut silent = TcpStream::connect(server.address).await.unwrap();
    silent.write_all(b"PROXY ").await.unwrap();
    let _ = silent.read_to_end(&mut Vec::new()).await;
    let elapsed = start.elapsed();
    assert!((2..6).contains(&elapsed.as_secs()), "{elapsed:?}");
    assert!((closed_count() - 4.0).abs() < 0.5);
}
