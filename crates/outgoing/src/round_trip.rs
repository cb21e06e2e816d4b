//! Sends one request and reads its response.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, HOST, USER_AGENT};
use http::{HeaderMap, HeaderValue, Method, Request, StatusCode};
use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited};
use hyper::client::conn::http1::SendRequest;
use hyper_util::rt::TokioIo;
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;
use url::Url;

use crate::error::FetchError;
use crate::tls::TlsOverrides;

/// The connect timeout for each of a host's addresses.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The response to an outbound request.
#[derive(Clone, Debug)]
pub struct OutgoingResponse {
    /// The status code.
    pub status: StatusCode,
    /// The response headers.
    pub headers: HeaderMap,
    /// The complete response body.
    pub body: Bytes,
}

/// The way a response body is handled.
pub(crate) enum BodyMode {
    /// Only the status matters, so the body is not read.
    Discard,
    /// The body is returned if it has at most this many bytes.
    Collect(usize),
    /// The body is forwarded in chunks for as long as the receiver is open.
    Stream(mpsc::Sender<Bytes>),
}

/// A request that is ready to be sent.
pub(crate) struct PreparedRequest<'a> {
    pub(crate) method: Method,
    pub(crate) url: &'a Url,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
    pub(crate) body_mode: BodyMode,
    /// Decides which status codes count as success.
    pub(crate) is_success: fn(StatusCode) -> bool,
    pub(crate) tls_overrides: TlsOverrides<'a>,
}

/// Connects to the first address that accepts the connection.
pub(crate) async fn connect(addresses: &[SocketAddr]) -> Result<TcpStream, io::Error> {
    let mut failed = io::Error::from(io::ErrorKind::AddrNotAvailable);
    for address in addresses {
        match timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(error)) => failed = error,
            Err(_) => failed = io::ErrorKind::TimedOut.into(),
        }
    }
    Err(failed)
}

/// Sends a request on a connection that the caller drives, and reads as much of the response as the caller wants.
pub(crate) async fn send_on(
    sender: &mut SendRequest<Full<Bytes>>,
    prepared: &PreparedRequest<'_>,
) -> Result<OutgoingResponse, FetchError> {
    let PreparedRequest { method, url, headers, body, body_mode, is_success, .. } = prepared;
    let path = url.query().map_or_else(|| url.path().to_owned(), |query| format!("{}?{query}", url.path()));
    let mut request = Request::new(Full::new(body.clone()));
    *request.method_mut() = method.clone();
    *request.uri_mut() = path.parse().map_err(|_| FetchError::InvalidUrl)?;
    *request.headers_mut() = headers.clone();
    let host = HeaderValue::from_str(url.authority()).map_err(|_| FetchError::InvalidUrl)?;
    request.headers_mut().insert(HOST, host);
    request.headers_mut().insert(USER_AGENT, HeaderValue::from_static("woad"));
    let response = sender.send_request(request).await?;
    if !is_success(response.status()) {
        return Err(FetchError::Status(response.status()));
    }
    let (parts, mut body) = response.into_parts();
    if let BodyMode::Stream(chunks) = body_mode {
        while let Some(frame) = body.frame().await {
            if chunks.send(frame?.into_data().unwrap_or_default()).await.is_err() {
                break;
            }
        }
    }
    let BodyMode::Collect(max_bytes) = *body_mode else {
        return Ok(OutgoingResponse { status: parts.status, headers: parts.headers, body: Bytes::new() });
    };
    let body = Limited::new(body, max_bytes).collect().await.map_err(|error| {
        if error.is::<LengthLimitError>() {
            return FetchError::TooLarge(max_bytes / 1024, parts.headers.get(CONTENT_TYPE).cloned());
        }
        error.downcast::<hyper::Error>().map_or_else(|other| io::Error::other(other).into(), |error| (*error).into())
    })?;
    Ok(OutgoingResponse { status: parts.status, headers: parts.headers, body: body.to_bytes() })
}

/// Sends a request on a connection that is closed afterwards.
pub(crate) async fn send_request(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    prepared: PreparedRequest<'_>,
) -> Result<OutgoingResponse, FetchError> {
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let response = send_on(&mut sender, &prepared);
    tokio::pin!(response, connection);
    // Drive the connection for as long as the response is being read.
    tokio::select! {
        biased;
        response = &mut response => response,
        closed = &mut connection => {
            let response = response.await;
            // A response that arrived before the connection closed is valid, however it closed.
            if matches!(response, Err(FetchError::Http(_))) {
                closed?;
            }
            response
        }
    }
}

/// Builds a TLS configuration with the system's CAs and those in `file`. They are loaded on first use, because they
/// take some memory.
pub(crate) async fn load_client_config(file: Option<PathBuf>) -> Result<Arc<ClientConfig>, FetchError> {
    let load = move || {
        let mut roots = RootCertStore::empty();
        let native_roots = rustls_native_certs::load_native_certs();
        roots.add_parsable_certificates(native_roots.certs);
        if let Some(path) = file {
            let ca_error = |reason: String| FetchError::CaCertificates(format!("{}: {reason}", path.display()));
            let extra = CertificateDer::pem_file_iter(&path).map_err(|error| ca_error(error.to_string()))?;
            for certificate in extra {
                let certificate = certificate.map_err(|error| ca_error(error.to_string()))?;
                roots.add(certificate).map_err(|error| ca_error(error.to_string()))?;
            }
        }
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let versions = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let versions = versions.map_err(|error| FetchError::CaCertificates(error.to_string()))?;
        Ok(Arc::new(versions.with_root_certificates(roots).with_no_client_auth()))
    };
    tokio::task::spawn_blocking(load).await.map_err(io::Error::other)?
}
