//! HTTPS requests to servers that third parties specify.

use std::future::ready;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};
use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;
use http::header::ACCEPT;
use http::{HeaderMap, HeaderValue, Method, StatusCode};
use rustls::ClientConfig;
use rustls_pki_types::ServerName;
use tokio::net::TcpStream;
use tokio::sync::{OnceCell, mpsc};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use url::{Host, Url};
use woad_admission::IpNetwork;

use crate::address::classify_address;
use crate::concurrency_limits::{ConcurrencyLimits, MIN_DELIVERY_CONNECTIONS, RequestPurpose, Requester, SlotPool};
use crate::error::FetchError;
use crate::metadata_file;
use crate::round_trip::{BodyMode, OutgoingResponse, PreparedRequest, connect, load_client_config, send_request};
use crate::tls::TlsOverrides;

type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The only port allowed for HTTPS servers on the public internet.
const HTTPS_PORT: u16 = 443;
/// The only port allowed for HTTP servers on the public internet.
const HTTP_PORT: u16 = 80;

/// An outbound HTTP request with any method.
pub struct OutgoingRequest<'a> {
    /// The HTTP method.
    pub method: Method,
    /// The `https` URL.
    pub url: &'a str,
    /// The request headers.
    pub headers: HeaderMap,
    /// The request body.
    pub body: Bytes,
    /// The maximum size of the response body, in bytes.
    pub max_response_bytes: usize,
    /// The server certificates to trust and the client certificate to present.
    pub tls_overrides: TlsOverrides<'a>,
}

/// Sends requests to servers that third parties specify. Cheap to share.
pub struct OutgoingClient {
    allowed_networks: Box<[IpNetwork]>,
    ca_file: Option<PathBuf>,
    metadata_dir: Option<PathBuf>,
    tls: OnceCell<Arc<ClientConfig>>,
    slots: SlotPool,
}

impl OutgoingClient {
    /// Creates a client that may also reach the `allowed` networks, on any port. `ca_file` is a PEM file with CAs
    /// to trust in addition to the system's.
    #[must_use]
    pub fn new(allowed: impl Into<Box<[IpNetwork]>>, ca_file: Option<PathBuf>) -> Self {
        Self {
            allowed_networks: allowed.into(),
            ca_file,
            metadata_dir: None,
            tls: OnceCell::new(),
            slots: SlotPool::new(MIN_DELIVERY_CONNECTIONS),
        }
    }

    /// Sets the number of connections for [`RequestPurpose::Webhooks`], and the same number for
    /// [`RequestPurpose::Subscriptions`].
    #[must_use]
    pub fn with_delivery_connections(self, connections: usize) -> Self {
        Self { slots: SlotPool::new(connections), ..self }
    }

    /// Sets the directory from which SAML metadata may be read.
    #[must_use]
    pub fn with_metadata_dir(self, metadata_dir: Option<PathBuf>) -> Self {
        Self { metadata_dir, ..self }
    }

    /// Returns the concurrency limits for a purpose.
    #[must_use]
    pub const fn limits(&self, purpose: RequestPurpose) -> ConcurrencyLimits {
        purpose.limits(self.slots.delivery_connections)
    }

