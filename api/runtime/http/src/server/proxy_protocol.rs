//! The PROXY protocol, versions 1 and 2: a proxy that only passes bytes on says first whom it connects for.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use proxy_header::{ParseConfig, Protocol, ProxyHeader};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio::time::timeout;
use woad_admission::{Network, Place};

use super::socket::Accepted;
use crate::limits::{MAX_PROXY_HEADER_BYTES, PROXY_HEADER_TIMEOUT};

/// How often a bad header is told of at most. All are counted.
const TOLD_EVERY: Duration = Duration::from_secs(10);
/// Most headers have less, and are read at once.
const AHEAD: usize = 256;
/// How versions 1 and 2 begin.
const STARTS: [&[u8]; 2] = [b"PROXY ", b"\r\n\r\n\0\r\nQUIT\n"];
/// Bytes of the longest line that version 1 allows.
const MAX_LINE: usize = 107;

/// Why a connection from a trusted proxy is closed before anything was asked.
#[derive(Debug, thiserror::Error)]
pub enum ProxyHeaderFault {
    /// It began with something else, or its header breaks the rules.
    #[error("it did not begin with a valid header of the PROXY protocol")]
    Malformed,
    /// See [`MAX_PROXY_HEADER_BYTES`].
    #[error("its header has more than {MAX_PROXY_HEADER_BYTES} bytes")]
    TooLong,
    /// See [`PROXY_HEADER_TIMEOUT`].
    #[error("its header did not come within {} s", PROXY_HEADER_TIMEOUT.as_secs())]
    Slow,
    /// It ended within the header.
    #[error("it ended within the header")]
    Cut,
    /// It ended before the first byte, as those do that only ask whether somebody listens.
    #[error("it ended before the header")]
    Nothing,
    /// It broke.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// A header that has arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Announced {
    /// The client that the proxy connects for; `None`: the proxy itself, as in a health check.
    pub client: Option<SocketAddr>,
    /// Bytes of the header. What follows is the client's.
    pub length: usize,
}

/// Reads a header from the first bytes of a connection; `None`: they are too few, and all belong to the header.
///
/// # Errors
/// [`ProxyHeaderFault::Malformed`].
pub fn announced(bytes: &[u8]) -> Result<Option<Announced>, ProxyHeaderFault> {
    if !STARTS.iter().any(|start| bytes.starts_with(start) || start.starts_with(bytes)) {
        return Err(ProxyHeaderFault::Malformed);
    }
    // Version 1 is a line, and ends where that ends.
    let line =
        bytes.starts_with(b"P").then(|| bytes.iter().position(|byte| *byte == b'\n').map(|end| end + 1)).flatten();
    let config = ParseConfig { include_tlvs: false, ..ParseConfig::default() };
    match ProxyHeader::parse(bytes, config) {
        Ok((_, length)) if line.is_some_and(|line| line != length || line > MAX_LINE) => {
            Err(ProxyHeaderFault::Malformed)
        }
        Ok((header, length)) => match header.proxied_address() {
            Some(address) if address.protocol != Protocol::Stream => Err(ProxyHeaderFault::Malformed),
            address => Ok(Some(Announced { client: address.map(|address| address.source), length })),
        },
        Err(proxy_header::Error::BufferTooShort) if line.is_none() => Ok(None),
        Err(_) => Err(ProxyHeaderFault::Malformed),
    }
}

/// The proxies whose connections begin with that header. Nobody else's are looked at for one.
pub struct ProxyProtocol {
    proxies: Box<[Network]>,
    told: Mutex<Option<Instant>>,
}

impl ProxyProtocol {
    /// Expects a header from addresses in these networks.
    #[must_use]
    pub fn new(proxies: impl Into<Box<[Network]>>) -> Self {
        Self { proxies: proxies.into(), told: Mutex::new(None) }
    }

