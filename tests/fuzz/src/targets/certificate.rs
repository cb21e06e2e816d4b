//! Fuzzes node certificates and certificate signing requests.

use raft_store::fuzz::is_valid_csr;
use raft_store::trust::ca::{CaPin, ClusterCa};
use raft_store::trust::peer_identity::PeerIdentity;
use rustls_pki_types::CertificateDer;

use crate::Target;

const CERTIFICATE: &[u8] = include_bytes!("../../fixtures/node.der");
const REQUEST: &[u8] = include_bytes!("../../fixtures/node.csr");
const KEY: &[u8] = include_bytes!("../../fixtures/es256.p8");

pub(super) const TARGET: Target = Target {
    name: "certificate",
    run: target,
    seeds: || vec![CERTIFICATE.to_vec(), REQUEST.to_vec()],
    dictionary: &["woad://", "\u{6}\u{3}U\u{1d}\u{11}"],
    rounds: 4000,
};

/// Parses arbitrary bytes as a certificate and as a signing request. Checks that a request is accepted only if its key
/// signed it, and that no certificate forms a CA with a key that is not its own.
pub fn target(data: &[u8]) {
    let certificate = CertificateDer::from(data);
    if let Ok(identity) = PeerIdentity::from_certificate(&certificate) {
        assert_eq!(identity.to_string().parse(), Ok(identity));
    }
    let _ = CaPin::from_certificate(&certificate);
    assert!(
        ClusterCa::from_parts(certificate.into_owned(), KEY).is_err(),
        "a CA certificate must be rejected with the wrong key"
    );
    if is_valid_csr(data) {
        // The `certificationRequestInfo` element, after the outer three-byte header.
        let signed = &REQUEST[3..5 + usize::from(REQUEST[4])];
        let contains_signed_part = data.windows(signed.len()).any(|part| part == signed);
        assert!(contains_signed_part, "an accepted signing request must contain the signed bytes");
    }
}
