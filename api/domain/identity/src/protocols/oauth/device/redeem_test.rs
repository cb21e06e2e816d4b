//! Tests for when and how often a device gets its tokens.

use raft_store_core::{Read, Revision, TxDecision};
use serde_json::json;

use super::testing::{Devices, SCOPES};
use super::*;
use crate::access::Caller;
use crate::audience::Audience;
use crate::authorize::testing::{ANNA, VERIFIER, challenge, claims};
use crate::client::{ClientNotBefore, ClientPatch};
use crate::grant::{GrantDead, GrantRefused};
use crate::obstacle::{Obstacle, Stopped};
use crate::restore::{IncarnationTag, Restored, begin_life, life_of};
use crate::session::testing::set_active;
use crate::testing::{id, root, vo};

#[test]
fn a_poll_before_the_approval_writes_nothing() {
    let devices = Devices::new();
    let asked = devices.ask("web");
    let before = devices.revision();
    for _ in 0..3 {
        assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Pending);
    }
    assert_eq!(devices.poll("other", &asked).unwrap_err(), PollError::OtherClient);
    assert_eq!(devices.revision(), before);
}

#[test]
fn an_approved_device_gets_what_was_approved() {
    let devices = Devices::new();
    let redeemed = devices.poll("web", &devices.approved("web")).unwrap();
    assert_eq!(redeemed.permit.scopes().to_string(), SCOPES);
    assert!(redeemed.permit.has_id_token() && redeemed.refresh.is_some());
    assert_eq!(redeemed.user.key.1, ANNA);
    let access = devices.flow.access_token(&redeemed.permit);
    assert!(devices.flow.world.active(&access));
    assert!(devices.flow.refresh("web", redeemed.refresh.unwrap().reveal()).is_ok());

    devices.flow.patch(
        "web",
        &ClientPatch {
            grant_types: Some(vec!["urn:ietf:params:oauth:grant-type:device_code".into()]),
            ..ClientPatch::default()
        },
    );
    assert!(devices.poll("web", &devices.approved("web")).unwrap().refresh.is_none(), "it could not refresh");
}

#[test]
fn a_device_that_lost_the_answer_gets_the_same_refresh_token() {
    for client in ["web", "app"] {
        let devices = Devices::new();
        let asked = devices.approved(client);
        let token = |redeemed: crate::code::Redeemed| redeemed.refresh.unwrap().reveal().to_owned();
        let first = token(devices.poll(client, &asked).unwrap());
        assert!(!devices.flow.world.holds(first.as_bytes()), "a refresh token is kept as its hash");
        let before = devices.revision();
        devices.flow.world.pass(REPEATED_MS / 1000 - 1);
        assert_eq!(token(devices.poll(client, &asked).unwrap()), first);
        assert_eq!(devices.revision(), before, "the repetition writes nothing");

        // Once the device has used the refresh token, it evidently received it, so a delayed poll changes nothing.
        let next = devices.flow.refresh(client, &first).unwrap();
        assert_eq!(devices.poll(client, &asked).unwrap_err(), PollError::Redeemed);
        assert!(devices.flow.refresh(client, &next).is_ok());
    }
}

#[test]
fn a_code_that_turns_up_long_after_its_use_ends_the_grant() {
    let devices = Devices::new();
    let asked = devices.approved("web");
    let redeemed = devices.poll("web", &asked).unwrap();
    let (access, refresh) = (devices.flow.access_token(&redeemed.permit), redeemed.refresh.unwrap());
    devices.flow.world.pass(REPEATED_MS / 1000);
    assert_eq!(devices.poll("other", &asked).unwrap_err(), PollError::OtherClient);
    assert!(devices.flow.world.active(&access), "another client ends nothing");
    assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Reused);
    assert_eq!(devices.flow.last_event(), "device_code.reuse");
    assert!(!devices.flow.world.active(&access));
    assert!(devices.flow.refresh("web", refresh.reveal()).is_err());
    let before = devices.revision();
    assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Reused);
    assert_eq!(devices.revision(), before, "noticed once");
}

#[test]
fn codes_end_and_an_approval_in_the_last_moment_counts() {
    let devices = Devices::new();
    let (never, late) = (devices.ask("web"), devices.ask("web"));
    devices.flow.world.pass(599);
    devices.approve(late.user_code, SCOPES).unwrap();
    devices.flow.world.pass(200);
    assert_eq!(devices.poll("web", &never).unwrap_err(), PollError::Expired);
    assert!(devices.poll("web", &late).is_ok());
    let forgotten = devices.approved("web");
    devices.flow.world.pass(700);
    assert_eq!(devices.poll("web", &forgotten).unwrap_err(), PollError::Expired);
    assert_eq!(devices.poll("web", &never).unwrap_err(), PollError::Unknown, "gone by itself");
}

