//! Tests of a realm's rate limits and of the callers they apply to.

use axum::body::Body;
use http::Request;
use http::header::{CONTENT_TYPE, HOST};
use serde_json::Value;
use woad_http::Peer;
use woad_identity::Caller;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::vo;

use crate::exchange_test::EXCHANGE;
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, OAuthErrorExt, TestResponse, send};
use crate::user_testing::APP;

impl Fixture {
    fn set_limits(&self, settings: SettingsPatch) {
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    }

    /// Refreshes a token as `app` from an IP address.
    async fn refresh_from(&self, ip: &str, token: &str) -> TestResponse {
        let peer = Peer::Tcp(format!("{ip}:4711").parse().unwrap());
        let request =
            Request::post("/token").header(HOST, HOST_NAME).header(CONTENT_TYPE, FORM_CONTENT_TYPE).extension(peer);
        let form = format!("grant_type=refresh_token&client_id=app&refresh_token={token}");
        send(&self.router, request.body(Body::from(form)).unwrap()).await
    }
}

fn refresh_token(response: &Value) -> &str {
    response["refresh_token"].as_str().unwrap()
}

#[tokio::test]
async fn one_caller_cannot_exhaust_public_client_limit_for_other_users() {
    let fixture = Fixture::with_user();
    let code = fixture.obtain_code(&fixture.sign_in(), APP, "openid offline_access").await;
    let tokens = fixture.redeem_public(&code).await.json();
    fixture.set_limits(SettingsPatch { client_requests_per_minute: Some(5), ..SettingsPatch::default() });
    for _ in 0..5 {
        assert_eq!(fixture.refresh_from("203.0.113.1", "made-up").await.error(), (400, "invalid_grant".to_owned()));
    }
    assert_eq!(fixture.refresh_from("203.0.113.1", "made-up").await.status, 429);
    let good = fixture.refresh_from("198.51.100.1", refresh_token(&tokens)).await;
    assert_eq!(good.status, 200, "{}", good.text);
}

/// A client's last use is recorded with its first token of the day.
#[tokio::test]
async fn user_limit_applies_to_clients_first_token_of_the_day() {
    let fixture = Fixture::with_fts();
    fixture.set_limits(SettingsPatch { person_tokens_per_minute: Some(1), ..SettingsPatch::default() });
    let subject = fixture.obtain_user_tokens().await;
    let exchange = format!("{EXCHANGE}&subject_token={}", subject["access_token"].as_str().unwrap());
    assert_eq!(fixture.post_form("/token", "fts", &exchange).await.status, 429);
}
