//! Tests revoked certificates.

use std::fs::File;

use woad_grid_certificates::{CaTrustStore, CrlStatus, ExpiredCrlPolicy};

use crate::ca_dir::{NOW, TestCaDir, certificates, seconds_after_now};
use crate::pki::{
    CertificateBuilder, CertificateHolder, Criticality, ca_extension, element, extension, name, root_ca, sequence,
    user_certificate,
};

const ISSUED: &str = "20270101000000Z";
const NEXT: &str = "20270201000000Z";

fn alice_and_bob(ca: &CertificateHolder) -> (CertificateHolder, CertificateHolder) {
    (ca.issue(user_certificate("/CN=Alice").serial(&[1])), ca.issue(user_certificate("/CN=Bob").serial(&[0, 0x80])))
}

#[test]
fn revocation_is_checked_only_for_cas_that_have_a_crl() {
    let first = root_ca("/CN=First");
    let second = root_ca("/CN=Second");
    let ca_dir = TestCaDir::new(&[&first, &second]);
    ca_dir.write("ca1.r0", &second.revocation_list(ISSUED, NEXT, &[vec![0, 0x80], vec![5]], &[]));
    let cas = ca_dir.load();
    let check = |holder: &CertificateHolder| {
        cas.validate_client(&certificates(&[holder]), NOW).map(drop).map_err(|error| error.to_string())
    };
    let (alice, bob) = alice_and_bob(&first);
    assert_eq!((check(&alice), check(&bob)), (Ok(()), Ok(())));
    let (alice, bob) = alice_and_bob(&second);
    assert_eq!((check(&alice), check(&bob)), (Ok(()), Err("the certificate was revoked by /CN=Second".to_owned())));
    let crl_statuses: Vec<_> = cas.reports().map(|report| report.revocation).collect();
    assert_eq!(
        crl_statuses,
        [CrlStatus::Missing, CrlStatus::Present { next_update: Some(seconds_after_now(1_440_000)) }]
    );
    let findings: Vec<_> = cas.findings().iter().map(ToString::to_string).collect();
    assert_eq!(findings, ["ca0: /CN=First has no revocation list: certificates that it has revoked are accepted"]);
}

#[test]
fn single_finding_reports_that_no_ca_has_a_crl() {
    let cas: Vec<_> = (0..5).map(|number| root_ca(&format!("/CN=CA {number}"))).collect();
    let ca_dir = TestCaDir::new(&cas.iter().collect::<Vec<_>>());
    let expected = "none of the 5 CAs has a revocation list: certificates that they have revoked are accepted; is fetch-crl running?";
    assert_eq!(ca_dir.load().findings().iter().map(|finding| finding.text.as_str()).collect::<Vec<_>>(), [expected]);
    ca_dir.write("ca0.r0", &cas[0].revocation_list(ISSUED, NEXT, &[], &[]));
    assert_eq!(ca_dir.load().findings().len(), 4);
}

#[test]
fn only_the_newest_crl_applies() {
    let ca = root_ca("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let ca_dir = TestCaDir::new(&[&ca]);
    // This list expires in two minutes and revokes Alice by mistake.
    ca_dir.write("ca0.r0", &ca.revocation_list(ISSUED, "20270115080200Z", &[vec![1]], &[]));
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    let check = |holder: &CertificateHolder, now| {
        let validation_result = trust.trusted_cas().validate_client(&certificates(&[holder]), now);
        validation_result.map_or_else(|error| error.reason(), |_| "in")
    };
    assert_eq!((check(&alice, NOW), check(&bob, NOW)), ("revoked", "in"));
    assert_eq!(
        (check(&alice, seconds_after_now(121)), check(&bob, seconds_after_now(121))),
        ("revoked", "revocation_list")
    );
    ca_dir.write("ca0.r0", &ca.revocation_list("20270115080100Z", NEXT, &[vec![0, 0x80]], &[]));
    assert!(trust.refresh(seconds_after_now(121)).unwrap().is_some());
    assert_eq!((check(&alice, seconds_after_now(121)), check(&bob, seconds_after_now(121))), ("in", "revoked"));
    // An older list next to it changes nothing.
    ca_dir.write("ca0.r1", &ca.revocation_list(ISSUED, NEXT, &[vec![1]], &[]));
    assert!(trust.refresh(seconds_after_now(121)).unwrap().is_some());
    assert_eq!((check(&alice, seconds_after_now(121)), check(&bob, seconds_after_now(121))), ("in", "revoked"));
}

#[test]
fn expired_crl_rejects_users_unless_configured_otherwise() {
    let ca = root_ca("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let ca_dir = TestCaDir::new(&[&ca]);
    ca_dir.write("ca0.r0", &ca.revocation_list(ISSUED, "20270110000000Z", &[vec![0, 0x80]], &[]));
    let expected = "the revocation list of /CN=CA cannot be used: it expired on 2027-01-10 00:00 UTC";
    assert_eq!(ca_dir.rejection_message(&[&alice]), expected);
    assert_eq!(
        ca_dir.findings(),
        ["ca0: the revocation list of /CN=CA expired on 2027-01-10 00:00 UTC; is fetch-crl running?"]
    );
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Use, NOW).unwrap();
    assert!(trust.trusted_cas().validate_client(&certificates(&[&alice]), NOW).is_ok());
    assert!(trust.trusted_cas().validate_client(&certificates(&[&bob]), NOW).is_err());
}

#[test]
fn crl_expiry_is_reported_without_a_file_change() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    ca_dir.write("ca0.r0", &ca.revocation_list(ISSUED, "20270115080200Z", &[], &[]));
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    assert_eq!(trust.refresh(seconds_after_now(120)).unwrap(), None);
    let findings = trust.refresh(seconds_after_now(121)).unwrap().unwrap();
    let ended = "ca0: the revocation list of /CN=CA expired on 2027-01-15 08:02 UTC; is fetch-crl running?";
    assert_eq!(findings.iter().map(ToString::to_string).collect::<Vec<_>>(), [ended]);
    assert_eq!(trust.refresh(seconds_after_now(122)).unwrap(), None);
}

