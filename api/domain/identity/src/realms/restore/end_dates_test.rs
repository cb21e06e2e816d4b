//! Tests that end dates from before a restore take effect only when an operator applies them.

use raft_store_core::{Read, TxDecision};

use super::testing::{begin, point};
use super::*;
use crate::group::{self, NewGroup, ROOT, Span};
use crate::ids::{RealmId, UserId};
use crate::session::testing::person;
use crate::testing::{World, root, vo};
use crate::user::{self, Authority, Provenance, StatusError};
use crate::{GroupId, audit};

const ANNA: UserId = UserId([1; 16]);
const ATLAS: GroupId = GroupId([7; 16]);
const MUONS: GroupId = GroupId([8; 16]);
const TRIGGER: GroupId = GroupId([9; 16]);
const DAY: u64 = 24 * 3_600;
const ACCOUNT: GroupId = ROOT;

fn at(days: u64) -> u64 {
    crate::testing::START.0 + days * DAY * 1000
}

fn end_at(world: &World, end: Option<u64>) {
    world.decided(|tx| user::set_end_time(tx, &vo(), ANNA, end, &root())).unwrap();
}

fn join(world: &World, ends_ms: u64) {
    join_group(world, ATLAS, ends_ms);
}

/// Creates a realm in which Anna's account and her membership in `atlas` expire in ten days.
fn world() -> World {
    let world = World::new();
    person(&world, ANNA, "anna", None);
    let realm = world.realm();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &realm.key, &new, &root())).unwrap();
    end_at(&world, Some(at(10)));
    join(&world, at(10));
    world
}

fn held(world: &World) -> Vec<(GroupId, u64)> {
    let all = world.store.look(|view| end_dates::held_end_dates(view, (&vo(), Some(ANNA)), None, 10)).unwrap();
    all.iter().map(|held| (held.key.2, held.row.end_ms)).collect()
}

/// Restores the state `past` after `days` days, and holds its end dates.
fn restored(past: &World, days: u64) -> World {
    let new = begin(past, 1);
    new.pass(days * DAY);
    let hold = |step: Vec<EndDate>| new.store.run(|tx| hold_end_dates(tx, &step).map(TxDecision::Commit)).unwrap();
    let moved = past.store.look(|past| {
        let (mut dates, mut moved) = (EndDates::new(past), 0);
        while let Some(step) = dates.next_step()? {
            moved += hold(step);
        }
        Ok(moved)
    });
    assert_eq!(moved.unwrap(), held(&new).len());
    new
}

/// Returns whether Anna may sign in, and whether she is a member of `atlas`.
fn has_access(world: &World) -> (bool, bool) {
    let look = |view: &raft_store_core::View<'_>| {
        let person = user::get(view, &vo(), ANNA)?.unwrap();
        Ok((user::is_active(&person.row, view.now()), !group::groups_of(view, &vo(), ANNA)?.is_empty()))
    };
    world.store.look(look).unwrap()
}

fn apply(world: &World, group: GroupId) -> Result<bool, HeldError> {
    world.decided(|tx| apply_held(tx, &(vo(), ANNA, group), &root()))
}

#[test]
fn an_end_that_was_put_off_after_the_point_ends_nothing() {
    let last = world();
    let past = point(&last);
    end_at(&last, Some(at(100)));
    // The date passes either before or after the restore.
    for days in [20, 5] {
        let new = restored(&past, days);
        new.pass(20 * DAY);
        assert_eq!(has_access(&new), (true, true));
        assert_eq!(held(&new), [(ACCOUNT, at(10)), (ATLAS, at(10))]);
    }
}

#[test]
fn an_operator_puts_a_date_back_or_drops_it() {
    let past = point(&world());
    let new = restored(&past, 20);
    assert_eq!((apply(&new, ACCOUNT), apply(&new, ATLAS)), (Ok(true), Ok(true)));
    assert_eq!((has_access(&new), held(&new)), ((false, false), vec![]));
    assert_eq!(apply(&new, ACCOUNT), Err(HeldError::NotHeld));

    let early = restored(&past, 1);
    assert_eq!((apply(&early, ACCOUNT), apply(&early, ATLAS)), (Ok(true), Ok(true)));
    assert_eq!(has_access(&early), (true, true));
    early.pass(10 * DAY);
    assert_eq!(has_access(&early), (false, false));

    let dropped = restored(&past, 20);
    for group in [ACCOUNT, ATLAS] {
        dropped.decided(|tx| drop_held(tx, &(vo(), ANNA, group), &root())).unwrap();
    }
    dropped.pass(100 * DAY);
    assert_eq!((has_access(&dropped), held(&dropped)), ((true, true), vec![]));
}

