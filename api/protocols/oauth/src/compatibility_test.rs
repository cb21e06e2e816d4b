//! Compatibility tests: requests as real-world clients send them, all of which must be accepted.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_identity::ClientId;
use woad_identity::clients::client::{ClientPatch, NewClient};

use crate::testing::{FORM_CONTENT_TYPE, Fixture, OAuthErrorExt, TestResponse, basic, secret};
use crate::user_testing::{APP, VERIFIER, WEB, WEB_SCOPES};

const GRANT: &str = "grant_type=client_credentials";

fn decode_jwt_part(token: &Value, index: usize) -> Value {
    let text = token.as_str().unwrap().split('.').nth(index).unwrap();
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(text).unwrap()).unwrap()
}

async fn post(fixture: &Fixture, path: &str, authorization: Option<&str>, form: &str) -> TestResponse {
    let authorization = authorization.map(|value| (AUTHORIZATION.as_str(), value));
    let headers: Vec<_> = authorization.into_iter().chain([(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)]).collect();
    fixture.call("POST", path, &headers, form).await
}

/// `JupyterHub` sends its secret in the form unless configured otherwise.
#[tokio::test]
async fn secret_is_accepted_in_header_or_form_whichever_is_registered() {
    let fixture = Fixture::new();
    for client in ["reader", "poster"] {
        let in_form = format!("{GRANT}&client_id={client}&client_secret={}", secret(client));
        let in_header = basic(client, &secret(client));
        for (authorization, form, status) in [
            (None, in_form.as_str(), 200),
            (Some(in_header.as_str()), GRANT, 200),
            // Debian's oidc-agent sends both.
            (Some(in_header.as_str()), in_form.as_str(), 200),
            (Some(in_header.as_str()), &format!("{in_form}x"), 400),
            (None, &format!("{in_form}x"), 401),
        ] {
            let response = post(&fixture, "/token", authorization, form).await;
            assert_eq!(response.status, status, "{client} {form}: {}", response.text);
        }
    }
}

/// `oidc-agent` sends Basic with an empty password for a client that has no secret.
#[tokio::test]
async fn public_client_may_send_empty_secret() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, APP, "openid offline_access").await;
    let empty_secret = basic("app", "");
    let redirect = "redirect_uri=https%3A%2F%2Fapp.example%2Fcb";
    let form = format!("grant_type=authorization_code&code={code}&{redirect}&code_verifier={VERIFIER}&client_id=app");
    let response = post(&fixture, "/token", Some(&empty_secret), &form).await;
    assert_eq!(response.status, 200, "{}", response.text);
    let token = response.json()["refresh_token"].as_str().unwrap().to_owned();
    let form = format!("grant_type=refresh_token&refresh_token={token}");
    let refreshed = post(&fixture, "/token", Some(&empty_secret), &form).await;
    assert_eq!(refreshed.status, 200, "{}", refreshed.text);
    let token = refreshed.json()["refresh_token"].as_str().unwrap().to_owned();
    assert_eq!(fixture.introspect(&token).await["active"], true);
    assert_eq!(post(&fixture, "/revoke", Some(&empty_secret), &format!("token={token}")).await.status, 200);
    assert_eq!(fixture.introspect(&token).await["active"], false);

    let empty = basic("web", "");
    for client in [&empty, &empty_secret] {
        let requested = post(&fixture, "/token", Some(client), GRANT).await;
        assert_ne!(
            requested.status, 200,
            "a confidential client must send its secret, and a public client gets no token of its own"
        );
    }
}

/// RFC 6749 §2.3.1 requires both halves of Basic credentials to be form-encoded; most clients send them unencoded.
#[tokio::test]
async fn basic_credentials_are_accepted_encoded_or_raw() {
    let fixture = Fixture::new();
    for id in ["grid+cms", "100%cms", "a%41b", "plain"] {
        let fields = ClientPatch {
            client_name: Some("A robot".into()),
            grant_types: Some(vec!["client_credentials".into()]),
            ..ClientPatch::default()
        };
        let new = NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false };
        fixture.realm.insert_client("vo", &new);
        let encoded = id.bytes().map(|byte| format!("%{byte:02X}")).collect::<Vec<_>>().concat();
        for written in [id, encoded.as_str()] {
            let response = post(&fixture, "/token", Some(&basic(written, &secret(id))), GRANT).await;
            assert_eq!(response.status, 200, "{written}: {}", response.text);
            let claims = decode_jwt_part(&response.json()["access_token"], 1);
            assert_eq!((&claims["sub"], &claims["client_id"]), (&json!(id), &json!(id)));
            let wrong = post(&fixture, "/token", Some(&basic(written, "wrong")), GRANT).await;
            assert_eq!(wrong.error(), (401, "invalid_client".to_owned()));
        }
    }
}

