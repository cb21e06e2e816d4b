//! Tests which tokens and sessions are valid after one or more restores.

use prost::Message;
use raft_store_core::{ClusterLevel, Revision, StoreError};

use super::testing::{begin_restore, begin_restore_with, fork_restore_point, restore_params, tag};
use super::*;
use crate::authentication::session;
use crate::authentication::session::InvalidSessionError;
use crate::clients::client::ClientPatch;
use crate::golden::{compare, hex};
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY};
use crate::realms::realm;
use crate::testing::{TestRealm, vo};
use crate::tokens::keys::KeyCache;

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture
}

/// Commits a write, so that the next token has a later revision.
fn advance_revision(fixture: &TestRealm) {
    fixture.commit(|tx| tx.touch::<realm::RealmNotBefore>(&crate::RealmId::parse("elsewhere").unwrap()));
}

#[test]
fn only_tokens_issued_up_to_the_restore_point_stay_valid() {
    let old = setup();
    let before = old.issue_token("robot");
    let at_restore_point = fork_restore_point(&old);
    let from_the_same_state = old.issue_token("robot");
    advance_revision(&old);
    let after = old.issue_token("robot");
    let new = begin_restore(&at_restore_point, 1);
    assert!(new.is_active(&before) && new.is_active(&from_the_same_state) && !new.is_active(&after));
    let fresh = new.issue_token("robot");
    assert!(new.is_active(&fresh));
}

#[test]
fn each_of_several_restores_invalidates_the_tokens_it_lost() {
    let first = setup();
    let first_token = first.issue_token("robot");
    let at_restore_point = fork_restore_point(&first);
    advance_revision(&first);
    let lost_in_first = first.issue_token("robot");
    let second = begin_restore(&at_restore_point, 1);
    let second_token = second.issue_token("robot");
    let at_the_second_point = fork_restore_point(&second);
    advance_revision(&second);
    let lost_of_second = second.issue_token("robot");

    let third = begin_restore(&at_the_second_point, 2);
    for (token, expected_active) in
        [(&first_token, true), (&second_token, true), (&lost_in_first, false), (&lost_of_second, false)]
    {
        assert_eq!(third.is_active(token), expected_active);
    }
    // A restore to a point before the first restore loses the entire second incarnation.
    let second_restore = begin_restore(&at_restore_point, 2);
    for (token, expected_active) in
        [(&first_token, true), (&second_token, false), (&lost_in_first, false), (&lost_of_second, false)]
    {
        assert_eq!(second_restore.is_active(token), expected_active);
    }
}

#[test]
fn tokens_of_earlier_restores_that_are_unknown_to_this_one_are_rejected() {
    const START: u64 = (1 << 44) + 4_000;
    let old = setup();
    let original = old.issue_token("robot");
    let restore_point = fork_restore_point(&old);
    let superseded = [1, 2].map(|incarnation| begin_restore(&restore_point, incarnation).issue_token("robot"));
    let new = TestRealm { store: restore_point.store.fork(Revision(START)), keys: KeyCache::new() };
    new.commit(|tx| begin_incarnation(tx, &RestoreInfo { tag: tag(2), ..restore_params(&restore_point, 1) }).unwrap());
    let new_token = new.issue_token("robot");
    assert!(
        new.is_active(&original) && new.is_active(&new_token) && !superseded.iter().any(|token| new.is_active(token))
    );

    let record = new.store.with_view(|view| view.get::<PastIncarnations>(&0)).unwrap().unwrap().row;
    assert_eq!(
        lost_revision_range(0, &record),
        [restore_point.revision().0 + 1, START - 1],
        "the revocation list covers the lost revisions"
    );
    let restored_again = begin_restore(&fork_restore_point(&new), 2);
    assert!(restored_again.is_active(&new_token) && !restored_again.is_active(&superseded[0]));
}

#[test]
fn restores_with_the_same_revisions_reject_each_others_tokens() {
    let restore_point = fork_restore_point(&setup());
    let [first_restore, other] = [1, 2].map(|byte| {
        begin_restore_with(&restore_point, &RestoreInfo { tag: tag(byte), ..restore_params(&restore_point, 1) })
    });
    assert_eq!(first_restore.revision(), other.revision());
    let tokens = [first_restore.issue_token("robot"), other.issue_token("robot")];
    for (cluster, expected) in
        [(&first_restore, [true, false]), (&other, [false, true]), (&restore_point, [false, false])]
    {
        advance_revision(cluster);
        assert_eq!(tokens.each_ref().map(|token| cluster.is_active(token)), expected);
    }
}

#[test]
fn a_node_that_lags_accepts_the_tokens_of_its_own_cluster() {
    let follower = begin_restore(&fork_restore_point(&setup()), 1);
    let leader = TestRealm { store: follower.store.fork(Revision((1 << 44) + 1_000_000)), keys: KeyCache::new() };
    advance_revision(&leader);
    assert!(follower.is_active(&leader.issue_token("robot")));
}

