//! Tests of token exchange as FTS performs it, and of rejected exchanges.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::protocols::oauth::exchange::policy::{ClientSelector, ExchangePolicyFields, create};
use woad_identity::tokens::scope_policy::PolicyRule;
use woad_identity::{Caller, ClientId};
use woad_test_realm::vo;

use crate::testing::{ANNA, Fixture, OAuthErrorExt};

pub(crate) const EXCHANGE: &str = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange";
const TYPE: &str = "urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3A";

pub(crate) fn decode_claims(token: &Value) -> Value {
    let body = token.as_str().unwrap().split('.').nth(1).unwrap();
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(body).unwrap()).unwrap()
}

impl Fixture {
    /// Like [`Fixture::with_user`], plus the client `fts`, which may exchange any token.
    pub(crate) fn with_fts() -> Self {
        let fixture = Self::with_user();
        fixture.create_fts_client("openid offline_access storage.read:/");
        fixture
    }

    /// Creates the client `fts` and its exchange policy.
    pub(crate) fn create_fts_client(&self, scopes: &str) {
        let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token"];
        let fields = ClientPatch {
            client_name: Some("File transfers".into()),
            grant_types: Some(grants.map(str::to_owned).to_vec()),
            scope: Some(scopes.into()),
            ..ClientPatch::default()
        };
        let new = NewClient { id: ClientId::parse("fts").unwrap(), fields, dynamically_registered: false };
        self.realm.insert_client("vo", &new);
        let policy = ExchangePolicyFields {
            description: String::new(),
            rule: PolicyRule::Permit,
            origin: ClientSelector::Any,
            destination: ClientSelector::ById(ClientId::parse("fts").unwrap()),
            scopes: Vec::new(),
        };
        self.run_operation(|tx| create(tx, &vo(), &policy, &Caller::system()));
    }
}

#[tokio::test]
async fn fts_gets_access_and_refresh_token_in_separate_fields() {
    let fixture = Fixture::with_fts();
    let subject = fixture.obtain_client_token("reader", "").await;
    let form = format!(
        "{EXCHANGE}&subject_token={subject}&subject_token_type={TYPE}access_token\
         &requested_token_type={TYPE}refresh_token&scope=storage.read:/data%20offline_access\
         &audience=https%3A%2F%2Fse.example.org"
    );
    let response = fixture.post_form("/token", "fts", &form).await;
    assert_eq!(response.status, 200, "{}", response.text);
    let body = response.json();
    let access = decode_claims(&body["access_token"]);
    assert_eq!((&access["aud"], &access["sub"]), (&json!("https://se.example.org"), &json!("reader")));
    assert_eq!((&access["client_id"], &access["act"]), (&json!("fts"), &json!({"sub": "fts"})));
    assert_eq!(body["issued_token_type"], "urn:ietf:params:oauth:token-type:jwt");
    let refreshed = fixture.refresh("fts", body["refresh_token"].as_str().unwrap(), "").await;
    assert_eq!(refreshed.status, 200, "{}", refreshed.text);
    let refreshed = refreshed.json();
    assert!(refreshed["refresh_token"].is_string());
    let next = decode_claims(&refreshed["access_token"]);
    assert_eq!((&next["aud"], &next["sub"]), (&access["aud"], &access["sub"]));
}

#[tokio::test]
async fn exchanged_user_token_keeps_its_subject() {
    let fixture = Fixture::with_fts();
    let subject = fixture.obtain_user_tokens().await;
    let form = format!("{EXCHANGE}&subject_token={}&scope=openid", subject["access_token"].as_str().unwrap());
    let body = fixture.post_form("/token", "fts", &form).await.json();
    assert_eq!(decode_claims(&body["access_token"])["sub"], ANNA.to_string());
    assert!(body.get("refresh_token").is_none(), "no refresh token was requested");
}

#[tokio::test]
async fn invalid_exchanges_are_rejected_with_a_reason() {
    let fixture = Fixture::with_fts();
    let subject = fixture.obtain_client_token("reader", "").await;
    let id_token = fixture.obtain_user_tokens().await["id_token"].as_str().unwrap().to_owned();
    let subject_param = format!("&subject_token={subject}");
    let exchange_form = |extra_params: &str| format!("{subject_param}{extra_params}");
    for (client, extra_params, status, error) in [
        ("fts", String::new(), 400, "invalid_request"),
        ("fts", "&subject_token=x.y.z".to_owned(), 400, "invalid_request"),
        ("fts", format!("&subject_token={id_token}"), 400, "invalid_request"),
        ("fts", exchange_form(&format!("&subject_token_type={TYPE}id_token")), 400, "invalid_request"),
        ("fts", exchange_form(&format!("&requested_token_type={TYPE}saml2")), 400, "invalid_request"),
        ("fts", exchange_form("&actor_token=x"), 400, "invalid_request"),
        ("fts", exchange_form("&resource=https%3A%2F%2Fa%23f"), 400, "invalid_target"),
        ("fts", exchange_form("&scope=openid%20scim:read"), 400, "invalid_scope"),
        ("fts", exchange_form("&scope=storage.read:/other"), 400, "invalid_scope"),
        ("web", subject_param.clone(), 400, "unauthorized_client"),
    ] {
        let response = fixture.post_form("/token", client, &format!("{EXCHANGE}{extra_params}")).await;
        assert_eq!(response.error(), (status, error.to_owned()), "{client} {extra_params:.80}: {}", response.text);
        assert!(!response.text.contains(&subject), "an error must not echo the token");
    }
    let revoked = fixture.post_form("/revoke", "reader", &format!("token={subject}")).await;
    assert_eq!(revoked.status, 200);
    let response = fixture.post_form("/token", "fts", &format!("{EXCHANGE}{subject_param}")).await;
    assert_eq!(response.json()["error_description"], "Invalid subject token");
}
