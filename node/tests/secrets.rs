//! Tests that no secret reaches the log, even at the most verbose level, however the secret is used.

#![expect(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

#[path = "../../tests/src/ports.rs"]
pub mod ports;

use std::io::Write;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde_json::Value;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpStream, UnixStream};
use woad::config::load;
use woad::log::json;
use woad::runtime::{NodeControls, run};
use woad::store::DataDirState;
use woad::store::memory::MemoryOpener;

const OPERATOR_TOKEN: &str = "operator-token-that-must-stay-secret-0123456789";
const FORM: &str = "content-type: application/x-www-form-urlencoded\r\n";

#[derive(Clone, Default)]
struct LogBuffer(Arc<Mutex<Vec<u8>>>);

impl Write for LogBuffer {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().unwrap().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

fn free_address() -> SocketAddr {
    ports::free().unwrap()
}

async fn send_request(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    line: &str,
    head: &str,
    body: &str,
) -> (u16, Value) {
    let length = body.len();
    let request = format!("{line} HTTP/1.1\r\n{head}content-length: {length}\r\nconnection: close\r\n\r\n{body}");
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).await.unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    (head.split(' ').nth(1).unwrap().parse().unwrap(), serde_json::from_str(body).unwrap_or_default())
}

#[tokio::test]
async fn no_secret_is_logged_at_any_level() {
    let lines = LogBuffer::default();
    let writer = lines.clone();
    let subscriber = tracing_subscriber::fmt().with_env_filter(woad::log::parse_filter("trace").unwrap());
    let subscriber = subscriber
        .with_writer(move || writer.clone())
        .fmt_fields(json::JsonFields)
        .event_format(json::JsonFormatter)
        .finish();
    // The test runtime is single-threaded, so the whole node runs on this thread.
    let guard = tracing::subscriber::set_default(subscriber);

    let dir = tempfile::tempdir().unwrap();
    let token_file = dir.path().join("token");
    std::fs::write(&token_file, OPERATOR_TOKEN).unwrap();
    std::fs::set_permissions(&token_file, std::fs::Permissions::from_mode(0o600)).unwrap();
    let https = free_address();
    let operations = free_address();
    let env = [
        ("WOAD_NODE_DATA_DIR", dir.path().join("data").to_str().unwrap().to_owned()),
        ("WOAD_HTTPS_PLAIN", "true".to_owned()),
        ("WOAD_HTTPS_LISTEN", https.to_string()),
        ("WOAD_OPERATIONS_LISTEN", operations.to_string()),
        ("WOAD_OPERATIONS_TOKEN_FILE", token_file.to_str().unwrap().to_owned()),
        ("WOAD_PEER_LISTEN", free_address().to_string()),
    ];
    let config = load(None, env.map(|(name, value)| (name.into(), value.into()))).unwrap();
    let controls = NodeControls::default();
    let socket = config.socket_path();
    let node = tokio::spawn(run(config, Arc::new(MemoryOpener::new(DataDirState::Member)), controls.clone()));
    let mut tries = 0;
    while TcpStream::connect(https).await.is_err() {
        tries += 1;
        assert!(tries < 400, "the node never listened");
        tokio::time::sleep(Duration::from_millis(25)).await;
    }

    // The operations socket and the operator token give access to the same API.
    let json = "host: woad\r\ncontent-type: application/json\r\n";
    let realm = format!(r#"{{"id":"vo","issuer":"http://{https}"}}"#);
    let local = UnixStream::connect(&socket).await.unwrap();
    assert_eq!(send_request(local, "POST /v1/realms", json, &realm).await.0, 201);
    let operator_headers = |token: &str| format!("{json}authorization: Bearer {token}\r\n");
    let client = r#"{"client_id":"robot","client":{"client_name":"a robot","grant_types":["client_credentials"],
        "scope":"openid","allow_introspection":true}}"#;
    let clients = "POST /v1/realms/vo/clients";
    let wrong_token = format!("{OPERATOR_TOKEN}x");
    let connect_tcp = async || TcpStream::connect(operations).await.unwrap();
    assert_eq!(send_request(connect_tcp().await, clients, &operator_headers(&wrong_token), client).await.0, 401);
    let (status, created) = send_request(connect_tcp().await, clients, &operator_headers(OPERATOR_TOKEN), client).await;
    assert_eq!(status, 201, "{created}");
    let old = created["client_secret"].as_str().unwrap().to_owned();
    let rotate = "POST /v1/realms/vo/clients/robot/rotate-secret";
    let (_, rotated) = send_request(connect_tcp().await, rotate, &operator_headers(OPERATOR_TOKEN), "").await;
    let secret = rotated["client_secret"].as_str().unwrap().to_owned();

    let host = format!("host: {https}\r\n");
    let basic_auth = |secret: &str| basic_auth_header("robot", secret);
    let send_form = async |line: &str, authorization: &str, body: &str| {
        let head = if authorization.is_empty() { String::new() } else { format!("authorization: {authorization}\r\n") };
        send_request(TcpStream::connect(https).await.unwrap(), line, &format!("{host}{FORM}{head}"), body).await
    };
    let grant = "grant_type=client_credentials";
    let (status, response) = send_form("POST /token", &basic_auth(&secret), grant).await;
    assert_eq!(status, 200, "{response}");
    let token = response["access_token"].as_str().unwrap().to_owned();
    let with_token = format!("token={token}");
    assert_eq!(send_form("POST /introspect", &basic_auth(&secret), &with_token).await.1["active"], true);
    for (line, authorization, body, status) in [
        ("POST /token", basic_auth(&old), grant.to_owned(), 401),
        ("POST /token", format!("Bearer {token}"), grant.to_owned(), 401),
        // The secret in the wrong field, position or format.
        ("POST /token", basic_auth_header(&secret, "robot"), grant.to_owned(), 401),
        ("POST /token", String::new(), format!("{grant}&client_id={secret}&client_secret=robot"), 401),
        ("POST /token", basic_auth(&secret), format!("{grant}&client_secret={secret}x"), 400),
        ("POST /token", basic_auth(&secret), format!("grant_type={secret}"), 400),
        ("POST /token", basic_auth(&secret), format!("{grant}&expires_in={secret}"), 400),
        ("POST /token", basic_auth(&secret), format!("{grant}&scope=%22{token}"), 400),
        (&format!("POST /token?client_secret={secret}"), basic_auth(&secret), grant.to_owned(), 400),
        (&format!("POST /introspect?token={token}"), basic_auth(&secret), with_token.clone(), 400),
        (&format!("GET /{token}"), basic_auth(&secret), String::new(), 404),
        ("POST /introspect", basic_auth(&secret), format!("token={token}x"), 200),
        ("POST /revoke", basic_auth(&secret), with_token.clone(), 200),
        ("POST /introspect", basic_auth(&secret), with_token.clone(), 200),
    ] {
        let response = send_form(line, &authorization, &body).await;
        assert_eq!(response.0, status, "{line} {body}: {}", response.1);
        assert!(!response.1.to_string().contains(&secret), "{line} {body}");
    }
    controls.stop.cancel();
    node.await.unwrap().unwrap();
    drop(guard);

    let text = String::from_utf8(lines.0.lock().unwrap().clone()).unwrap();
    for part in ["woad::issued", "woad::access", "client not authenticated", "\"DEBUG\""] {
        assert!(text.contains(part), "{part} was not logged");
    }
    let signature = token.rsplit('.').next().unwrap();
    let hidden = [OPERATOR_TOKEN, &old, &secret, signature, &basic_auth(&secret)[6..], &basic_auth(&old)[6..]];
    for (position, secret) in hidden.into_iter().enumerate() {
        let leaking_line = text.lines().find(|line| line.contains(secret));
        assert_eq!(leaking_line, None, "secret {position} is in the log");
    }
}

fn basic_auth_header(id: &str, secret: &str) -> String {
    use std::fmt::Write as _;
    // Hand-written Base64: three bytes become four characters.
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let mut out = "Basic ".to_owned();
    for chunk in format!("{id}:{secret}").as_bytes().chunks(3) {
        let word = chunk.iter().fold(0_u32, |word, byte| (word << 8) | u32::from(*byte)) << (8 * (3 - chunk.len()));
        for position in 0..4 {
            let sextet = usize::try_from((word >> (18 - 6 * position)) & 63).unwrap();
            let symbol = if position <= chunk.len() { char::from(ALPHABET[sextet]) } else { '=' };
            write!(out, "{symbol}").unwrap();
        }
    }
    out
}
