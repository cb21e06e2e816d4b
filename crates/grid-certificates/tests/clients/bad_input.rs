//! Tests certificates crafted to waste CPU time or to confuse the validator.

use rustls_pki_types::CertificateDer;

use crate::ca_dir::{NOW, TestCaDir, certificates};
use crate::pki::{
    CertificateBuilder, CertificateHolder, Criticality, ca_extension, element, extension, name, object_id, root_ca,
    sequence, user_certificate,
};

fn rejection_reason(ca_dir: &TestCaDir, chain: &[CertificateDer<'_>]) -> &'static str {
    ca_dir.load().validate_client(chain, NOW).map_or_else(|error| error.reason(), |_| "in")
}

#[test]
fn oversized_chain_is_rejected_without_parsing() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let alice = ca.issue(user_certificate("/CN=Alice"));
    assert_eq!(rejection_reason(&ca_dir, &vec![alice.der.clone(); 12]), "in");
    assert_eq!(rejection_reason(&ca_dir, &vec![alice.der.clone(); 13]), "too_large");
    assert_eq!(rejection_reason(&ca_dir, &vec![alice.der.clone(); 100]), "too_large");
    let names = vec![element(0x82, &[b"a.example.org"]); 100_000].concat();
    let alt_names = extension("2.5.29.17", Criticality::NonCritical, &sequence(&[&names]));
    let many_names = ca.issue(user_certificate("/CN=Alice").with(alt_names));
    assert_eq!(rejection_reason(&ca_dir, &[many_names.der]), "too_large");
    assert_eq!(rejection_reason(&ca_dir, &[vec![0x30; 1 << 20].into()]), "too_large");
    let many_extensions = (0..10_000).fold(user_certificate("/CN=Alice"), |draft, _| {
        draft.with(extension("1.2.3", Criticality::NonCritical, &[5, 0]))
    });
    assert_eq!(rejection_reason(&ca_dir, &[ca.issue(many_extensions).der]), "too_large");
}

#[test]
fn malformed_certificates_are_rejected() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let encode_key_info =
        |algorithm: &[&[u8]], bits: &[u8]| Some(sequence(&[&sequence(algorithm), &element(3, &[&[0], bits])]));
    let rsa_key_info = |bytes: usize, exponent: &[u8]| {
        let modulus = [&[0][..], &vec![0xff; bytes]].concat();
        let numbers = sequence(&[&element(2, &[&modulus]), &element(2, &[exponent])]);
        encode_key_info(&[&object_id("1.2.840.113549.1.1.1"), &[5, 0]], &numbers)
    };
    let explicit_curve = encode_key_info(&[&object_id("1.2.840.10045.2.1"), &sequence(&[&[2, 1, 1]])], &[4; 65]);
    let alt_name_extension = || extension("2.5.29.17", Criticality::NonCritical, &sequence(&[&element(0x82, &[b"a"])]));
    let valid_certificate = || user_certificate("/CN=Alice");
    for (case, draft, message) in [
        (
            "a key of 16,384 bits",
            CertificateBuilder { key_info: rsa_key_info(2048, &[3]), ..valid_certificate() },
            "weak_key",
        ),
        (
            "a key of 512 bits",
            CertificateBuilder { key_info: rsa_key_info(64, &[3]), ..valid_certificate() },
            "weak_key",
        ),
        ("a curve of its own", CertificateBuilder { key_info: explicit_curve, ..valid_certificate() }, "weak_key"),
        ("an extension twice", valid_certificate().with(alt_name_extension()).with(alt_name_extension()), "malformed"),
        (
            "an extension that is none",
            valid_certificate().with(extension("2.5.29.19", Criticality::Critical, &[1])),
            "malformed",
        ),
        ("the end before the beginning", valid_certificate().valid("20270201000000Z", "20260101000000Z"), "expired"),
        // These are unusual, but identify their holder unambiguously.
        ("an end in the year 9999", valid_certificate().valid("20260101000000Z", "99991231235959Z"), "in"),
        ("a negative serial number", valid_certificate().serial(&[0x80]), "in"),
    ] {
        assert_eq!(rejection_reason(&ca_dir, &[ca.issue(draft).der]), message, "{case}");
    }
    let alice = ca.issue(valid_certificate()).der;
    let endless = [&[0x30, 0x80][..], &alice[4..], &[0, 0]].concat();
    let longer = [&alice[..], &[0]].concat();
    for bad in [endless, longer, alice[..alice.len() - 1].to_vec(), Vec::new()] {
        assert_eq!(rejection_reason(&ca_dir, &[bad.into()]), "malformed");
    }
}

#[test]
fn validation_terminates_for_cross_signed_cas() {
    let new_ca = |subject| CertificateBuilder::new(name(subject)).with(ca_extension(None));
    let a = root_ca("/CN=A");
    let b = root_ca("/CN=B");
    let a_by_b = b.issue(new_ca("/CN=A").with_key(&a.key));
    let b_by_a = a.issue(new_ca("/CN=B").with_key(&b.key));
    let alice = a.issue(user_certificate("/CN=Alice"));
    let other = TestCaDir::new(&[&root_ca("/CN=Other")]);
    assert_eq!(rejection_reason(&other, &certificates(&[&alice, &a_by_b, &b_by_a])), "unknown_authority");
    // The same with both CAs installed.
    let ca_dir = TestCaDir::new(&[&a_by_b, &b_by_a]);
    assert_eq!(rejection_reason(&ca_dir, &certificates(&[&alice])), "in");
    // Ten certificates for one name and key, each signed by the others.
    let self_issued_cas: Vec<CertificateHolder> =
        (1..11).map(|serial| a.issue(new_ca("/CN=A").with_key(&a.key).serial(&[serial]))).collect();
    let chain: Vec<_> = [&alice].into_iter().chain(&self_issued_cas).collect();
    assert_eq!(rejection_reason(&other, &certificates(&chain)), "unknown_authority");
    assert_eq!(rejection_reason(&TestCaDir::new(&[&a]), &certificates(&chain)), "in");
}

#[test]
fn names_cannot_inject_log_lines() {
    let ca = root_ca("/CN=CA\n2027 root signed in\u{202e}");
    let alice = ca.issue(user_certificate("/CN=Alice"));
    let message = TestCaDir::new(&[&root_ca("/CN=Other")]).rejection_message(&[&alice]);
    assert_eq!(message, "unknown CA /CN=CA\\n2027 root signed in\\u{202e}");
    let long = root_ca(&format!("/CN={}", "x".repeat(9000)));
    let alice = long.issue(user_certificate("/CN=Alice"));
    assert!(TestCaDir::new(&[&ca]).rejection_message(&[&alice]).len() < 400);
}

#[test]
fn name_with_a_nul_byte_is_a_different_name() {
    let ca = root_ca("/CN=CA");
    let alice = ca.issue(user_certificate("/CN=Alice\0.example.org"));
    let validated = TestCaDir::new(&[&ca]).validate(&[&alice]).unwrap();
    assert_eq!(validated.subject.to_string(), "/CN=Alice\\u{0}.example.org");
}
