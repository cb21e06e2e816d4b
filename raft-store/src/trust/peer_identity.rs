//! The identity in a node's certificate: its cluster ID and node ID.

use std::fmt;
use std::str::FromStr;

use raft_store_core::NodeId;
use rustls_pki_types::CertificateDer;

use super::cluster_id::ClusterId;
use super::x509;

const SCHEME: &str = "woad://";

/// Identifies one node of one cluster. It is the URI `woad://<cluster-id>/<node-id>` in the subject alternative names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PeerIdentity {
    /// The cluster ID.
    pub cluster: ClusterId,
    /// The node ID, which is never 0.
    pub node: NodeId,
}

/// The certificate or text does not identify a cluster node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the certificate does not identify a cluster node")]
pub struct ParsePeerIdentityError;

impl PeerIdentity {
    /// Reads the identity from an end-entity certificate. This does not verify the certificate: only those that
    /// [`PeerTls`](super::PeerTls) has accepted are trusted.
    ///
    /// # Errors
    /// When the certificate has no URI, more than one, or one of another form.
    pub fn from_certificate(certificate: &CertificateDer<'_>) -> Result<Self, ParsePeerIdentityError> {
        let uris = x509::san_uris(certificate).ok_or(ParsePeerIdentityError)?;
        match uris.as_slice() {
            [uri] => uri.parse(),
            _ => Err(ParsePeerIdentityError),
        }
    }
}

impl FromStr for PeerIdentity {
    type Err = ParsePeerIdentityError;

    fn from_str(text: &str) -> Result<Self, ParsePeerIdentityError> {
        let (cluster, node) =
            text.strip_prefix(SCHEME).and_then(|rest| rest.split_once('/')).ok_or(ParsePeerIdentityError)?;
        let identity = Self {
            cluster: cluster.parse().map_err(|_| ParsePeerIdentityError)?,
            node: NodeId(node.parse().ok().filter(|node| *node != 0).ok_or(ParsePeerIdentityError)?),
        };
        // Only the canonical form is accepted: no sign and no leading zero.
        if identity.to_string() == text { Ok(identity) } else { Err(ParsePeerIdentityError) }
    }
}

impl fmt::Display for PeerIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{SCHEME}{}/{}", self.cluster, self.node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_canonical_form_parses() {
        let cluster = ClusterId::generate(&|bytes| bytes.fill(7));
        let identity = PeerIdentity { cluster, node: NodeId(12) };
        let text = identity.to_string();
        assert_eq!(text, format!("woad://{cluster}/12"));
        assert_eq!(text.parse(), Ok(identity));
        for wrong in [
            format!("woad://{cluster}/0"),
            format!("woad://{cluster}/012"),
            format!("woad://{cluster}/+12"),
            format!("woad://{cluster}/12/"),
            format!("woad://{cluster}/12?a"),
            format!("woad://{cluster}/"),
            format!("woad://{cluster}"),
            format!("woad://{cluster}/18446744073709551616"),
            format!("WOAD://{cluster}/12"),
            format!("spiffe://{cluster}/12"),
            "woad:///12".to_owned(),
            String::new(),
        ] {
            assert_eq!(wrong.parse::<PeerIdentity>(), Err(ParsePeerIdentityError), "{wrong}");
        }
    }
}
