//! Tests of pushed and signed authorization requests, and of `form_post` responses.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_identity::tokens::consent::ConsentDuration;

use crate::assertion_test::post;
use crate::signing_testing::{ClientKey, merge_json};
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt, TestResponse};
use crate::user_testing::{APP, WEB, WEB_SCOPES};

/// Returns a fixture in which Anna has given `web` consent until revoked, and her browser's cookie.
fn fixture_with_consent() -> (Fixture, String) {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    fixture.consent(&cookie, WEB, WEB_SCOPES, ConsentDuration::UntilRevoked);
    (fixture, cookie)
}

impl Fixture {
    pub(crate) fn update_client(&self, client: &str, fields: Value) {
        self.patch_client(client, &serde_json::from_value(fields).unwrap());
    }

    /// Pushes a request as `web` and returns the query string for the browser.
    async fn push_request(&self, form: &str) -> String {
        let response = self.post_form("/par", "web", form).await;
        assert_eq!((response.status, &response.json()["expires_in"]), (201, &json!(90)), "{}", response.text);
        format!("client_id=web&request_uri={}", response.json()["request_uri"].as_str().unwrap())
    }
}

fn response_cookie(response: &TestResponse) -> &str {
    response.header("set-cookie").split(';').next().unwrap()
}

fn is_stale(response: &TestResponse) -> bool {
    response.status == 400 && response.text.contains("stale")
}

#[tokio::test]
async fn pushed_request_yields_one_code_and_other_parameters_are_ignored() {
    let (fixture, cookie) = fixture_with_consent();
    let query = fixture.push_request(WEB).await;
    let response =
        fixture.authorize(&format!("{query}&state=other&scope=openid&response_type=token"), Some(&cookie)).await;
    assert_eq!(response.redirect_parameter("state").as_deref(), Some("s1"));
    assert_eq!(fixture.redeem(&response.redirect_parameter("code").unwrap(), "").await.json()["scope"], WEB_SCOPES);
    assert!(is_stale(&fixture.authorize(&query, Some(&format!("{cookie}; {}", response_cookie(&response)))).await));
}

#[tokio::test]
async fn pushed_request_is_bound_to_client_and_expires_after_ninety_seconds() {
    let (fixture, cookie) = fixture_with_consent();
    let query = fixture.push_request(WEB).await;
    assert!(is_stale(&fixture.authorize(&query.replace("=web", "=other"), Some(&cookie)).await));
    assert!(is_stale(&fixture.authorize(&format!("{query}x"), Some(&cookie)).await));
    fixture.advance_time(Duration::from_secs(90));
    assert!(is_stale(&fixture.authorize(&query, Some(&cookie)).await));
}

#[tokio::test]
async fn opened_request_survives_slow_sign_in_and_reload_only_in_its_browser() {
    let (fixture, session) = fixture_with_consent();
    let query = fixture.push_request(&WEB.replace("state=s1", "state=not-for-the-browser")).await;
    let posted = fixture.call("POST", "/authorize", &[("content-type", FORM_CONTENT_TYPE)], &query).await;
    assert!(posted.location().starts_with("/authorize?client_id=web&request_uri=urn"), "{}", posted.location());
    let opened = fixture.authorize(&query, None).await;
    let browser = response_cookie(&opened);
    let continuation = opened.location().strip_prefix("/login?").unwrap();
    assert_eq!(browser.len(), "__Host-woad-request=".len() + 43, "the cookie holds only a token, no request data");
    let decoded_continuation = BASE64_URL_SAFE_NO_PAD.decode(continuation.strip_prefix("continue=").unwrap()).unwrap();
    assert!(!String::from_utf8_lossy(&decoded_continuation).contains("not-for-the-browser"));

    fixture.advance_time(Duration::from_secs(600));
    assert!(fixture.authorize(&query, Some(browser)).await.location().starts_with("/login?"));
    for address in [query.as_str(), continuation] {
        assert!(is_stale(&fixture.authorize(address, Some(&session)).await), "another browser cannot use the request");
    }
    let both_cookies = format!("{session}; {browser}");
    let response = fixture.authorize(continuation, Some(&both_cookies)).await;
    assert_eq!(response.redirect_parameter("state").as_deref(), Some("not-for-the-browser"));
    assert!(response.redirect_parameter("code").is_some());
    assert!(is_stale(&fixture.authorize(continuation, Some(&both_cookies)).await));
}

