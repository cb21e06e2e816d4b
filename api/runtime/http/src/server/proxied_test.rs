//! Tests of connections from a proxy that uses the PROXY protocol.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use prometheus::proto::MetricFamily;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use woad_admission::Network;

use super::serve_test::{Running, exchange, limits, start_with};
use super::{Limits, ProxyProtocol};
use crate::error::Shape;
use crate::forwarded::{ForwardedHeader, Proxies};
use crate::incoming::{Incoming, Rejection};
use crate::metrics::Metrics;
use crate::route::{Requirement, Requires, Route, Routes};

/// Extracts the client's IP address.
struct ClientCall(String);

impl Requirement<()> for ClientCall {
    const REQUIRES: Requires = Requires::Public;
    async fn admit((): &(), incoming: Incoming) -> Result<Self, Rejection> {
        Ok(Self(incoming.context.client().map(|client| client.to_string()).unwrap_or_default()))
    }
}

fn router() -> Router {
    let routes = Routes::new(Shape::OAuth)
        .with(Route::get("/who", |(): (), ClientCall(client): ClientCall| async move { format!("client={client}") }));
    let metrics = Metrics::register(&prometheus::Registry::new()).unwrap();
    crate::edge::wrap(routes.into_router(()), Shape::OAuth, metrics)
}

/// Starts a server that expects a header from addresses in this network.
async fn start(proxies: &str) -> (Running, Limits) {
    let networks: [Network; 1] = [proxies.parse().unwrap()];
    let believed = Proxies::new(networks, ForwardedHeader::XForwardedFor);
    let limits = Limits {
        proxies: Some(Arc::new(believed)),
        proxy_protocol: Some(Arc::new(ProxyProtocol::new(networks))),
        ..limits()
    };
    (start_with(None, router(), limits.clone()).await, limits)
}

const ASK: &str = "GET /who HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n";
const ASK_FOR: &str = "GET /who HTTP/1.1\r\nhost: a\r\nx-forwarded-for: 198.51.100.7\r\nconnection: close\r\n\r\n";
const LOCAL: &str = "\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";

#[tokio::test]
async fn the_client_is_whom_the_proxy_names_whatever_the_client_says() {
    let (server, _) = start("127.0.0.1").await;
    for (header, request, client) in [
        ("PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n", ASK, "203.0.113.9"),
        ("PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n", ASK_FOR, "203.0.113.9"),
        ("PROXY TCP6 ::ffff:203.0.113.9 ::1 4711 443\r\n", ASK, "203.0.113.9"),
        ("PROXY TCP6 2001:db8::9 2001:db8::1 4711 443\r\n", ASK, "2001:db8::9"),
        // The proxy connects on its own behalf, and its forwarding headers are trusted.
        ("PROXY UNKNOWN\r\n", ASK, "127.0.0.1"),
        (LOCAL, ASK, "127.0.0.1"),
        (LOCAL, ASK_FOR, "198.51.100.7"),
        // Another trusted proxy, behind the first one.
        ("PROXY TCP4 127.0.0.1 192.0.2.1 4711 443\r\n", ASK_FOR, "198.51.100.7"),
    ] {
        let answer = exchange(server.address, format!("{header}{request}").as_bytes()).await;
        assert!(answer.ends_with(&format!("client={client}")), "{header:?} {request:?}: {answer}");
    }
    let mut pieces = TcpStream::connect(server.address).await.unwrap();
    pieces.set_nodelay(true).unwrap();
    for piece in ["PRO", "XY TCP4 203.0.113.9 192.0.2.1 47", "11 443\r", "\nGET /who HTTP/1.1\r\n"] {
        pieces.write_all(piece.as_bytes()).await.unwrap();
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    pieces.write_all(b"host: a\r\nconnection: close\r\n\r\n").await.unwrap();
    let mut answer = String::new();
    pieces.read_to_string(&mut answer).await.unwrap();
    assert!(answer.ends_with("client=203.0.113.9"), "{answer}");
}

#[tokio::test]
async fn nobody_else_can_name_a_client() {
    let (server, _) = start("192.0.2.0/24").await;
    let header = "PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\n";
    let answer = exchange(server.address, format!("{header}{ASK}").as_bytes()).await;
    assert!(answer.starts_with("HTTP/1.1 400"), "{answer}");
    assert!(exchange(server.address, ASK.as_bytes()).await.ends_with("client=127.0.0.1"));
}

#[tokio::test]
async fn a_proxy_that_does_not_say_for_whom_is_cut_off_and_counted() {
    let (server, limits) = start("127.0.0.1").await;
    let counted = || {
        let families = limits.door.metrics().collectors().into_iter().flat_map(|collector| collector.collect());
        let all: Vec<_> = families.filter(|family| family.name() == "woad_connections_closed_total").collect();
        let metrics = all.iter().flat_map(MetricFamily::get_metric);
        let ours = metrics.filter(|metric| metric.get_label().iter().any(|label| label.value() == "proxy_protocol"));
        ours.map(|metric| metric.get_counter().get_value()).sum::<f64>()
    };
    for (bytes, count) in [("", 0.0), (ASK, 1.0), ("PROXY TCP4 203.0.113.9\r\n", 2.0), ("\x16\x03\x01\x02", 3.0)] {
        let start = Instant::now();
        let mut stream = TcpStream::connect(server.address).await.unwrap();
        stream.write_all(bytes.as_bytes()).await.unwrap();
        if bytes.is_empty() {
            // A health check that only tests whether the port is open.
            stream.shutdown().await.unwrap();
        }
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer).await;
        assert!(answer.is_empty() && start.elapsed() < Duration::from_secs(1), "{bytes:?}: {answer:?}");
        assert!((counted() - count).abs() < 0.5, "{bytes:?}: {}", counted());
    }
    let start = Instant::now();
    let mut silent = TcpStream::connect(server.address).await.unwrap();
    silent.write_all(b"PROXY ").await.unwrap();
    let _ = silent.read_to_end(&mut Vec::new()).await;
    let took = start.elapsed();
    assert!((2..6).contains(&took.as_secs()), "{took:?}");
    assert!((counted() - 4.0).abs() < 0.5);
}
