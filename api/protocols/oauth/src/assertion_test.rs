//! Tests of client authentication with JWT assertions instead of secrets, at each endpoint.

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use axum::body::Body;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::Request;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use raft_store_core::TxDecision;
use serde_json::{Value, json};
use woad_http::Peer;
use woad_http::limits::AUTH_FAILURE_LIMITS;
use woad_identity::ClientId;
use woad_identity::access::Caller;
use woad_identity::clients::client::{self, ASSERTION_TYPE, ClientPatch, NewClient};
use woad_identity::realms::realm;
use woad_test_realm::vo;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt, TestResponse, send};

pub(crate) const GRANT: &str = "grant_type=client_credentials&scope=openid";

/// A client with its own signing key.
struct SigningClient {
    key: EncodingKey,
    jwk: Value,
}

impl SigningClient {
    fn new() -> Self {
        let pair = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        let to_base64url = |bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes);
        let jwk = json!({"kty": "EC", "crv": "P-256", "x": to_base64url(x), "y": to_base64url(y)});
        Self { key: EncodingKey::from_ec_der(pair.to_pkcs8v1().unwrap().as_ref()), jwk }
    }

    /// Returns the form parameters of a client assertion.
    fn assertion_params(&self, client: &str, jti: &str) -> String {
        let claims = json!({
            "iss": client, "sub": client, "aud": format!("https://{HOST_NAME}/token"), "jti": jti,
            "iat": NOW_MS / 1000, "exp": NOW_MS / 1000 + 60,
        });
        let assertion = encode(&Header::new(Algorithm::ES256), &claims, &self.key).unwrap();
        format!("&client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}")
    }
}

pub(crate) fn register(fixture: &Fixture, id: &str, fields: &Value) {
    let mut patch = json!({
        "client_name": format!("the {id}"), "grant_types": ["client_credentials"], "scope": "openid",
        "allow_introspection": true,
    });
    patch.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let fields: ClientPatch = serde_json::from_value(patch).unwrap();
    fixture
        .realm
        .insert_client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

/// Returns the message with which an update of a client is rejected.
pub(crate) fn update_error(fixture: &Fixture, id: &str, fields: &Value) -> String {
    let (id, patch) = (ClientId::parse(id).unwrap(), serde_json::from_value(fields.clone()).unwrap());
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let error = client::update(tx, &realm, &id, &patch, &Caller::system())?.into_inner().unwrap_err();
        Ok(TxDecision::NoWrite(Ok::<_, ()>(error.to_string())))
    })
}

pub(crate) async fn post(fixture: &Fixture, path: &str, form: &str) -> TestResponse {
    fixture.call("POST", path, &[("content-type", FORM_CONTENT_TYPE)], form).await
}

#[tokio::test]
async fn assertion_is_single_use_across_endpoints() {
    let fixture = Fixture::new();
    let service = SigningClient::new();
    register(
        &fixture,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let token = fixture.obtain_client_token("reader", "").await;
    // The client's last use is recorded once a day.
    assert_eq!(
        post(&fixture, "/token", &format!("{GRANT}{}", service.assertion_params("signer", "first"))).await.status,
        200
    );
    let endpoints = [
        ("/token", GRANT.to_owned()),
        ("/introspect", format!("token={token}")),
        ("/revoke", "token=unknown".to_owned()),
    ];
    for (index, (path, form)) in endpoints.iter().enumerate() {
        let writes = fixture.revision();
        let used = service.assertion_params("signer", &format!("{index}"));
        let response = post(&fixture, path, &format!("{form}{used}")).await;
        assert_eq!(response.status, 200, "{path}: {}", response.text);
        assert_eq!(fixture.revision().0, writes.0 + 1, "{path}: each request commits once");
        for (replay_path, form) in &endpoints {
            let response = post(&fixture, replay_path, &format!("{form}{used}")).await;
            assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{path}, then {replay_path}");
            assert!(response.text.contains("was used before"), "{}", response.text);
        }
    }
    // The assertion is consumed even if the request itself is rejected.
    let used = service.assertion_params("signer", "rejected");
    let rejected = post(&fixture, "/token", &format!("grant_type=refresh_token&refresh_token=x{used}")).await;
    assert_eq!(rejected.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(post(&fixture, "/token", &format!("{GRANT}{used}")).await.status, 401);
}

#[tokio::test]
async fn assertion_errors_are_reported_without_revealing_clients() {
    let fixture = Fixture::new();
    let service = SigningClient::new();
    let other = SigningClient::new();
    register(
        &fixture,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let valid_params = service.assertion_params("signer", "1");
    let bad_credentials_message = "Bad client credentials";
    for (name, form, status, description) in [
        ("another key", other.assertion_params("signer", "2"), 401, bad_credentials_message),
        ("an unknown client", service.assertion_params("ghost", "3"), 401, bad_credentials_message),
        ("a client with a secret", service.assertion_params("reader", "4"), 401, bad_credentials_message),
        ("no type", valid_params.replace("_type=", "_kind="), 401, "client_assertion_type must be"),
        ("no assertion", format!("&client_assertion_type={ASSERTION_TYPE}"), 401, "authentication is required"),
        ("another id", format!("&client_id=reader{valid_params}"), 401, "does not match"),
        ("a secret, too", format!("&client_secret=x{valid_params}"), 400, "More than one"),
        ("no JWT", format!("&client_assertion_type={ASSERTION_TYPE}&client_assertion=x"), 401, "not a signed JWT"),
        ("its id, too", format!("&client_id=signer{valid_params}"), 200, "access_token"),
    ] {
        let response = post(&fixture, "/token", &format!("{GRANT}{form}")).await;
        assert_eq!(response.status, status, "{name}: {}", response.text);
        assert!(response.text.contains(description), "{name}: {}", response.text);
    }
    let used = service.assertion_params("signer", "5");
    assert_eq!(post(&fixture, "/token", &format!("{GRANT}{used}")).await.status, 200);
    fixture.advance_time(std::time::Duration::from_secs(120));
    let expired_response =
        post(&fixture, "/token", &format!("{GRANT}{}", service.assertion_params("signer", "6"))).await;
    assert!(expired_response.text.contains("client_assertion has expired"), "{}", expired_response.text);
}

#[tokio::test]
async fn invalid_assertions_are_throttled_like_wrong_secrets() {
    let fixture = Fixture::new();
    let service = SigningClient::new();
    let other = SigningClient::new();
    register(
        &fixture,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let post_from = async |address: &str, assertion: &str| {
        let peer = Peer::Tcp(format!("{address}:4711").parse().unwrap());
        let request =
            Request::post("/token").header("host", HOST_NAME).header("content-type", FORM_CONTENT_TYPE).extension(peer);
        send(&fixture.router, request.body(Body::from(format!("{GRANT}{assertion}"))).unwrap()).await.status
    };
    let home = "198.51.100.1";
    let other_ip = "203.0.113.1";
    assert_eq!(post_from(home, &service.assertion_params("signer", "right")).await, 200);
    let wrong_params = other.assertion_params("signer", "wrong");
    for _ in 0..AUTH_FAILURE_LIMITS.burst {
        assert_eq!(post_from(home, &wrong_params).await, 401);
    }
    assert_eq!(post_from(home, &service.assertion_params("signer", "right too")).await, 200);
    // Some failures expire while this loop runs.
    let mut tries = 0;
    while post_from(other_ip, &wrong_params).await != 429 {
        tries += 1;
        assert!(tries < 2 * AUTH_FAILURE_LIMITS.burst);
    }
}
