//! Tests which certificates chain to an installed CA.

use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy, TrustedCas};

use crate::ca_dir::{NOW, TestCaDir, certificates, seconds_after_now};
use crate::pki::{
    BMP, CertificateBuilder, CertificateHolder, Criticality, INHERIT_ALL, PRINTABLE, UTF8, ca_extension,
    extended_key_usage, name, name_with_tag, proxy_cert_info, root_ca, user_certificate,
};

const CLIENT: &str = "1.3.6.1.5.5.7.3.2";
const SERVER: &str = "1.3.6.1.5.5.7.3.1";

#[test]
fn user_of_an_installed_ca_is_accepted() {
    let ca = root_ca("/C=IT/CN=Grid CA");
    let alice = ca.issue(user_certificate("/C=IT/CN=Alice").serial(&[0, 0xff]));
    let validated = TestCaDir::new(&[&ca]).validate(&[&alice]).unwrap();
    assert_eq!((validated.subject.der(), validated.issuer.der()), (&alice.subject[..], &ca.subject[..]));
    assert_eq!((validated.certificate, validated.serial), (alice.der, vec![0, 0xff]));
    assert_eq!((validated.proxy_count, validated.limited), (0, false));
    assert_eq!(
        (validated.not_after, validated.chain_not_after),
        (seconds_after_now(93_456_000), seconds_after_now(93_456_000))
    );
}

#[test]
fn user_of_an_unknown_ca_is_rejected() {
    let ca = root_ca("/C=IT/CN=Grid CA");
    let namesake = root_ca("/C=IT/CN=Grid CA");
    let alice = ca.issue(user_certificate("/C=IT/CN=Alice"));
    let other = TestCaDir::new(&[&root_ca("/C=FR/CN=Other CA")]);
    assert_eq!(other.rejection_message(&[&alice]), "unknown CA /C=IT/CN=Grid CA");
    // Sending her own root along makes no difference.
    assert_eq!(other.rejection_message(&[&alice, &ca]), "unknown CA /C=IT/CN=Grid CA");
    let signature_message =
        "the certificate has an invalid signature: it was not made with the key of /C=IT/CN=Grid CA";
    assert_eq!(TestCaDir::new(&[&namesake]).rejection_message(&[&alice]), signature_message);
    assert_eq!(TestCaDir::new(&[&ca]).rejection_message(&[]), "no certificate was presented");
}

#[test]
fn intermediate_cas_may_be_sent_or_installed() {
    let top = root_ca("/C=IT/CN=Root");
    let middle = top.issue(CertificateBuilder::new(name("/C=IT/CN=Middle")).with(ca_extension(None)));
    let low = middle.issue(CertificateBuilder::new(name("/C=IT/CN=Low")).with(ca_extension(None)));
    let alice = low.issue(user_certificate("/C=IT/CN=Alice"));
    let ca_dir = TestCaDir::new(&[&top]);
    assert!(ca_dir.validate(&[&alice, &low, &middle]).is_ok());
    assert!(ca_dir.validate(&[&alice, &middle, &top, &low]).is_ok());
    assert_eq!(ca_dir.rejection_message(&[&alice, &low]), "unknown CA /C=IT/CN=Middle");
    assert!(TestCaDir::new(&[&low]).validate(&[&alice]).is_ok());
}

#[test]
fn certificates_outside_the_path_are_ignored() {
    let ca = root_ca("/C=IT/CN=Grid CA");
    let alice = ca.issue(user_certificate("/C=IT/CN=Alice"));
    let ca_dir = TestCaDir::new(&[&ca]);
    // The policy of the extra CA certificate would exclude her if it were applied.
    let untrusted_ca = root_ca("/C=US/CN=Untrusted root");
    let cross_certificate = untrusted_ca
        .issue(CertificateBuilder::new(name("/C=IT/CN=Grid CA")).with(ca_extension(None)).with_key(&ca.key));
    let mut unreadable = untrusted_ca.clone();
    unreadable.der = b"\x30\x03\x02\x01\x05".to_vec().into();
    for extra_certificates in
        [&[][..], &[&ca], &[&untrusted_ca], &[&cross_certificate, &untrusted_ca], &[&unreadable, &ca]]
    {
        let chain = [&[&alice], extra_certificates].concat();
        assert_eq!(ca_dir.validate(&chain).unwrap().subject.to_string(), "/C=IT/CN=Alice");
    }
    // If an unparsable certificate may be the missing one, the error says so.
    let unknown = TestCaDir::new(&[&untrusted_ca]).rejection_message(&[&alice, &unreadable]);
    assert_eq!(unknown, "certificate 2 of the presented chain cannot be parsed: not a DER-encoded certificate");
}

