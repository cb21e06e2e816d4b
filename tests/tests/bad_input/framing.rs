//! Requests that two parsers could interpret differently, and requests that are too large (RFC 9112 §2.2, §5.2, §6.3,
//! §11.2).

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use self::ConnectionOutcome::{MayStayOpen, MustClose};
use crate::fixture::Fixture;

/// The expected state of the connection after the response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ConnectionOutcome {
    MustClose,
    MayStayOpen,
}

/// A raw request and its expected outcome.
struct TestCase {
    name: &'static str,
    /// The acceptable status codes. 0 means that the connection is closed without a response.
    allowed_statuses: &'static [u16],
    connection: ConnectionOutcome,
    request: Vec<u8>,
}

fn test_case(
    name: &'static str,
    status: &'static [u16],
    connection: ConnectionOutcome,
    request: impl Into<Vec<u8>>,
) -> TestCase {
    TestCase { name, allowed_statuses: status, connection, request: request.into() }
}

const FORM_CONTENT_TYPE: &str = "content-type: application/x-www-form-urlencoded";
const BAD_REQUEST: &[u16] = &[400];
/// RFC 9112 §6.3 lets a server either reject these requests or interpret them in one prescribed way, as hyper does:
/// equal lengths count as one, and chunked encoding overrides the length, after which the connection must be closed.
/// They carry no credentials, so interpreting them results in 401.
const REJECTED_OR_NORMALISED: &[u16] = &[400, 401];
/// RFC 9112 §2.2 lets a server accept a bare LF as a line terminator, as hyper does.
const BARE_LF: &[u16] = &[400, 200];

