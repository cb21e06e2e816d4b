//! Tests of the password grant.

use serde_json::json;
use woad_identity::{Caller, password};
use woad_test_realm::{cheap_password, vo};

use crate::assertion_test::{post, register};
use crate::testing::{ANNA, OAuthError, World};

const ASK: &str = "grant_type=password&client_id=cli";

fn world() -> World {
    let world = World::with_people();
    let grants = json!(["password", "refresh_token"]);
    let fields = json!({"grant_types": grants, "token_endpoint_auth_method": "none",
        "scope": "openid profile offline_access", "allow_introspection": false});
    register(&world, "cli", &fields);
    world
}

#[tokio::test]
async fn name_or_mail_and_password_give_tokens() {
    let world = world();
    for name in ["anna", "ANNA@example.org"] {
        let answer = post(&world, "/token", &format!("{ASK}&username={name}&password=correct+horse")).await;
        assert_eq!(answer.status, 200, "{}", answer.text);
        let body = answer.json();
        assert!(body["id_token"].is_string(), "{body}");
        let token = world.introspect(body["access_token"].as_str().unwrap()).await;
        assert_eq!(token["sub"], json!(ANNA.to_string()));
        let form =
            format!("grant_type=refresh_token&client_id=cli&refresh_token={}", body["refresh_token"].as_str().unwrap());
        assert_eq!(post(&world, "/token", &form).await.status, 200);
    }
}

#[tokio::test]
async fn whoever_guesses_learns_nothing_and_waits() {
    let world = world();
    for name in ["anna", "nobody"] {
        let answer = post(&world, "/token", &format!("{ASK}&username={name}&password=guess")).await;
        assert_eq!(answer.error(), (400, "invalid_grant".to_owned()));
        assert_eq!(answer.json()["error_description"], "Bad credentials");
    }
    let mut last = post(&world, "/token", &format!("{ASK}&username=anna&password=guess")).await;
    for _ in 0..40 {
        last = post(&world, "/token", &format!("{ASK}&username=anna&password=guess")).await;
        if last.status == 429 {
            break;
        }
    }
    assert_eq!(last.status, 429, "{}", last.text);
    assert!(last.headers.contains_key("retry-after"));
}

#[tokio::test]
async fn a_temporary_password_gives_no_token_and_is_no_guess() {
    let world = world();
    let hash = cheap_password();
    world.decided(|tx| password::set_temporary(tx, &vo(), ANNA, &hash, &Caller::system()));
    for _ in 0..50 {
        let answer = post(&world, "/token", &format!("{ASK}&username=anna&password=correct+horse")).await;
        assert_eq!(answer.error(), (400, "invalid_grant".to_owned()));
        let text = "User anna has a temporary password: it has to be replaced at the login page first.";
        assert_eq!(answer.json()["error_description"], text);
    }
}

#[tokio::test]
async fn what_is_refused_before_any_password_is_looked_at() {
    let world = world();
    let who = "&username=anna&password=correct+horse";
    for (form, error) in [
        (format!("{ASK}&username=anna"), "invalid_request"),
        (format!("{ASK}&password=x"), "invalid_request"),
        (format!("{ASK}{who}&scope=email"), "invalid_scope"),
        (format!("grant_type=password&client_id=app{who}"), "unauthorized_client"),
    ] {
        assert_eq!(post(&world, "/token", &form).await.error(), (400, error.to_owned()), "{form}");
    }
    let discovery = world.get("/.well-known/openid-configuration").await.json();
    assert!(!discovery["grant_types_supported"].as_array().unwrap().contains(&json!("password")));
}
