//! Tests of a token's life cycle: issuance, verification by other parties, introspection and revocation.

use jsonwebtoken::jwk::JwkSet;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use raft_store_core::Timestamp;
use serde_json::{Value, json};
use woad_http::RequirementKind;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt, basic, secret};

#[tokio::test]
async fn token_verifies_with_published_keys_and_has_requested_claims() {
    let fixture = Fixture::new();
    let form = "grant_type=client_credentials&scope=storage.read%3A%2Fdata%2Fraw&audience=a&audience=b&expires_in=60";
    let response = fixture.post_form("/token", "reader", form).await;
    let body = response.json();
    assert_eq!(response.headers["cache-control"], "no-store");
    assert_eq!(response.headers["pragma"], "no-cache");
    assert_eq!(body["token_type"], "Bearer");
    assert_eq!(body["expires_in"], 60);
    assert_eq!(body["scope"], "storage.read:/data/raw");

    let token = body["access_token"].as_str().unwrap();
    let keys: JwkSet = serde_json::from_str(&fixture.get("/jwk").await.text).unwrap();
    assert_eq!(keys.keys.len(), 2);
    let header = decode_header(token).unwrap();
    assert_eq!((header.alg, header.typ), (Algorithm::ES256, None));
    let mut validation = Validation::new(Algorithm::ES256);
    validation.set_audience(&["b"]);
    validation.set_issuer(&[format!("https://{HOST_NAME}/")]);
    let key = DecodingKey::from_jwk(keys.find(&header.kid.unwrap()).unwrap()).unwrap();
    let claims = decode::<Value>(token, &key, &validation).unwrap().claims;
    let iat = NOW_MS / 1000;
    assert_eq!(claims["sub"], "reader");
    assert_eq!(claims["client_id"], "reader");
    assert_eq!(claims["aud"], json!(["a", "b"]));
    assert_eq!(claims["scope"], "storage.read:/data/raw");
    assert_eq!((claims["iat"].as_u64(), claims["exp"].as_u64()), (Some(iat), Some(iat + 60)));
}

#[tokio::test]
async fn issuing_writes_at_most_once_a_day() {
    let fixture = Fixture::new();
    fixture.obtain_client_token("reader", "").await;
    let before = fixture.memory_store.kv().dump();
    fixture.obtain_client_token("reader", "").await;
    assert_eq!(before, fixture.memory_store.kv().dump());
}

#[tokio::test]
async fn introspection_reports_valid_token_as_active() {
    let fixture = Fixture::new();
    let token = fixture.obtain_client_token("reader", "").await;
    let response =
        fixture.post_form("/introspect", "watcher", &format!("token={token}&token_type_hint=nonsense")).await;
    let body = response.json();
    assert_eq!(response.status, 200);
    assert_eq!(body["active"], true);
    assert_eq!(body["client_id"], "reader");
    assert_eq!(body["scope"], "storage.read:/data wlcg.groups openid");
    assert_eq!(body["iss"], format!("https://{HOST_NAME}/"));

    let rejected = fixture.post_form("/introspect", "reader", &format!("token={token}")).await;
    assert_eq!(rejected.error(), (403, "access_denied".to_owned()));
}

