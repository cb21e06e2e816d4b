//! Fuzzes the parsers of peer addresses, peer identities and cluster IDs.

use raft_store::trust::address::PeerAddress;
use raft_store::trust::cluster_id::ClusterId;
use raft_store::trust::peer_identity::PeerIdentity;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "addresses",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "node-1.example.org:7000",
            "10.0.0.7:7000",
            "[2001:db8::1]:7000",
            "woad://0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a/3",
            "0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a",
        ])
    },
    dictionary: &["woad://", ":7000", "[::1]", "[::ffff:10.0.0.1%eth0]", "0x7f.1", "/0", "/+1", "xn--", ".", "-"],
    rounds: 20_000,
};

/// Checks that a value parsed from arbitrary text has one canonical form, which parses to the same value.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    if let Ok(address) = text.parse::<PeerAddress>() {
        assert_eq!(address.to_string().parse().as_ref(), Ok(&address), "{address}");
        assert!(address.port() != 0 && !address.to_string().contains([' ', '/', '@', '%']), "{address}");
    }
    if let Ok(identity) = text.parse::<PeerIdentity>() {
        assert_eq!(identity.to_string(), text, "a peer identity must have exactly one text form");
    }
    if let Ok(id) = text.parse::<ClusterId>() {
        assert_eq!(id.to_string(), text, "a cluster ID must have exactly one text form");
    }
}
