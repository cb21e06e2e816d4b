//! A minimal VOMS client that talks to a server as Java clients do.

use std::io::{self, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream, ToSocketAddrs as _};
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, ClientConnection, DigitallySignedStruct, SignatureScheme, StreamOwned};

use super::credential::GridCredential;
use crate::error::CliError;

/// The usual port of VOMS servers.
const DEFAULT_PORT: u16 = 15000;
const IO_TIMEOUT: Duration = Duration::from_secs(15);
/// How long to wait for the first byte from each of a server's addresses.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum response size in bytes. Attribute certificates are about 10 KiB.
const MAX_RESPONSE_BYTES: u64 = 1024 * 1024;

/// The host and port of a VOMS server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ServerAddress {
    pub(crate) host: String,
    pub(crate) port: u16,
}

impl FromStr for ServerAddress {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let invalid = "expected HOST or HOST:PORT";
        // An IPv6 address contains colons too, so it is in brackets if a port follows.
        let (host, port) = match text.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((host, "")) => (host, None),
            Some((host, rest)) => (host, Some(rest.strip_prefix(':').ok_or(invalid)?)),
            None if text.matches(':').count() == 1 => {
                text.split_once(':').map(|(host, port)| (host, Some(port))).ok_or(invalid)?
            }
            None => (text, None),
        };
        let port = port.map_or(Ok(DEFAULT_PORT), |port| port.parse().map_err(|_| invalid))?;
        ServerName::try_from(host).map_err(|_| invalid)?;
        Ok(Self { host: host.to_owned(), port })
    }
}

impl std::fmt::Display for ServerAddress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.host.contains(':') {
            write!(f, "[{}]:{}", self.host, self.port)
        } else {
            write!(f, "{}:{}", self.host, self.port)
        }
    }
}

/// The certificates and response received from a server.
pub(super) struct ServerExchange {
    /// The server's certificate, followed by the rest of the chain that it sent.
    pub(super) chain: Vec<CertificateDer<'static>>,
    /// The response, or the error that ended the TLS connection before it.
    pub(super) response: Result<Vec<u8>, String>,
}

/// Connects, presents the client certificate and sends the request. The server's certificate is returned without
/// validation, so that the caller can report every problem with it.
pub(super) fn send_request(
    server: &ServerAddress,
    credential: &GridCredential,
    target: &str,
) -> Result<ServerExchange, CliError> {
    let unreachable_error = |reason: String| CliError::Unreachable { endpoint: server.to_string(), reason };
    let map_io_error = |error: io::Error| unreachable_error(crate::error::describe_io_error(&error));
    let addresses = (server.host.as_str(), server.port).to_socket_addrs().map_err(map_io_error)?;
    let name = ServerName::try_from(server.host.clone()).map_err(|error| unreachable_error(error.to_string()))?;
    let config = build_tls_config(credential).map_err(|error| {
        CliError::Usage(format!("the certificate cannot be used for TLS client authentication: {error}"))
    })?;
    let tls =
        connect_to_first_responsive(addresses, &name, &Arc::new(config), CONNECT_TIMEOUT).map_err(map_io_error)?;
    tls.sock.set_read_timeout(Some(IO_TIMEOUT)).map_err(map_io_error)?;
    let request =
        format!("GET {target} HTTP/1.1\r\nHost: {server}\r\nUser-Agent: woadctl\r\nConnection: close\r\n\r\n");
    Ok(exchange_over_tls(tls, &request))
}

