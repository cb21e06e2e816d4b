//! Recognises IP addresses that may belong to the operator's own network, based on the IANA special-purpose address
//! registries.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// The kinds of IP address that are not on the public internet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SpecialAddressKind {
    /// This machine.
    #[error("this machine")]
    Loopback,
    /// An organisation's private network.
    #[error("a private network")]
    Private,
    /// A link-local address. Cloud providers also serve secrets there.
    #[error("the link-local network")]
    LinkLocal,
    /// The network between a provider and its customers.
    #[error("a provider's shared address space")]
    Shared,
    /// An address reserved for examples in documentation.
    #[error("documentation")]
    Documentation,
    /// A cloud provider's metadata service for virtual machines.
    #[error("a cloud metadata service")]
    Metadata,
    /// A multicast group.
    #[error("multicast")]
    Multicast,
    /// A reserved address that is not reachable.
    #[error("a reserved range")]
    Reserved,
}

const IPV4_RANGES: [([u8; 4], u32, SpecialAddressKind); 17] = [
    ([0, 0, 0, 0], 8, SpecialAddressKind::Loopback),
    ([10, 0, 0, 0], 8, SpecialAddressKind::Private),
    ([100, 64, 0, 0], 10, SpecialAddressKind::Shared),
    ([127, 0, 0, 0], 8, SpecialAddressKind::Loopback),
    // Azure's service address, which lies within a public range.
    ([168, 63, 129, 16], 32, SpecialAddressKind::Metadata),
    ([169, 254, 0, 0], 16, SpecialAddressKind::LinkLocal),
    ([172, 16, 0, 0], 12, SpecialAddressKind::Private),
    ([192, 0, 0, 0], 24, SpecialAddressKind::Reserved),
    ([192, 0, 2, 0], 24, SpecialAddressKind::Documentation),
    ([192, 88, 99, 0], 24, SpecialAddressKind::Reserved),
    ([192, 168, 0, 0], 16, SpecialAddressKind::Private),
    ([198, 18, 0, 0], 15, SpecialAddressKind::Private),
    ([198, 51, 100, 0], 24, SpecialAddressKind::Documentation),
    ([203, 0, 113, 0], 24, SpecialAddressKind::Documentation),
    ([224, 0, 0, 0], 4, SpecialAddressKind::Multicast),
    ([240, 0, 0, 0], 4, SpecialAddressKind::Reserved),
    ([255, 255, 255, 255], 32, SpecialAddressKind::Reserved),
];

const IPV6_RANGES: [(Ipv6Addr, u32, SpecialAddressKind); 8] = [
    (Ipv6Addr::LOCALHOST, 128, SpecialAddressKind::Loopback),
    (Ipv6Addr::UNSPECIFIED, 128, SpecialAddressKind::Loopback),
    (Ipv6Addr::new(0xfc00, 0, 0, 0, 0, 0, 0, 0), 7, SpecialAddressKind::Private),
    (Ipv6Addr::new(0xfe80, 0, 0, 0, 0, 0, 0, 0), 10, SpecialAddressKind::LinkLocal),
    (Ipv6Addr::new(0xff00, 0, 0, 0, 0, 0, 0, 0), 8, SpecialAddressKind::Multicast),
    // IETF protocol assignments, including tunnels.
    (Ipv6Addr::new(0x2001, 0, 0, 0, 0, 0, 0, 0), 23, SpecialAddressKind::Reserved),
    (Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 0), 32, SpecialAddressKind::Documentation),
    (Ipv6Addr::new(0x3fff, 0, 0, 0, 0, 0, 0, 0), 20, SpecialAddressKind::Documentation),
];

/// Returns the kind of a special-purpose address, or `None` for an ordinary public address. An IPv4 address embedded in
/// an IPv6 address is classified as that IPv4 address.
#[must_use]
pub fn classify_address(address: IpAddr) -> Option<SpecialAddressKind> {
    match address {
        IpAddr::V4(address) => classify_ipv4(address),
        IpAddr::V6(address) => classify_ipv6(address),
    }
}

fn classify_ipv4(address: Ipv4Addr) -> Option<SpecialAddressKind> {
    let is_within = |network: [u8; 4], prefix: u32| {
        let mask = u32::MAX.checked_shl(32 - prefix).unwrap_or(0);
        address.to_bits() & mask == u32::from_be_bytes(network) & mask
    };
    IPV4_RANGES.into_iter().find(|(network, prefix, _)| is_within(*network, *prefix)).map(|(.., kind)| kind)
}

