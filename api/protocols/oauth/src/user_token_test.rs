//! Tests of user tokens, from the authorization code to revocation.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use woad_identity::clients::client::ClientPatch;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_test_realm::vo;

use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, OAuthErrorExt, TestResponse};
use crate::user_testing::{APP, CHALLENGE, VERIFIER, WEB, WEB_SCOPES, web_basic};

/// The number of concurrent requests that present the same code or token.
const CONCURRENT_REQUESTS: usize = 50;

fn string_field<'a>(body: &'a Value, name: &str) -> &'a str {
    body[name].as_str().unwrap_or_else(|| panic!("no {name} in {body}"))
}

fn decode_claims(token: &str) -> Value {
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap()).unwrap()).unwrap()
}

#[tokio::test]
async fn sign_in_yields_tokens_for_the_user() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let query = format!("{WEB}&max_age=60&resource=https%3A%2F%2Fiam.example.org%2F");
    let response = fixture.redeem(&fixture.obtain_code(&cookie, &query, WEB_SCOPES).await, "").await;
    assert_eq!(response.headers["cache-control"], "no-store");
    let body = response.json();
    let names: Vec<&str> = body.as_object().unwrap().keys().map(String::as_str).collect();
    assert_eq!(names, ["access_token", "token_type", "refresh_token", "expires_in", "scope", "id_token"]);
    assert_eq!((string_field(&body, "token_type"), string_field(&body, "scope")), ("Bearer", WEB_SCOPES));
    assert_eq!(body["expires_in"], 3600);

    let access = decode_claims(string_field(&body, "access_token"));
    assert_eq!((string_field(&access, "sub"), string_field(&access, "client_id")), (ANNA.to_string().as_str(), "web"));
    assert_eq!(
        (string_field(&access, "scope"), string_field(&access, "aud")),
        (WEB_SCOPES, "https://iam.example.org/")
    );
    let id = decode_claims(string_field(&body, "id_token"));
    assert_eq!(
        (string_field(&id, "sub"), string_field(&id, "aud"), string_field(&id, "nonce")),
        (string_field(&access, "sub"), "web", "n1")
    );
    assert_eq!(id["amr"], json!(["pwd"]));
    assert!(id["auth_time"].is_u64() && id["at_hash"].is_string());

    let introspection = fixture.userinfo(string_field(&body, "access_token")).await;
    assert_eq!(introspection.status, 200, "{}", introspection.text);
    let introspection = introspection.json();
    assert_eq!(
        (string_field(&introspection, "sub"), string_field(&introspection, "preferred_username")),
        (string_field(&access, "sub"), "anna")
    );
    assert_eq!(
        (string_field(&introspection, "name"), string_field(&introspection, "email")),
        ("Anna Müller", "anna@example.org")
    );
    let token_info = fixture.introspect(string_field(&body, "access_token")).await;
    assert_eq!((&token_info["active"], string_field(&token_info, "username")), (&json!(true), "anna"));
}

#[tokio::test]
async fn tokens_match_the_granted_scopes() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let non_openid_query = WEB.replace("openid+profile+email+offline_access", "storage.read:/a");
    let body =
        fixture.redeem(&fixture.obtain_code(&cookie, &non_openid_query, "storage.read:/a").await, "").await.json();
    assert!(body.get("id_token").is_none() && body.get("refresh_token").is_none());
    assert_eq!(
        fixture.userinfo(string_field(&body, "access_token")).await.status,
        403,
        "userinfo requires the openid scope"
    );

    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let body = fixture.redeem(&code, "&expires_in=60").await.json();
    assert_eq!(body["expires_in"], 60);
}