/// Connects to the first address that responds to the TLS handshake. Connecting is not enough, because a hung machine
/// still accepts connections.
fn connect_to_first_responsive(
    addresses: impl IntoIterator<Item = SocketAddr>,
    name: &ServerName<'static>,
    config: &Arc<ClientConfig>,
    timeout: Duration,
) -> io::Result<StreamOwned<ClientConnection, TcpStream>> {
    let mut last_error = io::Error::other("the host name resolves to no IP address");
    for address in addresses {
        let mut connection = ClientConnection::new(Arc::clone(config), name.clone()).map_err(io::Error::other)?;
        match start_handshake(address, &mut connection, timeout) {
            Ok(stream) => return Ok(StreamOwned::new(connection, stream)),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}

/// Connects, starts the TLS handshake, and waits for the first byte from the server.
fn start_handshake(address: SocketAddr, connection: &mut ClientConnection, timeout: Duration) -> io::Result<TcpStream> {
    let mut stream = TcpStream::connect_timeout(&address, timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    stream.set_write_timeout(Some(IO_TIMEOUT))?;
    while connection.wants_write() {
        connection.write_tls(&mut stream)?;
    }
    match stream.peek(&mut [0]) {
        Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
            Err(io::Error::other("the server accepts connections but does not respond"))
        }
        // Any other error that ends the connection is reported in place of the response.
        _ => Ok(stream),
    }
}

fn exchange_over_tls(mut tls: StreamOwned<ClientConnection, TcpStream>, request: &str) -> ServerExchange {
    let mut response = Vec::new();
    let result =
        tls.write_all(request.as_bytes()).and_then(|()| (&mut tls).take(MAX_RESPONSE_BYTES).read_to_end(&mut response));
    let chain = tls.conn.peer_certificates().unwrap_or_default().iter().map(|der| der.clone().into_owned()).collect();
    let response = match result {
        // Some servers close the connection without a TLS `close_notify`.
        Err(error) if response.is_empty() => Err(error.to_string()),
        _ => Ok(response),
    };
    ServerExchange { chain, response }
}

fn build_tls_config(credential: &GridCredential) -> Result<ClientConfig, rustls::Error> {
    let provider = Arc::new(woad_grid_certificates::crypto_provider());
    let key = provider.key_provider.load_private_key(credential.key.clone_key())?;
    // The usual way to configure a client certificate rejects proxies.
    let resolver = SingleCertAndKey::from(CertifiedKey::new(credential.chain.clone(), key));
    let config = ClientConfig::builder_with_provider(Arc::clone(&provider)).with_safe_default_protocol_versions()?;
    let config = config.dangerous().with_custom_certificate_verifier(Arc::new(SignatureOnlyVerifier(provider)));
    Ok(config.with_client_cert_resolver(Arc::new(resolver)))
}

/// Verifies only that the server holds the key of its certificate. The caller validates the certificate itself.
#[derive(Debug)]
struct SignatureOnlyVerifier(Arc<CryptoProvider>);

impl ServerCertVerifier for SignatureOnlyVerifier {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn unresponsive_address_is_skipped() {
        let [silent, responsive] = [0, 1].map(|_| TcpListener::bind("127.0.0.1:0").unwrap());
        let [first, second] = [&silent, &responsive].map(|listener| listener.local_addr().unwrap());
        let server_thread = std::thread::spawn(move || {
            let mut stream = responsive.accept().unwrap().0;
            stream.write_all(b"x").unwrap();
            stream
        });
        let provider = Arc::new(woad_grid_certificates::crypto_provider());
        let config = ClientConfig::builder_with_provider(Arc::clone(&provider)).with_safe_default_protocol_versions();
        let config =
            config.unwrap().dangerous().with_custom_certificate_verifier(Arc::new(SignatureOnlyVerifier(provider)));
        let config = Arc::new(config.with_no_client_auth());
        let name = ServerName::try_from("voms.example").unwrap();
        let timeout = Duration::from_millis(200);
        let reached = connect_to_first_responsive([first, second], &name, &config, timeout).unwrap();
        assert_eq!(reached.sock.peer_addr().unwrap(), second);
        drop(server_thread.join());
        let message = connect_to_first_responsive([first], &name, &config, timeout).err().unwrap().to_string();
        assert_eq!(message, "the server accepts connections but does not respond");
    }

    #[test]
    fn server_address_is_parsed_with_or_without_port() {
        for (text, host, port) in [
            ("voms.lab.example", "voms.lab.example", 15000),
            ("voms.lab.example:15001", "voms.lab.example", 15001),
            ("::1", "::1", 15000),
            ("[::1]:15001", "::1", 15001),
            ("127.0.0.1:1", "127.0.0.1", 1),
        ] {
            let server = ServerAddress { host: host.to_owned(), port };
            assert_eq!((text.parse(), server.to_string().parse()), (Ok(server.clone()), Ok(server)));
        }
        for invalid in ["", "a:b", "a:70000", "https://a", "[::1]x", "a b"] {
            assert!(invalid.parse::<ServerAddress>().is_err(), "{invalid}");
        }
    }
}