fn classify_ipv6(address: Ipv6Addr) -> Option<SpecialAddressKind> {
    if let Some(inner) = embedded_ipv4(address) {
        return classify_ipv4(inner);
    }
    let is_within = |network: Ipv6Addr, prefix: u32| {
        let mask = u128::MAX.checked_shl(128 - prefix).unwrap_or(0);
        address.to_bits() & mask == network.to_bits() & mask
    };
    let range_kind =
        IPV6_RANGES.into_iter().find(|(network, prefix, _)| is_within(*network, *prefix)).map(|(.., kind)| kind);
    // All public IPv6 addresses are in 2000::/3.
    range_kind.or_else(|| (address.to_bits() >> 125 != 1).then_some(SpecialAddressKind::Reserved))
}

/// Returns the IPv4 address that packets to an IPv6 address end up at: for IPv4-mapped, NAT64 (RFC 6052) and 6to4
/// (RFC 3056) addresses.
fn embedded_ipv4(address: Ipv6Addr) -> Option<Ipv4Addr> {
    let from_segments = |high: u16, low: u16| {
        let [a, b] = high.to_be_bytes();
        let [c, d] = low.to_be_bytes();
        Some(Ipv4Addr::new(a, b, c, d))
    };
    match address.segments() {
        [0, 0, 0, 0, 0, 0xffff, high, low] | [0x64, 0xff9b, 0, 0, 0, 0, high, low] | [0x2002, high, low, ..] => {
            from_segments(high, low)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This only classifies the addresses. Nothing is sent to any of them.
    #[test]
    fn addresses_are_classified_correctly() {
        for (address, expected) in [
            ("0.0.0.0", Some(SpecialAddressKind::Loopback)),
            ("10.0.0.1", Some(SpecialAddressKind::Private)),
            ("100.64.0.1", Some(SpecialAddressKind::Shared)),
            ("100.100.100.200", Some(SpecialAddressKind::Shared)),
            ("127.0.0.1", Some(SpecialAddressKind::Loopback)),
            ("127.255.255.254", Some(SpecialAddressKind::Loopback)),
            ("168.63.129.16", Some(SpecialAddressKind::Metadata)),
            ("169.254.169.254", Some(SpecialAddressKind::LinkLocal)),
            ("172.15.255.255", None),
            ("172.16.0.1", Some(SpecialAddressKind::Private)),
            ("172.31.255.255", Some(SpecialAddressKind::Private)),
            ("172.32.0.0", None),
            ("192.0.0.192", Some(SpecialAddressKind::Reserved)),
            ("192.0.2.1", Some(SpecialAddressKind::Documentation)),
            ("192.168.1.1", Some(SpecialAddressKind::Private)),
            ("198.19.0.1", Some(SpecialAddressKind::Private)),
            ("198.51.100.1", Some(SpecialAddressKind::Documentation)),
            ("203.0.113.1", Some(SpecialAddressKind::Documentation)),
            ("224.0.0.251", Some(SpecialAddressKind::Multicast)),
            ("240.0.0.1", Some(SpecialAddressKind::Reserved)),
            ("255.255.255.255", Some(SpecialAddressKind::Reserved)),
            ("188.184.9.234", None),
            ("8.8.8.8", None),
            ("::", Some(SpecialAddressKind::Loopback)),
            ("::1", Some(SpecialAddressKind::Loopback)),
            ("::7f00:1", Some(SpecialAddressKind::Reserved)),
            ("::ffff:127.0.0.1", Some(SpecialAddressKind::Loopback)),
            ("::ffff:10.0.0.1", Some(SpecialAddressKind::Private)),
            ("::ffff:8.8.8.8", None),
            ("64:ff9b::a00:1", Some(SpecialAddressKind::Private)),
            ("64:ff9b::169.254.169.254", Some(SpecialAddressKind::LinkLocal)),
            ("64:ff9b::808:808", None),
            ("64:ff9b:1::808:808", Some(SpecialAddressKind::Reserved)),
            ("2002:a00:1::1", Some(SpecialAddressKind::Private)),
            ("2001:0:1::1", Some(SpecialAddressKind::Reserved)),
            ("2001:db8::1", Some(SpecialAddressKind::Documentation)),
            ("3fff::1", Some(SpecialAddressKind::Documentation)),
            ("fc00::1", Some(SpecialAddressKind::Private)),
            ("fd00:ec2::254", Some(SpecialAddressKind::Private)),
            ("fe80::1", Some(SpecialAddressKind::LinkLocal)),
            ("fec0::1", Some(SpecialAddressKind::Reserved)),
            ("ff02::fb", Some(SpecialAddressKind::Multicast)),
            ("5f00::1", Some(SpecialAddressKind::Reserved)),
            ("100::1", Some(SpecialAddressKind::Reserved)),
            ("2001:1458:d00:3b::100:2", None),
            ("2606:4700::1111", None),
        ] {
            assert_eq!(classify_address(address.parse().unwrap()), expected, "{address}");
        }
    }
}