fn ambiguous_requests(host: &str) -> Vec<TestCase> {
    let post = |headers: &str, body: &str| {
        format!("POST /token HTTP/1.1\r\nhost: {host}\r\n{FORM_CONTENT_TYPE}\r\n{headers}\r\n\r\n{body}")
    };
    let get = |headers: &str| format!("GET /jwk HTTP/1.1\r\n{headers}\r\n\r\n");
    vec![
        test_case("no host", BAD_REQUEST, MayStayOpen, "GET /jwk HTTP/1.1\r\naccept: */*\r\n\r\n"),
        test_case("two hosts", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nhost: {host}"))),
        test_case("two other hosts", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nhost: evil.test"))),
        test_case(
            "absolute form with another host",
            BAD_REQUEST,
            MayStayOpen,
            format!("GET https://evil.test/jwk HTTP/1.1\r\nhost: {host}\r\n\r\n"),
        ),
        test_case("two lengths", BAD_REQUEST, MustClose, post("content-length: 3\r\ncontent-length: 4", "a=b")),
        test_case(
            "the same length twice",
            REJECTED_OR_NORMALISED,
            MayStayOpen,
            post("content-length: 3\r\ncontent-length: 3", "a=b"),
        ),
        test_case("a list of lengths", BAD_REQUEST, MustClose, post("content-length: 3, 3", "a=b")),
        test_case("a length with a sign", BAD_REQUEST, MustClose, post("content-length: +3", "a=b")),
        test_case("a negative length", BAD_REQUEST, MustClose, post("content-length: -3", "a=b")),
        test_case(
            "a length beyond numbers",
            BAD_REQUEST,
            MustClose,
            post("content-length: 99999999999999999999999", "a=b"),
        ),
        test_case(
            "length and chunks",
            REJECTED_OR_NORMALISED,
            MustClose,
            post("content-length: 3\r\ntransfer-encoding: chunked", "0\r\n\r\n"),
        ),
        test_case(
            "chunks and length",
            REJECTED_OR_NORMALISED,
            MustClose,
            post("transfer-encoding: chunked\r\ncontent-length: 3", "0\r\n\r\n"),
        ),
        test_case(
            "an unknown transfer encoding",
            BAD_REQUEST,
            MustClose,
            post("transfer-encoding: xchunked", "0\r\n\r\n"),
        ),
        test_case(
            "chunked, but not last",
            BAD_REQUEST,
            MustClose,
            post("transfer-encoding: chunked, gzip", "0\r\n\r\n"),
        ),
        test_case("a folded header", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nx-a: b\r\n c"))),
        test_case("space before the colon", BAD_REQUEST, MustClose, get(&format!("host : {host}"))),
        test_case("a header without a colon", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nnothing"))),
        test_case("NUL in a header", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nx-a: b\0c"))),
        test_case("a bare CR in a header", BAD_REQUEST, MustClose, get(&format!("host: {host}\r\nx-a: b\rc"))),
        test_case("bare LF", BARE_LF, MayStayOpen, format!("GET /jwk HTTP/1.1\nhost: {host}\n\n")),
        test_case(
            "bare LF in the headers",
            BARE_LF,
            MayStayOpen,
            format!("GET /jwk HTTP/1.1\r\nhost: {host}\nx-a: b\r\n\r\n"),
        ),
        test_case("no version", &[400, 0], MustClose, "GET /jwk\r\n\r\n"),
        test_case("an unknown version", &[400, 505], MustClose, format!("GET /jwk HTTP/9.9\r\nhost: {host}\r\n\r\n")),
        test_case("no request", &[400, 0], MustClose, "\u{1}\u{2}\u{3}\r\n\r\n"),
        test_case(
            "two Authorization headers",
            BAD_REQUEST,
            MayStayOpen,
            post("authorization: Basic YTpi\r\nauthorization: Basic YTpi\r\ncontent-length: 3", "a=b"),
        ),
    ]
}

fn oversized_requests(host: &str) -> Vec<TestCase> {
    let post =
        |headers: &str| format!("POST /token HTTP/1.1\r\nhost: {host}\r\n{FORM_CONTENT_TYPE}\r\n{headers}\r\n\r\n");
    let get = |headers: &str| format!("GET /jwk HTTP/1.1\r\nhost: {host}\r\n{headers}\r\n\r\n");
    let chunk = format!("{:x}\r\n{}\r\n", 40_000, "a".repeat(40_000));
    vec![
        test_case(
            "a URI of 9 KiB",
            &[414],
            MayStayOpen,
            format!("GET /{} HTTP/1.1\r\nhost: {host}\r\n\r\n", "a".repeat(9 * 1024)),
        ),
        test_case(
            "a URI of 80 KiB",
            &[414, 431],
            MustClose,
            format!("GET /{} HTTP/1.1\r\nhost: {host}\r\n\r\n", "a".repeat(80 * 1024)),
        ),
        test_case("headers of 17 KiB", &[431], MustClose, get(&format!("cookie: {}", "c".repeat(17 * 1024)))),
        test_case("headers of 200 KiB", &[431], MustClose, get(&format!("cookie: {}", "c".repeat(200 * 1024)))),
        test_case("101 headers", &[431], MustClose, get(&vec!["x-a: b"; 101].join("\r\n"))),
        test_case("1000 cookies", &[431], MustClose, get(&vec!["cookie: a=b"; 1000].join("\r\n"))),
        test_case(
            "a body of 65 KiB",
            &[413],
            MustClose,
            post(&format!("content-length: {}", 65 * 1024)) + &"a".repeat(65 * 1024),
        ),
        test_case("a body of 1 TiB announced", &[413], MustClose, post("content-length: 1099511627776")),
        test_case(
            "100-continue for a body too large",
            &[413],
            MustClose,
            post("content-length: 1099511627776\r\nexpect: 100-continue"),
        ),
        test_case("chunks beyond the limit", &[413], MustClose, post("transfer-encoding: chunked") + &chunk.repeat(2)),
        test_case(
            "a chunk size that is none",
            &[400, 408],
            MustClose,
            post("transfer-encoding: chunked") + "zz\r\n\r\n",
        ),
        test_case(
            "a chunk size beyond numbers",
            &[400, 408, 413],
            MustClose,
            post("transfer-encoding: chunked") + "fffffffffffffffff\r\na",
        ),
    ]
}

pub(crate) async fn ambiguous_and_oversized_requests_are_rejected_and_the_connection_closed(
    fixture: &mut Fixture,
) -> Result<()> {
    let host = fixture.host();
    for row in ambiguous_requests(&host).into_iter().chain(oversized_requests(&host)) {
        let (response, mut connection) = fixture.send_raw(&row.request).await?;
        let is_expected = row.allowed_statuses.contains(&response.status);
        let details = format!("{:?} expected: {} {}", row.allowed_statuses, response.status, response.body);
        fixture.check(row.name, is_expected, &details);
        if is_expected && row.connection == MustClose {
            let closes = connection.wait_for_close().await;
            fixture.check(row.name, closes, "the connection stays open");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn caller_who_sends_no_http_or_an_endless_body_is_disconnected_without_blocking_others() -> Result<()> {
    let fixture = Fixture::new().await?;
    let host = fixture.host();
    let mut endless = fixture.connect().await?;
    let head = format!(
        "POST /token HTTP/1.1\r\nhost: {host}\r\n{FORM_CONTENT_TYPE}\r\ntransfer-encoding: chunked\r\n\r\n3\r\na=b\r\n"
    );
    endless.send(head.as_bytes()).await?;
    let started = Instant::now();

    for bytes in [&b"GET /jwk HTTP/1.1\r\n\r\n"[..], b"\x16\x03\x01\xff\xff garbage", &vec![0xff; 70_000]] {
        let mut tcp = TcpStream::connect(fixture.target().https_address).await?;
        let _ = tcp.write_all(bytes).await;
        let mut response = Vec::new();
        let read = tokio::time::timeout(Duration::from_secs(5), tcp.read_to_end(&mut response)).await;
        ensure!(read.is_ok(), "plaintext on a TLS port is not rejected");
        ensure!(!response.starts_with(b"HTTP/1.1 200"), "plain HTTP is served on a TLS port");
    }
    for _ in 0..20 {
        fixture.target().https.obtain_token(&fixture.client).await?;
    }
    // The server allows 10 s for the body to arrive.
    let response = loop {
        match endless.read_response().await {
            Ok(response) => break response,
            Err(error) => ensure!(started.elapsed() < Duration::from_secs(15), "{error:#}"),
        }
    };
    ensure!(
        [408, 0].contains(&response.status),
        "an unfinished body must time out: {} {}",
        response.status,
        response.body
    );
    fixture.finish().await
}
