//! Fuzzes the chains of certificates and proxy certificates that grid clients present.

use std::fs;
use std::sync::LazyLock;
use std::time::Duration;

use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{ExpiredCrlPolicy, MAX_PROXIES, TrustedCas};

use crate::Target;

const CA_CERTIFICATE: &[u8] = include_bytes!("../../../voms/pki/ca.cert.pem");
/// All certificates that the CA has issued.
const ISSUED_CERTIFICATES: [&[u8]; 4] = [
    include_bytes!("../../../voms/pki/user.cert.pem"),
    include_bytes!("../../../voms/pki/user2.cert.pem"),
    include_bytes!("../../../voms/pki/host.cert.pem"),
    include_bytes!("../../../voms/pki/hostec.cert.pem"),
];
const PROXIES: [&[u8]; 4] = [
    include_bytes!("../../../voms/proxies/proxy_rfc_2levels.pem"),
    include_bytes!("../../../voms/proxies/proxy_rfc_pathlen0_violated.pem"),
    include_bytes!("../../../voms/proxies/proxy_draft_gt3.pem"),
    include_bytes!("../../../voms/proxies/vomsproxy_cserver.pem"),
];
/// A time in 2027.
const NOW: UnixTime = UnixTime::since_unix_epoch(Duration::from_hours(500_000));

static TRUSTED_CAS: LazyLock<TrustedCas> = LazyLock::new(|| {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("ca.0"), CA_CERTIFICATE).unwrap();
    TrustedCas::load(dir.path(), ExpiredCrlPolicy::Reject, NOW).unwrap()
});

pub(super) const TARGET: Target = Target {
    name: "certificate_chain",
    run: target,
    seeds: || PROXIES.into_iter().chain(ISSUED_CERTIFICATES).map(|pem| parse_pem_certificates(pem).concat()).collect(),
    dictionary: &["\u{6}\u{8}+\u{6}\u{1}\u{5}\u{5}\u{7}\u{1}\u{e}", "\u{6}\u{3}U\u{1d}\u{13}", "0\u{0}"],
    rounds: 3000,
};

fn parse_pem_certificates(pem: &[u8]) -> Vec<Vec<u8>> {
    CertificateDer::pem_slice_iter(pem).map(|certificate| certificate.unwrap().to_vec()).collect()
}

/// Splits arbitrary bytes into consecutive certificates. Checks that an accepted chain has a subject for which the CA
/// issued a certificate.
pub fn target(data: &[u8]) {
    let mut chain = Vec::new();
    let mut rest = data;
    while !rest.is_empty() {
        let length = match rest {
            [0x30, 0x82, high, low, ..] => 4 + usize::from(u16::from_be_bytes([*high, *low])),
            _ => rest.len(),
        };
        let (certificate, remainder) = rest.split_at(length.min(rest.len()));
        chain.push(CertificateDer::from(certificate));
        rest = remainder;
    }
    let Ok(identity) = TRUSTED_CAS.validate_client(&chain, NOW) else { return };
    let subject = identity.subject.der();
    let is_issued = ISSUED_CERTIFICATES
        .iter()
        .any(|pem| parse_pem_certificates(pem)[0].windows(subject.len()).any(|part| part == subject));
    assert!(is_issued, "accepted a subject that was never issued: {}", identity.subject);
    assert!(
        identity.proxy_count <= MAX_PROXIES
            && identity.chain_not_after <= identity.not_after
            && identity.chain_not_after >= NOW
    );
}
