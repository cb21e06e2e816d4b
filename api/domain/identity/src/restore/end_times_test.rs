//! Tests that end times from before a restore take effect only when an operator applies them.

use raft_store_core::{DAY_MS, DAY_SECS, Read, TxDecision};

use super::testing::{begin_restore, fork_restore_point};
use super::*;
use crate::GroupId;
use crate::RecordKey as _;
use crate::authentication::session::testing::create_user;
use crate::events::audit;
use crate::ids::{RealmId, UserId};
use crate::testing::{TestRealm, root, vo};
use crate::users::group::{self, MembershipPeriod, NewGroup, ROOT};
use crate::users::user::{self, Authority, Provenance, UserStatusError};

const ANNA: UserId = UserId([1; 16]);
const ATLAS: GroupId = GroupId([7; 16]);
const MUONS: GroupId = GroupId([8; 16]);
const TRIGGER: GroupId = GroupId([9; 16]);
const ACCOUNT: GroupId = ROOT;

fn day_ms(days: u64) -> u64 {
    crate::testing::START.0 + days * DAY_MS
}

fn set_account_end(fixture: &TestRealm, end: Option<u64>) {
    fixture.transact(|tx| user::set_end_time(tx, &vo(), ANNA, end, &root())).unwrap();
}

fn join_atlas(fixture: &TestRealm, expires_ms: u64) {
    join_group(fixture, ATLAS, expires_ms);
}

/// Creates a realm in which Anna's account and her membership in `atlas` expire in ten days.
fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    create_user(&fixture, ANNA, "anna", None);
    let realm = fixture.realm();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &realm.key, &new, &root())).unwrap();
    set_account_end(&fixture, Some(day_ms(10)));
    join_atlas(&fixture, day_ms(10));
    fixture
}

fn held_dates(fixture: &TestRealm) -> Vec<(GroupId, u64)> {
    let held_dates =
        fixture.store.with_view(|view| end_times::list_held_end_times(view, &vo(), Some(ANNA), None, 10)).unwrap();
    held_dates.iter().map(|held| (held.group_id(), held.row.end_ms)).collect()
}

/// Restores the state `restore_point` after `days` days, and holds its end times.
fn restore_and_hold(restore_point: &TestRealm, days: u64) -> TestRealm {
    let new = begin_restore(restore_point, 1);
    new.advance_seconds(days * DAY_SECS);
    let hold_dates =
        |step: Vec<FutureEndTime>| new.store.run(|tx| hold_end_times(tx, &step).map(TxDecision::Commit)).unwrap();
    let moved = restore_point.store.with_view(|past| {
        let mut scanner = EndTimeScanner::new(past);
        let mut moved = 0;
        while let Some(step) = scanner.next_step()? {
            moved += hold_dates(step);
        }
        Ok(moved)
    });
    assert_eq!(moved.unwrap(), held_dates(&new).len());
    new
}

/// Returns whether Anna may sign in, and whether she is a member of `atlas`.
fn has_access(fixture: &TestRealm) -> (bool, bool) {
    let check = |view: &raft_store_core::View<'_>| {
        let user = user::get(view, &vo(), ANNA)?.unwrap();
        Ok((user::is_active(&user.row, view.now()), !group::effective_groups(view, &vo(), ANNA)?.is_empty()))
    };
    fixture.store.with_view(check).unwrap()
}

fn apply(fixture: &TestRealm, group: GroupId) -> Result<bool, HeldEndTimeError> {
    fixture.transact(|tx| apply_held_end_time(tx, &(vo(), ANNA, group), &root()))
}

#[test]
fn end_time_extended_after_the_restore_point_does_not_take_effect() {
    let last = setup();
    let restore_point = fork_restore_point(&last);
    set_account_end(&last, Some(day_ms(100)));
    // The end time passes either before or after the restore.
    for days in [20, 5] {
        let new = restore_and_hold(&restore_point, days);
        new.advance_seconds(20 * DAY_SECS);
        assert_eq!(has_access(&new), (true, true));
        assert_eq!(held_dates(&new), [(ACCOUNT, day_ms(10)), (ATLAS, day_ms(10))]);
    }
}