#[tokio::test]
async fn invalid_pushed_request_is_rejected_immediately() {
    let fixture = Fixture::with_user();
    let before = fixture.revision();
    for (form, error) in [
        (WEB.replace("rp.example", "elsewhere.example"), "invalid_request"),
        (WEB.replace("=code", "=token"), "unsupported_response_type"),
        (WEB.replace("+email", "+scim"), "invalid_scope"),
        (format!("{WEB}&resource=x"), "invalid_target"),
        (format!("{WEB}&request=x"), "invalid_request_object"),
        (format!("request_uri=urn:ietf:params:oauth:request_uri:{}", "a".repeat(43)), "invalid_request"),
    ] {
        assert_eq!(fixture.post_form("/par", "web", &form).await.error(), (400, error.to_owned()), "{form}");
    }
    assert_eq!(post(&fixture, "/par", WEB).await.status, 401, "the client secret is required");
    assert_eq!(
        fixture.post_form("/par", "other", WEB).await.status,
        401,
        "a client cannot push another client's request"
    );
    assert_eq!(
        post(&fixture, "/par", &APP.replace("code_challenge", "x")).await.status,
        400,
        "a public client must use PKCE"
    );
    assert_eq!(fixture.revision(), before);
    assert_eq!(post(&fixture, "/par", APP).await.status, 201);
}

#[tokio::test]
async fn client_requiring_par_gets_no_code_without_it() {
    let (fixture, cookie) = fixture_with_consent();
    fixture.update_client("web", json!({"require_pushed_authorization_requests": true}));
    assert_eq!(
        fixture.authorize(WEB, Some(&cookie)).await.redirect_parameter("error").as_deref(),
        Some("invalid_request")
    );
    assert_eq!(fixture.post_form("/par", "web", &WEB.replace("redirect_uri", "x")).await.status, 400);
    assert!(
        fixture.authorize(&fixture.push_request(WEB).await, Some(&cookie)).await.redirect_parameter("code").is_some()
    );
}

fn request_object_claims() -> Value {
    json!({
        "iss": "web", "aud": format!("https://{HOST_NAME}"), "exp": NOW_MS / 1000 + 60, "iat": NOW_MS / 1000, "jti": "1",
        "response_type": "code", "redirect_uri": "https://rp.example/cb", "scope": "openid email", "state": "signed",
        "max_age": 3600, "claims": {"id_token": {"auth_time": null}}, "resource": ["https://a.example", "https://b.example"],
    })
}

fn fixture_with_signing_client() -> (Fixture, String, ClientKey) {
    let (fixture, cookie) = fixture_with_consent();
    let key = ClientKey::new();
    fixture.update_client("web", json!({"jwk": key.jwk.to_string(), "require_signed_request_object": true}));
    (fixture, cookie, key)
}

