//! Tests for what users see of a device's request, and for the effect of their decision.

use std::time::Duration;

use serde_json::json;

use super::testing::{Devices, SCOPES};
use super::*;
use crate::authorize::testing::{ANNA, BEN, WEB};
use crate::authorize::{AuthorizeError, Evaluation};
use crate::client::{ClientPatch, GrantType};
use crate::consent::Remember;
use crate::scope::ScopeRefused;
use crate::signin::Throttled;
use crate::testing::{id, vo};
use crate::token::IssueRefused;

fn never() -> UserCode {
    UserCode::parse("ZZZZ-ZZZZ").unwrap()
}

#[test]
fn a_device_is_shown_with_its_name_and_its_rights() {
    let devices = Devices::new();
    let asked = devices.ask("web");
    assert_eq!(asked.expires_in, 600);
    let shown = devices.look(asked.user_code).unwrap();
    assert_eq!((shown.client.key.1.as_str(), shown.scopes.to_string().as_str()), ("web", SCOPES));
    assert_eq!(shown.address, Some("198.51.100.7".parse().unwrap()));
    assert!(!devices.flow.world.holds(asked.device_code.reveal().as_bytes()), "a device code is kept as its hash");

    // The client's own lifetime applies, and a request without scopes gets all of the client's scopes.
    let fields = ClientPatch { device_code_validity_seconds: Some(60), ..ClientPatch::default() };
    devices.flow.patch("web", &fields);
    let asked = devices.begin("web", "").unwrap();
    assert_eq!(asked.expires_in, 60);
    let all = "openid profile email offline_access storage.read:/";
    assert_eq!(devices.look(asked.user_code).unwrap().scopes.to_string(), all);
}

#[test]
fn who_may_not_ask_gets_no_code() {
    let devices = Devices::new();
    let refused = |client, query| match devices.begin(client, query) {
        Err(BeginError::Refused(refused)) => refused,
        other => panic!("{other:?}"),
    };
    assert_eq!(refused("native", ""), IssueRefused::Grant(GrantType::DeviceCode));
    let scope = refused("web", "scope=openid%20scim%3Aread");
    assert!(matches!(scope, IssueRefused::Scope(ScopeRefused::NotAllowed(scope)) if scope.as_str() == "scim:read"));
    devices
        .flow
        .world
        .decided(|tx| crate::client::set_active(tx, &vo(), &id("web"), false, &crate::testing::root()))
        .unwrap();
    assert_eq!(refused("web", ""), IssueRefused::Suspended);
}

#[test]
fn a_user_code_belongs_to_one_device() {
    let devices = Devices::new();
    let request = crate::authorize::AuthorizationRequest::of_device(&id("web"), &[]).unwrap();
    let begin = |device_code: u8, user_codes| {
        let seed = DeviceSeed { device_code: [device_code; 32], user_codes };
        devices.flow.world.decided(|tx| {
            let client = crate::client::get(tx, &vo(), &id("web"))?.unwrap();
            begin(tx, &crate::realm::get(tx, &vo())?.unwrap(), &client, &request, &seed, &crate::testing::root())
        })
    };
    let first = begin(1, [[1; 8]; 4]).unwrap();
    assert_eq!(begin(2, [[1; 8]; 4]).unwrap_err(), BeginError::NoneFree);
    let second = begin(3, [[1; 8], [1; 8], [2; 8], [3; 8]]).unwrap();
    assert_ne!(second.user_code, first.user_code);
    devices.flow.world.pass(600 + ENDED_KEPT_MS / 1000);
    assert_eq!(begin(4, [[1; 8]; 4]).unwrap().user_code, first.user_code, "free again once it is forgotten");
}

/// A lesson from INDIGO IAM, where an attacker who sends a user a link gets that user's tokens if the client was
/// approved before.
#[test]
fn a_remembered_approval_never_answers_for_a_device() {
    let devices = Devices::new();
    devices.flow.approve(WEB, Some((SCOPES, Remember::UntilRevoked))).unwrap();
    assert!(matches!(devices.flow.follow(WEB), Evaluation::Grant(_)), "remembered in the browser");
    let asked = devices.ask("web");
    devices.look(asked.user_code).unwrap();
    assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Pending);
}

#[test]
fn each_answer_is_for_the_code_that_was_shown() {
    let devices = Devices::new();
    let (one, two) = (devices.ask("web"), devices.ask("other"));
    devices.look(one.user_code).unwrap();
    devices.look(two.user_code).unwrap();
    devices.approve(one.user_code, SCOPES).unwrap();
    assert!(devices.poll("web", &one).is_ok());
    assert_eq!(devices.poll("other", &two).unwrap_err(), PollError::Pending);
    devices.deny(two.user_code).unwrap();
    assert_eq!(devices.poll("other", &two).unwrap_err(), PollError::Denied);
    let events: Vec<_> = devices.flow.world.events().into_iter().rev().take(2).collect();
    assert_eq!((&events[0]["what"], &events[1]["what"]), (&json!("device_code.deny"), &json!("device_code.approve")));
    assert_eq!(events[1]["changes"]["asked_from"], "198.51.100.7");
    assert_eq!(events[1]["object"], ANNA.to_string());
}