#[test]
fn operator_applies_or_drops_a_held_date() {
    let restore_point = fork_restore_point(&setup());
    let new = restore_and_hold(&restore_point, 20);
    assert_eq!((apply(&new, ACCOUNT), apply(&new, ATLAS)), (Ok(true), Ok(true)));
    assert_eq!((has_access(&new), held_dates(&new)), ((false, false), vec![]));
    assert_eq!(apply(&new, ACCOUNT), Err(HeldEndTimeError::NotHeld));

    let early_restore = restore_and_hold(&restore_point, 1);
    assert_eq!((apply(&early_restore, ACCOUNT), apply(&early_restore, ATLAS)), (Ok(true), Ok(true)));
    assert_eq!(has_access(&early_restore), (true, true));
    early_restore.advance_seconds(10 * DAY_SECS);
    assert_eq!(has_access(&early_restore), (false, false));

    let dropped = restore_and_hold(&restore_point, 20);
    for group in [ACCOUNT, ATLAS] {
        dropped.transact(|tx| drop_held_end_time(tx, &(vo(), ANNA, group), &root())).unwrap();
    }
    dropped.advance_seconds(100 * DAY_SECS);
    assert_eq!((has_access(&dropped), held_dates(&dropped)), ((true, true), vec![]));
}

#[test]
fn longer_audit_retention_is_kept() {
    let chain = raft_store_core::AuditChain::Realm("vo".into());
    for (at_restore_point, later_days, expected) in
        [(Some(30), Some(90), Some(90)), (Some(30), None, None), (Some(30), Some(10), Some(30)), (None, Some(10), None)]
    {
        let last = TestRealm::new();
        let set_retention_days = |days| last.store.run(|tx| audit::set_retention(tx, &chain, days, &root())).unwrap();
        set_retention_days(at_restore_point);
        let restore_point = fork_restore_point(&last);
        set_retention_days(later_days);
        let new = begin_restore(&restore_point, 1);
        let changed = last.store.with_view(|last| {
            Ok(new.store.run(|tx| keep_longer_retention(tx, last, &chain).map(TxDecision::Commit)).unwrap())
        });
        assert_eq!(changed, Ok(expected != at_restore_point));
        let days = new.store.with_view(|view| audit::load_verification_info(view, &chain)).unwrap().keep_days;
        assert_eq!(days, expected, "{at_restore_point:?} {later_days:?}");
    }
}

#[test]
fn end_time_set_after_the_restore_is_kept() {
    let new = restore_and_hold(&fork_restore_point(&setup()), 1);
    set_account_end(&new, Some(day_ms(50)));
    join_atlas(&new, day_ms(50));
    assert_eq!((apply(&new, ACCOUNT), apply(&new, ATLAS)), (Ok(false), Ok(false)));
    new.advance_seconds(20 * DAY_SECS);
    assert_eq!((has_access(&new), held_dates(&new)), ((true, true), vec![]));
}

fn join_group(fixture: &TestRealm, group: GroupId, expires_ms: u64) {
    let period = Some(MembershipPeriod { starts_ms: 0, expires_ms });
    fixture
        .transact(|tx| group::add_member(tx, &vo(), ANNA, group, period, Provenance::Administrator, &root()))
        .unwrap();
}

fn join_new_subgroup(fixture: &TestRealm, id: GroupId, parent: GroupId, expires_ms: u64) {
    let new = NewGroup { id, parent: Some(parent), name: format!("g{id}"), ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    join_group(fixture, id, expires_ms);
}

fn membership_end(fixture: &TestRealm, group: GroupId) -> Option<u64> {
    let membership = fixture.store.with_view(|view| view.get::<group::Memberships>(&(vo(), ANNA, group))).unwrap();
    membership.map(|membership| membership.row.expires_ms)
}

#[test]
fn a_subgroup_gets_its_own_date_back_in_any_order() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    join_new_subgroup(&last, TRIGGER, MUONS, day_ms(3));
    let restore_point = fork_restore_point(&last);
    for order in [[ATLAS, MUONS, TRIGGER], [ATLAS, TRIGGER, MUONS], [MUONS, ATLAS, TRIGGER], [TRIGGER, MUONS, ATLAS]] {
        // By the fourth day, the last membership has expired.
        for (days, trigger_end) in [(1, Some(day_ms(3))), (4, None)] {
            let new = restore_and_hold(&restore_point, days);
            assert_eq!(order.map(|group| apply(&new, group)), [Ok(true); 3]);
            let ends = [ATLAS, MUONS, TRIGGER].map(|group| membership_end(&new, group));
            assert_eq!(ends, [Some(day_ms(10)), Some(day_ms(6)), trigger_end], "{order:?}");
        }
    }
}