#[test]
fn unusable_crl_affects_only_its_own_ca() {
    let ca = root_ca("/CN=CA");
    let other = root_ca("/CN=Other");
    let (alice, _) = alice_and_bob(&ca);
    let (also, _) = alice_and_bob(&other);
    let complete = ca.revocation_list(ISSUED, NEXT, &[vec![9]], &[]);
    let scoped_crl = |value: &[u8]| {
        ca.revocation_list(ISSUED, NEXT, &[], &[extension("2.5.29.28", Criticality::Critical, &sequence(&[value]))])
    };
    let namesake = root_ca("/CN=CA");
    for (list, expected) in [
        (complete[..complete.len() - 40].to_vec(), "it cannot be parsed or is truncated"),
        (Vec::new(), "it cannot be parsed or is truncated"),
        (b"<html>404</html>".to_vec(), "it cannot be parsed or is truncated"),
        (namesake.revocation_list(ISSUED, NEXT, &[], &[]), "it was not signed by the CA"),
        (scoped_crl(&[0x82, 1, 0xff]), "it covers only some certificates"),
        (scoped_crl(&[0x84, 1, 0xff]), "it covers only some certificates"),
        (
            ca.revocation_list(ISSUED, NEXT, &[], &[extension("2.5.29.27", Criticality::Critical, &[2, 1, 1])]),
            "it covers only some certificates",
        ),
    ] {
        let ca_dir = TestCaDir::new(&[&ca, &other]);
        ca_dir.write("ca0.r0", &list);
        assert_eq!(
            ca_dir.rejection_message(&[&alice]),
            format!("the revocation list of /CN=CA cannot be used: {expected}")
        );
        assert!(ca_dir.validate(&[&also]).is_ok(), "{expected}");
        let error = "ca0: /CN=CA has no usable revocation list: its users are rejected".to_owned();
        assert_eq!(ca_dir.findings(), [error, format!("ca0.r0: is not used as a revocation list: {expected}")]);
        // With a usable list, the CA's users are accepted again.
        ca_dir.write("ca0.r1", &complete);
        assert!(ca_dir.validate(&[&alice]).is_ok());
        assert_eq!(ca_dir.findings(), [format!("ca0.r0: is not used as a revocation list: {expected}")]);
    }
    // These lists cover all certificates that matter here.
    for list in [
        scoped_crl(&[0x81, 1, 0xff]),
        scoped_crl(&element(0xa0, &[b"\xa0\x03\x86\x01x"])),
        ca.revocation_list(ISSUED, "", &[], &[]),
    ] {
        let ca_dir = TestCaDir::new(&[&ca]);
        ca_dir.write("ca0.r0", &list);
        assert!(ca_dir.validate(&[&alice]).is_ok(), "{:?}", ca_dir.findings());
    }
}

#[test]
fn oversized_crl_is_not_read_completely() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    File::create(ca_dir.0.path().join("ca0.r0")).unwrap().set_len(1 << 40).unwrap();
    let expected = [
        "ca0: /CN=CA has no usable revocation list: its users are rejected",
        "ca0.r0: cannot be read: is larger than 64 MiB",
        "ca0.r0: is not used as a revocation list: it cannot be parsed or is truncated",
    ];
    assert_eq!(ca_dir.findings(), expected);
}

#[test]
fn users_of_a_revoked_ca_are_rejected() {
    let top = root_ca("/CN=Root");
    let low = top.issue(CertificateBuilder::new(name("/CN=Low")).with(ca_extension(None)).serial(&[3]));
    let alice = low.issue(user_certificate("/CN=Alice"));
    for ca_dir in [TestCaDir::new(&[&top]), TestCaDir::new(&[&top, &low])] {
        assert!(ca_dir.validate(&[&alice, &low]).is_ok());
        ca_dir.write("ca0.r0", &top.revocation_list(ISSUED, NEXT, &[vec![3]], &[]));
        assert_eq!(
            ca_dir.rejection_message(&[&alice, &low]),
            "the certificate of the CA /CN=Low was revoked by /CN=Root"
        );
    }
}

#[test]
fn crl_may_have_many_entries() {
    let ca = root_ca("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let ca_dir = TestCaDir::new(&[&ca]);
    let revoked: Vec<_> = (0..100_000_u32).map(|number| [&[0x40][..], &number.to_be_bytes()].concat()).collect();
    ca_dir.write("ca0.r0", &ca.revocation_list(ISSUED, NEXT, &[&revoked[..], &[vec![0, 0x80]]].concat(), &[]));
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    assert!(trust.trusted_cas().validate_client(&certificates(&[&alice]), NOW).is_ok());
    assert!(trust.trusted_cas().validate_client(&certificates(&[&bob]), NOW).is_err());
}
