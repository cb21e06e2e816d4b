//! Tests of the password grant.

use serde_json::json;
use woad_identity::Caller;
use woad_identity::authentication::password;
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::events::rejection::FlushKind;
use woad_test_realm::{cheap_password_hash, vo};

use crate::assertion_test::{post, register};
use crate::testing::{ANNA, Fixture, OAuthErrorExt};

const GRANT: &str = "grant_type=password&client_id=cli";

fn password_grant_fixture() -> Fixture {
    let fixture = Fixture::with_user();
    let grants = json!(["password", "refresh_token"]);
    let fields = json!({"grant_types": grants, "token_endpoint_auth_method": "none",
        "scope": "openid profile offline_access", "allow_introspection": false});
    register(&fixture, "cli", &fields);
    fixture
}

#[tokio::test]
async fn username_or_email_with_password_yields_tokens() {
    let fixture = password_grant_fixture();
    for name in ["anna", "ANNA@example.org"] {
        let response = post(&fixture, "/token", &format!("{GRANT}&username={name}&password=correct+horse")).await;
        assert_eq!(response.status, 200, "{}", response.text);
        let body = response.json();
        assert!(body["id_token"].is_string(), "{body}");
        let token = fixture.introspect(body["access_token"].as_str().unwrap()).await;
        assert_eq!(token["sub"], json!(ANNA.to_string()));
        let form =
            format!("grant_type=refresh_token&client_id=cli&refresh_token={}", body["refresh_token"].as_str().unwrap());
        assert_eq!(post(&fixture, "/token", &form).await.status, 200);
    }
}

#[tokio::test]
async fn password_guessing_reveals_nothing_and_is_throttled() {
    let fixture = password_grant_fixture();
    for name in ["anna", "unknown-user"] {
        let response = post(&fixture, "/token", &format!("{GRANT}&username={name}&password=guess")).await;
        assert_eq!(response.error(), (400, "invalid_grant".to_owned()));
        assert_eq!(response.json()["error_description"], "Bad credentials");
    }
    let mut last = post(&fixture, "/token", &format!("{GRANT}&username=anna&password=guess")).await;
    for _ in 0..40 {
        last = post(&fixture, "/token", &format!("{GRANT}&username=anna&password=guess")).await;
        if last.status == 429 {
            break;
        }
    }
    assert_eq!(last.status, 429, "{}", last.text);
    assert!(last.headers.contains_key("retry-after"));
}

#[tokio::test]
async fn temporary_password_yields_no_token_and_is_listed_but_not_throttled() {
    let fixture = password_grant_fixture();
    let hash = cheap_password_hash();
    fixture.run_operation(|tx| password::set_temporary(tx, &vo(), ANNA, &hash, &Caller::system()));
    for _ in 0..50 {
        let response = post(&fixture, "/token", &format!("{GRANT}&username=anna&password=correct+horse")).await;
        assert_eq!(response.error(), (400, "invalid_grant".to_owned()));
        let text = "User anna has a temporary password: it has to be replaced at the login page first.";
        assert_eq!(response.json()["error_description"], text);
    }
    let (_, batch) = fixture.rejections.pending_batches(FlushKind::Periodic).pop().unwrap();
    let counts: Vec<_> =
        batch.by_origin.into_iter().map(|(origin, count)| (origin.subject, origin.reason, count)).collect();
    assert_eq!(counts, [(ANNA.to_string(), Some(SignInFailure::ActionRequired), 50)]);
}

#[tokio::test]
async fn invalid_requests_are_rejected_before_password_check() {
    let fixture = password_grant_fixture();
    let credentials = "&username=anna&password=correct+horse";
    for (form, error) in [
        (format!("{GRANT}&username=anna"), "invalid_request"),
        (format!("{GRANT}&password=x"), "invalid_request"),
        (format!("{GRANT}{credentials}&scope=email"), "invalid_scope"),
        (format!("grant_type=password&client_id=app{credentials}"), "unauthorized_client"),
    ] {
        assert_eq!(post(&fixture, "/token", &form).await.error(), (400, error.to_owned()), "{form}");
    }
    let discovery = fixture.get("/.well-known/openid-configuration").await.json();
    assert!(!discovery["grant_types_supported"].as_array().unwrap().contains(&json!("password")));
}