#[test]
fn ca_cannot_sign_under_the_name_of_another_ca() {
    let ca = root_ca("/C=IT/CN=Grid CA");
    let other = root_ca("/C=FR/CN=Other CA");
    let new_ca =
        |issuer: &CertificateHolder, text| issuer.issue(CertificateBuilder::new(name(text)).with(ca_extension(None)));
    let namesake = new_ca(&other, "/C=IT/CN=Grid CA");
    let alice = namesake.issue(user_certificate("/C=IT/CN=Alice"));
    let subordinate_ca = new_ca(&namesake, "/C=IT/CN=Low");
    let ca_dir = TestCaDir::new(&[&ca, &other]);
    let message = "the certificate has an invalid signature: it was not made with the key of /C=IT/CN=Grid CA";
    assert_eq!(ca_dir.rejection_message(&[&alice, &namesake]), message);
    let alice = subordinate_ca.issue(user_certificate("/C=IT/CN=Alice"));
    let message = "the certificate of the CA /C=IT/CN=Low has an invalid signature: it was not made with the key of /C=IT/CN=Grid CA";
    assert_eq!(ca_dir.rejection_message(&[&alice, &subordinate_ca, &namesake]), message);
}

#[test]
fn names_are_compared_by_text_not_by_encoding() {
    let key = crate::pki::new_key();
    let build_ca = |tag, text| {
        CertificateBuilder::new(name_with_tag(tag, text)).with(ca_extension(None)).with_key(&key).self_sign()
    };
    let ca = build_ca(PRINTABLE, "/C=IT/O=Test Grid/CN=Grid CA");
    let alice = ca.issue(user_certificate("/C=IT/O=Test Grid/CN=Alice"));
    for (tag, text) in [
        (UTF8, "/C=IT/O=Test Grid/CN=Grid CA"),
        (BMP, "/C=IT/O=Test Grid/CN=Grid CA"),
        (UTF8, "/C=IT/O= test  grid/CN=GRID CA"),
    ] {
        assert!(TestCaDir::new(&[&build_ca(tag, text)]).validate(&[&alice]).is_ok(), "{tag} {text}");
    }
    for text in ["/C=IT/O=TestGrid/CN=Grid CA", "/O=Test Grid/C=IT/CN=Grid CA", "/C=IT/O=Test Grid/CN=Grid CA/CN=1"] {
        let unknown = "unknown CA /C=IT/O=Test Grid/CN=Grid CA";
        assert_eq!(TestCaDir::new(&[&build_ca(UTF8, text)]).rejection_message(&[&alice]), unknown, "{text}");
    }
}

#[test]
fn validity_of_every_certificate_is_checked() {
    let past_validity = ("20250101000000Z", "20270110000000Z");
    let future = ("20270116000000Z", "20300101000000Z");
    let new_ca =
        |(from, until)| CertificateBuilder::new(name("/CN=CA")).with(ca_extension(None)).valid(from, until).self_sign();
    let ca = root_ca("/CN=CA");
    let issue_alice = |(from, until)| ca.issue(user_certificate("/CN=Alice").valid(from, until));
    let ca_dir = TestCaDir::new(&[&ca]);
    assert_eq!(
        ca_dir.rejection_message(&[&issue_alice(past_validity)]),
        "the certificate expired on 2027-01-10 00:00 UTC"
    );
    let not_yet_valid_message = "the certificate is not valid until 2027-01-16 00:00 UTC: are the clocks correct?";
    assert_eq!(ca_dir.rejection_message(&[&issue_alice(future)]), not_yet_valid_message);
    // A few minutes of clock skew are tolerated.
    assert!(ca_dir.validate(&[&issue_alice(("20270115080400Z", "20300101000000Z"))]).is_ok());
    assert!(ca_dir.validate(&[&issue_alice(("20270115080600Z", "20300101000000Z"))]).is_err());
    assert!(
        ca_dir.validate(&[&issue_alice(("20270115080200Z", "20270115080100Z"))]).is_err(),
        "a certificate that expires before it becomes valid is rejected"
    );

    let old = new_ca(past_validity);
    let old_ca_cert = old.issue(user_certificate("/CN=Alice"));
    let message = "the certificate of the CA /CN=CA expired on 2027-01-10 00:00 UTC";
    assert_eq!(TestCaDir::new(&[&old]).rejection_message(&[&old_ca_cert]), message);
    let proxy = issue_alice(("20260101000000Z", "20300101000000Z"));
    let proxy = (
        proxy.issue(
            CertificateBuilder::new(name("/CN=Alice/CN=1"))
                .with(proxy_cert_info(INHERIT_ALL, None))
                .valid(past_validity.0, past_validity.1),
        ),
        proxy,
    );
    assert_eq!(
        ca_dir.rejection_message(&[&proxy.0, &proxy.1]),
        "the proxy certificate expired on 2027-01-10 00:00 UTC"
    );
}

