//! Tests of mutual-TLS client authentication.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, SanType};
use serde_json::json;

use super::assertion_test::key_set_json;
use super::*;
use crate::testing::{TestRealm, vo};

impl TestRealm {
    fn authenticate_with_certificate(&self, certificate: &ClientCertificate) -> Result<AuthMethod, ClientAuthError> {
        let presented = PresentedCredentials { client_id: "robot", proof: ClientProof::Certificate(certificate, None) };
        let client = self.store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap();
        client.map(|client| client.method())
    }
}

#[test]
fn a_certificate_authenticates_only_by_the_registered_name() {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CountryName, "IT");
    params.distinguished_name.push(DnType::CommonName, "fts.example.org");
    params.subject_alt_names = vec![
        SanType::DnsName("fts.example.org".try_into().unwrap()),
        SanType::URI("spiffe://example.org/fts".try_into().unwrap()),
        SanType::IpAddress("192.0.2.7".parse().unwrap()),
        SanType::Rfc822Name("Fts@example.org".try_into().unwrap()),
    ];
    let pair = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let der = params.self_signed(&pair).unwrap().der().to_vec();
    let ca_issued = ClientCertificate::from_ca_issued(&der).unwrap();
    let fixture = TestRealm::with_keys(&json!({}));
    fixture.enable_certificates();
    assert_eq!(
        fixture.authenticate_with_certificate(&ca_issued),
        Err(ClientAuthError::WrongCertificate),
        "no name is registered"
    );
    for (field, correct, wrong_name) in [
        ("tls_client_auth_subject_dn", "/C=IT/CN=fts.example.org", "/C=IT/CN=fts.example.org/CN=1"),
        ("tls_client_auth_san_dns", "FTS.example.org", "example.org"),
        ("tls_client_auth_san_uri", "spiffe://example.org/fts", "spiffe://example.org/fts/"),
        ("tls_client_auth_san_ip", "192.0.2.7", "192.0.2.70"),
        ("tls_client_auth_san_email", "Fts@EXAMPLE.org", "fts@example.org"),
    ] {
        fixture.update_robot(json!({"token_endpoint_auth_method": "tls_client_auth", field: correct})).unwrap();
        assert_eq!(fixture.authenticate_with_certificate(&ca_issued), Ok(AuthMethod::TlsClientAuth), "{field}");
        let self_signed = ClientCertificate::from_self_signed(&der).unwrap();
        assert_eq!(
            fixture.authenticate_with_certificate(&self_signed),
            Err(ClientAuthError::WrongKey),
            "no CA signed the certificate"
        );
        fixture.update_robot(json!({field: wrong_name})).unwrap();
        assert_eq!(
            fixture.authenticate_with_certificate(&ca_issued),
            Err(ClientAuthError::WrongCertificate),
            "{field}"
        );
    }
    assert!(fixture.authenticate_client("robot", None, AuthMethod::None).is_err());

    let self_signed = ClientCertificate::from_self_signed(&der).unwrap();
    let authenticate_with_keys = |keys: String| {
        let method = "self_signed_tls_client_auth";
        fixture.update_robot(json!({"token_endpoint_auth_method": method, "jwk": keys})).unwrap();
        fixture.authenticate_with_certificate(&self_signed)
    };
    assert_eq!(authenticate_with_keys(key_set_json()), Err(ClientAuthError::WrongKey));
    let pem = der_to_pem(&der);
    assert_eq!(authenticate_with_keys(pem), Ok(AuthMethod::SelfSignedTlsClientAuth));
    assert!(fixture.authenticate_with_certificate(&ca_issued).is_err());
}

fn der_to_pem(der: &[u8]) -> String {
    format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", BASE64_STANDARD.encode(der))
}
