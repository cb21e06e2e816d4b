//! Tests for who is notified of expiring memberships, and how often.

use raft_store_core::{DAY, DAY_MS};
use woad_identity::Caller;
use woad_identity::events::outbox::{MessageKind, MessageState};
use woad_identity::restore::apply_held_end_time;
use woad_identity::users::group::MembershipPeriod;
use woad_test_realm::vo;

use super::*;
use crate::group_request::testing::{CMS, Fixture, MAX, MIRA, PAT, PETRA, PROD};

fn find_groups(fixture: &Fixture) -> Vec<GroupId> {
    let realm = fixture.realm_row();
    let mut scan = ExpiringGroupScan::default();
    if fixture.memory_store.with_view(|view| Ok(is_enabled(view, &realm))).unwrap() {
        while fixture.memory_store.with_view(|view| scan.step(view, &realm.key)).unwrap() {}
    }
    scan.into_groups().into_iter().collect()
}

/// Runs all due work in all groups, and returns the recipient and kind of each new email.
fn run_job(fixture: &Fixture) -> Vec<String> {
    let previous_count = email_summaries(fixture).len();
    let realm = fixture.realm_row();
    for group in find_groups(fixture) {
        while let Some(batch) = fixture.memory_store.with_view(|view| next_batch(view, &realm.key, group)).unwrap() {
            let random = fixture.random();
            assert!(fixture.memory_store.run(|tx| send_notices(tx, &realm, &batch, random)).unwrap());
            // A concurrent leader that repeats the batch writes nothing.
            let revision = fixture.revision();
            assert!(fixture.memory_store.run(|tx| send_notices(tx, &realm, &batch, random)).unwrap());
            assert_eq!(fixture.revision(), revision);
        }
    }
    let mut new = email_summaries(fixture).split_off(previous_count);
    new.sort();
    new
}

/// Returns all emails, oldest first.
fn email_summaries(fixture: &Fixture) -> Vec<String> {
    let caller = Caller::system();
    let messages = fixture
        .memory_store
        .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 999, &caller))
        .unwrap();
    messages.into_iter().rev().map(|email| format!("{} {}", email.row.to, email.row.purpose)).collect()
}

fn join(fixture: &Fixture, user: UserId, group: GroupId, days: u32) {
    let now = fixture.memory_store.with_view(|view| Ok(view.now())).unwrap();
    let expires_ms = now.0 + u64::from(days) * DAY_MS;
    fixture.join(user, group, Some(MembershipPeriod { expires_ms, ..MembershipPeriod::PERMANENT }));
}

#[test]
fn members_and_managers_are_notified_once_before_expiry() {
    let fixture = Fixture::new();
    join(&fixture, PAT, CMS, 60);
    join(&fixture, PAT, PROD, 60);
    assert!(run_job(&fixture).is_empty(), "no reminder is due yet");
    fixture.advance_time(DAY * 42);
    let notified = ["max@example.org memberships-end", "pat@example.org membership-ends"];
    assert_eq!(run_job(&fixture), notified, "one email covers the group and its subgroups");
    assert!(run_job(&fixture).is_empty());
    fixture.advance_time(DAY);
    assert!(run_job(&fixture).is_empty());
    // The expiry is postponed and later approaches again.
    join(&fixture, PAT, CMS, 60);
    fixture.advance_time(DAY * 45);
    assert_eq!(run_job(&fixture), notified);
}

#[test]
fn only_groups_with_an_imminent_expiry_are_examined() {
    let fixture = Fixture::new();
    fixture.join(MIRA, PROD, None);
    join(&fixture, PAT, CMS, 60);
    assert!(find_groups(&fixture).is_empty());
    fixture.advance_time(DAY * 42);
    assert_eq!(find_groups(&fixture), [CMS]);
}

#[test]
fn realm_without_email_sends_no_notices() {
    let fixture = Fixture::without_email();
    join(&fixture, MIRA, CMS, 3);
    assert!(run_job(&fixture).is_empty());
}

#[test]
fn many_members_are_notified_in_batches_and_their_manager_once() {
    let fixture = Fixture::new();
    for n in 0..120_u8 {
        let id = UserId([n; 16]);
        fixture.insert_user(id, &format!("user{n}"), "", None);
        join(&fixture, id, CMS, 10);
    }
    let notified = run_job(&fixture);
    assert_eq!(notified.iter().filter(|email| email.ends_with("membership-ends")).count(), 120);
    assert_eq!(notified.iter().filter(|email| email.ends_with("memberships-end")).count(), 1);
}

#[test]
fn managers_extend_a_membership_together_with_its_subgroup_memberships() {
    let fixture = Fixture::new();
    join(&fixture, PAT, CMS, 30);
    join(&fixture, PAT, PROD, 30);
    join(&fixture, MIRA, CMS, 90);
    let max = fixture.session_caller(MAX);
    let petra = fixture.session_caller(PETRA);
    let list_cms = |caller: &Caller| fixture.memory_store.with_view(|view| list_expiring(view, &vo(), CMS, 9, caller));
    assert!(list_cms(&petra).is_err(), "Petra manages only the subgroup");
    let expiring = list_cms(&max).unwrap().unwrap();
    assert_eq!((expiring.group_name.as_str(), expiring.count, expiring.members[0].1.key.1), ("cms", 1, PAT));

    let days_from_now = |days: u64| woad_test_realm::NOW_MS + days * DAY_MS;
    let extend = |user, group, expires_ms, caller: &Caller| {
        fixture.memory_store.run(|tx| extend(tx, &vo(), user, group, expires_ms, caller)).unwrap()
    };
    let membership_end = |group| fixture.read_as_system(|reader| reader.membership(PAT, group)).unwrap().row.expires_ms;
    assert_eq!(extend(PAT, PROD, days_from_now(40), &petra), Err(ExtendMembershipError::ParentExpiresEarlier));
    assert_eq!(extend(PAT, CMS, days_from_now(20), &max), Err(ExtendMembershipError::NotLater));
    assert_eq!(extend(PETRA, CMS, days_from_now(40), &max), Err(ExtendMembershipError::NotMember));
    assert_eq!(extend(PAT, CMS, days_from_now(40), &max), Ok(()));
    assert_eq!((membership_end(CMS), membership_end(PROD)), (days_from_now(40), days_from_now(40)));
    assert_eq!(extend(PAT, CMS, 0, &max), Ok(()), "zero removes the expiry");
    assert_eq!((membership_end(CMS), membership_end(PROD)), (0, 0));
}

#[test]
fn extending_a_membership_leaves_the_date_of_a_subgroup_held() {
    let fixture = Fixture::new();
    let days_from_now = |days: u64| woad_test_realm::NOW_MS + days * DAY_MS;
    join(&fixture, PAT, CMS, 30);
    join(&fixture, PAT, PROD, 30);
    let key = (vo(), PAT, PROD);
    fixture.hold_end_time(&key, days_from_now(5), days_from_now(30));

    let manager = fixture.session_caller(MAX);
    fixture.run_operation(|tx| extend(tx, &vo(), PAT, CMS, days_from_now(40), &manager));
    assert!(fixture.run_operation(|tx| apply_held_end_time(tx, &key, &Caller::system())));
    let membership_end = |group| fixture.read_as_system(|reader| reader.membership(PAT, group)).unwrap().row.expires_ms;
    assert_eq!((membership_end(CMS), membership_end(PROD)), (days_from_now(40), days_from_now(5)));
}
