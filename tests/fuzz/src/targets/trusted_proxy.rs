//! Fuzzes the networks of trusted proxies.

use std::net::IpAddr;

use woad::config::TrustedProxy;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "trusted_proxy",
    run: target,
    seeds: || crate::text_seeds(&["10.0.0.0/24\n10.0.0.200", "10.0.0.7\n::ffff:10.0.0.7", "2001:db8::/32\n2001:db8:1::1", "0.0.0.0/0\n203.0.113.9", "::/0\n::1"]),
    dictionary: &["/", "/32", "/0", "/128", "::", "::ffff:", ".0", "\n", "255", "+", "-1"],
    rounds: 20_000,
};

/// Returns the bits of an address: 32 for IPv4, 128 for IPv6.
fn to_bits(address: IpAddr) -> Vec<u8> {
    let bytes = match address {
        IpAddr::V4(address) => address.octets().to_vec(),
        IpAddr::V6(address) => address.octets().to_vec(),
    };
    bytes.iter().flat_map(|byte| (0..8).rev().map(move |bit| byte >> bit & 1)).collect()
}

/// The input is two lines: a network and an address. Checks the match against a bit-by-bit comparison of the prefix.
pub fn target(data: &[u8]) {
    let Some((network, address)) = crate::as_utf8(data).and_then(|text| text.split_once('\n')) else { return };
    let Ok(parsed) = network.parse::<TrustedProxy>() else { return };
    assert_eq!(parsed.to_string().parse().as_ref(), Ok(&parsed), "{network}");
    let Ok(address) = address.parse::<IpAddr>() else { return };
    let (base, length) = network.split_once('/').map_or((network, None), |(base, length)| (base, length.parse::<usize>().ok()));
    let base: IpAddr = base.parse().expect("a network has an address");
    // An IPv4 address counts as IPv4 however it is written.
    let dropped_bits = to_bits(base).len() - to_bits(base.to_canonical()).len();
    let network_bits = to_bits(base.to_canonical());
let address_bits = to_bits(address.to_canonical());
    let length = length.map_or(network_bits.len(), |length| length - dropped_bits);
    let is_inside = network_bits.len() == address_bits.len() && network_bits[..length] == address_bits[..length];
    assert_eq!(parsed.contains(address), is_inside, "{address} in {network}");
}
