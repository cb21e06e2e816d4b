//! Sends one request and reads its response, on a dedicated connection.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::{HOST, USER_AGENT};
use http::{HeaderMap, HeaderValue, Method, Request, StatusCode};
use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited};
use hyper_util::rt::TokioIo;
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_rustls::client::TlsStream;
use url::Url;

use crate::error::FetchError;
use crate::trust::Trust;

/// The connect timeout for each of a host's addresses.
const CONNECT: Duration = Duration::from_secs(2);

/// The response to an outbound request.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The status code.
    pub status: StatusCode,
    /// The response headers.
    pub headers: HeaderMap,
    /// The complete response body.
    pub body: Bytes,
}

/// The way a response body is handled.
pub(crate) enum Reading {
    /// Only the status matters, so the body is not read.
    None,
    /// The body is returned if it has at most this many bytes.
    Whole(usize),
    /// The body is forwarded in chunks for as long as the receiver is open.
    Pieces(mpsc::Sender<Bytes>),
}

/// A request that is ready to be sent.
pub(crate) struct Asked<'a> {
    pub(crate) method: Method,
    pub(crate) url: &'a Url,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
    pub(crate) reading: Reading,
    /// Decides which status codes count as success.
    pub(crate) succeeds: fn(StatusCode) -> bool,
    pub(crate) trust: Trust<'a>,
}

/// Connects to the first address that accepts the connection.
pub(crate) async fn connect(addresses: &[SocketAddr]) -> Result<TcpStream, io::Error> {
    let mut failed = io::Error::from(io::ErrorKind::AddrNotAvailable);
    for address in addresses {
        match timeout(CONNECT, TcpStream::connect(address)).await {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(error)) => failed = error,
            Err(_) => failed = io::ErrorKind::TimedOut.into(),
        }
    }
    Err(failed)
}

/// Sends a request and reads as much of the response as the caller wants.
pub(crate) async fn ask(stream: TlsStream<TcpStream>, asked: Asked<'_>) -> Result<Answer, FetchError> {
    let Asked { method, url, headers, body, reading, succeeds, .. } = asked;
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let path = url.query().map_or_else(|| url.path().to_owned(), |query| format!("{}?{query}", url.path()));
    let mut request = Request::new(Full::new(body));
    *request.method_mut() = method;
    *request.uri_mut() = path.parse().map_err(|_| FetchError::Address)?;
    *request.headers_mut() = headers;
    let host = HeaderValue::from_str(url.authority()).map_err(|_| FetchError::Address)?;
    request.headers_mut().insert(HOST, host);
    request.headers_mut().insert(USER_AGENT, HeaderValue::from_static("woad"));
    let answer = async {
        let answer = sender.send_request(request).await?;
        if !succeeds(answer.status()) {
            return Err(FetchError::Status(answer.status()));
        }
        let (parts, mut body) = answer.into_parts();
        if let Reading::Pieces(pieces) = &reading {
            while let Some(frame) = body.frame().await {
                if pieces.send(frame?.into_data().unwrap_or_default()).await.is_err() {
                    break;
                }
            }
        }
        let Reading::Whole(longest) = reading else {
            return Ok(Answer { status: parts.status, headers: parts.headers, body: Bytes::new() });
        };
        let body = Limited::new(body, longest).collect().await.map_err(|error| {
            if error.is::<LengthLimitError>() {
                return FetchError::TooLarge(longest / 1024);
            }
            error
                .downcast::<hyper::Error>()
                .map_or_else(|other| io::Error::other(other).into(), |error| (*error).into())
        })?;
        Ok(Answer { status: parts.status, headers: parts.headers, body: body.to_bytes() })
    };
    tokio::pin!(answer, connection);
    // Drive the connection for as long as the response is being read.
    tokio::select! {
        biased;
        answer = &mut answer => answer,
        ended = &mut connection => {
            let answer = answer.await;
            // A response that arrived before the connection closed is valid, however it closed.
            if matches!(answer, Err(FetchError::Http(_))) {
                ended?;
            }
            answer
        }
    }
}

/// Builds a TLS configuration with the system's CAs and those in `file`. They are loaded on first use, because they
/// take some memory.
pub(crate) async fn client_config(file: Option<PathBuf>) -> Result<Arc<ClientConfig>, FetchError> {
    let read = move || {
        let mut roots = RootCertStore::empty();
        let found = rustls_native_certs::load_native_certs();
        roots.add_parsable_certificates(found.certs);
        if let Some(path) = file {
            let failed = |why: String| FetchError::Authorities(format!("{}: {why}", path.display()));
            let own = CertificateDer::pem_file_iter(&path).map_err(|error| failed(error.to_string()))?;
            for certificate in own {
                let certificate = certificate.map_err(|error| failed(error.to_string()))?;
                roots.add(certificate).map_err(|error| failed(error.to_string()))?;
            }
        }
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let versions = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let versions = versions.map_err(|error| FetchError::Authorities(error.to_string()))?;
        Ok(Arc::new(versions.with_root_certificates(roots).with_no_client_auth()))
    };
    tokio::task::spawn_blocking(read).await.map_err(io::Error::other)?
}
