//! Tests that accounts, roles and memberships that were shortened after the restore point stay shortened.

use raft_store_core::{Chain, TxDecision};

use super::testing::{begin, end_at, found, kinds, person_of, point, repeat_all, world};
use super::*;
use crate::audit;
use crate::authorize::testing::ANNA;
use crate::group::{self, NewGroup};
use crate::ids::GroupId;
use crate::role::{self, Holder, Role};
use crate::session::testing::person;
use crate::testing::{World, root, vo};
use crate::user::Provenance;

#[test]
fn only_an_earlier_end_of_an_account_is_repeated() {
    const DAY: u64 = 24 * 3_600_000;
    let at = |days: u64| crate::testing::START.0 + days * DAY;
    for (at_the_point, later, expected) in [
        (Some(30), &[Some(10)][..], Some(10)),
        (Some(30), &[Some(40)], Some(30)),
        (Some(30), &[None], Some(30)),
        (Some(30), &[Some(10), Some(20)], Some(20)),
        (Some(30), &[Some(10), None], Some(30)),
        (None, &[Some(10), Some(40), Some(20)], Some(20)),
    ] {
        let last = world();
        person(&last, ANNA, "anna", None);
        end_at(&last, ANNA, at_the_point.map(at), &root());
        let past = point(&last);
        for days in later {
            end_at(&last, ANNA, days.map(at), &root());
        }
        let new = begin(&past, 1);
        repeat_all(&new, &last, &found(&past, &last));
        assert_eq!(person_of(&new, ANNA).end_time_ms, expected.map_or(0, at), "{at_the_point:?} {later:?}");
    }
}

/// The term of a role: revoked, granted until a given day, or granted permanently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Term {
    None,
    Until(u64),
    ForEver,
}