/// Authorization codes.
#[tokio::test]
async fn code_is_bound_to_client_redirect_uri_and_verifier() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let public = fixture.obtain_code(&cookie, APP, "openid offline_access").await;
    let code_form = |code: &str, extra_params: &str| format!("grant_type=authorization_code&code={code}{extra_params}");
    let cb = "&redirect_uri=https%3A%2F%2Frp.example%2Fcb";
    let app = "&client_id=app&redirect_uri=https%3A%2F%2Fapp.example%2Fcb";
    let long = "a".repeat(60_000);
    for (client, form) in [
        ("other", code_form(&code, cb)),
        ("web", code_form(&code, "")),
        ("web", code_form(&code, "&redirect_uri=https%3A%2F%2Frp.example%2Fcb%2F")),
        ("web", code_form(&code, &format!("{cb}&code_verifier={VERIFIER}"))),
        ("web", code_form(&code[..42], cb)),
        ("web", code_form("%27%20OR%201%3D1", cb)),
        ("web", code_form(&long, cb)),
        ("app", code_form(&public, app)),
        ("app", code_form(&public, &format!("{app}&code_verifier={}", "x".repeat(43)))),
        ("app", code_form(&public, &format!("{app}&code_verifier={CHALLENGE}"))),
        ("app", code_form(&public, &format!("{app}&code_verifier=short"))),
        ("app", code_form(&code, &format!("{cb}&client_id=app"))),
    ] {
        let response = match client {
            "app" => fixture.call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &form).await,
            _ => fixture.post_form("/token", client, &form).await,
        };
        assert_eq!(response.error(), (400, "invalid_grant".to_owned()), "{client} {form:.90}: {}", response.text);
        assert_eq!(response.json()["error_description"], "Invalid authorization code");
    }
    let missing_code_response = fixture.post_form("/token", "web", "grant_type=authorization_code").await;
    assert_eq!(missing_code_response.error(), (400, "invalid_request".to_owned()));
    assert_eq!(fixture.redeem(&code, "").await.status, 200, "no rejected request consumed the code");
    assert_eq!(fixture.redeem_public(&public).await.status, 200);
    let invalid_resource_response =
        fixture.redeem(&fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await, "&resource=https%3A%2F%2Fa%23f").await;
    assert_eq!(invalid_resource_response.error(), (400, "invalid_target".to_owned()));
    let expired_code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    fixture.advance_time(Duration::from_secs(60));
    assert_eq!(fixture.redeem(&expired_code, "").await.error(), (400, "invalid_grant".to_owned()));
}

