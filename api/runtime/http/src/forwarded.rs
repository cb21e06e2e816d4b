//! Determines the client's IP address behind proxies, from the `Forwarded` (RFC 7239) or `X-Forwarded-For` entries that
//! trusted proxies added.
//!
//! Every proxy appends the address that it was called from. The list is therefore read from the end, and an entry is
//! used only if the proxy that wrote it is trusted. The search stops at an entry that cannot be parsed, and never skips
//! it.

use std::net::{IpAddr, SocketAddr};

use http::header::FORWARDED;
use http::{HeaderMap, HeaderName};
use woad_admission::IpNetwork;

use crate::certificates::{self, ClientCertChain};

const X_FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
/// Maximum number of chained proxies. More indicate a loop.
const MAX_HOPS: usize = 16;

/// The header that the proxies append to. Only this header is read, because the other one would come from the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ForwardedHeader {
    /// The conventional `X-Forwarded-For`: a comma-separated list of IP addresses.
    XForwardedFor,
    /// The standard `Forwarded` (RFC 7239).
    Forwarded,
}

/// The reverse proxies whose forwarding headers are trusted.
#[derive(Clone, Debug)]
pub struct TrustedProxies {
    networks: Box<[IpNetwork]>,
    header: ForwardedHeader,
    trust_certificates: bool,
}

impl TrustedProxies {
    /// Trusts this header when it comes from these networks.
    #[must_use]
    pub fn new(networks: impl Into<Box<[IpNetwork]>>, header: ForwardedHeader) -> Self {
        Self { networks: networks.into(), header, trust_certificates: false }
    }

    /// Also trusts the proxies to forward client certificates, if `trusted` is true.
    #[must_use]
    pub fn with_certificates(self, trusted: bool) -> Self {
        Self { trust_certificates: trusted, ..self }
    }

    /// Returns the forwarded client certificate, if `peer` is a proxy that is trusted to forward certificates.
    pub(crate) fn client_certificate(&self, peer: IpAddr, headers: &HeaderMap) -> Option<ClientCertChain> {
        (self.trust_certificates && self.is_trusted(peer)).then(|| certificates::parse_forwarded_chain(headers))
    }

    fn is_trusted(&self, ip: IpAddr) -> bool {
        self.networks.iter().any(|network| network.contains(ip))
    }

    /// Returns the client's IP address for a request from `peer`: the last address in the list that is not a trusted
    /// proxy.
    #[must_use]
    pub fn client_ip(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if !self.is_trusted(peer) {
            return peer;
        }
        let name = match self.header {
            ForwardedHeader::XForwardedFor => X_FORWARDED_FOR,
            ForwardedHeader::Forwarded => FORWARDED,
        };
        // A header that is not text is treated as having no valid address.
        let lines = headers.get_all(name).iter().rev().map(|line| line.to_str().unwrap_or_default());
        let entries = lines.flat_map(|line| line.rsplit(','));
        let mut client = peer;
        for entry in entries.take(MAX_HOPS) {
            let ip = match self.header {
                ForwardedHeader::XForwardedFor => parse_ip(entry),
                ForwardedHeader::Forwarded => parse_forwarded_for(entry),
            };
            let Some(ip) = ip else { return client };
            client = ip.to_canonical();
            if !self.is_trusted(client) {
                return client;
            }
        }
        client
    }
}

/// Parses the `for` parameter of one element. A comma within quotes splits the element into unparsable pieces, which is
/// safe.
fn parse_forwarded_for(element: &str) -> Option<IpAddr> {
    let mut values = element.split(';').filter_map(|pair| {
        let (name, value) = pair.split_once('=')?;
        name.trim().eq_ignore_ascii_case("for").then(|| value.trim())
    });
    let value = values.next().filter(|_| values.next().is_none())?;
    parse_ip(value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(value))
}

