//! All servers in these tests are started by the test itself, on the loopback interface.

use bytes::Bytes;
use http::{HeaderMap, HeaderValue};

use crate::test_server::Server;
use crate::{FetchError, Outgoing, Place, Purpose};

fn allowing(server: &Server, networks: &[&str]) -> Outgoing {
    let networks: Vec<_> = networks.iter().map(|network| network.parse().unwrap()).collect();
    Outgoing::new(networks, Some(server.certificate()))
}

#[tokio::test]
async fn only_allowed_networks_of_ones_own_are_reached() {
    let server = Server::start().await;
    server.answers("200 OK", "cache-control: max-age=9\r\n", "{}");
    let guarded = allowing(&server, &[]);
    for host in ["localhost", "127.0.0.1", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"] {
        match guarded.get(Purpose::ClientKeys, &server.url(host), 100).await {
            Err(FetchError::Denied { place: Place::Loopback, .. }) => {}
            other => panic!("{host}: {other:?}"),
        }
    }
    assert_eq!(server.connections(), 0, "refused before a connection was made");
    let answer =
        allowing(&server, &["127.0.0.0/8"]).get(Purpose::ClientKeys, &server.url("localhost"), 100).await.unwrap();
    assert_eq!((&answer.body[..], &answer.headers["cache-control"]), (&b"{}"[..], &"max-age=9".parse().unwrap()));
    assert_eq!(server.connections(), 1);
}

#[tokio::test]
async fn nothing_but_a_whole_answer_over_verified_tls_counts() {
    let server = Server::start().await;
    let outgoing = allowing(&server, &["127.0.0.0/8"]);
    let get = async |url: &str| {
        outgoing
            .get(Purpose::ClientKeys, url, 2_048)
            .await
            .map(|answer| answer.body.len())
            .map_err(|error| error.to_string())
    };
    let url = server.url("localhost");
    server.answers("200 OK", "", &"x".repeat(2_048));
    assert_eq!(get(&url).await, Ok(2_048));
    server.answers("200 OK", "", &"x".repeat(2_049));
    assert_eq!(get(&url).await, Err("the answer is larger than 2 KiB".to_owned()));
    server.answers("302 Found", "location: https://localhost/\r\n", "");
    assert_eq!(get(&url).await, Err("the answer is 302 Found".to_owned()));
    server.answers("200 OK", "content-length: 9\r\n", "");
    assert!(get(&url).await.unwrap_err().starts_with("no answer"), "two lengths");
    let before = server.connections();
    assert!(get(&server.url("127.0.0.1")).await.unwrap_err().starts_with("no connection"), "another name");
    let strict = Outgoing::new(["127.0.0.0/8".parse().unwrap()], None);
    assert!(
        matches!(strict.get(Purpose::ClientKeys, &url, 9).await, Err(FetchError::Connection(_))),
        "an unknown authority"
    );
    assert_eq!(server.connections(), before + 2);
    for wrong in
        [url.replace("https", "http"), url.replace("//", "//user:word@"), "file:///etc/passwd".into(), "x".into()]
    {
        assert_eq!(get(&wrong).await, Err(FetchError::Address.to_string()), "{wrong}");
    }
    assert_eq!(server.connections(), before + 2);
}

/// Any client can register such servers: their names and paths differ, but their IP address is the same.
#[tokio::test]
async fn servers_that_never_answer_keep_nobody_from_the_others() {
    let silent = tokio::net::TcpListener::bind("127.0.0.2:0").await.unwrap();
    let port = silent.local_addr().unwrap().port();
    let server = Server::start().await;
    server.answers("200 OK", "", "{}");
    let outgoing = std::sync::Arc::new(allowing(&server, &["127.0.0.0/8"]));
    for number in 0..30 {
        let (outgoing, url) = (std::sync::Arc::clone(&outgoing), format!("https://127.0.0.2:{port}/{number}"));
        tokio::spawn(async move { outgoing.get(Purpose::ClientKeys, &url, 100).await });
    }
    // The requests to the unresponsive server have now progressed as far as they can.
    let _accepted = (silent.accept().await.unwrap(), silent.accept().await.unwrap());
    assert_eq!(&outgoing.get(Purpose::ClientKeys, &server.url("localhost"), 100).await.unwrap().body[..], b"{}");
}

#[tokio::test]
async fn a_post_arrives_whole_and_any_success_is_one() {
    let server = Server::start().await;
    let outgoing = allowing(&server, &["127.0.0.0/8"]);
    let url = server.url("localhost");
    let post = async |status: &str, more: &str| {
        server.answers(status, more, "thanks");
        let headers =
            HeaderMap::from_iter([(http::header::CONTENT_TYPE, HeaderValue::from_static("application/json"))]);
        let done = outgoing.post(Purpose::Webhooks.into(), &url, headers, Bytes::from_static(b"{\"a\":1}")).await;
        done.map_err(|error| error.to_string())
    };
    assert_eq!(post("202 Accepted", "").await, Ok(()));
    let request = server.last_request();
    assert!(request.starts_with("POST /jwks HTTP/1.1\r\n") && request.ends_with("\r\n\r\n{\"a\":1}"), "{request}");
    assert!(request.contains("content-type: application/json\r\n"), "{request}");
    assert_eq!(post("200 OK", "transfer-encoding: chunked\r\n").await, Ok(()), "what follows is no chunk");
    assert_eq!(post("302 Found", "").await, Err("the answer is 302 Found".to_owned()));
    assert_eq!(post("503 Service Unavailable", "").await, Err("the answer is 503 Service Unavailable".to_owned()));
}

/// A server that is slow for one purpose does not occupy the slots of another.
#[tokio::test]
async fn purposes_have_places_of_their_own() {
    let silent = tokio::net::TcpListener::bind("127.0.0.3:0").await.unwrap();
    let url = format!("https://127.0.0.3:{}/", silent.local_addr().unwrap().port());
    let outgoing =
        std::sync::Arc::new(Outgoing::new(["127.0.0.0/8".parse().unwrap()], None).with_delivery_connections(2));
    for _ in 0..4 {
        let (outgoing, url) = (std::sync::Arc::clone(&outgoing), url.clone());
        tokio::spawn(
            async move { outgoing.post(Purpose::Webhooks.into(), &url, HeaderMap::new(), Bytes::new()).await },
        );
    }
    let _webhooks = (silent.accept().await.unwrap(), silent.accept().await.unwrap());
    let asked = tokio::spawn(async move { outgoing.get(Purpose::ClientKeys, &url, 9).await.map(drop) });
    let _keys = silent.accept().await.unwrap();
    asked.abort();
}