async fn is_inactive(fixture: &Fixture, token: &str) -> bool {
    let response = fixture.post_form("/introspect", "watcher", &format!("token={token}")).await;
    assert_eq!(response.status, 200, "{}", response.text);
    let inactive = response.json()["active"] == false;
    assert!(!inactive || response.text == r#"{"active":false}"#, "{}", response.text);
    inactive
}

#[tokio::test]
async fn revoked_token_is_inactive() {
    let fixture = Fixture::new();
    let token = fixture.obtain_client_token("reader", "").await;
    let other = fixture.obtain_client_token("reader", "").await;
    assert!(!is_inactive(&fixture, &token).await);
    let response = fixture.post_form("/revoke", "reader", &format!("token={token}")).await;
    assert_eq!((response.status, response.text.as_str()), (200, ""));
    assert!(is_inactive(&fixture, &token).await);
    assert!(!is_inactive(&fixture, &other).await);
    assert_eq!(fixture.post_form("/revoke", "reader", &format!("token={token}")).await.status, 200);
}

#[tokio::test]
async fn revoking_another_clients_token_or_garbage_has_no_effect() {
    let fixture = Fixture::new();
    let token = fixture.obtain_client_token("reader", "").await;
    let before = fixture.memory_store.kv().dump();
    for presented in [token.as_str(), "garbage", "a.b.c"] {
        assert_eq!(fixture.post_form("/revoke", "watcher", &format!("token={presented}")).await.status, 200);
    }
    assert_eq!(before, fixture.memory_store.kv().dump());
    assert!(!is_inactive(&fixture, &token).await);
}

#[tokio::test]
async fn token_is_inactive_after_expiry_or_client_suspension() {
    let fixture = Fixture::new();
    let short_lived_token = fixture.obtain_client_token("reader", "&expires_in=60").await;
    let long_lived_token = fixture.obtain_client_token("reader", "").await;
    fixture.memory_store.set_now(Timestamp(NOW_MS + 60_000));
    assert!(is_inactive(&fixture, &short_lived_token).await);
    assert!(!is_inactive(&fixture, &long_lived_token).await);
    fixture.set_client_active("reader", false);
    assert!(is_inactive(&fixture, &long_lived_token).await);
    let rejected = fixture.post_form("/token", "reader", "grant_type=client_credentials").await;
    assert_eq!(rejected.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(rejected.json()["error_description"], "Client reader is suspended");
    let headers = [("authorization", &*basic("reader", "wrong")), ("content-type", FORM_CONTENT_TYPE)];
    let unauthenticated = fixture.call("POST", "/token", &headers, "grant_type=client_credentials").await;
    assert_eq!(unauthenticated.json()["error_description"], "Bad client credentials");
}

#[tokio::test]
async fn forged_truncated_and_foreign_tokens_are_inactive() {
    let fixture = Fixture::new();
    fixture.insert_realm("other", "other.example");
    fixture.create_client("other", "reader");
    let headers = [
        ("host", "other.example"),
        ("authorization", &*basic("reader", &secret("reader"))),
        ("content-type", FORM_CONTENT_TYPE),
    ];
    let foreign = fixture.call("POST", "/token", &headers, "grant_type=client_credentials").await;
    let foreign = foreign.json()["access_token"].as_str().unwrap().to_owned();
    assert!(is_inactive(&fixture, &foreign).await);

    let token = fixture.obtain_client_token("reader", "").await;
    for removed_bytes in 1..=40 {
        assert!(is_inactive(&fixture, &token[..token.len() - removed_bytes]).await, "{removed_bytes}");
    }
    for forged in [format!("{token}A"), format!("{token}="), format!("{token}{token}"), token.to_uppercase()] {
        assert!(is_inactive(&fixture, &forged).await);
    }
    let huge = "a".repeat(40_000);
    assert!(is_inactive(&fixture, &huge).await);
}

#[tokio::test]
async fn discovery_describes_the_realm_and_is_cacheable() {
    let fixture = Fixture::new();
    let first = fixture.get("/.well-known/openid-configuration").await;
    let second = fixture.get("/.well-known/oauth-authorization-server").await;
    assert_eq!(first.text, second.text);
    let body = first.json();
    assert_eq!(body["issuer"], format!("https://{HOST_NAME}/"));
    assert_eq!(body["token_endpoint"], format!("https://{HOST_NAME}/token"));
    let routes = crate::routes();
    let declared_paths: Vec<&str> = routes.declared().map(|(_, path, _)| path).collect();
    // The end-session endpoint is a page, and pages are served by another crate.
    let is_served_here = |name: &str| name.ends_with("_endpoint") && name != "end_session_endpoint";
    for (name, url) in body.as_object().unwrap().iter().filter(|(name, _)| is_served_here(name)) {
        let path = url.as_str().unwrap().strip_prefix(&format!("https://{HOST_NAME}")).unwrap();
        assert!(declared_paths.contains(&path), "{name} is advertised and not served");
    }
    let tag = first.headers["etag"].to_str().unwrap();
    let again = fixture.call("GET", "/.well-known/openid-configuration", &[("if-none-match", tag)], "").await;
    assert_eq!((again.status, again.text.as_str()), (304, ""));
}

#[tokio::test]
async fn jwks_has_only_public_keys_and_is_cacheable() {
    let fixture = Fixture::new();
    let response = fixture.get("/jwk").await;
    assert_eq!(response.headers["cache-control"], "max-age=21600, no-transform, must-revalidate");
    for key in response.json()["keys"].as_array().unwrap() {
        for private in ["d", "p", "q", "dp", "dq", "qi", "k"] {
            assert!(key.get(private).is_none());
        }
    }
    let tag = response.headers["etag"].to_str().unwrap();
    assert_eq!(fixture.call("GET", "/jwk", &[("if-none-match", tag)], "").await.status, 304);
}

#[tokio::test]
async fn requests_and_tokens_are_counted() {
    let fixture = Fixture::new();
    fixture.obtain_client_token("reader", "").await;
    fixture.post_form("/token", "reader", "grant_type=implicit").await;
    fixture.get("/nowhere/at/all").await;
    let text = prometheus::TextEncoder::new().encode_to_string(&fixture.registry.gather()).unwrap();
    for line in [
        r#"woad_tokens_total{grant="client_credentials",outcome="issued"} 1"#,
        r#"woad_tokens_total{grant="unknown",outcome="refused"} 1"#,
        r#"woad_http_requests_total{code="200",method="POST",route="/token"} 1"#,
        r#"woad_http_requests_total{code="404",method="GET",route="other"} 1"#,
    ] {
        assert!(text.contains(line), "{line} is missing in\n{text}");
    }
}

#[test]
fn every_route_declares_its_authentication() {
    let declared: Vec<_> =
        crate::routes().declared().map(|(method, path, requires)| format!("{method} {path} {requires:?}")).collect();
    assert_eq!(
        declared,
        [
            "GET /.well-known/openid-configuration Public",
            "GET /.well-known/oauth-authorization-server Public",
            "GET /jwk Public",
            "GET /.well-known/openid-federation Public",
            "POST /iam/api/oid-fed/client-registration OptionalAuth",
            "GET //.well-known/openid-configuration Public",
            "GET //.well-known/oauth-authorization-server Public",
            "GET //jwk Public",
            "GET /authorize Page",
            "POST /authorize Page",
            "GET /forward-auth/{proxy}/{client} Public",
            "GET /forward-auth/error Page",
            "GET /.woad/callback Page",
            "GET /.woad/logout Page",
            "GET /userinfo AccessToken",
            "POST /userinfo AccessToken",
            "POST /token ClientCredentials",
            "POST //token ClientCredentials",
            "POST /par ClientCredentials",
            "POST /devicecode ClientCredentials",
            "POST /introspect ClientCredentials",
            "GET /authorizations ClientCredentials",
            "POST /revocations ClientCredentials",
            "POST /revoke ClientCredentials",
            "POST /iam/api/client-registration OptionalAuth",
            "GET /iam/api/client-registration/{client} OptionalAuth",
            "PUT /iam/api/client-registration/{client} OptionalAuth",
            "DELETE /iam/api/client-registration/{client} OptionalAuth",
            "POST /iam/api/client-registration/{client}/redeem OptionalAuth",
            "POST /register OptionalAuth",
            "GET /register/{client} OptionalAuth",
            "PUT /register/{client} OptionalAuth",
            "DELETE /register/{client} OptionalAuth",
        ]
    );
    let form: Vec<_> = crate::routes()
        .declared()
        .filter(|(.., requires)| *requires == RequirementKind::Operator)
        .map(|all| all.1)
        .collect();
    assert!(form.is_empty());
}