/// OpenID Connect Core §3.1.3.7 (7): unless the client registers another algorithm, ID tokens use RS256, whatever
/// algorithm signs access tokens.
#[tokio::test]
async fn id_tokens_are_signed_as_relying_parties_expect() {
    let fixture = Fixture::with_user();
    let signing_alg = |body: &Value, name: &str| decode_jwt_part(&body[name], 0)["alg"].clone();
    let body = fixture.obtain_user_tokens().await;
    assert_eq!((signing_alg(&body, "id_token"), signing_alg(&body, "access_token")), (json!("RS256"), json!("ES256")));
    let again = fixture.refresh("web", body["refresh_token"].as_str().unwrap(), "").await.json();
    assert_eq!(signing_alg(&again, "id_token"), "RS256");
    let document = fixture.get("/.well-known/openid-configuration").await.json();
    assert_eq!(
        document["id_token_signing_alg_values_supported"][0], "RS256",
        "some clients use the first algorithm listed"
    );
}

#[tokio::test]
async fn grants_are_valid_again_when_client_is_re_enabled() {
    let fixture = Fixture::with_user();
    let body = fixture.obtain_user_tokens().await;
    let access = body["access_token"].as_str().unwrap();
    let refresh = body["refresh_token"].as_str().unwrap();
    fixture.set_client_active("web", false);
    assert_eq!(fixture.refresh("web", refresh, "").await.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(fixture.introspect(access).await, json!({"active": false}));
    fixture.set_client_active("web", true);
    assert_eq!(fixture.introspect(access).await, json!({"active": false}), "a revoked access token stays revoked");
    let refreshed = fixture.refresh("web", refresh, "").await;
    assert_eq!(refreshed.status, 200, "{}", refreshed.text);
    assert_eq!(fixture.introspect(refreshed.json()["access_token"].as_str().unwrap()).await["active"], true);
}

/// OpenID Connect Core §5.3: the access token from a sign-in is valid for userinfo, whatever its audience.
#[tokio::test]
async fn userinfo_accepts_token_for_any_audience() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let query = format!("{WEB}&resource=https%3A%2F%2Fse.example");
    let body = fixture.redeem(&fixture.obtain_code(&cookie, &query, WEB_SCOPES).await, "").await.json();
    assert_eq!(decode_jwt_part(&body["access_token"], 1)["aud"], "https://se.example");
    let response = fixture.userinfo(body["access_token"].as_str().unwrap()).await;
    assert_eq!((response.status, &response.json()["preferred_username"]), (200, &json!("anna")), "{}", response.text);
}

/// Some clients join the issuer, which ends in `/`, with a path that begins with `/`.
#[tokio::test]
async fn public_documents_are_served_with_doubled_leading_slash() {
    let fixture = Fixture::new();
    for path in ["/.well-known/openid-configuration", "/.well-known/oauth-authorization-server", "/jwk"] {
        let canonical_response = fixture.get(path).await;
        let doubled = fixture.get(&format!("/{path}")).await;
        assert_eq!((doubled.status, &doubled.text), (200, &canonical_response.text), "{path}");
        assert_eq!(doubled.headers["access-control-allow-origin"], "*");
    }
    for path in ["//introspect", "//userinfo", "///jwk", "//jwk//", "//jwk/../token", "/x//jwk"] {
        assert_eq!(fixture.get(path).await.status, 400, "{path}");
    }
}

/// `oidc-token --aud` requests a different audience each time, whereas a `resource` restricts later tokens (RFC 8707
/// §2.2).
#[tokio::test]
async fn only_resource_parameter_restricts_later_tokens() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    for (requested, refresh_params, status) in [
        ("&audience=https%3A%2F%2Fa.example", "&audience=https%3A%2F%2Fb.example", 200),
        ("&audience=https%3A%2F%2Fa.example", "&aud=https%3A%2F%2Fb.example", 200),
        ("&audience=https%3A%2F%2Fa.example", "&resource=https%3A%2F%2Fb.example", 200),
        ("&resource=https%3A%2F%2Fa.example", "&audience=https%3A%2F%2Fb.example", 400),
        ("&resource=https%3A%2F%2Fa.example", "&resource=https%3A%2F%2Fb.example", 400),
    ] {
        let code = fixture.obtain_code(&cookie, &format!("{WEB}{requested}"), WEB_SCOPES).await;
        let body = fixture.redeem(&code, "").await.json();
        assert_eq!(decode_jwt_part(&body["access_token"], 1)["aud"], "https://a.example");
        let refreshed = fixture.refresh("web", body["refresh_token"].as_str().unwrap(), refresh_params).await;
        assert_eq!(refreshed.status, status, "{requested} {refresh_params}: {}", refreshed.text);
        if status == 200 {
            let token = refreshed.json();
            assert_eq!(decode_jwt_part(&token["access_token"], 1)["aud"], "https://b.example");
            let refreshed_tokens = fixture.refresh("web", token["refresh_token"].as_str().unwrap(), "").await.json();
            assert_eq!(
                decode_jwt_part(&refreshed_tokens["access_token"], 1)["aud"],
                "https://a.example",
                "the audience is the one originally requested"
            );
        }
    }
}
