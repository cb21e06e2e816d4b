//! Tests of forwarded certificates, and of which proxies are trusted to send them.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::{HeaderMap, HeaderValue};
use woad_identity::realms::realm::{HostName, Realm};

use super::{ClientCertError, ClientCertValidator, ClientCertificates};
use crate::forwarded::{ForwardedHeader, TrustedProxies};

const HEADER: &str = "x-ssl-client-cert";
const DER: &[u8] = b"\x30\x03\x02\x01\x00 any bytes, long enough to need a second line";

fn headers(values: &[&str]) -> HeaderMap {
    let mut headers = HeaderMap::new();
    for value in values {
        headers.append(HEADER, HeaderValue::from_str(value).unwrap());
    }
    // The proxy's own verification result must be ignored.
    headers.insert("x-ssl-client-verify", HeaderValue::from_static("SUCCESS"));
    headers
}

fn parse_forwarded(values: &[&str]) -> Result<Vec<Vec<u8>>, ClientCertError> {
    let chain = super::parse_forwarded_chain(&headers(values));
    chain.certificates().map(|chain| chain.iter().map(|certificate| certificate.to_vec()).collect())
}

fn percent_encode(text: &str) -> String {
    text.bytes()
        .map(|byte| if byte.is_ascii_alphanumeric() { char::from(byte).into() } else { format!("%{byte:02X}") })
        .collect()
}

#[test]
fn forwarded_certificate_is_parsed_only_in_supported_encodings() {
    let body = BASE64_STANDARD.encode(DER);
    let (first_line, second_line) = body.split_at(32);
    let build_pem = |between: &str| {
        format!(
            "-----BEGIN CERTIFICATE-----{between}{first_line}{between}{second_line}{between}-----END CERTIFICATE-----"
        )
    };
    for good in [
        percent_encode(&format!("{}\n", build_pem("\n"))),
        percent_encode(&build_pem("\r\n")),
        build_pem("\t"),
        build_pem(" "),
        body.clone(),
    ] {
        assert_eq!(parse_forwarded(&[&good]), Ok(vec![DER.to_vec()]), "{good}");
    }
    for empty_headers in [&[][..], &[""], &[" "]] {
        assert_eq!(parse_forwarded(empty_headers), Ok(vec![]), "{empty_headers:?}");
    }
    let encoded_pem = percent_encode(&build_pem("\n"));
    let two_certificates = format!("{}{}", build_pem(" "), build_pem(" "));
    for bad in [
        &[encoded_pem.as_str(), encoded_pem.as_str()][..],
        &[encoded_pem.as_str(), ""],
        &["", encoded_pem.as_str()],
        &["SUCCESS"],
        &["%"],
        &["%4"],
        &["%zz"],
        &["%ff"],
        &[&encoded_pem[..encoded_pem.len() - 3]],
        &[&two_certificates],
        &[&body[1..]],
        &[&"A".repeat(70_000)],
        &["-----BEGIN CERTIFICATE----------END CERTIFICATE-----"],
    ] {
        assert!(matches!(parse_forwarded(bad), Err(ClientCertError::InvalidForwarded(_))), "{bad:.60?}");
    }
}

#[test]
fn certificates_are_accepted_only_from_trusted_proxies_when_enabled() {
    let headers = headers(&[&BASE64_STANDARD.encode(DER)]);
    let proxies = || TrustedProxies::new(["10.0.0.0/8".parse().unwrap()], ForwardedHeader::XForwardedFor);
    let is_trusted = |proxies: &TrustedProxies, peer: &str| {
        proxies.client_certificate(peer.parse().unwrap(), &headers).is_some_and(|chain| chain.is_present())
    };
    assert!(is_trusted(&proxies().with_certificates(true), "10.0.0.1"));
    assert!(!is_trusted(&proxies().with_certificates(true), "192.0.2.1"));
    assert!(!is_trusted(&proxies(), "10.0.0.1"));
}

#[test]
fn login_host_must_be_a_host_of_the_realm() {
    let validator = || ClientCertValidator::new(std::sync::Arc::new(|| None), std::sync::Arc::new(|_| {}));
    let realm = Realm {
        hosts: ["iam.example", "iam.example:8444", "[::1]:8443", "[::1]:8444", "other.example"].map(Into::into).into(),
        ..Realm::default()
    };
    let login_host_for = |port, host: &str| {
        let login_host = ClientCertificates::new(validator(), port).login_host(&realm, &HostName::parse(host).unwrap());
        login_host.map(|login_host| login_host.as_str().to_owned())
    };
    assert_eq!(login_host_for(Some(8444), "iam.example").as_deref(), Some("iam.example:8444"));
    assert_eq!(login_host_for(Some(8444), "iam.example:8444").as_deref(), Some("iam.example:8444"));
    assert_eq!(login_host_for(Some(8444), "[::1]:8443").as_deref(), Some("[::1]:8444"));
    assert_eq!(login_host_for(Some(8444), "other.example"), None);
    assert_eq!(login_host_for(Some(443), "iam.example:8444").as_deref(), Some("iam.example"));
    assert_eq!(login_host_for(None, "other.example").as_deref(), Some("other.example"));
}
