//! Tests proxies created by real grid clients against the CA that issued their owner's certificate.

use std::path::Path;

use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;
use woad_grid_certificates::{CertificateValidationError, ExpiredCrlPolicy, TrustedCas, ValidatedChain};

use crate::ca_dir::NOW;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/voms");

/// Reads the certificates from a file in `tests/voms`.
pub fn certificates(file: &str) -> Vec<CertificateDer<'static>> {
    CertificateDer::pem_file_iter(format!("{DATA}/{file}")).unwrap().collect::<Result<_, _>>().unwrap()
}

fn validate_file(file: &str) -> Result<ValidatedChain, CertificateValidationError> {
    let cas = TrustedCas::load(Path::new(&format!("{DATA}/pki/certificates")), ExpiredCrlPolicy::Reject, NOW).unwrap();
    cas.validate_client(&certificates(file), NOW)
}

#[test]
fn proxies_of_rfc_3820_lead_to_their_owner() {
    for (file, proxies, limited, attribute_certificates) in [
        ("pki/user.cert.pem", 0, false, 0),
        ("proxies/proxy_rfc.pem", 1, false, 0),
        ("proxies/proxy_rfc_limited.pem", 1, true, 0),
        ("proxies/proxy_rfc_2levels.pem", 2, false, 0),
        ("proxies/proxy_rfc_pathlen0.pem", 1, false, 0),
        ("proxies/vomsproxy_cserver.pem", 1, false, 1),
    ] {
        let alice = validate_file(file).unwrap_or_else(|error| panic!("{file}: {error}"));
        assert_eq!(alice.subject.to_string(), "/C=IT/O=Test Grid/CN=Alice Example", "{file}");
        assert_eq!(alice.issuer.to_string(), "/C=IT/O=Test Grid/CN=Test Grid CA", "{file}");
        assert_eq!(alice.serial, [0x20, 0x01], "{file}");
        assert_eq!((alice.proxy_count, alice.limited), (proxies, limited), "{file}");
        assert_eq!(alice.attribute_certificates.len(), attribute_certificates, "{file}");
        // The certificate expires in 2046 and the proxies expire in 2041.
        assert_eq!(alice.chain_not_after.as_secs() < 2_300_000_000, proxies > 0, "{file}");
    }
}

#[test]
fn other_proxies_are_rejected_with_a_reason() {
    for (file, message) in [
        ("proxies/proxy_rfc_pathlen0_violated.pem", "there are more proxies below it than it allows"),
        ("proxies/proxy_draft_gt3.pem", "it is a legacy proxy: create an RFC 3820 proxy (voms-proxy-init -rfc)"),
        ("proxies/proxy_legacy_gt2.pem", "it is a legacy proxy: create an RFC 3820 proxy (voms-proxy-init -rfc)"),
    ] {
        let error = validate_file(file).unwrap_err();
        assert_eq!(error.reason(), "proxy", "{file}");
        assert!(error.to_string().ends_with(message), "{file}: {error}");
    }
}
