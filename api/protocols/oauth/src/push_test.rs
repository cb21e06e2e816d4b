//! Tests of pushed and signed authorization requests, and of `form_post` responses.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_identity::consent::Remember;

use crate::assertion_test::post;
use crate::people_testing::{APP, WEB, WEB_SCOPES};
use crate::signing_testing::{Key, with};
use crate::testing::{Answer, FORM, HOST_NAME, NOW_MS, OAuthError, World};

/// Returns a fixture in which Anna has given `web` consent until revoked, and her browser's cookie.
fn allowed() -> (World, String) {
    let world = World::with_people();
    let cookie = world.sign_in();
    world.consent(&cookie, WEB, WEB_SCOPES, Remember::UntilRevoked);
    (world, cookie)
}

impl World {
    pub(crate) fn change(&self, client: &str, fields: Value) {
        self.patch_client(client, &serde_json::from_value(fields).unwrap());
    }

    /// Pushes a request as `web` and returns the query string for the browser.
    async fn push(&self, form: &str) -> String {
        let answer = self.form("/par", "web", form).await;
        assert_eq!((answer.status, &answer.json()["expires_in"]), (201, &json!(90)), "{}", answer.text);
        format!("client_id=web&request_uri={}", answer.json()["request_uri"].as_str().unwrap())
    }
}

fn cookie_of(answer: &Answer) -> &str {
    answer.header("set-cookie").split(';').next().unwrap()
}

fn is_stale(answer: &Answer) -> bool {
    answer.status == 400 && answer.text.contains("stale")
}

#[tokio::test]
async fn a_pushed_request_gives_one_code_and_nothing_beside_its_address_counts() {
    let (world, cookie) = allowed();
    let query = world.push(WEB).await;
    let answer = world.authorize(&format!("{query}&state=other&scope=openid&response_type=token"), Some(&cookie)).await;
    assert_eq!(answer.parameter("state").as_deref(), Some("s1"));
    assert_eq!(world.redeem(&answer.parameter("code").unwrap(), "").await.json()["scope"], WEB_SCOPES);
    assert!(is_stale(&world.authorize(&query, Some(&format!("{cookie}; {}", cookie_of(&answer)))).await));
}

#[tokio::test]
async fn a_pushed_request_is_its_clients_and_waits_ninety_seconds() {
    let (world, cookie) = allowed();
    let query = world.push(WEB).await;
    assert!(is_stale(&world.authorize(&query.replace("=web", "=other"), Some(&cookie)).await));
    assert!(is_stale(&world.authorize(&format!("{query}x"), Some(&cookie)).await));
    world.pass(Duration::from_secs(90));
    assert!(is_stale(&world.authorize(&query, Some(&cookie)).await));
}

#[tokio::test]
async fn an_opened_request_outlasts_a_slow_sign_in_and_a_reload_in_its_browser_alone() {
    let (world, session) = allowed();
    let query = world.push(&WEB.replace("state=s1", "state=not-for-the-browser")).await;
    let posted = world.call("POST", "/authorize", &[("content-type", FORM)], &query).await;
    assert!(posted.location().starts_with("/authorize?client_id=web&request_uri=urn"), "{}", posted.location());
    let opened = world.authorize(&query, None).await;
    let (browser, onwards) = (cookie_of(&opened), opened.location().strip_prefix("/login?").unwrap());
    assert_eq!(browser.len(), "__Host-woad-request=".len() + 43, "a token, and nothing of the request");
    let carried = BASE64_URL_SAFE_NO_PAD.decode(onwards.strip_prefix("continue=").unwrap()).unwrap();
    assert!(!String::from_utf8_lossy(&carried).contains("not-for-the-browser"));

    world.pass(Duration::from_secs(600));
    assert!(world.authorize(&query, Some(browser)).await.location().starts_with("/login?"));
    for address in [query.as_str(), onwards] {
        assert!(is_stale(&world.authorize(address, Some(&session)).await), "another browser");
    }
    let both = format!("{session}; {browser}");
    let answer = world.authorize(onwards, Some(&both)).await;
    assert_eq!(answer.parameter("state").as_deref(), Some("not-for-the-browser"));
    assert!(answer.parameter("code").is_some());
    assert!(is_stale(&world.authorize(onwards, Some(&both)).await));
}

#[tokio::test]
async fn who_pushes_is_told_at_once_what_is_wrong() {
    let world = World::with_people();
    let before = world.revision();
    for (form, error) in [
        (WEB.replace("rp.example", "elsewhere.example"), "invalid_request"),
        (WEB.replace("=code", "=token"), "unsupported_response_type"),
        (WEB.replace("+email", "+scim"), "invalid_scope"),
        (format!("{WEB}&resource=x"), "invalid_target"),
        (format!("{WEB}&request=x"), "invalid_request_object"),
        (format!("request_uri=urn:ietf:params:oauth:request_uri:{}", "a".repeat(43)), "invalid_request"),
    ] {
        assert_eq!(world.form("/par", "web", &form).await.error(), (400, error.to_owned()), "{form}");
    }
    assert_eq!(post(&world, "/par", WEB).await.status, 401, "without its secret");
    assert_eq!(world.form("/par", "other", WEB).await.status, 401, "in another's name");
    assert_eq!(post(&world, "/par", &APP.replace("code_challenge", "x")).await.status, 400, "public, without PKCE");
    assert_eq!(world.revision(), before);
    assert_eq!(post(&world, "/par", APP).await.status, 201);
}