#[tokio::test]
async fn signed_request_ignores_unsigned_parameters() {
    let (fixture, cookie, key) = fixture_with_signing_client();
    let object = key.sign(&json!({"alg": "ES256", "typ": "oauth-authz-req+jwt"}), &request_object_claims());
    // The user's earlier consent does not cover the audiences of this request.
    assert!(
        fixture
            .authorize(&format!("client_id=web&request={object}"), Some(&cookie))
            .await
            .location()
            .starts_with("/consent")
    );
    fixture.update_client("web", json!({"approved_for_everybody": true}));
    let outside = "client_id=web&redirect_uri=https://elsewhere.example/&scope=openid+profile&state=outside";
    for query in
        [format!("{outside}&request={object}"), fixture.push_request(&format!("scope=openid&request={object}")).await]
    {
        let response = fixture.authorize(&query, Some(&cookie)).await;
        assert!(response.location().starts_with("https://rp.example/cb?code="), "{}", response.location());
        assert_eq!(response.redirect_parameter("state").as_deref(), Some("signed"));
        let tokens = fixture.redeem(&response.redirect_parameter("code").unwrap(), "").await.json();
        assert_eq!(tokens["scope"], "openid email");
        let introspection = fixture.introspect(tokens["access_token"].as_str().unwrap()).await;
        assert_eq!(introspection["aud"], request_object_claims()["resource"]);
    }
    assert_eq!(
        fixture.authorize(WEB, Some(&cookie)).await.redirect_parameter("error").as_deref(),
        Some("invalid_request")
    );
    assert_eq!(fixture.post_form("/par", "web", WEB).await.status, 400);
}

#[tokio::test]
async fn request_object_with_wrong_signer_audience_or_time_is_rejected() {
    let (fixture, cookie, key) = fixture_with_signing_client();
    let es256 = json!({"alg": "ES256"});
    let other = ClientKey::new();
    let now = NOW_MS / 1000;
    let sign_with_overrides = |overrides: Value| key.sign(&es256, &merge_json(request_object_claims(), &overrides));
    let unsigned = key.sign(&json!({"alg": "none"}), &request_object_claims());
    for (name, object) in [
        ("no signature", format!("{}.", unsigned.rsplit_once('.').unwrap().0)),
        ("a secret", key.sign(&json!({"alg": "HS256"}), &request_object_claims())),
        (
            "encrypted",
            format!("{}.a.b", key.sign(&json!({"alg": "RSA-OAEP", "enc": "A256GCM"}), &request_object_claims())),
        ),
        ("another key", other.sign(&es256, &request_object_claims())),
        ("a key of its own", other.sign(&json!({"alg": "ES256", "jwk": other.jwk}), &request_object_claims())),
        ("another type", key.sign(&json!({"alg": "ES256", "typ": "dpop+jwt"}), &request_object_claims())),
        ("another issuer", sign_with_overrides(json!({"iss": "other"}))),
        ("another client", sign_with_overrides(json!({"client_id": "other"}))),
        ("another audience", sign_with_overrides(json!({"aud": "https://elsewhere.example"}))),
        ("no end", sign_with_overrides(json!({"exp": null}))),
        ("ended", sign_with_overrides(json!({"exp": now - 60}))),
        ("for days", sign_with_overrides(json!({"exp": now + 86_400}))),
        ("early", sign_with_overrides(json!({"nbf": now + 61}))),
    ] {
        let response = fixture.authorize(&format!("{WEB}&request={object}"), Some(&cookie)).await;
        assert_eq!(response.redirect_parameter("error").as_deref(), Some("invalid_request_object"), "{name}");
    }
    let nested = sign_with_overrides(json!({"request": sign_with_overrides(json!({}))}));
    let response = fixture.authorize(&format!("{WEB}&request={nested}"), Some(&cookie)).await;
    assert_eq!(response.redirect_parameter("error").as_deref(), Some("request_not_supported"));
}

#[tokio::test]
async fn form_post_keeps_code_and_error_out_of_urls() {
    let (fixture, cookie) = fixture_with_consent();
    for (extra, prefix) in [("", "code="), ("&prompt=dance", "error=invalid_request")] {
        let response = fixture.authorize(&format!("{WEB}&response_mode=form_post{extra}"), Some(&cookie)).await;
        assert_eq!((response.status, response.header("cache-control")), (200, "no-store"));
        assert!(response.text.starts_with(&format!("Post to https://rp.example/cb: {prefix}")), "{}", response.text);
        assert!(response.text.contains("&state=s1&iss="), "{}", response.text);
    }
}
