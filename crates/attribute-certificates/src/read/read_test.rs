use proptest::prelude::*;

use super::*;
use crate::{Content, Name, SerialNumber, Signer};

const SHORT: &[u8] = include_bytes!("../../testdata/cserver_groups_short.der");
const LONG: &[u8] = include_bytes!("../../testdata/cserver_role_long.der");
const NEW_FORMAT: &[u8] = include_bytes!("../../testdata/cserver_newformat.der");
const GENERIC: &[u8] = include_bytes!("../../testdata/java_ga.der");
const TARGETS: &[u8] = include_bytes!("../../testdata/java_ga_targets.der");

#[test]
fn certificates_of_other_servers_are_read() {
    let read = AttributeCertificate::read(TARGETS).unwrap();
    assert_eq!(Name::from_der(read.holder).unwrap().slash(), "/C=IT/O=Test Grid/CN=Alice Example");
    assert_eq!(
        (read.holder_serial, read.not_before, read.not_after),
        (&[0x20, 0x01][..], 1_795_310_274, 2_268_350_274)
    );
    assert_eq!(Name::from_der(read.issuer).unwrap().slash(), "/C=IT/O=Test Grid/CN=voms.test.example");
    assert_eq!(read.vo_and_host(), Some(("test.vo", "voms.test.example")));
    assert_eq!(
        read.fqans,
        [
            "/test.vo/production/Role=production/Capability=NULL",
            "/test.vo/Role=NULL/Capability=NULL",
            "/test.vo/analysis/Role=NULL/Capability=NULL"
        ]
    );
    let nickname = GenericAttribute { name: "nickname".into(), value: "alice".into(), qualifier: "test.vo".into() };
    assert_eq!(read.attributes, [nickname]);
    assert_eq!(read.targets, ["se01.test.example", "se02.test.example"]);
    let critical: Vec<String> = read.extensions.iter().filter(|one| one.critical).map(Extension::id).collect();
    assert_eq!(critical, ["2.5.29.55"]);
    let rfc = AttributeCertificate::read(NEW_FORMAT).unwrap();
    assert_eq!(Name::from_der(rfc.holder).unwrap().slash(), "/C=IT/O=Test Grid/CN=Test Grid CA");
}

/// RSA PKCS #1 v1.5 signatures are deterministic, so even the signature must match.
#[test]
fn certificates_of_other_servers_are_written_again_byte_for_byte() {
    let (chain, key) = (
        include_bytes!("../../../../tests/voms/pki/host.cert.pem"),
        include_bytes!("../../../../tests/voms/pki/host.key.pem"),
    );
    let signer = Signer::new(chain, key).unwrap();
    for der in [SHORT, LONG, GENERIC, TARGETS] {
        let read = AttributeCertificate::read(der).unwrap();
        let own = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect::<Vec<_>>();
        let issued = signer.issue(&Content {
            holder: read.holder,
            holder_serial: read.holder_serial,
            authority: read.authority,
            fqans: &own(&read.fqans),
            attributes: &read.attributes,
            targets: &own(&read.targets),
            serial: SerialNumber(read.serial.try_into().unwrap()),
            not_before: read.not_before,
            not_after: read.not_after,
        });
        let issued = issued.unwrap();
        assert!(issued.der == der, "{:?}", AttributeCertificate::read(&issued.der));
        assert_eq!(issued.not_after, read.not_after);
    }
}

#[test]
fn a_cut_or_longer_certificate_is_refused() {
    for end in 0..TARGETS.len() {
        assert_eq!(AttributeCertificate::read(&TARGETS[..end]).err(), Some(Malformed), "{end}");
    }
    assert_eq!(AttributeCertificate::read(&[TARGETS, &[0]].concat()).err(), Some(Malformed));
}

proptest! {
    #[test]
    fn no_bytes_break_the_reader(place in 0..TARGETS.len(), byte: u8) {
        let mut changed = TARGETS.to_vec();
        changed[place] = byte;
        let _ = AttributeCertificate::read(&changed);
    }
}
