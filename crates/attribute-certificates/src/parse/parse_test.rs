use proptest::prelude::*;

use super::*;
use crate::{AttributeCertificateContent, AttributeCertificateSigner, SerialNumber, X500Name};

const SHORT: &[u8] = include_bytes!("../../testdata/cserver_groups_short.der");
const LONG: &[u8] = include_bytes!("../../testdata/cserver_role_long.der");
const NEW_FORMAT: &[u8] = include_bytes!("../../testdata/cserver_newformat.der");
const GENERIC: &[u8] = include_bytes!("../../testdata/java_ga.der");
const TARGETS: &[u8] = include_bytes!("../../testdata/java_ga_targets.der");

#[test]
fn certificates_of_other_servers_are_parsed() {
    let parsed = AttributeCertificate::from_der(TARGETS).unwrap();
    assert_eq!(X500Name::from_der(parsed.holder).unwrap().to_openssl(), "/C=IT/O=Test Grid/CN=Alice Example");
    assert_eq!(
        (parsed.holder_serial, parsed.not_before, parsed.not_after),
        (&[0x20, 0x01][..], 1_795_310_274, 2_268_350_274)
    );
    assert_eq!(X500Name::from_der(parsed.issuer).unwrap().to_openssl(), "/C=IT/O=Test Grid/CN=voms.test.example");
    assert_eq!(parsed.vo_and_host(), Some(("test.vo", "voms.test.example")));
    assert_eq!(
        parsed.fqans,
        [
            "/test.vo/production/Role=production/Capability=NULL",
            "/test.vo/Role=NULL/Capability=NULL",
            "/test.vo/analysis/Role=NULL/Capability=NULL"
        ]
    );
    let nickname = GenericAttribute { name: "nickname".into(), value: "alice".into(), qualifier: "test.vo".into() };
    assert_eq!(parsed.attributes, [nickname]);
    assert_eq!(parsed.targets, ["se01.test.example", "se02.test.example"]);
    let critical: Vec<String> =
        parsed.extensions.iter().filter(|extension| extension.critical).map(CertificateExtension::oid).collect();
    assert_eq!(critical, ["2.5.29.55"]);
    let rfc = AttributeCertificate::from_der(NEW_FORMAT).unwrap();
    assert_eq!(X500Name::from_der(rfc.holder).unwrap().to_openssl(), "/C=IT/O=Test Grid/CN=Test Grid CA");
}

/// RSA PKCS #1 v1.5 signatures are deterministic, so even the signature must match.
#[test]
fn certificates_of_other_servers_are_reproduced_byte_for_byte() {
    let chain = include_bytes!("../../../../tests/voms/pki/host.cert.pem");
    let key = include_bytes!("../../../../tests/voms/pki/host.key.pem");
    let signer = AttributeCertificateSigner::new(chain, key).unwrap();
    for der in [SHORT, LONG, GENERIC, TARGETS] {
        let parsed = AttributeCertificate::from_der(der).unwrap();
        let to_strings = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect::<Vec<_>>();
        let issued = signer.issue(&AttributeCertificateContent {
            holder: parsed.holder,
            holder_serial: parsed.holder_serial,
            policy_authority: parsed.policy_authority,
            fqans: &to_strings(&parsed.fqans),
            attributes: &parsed.attributes,
            targets: &to_strings(&parsed.targets),
            serial: SerialNumber(parsed.serial.try_into().unwrap()),
            not_before: parsed.not_before,
            not_after: parsed.not_after,
        });
        let issued = issued.unwrap();
        assert!(issued.der == der, "{:?}", AttributeCertificate::from_der(&issued.der));
        assert_eq!(issued.not_after, parsed.not_after);
    }
}

#[test]
fn truncated_or_padded_certificate_is_rejected() {
    for end in 0..TARGETS.len() {
        assert_eq!(AttributeCertificate::from_der(&TARGETS[..end]).err(), Some(DerError), "{end}");
    }
    assert_eq!(AttributeCertificate::from_der(&[TARGETS, &[0]].concat()).err(), Some(DerError));
}

proptest! {
    #[test]
    fn corrupted_input_never_panics_the_parser(index in 0..TARGETS.len(), byte: u8) {
        let mut changed = TARGETS.to_vec();
        changed[index] = byte;
        let _ = AttributeCertificate::from_der(&changed);
    }
}
