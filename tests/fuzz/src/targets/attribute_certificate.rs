//! Fuzzes the parsing and verification of VOMS attribute certificates, as sites perform them.

use woad_attribute_certificates::{AttributeCertificate, SiteContext, VomsLibrary, X500Name};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "attribute_certificate",
    run: target,
    seeds: || vec![SAMPLE.to_vec()],
    dictionary: &["\u{30}\u{0}", "\u{4}\u{1}a", "\u{5}\u{0}", "\u{1}\u{1}\u{1}", "/lab", "://", "\u{6}\u{3}U\u{1d}7"],
    rounds: 4000,
};

/// An attribute certificate from voms-api-java, with a generic attribute and targets.
const SAMPLE: &[u8] = include_bytes!("../../fixtures/attribute.der");
/// A certificate to which the attribute certificate was not issued.
const HOLDER_CERTIFICATE: &[u8] = include_bytes!("../../fixtures/node.der");

/// Checks that an attribute certificate parsed from arbitrary bytes can be displayed and verified, and that no modified
/// certificate passes verification.
pub fn target(data: &[u8]) {
    let Ok(certificate) = AttributeCertificate::from_der(data) else { return };
    for name in [certificate.holder, certificate.issuer] {
        if let Ok(name) = X500Name::from_der(name) {
            assert!(name.to_openssl().is_ascii(), "{name:?}");
            assert!(!name.to_rfc2253().contains(char::is_control), "{name:?}");
        }
    }
    let site = SiteContext {
        now_secs: certificate.not_before,
        holder: HOLDER_CERTIFICATE,
        lsc: Some("/CN=a\n/CN=b\n"),
        host: Some("a"),
    };
    for program in [VomsLibrary::Cpp, VomsLibrary::Java] {
        if let Ok(errors) = certificate.list_site_errors(program, &site) {
            assert!(!errors.is_empty(), "a certificate issued to another holder must be rejected");
        }
    }
}