#[test]
fn audit_events_are_kept_for_the_longer_time() {
    let chain = raft_store_core::Chain::Realm("vo".into());
    for (at_the_point, later, expected) in
        [(Some(30), Some(90), Some(90)), (Some(30), None, None), (Some(30), Some(10), Some(30)), (None, Some(10), None)]
    {
        let last = World::new();
        let keep = |days| last.store.run(|tx| audit::retain(tx, &chain, days, &root())).unwrap();
        keep(at_the_point);
        let past = point(&last);
        keep(later);
        let new = begin(&past, 1);
        let kept = last
            .store
            .look(|last| Ok(new.store.run(|tx| keep_audit_events(tx, last, &chain).map(TxDecision::Commit)).unwrap()));
        assert_eq!(kept, Ok(expected != at_the_point));
        let days = new.store.look(|view| audit::signed(view, &chain)).unwrap().keep_days;
        assert_eq!(days, expected, "{at_the_point:?} {later:?}");
    }
}

#[test]
fn a_date_that_was_set_in_the_meantime_stays() {
    let new = restored(&point(&world()), 1);
    end_at(&new, Some(at(50)));
    join(&new, at(50));
    assert_eq!((apply(&new, ACCOUNT), apply(&new, ATLAS)), (Ok(false), Ok(false)));
    new.pass(20 * DAY);
    assert_eq!((has_access(&new), held(&new)), ((true, true), vec![]));
}

fn join_group(world: &World, group: GroupId, ends_ms: u64) {
    let span = Some(Span { starts_ms: 0, ends_ms });
    world.decided(|tx| group::add_member(tx, &vo(), ANNA, group, span, Provenance::Administrator, &root())).unwrap();
}

fn join_new_subgroup(world: &World, id: GroupId, parent: GroupId, ends_ms: u64) {
    let new = NewGroup { id, parent: Some(parent), name: format!("g{id}"), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    join_group(world, id, ends_ms);
}

fn membership_end(world: &World, group: GroupId) -> Option<u64> {
    let membership = world.store.look(|view| view.get::<group::Memberships>(&(vo(), ANNA, group))).unwrap();
    membership.map(|membership| membership.row.ends_ms)
}

#[test]
fn a_subgroup_gets_its_own_date_back_in_any_order() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    join_new_subgroup(&last, TRIGGER, MUONS, at(3));
    let past = point(&last);
    for order in [[ATLAS, MUONS, TRIGGER], [ATLAS, TRIGGER, MUONS], [MUONS, ATLAS, TRIGGER], [TRIGGER, MUONS, ATLAS]] {
        // By the fourth day, the last membership has expired.
        for (days, trigger_end) in [(1, Some(at(3))), (4, None)] {
            let new = restored(&past, days);
            assert_eq!(order.map(|group| apply(&new, group)), [Ok(true); 3]);
            let ends = [ATLAS, MUONS, TRIGGER].map(|group| membership_end(&new, group));
            assert_eq!(ends, [Some(at(10)), Some(at(6)), trigger_end], "{order:?}");
        }
    }
}

#[test]
fn a_subgroup_that_was_renewed_with_its_parent_keeps_the_new_date() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    let new = restored(&point(&last), 7);
    for group in [ATLAS, MUONS] {
        join_group(&new, group, at(50));
    }
    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(false), Err(HeldError::NotHeld)]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(at(50)); 2]);
}

#[test]
fn a_new_end_in_the_parent_group_does_not_renew_a_subgroup() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    join_new_subgroup(&last, TRIGGER, MUONS, at(3));
    let past = point(&last);
    for (parent_ends, muons_end) in [(&[50][..], 6), (&[50, 8], 6), (&[5], 5), (&[5, 50], 5)] {
        let new = restored(&past, 4);
        for day in parent_ends {
            join(&new, at(*day));
        }
        assert_eq!([ATLAS, MUONS, TRIGGER].map(|group| apply(&new, group)), [Ok(false), Ok(true), Ok(true)]);
        assert_eq!([MUONS, TRIGGER].map(|group| membership_end(&new, group)), [Some(at(muons_end)), None]);
    }
}

/// The console's "Undo" resets each of the changed memberships.
#[test]
fn dates_stay_held_when_a_new_end_is_removed_again() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    let new = restored(&point(&last), 1);
    join(&new, at(50));
    for group in [ATLAS, MUONS] {
        join_group(&new, group, 0);
    }
    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(at(10)), Some(at(6))]);
}

#[test]
fn a_membership_without_an_end_always_gets_its_date_back() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    let new = restored(&point(&last), 1);
    for (group, ends_ms) in [(ATLAS, at(50)), (MUONS, at(40)), (ATLAS, 0), (MUONS, 0)] {
        join_group(&new, group, ends_ms);
    }
    assert_eq!((apply(&new, MUONS), membership_end(&new, MUONS)), (Ok(true), Some(at(6))));
}

#[test]
fn an_extension_from_after_the_restore_point_is_never_taken_for_a_renewal() {
    // The extension is set again, for example by an import; or the parent's end date shortens it, and that change is
    // undone.
    for steps in [&[(MUONS, 8)][..], &[(ATLAS, 7), (MUONS, 8)], &[(ATLAS, 7), (ATLAS, 10), (MUONS, 8)]] {
        let world = world();
        join_new_subgroup(&world, MUONS, ATLAS, at(8));
        let held = HeldEndDate { end_ms: at(6), extended_ms: at(8), ..HeldEndDate::default() };
        let hold =
            world.store.run(|tx| tx.put::<HeldEndDates>((vo(), ANNA, MUONS), held.clone()).map(TxDecision::Commit));
        hold.unwrap().unwrap();
        for (group, day) in steps {
            join_group(&world, *group, at(*day));
        }
        assert_eq!((apply(&world, MUONS), membership_end(&world, MUONS)), (Ok(true), Some(at(6))), "{steps:?}");
    }
}

