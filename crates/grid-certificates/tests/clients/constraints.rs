//! Tests CAs whose name constraints restrict the names that they may certify.

use crate::installed::Installed;
use crate::pki::{Draft, Holder, element, extension, is_authority, name, person, sequence};

/// Encodes a `GeneralName` with the given tag.
fn general_name(kind: u8, value: &str) -> Vec<u8> {
    match kind {
        0xa4 => element(kind, &[&name(value)]),
        0x87 => element(kind, &[&value.split('.').map(|number| number.parse().unwrap()).collect::<Vec<u8>>()]),
        _ => element(kind, &[value.as_bytes()]),
    }
}

/// Encodes `nameConstraints` with one permitted or excluded subtree.
fn constraints(permitted: bool, kind: u8, value: &str) -> Vec<u8> {
    let tree = sequence(&[&general_name(kind, value)]);
    extension("2.5.29.30", true, &sequence(&[&element(if permitted { 0xa0 } else { 0xa1 }, &[&tree])]))
}

const DIRECTORY: u8 = 0xa4;
const MAIL: u8 = 0x81;
const HOST: u8 = 0x82;
const URI: u8 = 0x86;
const ADDRESS: u8 = 0x87;

fn bound(constraints: Vec<u8>) -> Holder {
    Draft::new(name("/C=IT/CN=CA")).with(is_authority(None)).with(constraints).sign_itself()
}

#[test]
fn an_authority_is_bound_to_a_directory_name() {
    let top = bound(constraints(true, DIRECTORY, "/C=IT/O=Agency"));
    let low = top.issue(Draft::new(name("/C=IT/O=Agency/CN=People CA")).with(is_authority(None)));
    let alice = low.issue(person("/C=it/O=AGENCY/CN=Alice"));
    let bob = low.issue(person("/C=IT/O=Other/CN=Bob"));
    let told =
        "/C=IT/O=Other/CN=Bob is outside the names for which /C=IT/CN=CA may issue certificates (name constraints)";
    // The intermediate CA may be sent by the client, or installed together with the root.
    for installed in [Installed::new(&[&top]), Installed::new(&[&low, &top])] {
        assert!(installed.judge(&[&alice, &low]).is_ok());
        assert_eq!(installed.refusal(&[&bob, &low]), told);
    }
}

#[test]
fn each_kind_of_name_is_held_to_its_constraints() {
    for (permitted, kind, part, of, value, gets_in) in [
        (true, DIRECTORY, "/C=IT", DIRECTORY, "/C=IT/O=x", true),
        (true, DIRECTORY, "/C=IT", DIRECTORY, "/C=FR/O=x", false),
        (false, DIRECTORY, "/C=FR", DIRECTORY, "/C=IT/O=x", true),
        (false, DIRECTORY, "/C=FR", DIRECTORY, "/C=FR/O=x", false),
        (true, HOST, "example.org", HOST, "a.example.org", true),
        (true, HOST, "example.org", HOST, "Example.ORG", true),
        (true, HOST, "example.org", HOST, "badexample.org", false),
        (false, HOST, "example.org", HOST, "a.example.org", false),
        (false, HOST, "example.org", HOST, "example.org.", false),
        (true, MAIL, "example.org", MAIL, "a@example.org", true),
        (true, MAIL, "example.org", MAIL, "a@b.example.org", false),
        (true, MAIL, ".example.org", MAIL, "a@b.example.org", true),
        (true, MAIL, "a@example.org", MAIL, "b@example.org", false),
        (false, MAIL, "example.org", MAIL, "not an address", false),
        (true, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "10.1.2.3", true),
        (true, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "11.1.2.3", false),
        (false, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "10.1.2.3", false),
        // Constraints do not apply to names of other types, and names that cannot be compared are rejected.
        (true, MAIL, "example.org", HOST, "a.example.com", true),
        (true, URI, "example.org", URI, "https://example.org/", false),
        (false, URI, "example.org", URI, "https://example.com/", false),
    ] {
        let ca = bound(constraints(permitted, kind, part));
        let alternative = extension("2.5.29.17", false, &sequence(&[&general_name(of, value)]));
        let alice = ca.issue(person("/C=IT/CN=Alice").with(alternative));
        assert_eq!(Installed::new(&[&ca]).judge(&[&alice]).is_ok(), gets_in, "{permitted} {part} {value}");
    }
}

#[test]
fn an_address_in_the_subject_is_held_to_them_too() {
    let ca = bound(constraints(true, MAIL, "example.org"));
    let installed = Installed::new(&[&ca]);
    assert!(installed.judge(&[&ca.issue(person("/CN=Alice/emailAddress=alice@example.org"))]).is_ok());
    assert!(installed.judge(&[&ca.issue(person("/CN=Alice/emailAddress=alice@example.com"))]).is_err());
}
