//! Source addresses, by which limits are applied (an IPv4 address or an IPv6 /64), and IP networks.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

use ipnet::IpNet;

/// The address block that one customer usually controls: an IPv4 address, or an IPv6 /64, within which new addresses
/// are free.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SourceAddress {
    /// A Unix socket, which has no address.
    Local,
    /// An IPv4 address.
    V4(Ipv4Addr),
    /// The upper 64 bits of an IPv6 address.
    V6(u64),
}

impl SourceAddress {
    /// Returns the block that an IP address belongs to. An IPv4 address seen through an IPv6 socket is treated as IPv4.
    #[must_use]
    pub fn from_ip(address: IpAddr) -> Self {
        match address.to_canonical() {
            IpAddr::V4(address) => Self::V4(address),
            IpAddr::V6(address) => Self::V6(u64::try_from(address.to_bits() >> 64).unwrap_or_default()),
        }
    }
}

impl fmt::Display for SourceAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Local => f.write_str("local"),
            Self::V4(address) => address.fmt(f),
            Self::V6(upper) => write!(f, "{}/64", Ipv6Addr::from_bits(u128::from(*upper) << 64)),
        }
    }
}

/// An IP address or a network in CIDR notation, such as `10.0.0.7` or `10.0.0.0/24`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IpNetwork(IpNet);

impl IpNetwork {
    /// Returns whether the address is in the network. An IPv4 address seen through an IPv6 socket is treated as IPv4.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.contains(&address.to_canonical())
    }
}

impl FromStr for IpNetwork {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let invalid = || format!("`{text}` is neither an IP address nor a network like 10.0.0.0/24");
        let (address, prefix) = text.split_once('/').map_or((text, None), |(address, prefix)| (address, Some(prefix)));
        let address: IpAddr = address.parse().map_err(|_| invalid())?;
        let bits = if address.is_ipv4() { 32 } else { 128 };
        let prefix: u8 = prefix.map_or(Ok(bits), str::parse).map_err(|_| invalid())?;
        // IPv4-mapped addresses are compared as IPv4, so a mapped network that stayed in IPv6 form would not contain
        // its own addresses.
        let canonical = address.to_canonical();
        let prefix = if canonical == address { prefix } else { prefix.checked_sub(96).ok_or_else(invalid)? };
        IpNet::new(canonical, prefix).map(Self).map_err(|_| invalid())
    }
}

impl fmt::Display for IpNetwork {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn source_is_an_ipv4_address_or_an_ipv6_64_prefix() {
        let parse_source = |text: &str| SourceAddress::from_ip(text.parse().unwrap());
        assert_eq!(parse_source("192.0.2.7"), parse_source("::ffff:192.0.2.7"));
        assert_ne!(parse_source("192.0.2.7"), parse_source("192.0.2.8"));
        assert_eq!(parse_source("2001:db8:1:2::1"), parse_source("2001:db8:1:2:ffff::9"));
        assert_ne!(parse_source("2001:db8:1:2::1"), parse_source("2001:db8:1:3::1"));
        assert_eq!(parse_source("2001:db8:1:2::1").to_string(), "2001:db8:1:2::/64");
    }

    #[test]
    fn network_contains_only_its_own_addresses() {
        for (network, address, is_inside) in [
            ("10.0.0.0/24", "10.0.0.200", true),
            ("10.0.0.0/24", "10.0.1.0", false),
            ("10.0.0.0/24", "::ffff:10.0.0.9", true),
            ("10.0.0.7", "10.0.0.7", true),
            ("10.0.0.7", "10.0.0.8", false),
            ("0.0.0.0/0", "203.0.113.9", true),
            ("0.0.0.0/0", "2001:db8::1", false),
            ("2001:db8::/32", "2001:db8:1::1", true),
            ("::/0", "2001:db8:1::1", true),
            ("::ffff:10.0.0.7", "10.0.0.7", true),
            ("::ffff:10.0.0.7", "::ffff:10.0.0.7", true),
            ("::ffff:10.0.0.0/120", "10.0.0.9", true),
            ("::ffff:10.0.0.0/120", "10.0.1.9", false),
        ] {
            let parsed: IpNetwork = network.parse().unwrap();
            assert_eq!(parsed.contains(address.parse().unwrap()), is_inside, "{network} {address}");
        }
        for invalid in ["", "10.0.0.0/33", "10.0.0/24", "10.0.0.0/-1", "::/129", "::ffff:10.0.0.0/95", "example.org"] {
            assert!(invalid.parse::<IpNetwork>().is_err(), "{invalid}");
        }
    }
}