#[test]
fn moving_a_group_does_not_renew_its_memberships() {
    let last = world();
    join_new_subgroup(&last, MUONS, ATLAS, at(6));
    let new = restored(&point(&last), 1);
    let parent = NewGroup { id: GroupId([10; 16]), name: "lhc".into(), ..NewGroup::default() };
    new.decided(|tx| group::create(tx, &vo(), &parent, &root())).unwrap();
    join_group(&new, parent.id, at(50));
    new.decided(|tx| group::set_parent(tx, &vo(), ATLAS, Some(parent.id), &root())).unwrap();
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(at(50)); 2]);

    assert_eq!([ATLAS, MUONS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([ATLAS, MUONS].map(|group| membership_end(&new, group)), [Some(at(10)), Some(at(6))]);
}

#[test]
fn a_membership_that_a_move_creates_gets_the_held_date_too() {
    let new = restored(&point(&world()), 1);
    let parent = NewGroup { id: GroupId([10; 16]), name: "lhc".into(), ..NewGroup::default() };
    new.decided(|tx| group::create(tx, &vo(), &parent, &root())).unwrap();
    new.decided(|tx| group::set_parent(tx, &vo(), ATLAS, Some(parent.id), &root())).unwrap();
    assert_eq!(new.events().last().unwrap()["what"], "held_end_date.hold");
    assert_eq!([parent.id, ATLAS].map(|group| apply(&new, group)), [Ok(true); 2]);
    assert_eq!([parent.id, ATLAS].map(|group| membership_end(&new, group)), [Some(at(10)); 2]);
}

#[test]
fn a_date_is_applied_above_the_most_subgroups_that_a_user_can_have() {
    let last = world();
    let subgroup = |number: usize| GroupId((number as u128).to_be_bytes());
    for number in 1..group::MAX_MEMBERSHIPS {
        join_new_subgroup(&last, subgroup(number), ATLAS, at(6));
    }
    let new = restored_many(&point(&last));
    assert_eq!(apply(&new, ATLAS), Ok(true));
    assert!(new.store.written().mutations <= 1024, "{}", new.store.written().mutations);
    assert_eq!((apply(&new, subgroup(1)), membership_end(&new, subgroup(1))), (Ok(true), Some(at(6))));
}

#[test]
fn the_last_administrator_stays_and_so_does_the_date() {
    let last = World::new();
    person(&last, ANNA, "anna", None);
    end_at(&last, Some(at(10)));
    last.decided(|tx| user::set_authority(tx, &vo(), ANNA, Authority::Administrator, true, &root())).unwrap();
    let new = restored(&point(&last), 20);
    let other = UserId([2; 16]);
    person(&new, other, "ben", None);
    new.decided(|tx| user::set_authority(tx, &vo(), other, Authority::Administrator, true, &root())).unwrap();
    new.decided(|tx| user::set_end_time(tx, &vo(), other, Some(at(90)), &root())).unwrap();
    assert_eq!(apply(&new, ACCOUNT), Err(HeldError::Account(StatusError::LastAdministrator)));
    assert_eq!(held(&new).len(), 1);
}

/// Uses more users than fit into one transaction, and several realms.
#[test]
fn many_dates_are_held_in_bounded_steps() {
    const PEOPLE: u16 = 250;
    let last = world();
    for number in 0..PEOPLE {
        let user = UserId([[9, 9], number.to_be_bytes()].concat().repeat(4).try_into().unwrap());
        person(&last, user, &format!("p{number}"), None);
        last.decided(|tx| user::set_end_time(tx, &vo(), user, Some(at(10)), &root())).unwrap();
    }
    let new = restored_many(&point(&last));
    assert_eq!(new.store.look(|view| count_held(view, 1000)), Ok(usize::from(PEOPLE) + 2));
    assert_eq!(new.store.look(|view| count_held(view, 7)), Ok(7));
    let elsewhere = RealmId::parse("elsewhere").unwrap();
    let none = new.store.look(|view| end_dates::held_end_dates(view, (&elsewhere, None), None, 10)).unwrap();
    assert!(none.is_empty());
}

fn restored_many(past: &World) -> World {
    let new = begin(past, 1);
    let steps = past.store.look(|past| {
        let (mut dates, mut steps) = (EndDates::new(past), Vec::new());
        while let Some(step) = dates.next_step()? {
            steps.push(step);
        }
        Ok(steps)
    });
    for step in steps.unwrap() {
        new.store.run(|tx| hold_end_dates(tx, &step).map(TxDecision::Commit)).unwrap();
        assert!(new.store.written().mutations <= 512);
    }
    new
}