#[test]
fn a_subgroup_that_was_renewed_with_its_parent_keeps_the_new_date() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    let new = restore_and_hold(&fork_restore_point(&last), 7);
    for group in [ATLAS, MUONS] {
        join_group(&new, group, day_ms(50));
    }
    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(false), Err(HeldEndTimeError::NotHeld)]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(day_ms(50)); 2]);
}

#[test]
fn a_new_end_in_the_parent_group_does_not_renew_a_subgroup() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    join_new_subgroup(&last, TRIGGER, MUONS, day_ms(3));
    let restore_point = fork_restore_point(&last);
    for (parent_ends, muons_end) in [(&[50][..], 6), (&[50, 8], 6), (&[5], 5), (&[5, 50], 5)] {
        let new = restore_and_hold(&restore_point, 4);
        for day in parent_ends {
            join_atlas(&new, day_ms(*day));
        }
        assert_eq!([ATLAS, MUONS, TRIGGER].map(|group| apply(&new, group)), [Ok(false), Ok(true), Ok(true)]);
        assert_eq!([MUONS, TRIGGER].map(|group| membership_end(&new, group)), [Some(day_ms(muons_end)), None]);
    }
}

/// The console's "Undo" resets each of the changed memberships.
#[test]
fn dates_stay_held_when_a_new_end_is_removed_again() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    let new = restore_and_hold(&fork_restore_point(&last), 1);
    join_atlas(&new, day_ms(50));
    for group in [ATLAS, MUONS] {
        join_group(&new, group, 0);
    }
    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(day_ms(10)), Some(day_ms(6))]);
}

#[test]
fn a_membership_without_an_end_always_gets_its_date_back() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    let new = restore_and_hold(&fork_restore_point(&last), 1);
    for (group, expires_ms) in [(ATLAS, day_ms(50)), (MUONS, day_ms(40)), (ATLAS, 0), (MUONS, 0)] {
        join_group(&new, group, expires_ms);
    }
    assert_eq!((apply(&new, MUONS), membership_end(&new, MUONS)), (Ok(true), Some(day_ms(6))));
}

#[test]
fn extension_after_the_restore_point_is_not_treated_as_a_renewal() {
    // The extension is set again, for example by an import; or the parent's end time shortens it, and that change is
    // undone.
    for steps in [&[(MUONS, 8)][..], &[(ATLAS, 7), (MUONS, 8)], &[(ATLAS, 7), (ATLAS, 10), (MUONS, 8)]] {
        let fixture = setup();
        join_new_subgroup(&fixture, MUONS, ATLAS, day_ms(8));
        let held_date = HeldEndTime { end_ms: day_ms(6), extended_ms: day_ms(8), ..HeldEndTime::default() };
        let hold = fixture
            .store
            .run(|tx| tx.put::<HeldEndTimes>((vo(), ANNA, MUONS), held_date.clone()).map(TxDecision::Commit));
        hold.unwrap().unwrap();
        for (group, day) in steps {
            join_group(&fixture, *group, day_ms(*day));
        }
        assert_eq!((apply(&fixture, MUONS), membership_end(&fixture, MUONS)), (Ok(true), Some(day_ms(6))), "{steps:?}");
    }
}

#[test]
fn moving_a_group_does_not_renew_its_memberships() {
    let last = setup();
    join_new_subgroup(&last, MUONS, ATLAS, day_ms(6));
    let new = restore_and_hold(&fork_restore_point(&last), 1);
    let parent = NewGroup { id: GroupId([10; 16]), name: "lhc".into(), ..NewGroup::default() };
    new.transact(|tx| group::create(tx, &vo(), &parent, &root())).unwrap();
    join_group(&new, parent.id, day_ms(50));
    new.transact(|tx| group::set_parent(tx, &vo(), ATLAS, Some(parent.id), &root())).unwrap();
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(day_ms(50)); 2]);

    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(day_ms(10)), Some(day_ms(6))]);
}

