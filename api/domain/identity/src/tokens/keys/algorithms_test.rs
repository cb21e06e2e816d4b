//! Tests ID tokens and signed userinfo with every algorithm that a client can choose, verifying them as a client
//! library would.

use jsonwebtoken::jwk::JwkSet;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use serde_json::Value;

use super::*;
use crate::clients::client::{self, ClientPatch, CreateClientError, GrantType, IdTokenAlg};
use crate::testing::{SECRET, id, root, vo};
use crate::tokens::discovery;
use crate::tokens::token::testing::{TokenFixture, scope_list};
use crate::tokens::token::{self, IdTokenRequest, verify_id_token};

const SCOPE: &str = "openid profile";

fn create_client(fixture: &TokenFixture, name: &str, alg: &str, method: &str) -> Result<(), CreateClientError> {
    let fields = ClientPatch {
        client_name: Some(name.into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://app.example.org/cb".into()]),
        scope: Some(SCOPE.into()),
        token_endpoint_auth_method: Some(method.into()),
        id_token_signed_response_alg: Some(alg.into()),
        userinfo_signed_response_alg: Some(alg.into()),
        ..ClientPatch::default()
    };
    fixture.create_client(name, fields).map(drop)
}

/// Returns the signed userinfo response for the client.
fn signed_userinfo(fixture: &TokenFixture, name: &str) -> String {
    let permit = fixture.redeem(name, 1, &scope_list(SCOPE), GrantType::AuthorizationCode).unwrap();
    let realm = fixture.realm();
    let signer = fixture.signer();
    let access = token::issue(&permit, &signer, [3; 16], None).unwrap().sign(&signer).unwrap();
    let userinfo = fixture.store.with_view(|view| {
        let access = token::verify(view, &realm, &fixture.keys, &access)?.unwrap();
        token::build_userinfo(view, &realm, &fixture.keys, &access)
    });
    userinfo.unwrap().unwrap().to_signed_jwt().unwrap().unwrap()
}

/// Issues an ID token for the client, or returns the reason it cannot be signed.
fn issue_id_token(fixture: &TokenFixture, name: &str) -> Result<String, KeyUnavailableError> {
    let realm = fixture.realm();
    let permit = fixture.redeem(name, 1, &scope_list(SCOPE), GrantType::AuthorizationCode).unwrap();
    let signer = fixture.store.with_view(|view| {
        let client = client::get(view, &vo(), &id(name))?.unwrap();
        fixture.keys.id_token_signer(view, &realm.row, &client)
    });
    let request = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "x" };
    signer.unwrap().map(|signer| token::issue_id_token(&permit, &request, &signer, [1; 16]).unwrap())
}

/// Verifies a token as a client library does: by finding a key of its algorithm with the ID in the header.
fn verify_like_a_client(fixture: &TokenFixture, token: &str, alg: Algorithm) -> Value {
    let header = decode_header(token).unwrap();
    assert_eq!(header.alg, alg);
    let key = match header.kid {
        None => DecodingKey::from_secret(SECRET.as_bytes()).unwrap(),
        Some(kid) => {
            let set = fixture.store.with_view(|view| render_jwks(view, &vo())).unwrap();
            let set: JwkSet = serde_json::from_str(&set).unwrap();
            let jwk = set.find(&kid).expect("the key is published");
            assert_eq!(jwk.common.key_algorithm.unwrap().to_string(), format!("{alg:?}"));
            DecodingKey::from_jwk(jwk).unwrap()
        }
    };
    let mut validation = Validation::new(alg);
    validation.validate_exp = false;
    validation.validate_aud = false;
    validation.required_spec_claims.clear();
    decode::<Value>(token, &key, &validation).unwrap().claims
}

