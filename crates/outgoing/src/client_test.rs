//! All servers in these tests are started by the test itself, on the loopback interface.

use bytes::Bytes;
use http::{HeaderMap, HeaderValue};

use crate::test_server::Server;
use crate::{FetchError, OutgoingClient, RequestPurpose, SpecialAddressKind};

fn client_allowing(server: &Server, networks: &[&str]) -> OutgoingClient {
    let networks: Vec<_> = networks.iter().map(|network| network.parse().unwrap()).collect();
    OutgoingClient::new(networks, Some(server.certificate()))
}

#[tokio::test]
async fn internal_networks_are_reached_only_if_allowed() {
    let server = Server::start().await;
    server.set_response("200 OK", "cache-control: max-age=9\r\n", "{}");
    let guarded = client_allowing(&server, &[]);
    for host in ["localhost", "127.0.0.1", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"] {
        match guarded.get(RequestPurpose::ClientKeys, &server.url(host), 100).await {
            Err(FetchError::AddressDenied { kind: SpecialAddressKind::Loopback, .. }) => {}
            other => panic!("{host}: {other:?}"),
        }
    }
    assert_eq!(server.connections(), 0, "rejected before connecting");
    let response = client_allowing(&server, &["127.0.0.0/8"])
        .get(RequestPurpose::ClientKeys, &server.url("localhost"), 100)
        .await
        .unwrap();
    assert_eq!((&response.body[..], &response.headers["cache-control"]), (&b"{}"[..], &"max-age=9".parse().unwrap()));
    assert_eq!(server.connections(), 1);
}

#[tokio::test]
async fn only_a_complete_response_over_verified_tls_is_accepted() {
    let server = Server::start().await;
    let outgoing = client_allowing(&server, &["127.0.0.0/8"]);
    let get = async |url: &str| {
        outgoing
            .get(RequestPurpose::ClientKeys, url, 2_048)
            .await
            .map(|response| response.body.len())
            .map_err(|error| error.to_string())
    };
    let url = server.url("localhost");
    server.set_response("200 OK", "", &"x".repeat(2_048));
    assert_eq!(get(&url).await, Ok(2_048));
    server.set_response("200 OK", "", &"x".repeat(2_049));
    assert_eq!(get(&url).await, Err("the response is larger than 2 KiB".to_owned()));
    server.set_response("302 Found", "location: https://localhost/\r\n", "");
    assert_eq!(get(&url).await, Err("the response status is 302 Found".to_owned()));
    server.set_response("200 OK", "content-length: 9\r\n", "");
    assert!(
        get(&url).await.unwrap_err().starts_with("no valid response"),
        "conflicting Content-Length headers are rejected"
    );
    let before = server.connections();
    assert!(
        get(&server.url("127.0.0.1")).await.unwrap_err().starts_with("connection failed"),
        "a certificate for another host name is rejected"
    );
    let strict = OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], None);
    assert!(
        matches!(strict.get(RequestPurpose::ClientKeys, &url, 9).await, Err(FetchError::Connection(_))),
        "a certificate from an unknown CA is rejected"
    );
    assert_eq!(server.connections(), before + 2);
    for wrong in
        [url.replace("https", "http"), url.replace("//", "//user:word@"), "file:///etc/passwd".into(), "x".into()]
    {
        assert_eq!(get(&wrong).await, Err(FetchError::InvalidUrl.to_string()), "{wrong}");
    }
    assert_eq!(server.connections(), before + 2);
}

/// Any client can register such servers: their names and paths differ, but their IP address is the same.
#[tokio::test]
async fn unresponsive_servers_do_not_block_requests_to_other_servers() {
    let silent = tokio::net::TcpListener::bind("127.0.0.2:0").await.unwrap();
    let port = silent.local_addr().unwrap().port();
    let server = Server::start().await;
    server.set_response("200 OK", "", "{}");
    let outgoing = std::sync::Arc::new(client_allowing(&server, &["127.0.0.0/8"]));
    for number in 0..30 {
        let outgoing = std::sync::Arc::clone(&outgoing);
        let url = format!("https://127.0.0.2:{port}/{number}");
        tokio::spawn(async move { outgoing.get(RequestPurpose::ClientKeys, &url, 100).await });
    }
    // The requests to the unresponsive server have now progressed as far as they can.
    let _accepted = (silent.accept().await.unwrap(), silent.accept().await.unwrap());
    assert_eq!(&outgoing.get(RequestPurpose::ClientKeys, &server.url("localhost"), 100).await.unwrap().body[..], b"{}");
}

#[tokio::test]
async fn post_arrives_complete_and_any_2xx_status_is_a_success() {
    let server = Server::start().await;
    let outgoing = client_allowing(&server, &["127.0.0.0/8"]);
    let url = server.url("localhost");
    let post = async |status: &str, extra_headers: &str| {
        server.set_response(status, extra_headers, "thanks");
        let headers =
            HeaderMap::from_iter([(http::header::CONTENT_TYPE, HeaderValue::from_static("application/json"))]);
        let result =
            outgoing.post(RequestPurpose::Webhooks.into(), &url, headers, Bytes::from_static(b"{\"a\":1}")).await;
        result.map_err(|error| error.to_string())
    };
    assert_eq!(post("202 Accepted", "").await, Ok(()));
    let request = server.last_request();
    assert!(request.starts_with("POST /jwks HTTP/1.1\r\n") && request.ends_with("\r\n\r\n{\"a\":1}"), "{request}");
    assert!(request.contains("content-type: application/json\r\n"), "{request}");
    assert_eq!(post("200 OK", "transfer-encoding: chunked\r\n").await, Ok(()), "an invalid response body is ignored");
    assert_eq!(post("302 Found", "").await, Err("the response status is 302 Found".to_owned()));
    assert_eq!(
        post("503 Service Unavailable", "").await,
        Err("the response status is 503 Service Unavailable".to_owned())
    );
}

/// A server that is slow for one purpose does not occupy the slots of another.
#[tokio::test]
async fn each_purpose_has_its_own_slots() {
    let silent = tokio::net::TcpListener::bind("127.0.0.3:0").await.unwrap();
    let url = format!("https://127.0.0.3:{}/", silent.local_addr().unwrap().port());
    let outgoing =
        std::sync::Arc::new(OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], None).with_delivery_connections(2));
    for _ in 0..4 {
        let outgoing = std::sync::Arc::clone(&outgoing);
        let url = url.clone();
        tokio::spawn(async move {
            outgoing.post(RequestPurpose::Webhooks.into(), &url, HeaderMap::new(), Bytes::new()).await
        });
    }
    let _webhooks = (silent.accept().await.unwrap(), silent.accept().await.unwrap());
    let pending_request =
        tokio::spawn(async move { outgoing.get(RequestPurpose::ClientKeys, &url, 9).await.map(drop) });
    let _keys = silent.accept().await.unwrap();
    pending_request.abort();
}
