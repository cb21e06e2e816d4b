//! Recognises IP addresses that may belong to the operator's own network, based on the IANA special-purpose address
//! registries.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// The kinds of IP address that are not on the public internet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Place {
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

const V4: [([u8; 4], u32, Place); 17] = [
    ([0, 0, 0, 0], 8, Place::Loopback),
    ([10, 0, 0, 0], 8, Place::Private),
    ([100, 64, 0, 0], 10, Place::Shared),
    ([127, 0, 0, 0], 8, Place::Loopback),
    // Azure's service address, which lies within a public range.
    ([168, 63, 129, 16], 32, Place::Metadata),
    ([169, 254, 0, 0], 16, Place::LinkLocal),
    ([172, 16, 0, 0], 12, Place::Private),
    ([192, 0, 0, 0], 24, Place::Reserved),
    ([192, 0, 2, 0], 24, Place::Documentation),
    ([192, 88, 99, 0], 24, Place::Reserved),
    ([192, 168, 0, 0], 16, Place::Private),
    ([198, 18, 0, 0], 15, Place::Private),
    ([198, 51, 100, 0], 24, Place::Documentation),
    ([203, 0, 113, 0], 24, Place::Documentation),
    ([224, 0, 0, 0], 4, Place::Multicast),
    ([240, 0, 0, 0], 4, Place::Reserved),
    ([255, 255, 255, 255], 32, Place::Reserved),
];

const V6: [(Ipv6Addr, u32, Place); 8] = [
    (Ipv6Addr::LOCALHOST, 128, Place::Loopback),
    (Ipv6Addr::UNSPECIFIED, 128, Place::Loopback),
    (Ipv6Addr::new(0xfc00, 0, 0, 0, 0, 0, 0, 0), 7, Place::Private),
    (Ipv6Addr::new(0xfe80, 0, 0, 0, 0, 0, 0, 0), 10, Place::LinkLocal),
    (Ipv6Addr::new(0xff00, 0, 0, 0, 0, 0, 0, 0), 8, Place::Multicast),
    // IETF protocol assignments, including tunnels.
    (Ipv6Addr::new(0x2001, 0, 0, 0, 0, 0, 0, 0), 23, Place::Reserved),
    (Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 0), 32, Place::Documentation),
    (Ipv6Addr::new(0x3fff, 0, 0, 0, 0, 0, 0, 0), 20, Place::Documentation),
];

/// Returns the kind of a special-purpose address, or `None` for an ordinary public address. An IPv4 address embedded in
/// an IPv6 address is classified as that IPv4 address.
#[must_use]
pub fn place(address: IpAddr) -> Option<Place> {
    match address {
        IpAddr::V4(address) => of_v4(address),
        IpAddr::V6(address) => of_v6(address),
    }
}

fn of_v4(address: Ipv4Addr) -> Option<Place> {
    let within = |network: [u8; 4], prefix: u32| {
        let mask = u32::MAX.checked_shl(32 - prefix).unwrap_or(0);
        address.to_bits() & mask == u32::from_be_bytes(network) & mask
    };
    V4.into_iter().find(|(network, prefix, _)| within(*network, *prefix)).map(|(.., place)| place)
}

fn of_v6(address: Ipv6Addr) -> Option<Place> {
    if let Some(inner) = embedded(address) {
        return of_v4(inner);
    }
    let within = |network: Ipv6Addr, prefix: u32| {
        let mask = u128::MAX.checked_shl(128 - prefix).unwrap_or(0);
        address.to_bits() & mask == network.to_bits() & mask
    };
    let known = V6.into_iter().find(|(network, prefix, _)| within(*network, *prefix)).map(|(.., place)| place);
    // All public IPv6 addresses are in 2000::/3.
    known.or_else(|| (address.to_bits() >> 125 != 1).then_some(Place::Reserved))
}

/// Returns the IPv4 address that packets to an IPv6 address end up at: for IPv4-mapped, NAT64 (RFC 6052) and 6to4
/// (RFC 3056) addresses.
fn embedded(address: Ipv6Addr) -> Option<Ipv4Addr> {
    let last = |high: u16, low: u16| {
        let ([a, b], [c, d]) = (high.to_be_bytes(), low.to_be_bytes());
        Some(Ipv4Addr::new(a, b, c, d))
    };
    match address.segments() {
        [0, 0, 0, 0, 0, 0xffff, high, low] | [0x64, 0xff9b, 0, 0, 0, 0, high, low] | [0x2002, high, low, ..] => {
            last(high, low)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This only classifies the addresses. Nothing is sent to any of them.
    #[test]
    fn each_address_is_known_for_what_it_is() {
        for (address, expected) in [
            ("0.0.0.0", Some(Place::Loopback)),
            ("10.0.0.1", Some(Place::Private)),
            ("100.64.0.1", Some(Place::Shared)),
            ("100.100.100.200", Some(Place::Shared)),
            ("127.0.0.1", Some(Place::Loopback)),
            ("127.255.255.254", Some(Place::Loopback)),
            ("168.63.129.16", Some(Place::Metadata)),
            ("169.254.169.254", Some(Place::LinkLocal)),
            ("172.15.255.255", None),
            ("172.16.0.1", Some(Place::Private)),
            ("172.31.255.255", Some(Place::Private)),
            ("172.32.0.0", None),
            ("192.0.0.192", Some(Place::Reserved)),
            ("192.0.2.1", Some(Place::Documentation)),
            ("192.168.1.1", Some(Place::Private)),
            ("198.19.0.1", Some(Place::Private)),
            ("198.51.100.1", Some(Place::Documentation)),
            ("203.0.113.1", Some(Place::Documentation)),
            ("224.0.0.251", Some(Place::Multicast)),
            ("240.0.0.1", Some(Place::Reserved)),
            ("255.255.255.255", Some(Place::Reserved)),
            ("188.184.9.234", None),
            ("8.8.8.8", None),
            ("::", Some(Place::Loopback)),
            ("::1", Some(Place::Loopback)),
            ("::7f00:1", Some(Place::Reserved)),
            ("::ffff:127.0.0.1", Some(Place::Loopback)),
            ("::ffff:10.0.0.1", Some(Place::Private)),
            ("::ffff:8.8.8.8", None),
            ("64:ff9b::a00:1", Some(Place::Private)),
            ("64:ff9b::169.254.169.254", Some(Place::LinkLocal)),
            ("64:ff9b::808:808", None),
            ("64:ff9b:1::808:808", Some(Place::Reserved)),
            ("2002:a00:1::1", Some(Place::Private)),
            ("2001:0:1::1", Some(Place::Reserved)),
            ("2001:db8::1", Some(Place::Documentation)),
            ("3fff::1", Some(Place::Documentation)),
            ("fc00::1", Some(Place::Private)),
            ("fd00:ec2::254", Some(Place::Private)),
            ("fe80::1", Some(Place::LinkLocal)),
            ("fec0::1", Some(Place::Reserved)),
            ("ff02::fb", Some(Place::Multicast)),
            ("5f00::1", Some(Place::Reserved)),
            ("100::1", Some(Place::Reserved)),
            ("2001:1458:d00:3b::100:2", None),
            ("2606:4700::1111", None),
        ] {
            assert_eq!(place(address.parse().unwrap()), expected, "{address}");
        }
    }
}