#[test]
fn a_recovery_during_an_upgrade_has_no_tag_and_compares_revisions() {
    let old = setup();
    let recover = |offset: u64| {
        let new = TestRealm { store: old.store.fork(Revision((1 << 44) + offset)), keys: KeyCache::new() };
        new.store.set_level(ClusterLevel::RELEASE_0_3);
        new.commit(|tx| tag_incarnation(tx, 1, &tag(1)).unwrap());
        new
    };
    let earlier = recover(0);
    let later_recovery = recover(20_000);
    let before_finalising = earlier.issue_token("robot");
    earlier.store.set_level(ClusterLevel::RELEASE_0_4);
    assert!(earlier.is_active(&before_finalising) && earlier.is_active(&earlier.issue_token("robot")));
    assert!(!earlier.is_active(&later_recovery.issue_token("robot")));
}

#[test]
fn a_recovery_keeps_everything() {
    let old = setup();
    let token = old.issue_token("robot");
    let new = TestRealm { store: old.store.fork(Revision(1 << 44)), keys: KeyCache::new() };
    advance_revision(&new);
    assert!(new.is_active(&token));
}

#[test]
fn restore_adds_one_read_to_token_validation() {
    let old = setup();
    let token = old.issue_token("robot");
    let new = begin_restore(&fork_restore_point(&old), 1);
    let fresh = new.issue_token("robot");
    let count_reads = |fixture: &TestRealm, token: &str| {
        assert!(fixture.is_active(token));
        let before = fixture.store.read_counts();
        assert!(fixture.is_active(token));
        fixture.store.read_counts().keys - before.keys
    };
    let baseline_reads = count_reads(&old, &token);
    assert_eq!((count_reads(&new, &fresh), count_reads(&new, &token)), (baseline_reads + 1, baseline_reads + 1));
}

#[test]
fn sessions_end_unless_kept_and_refresh_tokens_stay_valid() {
    let mut flow = FlowFixture::new();
    let refresh = flow.issue_refresh_token("web");
    let at_restore_point = fork_restore_point(&flow.fixture);
    let validate_session = |fixture: &TestRealm| {
        fixture.store.with_view(|view| session::validate(view, &vo(), &flow.session.get())).unwrap()
    };
    let count_sessions =
        |fixture: &TestRealm| fixture.store.with_view(|view| session::list(view, &vo(), ANNA)).unwrap().len();

    let new = begin_restore(&at_restore_point, 1);
    assert_eq!((validate_session(&new).unwrap_err(), count_sessions(&new)), (InvalidSessionError::ClusterRestored, 0));
    let with_sessions = begin_restore_with(
        &at_restore_point,
        &RestoreInfo { keeps_sessions: true, ..restore_params(&at_restore_point, 1) },
    );
    assert!(validate_session(&with_sessions).is_ok() && count_sessions(&with_sessions) == 1);

    flow.fixture = new;
    assert!(flow.refresh("web", &refresh).is_ok());
    flow.sign_in(ANNA);
    assert!(flow.redeem(&flow.issue_code(WEB_QUERY)).is_ok());
}

#[test]
fn restore_is_recorded_in_the_cluster_audit_chain() {
    let at_restore_point = fork_restore_point(&setup());
    let restored =
        RestoreInfo { excluded_authors: vec!["operator sync".into()], ..restore_params(&at_restore_point, 1) };
    let new = begin_restore_with(&at_restore_point, &restored);
    let events = new.store.with_view(|view| view.audit_events("", 1, 10)).unwrap();
    let event: serde_json::Value = serde_json::from_slice(&events.last().unwrap().body).unwrap();
    assert_eq!((&event["what"], &event["object"]), (&"cluster.restore".into(), &"backup-1".into()));
    assert_eq!((&event["actor"]["id"], &event["changes"]["left_out"][0]), (&"root".into(), &"operator sync".into()));
}

#[test]
fn restore_requires_a_new_incarnation() {
    let at_restore_point = fork_restore_point(&setup());
    let invalid_params = RestoreInfo { incarnation: 0, ..restore_params(&at_restore_point, 1) };
    let result = at_restore_point
        .store
        .run(|tx| begin_incarnation(tx, &invalid_params).map(raft_store_core::TxDecision::Commit));
    assert_eq!(result, Err(StoreError::Stopped));
}

#[test]
fn record_encodings_are_stable() {
    let incarnation = PastIncarnation {
        last_revision: 1,
        keep_sessions: true,
        restored_ms: 2,
        point_ms: 3,
        backup: "backup-1".into(),
        next_revision: 0,
    };
    let held_date = HeldEndTime { end_ms: 1, held_ms: 2, ..Default::default() };
    let records = [("past life", incarnation.encode_to_vec()), ("held end date", held_date.encode_to_vec())];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records-restore.txt", &lines);
}
