//! HTTPS requests to servers that third parties specify.

use std::future::ready;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};
use std::path::PathBuf;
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
use url::{Host, Url};
use woad_admission::Network;

use crate::address::place;
use crate::error::FetchError;
use crate::exchange::{Answer, Asked, Reading, ask, client_config, connect};
use crate::slots::{ConcurrencyLimits, MIN_DELIVERY_CONNECTIONS, Purpose, Requester, Slots};
use crate::trust::Trust;

/// The only port allowed for HTTPS servers on the public internet.
const HTTPS: u16 = 443;

/// An outbound HTTP request with any method.
pub struct Call<'a> {
    /// The HTTP method.
    pub method: Method,
    /// The `https` URL.
    pub url: &'a str,
    /// The request headers.
    pub headers: HeaderMap,
    /// The request body.
    pub body: Bytes,
    /// The maximum size of the response body, in bytes.
    pub longest: usize,
    /// The server certificates to trust and the client certificate to present.
    pub trust: Trust<'a>,
}

/// Sends requests to servers that third parties specify. Cheap to share.
pub struct Outgoing {
    allowed: Box<[Network]>,
    authorities: Option<PathBuf>,
    tls: OnceCell<Arc<ClientConfig>>,
    slots: Slots,
}

impl Outgoing {
    /// Creates a client that may also reach the `allowed` networks, on any port. `authorities` is a PEM file with CAs
    /// to trust in addition to the system's.
    #[must_use]
    pub fn new(allowed: impl Into<Box<[Network]>>, authorities: Option<PathBuf>) -> Self {
        Self { allowed: allowed.into(), authorities, tls: OnceCell::new(), slots: Slots::new(MIN_DELIVERY_CONNECTIONS) }
    }

    /// Sets the number of connections for [`Purpose::Webhooks`], and the same number for [`Purpose::Receivers`].
    #[must_use]
    pub fn with_delivery_connections(self, connections: usize) -> Self {
        Self { slots: Slots::new(connections), ..self }
    }

    /// Returns the concurrency limits for a purpose.
    #[must_use]
    pub const fn limits(&self, purpose: Purpose) -> ConcurrencyLimits {
        purpose.limits(self.slots.deliveries)
    }