#[test]
fn renewed_ca_certificate_replaces_the_old_one() {
    let old = CertificateBuilder::new(name("/CN=CA"))
        .with(ca_extension(None))
        .valid("20200101000000Z", "20270115090000Z")
        .self_sign();
    let new = CertificateBuilder::new(name("/CN=CA")).with(ca_extension(None)).with_key(&old.key).self_sign();
    let alice = old.issue(user_certificate("/CN=Alice"));
    let ca_dir = TestCaDir::new(&[&old]);
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    let expiry_times = |cas: &TrustedCas| cas.reports().map(|report| report.not_after).collect::<Vec<_>>();
    // `voms-proxy-init2` also sends the root, in its old or its new version.
    let validate_chains = |now| {
        let cas = trust.trusted_cas();
        [&[&alice][..], &[&alice, &old], &[&alice, &new]]
            .map(|chain| cas.validate_client(&certificates(chain), now).is_ok())
    };
    assert_eq!(expiry_times(&trust.trusted_cas()), [seconds_after_now(3600)]);
    assert_eq!((validate_chains(NOW), validate_chains(seconds_after_now(3601))), ([true; 3], [false; 3]));
    ca_dir.write("ca0.0", &new.der);
    trust.refresh(seconds_after_now(3601)).unwrap().unwrap();
    assert_eq!(expiry_times(&trust.trusted_cas()), [seconds_after_now(93_456_000)]);
    assert_eq!(validate_chains(seconds_after_now(3601)), [true; 3]);
    // If both are installed, the valid one is used.
    ca_dir.write("ca0.1", &old.der);
    trust.refresh(seconds_after_now(3601)).unwrap().unwrap();
    assert_eq!((expiry_times(&trust.trusted_cas()).len(), validate_chains(seconds_after_now(3601))), (1, [true; 3]));
}

#[test]
fn extended_key_usage_is_enforced() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let cas = ca_dir.load();
    for (purpose, as_client, as_host) in [
        (&[CLIENT][..], true, true),
        (&[CLIENT, SERVER], true, true),
        (&["2.5.29.37.0"], true, true),
        (&[SERVER], false, true),
        (&["1.3.6.1.5.5.7.3.3"], false, false),
    ] {
        let host = [ca.issue(user_certificate("/CN=voms.example").with(extended_key_usage(purpose))).der];
        let client = cas.validate_client(&host, NOW).map(drop).map_err(|error| error.to_string());
        let purpose_error = || "the certificate was not issued for client authentication".to_owned();
        assert_eq!(client, if as_client { Ok(()) } else { Err(purpose_error()) }, "{purpose:?}");
        assert_eq!(cas.validate_host(&host, NOW).is_ok(), as_host, "{purpose:?}");
    }
    let new_ca = ca.issue(CertificateBuilder::new(name("/CN=Lower CA")).with(ca_extension(None)));
    assert_eq!(ca_dir.validate(&[&new_ca]).unwrap_err().reason(), "purpose");
}

#[test]
fn certificate_signed_by_a_non_ca_is_rejected() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let bob = ca.issue(user_certificate("/CN=Bob"));
    let by_bob = bob.issue(user_certificate("/CN=Alice"));
    assert_eq!(ca_dir.rejection_message(&[&by_bob, &bob]), "/CN=Alice was signed by /CN=Bob, which is not a CA");
    // With a path length of 0, a CA may have users below it but no further CAs.
    let high = ca.issue(CertificateBuilder::new(name("/CN=High")).with(ca_extension(Some(0))));
    let low = high.issue(CertificateBuilder::new(name("/CN=Low")).with(ca_extension(None)));
    let high_ca_cert = high.issue(user_certificate("/CN=Alice"));
    let low_ca_cert = low.issue(user_certificate("/CN=Alice"));
    assert!(ca_dir.validate(&[&high_ca_cert, &high]).is_ok());
    assert_eq!(
        ca_dir.rejection_message(&[&low_ca_cert, &low, &high]),
        "there are more CAs below /CN=High than it allows"
    );
}

#[test]
fn unknown_critical_extensions_are_rejected() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let issue_with_extension = |id, criticality, value: &[u8]| {
        ca.issue(user_certificate("/CN=Alice").with(crate::pki::extension(id, criticality, value)))
    };
    let policies = b"\x30\x05\x30\x03\x06\x01\x2a";
    assert!(
        ca_dir.validate(&[&issue_with_extension("2.5.29.32", Criticality::Critical, policies)]).is_ok(),
        "a critical certificate policies extension is accepted, because grid CAs use it"
    );
    assert!(ca_dir.validate(&[&issue_with_extension("1.2.3.4", Criticality::NonCritical, b"\x05\x00")]).is_ok());
    let message = "the certificate has an unknown critical extension (1.2.3.4)";
    assert_eq!(
        ca_dir.rejection_message(&[&issue_with_extension("1.2.3.4", Criticality::Critical, b"\x05\x00")]),
        message
    );
}
