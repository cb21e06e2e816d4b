//! Tests of a realm's rate limits and of the callers they apply to.

use axum::body::Body;
use http::Request;
use http::header::{CONTENT_TYPE, HOST};
use serde_json::Value;
use woad_http::Peer;
use woad_identity::Caller;
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::vo;

use crate::exchange_test::EXCHANGE;
use crate::people_testing::APP;
use crate::testing::{Answer, FORM, HOST_NAME, OAuthError, World, send};

impl World {
    fn limit(&self, settings: SettingsPatch) {
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    }

    /// Refreshes a token as `app` from an IP address.
    async fn refresh_from(&self, address: &str, token: &str) -> Answer {
        let peer = Peer::Tcp(format!("{address}:4711").parse().unwrap());
        let request = Request::post("/token").header(HOST, HOST_NAME).header(CONTENT_TYPE, FORM).extension(peer);
        let form = format!("grant_type=refresh_token&client_id=app&refresh_token={token}");
        send(&self.router, request.body(Body::from(form)).unwrap()).await
    }
}

fn refresh_token(answer: &Value) -> &str {
    answer["refresh_token"].as_str().unwrap()
}

#[tokio::test]
async fn nobody_uses_up_the_requests_of_a_public_clients_other_users() {
    let world = World::with_people();
    let code = world.code(&world.sign_in(), APP, "openid offline_access").await;
    let tokens = world.redeem_public(&code).await.json();
    world.limit(SettingsPatch { client_requests_per_minute: Some(5), ..SettingsPatch::default() });
    for _ in 0..5 {
        assert_eq!(world.refresh_from("203.0.113.1", "made-up").await.error(), (400, "invalid_grant".to_owned()));
    }
    assert_eq!(world.refresh_from("203.0.113.1", "made-up").await.status, 429);
    let good = world.refresh_from("198.51.100.1", refresh_token(&tokens)).await;
    assert_eq!(good.status, 200, "{}", good.text);
}

/// A client's last use is recorded with its first token of the day.
#[tokio::test]
async fn a_persons_limit_holds_for_a_clients_first_token_of_the_day() {
    let world = World::with_fts();
    world.limit(SettingsPatch { person_tokens_per_minute: Some(1), ..SettingsPatch::default() });
    let subject = world.tokens().await;
    let exchange = format!("{EXCHANGE}&subject_token={}", subject["access_token"].as_str().unwrap());
    assert_eq!(world.form("/token", "fts", &exchange).await.status, 429);
}