#[test]
fn a_role_that_was_given_an_earlier_end_does_not_come_back_for_longer() {
    use Term::{ForEver, Until};
    let at = |days: u64| crate::testing::START.0 + days * 24 * 3_600_000;
    let anna = Holder::Person(ANNA);
    let set = |world: &World, term: Term| {
        let ends_ms = if let Until(days) = term { Some(at(days)) } else { None };
        let done = world.decided(|tx| match term {
            Term::None => role::withdraw(tx, &vo(), Role::Auditor, anna, &root()),
            _ => role::grant(tx, &vo(), Role::Auditor, anna, ends_ms, &root()),
        });
        done.unwrap();
    };
    let ends = |world: &World| -> Vec<u64> {
        let held = world.store.look(|view| role::given(view, &vo(), ANNA)).unwrap();
        held.iter().map(|held| held.ends_ms).collect()
    };
    let count = |world: &World| world.store.look(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    for (at_the_point, later, expected) in [
        (ForEver, &[Until(10)][..], Until(10)),
        (Until(30), &[Until(10)], Until(10)),
        (Until(30), &[Until(40)], Until(30)),
        (Until(30), &[ForEver], Until(30)),
        (ForEver, &[Term::None, Until(20)], Until(20)),
        (ForEver, &[Until(20), Term::None], Term::None),
    ] {
        let last = world();
        person(&last, ANNA, "anna", None);
        set(&last, at_the_point);
        let (past, before) = (point(&last), count(&last));
        for term in later {
            set(&last, *term);
        }
        let expected = match expected {
            Term::None => Vec::new(),
            Until(days) => vec![at(days)],
            ForEver => vec![0],
        };
        let new = begin(&past, 1);
        repeat_all(&new, &last, &found(&past, &last));
        assert_eq!(ends(&new), expected, "{at_the_point:?} {later:?}");
        // A later restore of the same state also finds the revocations that this one repeated.
        let second = begin(&past, 2);
        repeat_all(&second, &new, &found(&past, &new));
        assert_eq!(ends(&second), expected, "{at_the_point:?} {later:?}, restored twice");
        for number in before + 1..=count(&last) {
            last.store.run(|tx| audit::erase(tx, &Chain::Realm("vo".to_owned()), number, &root())).unwrap();
        }
        let compared = begin(&past, 1);
        repeat_all(&compared, &last, &found(&past, &last));
        assert_eq!(ends(&compared), expected, "{at_the_point:?} {later:?}, by comparison");
    }
}

#[test]
fn a_role_of_an_application_that_was_withdrawn_does_not_come_back() {
    use raft_store_core::Read as _;

    use crate::app_role::{Assignment, Assignments, RoleName};
    let at = (vo(), Holder::Person(ANNA), RoleName::stored("", "staff"));
    let has = |world: &World| world.store.look(|view| view.get::<Assignments>(&at)).unwrap().is_some();
    let last = world();
    person(&last, ANNA, "anna", None);
    let given = last.store.run(|tx| Ok(TxDecision::Commit(tx.put::<Assignments>(at.clone(), Assignment::default())?)));
    given.unwrap().unwrap();
    let past = point(&last);
    let withdrawn = last.store.run(|tx| {
        let changes = serde_json::json!({ "role": "staff" });
        crate::domain::record(
            tx,
            &crate::domain::proven(&vo(), &root()),
            "user.withdraw_app_role",
            &ANNA.to_string(),
            changes,
        )?;
        tx.delete::<Assignments>(&at).map(TxDecision::Commit)
    });
    assert!(withdrawn.unwrap());
    let new = begin(&past, 1);
    assert!(has(&new));
    repeat_all(&new, &last, &found(&past, &last));
    assert!(!has(&new));
}

/// A user who is removed from a group loses the group's role. All other memberships are ordinary data and are rolled
/// back.
#[test]
fn who_was_taken_out_of_a_group_with_a_role_or_manages_it_no_more_does_not_return() {
    const DESK: GroupId = GroupId([7; 16]);
    let chain = || Chain::Realm("vo".to_owned());
    let count = |world: &World| world.store.look(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    for (has_role, returns) in [(true, false), (true, true), (false, false)] {
        let last = world();
        person(&last, ANNA, "anna", None);
        let new = NewGroup { id: DESK, name: "desk".to_owned(), ..NewGroup::default() };
        last.decided(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
        let join = || {
            let by = Provenance::Administrator;
            last.decided(|tx| group::add_member(tx, &vo(), ANNA, DESK, None, by, &root())).unwrap();
            last.decided(|tx| group::add_manager(tx, &vo(), DESK, ANNA, &root())).unwrap();
        };
        join();
        if has_role {
            let desk = Holder::Group(DESK);
            last.decided(|tx| role::grant(tx, &vo(), Role::PeopleAdministrator, desk, None, &root())).unwrap();
        }
        let (past, before) = (point(&last), count(&last));
        last.decided(|tx| group::remove_member(tx, &vo(), ANNA, DESK, &root())).unwrap();
        last.decided(|tx| group::remove_manager(tx, &vo(), DESK, ANNA, &root())).unwrap();
        if returns {
            join();
        }

        let expected = [(Kind::Member, has_role && !returns), (Kind::Manager, !returns)];
        let expected: Vec<_> = expected.into_iter().filter_map(|(kind, is)| is.then_some((kind, 1))).collect();
        let all = found(&past, &last);
        assert_eq!(kinds(&all), expected);
        let new = begin(&past, 1);
        assert_eq!(repeat_all(&new, &last, &all), expected.len());
        let held = new.store.look(|view| {
            let is_in = !group::memberships_of(view, &vo(), ANNA)?.is_empty();
            Ok((is_in, !group::managed_by(view, &vo(), ANNA)?.is_empty()))
        });
        assert_eq!(held.unwrap(), (returns || !has_role, returns));
        assert_eq!(kinds(&found(&past, &new)), expected, "a later restore knows it, too");
        for number in before + 1..=count(&last) {
            last.store.run(|tx| audit::erase(tx, &chain(), number, &root())).unwrap();
        }
        assert_eq!(kinds(&found(&past, &last)), expected, "by comparison");
    }
}

/// An earlier end date applies even if the one from the restore point is held for an operator.
#[test]
fn a_repeated_end_counts_whether_dates_are_held_before_or_after() {
    const DAY: u64 = 24 * 3_600;
    let at = |days: u64| crate::testing::START.0 + days * DAY * 1000;
    let last = world();
    person(&last, ANNA, "anna", None);
    end_at(&last, ANNA, Some(at(30)), &root());
    let past = point(&last);
    end_at(&last, ANNA, Some(at(10)), &root());
    let step = past.store.look(|past| EndDates::new(past).next_step()).unwrap().unwrap();
    for holds_first in [true, false] {
        let new = begin(&past, 1);
        let hold = || new.store.run(|tx| hold_end_dates(tx, &step).map(TxDecision::Commit)).unwrap();
        let held = if holds_first { hold() } else { 0 };
        assert_eq!(repeat_all(&new, &last, &found(&past, &last)), 1);
        let held = if holds_first { held } else { hold() };
        assert_eq!((held, person_of(&new, ANNA).end_time_ms), (usize::from(holds_first), at(10)));
    }
}