#[tokio::test]
async fn a_client_that_has_to_push_gets_no_code_in_another_way() {
    let (world, cookie) = allowed();
    world.change("web", json!({"require_pushed_authorization_requests": true}));
    assert_eq!(world.authorize(WEB, Some(&cookie)).await.parameter("error").as_deref(), Some("invalid_request"));
    assert_eq!(world.form("/par", "web", &WEB.replace("redirect_uri", "x")).await.status, 400);
    assert!(world.authorize(&world.push(WEB).await, Some(&cookie)).await.parameter("code").is_some());
}

fn claims() -> Value {
    json!({
        "iss": "web", "aud": format!("https://{HOST_NAME}"), "exp": NOW_MS / 1000 + 60, "iat": NOW_MS / 1000, "jti": "1",
        "response_type": "code", "redirect_uri": "https://rp.example/cb", "scope": "openid email", "state": "signed",
        "max_age": 3600, "claims": {"id_token": {"auth_time": null}}, "resource": ["https://a.example", "https://b.example"],
    })
}

fn signing() -> (World, String, Key) {
    let ((world, cookie), key) = (allowed(), Key::new());
    world.change("web", json!({"jwk": key.jwk.to_string(), "require_signed_request_object": true}));
    (world, cookie, key)
}

#[tokio::test]
async fn of_a_signed_request_only_what_is_signed_counts() {
    let (world, cookie, key) = signing();
    let object = key.sign(&json!({"alg": "ES256", "typ": "oauth-authz-req+jwt"}), &claims());
    // The user's earlier consent does not cover the audiences of this request.
    assert!(
        world
            .authorize(&format!("client_id=web&request={object}"), Some(&cookie))
            .await
            .location()
            .starts_with("/consent")
    );
    world.change("web", json!({"approved_for_everybody": true}));
    let outside = "client_id=web&redirect_uri=https://elsewhere.example/&scope=openid+profile&state=outside";
    for query in [format!("{outside}&request={object}"), world.push(&format!("scope=openid&request={object}")).await] {
        let answer = world.authorize(&query, Some(&cookie)).await;
        assert!(answer.location().starts_with("https://rp.example/cb?code="), "{}", answer.location());
        assert_eq!(answer.parameter("state").as_deref(), Some("signed"));
        let tokens = world.redeem(&answer.parameter("code").unwrap(), "").await.json();
        assert_eq!(tokens["scope"], "openid email");
        let told = world.introspect(tokens["access_token"].as_str().unwrap()).await;
        assert_eq!(told["aud"], claims()["resource"]);
    }
    assert_eq!(world.authorize(WEB, Some(&cookie)).await.parameter("error").as_deref(), Some("invalid_request"));
    assert_eq!(world.form("/par", "web", WEB).await.status, 400);
}

#[tokio::test]
async fn a_request_object_that_its_client_has_not_signed_for_here_and_now_is_refused() {
    let (world, cookie, key) = signing();
    let (es256, other, now) = (json!({"alg": "ES256"}), Key::new(), NOW_MS / 1000);
    let changed = |others: Value| key.sign(&es256, &with(claims(), &others));
    let unsigned = key.sign(&json!({"alg": "none"}), &claims());
    for (name, object) in [
        ("no signature", format!("{}.", unsigned.rsplit_once('.').unwrap().0)),
        ("a secret", key.sign(&json!({"alg": "HS256"}), &claims())),
        ("encrypted", format!("{}.a.b", key.sign(&json!({"alg": "RSA-OAEP", "enc": "A256GCM"}), &claims()))),
        ("another key", other.sign(&es256, &claims())),
        ("a key of its own", other.sign(&json!({"alg": "ES256", "jwk": other.jwk}), &claims())),
        ("another type", key.sign(&json!({"alg": "ES256", "typ": "dpop+jwt"}), &claims())),
        ("another issuer", changed(json!({"iss": "other"}))),
        ("another client", changed(json!({"client_id": "other"}))),
        ("another audience", changed(json!({"aud": "https://elsewhere.example"}))),
        ("no end", changed(json!({"exp": null}))),
        ("ended", changed(json!({"exp": now - 60}))),
        ("for days", changed(json!({"exp": now + 86_400}))),
        ("early", changed(json!({"nbf": now + 61}))),
    ] {
        let answer = world.authorize(&format!("{WEB}&request={object}"), Some(&cookie)).await;
        assert_eq!(answer.parameter("error").as_deref(), Some("invalid_request_object"), "{name}");
    }
    let nested = changed(json!({"request": changed(json!({}))}));
    let answer = world.authorize(&format!("{WEB}&request={nested}"), Some(&cookie)).await;
    assert_eq!(answer.parameter("error").as_deref(), Some("request_not_supported"));
}

#[tokio::test]
async fn with_form_post_neither_code_nor_error_is_in_an_address() {
    let (world, cookie) = allowed();
    for (more, begins) in [("", "code="), ("&prompt=dance", "error=invalid_request")] {
        let answer = world.authorize(&format!("{WEB}&response_mode=form_post{more}"), Some(&cookie)).await;
        assert_eq!((answer.status, answer.header("cache-control")), (200, "no-store"));
        assert!(answer.text.starts_with(&format!("Post to https://rp.example/cb: {begins}")), "{}", answer.text);
        assert!(answer.text.contains("&state=s1&iss="), "{}", answer.text);
    }
}