    /// Reads the header of a new connection, if it must have one. Answers the place of the connection, which is the client's
    /// from now on, and the client's address if a proxy named it. `None`: the connection is to be closed.
    pub(super) async fn admit(&self, accepted: &mut Accepted, place: Place) -> Option<(Place, Option<IpAddr>)> {
        let Accepted::Tcp(stream, proxy) = accepted else { return Some((place, None)) };
        if !self.proxies.iter().any(|network| network.contains(proxy.ip())) {
            return Some((place, None));
        }
        let read = tokio::select! {
            () = place.must_go() => return None,
            read = timeout(PROXY_HEADER_TIMEOUT, read(stream)) => read.unwrap_or(Err(ProxyHeaderFault::Slow)),
        };
        match read {
            Ok(None) => Some((place, None)),
            Ok(Some(client)) => {
                let client = client.ip().to_canonical();
                Some((place.vouched_for(client).ok()?, Some(client)))
            }
            Err(ProxyHeaderFault::Nothing) => None,
            Err(fault) => {
                place.metrics().unannounced();
                self.tell(*proxy, &fault);
                None
            }
        }
    }

    fn tell(&self, proxy: SocketAddr, fault: &ProxyHeaderFault) {
        let mut told = self.told.lock();
        if told.is_none_or(|told| told.elapsed() >= TOLD_EVERY) {
            *told = Some(Instant::now());
            tracing::warn!(
                %proxy,
                "a proxy's connection was closed: {fault}; let the proxy send it (HAProxy: send-proxy-v2, nginx: proxy_protocol \
                 on), or unset https.proxy_protocol"
            );
        }
    }
}

/// Takes the header, and not a byte more, from a connection.
async fn read(stream: &mut TcpStream) -> Result<Option<SocketAddr>, ProxyHeaderFault> {
    let (mut header, mut ahead) = (Vec::new(), [0; AHEAD]);
    loop {
        let seen = stream.peek(&mut ahead).await?;
        let before = header.len();
        header.extend_from_slice(ahead.get(..seen).unwrap_or_default());
        let found = match (seen, before) {
            (0, 0) => return Err(ProxyHeaderFault::Nothing),
            (0, _) => return Err(ProxyHeaderFault::Cut),
            _ => announced(&header)?,
        };
        let taken = found.map_or(seen, |found| found.length.saturating_sub(before));
        stream.read_exact(ahead.get_mut(..taken).unwrap_or_default()).await?;
        match found {
            Some(found) => return Ok(found.client),
            None if header.len() >= MAX_PROXY_HEADER_BYTES => return Err(ProxyHeaderFault::TooLong),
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

    fn read_all(bytes: &[u8]) -> Option<Announced> {
        announced(bytes).unwrap()
    }

    #[test]
    fn a_health_check_is_from_the_proxy_itself() {
        let local = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";
        assert_eq!(read_all(local), Some(Announced { client: None, length: 16 }));
        assert_eq!(read_all(b"PROXY UNKNOWN\r\nGET"), Some(Announced { client: None, length: 15 }));
        assert_eq!(read_all(b"PROXY UNKNOWN ::1 ::1 1 2\r\n"), Some(Announced { client: None, length: 27 }));
    }

    #[test]
    fn other_bytes_are_refused_as_soon_as_they_are_seen() {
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
            // Another version, an unknown command, datagrams, and fewer bytes than two addresses have.
            b"\r\n\r\n\0\r\nQUIT\n\x31\x11\0\0",
            b"\r\n\r\n\0\r\nQUIT\n\x22\x11\0\0",
            b"\r\n\r\n\0\r\nQUIT\n\x21\x12\0\x0c\x7f\0\0\x01\x7f\0\0\x01\0\x01\0\x02",
            b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x04\x7f\0\0\x01\x16\x03\x01\x02\0\x01\0\x01",
        ] {
            assert!(matches!(announced(bytes), Err(ProxyHeaderFault::Malformed)), "{}", bytes.escape_ascii());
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
                prop_assert_eq!(read_all(&header[..cut]), None, "{} of {}", cut, header.len());
            }
            let all = [header.clone(), rest].concat();
            prop_assert_eq!(read_all(&all), Some(Announced { client: Some(source), length: header.len() }));
        }

        #[test]
        fn no_bytes_are_read_beyond_their_end(start in 0usize..3, rest in any::<Vec<u8>>()) {
            let starts = [&b""[..], b"PROXY TCP4 ", b"\r\n\r\n\0\r\nQUIT\n\x21"];
            let bytes = [starts[start], &rest].concat();
            if let Ok(Some(found)) = announced(&bytes) {
                prop_assert!(found.length <= bytes.len());
            }
        }
    }
}