    /// Fetches a document of at most `longest` bytes.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status other than 200 is an error.
    pub async fn get(&self, purpose: Purpose, url: &str, longest: usize) -> Result<Answer, FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::Address)?;
        let headers = HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/json, */*;q=0.5"))]);
        let (reading, succeeds) = (Reading::Whole(longest), |status: StatusCode| status == StatusCode::OK);
        let (method, body, trust) = (Method::GET, Bytes::new(), Trust::default());
        self.send(purpose.into(), Asked { method, url: &url, headers, body, reading, succeeds, trust }).await
    }

    /// Fetches SAML metadata and forwards it in chunks. The receiver enforces the size limit: once it closes, the rest
    /// is not read.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status other than 200 is an error.
    pub async fn metadata(&self, url: &str, trust: Trust<'_>, pieces: mpsc::Sender<Bytes>) -> Result<(), FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::Address)?;
        let headers =
            HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/samlmetadata+xml, */*;q=0.5"))]);
        let (reading, succeeds) = (Reading::Pieces(pieces), |status: StatusCode| status == StatusCode::OK);
        let asked = Asked { method: Method::GET, url: &url, headers, body: Bytes::new(), reading, succeeds, trust };
        self.send(Purpose::Metadata.into(), asked).await.map(drop)
    }

    /// Sends a request and returns the response, whatever its status.
    ///
    /// # Errors
    /// See [`FetchError`].
    pub async fn call(&self, purpose: Purpose, call: Call<'_>) -> Result<Answer, FetchError> {
        self.call_if(purpose.into(), call, ready(true)).await
    }

    /// Like [`Self::call`], but only if `is_still_wanted` resolves to true. It is awaited immediately before the first
    /// byte of the request is written, after the wait for a slot and the TLS handshake, which can take seconds.
    ///
    /// # Errors
    /// [`FetchError::Cancelled`] if it resolves to false; otherwise see [`FetchError`].
    pub async fn call_if(
        &self,
        by: Requester<'_>,
        call: Call<'_>,
        is_still_wanted: impl Future<Output = bool>,
    ) -> Result<Answer, FetchError> {
        let Call { method, url, headers, body, longest, trust } = call;
        let (url, reading) = (Url::parse(url).map_err(|_| FetchError::Address)?, Reading::Whole(longest));
        let asked = Asked { method, url: &url, headers, body, reading, succeeds: |_| true, trust };
        self.send_if(by, asked, is_still_wanted).await
    }

    /// Connects to an identity source for a protocol other than HTTPS. Servers on the public internet must use one of
    /// the ports in `usual`. The caller must limit the duration and the number of connections.
    ///
    /// # Errors
    /// See [`FetchError`].
    pub async fn connect(&self, host: &str, port: u16, usual: &[u16]) -> Result<TcpStream, FetchError> {
        let host = Host::parse(host).map_err(|_| FetchError::Address)?;
        let host = match &host {
            Host::Domain(name) => Host::Domain(name.as_str()),
            Host::Ipv4(address) => Host::Ipv4(*address),
            Host::Ipv6(address) => Host::Ipv6(*address),
        };
        Ok(connect(&self.admitted(Purpose::IdentityManagers.into(), &host, port, usual).await?).await?)
    }

    /// Returns the TLS configuration for connecting to a server.
    ///
    /// # Errors
    /// When a certificate or a key cannot be parsed.
    pub async fn tls(&self, trust: Trust<'_>) -> Result<Arc<ClientConfig>, FetchError> {
        trust.over(self.tls.get_or_try_init(|| client_config(self.authorities.clone())).await?)
    }

    /// Posts a body. Only the response status matters: a server that acknowledges the request and then disconnects or
    /// never finishes its response must not be sent the request again.
    ///
    /// # Errors
    /// See [`FetchError`]. Any status that does not indicate success is an error. Unless the connection could not be
    /// established, the server may have processed the request.
    pub async fn post(&self, by: Requester<'_>, url: &str, headers: HeaderMap, body: Bytes) -> Result<(), FetchError> {
        let url = Url::parse(url).map_err(|_| FetchError::Address)?;
        let succeeds = |status: StatusCode| status.is_success();
        let asked = Asked {
            method: Method::POST,
            url: &url,
            headers,
            body,
            reading: Reading::None,
            succeeds,
            trust: Trust::default(),
        };
        self.send(by, asked).await.map(drop)
    }

    async fn send(&self, by: Requester<'_>, asked: Asked<'_>) -> Result<Answer, FetchError> {
        self.send_if(by, asked, ready(true)).await
    }

    async fn send_if(
        &self,
        by: Requester<'_>,
        asked: Asked<'_>,
        is_still_wanted: impl Future<Output = bool>,
    ) -> Result<Answer, FetchError> {
        let longest = by.purpose.longest();
        let answer = timeout(longest, self.exchange(by, asked, is_still_wanted)).await;
        answer.unwrap_or_else(|_| Err(FetchError::TimedOut(longest.as_secs())))
    }

    async fn exchange(
        &self,
        by: Requester<'_>,
        asked: Asked<'_>,
        is_still_wanted: impl Future<Output = bool>,
    ) -> Result<Answer, FetchError> {
        let url = asked.url;
        let bare = url.username().is_empty() && url.password().is_none();
        let host = url.host().filter(|_| bare && url.scheme() == "https").ok_or(FetchError::Address)?;
        let port = url.port().unwrap_or(HTTPS);
        let addresses = self.admitted(by, &host, port, &[HTTPS]).await?;
        let _slot = self.slots.connection(by, &addresses).await?;
        let stream = connect(&addresses).await?;
        let name = match &host {
            Host::Domain(name) => ServerName::try_from((*name).to_owned()).map_err(|_| FetchError::Address)?,
            Host::Ipv4(address) => ServerName::from(IpAddr::from(*address)),
            Host::Ipv6(address) => ServerName::from(IpAddr::from(*address)),
        };
        let stream = TlsConnector::from(self.tls(asked.trust).await?).connect(name, stream).await?;
        if is_still_wanted.await { ask(stream, asked).await } else { Err(FetchError::Cancelled) }
    }

    /// Resolves a host and returns those of its addresses that may be contacted. The name is not resolved again
    /// afterwards.
    async fn admitted(
        &self,
        by: Requester<'_>,
        host: &Host<&str>,
        port: u16,
        usual: &[u16],
    ) -> Result<Vec<SocketAddr>, FetchError> {
        let found: Vec<SocketAddr> = match host {
            Host::Ipv4(address) => vec![(*address, port).into()],
            Host::Ipv6(address) => vec![(*address, port).into()],
            Host::Domain(name) => {
                let unknown = |error| FetchError::Unknown { host: (*name).to_owned(), error };
                let (slot, target) = (self.slots.look_up(by).await?, ((*name).to_owned(), port));
                // A timeout does not stop the thread, so the thread holds the slot.
                let resolved = spawn_blocking(move || {
                    let _slot = slot;
                    target.to_socket_addrs()
                });
                resolved.await.map_err(io::Error::other)?.map_err(unknown)?.collect()
            }
        };
        let mut refused = None;
        let mut admitted = Vec::new();
        for socket in found {
            match self.judge(host, socket, usual) {
                Ok(()) => admitted.push(socket),
                Err(error) => refused = refused.or(Some(error)),
            }
        }
        match refused {
            Some(refused) if admitted.is_empty() => Err(refused),
            _ => Ok(admitted),
        }
    }

    fn judge(&self, host: &Host<&str>, socket: SocketAddr, usual: &[u16]) -> Result<(), FetchError> {
        let (address, port) = (socket.ip(), socket.port());
        if self.allowed.iter().any(|network| network.contains(address)) {
            return Ok(());
        }
        match place(address) {
            Some(place) => Err(FetchError::Denied { host: host.to_string(), address, place }),
            None if !usual.contains(&port) => Err(FetchError::Port { host: host.to_string(), port }),
            None => Ok(()),
        }
    }
}