#[test]
fn what_is_no_code_is_unknown() {
    let devices = Devices::new();
    let (asked, long) = (devices.approved("web"), "a".repeat(1 << 20));
    let code = asked.device_code.reveal();
    for bad in ["", "' OR 1=1", &long, &code[..42], &format!("{code}="), &format!(" {code}")] {
        assert_eq!(devices.poll_with("web", bad, |_| {}).unwrap_err(), PollError::Unknown, "{bad:.40}");
    }
    assert!(devices.poll("web", &asked).is_ok());
}

type Killing = fn(&Devices);

#[test]
fn a_code_dies_with_what_it_rests_on() {
    let cases: [(Killing, GrantDead); 3] = [
        (
            |devices| set_active(&devices.flow.world, ANNA, false),
            Stopped { user_name: "anna".into(), by: Obstacle::Suspended }.into(),
        ),
        (
            |devices| devices.flow.world.commit(|tx| tx.touch::<ClientNotBefore>(&(vo(), id("web")))),
            GrantDead::ClientEnded,
        ),
        (|devices| devices.flow.end_approvals("web"), GrantDead::ConsentRemoved),
    ];
    for (kill, why) in cases {
        let devices = Devices::new();
        let (approved, redeemed) = (devices.approved("web"), devices.approved("web"));
        devices.poll("web", &redeemed).unwrap();
        kill(&devices);
        assert_eq!(devices.poll("web", &approved).unwrap_err(), GrantRefused::Dead(why.clone()).into());
        assert_eq!(devices.poll("web", &redeemed).unwrap_err(), GrantRefused::Dead(why).into());
    }
}

#[test]
fn a_revoked_refresh_token_does_not_come_back() {
    let devices = Devices::new();
    let asked = devices.approved("web");
    let redeemed = devices.poll("web", &asked).unwrap();
    devices.flow.world.commit(|tx| crate::grant::end(tx, &vo(), redeemed.grant_id).unwrap());
    assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Redeemed);
}

#[test]
fn a_challenge_wants_its_verifier() {
    let devices = Devices::new();
    let query = format!("scope=openid&code_challenge={}&code_challenge_method=S256", challenge());
    let asked = devices.begin("app", &query).unwrap();
    devices.approve(asked.user_code, "openid").unwrap();
    let poll =
        |verifier| devices.poll_with("app", asked.device_code.reveal(), |presented| presented.verifier = verifier);
    assert_eq!(poll(None).unwrap_err(), PollError::Verifier);
    assert_eq!(poll(Some("x")).unwrap_err(), PollError::Verifier);
    assert!(poll(Some(VERIFIER)).is_ok());
}

#[test]
fn an_audience_can_be_narrowed_and_not_widened() {
    let devices = Devices::new();
    let query = "scope=openid&resource=https%3A%2F%2Fa.example&resource=https%3A%2F%2Fb.example";
    let asked = devices.begin("web", query).unwrap();
    devices.approve(asked.user_code, "openid").unwrap();
    let poll = |audience: &str| {
        let audience = Audience::choose(&[audience], &[], &[]).unwrap();
        let code = asked.device_code.reveal();
        let (realm, client, seed) = (devices.flow.world.realm(), devices.flow.client("web"), devices.flow.draw());
        let presented =
            PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        devices.flow.world.decided(|tx| redeem(tx, &realm, &client, &presented, &root()))
    };
    assert_eq!(poll("https://c.example").unwrap_err(), GrantRefused::Audience.into());
    let redeemed = poll("https://b.example").unwrap();
    assert_eq!(claims(&devices.flow.access_token(&redeemed.permit))["aud"], json!("https://b.example"));
}

/// Whichever commits first, the other is evaluated again on the new state.
#[test]
fn two_polls_at_once_conflict() {
    let devices = Devices::new();
    let (asked, realm, client) = (devices.approved("web"), devices.flow.world.realm(), devices.flow.client("web"));
    let (audience, caller) = (Audience::default(), root());
    let code = asked.device_code.reveal();
    let presented = |seed| PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed };
    let (one, two) = ([1; 32], [2; 32]);
    let race = devices.flow.world.race(
        |tx| redeem(tx, &realm, &client, &presented(&one), &caller),
        |tx| redeem(tx, &realm, &client, &presented(&two), &caller),
    );
    assert!(race);
}

/// The restored state does not show whether the code was redeemed after the restore point.
#[test]
fn codes_from_before_a_restore_have_expired() {
    let devices = Devices::new();
    let (waiting, approved) = (devices.ask("web"), devices.approved("web"));
    let point = devices.flow.world.store.look(|view| Ok((view.revision(), view.now()))).unwrap();
    let restored = Restored {
        life: life_of(point.0) + 1,
        tag: IncarnationTag::generate(|bytes| bytes.fill(1)),
        point: point.0,
        point_time: point.1,
        backup: "b".into(),
        sessions_go_on: true,
        left_out: Vec::new(),
        by: Caller::system(),
    };
    let store = devices.flow.world.store.fork(Revision(restored.life << 44));
    store.run(|tx| begin_life(tx, &restored).map(TxDecision::Commit)).unwrap();
    let (realm, client, audience) = (devices.flow.world.realm(), devices.flow.client("web"), Audience::default());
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
