//! Fuzzes certificate revocation lists.

use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, CertificateRevocationListDer};
use woad_grid_certificates::fuzz::parse_revocation_list;

use crate::Target;

const CA_CERTIFICATE: &[u8] = include_bytes!("../../../voms/pki/ca.cert.pem");
const CRL_PEM: &[u8] = include_bytes!("../../../voms/pki/crl-revokes-user2.pem");

pub(super) const TARGET: Target = Target {
    name: "revocation_list",
    run: target,
    seeds: || vec![crl_der()],
    dictionary: &["\u{6}\u{3}U\u{1d}\u{1c}", "\u{6}\u{3}U\u{1d}\u{1b}", "0\u{0}"],
    rounds: 10_000,
};

fn crl_der() -> Vec<u8> {
    CertificateRevocationListDer::from_pem_slice(CRL_PEM).unwrap().to_vec()
}

/// Checks that arbitrary bytes are accepted as the CA's revocation list only if the CA signed them.
pub fn target(data: &[u8]) {
    let ca_certificate = CertificateDer::from_pem_slice(CA_CERTIFICATE).unwrap();
    if let Some(count) = parse_revocation_list(&ca_certificate, data) {
        let crl = crl_der();
        // Everything except the trailing algorithm and signature.
        let signed = &crl[4..7 + usize::from(crl[6])];
        assert!(count == 1 && data.windows(signed.len()).any(|part| part == signed), "an unsigned list was accepted");
    }
}
