//! Tests RFC 3820 proxies and the variants that some software creates.

use crate::ca_dir::TestCaDir;
use crate::pki::{
    CertificateBuilder, CertificateHolder, Criticality, INHERIT_ALL, LIMITED, PRINTABLE, UTF8, ca_extension, element,
    extended_key_usage, extension, name, name_with_tag, object_id, proxy_cert_info, root_ca, sequence,
    user_certificate,
};

struct Fixture {
    ca: CertificateHolder,
    alice: CertificateHolder,
    ca_dir: TestCaDir,
}

fn fixture() -> Fixture {
    let ca = root_ca("/CN=CA");
    let alice = ca.issue(user_certificate("/O=Lab/CN=Alice"));
    let ca_dir = TestCaDir::new(&[&ca]);
    Fixture { ca, alice, ca_dir }
}

/// Returns the `proxyCertInfo` of an ordinary proxy.
fn full_proxy_info() -> Vec<u8> {
    proxy_cert_info(INHERIT_ALL, None)
}

#[test]
fn proxies_of_proxies_lead_to_their_owner() {
    let Fixture { ca, alice, ca_dir } = fixture();
    let mut chain = vec![alice.clone()];
    for count in 1..=10 {
        let limited = count == 4;
        chain.insert(0, chain[0].proxy(&[proxy_cert_info(if limited { LIMITED } else { INHERIT_ALL }, None)]));
        let validated = ca_dir.validate(&chain.iter().chain([&ca]).collect::<Vec<_>>()).unwrap();
        assert_eq!(
            (validated.subject.der(), validated.proxy_count, validated.limited),
            (&alice.subject[..], count, count >= 4)
        );
    }
    // The certificates after the first may be in any order.
    chain[1..].reverse();
    assert_eq!(ca_dir.validate(&chain.iter().collect::<Vec<_>>()).unwrap().proxy_count, 10);
    chain[1..].reverse();
    chain.insert(0, chain[0].proxy(&[full_proxy_info()]));
    let message = ca_dir.rejection_message(&chain.iter().collect::<Vec<_>>());
    assert!(message.ends_with("the chain has more than 10 proxies"), "{message}");
}

#[test]
fn path_lengths_limit_the_proxies_below() {
    let Fixture { alice, ca_dir, .. } = fixture();
    for (length, proxies_below, is_accepted) in
        [(Some(0), 0, true), (Some(0), 1, false), (Some(1), 1, true), (Some(1), 2, false), (None, 3, true)]
    {
        let mut chain = vec![alice.proxy(&[proxy_cert_info(INHERIT_ALL, length)]), alice.clone()];
        for _ in 0..proxies_below {
            chain.insert(0, chain[0].proxy(&[full_proxy_info()]));
        }
        assert_eq!(
            ca_dir.validate(&chain.iter().collect::<Vec<_>>()).is_ok(),
            is_accepted,
            "{length:?} {proxies_below}"
        );
    }
}

#[test]
fn invalid_proxy_is_rejected_with_a_reason() {
    let Fixture { ca, alice, ca_dir } = fixture();
    let key_usage = |bits| extension("2.5.29.15", Criticality::Critical, &[3, 2, 0, bits]);
    let proxy_info_extension = |criticality, value: &[u8]| extension("1.3.6.1.5.5.7.1.14", criticality, value);
    let inherit_all = sequence(&[&object_id(INHERIT_ALL)]);
    let with_policy = sequence(&[&sequence(&[&object_id(INHERIT_ALL), &element(4, &[b"x"])])]);
    for (extensions, message) in [
        (
            vec![proxy_info_extension(Criticality::NonCritical, &sequence(&[&inherit_all]))],
            "the proxy information is not critical",
        ),
        (
            vec![
                full_proxy_info(),
                extension("2.5.29.17", Criticality::NonCritical, &sequence(&[&element(0x82, &[b"a"])])),
            ],
            "it has alternative names",
        ),
        (
            vec![
                full_proxy_info(),
                extension("2.5.29.18", Criticality::NonCritical, &sequence(&[&element(0x82, &[b"a"])])),
            ],
            "it has alternative names",
        ),
        (vec![full_proxy_info(), ca_extension(None)], "it is marked as a CA certificate"),
        (vec![full_proxy_info(), key_usage(0x04)], "its key usage is not valid for a proxy"),
        (vec![full_proxy_info(), key_usage(0x84)], "its key usage is not valid for a proxy"),
        (
            vec![full_proxy_info(), extended_key_usage(&["1.3.6.1.5.5.7.3.1"])],
            "it is not valid for client authentication",
        ),
        (
            vec![full_proxy_info(), extension("1.2.3", Criticality::Critical, &[5, 0])],
            "it has an unknown critical extension",
        ),
        (
            vec![proxy_info_extension(Criticality::Critical, &with_policy)],
            "it has a policy although its policy language allows none",
        ),
        (
            vec![proxy_cert_info("1.3.6.1.5.5.7.21.2", None)],
            "it is an independent proxy, which has none of its issuer's permissions",
        ),
        (vec![proxy_cert_info("1.2.3.4", None)], "its policy is in an unknown language"),
    ] {
        let prefix = ca_dir.validate(&[&alice.proxy(&extensions), &alice]).unwrap_err();
        assert_eq!(
            prefix.to_string(),
            format!("the proxy certificate /O=Lab/CN=Alice/CN=12345 is rejected: {message}")
        );
        assert_eq!(prefix.reason(), "proxy");
    }
    assert!(ca_dir.validate(&[&alice.proxy(&[full_proxy_info(), key_usage(0x80)]), &alice]).is_ok());
    let ca_proxy = ca.proxy(&[full_proxy_info()]);
    assert!(ca_dir.rejection_message(&[&ca_proxy, &ca]).ends_with("it was signed by a CA"));
    for bad in [&b""[..], b"\x30\x00", b"\x30\x03\x02\x01\x05", b"\x30\x05\x02\x01\xff\x30\x00"] {
        let message =
            ca_dir.rejection_message(&[&alice.proxy(&[proxy_info_extension(Criticality::Critical, bad)]), &alice]);
        assert_eq!(
            message,
            "certificate 1 of the presented chain cannot be parsed: its proxy information cannot be parsed"
        );
    }
}