/// A public client identifies itself in the form; a client that has a secret must use it.
#[tokio::test]
async fn each_client_authenticates_with_its_own_method() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let public = fixture.obtain_code(&cookie, APP, "openid offline_access").await;
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let form = format!("grant_type=authorization_code&code={code}&redirect_uri=https%3A%2F%2Frp.example%2Fcb");
    let post = |form: String| {
        let fixture = &fixture;
        async move { fixture.call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &form).await }
    };
    let unauthenticated = post(format!("{form}&client_id=web")).await;
    assert_eq!(unauthenticated.error(), (401, "invalid_client".to_owned()));
    let with_secret = post("grant_type=refresh_token&refresh_token=x&client_id=app&client_secret=x".to_owned()).await;
    assert_eq!(with_secret.error(), (401, "invalid_client".to_owned()));
    assert_eq!(fixture.redeem(&code, "").await.status, 200);
    assert_eq!(fixture.redeem_public(&public).await.status, 200);
    let headers = [(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
    let requested = fixture.call("POST", "/introspect", &headers, "token=x&client_id=app").await;
    assert_eq!(requested.error(), (401, "invalid_client".to_owned()), "a public client cannot introspect tokens");
    let client_credentials_response = post("grant_type=client_credentials&client_id=app".to_owned()).await;
    assert_eq!(client_credentials_response.error(), (400, "unauthorized_client".to_owned()));
}

#[tokio::test]
async fn code_reuse_revokes_tokens_from_first_use() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let body = fixture.redeem(&code, "").await.json();
    assert_eq!(fixture.introspect(string_field(&body, "access_token")).await["active"], true);
    assert_eq!(fixture.redeem(&code, "").await.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(fixture.introspect(string_field(&body, "access_token")).await, json!({"active": false}));
    assert_eq!(fixture.introspect(string_field(&body, "refresh_token")).await, json!({"active": false}));
    assert_eq!(fixture.userinfo(string_field(&body, "access_token")).await.status, 401);
    let refreshed = fixture.refresh("web", string_field(&body, "refresh_token"), "").await;
    assert_eq!(refreshed.error(), (400, "invalid_grant".to_owned()));
}

async fn post_concurrently(fixture: &Arc<Fixture>, form: String) -> Vec<TestResponse> {
    let mut requests = JoinSet::new();
    for _ in 0..CONCURRENT_REQUESTS {
        let fixture = Arc::clone(fixture);
        let form = form.clone();
        requests.spawn(async move {
            let authorization = web_basic();
            let headers = [("authorization", authorization.as_str()), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
            fixture.call("POST", "/token", &headers, &form).await
        });
    }
    requests.join_all().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_code_use_succeeds_once_and_its_tokens_are_revoked() {
    let fixture = Arc::new(Fixture::with_user());
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let form = format!("grant_type=authorization_code&code={code}&redirect_uri=https%3A%2F%2Frp.example%2Fcb");
    let responses = post_concurrently(&fixture, form).await;
    let (accepted, rejected): (Vec<_>, Vec<_>) = responses.iter().partition(|response| response.status == 200);
    assert_eq!((accepted.len(), rejected.len()), (1, CONCURRENT_REQUESTS - 1));
    assert!(rejected.iter().all(|response| response.error() == (400, "invalid_grant".to_owned())));
    let body = accepted[0].json();
    assert_eq!(fixture.introspect(string_field(&body, "access_token")).await, json!({"active": false}));
}

/// Many concurrent refreshes with one token leave the family in a single state.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_refreshes_leave_one_successor() {
    let fixture = Arc::new(Fixture::with_user());
    let first = fixture.obtain_user_tokens().await;
    let form = format!("grant_type=refresh_token&refresh_token={}", string_field(&first, "refresh_token"));
    let responses = post_concurrently(&fixture, form).await;
    assert!(responses.iter().all(|response| response.status == 200), "all requests succeed within the grace period");
    let mut successors: Vec<_> =
        responses.iter().map(|response| string_field(&response.json(), "refresh_token").to_owned()).collect();
    successors.sort();
    successors.dedup();
    assert_eq!(successors.len(), 1);
    assert_eq!(fixture.refresh("web", &successors[0], "").await.status, 200);
}

#[tokio::test]
async fn public_client_refresh_token_is_single_use() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let body = fixture.redeem_public(&fixture.obtain_code(&cookie, APP, "openid offline_access").await).await.json();
    let first = string_field(&body, "refresh_token");
    let second = fixture.refresh("app", first, "").await.json();
    assert_eq!(fixture.refresh("app", first, "").await.error(), (400, "invalid_grant".to_owned()));
    let again = fixture.refresh("app", string_field(&second, "refresh_token"), "").await;
    assert_eq!(again.error(), (400, "invalid_grant".to_owned()), "the token family is revoked");
    assert_eq!(fixture.introspect(string_field(&second, "access_token")).await, json!({"active": false}));
}

/// A request that cannot be satisfied consumes nothing; otherwise the retry would be treated as token theft.
#[tokio::test]
async fn oversized_token_request_consumes_neither_code_nor_refresh_token() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let many_audiences = (0..12).map(|n| format!("&audience={n}{}", "a".repeat(1_000))).collect::<Vec<_>>().concat();
    let before = fixture.revision();
    assert_eq!(fixture.redeem(&code, &many_audiences).await.error(), (400, "invalid_request".to_owned()));
    assert_eq!(fixture.revision(), before);
    let body = fixture.redeem(&code, "").await.json();
    let token = string_field(&body, "refresh_token");
    let before = fixture.revision();
    assert_eq!(fixture.refresh("web", token, &many_audiences).await.error(), (400, "invalid_request".to_owned()));
    assert_eq!(fixture.revision(), before);
    assert_eq!(fixture.refresh("web", token, "").await.status, 200);
}