#[test]
fn a_membership_that_a_move_creates_gets_the_held_date_too() {
    let new = restore_and_hold(&fork_restore_point(&setup()), 1);
    let parent = NewGroup { id: GroupId([10; 16]), name: "lhc".into(), ..NewGroup::default() };
    new.transact(|tx| group::create(tx, &vo(), &parent, &root())).unwrap();
    new.transact(|tx| group::set_parent(tx, &vo(), ATLAS, Some(parent.id), &root())).unwrap();
    assert_eq!(new.events().last().unwrap()["what"], "held_end_date.hold");
    assert_eq!([parent.id, ATLAS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([parent.id, ATLAS].map(|group| membership_end(&new, group)), [Some(day_ms(10)); 2]);
}

#[test]
fn held_date_is_applied_with_the_maximum_number_of_subgroups() {
    let last = setup();
    let subgroup_id = |number: usize| GroupId((number as u128).to_be_bytes());
    for number in 1..group::MAX_MEMBERSHIPS {
        join_new_subgroup(&last, subgroup_id(number), ATLAS, day_ms(6));
    }
    let new = restore_and_hold_in_steps(&fork_restore_point(&last));
    assert_eq!(apply(&new, ATLAS), Ok(true));
    assert!(new.store.last_entry_size().mutations <= 1024, "{}", new.store.last_entry_size().mutations);
    assert_eq!((apply(&new, subgroup_id(1)), membership_end(&new, subgroup_id(1))), (Ok(true), Some(day_ms(6))));
}

#[test]
fn held_date_of_the_last_administrator_is_not_applied() {
    let last = TestRealm::new();
    create_user(&last, ANNA, "anna", None);
    set_account_end(&last, Some(day_ms(10)));
    last.transact(|tx| user::grant_authority(tx, &vo(), ANNA, Authority::Administrator, &root())).unwrap();
    let new = restore_and_hold(&fork_restore_point(&last), 20);
    let other = UserId([2; 16]);
    create_user(&new, other, "ben", None);
    new.transact(|tx| user::grant_authority(tx, &vo(), other, Authority::Administrator, &root())).unwrap();
    new.transact(|tx| user::set_end_time(tx, &vo(), other, Some(day_ms(90)), &root())).unwrap();
    assert_eq!(apply(&new, ACCOUNT), Err(HeldEndTimeError::Account(UserStatusError::LastAdministrator)));
    assert_eq!(held_dates(&new).len(), 1);
}

/// Uses more users than fit into one transaction, and several realms.
#[test]
fn many_dates_are_held_in_bounded_steps() {
    const USERS: u16 = 250;
    let last = setup();
    for number in 0..USERS {
        let user = UserId([[9, 9], number.to_be_bytes()].concat().repeat(4).try_into().unwrap());
        create_user(&last, user, &format!("p{number}"), None);
        last.transact(|tx| user::set_end_time(tx, &vo(), user, Some(day_ms(10)), &root())).unwrap();
    }
    let new = restore_and_hold_in_steps(&fork_restore_point(&last));
    assert_eq!(new.store.with_view(|view| count_held_end_times(view, 1000)), Ok(usize::from(USERS) + 2));
    assert_eq!(new.store.with_view(|view| count_held_end_times(view, 7)), Ok(7));
    let other_realm = RealmId::parse("elsewhere").unwrap();
    let held_dates =
        new.store.with_view(|view| end_times::list_held_end_times(view, &other_realm, None, None, 10)).unwrap();
    assert!(held_dates.is_empty());
}

fn restore_and_hold_in_steps(restore_point: &TestRealm) -> TestRealm {
    let new = begin_restore(restore_point, 1);
    let steps = restore_point.store.with_view(|past| {
        let mut scanner = EndTimeScanner::new(past);
        let mut steps = Vec::new();
        while let Some(step) = scanner.next_step()? {
            steps.push(step);
        }
        Ok(steps)
    });
    for step in steps.unwrap() {
        new.store.run(|tx| hold_end_times(tx, &step).map(TxDecision::Commit)).unwrap();
        assert!(new.store.last_entry_size().mutations <= 512);
    }
    new
}