#[test]
fn an_answer_counts_once_and_may_be_sent_twice() {
    let devices = Devices::new();
    let approved = devices.approved("web");
    let before = devices.revision();
    assert_eq!(devices.approve(approved.user_code, SCOPES), Ok(()));
    assert_eq!(devices.revision(), before, "nothing is written");
    assert_eq!(devices.deny(approved.user_code), Err(NotAsked::Answered));
    assert_eq!(devices.look(approved.user_code), Err(NotAsked::Answered));
    devices.flow.sign_in(BEN);
    assert_eq!(devices.approve(approved.user_code, SCOPES), Err(NotAsked::Answered), "it was somebody else");

    let denied = devices.ask("web");
    devices.deny(denied.user_code).unwrap();
    assert_eq!(devices.deny(denied.user_code), Ok(()));
    assert_eq!(devices.approve(denied.user_code, SCOPES), Err(NotAsked::Answered));
}

#[test]
fn only_what_was_shown_is_approved() {
    let devices = Devices::new();
    let asked = devices.ask("web");
    for shown in ["", "openid", "openid profile email offline_access"] {
        assert_eq!(devices.approve(asked.user_code, shown), Err(NotAsked::Changed), "{shown}");
    }
    devices.flow.patch("web", &ClientPatch { scope: Some("openid".into()), ..ClientPatch::default() });
    let refused = devices.approve(asked.user_code, SCOPES).unwrap_err();
    assert!(matches!(refused, NotAsked::Refused(AuthorizeError::Scope(_))), "{refused:?}");
    assert_eq!(devices.poll("web", &asked).unwrap_err(), PollError::Pending);
}

#[test]
fn a_code_that_ended_or_a_client_that_is_gone_says_so() {
    let devices = Devices::new();
    let (old, gone) = (devices.ask("web"), devices.ask("app"));
    let root = crate::testing::root();
    devices.flow.world.decided(|tx| crate::client::delete(tx, &vo(), &id("app"), &root)).unwrap();
    assert_eq!(devices.look(gone.user_code), Err(NotAsked::Client));
    devices.flow.world.pass(600);
    assert_eq!(devices.look(old.user_code), Err(NotAsked::Expired));
    assert_eq!(devices.approve(old.user_code, SCOPES), Err(NotAsked::Expired));
    assert_eq!(devices.deny(old.user_code), Err(NotAsked::Expired));
    assert_eq!(devices.look(never()), Err(NotAsked::Unknown));
}

#[test]
fn a_request_can_want_a_new_sign_in() {
    let devices = Devices::new();
    devices.flow.world.pass(100);
    let asked = devices.begin("web", "prompt=login&scope=openid").unwrap();
    assert_eq!(devices.look(asked.user_code), Err(NotAsked::SignIn));
    assert_eq!(devices.approve(asked.user_code, "openid"), Err(NotAsked::SignIn));
    devices.flow.sign_in(ANNA);
    assert_eq!(devices.approve(asked.user_code, "openid"), Ok(()));

    devices.flow.patch("other", &ClientPatch { default_max_age: Some(60), ..ClientPatch::default() });
    devices.flow.world.pass(200);
    let asked = devices.begin("other", "scope=openid").unwrap();
    assert_eq!(devices.look(asked.user_code), Err(NotAsked::SignIn));
}

#[test]
fn guesses_are_slowed_down_by_person_and_by_network() {
    let devices = Devices::new();
    let asked = devices.ask("web");
    for guess in 0..6 {
        assert_eq!(devices.look(never()), Err(NotAsked::Unknown), "{guess}");
    }
    assert_eq!(devices.flow.last_event(), "device_code.delayed");
    let wait = NotAsked::Throttled(Throttled { retry_after: Duration::from_secs(1) });
    assert_eq!(devices.look(never()).unwrap_err(), wait);
    assert_eq!(devices.look(asked.user_code).unwrap_err(), wait, "nobody learns whether it is right");
    assert_eq!(devices.approve(asked.user_code, SCOPES).unwrap_err(), wait);
    devices.flow.sign_in(BEN);
    assert!(devices.look(asked.user_code).is_ok(), "somebody else is not concerned");
    devices.flow.sign_in(ANNA);
    devices.flow.world.pass(1);
    assert!(devices.look(asked.user_code).is_ok());
}
