//! Tests for when and how often a device gets its tokens.

use raft_store_core::{Read, Revision, TxDecision};
use serde_json::json;

use super::testing::{DeviceFixture, SCOPES};
use super::*;
use crate::RecordKey as _;
use crate::access::Caller;
use crate::authentication::session::testing::set_active;
use crate::clients::client::{ClientNotBefore, ClientPatch};
use crate::protocols::oauth::authorize::testing::{ANNA, VERIFIER, challenge, decode_claims};
use crate::restore::{IncarnationTag, RestoreInfo, begin_incarnation, incarnation_of};
use crate::testing::{id, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};

#[test]
fn a_poll_before_the_approval_writes_nothing() {
    let devices = DeviceFixture::new();
    let codes = devices.request_codes("web");
    let before = devices.revision();
    for _ in 0..3 {
        assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::Pending);
    }
    assert_eq!(devices.poll("other", &codes).unwrap_err(), PollError::ClientMismatch);
    assert_eq!(devices.revision(), before);
}

#[test]
fn approved_device_gets_the_approved_scopes() {
    let devices = DeviceFixture::new();
    let redeemed = devices.poll("web", &devices.request_and_approve("web")).unwrap();
    assert_eq!(redeemed.permit.scopes().to_string(), SCOPES);
    assert!(redeemed.permit.has_id_token() && redeemed.refresh_token.is_some());
    assert_eq!(redeemed.user.id(), ANNA);
    let access = devices.flow.issue_access_token(&redeemed.permit);
    assert!(devices.flow.fixture.is_active(&access));
    assert!(devices.flow.refresh("web", redeemed.refresh_token.unwrap().reveal()).is_ok());

    devices.flow.patch_client(
        "web",
        &ClientPatch {
            grant_types: Some(vec!["urn:ietf:params:oauth:grant-type:device_code".into()]),
            ..ClientPatch::default()
        },
    );
    assert!(
        devices.poll("web", &devices.request_and_approve("web")).unwrap().refresh_token.is_none(),
        "a client without the refresh grant gets no refresh token"
    );
}

#[test]
fn device_that_lost_the_response_gets_the_same_refresh_token() {
    for client in ["web", "app"] {
        let devices = DeviceFixture::new();
        let codes = devices.request_and_approve(client);
        let refresh_token = |redeemed: crate::protocols::oauth::code::RedeemedGrant| {
            redeemed.refresh_token.unwrap().reveal().to_owned()
        };
        let first = refresh_token(devices.poll(client, &codes).unwrap());
        assert!(!devices.flow.fixture.state_contains(first.as_bytes()), "the refresh token is not stored");
        let before = devices.revision();
        devices.flow.fixture.advance_seconds(RETRY_WINDOW_MS / 1000 - 1);
        assert_eq!(refresh_token(devices.poll(client, &codes).unwrap()), first);
        assert_eq!(devices.revision(), before, "the repetition writes nothing");

        // Once the device has used the refresh token, it evidently received it, so a delayed poll changes nothing.
        let next = devices.flow.refresh(client, &first).unwrap();
        assert_eq!(devices.poll(client, &codes).unwrap_err(), PollError::AlreadyRedeemed);
        assert!(devices.flow.refresh(client, &next).is_ok());
    }
}

#[test]
fn late_reuse_of_a_code_revokes_the_grant() {
    let devices = DeviceFixture::new();
    let codes = devices.request_and_approve("web");
    let redeemed = devices.poll("web", &codes).unwrap();
    let access = devices.flow.issue_access_token(&redeemed.permit);
    let refresh = redeemed.refresh_token.unwrap();
    devices.flow.fixture.advance_seconds(RETRY_WINDOW_MS / 1000);
    assert_eq!(devices.poll("other", &codes).unwrap_err(), PollError::ClientMismatch);
    assert!(devices.flow.fixture.is_active(&access), "a poll by another client revokes nothing");
    assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::Reused);
    assert_eq!(devices.flow.last_event(), "device_code.reuse");
    assert!(!devices.flow.fixture.is_active(&access));
    assert!(devices.flow.refresh("web", refresh.reveal()).is_err());
    let before = devices.revision();
    assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::Reused);
    assert_eq!(devices.revision(), before, "a reuse is recorded only once");
}

#[test]
fn codes_expire_but_a_last_minute_approval_is_valid() {
    let devices = DeviceFixture::new();
    let unapproved_codes = devices.request_codes("web");
    let late_codes = devices.request_codes("web");
    devices.flow.fixture.advance_seconds(599);
    devices.approve(late_codes.user_code, SCOPES).unwrap();
    devices.flow.fixture.advance_seconds(200);
    assert_eq!(devices.poll("web", &unapproved_codes).unwrap_err(), PollError::Expired);
    assert!(devices.poll("web", &late_codes).is_ok());
    let forgotten = devices.request_and_approve("web");
    devices.flow.fixture.advance_seconds(700);
    assert_eq!(devices.poll("web", &forgotten).unwrap_err(), PollError::Expired);
    assert_eq!(
        devices.poll("web", &unapproved_codes).unwrap_err(),
        PollError::NotFound,
        "the expired code was removed"
    );
}

#[test]
fn malformed_code_is_unknown() {
    let devices = DeviceFixture::new();
    let codes = devices.request_and_approve("web");
    let long = "a".repeat(1 << 20);
    let code = codes.device_code.reveal();
    for bad in ["", "' OR 1=1", &long, &code[..42], &format!("{code}="), &format!(" {code}")] {
        assert_eq!(devices.poll_with("web", bad, |_| {}).unwrap_err(), PollError::NotFound, "{bad:.40}");
    }
    assert!(devices.poll("web", &codes).is_ok());
}