/// Refresh tokens.
#[tokio::test]
async fn refresh_counts_as_account_activity() {
    let fixture = Fixture::with_user();
    let tokens = fixture.obtain_user_tokens().await;
    let anna = [(vo(), LifecycleSubject::User(ANNA))];
    assert_eq!(fixture.activity.drain(), anna);
    let refreshed = fixture.refresh("web", tokens["refresh_token"].as_str().unwrap(), "").await;
    assert_eq!(refreshed.status, 200, "{}", refreshed.text);
    assert_eq!(fixture.activity.drain(), anna);
}

#[tokio::test]
async fn refresh_token_is_limited_to_its_client_and_grant() {
    let fixture = Fixture::with_user();
    let reuse = ClientPatch { reuse_refresh_token: Some(true), ..ClientPatch::default() };
    fixture.patch_client("web", &reuse);
    let body = fixture.obtain_user_tokens().await;
    let token = string_field(&body, "refresh_token");
    let before = fixture.revision();
    for (client, token, extra_params, error) in [
        ("other", token, "", "invalid_grant"),
        ("web", &token[..token.len() - 1], "", "invalid_grant"),
        ("web", string_field(&body, "access_token"), "", "invalid_grant"),
        ("web", "nonsense", "", "invalid_grant"),
        ("web", token, "&scope=openid+storage.read:/", "invalid_scope"),
        ("web", token, "&scope=%22", "invalid_scope"),
        ("web", token, "&expires_in=0", "invalid_request"),
        ("web", token, "&resource=x", "invalid_target"),
        ("web", "", "", "invalid_request"),
    ] {
        let response = fixture.refresh(client, token, extra_params).await;
        assert_eq!(response.error(), (400, error.to_owned()), "{client} {extra_params}: {}", response.text);
        assert!(token.is_empty() || !response.text.contains(token), "an error must not echo the token");
    }
    let narrow =
        fixture.refresh("web", token, "&scope=openid&resource=https%3A%2F%2Fse.example&expires_in=30").await.json();
    assert_eq!((string_field(&narrow, "scope"), &narrow["expires_in"]), ("openid", &json!(30)));
    assert_eq!(decode_claims(string_field(&narrow, "access_token"))["aud"], "https://se.example");
    assert_eq!(string_field(&narrow, "refresh_token"), token, "the client keeps its token");
    assert!(narrow["id_token"].is_string() && decode_claims(string_field(&narrow, "id_token")).get("nonce").is_none());
    assert_eq!(fixture.revision(), before, "the refresh writes nothing");
    let full_scope_tokens = fixture.refresh("web", token, "").await.json();
    assert_eq!(string_field(&full_scope_tokens, "scope"), WEB_SCOPES, "a narrower token does not narrow the grant");
}

