//! Tests of client authentication with JWT assertions instead of secrets, at each endpoint.

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use axum::body::Body;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::Request;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use serde_json::{Value, json};
use woad_http::Peer;
use woad_http::limits::FAILURES;
use woad_identity::ClientId;
use woad_identity::client::{ASSERTION_TYPE, ClientPatch, NewClient};

use crate::testing::{Answer, FORM, HOST_NAME, NOW_MS, OAuthError, World, send};

pub(crate) const GRANT: &str = "grant_type=client_credentials&scope=openid";

/// A client with its own signing key.
struct Service {
    key: EncodingKey,
    jwk: Value,
}

impl Service {
    fn new() -> Self {
        let pair = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        let text = |bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes);
        let jwk = json!({"kty": "EC", "crv": "P-256", "x": text(x), "y": text(y)});
        Self { key: EncodingKey::from_ec_der(pair.to_pkcs8v1().unwrap().as_ref()), jwk }
    }

    /// Returns the form parameters of a client assertion.
    fn asserts(&self, client: &str, jti: &str) -> String {
        let claims = json!({
            "iss": client, "sub": client, "aud": format!("https://{HOST_NAME}/token"), "jti": jti,
            "iat": NOW_MS / 1000, "exp": NOW_MS / 1000 + 60,
        });
        let assertion = encode(&Header::new(Algorithm::ES256), &claims, &self.key).unwrap();
        format!("&client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}")
    }
}

pub(crate) fn register(world: &World, id: &str, fields: &Value) {
    let mut patch = json!({
        "client_name": format!("the {id}"), "grant_types": ["client_credentials"], "scope": "openid",
        "allow_introspection": true,
    });
    patch.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let fields: ClientPatch = serde_json::from_value(patch).unwrap();
    world.realm.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

pub(crate) async fn post(world: &World, path: &str, form: &str) -> Answer {
    world.call("POST", path, &[("content-type", FORM)], form).await
}

#[tokio::test]
async fn an_assertion_works_once_at_whichever_endpoint() {
    let (world, service) = (World::new(), Service::new());
    register(
        &world,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let token = world.token("reader", "").await;
    // The client's last use is recorded once a day.
    assert_eq!(post(&world, "/token", &format!("{GRANT}{}", service.asserts("signer", "first"))).await.status, 200);
    let endpoints = [
        ("/token", GRANT.to_owned()),
        ("/introspect", format!("token={token}")),
        ("/revoke", "token=unknown".to_owned()),
    ];
    for (place, (path, form)) in endpoints.iter().enumerate() {
        let writes = world.revision();
        let used = service.asserts("signer", &format!("{place}"));
        let answer = post(&world, path, &format!("{form}{used}")).await;
        assert_eq!(answer.status, 200, "{path}: {}", answer.text);
        assert_eq!(world.revision().0, writes.0 + 1, "{path}: one commit a request");
        for (again, form) in &endpoints {
            let answer = post(&world, again, &format!("{form}{used}")).await;
            assert_eq!(answer.error(), (401, "invalid_client".to_owned()), "{path}, then {again}");
            assert!(answer.text.contains("was used before"), "{}", answer.text);
        }
    }
    // The assertion is consumed even if the request itself is rejected.
    let used = service.asserts("signer", "refused");
    let refused = post(&world, "/token", &format!("grant_type=refresh_token&refresh_token=x{used}")).await;
    assert_eq!(refused.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(post(&world, "/token", &format!("{GRANT}{used}")).await.status, 401);
}

#[tokio::test]
async fn what_is_wrong_with_an_assertion_is_said_but_nothing_of_clients() {
    let (world, service, other) = (World::new(), Service::new(), Service::new());
    register(
        &world,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let good = service.asserts("signer", "1");
    let bad = "Bad client credentials";
    for (name, form, status, words) in [
        ("another key", other.asserts("signer", "2"), 401, bad),
        ("an unknown client", service.asserts("ghost", "3"), 401, bad),
        ("a client with a secret", service.asserts("reader", "4"), 401, bad),
        ("no type", good.replace("_type=", "_kind="), 401, "client_assertion_type must be"),
        ("no assertion", format!("&client_assertion_type={ASSERTION_TYPE}"), 401, "authentication is required"),
        ("another id", format!("&client_id=reader{good}"), 401, "does not match"),
        ("a secret, too", format!("&client_secret=x{good}"), 400, "More than one"),
        ("no JWT", format!("&client_assertion_type={ASSERTION_TYPE}&client_assertion=x"), 401, "not a signed JWT"),
        ("its id, too", format!("&client_id=signer{good}"), 200, "access_token"),
    ] {
        let answer = post(&world, "/token", &format!("{GRANT}{form}")).await;
        assert_eq!(answer.status, status, "{name}: {}", answer.text);
        assert!(answer.text.contains(words), "{name}: {}", answer.text);
    }
    let used = service.asserts("signer", "5");
    assert_eq!(post(&world, "/token", &format!("{GRANT}{used}")).await.status, 200);
    world.pass(std::time::Duration::from_secs(120));
    let late = post(&world, "/token", &format!("{GRANT}{}", service.asserts("signer", "6"))).await;
    assert!(late.text.contains("client_assertion has expired"), "{}", late.text);
}

#[tokio::test]
async fn wrong_assertions_are_slowed_down_as_wrong_secrets_are() {
    let (world, service, other) = (World::new(), Service::new(), Service::new());
    register(
        &world,
        "signer",
        &json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": service.jwk.to_string()}),
    );
    let from = async |address: &str, assertion: &str| {
        let peer = Peer::Tcp(format!("{address}:4711").parse().unwrap());
        let request = Request::post("/token").header("host", HOST_NAME).header("content-type", FORM).extension(peer);
        send(&world.router, request.body(Body::from(format!("{GRANT}{assertion}"))).unwrap()).await.status
    };
    let (home, elsewhere) = ("198.51.100.1", "203.0.113.1");
    assert_eq!(from(home, &service.asserts("signer", "right")).await, 200);
    let wrong = other.asserts("signer", "wrong");
    for _ in 0..FAILURES.burst {
        assert_eq!(from(home, &wrong).await, 401);
    }
    assert_eq!(from(home, &service.asserts("signer", "right too")).await, 200);
    // Some failures expire while this loop runs.
    let mut tries = 0;
    while from(elsewhere, &wrong).await != 429 {
        tries += 1;
        assert!(tries < 2 * FAILURES.burst);
    }
}
