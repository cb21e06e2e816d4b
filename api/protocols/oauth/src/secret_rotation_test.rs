//! Tests of clients that have two secrets.

use std::time::Duration;

use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header, crypto, encode};
use prometheus::Registry;
use raft_store_core::TxDecision;
use serde_json::json;
use woad_http::{Metrics, Services};
use woad_identity::ClientId;
use woad_identity::access::Caller;
use woad_identity::clients::client::{self, ASSERTION_TYPE, ClientSecret, RevocationScope, write_secret_uses};
use woad_test_realm::{client_secret, vo};

use crate::assertion_test::{GRANT, post, register};
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, secret};
use crate::user_testing::{WEB, WEB_SCOPES};

const OVERLAP_SECONDS: u32 = 600;

/// Rotates a client's secret with an overlap, and returns the new secret or the error's message.
fn rotate(fixture: &Fixture, id: &str, seed: u8) -> Result<String, String> {
    let (id, new) = (ClientId::parse(id).unwrap(), ClientSecret::from_random(&[seed; 64]));
    let result = fixture.run_operation(|tx| {
        Ok(client::rotate_secret_with_overlap(tx, &vo(), &id, &new, OVERLAP_SECONDS, &Caller::system())?
            .map(Ok::<_, ()>))
    });
    result.map(|_| new.reveal().to_owned()).map_err(|error| error.to_string())
}

#[tokio::test]
async fn both_secrets_sign_client_secret_jwt_until_the_overlap_expires() {
    let fixture = Fixture::new();
    register(&fixture, "signer", &json!({"token_endpoint_auth_method": "client_secret_jwt"}));
    let (old, new) = (secret("signer"), rotate(&fixture, "signer", 1).unwrap());
    let status = async |secret: &str, jti: &str| {
        let audience = format!("https://{HOST_NAME}");
        let claims = json!({"iss": "signer", "sub": "signer", "aud": audience, "jti": jti, "exp": NOW_MS / 1000 + 900});
        let assertion =
            encode(&Header::default(), &claims, &EncodingKey::from_secret(secret.as_bytes()).unwrap()).unwrap();
        post(
            &fixture,
            "/token",
            &format!("{GRANT}&client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}"),
        )
        .await
        .status
    };
    assert_eq!((status(&old, "1").await, status(&new, "2").await), (200, 200));
    fixture.advance_time(Duration::from_secs(OVERLAP_SECONDS.into()));
    assert_eq!((status(&old, "3").await, status(&new, "4").await), (401, 200));
}

#[tokio::test]
async fn hs256_id_token_is_signed_with_the_secret_of_the_request() {
    let fixture = Fixture::with_user();
    fixture.patch_client("web", &serde_json::from_value(json!({"id_token_signed_response_alg": "HS256"})).unwrap());
    let (id, caller) = (ClientId::parse("web").unwrap(), Caller::system());
    fixture.run_operation(|tx| {
        client::rotate_secret(tx, &vo(), &id, &client_secret("web"), RevocationScope::SecretOnly, &caller)
    });
    let cookie = fixture.sign_in();
    for secret in [secret("web"), rotate(&fixture, "web", 1).unwrap()] {
        let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
        let grant = format!("grant_type=authorization_code&code={code}&redirect_uri=https://rp.example/cb");
        let tokens = post(&fixture, "/token", &format!("{grant}&client_id=web&client_secret={secret}")).await.json();
        let id_token = tokens["id_token"].as_str().unwrap();
        let (message, signature) = id_token.rsplit_once('.').unwrap();
        let key = DecodingKey::from_secret(secret.as_bytes()).unwrap();
        assert!(crypto::verify(signature, message.as_bytes(), &key, Algorithm::HS256).unwrap());
        let hinted = fixture.authorize(&format!("{WEB}&prompt=none&id_token_hint={id_token}"), Some(&cookie)).await;
        assert_eq!(hinted.redirect_parameter("error"), None);
    }
}

#[tokio::test]
async fn each_secret_has_its_own_last_use_and_a_used_one_is_never_displaced() {
    let fixture = Fixture::new();
    register(&fixture, "service", &json!({}));
    let services = Services::new(fixture.store(), Metrics::register(&Registry::new()).unwrap());
    let router = crate::router(services.clone());
    let introspect = async |secret: &str| {
        let form = format!("token=x&client_id=service&client_secret={secret}");
        woad_test_realm::call(&router, "POST", "/introspect", &[("content-type", FORM_CONTENT_TYPE)], &form)
            .await
            .status
    };
    let lost = rotate(&fixture, "service", 1).unwrap();
    let new = rotate(&fixture, "service", 2).unwrap();
    assert_eq!((introspect(&lost).await, introspect(&secret("service")).await), (401, 200));
    fixture.advance_time(Duration::from_secs(5));
    let revision = fixture.revision();
    assert_eq!((introspect(&new).await, fixture.revision()), (200, revision));

    let uses = services.secret_uses.drain_rotating();
    fixture.commit(|tx| assert!(matches!(write_secret_uses(tx, &uses), Ok(TxDecision::Commit(())))));
    let client = fixture.read_as_system(|access| access.client(&ClientId::parse("service").unwrap())).unwrap();
    let last_uses: Vec<u64> = client.row.secrets.iter().map(|secret| secret.last_used_ms).collect();
    assert_eq!(last_uses, [NOW_MS + 5000, NOW_MS]);
    assert!(rotate(&fixture, "service", 3).unwrap_err().contains("already has two secrets"));
}