#[test]
fn each_client_gets_its_configured_algorithm() {
    let fixture = TokenFixture::with_default_realm(SCOPE);
    let read_jwks =
        || serde_json::from_str::<Value>(&fixture.store.with_view(|view| render_jwks(view, &vo())).unwrap()).unwrap();
    assert_eq!(read_jwks()["keys"].as_array().unwrap().len(), 2, "no more keys until one is requested");
    for alg in [
        Algorithm::RS256,
        Algorithm::ES256,
        Algorithm::RS384,
        Algorithm::RS512,
        Algorithm::PS256,
        Algorithm::PS384,
        Algorithm::PS512,
        Algorithm::HS256,
        Algorithm::HS384,
        Algorithm::HS512,
    ] {
        let name = format!("{alg:?}");
        create_client(&fixture, &name, &name, "client_secret_basic").unwrap();
        let token = issue_id_token(&fixture, &name).unwrap();
        let claims = verify_like_a_client(&fixture, &token, alg);
        assert_eq!(claims["aud"], name.as_str());
        let userinfo = signed_userinfo(&fixture, &name);
        let claims = verify_like_a_client(&fixture, &userinfo, alg);
        let realm = fixture.realm();
        let identifying_claims = (&claims["iss"], &claims["aud"], &claims["family_name"]);
        assert_eq!(identifying_claims, (&realm.row.issuer.as_str().into(), &name.as_str().into(), &"Ayer".into()));
        // Signed userinfo is accepted neither as an ID token nor as an access token.
        assert!(
            fixture.store.with_view(|view| verify_id_token(view, &realm, &fixture.keys, &userinfo)).unwrap().is_err()
        );
        assert!(
            fixture.store.with_view(|view| token::verify(view, &realm, &fixture.keys, &userinfo)).unwrap().is_err()
        );
        // An ID token is accepted as a hint, and only for its own client.
        let hint =
            fixture.store.with_view(|view| verify_id_token(view, &realm, &fixture.keys, &token)).unwrap().unwrap();
        assert_eq!(hint.client, id(&name));
        let index = token.len() - 9;
        let tampered_token = format!(
            "{}{}{}",
            &token[..index],
            if token[index..].starts_with('A') { 'B' } else { 'A' },
            &token[index + 1..]
        );
        assert!(
            fixture
                .store
                .with_view(|view| verify_id_token(view, &realm, &fixture.keys, &tampered_token))
                .unwrap()
                .is_err()
        );
    }
    assert_eq!(read_jwks()["keys"].as_array().unwrap().len(), 7);
}

#[test]
fn unusable_algorithm_is_rejected() {
    let fixture = TokenFixture::with_default_realm(SCOPE);
    for (alg, method) in [("none", "client_secret_basic"), ("ES384", "client_secret_basic"), ("HS256", "none")] {
        assert!(create_client(&fixture, "a", alg, method).is_err(), "{alg}");
    }
    // Only the hash of this client's secret is stored.
    create_client(&fixture, "a", "RS256", "client_secret_basic").unwrap();
    let realm = fixture.realm();
    let patch = ClientPatch { id_token_signed_response_alg: Some("HS256".into()), ..ClientPatch::default() };
    fixture.transact(|tx| client::update(tx, &realm, &id("a"), &patch, &root())).unwrap();
    assert_eq!(issue_id_token(&fixture, "a"), Err(KeyUnavailableError::SecretNotStored));
}

#[test]
fn before_an_upgrade_is_finalised_no_algorithms_are_listed_for_userinfo() {
    let fixture = TokenFixture::with_default_realm(SCOPE);
    let document = discovery::build_document(&fixture.realm().row, raft_store_core::ClusterLevel(2), &[]);
    assert!(document.get("userinfo_signing_alg_values_supported").is_none(), "{document}");
    assert!(document.as_object().unwrap().values().all(|value| *value != Value::Array(Vec::new())), "{document}");
}

#[test]
fn eddsa_is_available_only_while_an_operator_allows_it() {
    let fixture = TokenFixture::with_default_realm(SCOPE);
    let is_eddsa_listed = || {
        let document = discovery::build_document(&fixture.realm().row, raft_store_core::ClusterLevel::SUPPORTED, &[]);
        document["id_token_signing_alg_values_supported"].as_array().unwrap().contains(&"EdDSA".into())
    };
    assert!(create_client(&fixture, "a", "EdDSA", "client_secret_basic").is_err() && !is_eddsa_listed());
    let generated = generate(SigningAlg::EdDsa, Kid::parse("ed1").unwrap()).unwrap();
    fixture.transact(|tx| allow_eddsa(tx, &vo(), &generated, &root())).unwrap();
    create_client(&fixture, "a", "EdDSA", "client_secret_basic").unwrap();
    assert!(is_eddsa_listed());
    let id_token = issue_id_token(&fixture, "a").unwrap();
    verify_like_a_client(&fixture, &id_token, Algorithm::EdDSA);
    assert_eq!(decode_header(&id_token).unwrap().kid.as_deref(), Some("ed1"));
    fixture.transact(|tx| revoke(tx, &vo(), &generated.kid, &root())).unwrap();
    assert!(!is_eddsa_listed());
    assert_eq!(issue_id_token(&fixture, "a"), Err(KeyUnavailableError::NoActiveKey(SigningAlg::EdDsa)));
    assert!(IdTokenAlg::ALL.len() == 11, "every algorithm needs a case above");
}
