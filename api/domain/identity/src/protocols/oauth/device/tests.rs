//! Tests for what users see of a device's request, and for the effect of their decision.

use std::time::Duration;

use serde_json::json;

use super::testing::{DeviceFixture, SCOPES};
use super::*;
use crate::RecordKey as _;
use crate::authentication::signin::ThrottledError;
use crate::clients::client::{ClientPatch, GrantType};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, WEB_QUERY};
use crate::protocols::oauth::authorize::{AuthorizeDecision, AuthorizeError};
use crate::testing::{id, vo};
use crate::tokens::consent::ConsentDuration;
use crate::tokens::scope::ScopeRequestError;
use crate::tokens::token::IssueTokenError;

fn unknown_code() -> UserCode {
    UserCode::parse("ZZZZ-ZZZZ").unwrap()
}

#[test]
fn prompt_shows_the_client_and_its_scopes() {
    let devices = DeviceFixture::new();
    let codes = devices.request_codes("web");
    assert_eq!(codes.expires_in, 600);
    let displayed = devices.lookup(codes.user_code).unwrap();
    assert_eq!((displayed.client.client_id().as_str(), displayed.scopes.to_string().as_str()), ("web", SCOPES));
    assert_eq!(displayed.ip, Some("198.51.100.7".parse().unwrap()));
    assert!(
        !devices.flow.fixture.state_contains(codes.device_code.reveal().as_bytes()),
        "only the device code's hash is stored"
    );

    // The client's own lifetime applies, and a request without scopes gets all of the client's scopes.
    let fields = ClientPatch { device_code_validity_seconds: Some(60), ..ClientPatch::default() };
    devices.flow.patch_client("web", &fields);
    let codes = devices.try_request_codes("web", "").unwrap();
    assert_eq!(codes.expires_in, 60);
    let all_scopes = "openid profile email offline_access storage.read:/";
    assert_eq!(devices.lookup(codes.user_code).unwrap().scopes.to_string(), all_scopes);
}

#[test]
fn unauthorized_client_gets_no_code() {
    let devices = DeviceFixture::new();
    let rejection_for = |client, query| match devices.try_request_codes(client, query) {
        Err(DeviceAuthorizationError::Denied(rejection)) => rejection,
        other => panic!("{other:?}"),
    };
    assert_eq!(rejection_for("native", ""), IssueTokenError::GrantTypeNotAllowed(GrantType::DeviceCode));
    let scope = rejection_for("web", "scope=openid%20scim%3Aread");
    assert!(
        matches!(scope, IssueTokenError::Scope(ScopeRequestError::NotAllowed(scope)) if scope.as_str() == "scim:read")
    );
    devices
        .flow
        .fixture
        .transact(|tx| crate::clients::client::set_active(tx, &vo(), &id("web"), false, &crate::testing::root()))
        .unwrap();
    assert_eq!(rejection_for("web", ""), IssueTokenError::ClientSuspended);
}

#[test]
fn a_user_code_belongs_to_one_device() {
    let devices = DeviceFixture::new();
    let request =
        crate::protocols::oauth::authorize::AuthorizationRequest::parse_device_request(&id("web"), &[]).unwrap();
    let authorize_device = |device_code: u8, user_codes| {
        let seed = DeviceSeed { device_code: [device_code; 32], user_codes };
        devices.flow.fixture.transact(|tx| {
            let client = crate::clients::client::get(tx, &vo(), &id("web"))?.unwrap();
            create_authorization(
                tx,
                &crate::realms::realm::get(tx, &vo())?.unwrap(),
                &client,
                &request,
                &seed,
                &crate::testing::root(),
            )
        })
    };
    let first = authorize_device(1, [[1; 8]; 4]).unwrap();
    assert_eq!(authorize_device(2, [[1; 8]; 4]).unwrap_err(), DeviceAuthorizationError::UserCodesExhausted);
    let second = authorize_device(3, [[1; 8], [1; 8], [2; 8], [3; 8]]).unwrap();
    assert_ne!(second.user_code, first.user_code);
    devices.flow.fixture.advance_seconds(600 + EXPIRED_RETENTION_MS / 1000);
    assert_eq!(
        authorize_device(4, [[1; 8]; 4]).unwrap().user_code,
        first.user_code,
        "the user code can be reused after its retention"
    );
}

/// A lesson from INDIGO IAM, where an attacker who sends a user a link gets that user's tokens if the client was
/// approved before.
#[test]
fn remembered_consent_never_approves_a_device() {
    let devices = DeviceFixture::new();
    devices.flow.approve(WEB_QUERY, Some((SCOPES, ConsentDuration::UntilRevoked))).unwrap();
    assert!(
        matches!(devices.flow.evaluate(WEB_QUERY), AuthorizeDecision::Grant(_)),
        "the browser flow remembers consent"
    );
    let codes = devices.request_codes("web");
    devices.lookup(codes.user_code).unwrap();
    assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::Pending);
}

