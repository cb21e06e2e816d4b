//! The PROXY protocol, versions 1 and 2: a TCP proxy reports the client's address at the start of the connection.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use proxy_header::{ParseConfig, Protocol, ProxyHeader};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio::time::timeout;
use woad_admission::{ConnectionSlot, IpNetwork};

use super::socket::AcceptedStream;
use crate::limits::{MAX_PROXY_HEADER_BYTES, PROXY_HEADER_TIMEOUT};

/// Minimum interval between log lines about invalid headers. The metrics count every occurrence.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
/// Number of bytes peeked at a time. Most headers are shorter, and are read in one step.
const PEEK_BYTES: usize = 256;
/// The opening bytes of versions 1 and 2.
const SIGNATURES: [&[u8]; 2] = [b"PROXY ", b"\r\n\r\n\0\r\nQUIT\n"];
/// Maximum length of a version 1 line in bytes.
const MAX_V1_LINE_BYTES: usize = 107;

/// An error that closes a trusted proxy's connection before its first request.
#[derive(Debug, thiserror::Error)]
pub enum ProxyHeaderError {
    /// The connection began with something else, or its header is invalid.
    #[error("the connection did not begin with a valid PROXY protocol header")]
    Malformed,
    /// The header is longer than [`MAX_PROXY_HEADER_BYTES`].
    #[error("the PROXY protocol header is longer than {MAX_PROXY_HEADER_BYTES} bytes")]
    TooLong,
    /// The header did not arrive within [`PROXY_HEADER_TIMEOUT`].
    #[error("the PROXY protocol header did not arrive within {} s", PROXY_HEADER_TIMEOUT.as_secs())]
    Timeout,
    /// The connection was closed in the middle of the header.
    #[error("the PROXY protocol header is truncated")]
    Truncated,
    /// The connection was closed before the first byte, as by health checks that only test whether the port is open.
    #[error("no PROXY protocol header was received")]
    Empty,
    /// An I/O error occurred.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// A parsed PROXY protocol header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ParsedProxyHeader {
    /// The client that the proxy connects for, or `None` for the proxy itself, as in a health check.
    pub client: Option<SocketAddr>,
    /// The header's length in bytes. The following bytes are the client's.
    pub length: usize,
}

/// Parses a header from the first bytes of a connection. Returns `None` if the header is still incomplete, in which
/// case all the bytes belong to it.
///
/// # Errors
/// [`ProxyHeaderError::Malformed`].
pub fn parse_proxy_header(bytes: &[u8]) -> Result<Option<ParsedProxyHeader>, ProxyHeaderError> {
    if !SIGNATURES.iter().any(|start| bytes.starts_with(start) || start.starts_with(bytes)) {
        return Err(ProxyHeaderError::Malformed);
    }
    // A version 1 header is one line, and must end where the line ends.
    let line =
        bytes.starts_with(b"P").then(|| bytes.iter().position(|byte| *byte == b'\n').map(|end| end + 1)).flatten();
    let config = ParseConfig { include_tlvs: false, ..ParseConfig::default() };
    match ProxyHeader::parse(bytes, config) {
        Ok((_, length)) if line.is_some_and(|line| line != length || line > MAX_V1_LINE_BYTES) => {
            Err(ProxyHeaderError::Malformed)
        }
        Ok((header, length)) => match header.proxied_address() {
            Some(address) if address.protocol != Protocol::Stream => Err(ProxyHeaderError::Malformed),
            address => Ok(Some(ParsedProxyHeader { client: address.map(|address| address.source), length })),
        },
        Err(proxy_header::Error::BufferTooShort) if line.is_none() => Ok(None),
        Err(_) => Err(ProxyHeaderError::Malformed),
    }
}

/// The proxies whose connections begin with a PROXY protocol header. Connections from other peers are not checked for
/// one.
pub struct ProxyProtocol {
    proxies: Box<[IpNetwork]>,
    last_logged: Mutex<Option<Instant>>,
}

impl ProxyProtocol {
    /// Expects a header from addresses in these networks.
    #[must_use]
    pub fn new(proxies: impl Into<Box<[IpNetwork]>>) -> Self {
        Self { proxies: proxies.into(), last_logged: Mutex::new(None) }
    }

    /// Reads the header of a new connection, if one is required. Returns the connection's slot, which from then on is
    /// attributed to the client, and the client's IP address if a proxy reported one. Returns `None` if the connection
    /// must be closed.
    pub(super) async fn admit(
        &self,
        accepted: &mut AcceptedStream,
        slot: ConnectionSlot,
    ) -> Option<(ConnectionSlot, Option<IpAddr>)> {
        let AcceptedStream::Tcp(stream, proxy) = accepted else { return Some((slot, None)) };
        if !self.proxies.iter().any(|network| network.contains(proxy.ip())) {
            return Some((slot, None));
        }
        let result = tokio::select! {
            () = slot.wait_for_eviction() => return None,
            result = timeout(PROXY_HEADER_TIMEOUT, read_header(stream)) => result.unwrap_or(Err(ProxyHeaderError::Timeout)),
        };
        match result {
            Ok(None) => Some((slot, None)),
            Ok(Some(client)) => {
                let client = client.ip().to_canonical();
                Some((slot.reassign_to_client(client).ok()?, Some(client)))
            }
            Err(ProxyHeaderError::Empty) => None,
            Err(error) => {
                slot.metrics().record_proxy_protocol_error();
                self.log_error(*proxy, &error);
                None
            }
        }
    }