/// Parses an IP address with an optional port. Brackets around an IPv6 address are optional.
fn parse_ip(text: &str) -> Option<IpAddr> {
    let text = text.trim();
    let bracketed = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    let parse_without_port = || text.parse().ok();
    let parse_with_port = || text.parse::<SocketAddr>().ok().map(|ip| ip.ip());
    bracketed.map_or_else(
        || parse_without_port().or_else(parse_with_port),
        |bracketed| bracketed.parse().ok().filter(IpAddr::is_ipv6),
    )
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use proptest::prelude::*;

    use super::*;

    fn resolve_client_ip(header: ForwardedHeader, peer: &str, lines: &[(&'static str, &str)]) -> String {
        let networks: [IpNetwork; 2] = ["10.0.0.0/8".parse().unwrap(), "2001:db8:f::/48".parse().unwrap()];
        let mut headers = HeaderMap::new();
        for (name, value) in lines {
            headers.append(*name, HeaderValue::from_str(value).unwrap());
        }
        TrustedProxies::new(networks, header).client_ip(peer.parse().unwrap(), &headers).to_string()
    }

    #[test]
    fn forwarded_ip_is_used_only_from_a_trusted_proxy() {
        for (peer, lines, expected) in [
            ("192.0.2.1", &["203.0.113.9"][..], "192.0.2.1"),
            ("10.0.0.1", &[], "10.0.0.1"),
            ("10.0.0.1", &["203.0.113.9"], "203.0.113.9"),
            ("::ffff:10.0.0.1", &["203.0.113.9"], "203.0.113.9"),
            ("10.0.0.1", &["198.51.100.1, 203.0.113.9"], "203.0.113.9"),
            ("10.0.0.1", &["198.51.100.1, 203.0.113.9, 10.0.0.2"], "203.0.113.9"),
            ("10.0.0.1", &["198.51.100.1", "203.0.113.9", "10.0.0.2"], "203.0.113.9"),
            ("10.0.0.1", &["203.0.113.9:4711"], "203.0.113.9"),
            ("10.0.0.1", &["[2001:db8::9]:4711"], "2001:db8::9"),
            ("2001:db8:f::1", &["2001:db8::9"], "2001:db8::9"),
            // An entry that cannot be parsed is never skipped.
            ("10.0.0.1", &["a"], "10.0.0.1"),
            ("10.0.0.1", &["203.0.113.9, a"], "10.0.0.1"),
            ("10.0.0.1", &["203.0.113.9, a, 10.0.0.2"], "10.0.0.2"),
            ("10.0.0.1", &["203.0.113.9,"], "10.0.0.1"),
            ("10.0.0.1", &["203.0.113.9", ""], "10.0.0.1"),
            ("10.0.0.1", &["[203.0.113.9]"], "10.0.0.1"),
            ("10.0.0.1", &["10.0.0.3, 10.0.0.2"], "10.0.0.3"),
        ] {
            let lines: Vec<_> = lines.iter().map(|line| ("x-forwarded-for", *line)).collect();
            assert_eq!(resolve_client_ip(ForwardedHeader::XForwardedFor, peer, &lines), expected, "{peer} {lines:?}");
        }
    }

    #[test]
    fn forwarded_header_is_parsed_when_configured() {
        for (line, expected) in [
            ("for=203.0.113.9;proto=https", "203.0.113.9"),
            ("For=\"[2001:db8::9]:4711\"", "2001:db8::9"),
            ("for=198.51.100.1, by=10.0.0.2;for=203.0.113.9", "203.0.113.9"),
            ("for=203.0.113.9, for=_hidden", "10.0.0.1"),
            ("for=unknown", "10.0.0.1"),
            ("for=203.0.113.9;for=203.0.113.8", "10.0.0.1"),
            ("for=\"203.0.113.9, x\"", "10.0.0.1"),
            ("proto=https", "10.0.0.1"),
        ] {
            let both_headers = [("forwarded", line), ("x-forwarded-for", "192.0.2.77")];
            assert_eq!(resolve_client_ip(ForwardedHeader::Forwarded, "10.0.0.1", &both_headers), expected, "{line}");
        }
        let both_headers = [("forwarded", "for=203.0.113.9"), ("x-forwarded-for", "192.0.2.77")];
        assert_eq!(resolve_client_ip(ForwardedHeader::XForwardedFor, "10.0.0.1", &both_headers), "192.0.2.77");
    }

    proptest! {
        /// Whatever a client sends, the proxy's own entry comes last and wins.
        #[test]
        fn no_prefix_changes_the_client(prefix in "[ -~]{0,40}") {
            let line = format!("{prefix},203.0.113.9");
            prop_assert_eq!(resolve_client_ip(ForwardedHeader::XForwardedFor, "10.0.0.1", &[("x-forwarded-for", &line)]), "203.0.113.9");
        }
    }
}
