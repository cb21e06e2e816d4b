//! Tests of the responses while there is no quorum.

use std::time::Duration;

use prometheus::Registry;
use raft_store_core::{AttemptId, StoreError};
use woad_http::{Metrics, Services};

use crate::testing::{FORM_CONTENT_TYPE, Fixture, OAuthErrorExt, basic};
use crate::user_testing::{WEB, WEB_SCOPES};

/// The state of the grace period, in which a node without a quorum still issues tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum GracePeriod {
    Running,
    Expired,
}

fn lose_quorum(fixture: &mut Fixture, grace_period: GracePeriod, error: StoreError) {
    let is_within_grace = grace_period == GracePeriod::Running;
    let metrics = Metrics::register(&Registry::new()).unwrap();
    fixture.router = crate::router(Services::new(fixture.realm.isolated_store(is_within_grace, error), metrics));
}

const STORE_UNAVAILABLE: StoreError = StoreError::Unavailable { retry_after: Duration::from_millis(300) };
const GRANT: &str = "grant_type=client_credentials";

#[tokio::test]
async fn within_grace_period_tokens_are_issued_but_none_is_reported_active() {
    let mut fixture = Fixture::new();
    let token = fixture.obtain_client_token("reader", "").await;
    lose_quorum(&mut fixture, GracePeriod::Running, STORE_UNAVAILABLE);
    assert_eq!(fixture.post_form("/token", "reader", GRANT).await.status, 200);
    for path in ["/jwk", "/.well-known/openid-configuration"] {
        assert_eq!(fixture.get(path).await.status, 200, "{path}");
    }
    for (path, client) in [("/introspect", "watcher"), ("/revoke", "reader")] {
        let response = fixture.post_form(path, client, &format!("token={token}")).await;
        assert_eq!(response.error(), (503, "temporarily_unavailable".to_owned()), "{path}");
        assert_eq!(response.headers["retry-after"], "1");
    }
}

#[tokio::test]
async fn after_grace_period_no_token_is_issued() {
    let mut fixture = Fixture::new();
    lose_quorum(&mut fixture, GracePeriod::Expired, STORE_UNAVAILABLE);
    let response = fixture.post_form("/token", "reader", GRANT).await;
    assert_eq!(response.error(), (503, "temporarily_unavailable".to_owned()));
    assert_eq!(response.headers["retry-after"], "1");
    assert_eq!(fixture.get("/jwk").await.status, 200);
    let other_host_response = fixture.call("GET", "/jwk", &[("host", "unknown.example")], "").await;
    assert_eq!(other_host_response.status, 503);
}

#[tokio::test]
async fn revocation_with_unknown_outcome_is_neither_success_nor_failure() {
    let mut fixture = Fixture::new();
    let token = fixture.obtain_client_token("reader", "").await;
    for (error, status) in [
        (StoreError::OutcomeUnknown { attempt: AttemptId([0; 16]) }, 503),
        (StoreError::Contended, 503),
        (StoreError::Sealed, 503),
        (StoreError::Stopped, 503),
        (StoreError::Full, 507),
    ] {
        lose_quorum(&mut fixture, GracePeriod::Running, error.clone());
        let response = fixture.post_form("/revoke", "reader", &format!("token={token}")).await;
        assert_eq!(response.error(), (status, "temporarily_unavailable".to_owned()), "{error}");
    }
}

/// A node returns a rejection only if it is known to be correct. Within the grace period, a client that was
/// created or had its secret rotated on another node is told to retry, and a client that was disabled earlier gets no
/// token.
#[tokio::test]
async fn within_grace_period_no_rejection_is_final_and_disabled_clients_get_no_token() {
    let mut fixture = Fixture::new();
    fixture.set_client_active("idle", false);
    lose_quorum(&mut fixture, GracePeriod::Running, STORE_UNAVAILABLE);
    for (client, form) in [
        ("idle", GRANT),
        ("made-elsewhere", GRANT),
        ("reader", "grant_type=client_credentials&scope=granted-elsewhere"),
    ] {
        let response = fixture.post_form("/token", client, form).await;
        assert_eq!(response.error(), (503, "temporarily_unavailable".to_owned()), "{client} {form}: {}", response.text);
        assert_eq!(response.headers["retry-after"], "1");
    }
    let headers = [("authorization", &*basic("reader", "renewed-elsewhere")), ("content-type", FORM_CONTENT_TYPE)];
    assert_eq!(fixture.call("POST", "/token", &headers, GRANT).await.status, 503);
    // A request that is invalid in any state is rejected immediately.
    for form in ["grant_type=password", "grant_type=client_credentials&scope=a%22"] {
        assert_eq!(fixture.post_form("/token", "reader", form).await.status, 400, "{form}");
    }
    let headers = [("content-type", FORM_CONTENT_TYPE)];
    assert_eq!(fixture.call("POST", "/token", &headers, GRANT).await.status, 401, "no credentials at all");
}

/// Codes, refresh tokens and authorization requests are never decided from stale state, and an unknown outcome is never
/// reported as a rejection.
#[tokio::test]
async fn sign_in_fails_without_quorum() {
    let mut fixture = Fixture::with_user();
    let tokens = fixture.obtain_user_tokens().await;
    let access = tokens["access_token"].as_str().unwrap();
    let refresh = tokens["refresh_token"].as_str().unwrap();
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    for error in [STORE_UNAVAILABLE, StoreError::OutcomeUnknown { attempt: AttemptId([0; 16]) }, StoreError::Contended]
    {
        lose_quorum(&mut fixture, GracePeriod::Running, error);
        for response in [fixture.redeem(&code, "").await, fixture.refresh("web", refresh, "").await] {
            assert_eq!(response.error(), (503, "temporarily_unavailable".to_owned()));
            assert_eq!(response.headers["retry-after"], "1");
        }
        assert_eq!(fixture.userinfo(access).await.status, 503);
        let page = fixture.authorize(WEB, Some(&cookie)).await;
        assert_eq!((page.status, page.headers.get("location")), (503, None));
        assert_eq!(page.headers["retry-after"], "1");
    }
}