    fn log_error(&self, proxy: SocketAddr, error: &ProxyHeaderError) {
        let mut last_logged = self.last_logged.lock();
        if last_logged.is_none_or(|last_logged| last_logged.elapsed() >= LOG_INTERVAL) {
            *last_logged = Some(Instant::now());
            tracing::warn!(
                %proxy,
                "closed a proxy's connection: {error}; configure the proxy to send the header (HAProxy: \
                 send-proxy-v2, nginx: proxy_protocol on), or unset https.proxy_protocol"
            );
        }
    }
}

/// Reads the header from a connection, without consuming any bytes after it.
async fn read_header(stream: &mut TcpStream) -> Result<Option<SocketAddr>, ProxyHeaderError> {
    let mut header = Vec::new();
    let mut buffer = [0; PEEK_BYTES];
    loop {
        let peeked = stream.peek(&mut buffer).await?;
        let before = header.len();
        header.extend_from_slice(buffer.get(..peeked).unwrap_or_default());
        let parsed = match (peeked, before) {
            (0, 0) => return Err(ProxyHeaderError::Empty),
            (0, _) => return Err(ProxyHeaderError::Truncated),
            _ => parse_proxy_header(&header)?,
        };
        let consumed = parsed.map_or(peeked, |parsed| parsed.length.saturating_sub(before));
        stream.read_exact(buffer.get_mut(..consumed).unwrap_or_default()).await?;
        match parsed {
            Some(parsed) => return Ok(parsed.client),
            None if header.len() >= MAX_PROXY_HEADER_BYTES => return Err(ProxyHeaderError::TooLong),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proxy_header::ProxiedAddress;

    use super::*;

    fn header(source: SocketAddr, version: u8) -> Vec<u8> {
        let destination = if source.is_ipv4() { "192.0.2.1:443" } else { "[2001:db8::1]:443" }.parse().unwrap();
        let header = ProxyHeader::with_address(ProxiedAddress::stream(source, destination));
        let mut bytes = Vec::new();
        if version == 1 { header.encode_v1(&mut bytes) } else { header.encode_v2(&mut bytes) }.unwrap();
        bytes
    }

    fn parse(bytes: &[u8]) -> Option<ParsedProxyHeader> {
        parse_proxy_header(bytes).unwrap()
    }

    #[test]
    fn a_health_check_is_from_the_proxy_itself() {
        let local = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";
        assert_eq!(parse(local), Some(ParsedProxyHeader { client: None, length: 16 }));
        assert_eq!(parse(b"PROXY UNKNOWN\r\nGET"), Some(ParsedProxyHeader { client: None, length: 15 }));
        assert_eq!(parse(b"PROXY UNKNOWN ::1 ::1 1 2\r\n"), Some(ParsedProxyHeader { client: None, length: 27 }));
    }

    #[test]
    fn other_bytes_are_rejected_immediately() {
        for bytes in [
            &b"\x16\x03\x01"[..],
            b"GET / HTTP/1.1\r\n",
            b"POST /token HTTP/1.1\r\n",
            b"PO",
            b"PROXY TCP4 192.0.2.1\r\n",
            b"PROXY UNKNOWN\n\r\n",
            b"PROXY TCP4 192.0.2.1 192.0.2.2 1 70000\r\n",
            b"PROXY TCP6 192.0.2.1 192.0.2.2 1 2\r\n",
            b"PROXY UDP4 192.0.2.1 192.0.2.2 1 2\r\n",
            b"\r\n\r\nGET / HTTP/1.1\r\n",
            // An unknown version, an unknown command, datagrams, and too few bytes for two addresses.
            b"\r\n\r\n\0\r\nQUIT\n\x31\x11\0\0",
            b"\r\n\r\n\0\r\nQUIT\n\x22\x11\0\0",
            b"\r\n\r\n\0\r\nQUIT\n\x21\x12\0\x0c\x7f\0\0\x01\x7f\0\0\x01\0\x01\0\x02",
            b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x04\x7f\0\0\x01\x16\x03\x01\x02\0\x01\0\x01",
        ] {
            assert!(matches!(parse_proxy_header(bytes), Err(ProxyHeaderError::Malformed)), "{}", bytes.escape_ascii());
        }
    }

    proptest! {
        #[test]
        fn a_header_is_read_whole_and_what_follows_is_left(
            ip in any::<IpAddr>(), port in any::<u16>(), version in 1u8..=2, rest in any::<Vec<u8>>(),
        ) {
            let source = SocketAddr::new(ip, port);
            let header = header(source, version);
            for cut in 0..header.len() {
                prop_assert_eq!(parse(&header[..cut]), None, "{} of {}", cut, header.len());
            }
            let all = [header.clone(), rest].concat();
            prop_assert_eq!(parse(&all), Some(ParsedProxyHeader { client: Some(source), length: header.len() }));
        }

        #[test]
        fn no_bytes_are_read_beyond_their_end(start in 0usize..3, rest in any::<Vec<u8>>()) {
            let starts = [&b""[..], b"PROXY TCP4 ", b"\r\n\r\n\0\r\nQUIT\n\x21"];
            let bytes = [starts[start], &rest].concat();
            if let Ok(Some(parsed)) = parse_proxy_header(&bytes) {
                prop_assert!(parsed.length <= bytes.len());
            }
        }
    }
}