#[test]
fn decision_applies_only_to_its_own_code() {
    let devices = DeviceFixture::new();
    let web_codes = devices.request_codes("web");
    let other_codes = devices.request_codes("other");
    devices.lookup(web_codes.user_code).unwrap();
    devices.lookup(other_codes.user_code).unwrap();
    devices.approve(web_codes.user_code, SCOPES).unwrap();
    assert!(devices.poll("web", &web_codes).is_ok());
    assert_eq!(devices.poll("other", &other_codes).unwrap_err(), PollError::Pending);
    devices.deny(other_codes.user_code).unwrap();
    assert_eq!(devices.poll("other", &other_codes).unwrap_err(), PollError::Denied);
    let events: Vec<_> = devices.flow.fixture.events().into_iter().rev().take(2).collect();
    assert_eq!((&events[0]["what"], &events[1]["what"]), (&json!("device_code.deny"), &json!("device_code.approve")));
    assert_eq!(events[1]["changes"]["asked_from"], "198.51.100.7");
    assert_eq!(events[1]["object"], ANNA.to_string());
}

#[test]
fn decision_is_final_and_idempotent() {
    let devices = DeviceFixture::new();
    let approved = devices.request_and_approve("web");
    let before = devices.revision();
    assert_eq!(devices.approve(approved.user_code, SCOPES), Ok(()));
    assert_eq!(devices.revision(), before, "nothing is written");
    assert_eq!(devices.deny(approved.user_code), Err(UserCodeError::AlreadyDecided));
    assert_eq!(devices.lookup(approved.user_code), Err(UserCodeError::AlreadyDecided));
    devices.flow.sign_in(BEN);
    assert_eq!(devices.approve(approved.user_code, SCOPES), Err(UserCodeError::AlreadyDecided), "another user decided");

    let denied = devices.request_codes("web");
    devices.deny(denied.user_code).unwrap();
    assert_eq!(devices.deny(denied.user_code), Ok(()));
    assert_eq!(devices.approve(denied.user_code, SCOPES), Err(UserCodeError::AlreadyDecided));
}

#[test]
fn only_the_displayed_scopes_can_be_approved() {
    let devices = DeviceFixture::new();
    let codes = devices.request_codes("web");
    for displayed in ["", "openid", "openid profile email offline_access"] {
        assert_eq!(devices.approve(codes.user_code, displayed), Err(UserCodeError::ScopesChanged), "{displayed}");
    }
    devices.flow.patch_client("web", &ClientPatch { scope: Some("openid".into()), ..ClientPatch::default() });
    let rejection = devices.approve(codes.user_code, SCOPES).unwrap_err();
    assert!(matches!(rejection, UserCodeError::Denied(AuthorizeError::InvalidScope(_))), "{rejection:?}");
    assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::Pending);
}

#[test]
fn expired_code_and_deleted_client_are_reported() {
    let devices = DeviceFixture::new();
    let old = devices.request_codes("web");
    let deleted_client_codes = devices.request_codes("app");
    let root = crate::testing::root();
    devices.flow.fixture.transact(|tx| crate::clients::client::delete(tx, &vo(), &id("app"), &root)).unwrap();
    assert_eq!(devices.lookup(deleted_client_codes.user_code), Err(UserCodeError::ClientUnavailable));
    devices.flow.fixture.advance_seconds(600);
    assert_eq!(devices.lookup(old.user_code), Err(UserCodeError::Expired));
    assert_eq!(devices.approve(old.user_code, SCOPES), Err(UserCodeError::Expired));
    assert_eq!(devices.deny(old.user_code), Err(UserCodeError::Expired));
    assert_eq!(devices.lookup(unknown_code()), Err(UserCodeError::NotFound));
}

#[test]
fn request_can_require_a_new_login() {
    let devices = DeviceFixture::new();
    devices.flow.fixture.advance_seconds(100);
    let codes = devices.try_request_codes("web", "prompt=login&scope=openid").unwrap();
    assert_eq!(devices.lookup(codes.user_code), Err(UserCodeError::LoginRequired));
    assert_eq!(devices.approve(codes.user_code, "openid"), Err(UserCodeError::LoginRequired));
    devices.flow.sign_in(ANNA);
    assert_eq!(devices.approve(codes.user_code, "openid"), Ok(()));

    devices.flow.patch_client("other", &ClientPatch { default_max_age: Some(60), ..ClientPatch::default() });
    devices.flow.fixture.advance_seconds(200);
    let codes = devices.try_request_codes("other", "scope=openid").unwrap();
    assert_eq!(devices.lookup(codes.user_code), Err(UserCodeError::LoginRequired));
}

#[test]
fn guesses_are_throttled_by_user_and_by_network() {
    let devices = DeviceFixture::new();
    let codes = devices.request_codes("web");
    for guess in 0..6 {
        assert_eq!(devices.lookup(unknown_code()), Err(UserCodeError::NotFound), "{guess}");
    }
    assert_eq!(devices.flow.last_event(), "device_code.delayed");
    let wait = UserCodeError::Throttled(ThrottledError { retry_after: Duration::from_secs(1) });
    assert_eq!(devices.lookup(unknown_code()).unwrap_err(), wait);
    assert_eq!(devices.lookup(codes.user_code).unwrap_err(), wait, "the code's validity is not revealed");
    assert_eq!(devices.approve(codes.user_code, SCOPES).unwrap_err(), wait);
    devices.flow.sign_in(BEN);
    assert!(devices.lookup(codes.user_code).is_ok(), "other users are not affected");
    devices.flow.sign_in(ANNA);
    devices.flow.fixture.advance_seconds(1);
    assert!(devices.lookup(codes.user_code).is_ok());
}