#[test]
fn issuer_of_a_proxy_must_be_sent() {
    let Fixture { ca, alice, ca_dir } = fixture();
    let proxy = alice.proxy(&[full_proxy_info()]);
    let prefix = "the proxy certificate /O=Lab/CN=Alice/CN=12345 is rejected:";
    let missing = format!("{prefix} the certificate of its issuer /O=Lab/CN=Alice was not sent");
    assert_eq!(ca_dir.rejection_message(&[&proxy]), missing);
    assert_eq!(ca_dir.rejection_message(&[&proxy, &ca]), missing);
    let namesake = ca.issue(user_certificate("/O=Lab/CN=Alice"));
    let signature_message =
        "the proxy certificate has an invalid signature: it was not made with the key of /O=Lab/CN=Alice";
    assert_eq!(ca_dir.rejection_message(&[&proxy, &namesake]), signature_message);
    // A renewed certificate with a different key next to the right one is harmless.
    assert!(ca_dir.validate(&[&proxy, &namesake, &alice]).is_ok());
}

#[test]
fn a_proxy_is_named_after_its_issuer() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    let mira = ca.issue(user_certificate("/O=Lab/CN=Mira Vogt/emailAddress=mira@lab.example"));
    let issue_proxy = |subject: Vec<u8>, issuer: Option<Vec<u8>>| {
        mira.issue(CertificateBuilder { issuer, ..CertificateBuilder::new(subject).with(full_proxy_info()) })
    };
    let proper = "/O=Lab/CN=Mira Vogt/emailAddress=mira@lab.example/CN=1";
    assert!(ca_dir.validate(&[&issue_proxy(name(proper), None), &mira]).is_ok());
    // Java encodes the strings differently.
    assert!(ca_dir.validate(&[&issue_proxy(name_with_tag(PRINTABLE, proper), None), &mira]).is_ok());
    let joined = "/O=Lab/CN=Mira Vogt+emailAddress=mira@lab.example";
    let message = ca_dir.rejection_message(&[&issue_proxy(name(&format!("{joined}/CN=1")), None), &mira]);
    assert_eq!(
        message,
        "the proxy certificate /O=Lab/CN=Mira Vogt+emailAddress=mira@lab.example/CN=1 is rejected: its subject should be \
         /O=Lab/CN=Mira Vogt/emailAddress=mira@lab.example/CN=…"
    );
    let message = ca_dir.rejection_message(&[&issue_proxy(name(&format!("{joined}/CN=1")), Some(name(joined))), &mira]);
    let names = "its stated issuer is /O=Lab/CN=Mira Vogt+emailAddress=mira@lab.example, but it was signed by \
                 /O=Lab/CN=Mira Vogt/emailAddress=mira@lab.example";
    assert!(message.ends_with(names), "{message}");
    for subject in ["/O=Lab/CN=Bob/CN=1", "/O=Lab/CN=Mira Vogt/emailAddress=mira@lab.example", "/CN=1"] {
        assert_eq!(
            ca_dir.validate(&[&issue_proxy(name_with_tag(UTF8, subject), None), &mira]).unwrap_err().reason(),
            "proxy",
            "{subject}"
        );
    }
}

#[test]
fn key_identifiers_may_be_missing_or_empty() {
    let Fixture { alice, ca_dir, .. } = fixture();
    // Older OpenSSL versions write an empty key identifier into proxies of proxies.
    let empty = extension("2.5.29.35", Criticality::NonCritical, &[0x30, 0]);
    let first = alice.proxy(&[full_proxy_info()]);
    let second = first.proxy(&[full_proxy_info(), empty]);
    assert_eq!(ca_dir.validate(&[&second, &first, &alice]).unwrap().proxy_count, 2);
}

#[test]
fn attribute_certificates_in_proxies_are_returned_unparsed() {
    let Fixture { alice, ca_dir, .. } = fixture();
    let attributes_extension = |certificates: &[&[u8]]| {
        extension("1.3.6.1.4.1.8005.100.100.5", Criticality::NonCritical, &sequence(&[&sequence(certificates)]))
    };
    let first_ac = sequence(&[b"\x05\x00"]);
    let second_ac = sequence(&[b"\x02\x01\x02"]);
    let third_ac = sequence(&[b"\x02\x01\x03"]);
    let first = alice.proxy(&[full_proxy_info(), attributes_extension(&[&third_ac])]);
    let second = first.proxy(&[full_proxy_info(), attributes_extension(&[&first_ac, &second_ac])]);
    let validated = ca_dir.validate(&[&second, &first, &alice]).unwrap();
    assert_eq!(validated.attribute_certificates, [vec![first_ac, second_ac], vec![third_ac]]);
}
