//! Fuzzes user certificates in PEM format.

use base64::Engine;
use woad_identity::users::user::{CertificateIdentity, DistinguishedName};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "user_certificate",
    run: target,
    seeds: || {
        vec![
            include_bytes!("../../fixtures/user.pem").to_vec(),
            include_bytes!("../../fixtures/node.der").to_vec(),
            sample_certificate_der(),
        ]
    },
    dictionary: &["-----BEGIN CERTIFICATE-----\n", "-----END CERTIFICATE-----", "\n", "\u{6}\u{3}U\u{4}\u{3}"],
    rounds: 6000,
};

fn sample_certificate_der() -> Vec<u8> {
    let pem = include_str!("../../fixtures/user.pem");
    let body: String = pem.lines().filter(|line| !line.starts_with("--")).collect();
    base64::prelude::BASE64_STANDARD.decode(body).unwrap_or_default()
}

fn check_pem(text: &str) {
    let Ok(identity) = CertificateIdentity::from_pem(text) else { return };
    for name in [&identity.subject, &identity.issuer] {
        // A name that an administrator reads here and types elsewhere must identify the same user.
        assert_eq!(
            DistinguishedName::parse(name.as_str()).as_ref(),
            Ok(name),
            "a displayed name must parse to the same name"
        );
    }
    let reparsed = CertificateIdentity::from_pem(&identity.pem);
    assert_eq!(reparsed.as_ref(), Ok(&identity));
}

/// Parses the input as PEM if it is text, and also as the bytes of a certificate wrapped in PEM.
pub fn target(data: &[u8]) {
    if let Some(text) = crate::as_utf8(data) {
        check_pem(text);
    }
    let body = base64::prelude::BASE64_STANDARD.encode(data);
    let lines: Vec<&str> =
        (0..body.len()).step_by(64).map(|offset| &body[offset..body.len().min(offset + 64)]).collect();
    check_pem(&format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", lines.join("\n")));
}