/// Applies from the time that the suspension is acknowledged.
#[tokio::test]
async fn suspended_users_tokens_and_codes_are_invalid() {
    let fixture = Fixture::with_user();
    let body = fixture.obtain_user_tokens().await;
    let access = string_field(&body, "access_token");
    let refresh = string_field(&body, "refresh_token");
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    fixture.set_user_active(ANNA, false);
    let response = fixture.refresh("web", refresh, "").await;
    assert_eq!(response.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(response.json()["error_description"], "User anna is not active.");
    assert_eq!(fixture.redeem(&code, "").await.json()["error_description"], "User anna is not active.");
    assert_eq!(fixture.userinfo(access).await.status, 401);
    assert_eq!(fixture.introspect(access).await, json!({"active": false}));
    assert_eq!(fixture.introspect(refresh).await, json!({"active": false}));
    assert!(fixture.authorize(WEB, Some(&cookie)).await.location().starts_with("/login?"));
    fixture.set_user_active(ANNA, true);
    assert_eq!(
        fixture.refresh("web", refresh, "").await.error(),
        (400, "invalid_grant".to_owned()),
        "reactivating the user does not restore the token"
    );
    assert_eq!(fixture.userinfo(access).await.status, 401);
    assert_eq!(fixture.userinfo(string_field(&fixture.obtain_user_tokens().await, "access_token")).await.status, 200);
}

#[tokio::test]
async fn revoking_refresh_token_revokes_its_access_tokens() {
    let fixture = Fixture::with_user();
    let body = fixture.obtain_user_tokens().await;
    let access = string_field(&body, "access_token");
    let refresh = string_field(&body, "refresh_token");
    assert_eq!(fixture.introspect(refresh).await["active"], true);
    let others = fixture.post_form("/revoke", "other", &format!("token={refresh}")).await;
    assert_eq!(
        (others.status, &fixture.introspect(refresh).await["active"]),
        (200, &json!(true)),
        "another client cannot revoke the token"
    );
    let owner_response =
        fixture.post_form("/revoke", "web", &format!("token={refresh}&token_type_hint=nonsense")).await;
    assert_eq!(owner_response.status, 200);
    assert_eq!(fixture.introspect(access).await, json!({"active": false}));
    assert_eq!(fixture.introspect(refresh).await, json!({"active": false}));
    assert_eq!(fixture.refresh("web", refresh, "").await.error(), (400, "invalid_grant".to_owned()));
}

#[tokio::test]
async fn userinfo_requires_a_user_access_token() {
    let fixture = Fixture::with_user();
    let body = fixture.obtain_user_tokens().await;
    let access = string_field(&body, "access_token");
    let bearer = format!("Bearer {access}");
    let form = format!("access_token={access}");
    let posted = fixture.call("POST", "/userinfo", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &form).await;
    assert_eq!((posted.status, &posted.json()["sub"]), (200, &json!(ANNA.to_string())));
    assert_eq!(posted.headers["access-control-allow-origin"], "*");
    let header = fixture.call("POST", "/userinfo", &[("authorization", &bearer)], "").await;
    assert_eq!(header.status, 200);

    let robot = format!("Bearer {}", fixture.obtain_client_token("reader", "").await);
    let id_token = format!("Bearer {}", string_field(&body, "id_token"));
    let refresh = format!("Bearer {}", string_field(&body, "refresh_token"));
    for (authorization, status, error) in [
        (None, 401, ""),
        (Some(robot.as_str()), 403, "insufficient_scope"),
        (Some(id_token.as_str()), 401, "invalid_token"),
        (Some(refresh.as_str()), 401, "invalid_token"),
        (Some("Bearer nonsense"), 401, "invalid_token"),
    ] {
        let headers: Vec<_> = authorization.map(|value| ("authorization", value)).into_iter().collect();
        let response = fixture.call("GET", "/userinfo", &headers, "").await;
        assert_eq!(response.status, status, "{error}: {}", response.text);
        let challenge = response.headers["www-authenticate"].to_str().unwrap();
        assert!(challenge.starts_with("Bearer ") && challenge.contains(error), "{challenge}");
    }
    let form_and_bearer_headers = [("authorization", bearer.as_str()), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
    assert_eq!(fixture.call("POST", "/userinfo", &form_and_bearer_headers, &form).await.status, 400);
    assert_eq!(fixture.get(&format!("/userinfo?{form}")).await.status, 400);
}

#[tokio::test]
async fn tokens_are_counted_by_grant_type() {
    let fixture = Fixture::with_user();
    let body = fixture.obtain_user_tokens().await;
    fixture.refresh("web", string_field(&body, "refresh_token"), "").await;
    fixture.refresh("web", "x", "").await;
    let text = prometheus::TextEncoder::new().encode_to_string(&fixture.registry.gather()).unwrap();
    for line in [
        r#"woad_tokens_total{grant="authorization_code",outcome="issued"} 1"#,
        r#"woad_tokens_total{grant="refresh_token",outcome="issued"} 1"#,
        r#"woad_tokens_total{grant="refresh_token",outcome="refused"} 1"#,
    ] {
        assert!(text.contains(line), "{line} is missing in\n{text}");
    }
}