type RevokingAction = fn(&DeviceFixture);

#[test]
fn code_is_invalid_once_its_grant_is() {
    let cases: [(RevokingAction, InactiveGrantReason); 3] = [
        (
            |devices| set_active(&devices.flow.fixture, ANNA, false),
            UserBlockedError { user_name: "anna".into(), blocker: AccessBlocker::Suspended }.into(),
        ),
        (
            |devices| devices.flow.fixture.commit(|tx| tx.touch::<ClientNotBefore>(&(vo(), id("web")))),
            InactiveGrantReason::ClientRevoked,
        ),
        (|devices| devices.flow.revoke_consent("web"), InactiveGrantReason::ConsentRevoked),
    ];
    for (kill, reason) in cases {
        let devices = DeviceFixture::new();
        let approved = devices.request_and_approve("web");
        let redeemed = devices.request_and_approve("web");
        devices.poll("web", &redeemed).unwrap();
        kill(&devices);
        assert_eq!(devices.poll("web", &approved).unwrap_err(), GrantError::Inactive(reason.clone()).into());
        assert_eq!(devices.poll("web", &redeemed).unwrap_err(), GrantError::Inactive(reason).into());
    }
}

#[test]
fn revoked_refresh_token_is_not_reissued() {
    let devices = DeviceFixture::new();
    let codes = devices.request_and_approve("web");
    let redeemed = devices.poll("web", &codes).unwrap();
    devices.flow.fixture.commit(|tx| crate::tokens::grant::revoke(tx, &vo(), redeemed.grant_id).unwrap());
    assert_eq!(devices.poll("web", &codes).unwrap_err(), PollError::AlreadyRedeemed);
}

#[test]
fn challenge_requires_its_verifier() {
    let devices = DeviceFixture::new();
    let query = format!("scope=openid&code_challenge={}&code_challenge_method=S256", challenge());
    let codes = devices.try_request_codes("app", &query).unwrap();
    devices.approve(codes.user_code, "openid").unwrap();
    let poll =
        |verifier| devices.poll_with("app", codes.device_code.reveal(), |presented| presented.verifier = verifier);
    assert_eq!(poll(None).unwrap_err(), PollError::InvalidVerifier);
    assert_eq!(poll(Some("x")).unwrap_err(), PollError::InvalidVerifier);
    assert!(poll(Some(VERIFIER)).is_ok());
}

#[test]
fn an_audience_can_be_narrowed_and_not_widened() {
    let devices = DeviceFixture::new();
    let query = "scope=openid&resource=https%3A%2F%2Fa.example&resource=https%3A%2F%2Fb.example";
    let codes = devices.try_request_codes("web", query).unwrap();
    devices.approve(codes.user_code, "openid").unwrap();
    let poll = |audience: &str| {
        let audience = Audience::from_params(&[audience], &[], &[]).unwrap();
        let code = codes.device_code.reveal();
        let realm = devices.flow.fixture.realm();
        let client = devices.flow.authenticate_client("web");
        let seed = devices.flow.unique_bytes();
        let presented =
            PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        devices.flow.fixture.transact(|tx| redeem(tx, &realm, &client, &presented, &root()))
    };
    assert_eq!(poll("https://c.example").unwrap_err(), GrantError::AudienceNotGranted.into());
    let redeemed = poll("https://b.example").unwrap();
    assert_eq!(decode_claims(&devices.flow.issue_access_token(&redeemed.permit))["aud"], json!("https://b.example"));
}

/// Whichever commits first, the other is evaluated again on the new state.
#[test]
fn concurrent_polls_conflict() {
    let devices = DeviceFixture::new();
    let codes = devices.request_and_approve("web");
    let realm = devices.flow.fixture.realm();
    let client = devices.flow.authenticate_client("web");
    let audience = Audience::default();
    let caller = root();
    let code = codes.device_code.reveal();
    let presented_code =
        |seed| PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed };
    let first_secret = [1; 32];
    let second_secret = [2; 32];
    let race = devices.flow.fixture.has_conflict(
        |tx| redeem(tx, &realm, &client, &presented_code(&first_secret), &caller),
        |tx| redeem(tx, &realm, &client, &presented_code(&second_secret), &caller),
    );
    assert!(race);
}

/// The restored state does not show whether the code was redeemed after the restore point.
#[test]
fn codes_from_before_a_restore_have_expired() {
    let devices = DeviceFixture::new();
    let waiting = devices.request_codes("web");
    let approved = devices.request_and_approve("web");
    let point = devices.flow.fixture.store.with_view(|view| Ok((view.revision(), view.now()))).unwrap();
    let restored = RestoreInfo {
        incarnation: incarnation_of(point.0) + 1,
        tag: IncarnationTag::generate(|bytes| bytes.fill(1)),
        restored_revision: point.0,
        restore_point_time: point.1,
        backup: "b".into(),
        keeps_sessions: true,
        excluded_authors: Vec::new(),
        operator: Caller::system(),
    };
    let store = devices.flow.fixture.store.fork(Revision(restored.incarnation << 44));
    store.run(|tx| begin_incarnation(tx, &restored).map(TxDecision::Commit)).unwrap();
    let realm = devices.flow.fixture.realm();
    let client = devices.flow.authenticate_client("web");
    let audience = Audience::default();
    for code in [&waiting, &approved] {
        let presented = PresentedDeviceCode {
            code: code.device_code.reveal(),
            verifier: None,
            audience: &audience,
            expires_in: None,
            seed: &[9; 32],
        };
        let polled = store.run(|tx| redeem(tx, &realm, &client, &presented, &root())).unwrap();
        assert_eq!(polled.unwrap_err(), PollError::Expired);
    }
}
