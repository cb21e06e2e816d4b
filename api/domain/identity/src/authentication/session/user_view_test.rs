//! Tests that the audit log has exactly one end for each view as a user.

use raft_store_core::TxDecision;
use serde_json::Value;

use super::testing::create_user;
use super::{Amr, LiveSession, SessionParams, revoke_all_access, sign_out, start_session, user_view};
use crate::Caller;
use crate::events::schedule::ScheduleCursor;
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, RealmPatch, Settings, SettingsPatch};
use crate::testing::{TestRealm, new_realm, root, vo};
use crate::users::user::{self, Authority};

const ADA: UserId = UserId([1; 16]);
const MIRA: UserId = UserId([2; 16]);
const LIMIT_SECONDS: u64 = 300;

/// Starts a view of Mira's pages in a session of Ada.
fn start_view() -> (TestRealm, LiveSession, Caller) {
    let mut realm = new_realm("vo");
    realm.settings = Settings { view_as_user_minutes: 5, ..Settings::default() };
    let fixture = TestRealm::from_realm(&realm);
    create_user(&fixture, ADA, "ada", None);
    create_user(&fixture, MIRA, "mira", None);
    fixture.transact(|tx| user::grant_authority(tx, &vo(), ADA, Authority::Administrator, &root())).unwrap();
    let params = SessionParams {
        hash: TokenHash::digest(b"ada"),
        amr: vec![Amr::Password],
        ip: None,
        user_agent: String::new(),
    };
    let session = fixture.store.run(|tx| {
        let (realm, ada) = (realm::get(tx, &vo())?.unwrap(), user::get(tx, &vo(), ADA)?.unwrap());
        start_session(tx, &realm, ada, &params, None).map(TxDecision::Commit)
    });
    let session = session.unwrap();
    let caller = Caller::session(&session, None, "");
    fixture.transact(|tx| user_view::start(tx, &vo(), MIRA, &caller)).unwrap();
    (fixture, session, caller)
}

/// Runs the leader's job, for enough steps to read every user and audit event.
fn run_schedule(fixture: &TestRealm) {
    let mut cursor = ScheduleCursor::default();
    for _ in 0..8 {
        cursor = fixture.store.run(|tx| cursor.step(tx, &vo(), &Caller::job("schedule"))).unwrap();
    }
}

fn list_details(fixture: &TestRealm, name: &str) -> Vec<Value> {
    let events = fixture.events().into_iter();
    let events = events.filter(|event| event["what"] == name && event["object"] == MIRA.to_string());
    events.map(|event| event["changes"].clone()).collect()
}

/// Returns the duration in seconds that each recorded end gives the view.
fn list_durations(fixture: &TestRealm) -> Vec<u64> {
    let start = list_details(fixture, "user.view_start").remove(0);
    let started_ms = start["ends_ms"].as_u64().unwrap() - LIMIT_SECONDS * 1000;
    let to_duration = |end: Value| {
        assert_eq!(end["viewer_session"], start["viewer_session"]);
        (end["ends_ms"].as_u64().unwrap() - started_ms) / 1000
    };
    list_details(fixture, "user.view_stop").into_iter().map(to_duration).collect()
}

#[test]
fn abandoned_view_ends_in_the_audit_log_at_its_time_limit() {
    let (fixture, _, caller) = start_view();
    run_schedule(&fixture);
    assert!(list_durations(&fixture).is_empty());
    fixture.advance_seconds(LIMIT_SECONDS + 60);
    assert!(fixture.store.with_view(|view| ScheduleCursor::default().has_work(view, &vo())).unwrap());
    run_schedule(&fixture);
    assert_eq!(list_durations(&fixture), [LIMIT_SECONDS]);
    fixture.transact(|tx| user_view::stop(tx, &vo(), &caller)).unwrap();
    assert_eq!(list_durations(&fixture), [LIMIT_SECONDS], "the browser's return records no second end");
}

#[test]
fn view_that_ends_early_is_recorded_then_and_not_again() {
    for ending in ["stop", "sign out", "revoke", "delete"] {
        let (fixture, session, caller) = start_view();
        fixture.advance_seconds(60);
        match ending {
            "stop" => assert_eq!(fixture.transact(|tx| user_view::stop(tx, &vo(), &caller)), Ok(MIRA)),
            "sign out" => fixture.transact(|tx| sign_out(tx, &vo(), session.hash(), &caller)).unwrap(),
            "delete" => fixture.transact(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap(),
            _ => assert_eq!(fixture.store.run(|tx| revoke_all_access(tx, &vo(), ADA, &root())).unwrap(), 1),
        }
        fixture.advance_seconds(LIMIT_SECONDS);
        run_schedule(&fixture);
        assert_eq!(list_durations(&fixture), [60], "{ending}");
    }
}

#[test]
fn view_does_not_resume_when_views_are_turned_on_again() {
    let (fixture, session, _) = start_view();
    let is_viewing = || {
        let resolved = fixture.store.with_view(|view| {
            let session = super::validate(view, &vo(), session.hash())?.unwrap();
            user_view::resolve(view, &session)
        });
        resolved.unwrap().is_some()
    };
    assert!(is_viewing());
    for minutes in [0, 5] {
        let settings = SettingsPatch { view_as_user_minutes: Some(minutes), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
        assert!(!is_viewing(), "{minutes}");
    }
}
