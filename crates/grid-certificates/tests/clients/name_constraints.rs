//! Tests CAs whose name constraints restrict the names that they may certify.

use crate::ca_dir::TestCaDir;
use crate::pki::{
    CertificateBuilder, CertificateHolder, Criticality, ca_extension, element, extension, name, sequence,
    user_certificate,
};

/// Encodes a `GeneralName` with the given tag.
fn general_name(kind: u8, value: &str) -> Vec<u8> {
    match kind {
        0xa4 => element(kind, &[&name(value)]),
        0x87 => element(kind, &[&value.split('.').map(|number| number.parse().unwrap()).collect::<Vec<u8>>()]),
        _ => element(kind, &[value.as_bytes()]),
    }
}

/// One of the two lists of subtrees in `nameConstraints`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SubtreeList {
    Permitted,
    Excluded,
}

/// Encodes `nameConstraints` with one permitted or excluded subtree.
fn constraints(list: SubtreeList, kind: u8, value: &str) -> Vec<u8> {
    let tag = match list {
        SubtreeList::Permitted => 0xa0,
        SubtreeList::Excluded => 0xa1,
    };
    let tree = sequence(&[&general_name(kind, value)]);
    extension("2.5.29.30", Criticality::Critical, &sequence(&[&element(tag, &[&tree])]))
}

const DIRECTORY: u8 = 0xa4;
const EMAIL: u8 = 0x81;
const HOST: u8 = 0x82;
const URI: u8 = 0x86;
const ADDRESS: u8 = 0x87;

fn constrained_ca(constraints: Vec<u8>) -> CertificateHolder {
    CertificateBuilder::new(name("/C=IT/CN=CA")).with(ca_extension(None)).with(constraints).self_sign()
}

#[test]
fn ca_is_constrained_to_a_directory_name() {
    let top = constrained_ca(constraints(SubtreeList::Permitted, DIRECTORY, "/C=IT/O=Agency"));
    let low = top.issue(CertificateBuilder::new(name("/C=IT/O=Agency/CN=Users CA")).with(ca_extension(None)));
    let alice = low.issue(user_certificate("/C=it/O=AGENCY/CN=Alice"));
    let bob = low.issue(user_certificate("/C=IT/O=Other/CN=Bob"));
    let message =
        "/C=IT/O=Other/CN=Bob is outside the names for which /C=IT/CN=CA may issue certificates (name constraints)";
    // The intermediate CA may be sent by the client, or installed together with the root.
    for ca_dir in [TestCaDir::new(&[&top]), TestCaDir::new(&[&low, &top])] {
        assert!(ca_dir.validate(&[&alice, &low]).is_ok());
        assert_eq!(ca_dir.rejection_message(&[&bob, &low]), message);
    }
}

#[test]
fn constraints_apply_to_each_name_type() {
    use SubtreeList::{Excluded, Permitted};

    for (list, kind, subtree, name_kind, value, is_accepted) in [
        (Permitted, DIRECTORY, "/C=IT", DIRECTORY, "/C=IT/O=x", true),
        (Permitted, DIRECTORY, "/C=IT", DIRECTORY, "/C=FR/O=x", false),
        (Excluded, DIRECTORY, "/C=FR", DIRECTORY, "/C=IT/O=x", true),
        (Excluded, DIRECTORY, "/C=FR", DIRECTORY, "/C=FR/O=x", false),
        (Permitted, HOST, "example.org", HOST, "a.example.org", true),
        (Permitted, HOST, "example.org", HOST, "Example.ORG", true),
        (Permitted, HOST, "example.org", HOST, "badexample.org", false),
        (Excluded, HOST, "example.org", HOST, "a.example.org", false),
        (Excluded, HOST, "example.org", HOST, "example.org.", false),
        (Permitted, EMAIL, "example.org", EMAIL, "a@example.org", true),
        (Permitted, EMAIL, "example.org", EMAIL, "a@b.example.org", false),
        (Permitted, EMAIL, ".example.org", EMAIL, "a@b.example.org", true),
        (Permitted, EMAIL, "a@example.org", EMAIL, "b@example.org", false),
        (Excluded, EMAIL, "example.org", EMAIL, "not an address", false),
        (Permitted, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "10.1.2.3", true),
        (Permitted, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "11.1.2.3", false),
        (Excluded, ADDRESS, "10.0.0.0.255.0.0.0", ADDRESS, "10.1.2.3", false),
        // Constraints do not apply to names of other types, and names that cannot be compared are rejected.
        (Permitted, EMAIL, "example.org", HOST, "a.example.com", true),
        (Permitted, URI, "example.org", URI, "https://example.org/", false),
        (Excluded, URI, "example.org", URI, "https://example.com/", false),
    ] {
        let ca = constrained_ca(constraints(list, kind, subtree));
        let alternative =
            extension("2.5.29.17", Criticality::NonCritical, &sequence(&[&general_name(name_kind, value)]));
        let alice = ca.issue(user_certificate("/C=IT/CN=Alice").with(alternative));
        assert_eq!(TestCaDir::new(&[&ca]).validate(&[&alice]).is_ok(), is_accepted, "{list:?} {subtree} {value}");
    }
}

#[test]
fn constraints_apply_to_an_email_address_in_the_subject() {
    let ca = constrained_ca(constraints(SubtreeList::Permitted, EMAIL, "example.org"));
    let ca_dir = TestCaDir::new(&[&ca]);
    assert!(ca_dir.validate(&[&ca.issue(user_certificate("/CN=Alice/emailAddress=alice@example.org"))]).is_ok());
    assert!(ca_dir.validate(&[&ca.issue(user_certificate("/CN=Alice/emailAddress=alice@example.com"))]).is_err());
}
