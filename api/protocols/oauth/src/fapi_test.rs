//! Tests of clients that follow the FAPI 2.0 Security Profile.

use std::sync::atomic::{AtomicU32, Ordering};

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P384_SHA384_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_identity::ClientId;
use woad_identity::clients::client::{ASSERTION_TYPE, to_object};

use crate::assertion_test::{GRANT, post, register, update_error};
use crate::signing_testing::ClientKey;
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt as _};
use crate::user_testing::CHALLENGE;

const REQUEST: &str = "response_type=code&client_id=bank&scope=openid&redirect_uri=https://bank.example/cb";

/// Creates the client `bank`, and returns the realm's issuer.
async fn setup(keys: &[&Value]) -> (Fixture, Value) {
    let fixture = Fixture::with_user();
    let fields = json!({
        "fapi2": true,
        "token_endpoint_auth_method": "private_key_jwt",
        "jwk": json!({"keys": keys}).to_string(),
        "grant_types": ["client_credentials", "authorization_code"],
        "redirect_uris": ["https://bank.example/cb"],
    });
    register(&fixture, "bank", &fields);
    let issuer = fixture.get("/.well-known/openid-configuration").await.json()["issuer"].clone();
    (fixture, issuer)
}

fn assertion_claims(audience: &Value) -> Value {
    static COUNTER: AtomicU32 = AtomicU32::new(0);
    let jti = COUNTER.fetch_add(1, Ordering::Relaxed).to_string();
    json!({"iss": "bank", "sub": "bank", "aud": audience, "jti": jti, "exp": NOW_MS / 1000 + 60})
}

fn with_assertion(form: &str, key: &ClientKey, audience: &Value) -> String {
    let assertion = key.sign(&json!({"alg": "ES256"}), &assertion_claims(audience));
    format!("{form}&client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}")
}

#[tokio::test]
async fn fapi_switch_sets_every_requirement() {
    let key = ClientKey::new();
    let (fixture, issuer) = setup(&[&key.jwk]).await;
    let with_pkce = format!("{REQUEST}&code_challenge={CHALLENGE}&code_challenge_method=S256");
    let direct = fixture.authorize(&with_pkce, None).await;
    assert!(direct.redirect_parameter("error_description").unwrap().contains("pushed"));
    assert!(post(&fixture, "/par", &with_assertion(REQUEST, &key, &issuer)).await.text.contains("code_challenge"));
    assert_eq!(post(&fixture, "/par", &with_assertion(&with_pkce, &key, &issuer)).await.status, 201);

    assert!(post(&fixture, "/token", &with_assertion(GRANT, &key, &issuer)).await.text.contains("send a DPoP proof"));
    assert_eq!(post(&fixture, "/devicecode", "client_id=bank").await.error(), (401, "invalid_client".to_owned()));
    let proof = key.proof_with(&json!({}), &json!({}));
    let headers = [("content-type", FORM_CONTENT_TYPE), ("dpop", &proof)];
    let response = fixture.call("POST", "/token", &headers, &with_assertion(GRANT, &key, &issuer)).await;
    assert_eq!(response.json()["token_type"], "DPoP");

    let id = ClientId::parse("bank").unwrap();
    let client = fixture.read_as_system(|access| to_object(&id, &access.client(&id)?.unwrap().row));
    assert_eq!((client.reuse_refresh_token, client.id_token_signed_response_alg), (true, Some("PS256")));
}

#[tokio::test]
async fn fapi_client_cannot_be_weakened() {
    let (fixture, _) = setup(&[&ClientKey::new().jwk]).await;
    for (field, value) in [
        ("token_endpoint_auth_method", json!("client_secret_basic")),
        ("grant_types", json!(["password"])),
        ("require_pushed_authorization_requests", json!(false)),
        ("reuse_refresh_token", json!(false)),
        ("dpop_bound_access_tokens", json!(false)),
        ("code_challenge_method", json!("none")),
        ("id_token_signed_response_alg", json!("RS256")),
        ("userinfo_signed_response_alg", json!("RS256")),
        ("token_endpoint_auth_signing_alg", json!("RS256")),
    ] {
        let message = update_error(&fixture, "bank", &json!({ field: value }));
        assert!(message.contains(field) && message.contains("FAPI"), "{message}");
    }
}

#[tokio::test]
async fn fapi_assertion_needs_the_issuer_as_a_string() {
    let key = ClientKey::new();
    let (fixture, issuer) = setup(&[&key.jwk]).await;
    let endpoint = |path| json!(format!("https://{HOST_NAME}/{path}"));
    for audience in [endpoint("token"), endpoint("par"), json!([issuer])] {
        let response = post(&fixture, "/par", &with_assertion(REQUEST, &key, &audience)).await;
        assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{audience}");
    }
}

#[tokio::test]
async fn fapi_rejects_other_algorithms_in_assertions_requests_and_proofs() {
    let pair = EcdsaKeyPair::generate(&ECDSA_P384_SHA384_FIXED_SIGNING).unwrap();
    let encode = |bytes: &[u8]| BASE64_URL_SAFE_NO_PAD.encode(bytes);
    let (x, y) = pair.public_key().as_ref()[1..].split_at(48);
    let jwk = json!({"kty": "EC", "crv": "P-384", "x": encode(x), "y": encode(y)});
    let sign = |typ: &str, claims: Value| {
        let input = [json!({"alg": "ES384", "typ": typ, "jwk": jwk}), claims]
            .map(|part| encode(part.to_string().as_bytes()))
            .join(".");
        format!("{input}.{}", encode(pair.sign(&SystemRandom::new(), input.as_bytes()).unwrap().as_ref()))
    };
    let key = ClientKey::new();
    let (fixture, issuer) = setup(&[&key.jwk, &jwk]).await;
    let jwt = sign("JWT", assertion_claims(&issuer));
    let url = format!("https://{HOST_NAME}/token");
    let proof = sign("dpop+jwt", json!({"jti": "1", "htm": "POST", "htu": url, "iat": NOW_MS / 1000}));
    let headers = [("content-type", FORM_CONTENT_TYPE), ("dpop", &proof)];
    for response in [
        post(&fixture, "/token", &format!("{GRANT}&client_assertion_type={ASSERTION_TYPE}&client_assertion={jwt}"))
            .await,
        post(&fixture, "/par", &with_assertion(&format!("request={jwt}"), &key, &issuer)).await,
        fixture.call("POST", "/token", &headers, &with_assertion(GRANT, &key, &issuer)).await,
    ] {
        assert!(response.text.contains("must be PS256, ES256 or EdDSA"), "{}", response.text);
    }
}
