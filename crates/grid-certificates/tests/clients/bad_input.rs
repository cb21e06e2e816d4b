//! Tests certificates crafted to waste CPU time or to confuse the validator.

use rustls_pki_types::CertificateDer;

use crate::installed::{Installed, NOW, certificates};
use crate::pki::{Draft, Holder, element, extension, is_authority, name, object_id, person, root, sequence};

fn reason(installed: &Installed, chain: &[CertificateDer<'_>]) -> &'static str {
    installed.load().judge(chain, NOW).map_or_else(|refused| refused.reason(), |_| "in")
}

#[test]
fn too_much_is_refused_unread() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    let alice = ca.issue(person("/CN=Alice"));
    assert_eq!(reason(&installed, &vec![alice.der.clone(); 12]), "in");
    assert_eq!(reason(&installed, &vec![alice.der.clone(); 13]), "too_large");
    assert_eq!(reason(&installed, &vec![alice.der.clone(); 100]), "too_large");
    let names = vec![element(0x82, &[b"a.example.org"]); 100_000].concat();
    let many_names = ca.issue(person("/CN=Alice").with(extension("2.5.29.17", false, &sequence(&[&names]))));
    assert_eq!(reason(&installed, &[many_names.der]), "too_large");
    assert_eq!(reason(&installed, &[vec![0x30; 1 << 20].into()]), "too_large");
    let many_extensions =
        (0..10_000).fold(person("/CN=Alice"), |draft, _| draft.with(extension("1.2.3", false, &[5, 0])));
    assert_eq!(reason(&installed, &[ca.issue(many_extensions).der]), "too_large");
}

#[test]
fn odd_certificates_are_refused() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    let key = |algorithm: &[&[u8]], bits: &[u8]| Some(sequence(&[&sequence(algorithm), &element(3, &[&[0], bits])]));
    let rsa = |bytes: usize, exponent: &[u8]| {
        let modulus = [&[0][..], &vec![0xff; bytes]].concat();
        let numbers = sequence(&[&element(2, &[&modulus]), &element(2, &[exponent])]);
        key(&[&object_id("1.2.840.113549.1.1.1"), &[5, 0]], &numbers)
    };
    let explicit_curve = key(&[&object_id("1.2.840.10045.2.1"), &sequence(&[&[2, 1, 1]])], &[4; 65]);
    let twice = || extension("2.5.29.17", false, &sequence(&[&element(0x82, &[b"a"])]));
    let normal = || person("/CN=Alice");
    for (what, draft, told) in [
        ("a key of 16,384 bits", Draft { key_info: rsa(2048, &[3]), ..normal() }, "weak_key"),
        ("a key of 512 bits", Draft { key_info: rsa(64, &[3]), ..normal() }, "weak_key"),
        ("a curve of its own", Draft { key_info: explicit_curve, ..normal() }, "weak_key"),
        ("an extension twice", normal().with(twice()).with(twice()), "malformed"),
        ("an extension that is none", normal().with(extension("2.5.29.19", true, &[1])), "malformed"),
        ("the end before the beginning", normal().valid("20270201000000Z", "20260101000000Z"), "expired"),
        // These are unusual, but identify their holder unambiguously.
        ("an end in the year 9999", normal().valid("20260101000000Z", "99991231235959Z"), "in"),
        ("a negative serial number", normal().serial(&[0x80]), "in"),
    ] {
        assert_eq!(reason(&installed, &[ca.issue(draft).der]), told, "{what}");
    }
    let alice = ca.issue(normal()).der;
    let endless = [&[0x30, 0x80][..], &alice[4..], &[0, 0]].concat();
    let longer = [&alice[..], &[0]].concat();
    for bad in [endless, longer, alice[..alice.len() - 1].to_vec(), Vec::new()] {
        assert_eq!(reason(&installed, &[bad.into()]), "malformed");
    }
}

#[test]
fn authorities_that_have_signed_each_other_end_somewhere() {
    let authority = |subject| Draft::new(name(subject)).with(is_authority(None));
    let (a, b) = (root("/CN=A"), root("/CN=B"));
    let (a_by_b, b_by_a) = (b.issue(authority("/CN=A").of_key(&a.key)), a.issue(authority("/CN=B").of_key(&b.key)));
    let alice = a.issue(person("/CN=Alice"));
    let other = Installed::new(&[&root("/CN=Other")]);
    assert_eq!(reason(&other, &certificates(&[&alice, &a_by_b, &b_by_a])), "unknown_authority");
    // The same with both CAs installed.
    let installed = Installed::new(&[&a_by_b, &b_by_a]);
    assert_eq!(reason(&installed, &certificates(&[&alice])), "in");
    // Ten certificates for one name and key, each signed by the others.
    let same: Vec<Holder> =
        (1..11).map(|serial| a.issue(authority("/CN=A").of_key(&a.key).serial(&[serial]))).collect();
    let chain: Vec<_> = [&alice].into_iter().chain(&same).collect();
    assert_eq!(reason(&other, &certificates(&chain)), "unknown_authority");
    assert_eq!(reason(&Installed::new(&[&a]), &certificates(&chain)), "in");
}

#[test]
fn names_cannot_write_into_the_log() {
    let ca = root("/CN=CA\n2027 root signed in\u{202e}");
    let alice = ca.issue(person("/CN=Alice"));
    let told = Installed::new(&[&root("/CN=Other")]).refusal(&[&alice]);
    assert_eq!(told, "unknown authority /CN=CA\\n2027 root signed in\\u{202e}");
    let long = root(&format!("/CN={}", "x".repeat(9000)));
    let alice = long.issue(person("/CN=Alice"));
    assert!(Installed::new(&[&ca]).refusal(&[&alice]).len() < 400);
}

#[test]
fn a_name_with_a_zero_is_another_name() {
    let ca = root("/CN=CA");
    let alice = ca.issue(person("/CN=Alice\0.example.org"));
    let found = Installed::new(&[&ca]).judge(&[&alice]).unwrap();
    assert_eq!(found.subject.to_string(), "/CN=Alice\\u{0}.example.org");
}