    /// Fetches a document of at most `limit` bytes.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status other than 200 is an error.
    pub async fn get(&self, purpose: RequestPurpose, url: &str, limit: usize) -> Result<OutgoingResponse, FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::InvalidUrl)?;
        let headers = HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/json, */*;q=0.5"))]);
        let body_mode = BodyMode::Collect(limit);
        let is_success = |status: StatusCode| status == StatusCode::OK;
        let method = Method::GET;
        let body = Bytes::new();
        let trust = TlsOverrides::default();
        self.send(
            purpose.into(),
            PreparedRequest { method, url: &url, headers, body, body_mode, is_success, tls_overrides: trust },
        )
        .await
    }

    /// Fetches SAML metadata and forwards it in chunks. The receiver enforces the size limit: once it closes, the rest
    /// is not read. The URL may also use `http` or `file`, in which case the caller must verify a signature.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status other than 200 is an error.
    pub async fn fetch_saml_metadata(
        &self,
        requester: Requester<'_>,
        url: &str,
        trust: TlsOverrides<'_>,
        chunks: mpsc::Sender<Bytes>,
    ) -> Result<(), FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::InvalidUrl)?;
        if url.scheme() == "file" {
            return metadata_file::stream(self.metadata_dir.as_deref(), &url, chunks).await;
        }
        let headers =
            HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/samlmetadata+xml, */*;q=0.5"))]);
        let body_mode = BodyMode::Stream(chunks);
        let is_success = |status: StatusCode| status == StatusCode::OK;
        let prepared = PreparedRequest {
            method: Method::GET,
            url: &url,
            headers,
            body: Bytes::new(),
            body_mode,
            is_success,
            tls_overrides: trust,
        };
        self.send(requester, prepared).await.map(drop)
    }

    /// Sends a request and returns the response, whatever its status.
    ///
    /// # Errors
    /// See [`FetchError`].
    pub async fn request(
        &self,
        purpose: RequestPurpose,
        request: OutgoingRequest<'_>,
    ) -> Result<OutgoingResponse, FetchError> {
        self.request_if(purpose.into(), request, ready(true)).await
    }

    /// Like [`Self::request`], but only if `is_still_wanted` resolves to true. It is awaited immediately before the
    /// first byte of the request is written, after the wait for a slot and the TLS handshake, which can take seconds.
    ///
    /// # Errors
    /// [`FetchError::Cancelled`] if it resolves to false; otherwise see [`FetchError`].
    pub async fn request_if(
        &self,
        requester: Requester<'_>,
        request: OutgoingRequest<'_>,
        is_still_wanted: impl Future<Output = bool> + Send,
    ) -> Result<OutgoingResponse, FetchError> {
        let OutgoingRequest { method, url, headers, body, max_response_bytes: limit, tls_overrides: trust } = request;
        let url = Url::parse(url).map_err(|_| FetchError::InvalidUrl)?;
        let body_mode = BodyMode::Collect(limit);
        let prepared =
            PreparedRequest { method, url: &url, headers, body, body_mode, is_success: |_| true, tls_overrides: trust };
        self.send_if(requester, prepared, Box::pin(is_still_wanted)).await
    }

    /// Connects to an identity source for a protocol other than HTTPS. Servers on the public internet must use one of
    /// the ports in `standard_ports`. The caller must limit the duration and the number of connections.
    ///
    /// # Errors
    /// See [`FetchError`].
    pub async fn connect(&self, host: &str, port: u16, standard_ports: &[u16]) -> Result<TcpStream, FetchError> {
        let host = Host::parse(host).map_err(|_| FetchError::InvalidUrl)?;
        let host = match &host {
            Host::Domain(name) => Host::Domain(name.as_str()),
            Host::Ipv4(address) => Host::Ipv4(*address),
            Host::Ipv6(address) => Host::Ipv6(*address),
        };
        Ok(connect(&self.resolve_allowed(RequestPurpose::IdentitySources.into(), &host, port, standard_ports).await?)
            .await?)
    }

    /// Returns the TLS configuration for connecting to a server.
    ///
    /// # Errors
    /// When a certificate or a key cannot be parsed.
    pub async fn tls_config(&self, trust: TlsOverrides<'_>) -> Result<Arc<ClientConfig>, FetchError> {
        trust.apply_to(self.tls.get_or_try_init(|| load_client_config(self.ca_file.clone())).await?)
    }

    /// Posts a body. Only the response status matters: a server that acknowledges the request and then disconnects or
    /// never finishes its response must not be sent the request again.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status that does not indicate success is an error. Unless the connection could not be
    /// established, the server may have processed the request.
    pub async fn post(
        &self,
        requester: Requester<'_>,
        url: &str,
        headers: HeaderMap,
        body: Bytes,
    ) -> Result<(), FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::InvalidUrl)?;
        let is_success = |status: StatusCode| status.is_success();
        let prepared = PreparedRequest {
            method: Method::POST,
            url: &url,
            headers,
            body,
            body_mode: BodyMode::Discard,
            is_success,
            tls_overrides: TlsOverrides::default(),
        };
        self.send(requester, prepared).await.map(drop)
    }

    async fn send(
        &self,
        requester: Requester<'_>,
        prepared: PreparedRequest<'_>,
    ) -> Result<OutgoingResponse, FetchError> {
        self.send_if(requester, prepared, Box::pin(ready(true))).await
    }

    /// Boxed, so that the HTTP client is compiled here and not in each crate that sends requests (ADR 89).
    fn send_if<'a>(
        &'a self,
        requester: Requester<'a>,
        prepared: PreparedRequest<'a>,
        is_still_wanted: BoxFuture<'a, bool>,
    ) -> BoxFuture<'a, Result<OutgoingResponse, FetchError>> {
        Box::pin(async move {
            let limit = requester.purpose.timeout();
            let response = timeout(limit, self.exchange(requester, prepared, is_still_wanted)).await;
            response.unwrap_or_else(|_| Err(FetchError::TimedOut(limit.as_secs())))
        })
    }

    async fn exchange(
        &self,
        requester: Requester<'_>,
        prepared: PreparedRequest<'_>,
        is_still_wanted: BoxFuture<'_, bool>,
    ) -> Result<OutgoingResponse, FetchError> {
        let url = prepared.url;
        let has_no_credentials = url.username().is_empty() && url.password().is_none();
        let standard_port = match (url.scheme(), &prepared.body_mode) {
            ("https", _) => HTTPS_PORT,
            // Only SAML metadata is streamed.
            ("http", BodyMode::Stream(_)) => HTTP_PORT,
            _ => return Err(FetchError::InvalidUrl),
        };
        let host = url.host().filter(|_| has_no_credentials).ok_or(FetchError::InvalidUrl)?;
        let port = url.port().unwrap_or(standard_port);
        let addresses = self.resolve_allowed(requester, &host, port, &[standard_port]).await?;
        let _slot = self.slots.acquire_connection(requester, &addresses).await?;
        let stream = connect(&addresses).await?;
        if standard_port == HTTP_PORT {
            return send_request(stream, prepared).await;
        }
        let stream = self.start_tls(&host, stream, prepared.tls_overrides).await?;
        if is_still_wanted.await { send_request(stream, prepared).await } else { Err(FetchError::Cancelled) }
    }

    async fn start_tls(
        &self,
        host: &Host<&str>,
        stream: TcpStream,
        trust: TlsOverrides<'_>,
    ) -> Result<TlsStream<TcpStream>, FetchError> {
        let name = match host {
            Host::Domain(name) => ServerName::try_from((*name).to_owned()).map_err(|_| FetchError::InvalidUrl)?,
            Host::Ipv4(address) => ServerName::from(IpAddr::from(*address)),
            Host::Ipv6(address) => ServerName::from(IpAddr::from(*address)),
        };
        Ok(TlsConnector::from(self.tls_config(trust).await?).connect(name, stream).await?)
    }

    /// Connects to an HTTPS server without taking a connection slot. The caller must limit its connections.
    pub(crate) async fn connect_tls(
        &self,
        requester: Requester<'_>,
        url: &Url,
    ) -> Result<TlsStream<TcpStream>, FetchError> {
        let is_plain_https = url.scheme() == "https" && url.username().is_empty() && url.password().is_none();
        let host = url.host().filter(|_| is_plain_https).ok_or(FetchError::InvalidUrl)?;
        let addresses = self.resolve_allowed(requester, &host, url.port().unwrap_or(HTTPS_PORT), &[HTTPS_PORT]).await?;
        let stream = connect(&addresses).await?;
        stream.set_nodelay(true)?;
        self.start_tls(&host, stream, TlsOverrides::default()).await
    }

    /// Resolves a host and returns those of its addresses that may be contacted. The name is not resolved again
    /// afterwards.
    async fn resolve_allowed(
        &self,
        requester: Requester<'_>,
        host: &Host<&str>,
        port: u16,
        standard_ports: &[u16],
    ) -> Result<Vec<SocketAddr>, FetchError> {
        let resolved_addresses: Vec<SocketAddr> = match host {
            Host::Ipv4(address) => vec![(*address, port).into()],
            Host::Ipv6(address) => vec![(*address, port).into()],
            Host::Domain(name) => {
                let unresolved_host = |error| FetchError::UnresolvedHost { host: (*name).to_owned(), error };
                let slot = self.slots.acquire_lookup(requester).await?;
                let target = ((*name).to_owned(), port);
                // A timeout does not stop the thread, so the thread holds the slot.
                let resolved = spawn_blocking(move || {
                    let _slot = slot;
                    target.to_socket_addrs()
                });
                resolved.await.map_err(io::Error::other)?.map_err(unresolved_host)?.collect()
            }
        };
        let mut first_error = None;
        let mut allowed = Vec::new();
        for socket in resolved_addresses {
            match self.check_address(host, socket, standard_ports) {
                Ok(()) => allowed.push(socket),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        match first_error {
            Some(first_error) if allowed.is_empty() => Err(first_error),
            _ => Ok(allowed),
        }
    }

    fn check_address(&self, host: &Host<&str>, socket: SocketAddr, standard_ports: &[u16]) -> Result<(), FetchError> {
        let address = socket.ip();
        let port = socket.port();
        if self.allowed_networks.iter().any(|network| network.contains(address)) {
            return Ok(());
        }
        match classify_address(address) {
            Some(kind) => Err(FetchError::AddressDenied { host: host.to_string(), address, kind }),
            None if !standard_ports.contains(&port) => Err(FetchError::PortDenied { host: host.to_string(), port }),
            None => Ok(()),
        }
    }
}
