//! Tests of mutual-TLS client authentication.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, SanType};
use serde_json::json;

use super::proof_test::set;
use super::*;
use crate::testing::{World, vo};

impl World {
    fn shows(&self, certificate: &ClientCertificate) -> Result<AuthMethod, ClientAuthError> {
        let presented = Presented { client_id: "robot", proof: Proof::Certificate(certificate, None) };
        let client = self.store.look(|view| authenticate(view, &vo(), &presented)).unwrap();
        client.map(|client| client.method())
    }
}

#[test]
fn a_certificate_counts_by_the_registered_name_alone() {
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
    let pair = KeyPair::generate().unwrap();
    let der = params.self_signed(&pair).unwrap().der().to_vec();
    let vouched = ClientCertificate::vouched(&der).unwrap();
    let world = World::with_keys(&json!({}));
    world.takes_certificates();
    assert_eq!(world.shows(&vouched), Err(ClientAuthError::WrongCertificate), "no name is registered");
    for (field, right, wrong) in [
        ("tls_client_auth_subject_dn", "/C=IT/CN=fts.example.org", "/C=IT/CN=fts.example.org/CN=1"),
        ("tls_client_auth_san_dns", "FTS.example.org", "example.org"),
        ("tls_client_auth_san_uri", "spiffe://example.org/fts", "spiffe://example.org/fts/"),
        ("tls_client_auth_san_ip", "192.0.2.7", "192.0.2.70"),
        ("tls_client_auth_san_email", "Fts@EXAMPLE.org", "fts@example.org"),
    ] {
        world.change(json!({"token_endpoint_auth_method": "tls_client_auth", field: right})).unwrap();
        assert_eq!(world.shows(&vouched), Ok(AuthMethod::TlsClientAuth), "{field}");
        let own = ClientCertificate::own(&der).unwrap();
        assert_eq!(world.shows(&own), Err(ClientAuthError::WrongKey), "nobody vouches for it");
        world.change(json!({field: wrong})).unwrap();
        assert_eq!(world.shows(&vouched), Err(ClientAuthError::WrongCertificate), "{field}");
    }
    assert!(world.present("robot", None, AuthMethod::None).is_err());

    let own = ClientCertificate::own(&der).unwrap();
    let by_key = |keys: String| {
        let method = "self_signed_tls_client_auth";
        world.change(json!({"token_endpoint_auth_method": method, "jwk": keys})).unwrap();
        world.shows(&own)
    };
    assert_eq!(by_key(set()), Err(ClientAuthError::WrongKey));
    let pem = params_pem(&der);
    assert_eq!(by_key(pem), Ok(AuthMethod::SelfSignedTlsClientAuth));
    assert!(world.shows(&vouched).is_err());
}

fn params_pem(der: &[u8]) -> String {
    format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", BASE64_STANDARD.encode(der))
}
