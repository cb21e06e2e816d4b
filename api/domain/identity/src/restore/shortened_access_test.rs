//! Tests that accounts, roles and memberships that were shortened after the restore point stay shortened.

use raft_store_core::{AuditChain, DAY_MS, TxDecision};

use super::testing::{
    begin_restore, count_by_kind, find_revocations, fork_restore_point, load_user, reapply_all, set_account_end, setup,
};
use super::*;
use crate::authentication::session::testing::create_user;
use crate::events::audit;
use crate::ids::GroupId;
use crate::protocols::oauth::authorize::testing::ANNA;
use crate::testing::{TestRealm, root, vo};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::{self, NewGroup};
use crate::users::user::Provenance;

#[test]
fn only_an_earlier_account_end_time_is_reapplied() {
    let day_to_ms = |days: u64| crate::testing::START.0 + days * DAY_MS;
    for (at_restore_point, later_end_days, expected) in [
        (Some(30), &[Some(10)][..], Some(10)),
        (Some(30), &[Some(40)], Some(30)),
        (Some(30), &[None], Some(30)),
        (Some(30), &[Some(10), Some(20)], Some(20)),
        (Some(30), &[Some(10), None], Some(30)),
        (None, &[Some(10), Some(40), Some(20)], Some(20)),
    ] {
        let last = setup();
        create_user(&last, ANNA, "anna", None);
        set_account_end(&last, ANNA, at_restore_point.map(day_to_ms), &root());
        let restore_point = fork_restore_point(&last);
        for days in later_end_days {
            set_account_end(&last, ANNA, days.map(day_to_ms), &root());
        }
        let new = begin_restore(&restore_point, 1);
        reapply_all(&new, &last, &find_revocations(&restore_point, &last));
        assert_eq!(
            load_user(&new, ANNA).end_time_ms,
            expected.map_or(0, day_to_ms),
            "{at_restore_point:?} {later_end_days:?}"
        );
    }
}

/// The term of a role: revoked, granted until a given day, or granted permanently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RoleTerm {
    None,
    Until(u64),
    Permanent,
}

#[test]
fn shortened_role_stays_shortened() {
    use RoleTerm::{Permanent, Until};
    let day_to_ms = |days: u64| crate::testing::START.0 + days * DAY_MS;
    let anna = RoleHolder::User(ANNA);
    let set_role_term = |fixture: &TestRealm, term: RoleTerm| {
        let expires_ms = if let Until(days) = term { Some(day_to_ms(days)) } else { None };
        let result = fixture.transact(|tx| match term {
            RoleTerm::None => admin_role::revoke(tx, &vo(), Role::Auditor, anna, &root()),
            _ => admin_role::grant(tx, &vo(), Role::Auditor, anna, expires_ms, &root()),
        });
        result.unwrap();
    };
    let role_expiries = |fixture: &TestRealm| -> Vec<u64> {
        let grants = fixture.store.with_view(|view| admin_role::effective_grants(view, &vo(), ANNA)).unwrap();
        grants.iter().map(|grant| grant.expires_ms).collect()
    };
    let count_events = |fixture: &TestRealm| fixture.store.with_view(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    for (at_restore_point, later_terms, expected) in [
        (Permanent, &[Until(10)][..], Until(10)),
        (Until(30), &[Until(10)], Until(10)),
        (Until(30), &[Until(40)], Until(30)),
        (Until(30), &[Permanent], Until(30)),
        (Permanent, &[RoleTerm::None, Until(20)], Until(20)),
        (Permanent, &[Until(20), RoleTerm::None], RoleTerm::None),
    ] {
        let last = setup();
        create_user(&last, ANNA, "anna", None);
        set_role_term(&last, at_restore_point);
        let restore_point = fork_restore_point(&last);
        let before = count_events(&last);
        for term in later_terms {
            set_role_term(&last, *term);
        }
        let expected = match expected {
            RoleTerm::None => Vec::new(),
            Until(days) => vec![day_to_ms(days)],
            Permanent => vec![0],
        };
        let new = begin_restore(&restore_point, 1);
        reapply_all(&new, &last, &find_revocations(&restore_point, &last));
        assert_eq!(role_expiries(&new), expected, "{at_restore_point:?} {later_terms:?}");
        // A later restore of the same state also finds the revocations that this one reapplied.
        let second = begin_restore(&restore_point, 2);
        reapply_all(&second, &new, &find_revocations(&restore_point, &new));
        assert_eq!(role_expiries(&second), expected, "{at_restore_point:?} {later_terms:?}, restored twice");
        for number in before + 1..=count_events(&last) {
            last.store.run(|tx| audit::erase_event(tx, &AuditChain::Realm("vo".to_owned()), number, &root())).unwrap();
        }
        let compared = begin_restore(&restore_point, 1);
        reapply_all(&compared, &last, &find_revocations(&restore_point, &last));
        assert_eq!(role_expiries(&compared), expected, "{at_restore_point:?} {later_terms:?}, by comparison");
    }
}

#[test]
fn revoked_application_role_stays_revoked() {
    use crate::users::app_role::{RoleAssignment, RoleAssignments, RoleName};
    let assignment_key = (vo(), RoleHolder::User(ANNA), RoleName::from_stored("", "staff"));
    let has_assignment = |fixture: &TestRealm| {
        fixture.store.with_view(|view| view.get::<RoleAssignments>(&assignment_key)).unwrap().is_some()
    };
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    let result = last.store.run(|tx| {
        Ok(TxDecision::Commit(tx.put::<RoleAssignments>(assignment_key.clone(), RoleAssignment::default())?))
    });
    result.unwrap().unwrap();
    let restore_point = fork_restore_point(&last);
    let revoked = last.store.run(|tx| {
        let changes = serde_json::json!({ "role": "staff" });
        crate::unchecked::record_event(
            tx,
            &crate::unchecked::unchecked_access(&vo(), &root()),
            "user.withdraw_app_role",
            &ANNA.to_string(),
            changes,
        )?;
        tx.delete::<RoleAssignments>(&assignment_key).map(TxDecision::Commit)
    });
    assert!(revoked.unwrap());
    let new = begin_restore(&restore_point, 1);
    assert!(has_assignment(&new));
    reapply_all(&new, &last, &find_revocations(&restore_point, &last));
    assert!(!has_assignment(&new));
}

/// A user who is removed from a group loses the group's role. All other memberships are ordinary data and are rolled
/// back.
#[test]
fn removed_manager_or_member_of_a_group_with_a_role_stays_removed() {
    const DESK: GroupId = GroupId([7; 16]);
    let audit_chain = || AuditChain::Realm("vo".to_owned());
    let count_events = |fixture: &TestRealm| fixture.store.with_view(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    for (has_role, returns) in [(true, false), (true, true), (false, false)] {
        let last = setup();
        create_user(&last, ANNA, "anna", None);
        let new = NewGroup { id: DESK, name: "desk".to_owned(), ..NewGroup::default() };
        last.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
        let join = || {
            let provenance = Provenance::Administrator;
            last.transact(|tx| group::add_member(tx, &vo(), ANNA, DESK, None, provenance, &root())).unwrap();
            last.transact(|tx| group::add_manager(tx, &vo(), DESK, ANNA, &root())).unwrap();
        };
        join();
        if has_role {
            let desk = RoleHolder::Group(DESK);
            last.transact(|tx| admin_role::grant(tx, &vo(), Role::UserAdministrator, desk, None, &root())).unwrap();
        }
        let restore_point = fork_restore_point(&last);
        let before = count_events(&last);
        last.transact(|tx| group::remove_member(tx, &vo(), ANNA, DESK, &root())).unwrap();
        last.transact(|tx| group::remove_manager(tx, &vo(), DESK, ANNA, &root())).unwrap();
        if returns {
            join();
        }

        let expected = [(RevocationKind::Member, has_role && !returns), (RevocationKind::Manager, !returns)];
        let expected: Vec<_> = expected.into_iter().filter_map(|(kind, is)| is.then_some((kind, 1))).collect();
        let revocations = find_revocations(&restore_point, &last);
        assert_eq!(count_by_kind(&revocations), expected);
        let new = begin_restore(&restore_point, 1);
        assert_eq!(reapply_all(&new, &last, &revocations), expected.len());
        let access = new.store.with_view(|view| {
            let is_in = !group::list_memberships(view, &vo(), ANNA)?.is_empty();
            Ok((is_in, !group::list_managed_by(view, &vo(), ANNA)?.is_empty()))
        });
        assert_eq!(access.unwrap(), (returns || !has_role, returns));
        assert_eq!(
            count_by_kind(&find_revocations(&restore_point, &new)),
            expected,
            "a later restore finds the same revocations"
        );
        for number in before + 1..=count_events(&last) {
            last.store.run(|tx| audit::erase_event(tx, &audit_chain(), number, &root())).unwrap();
        }
        assert_eq!(
            count_by_kind(&find_revocations(&restore_point, &last)),
            expected,
            "a comparison finds the same revocations"
        );
    }
}

/// An earlier end time applies even if the one from the restore point is held for an operator.
#[test]
fn reapplied_end_time_applies_whether_dates_are_held_before_or_after() {
    let day_to_ms = |days: u64| crate::testing::START.0 + days * DAY_MS;
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    set_account_end(&last, ANNA, Some(day_to_ms(30)), &root());
    let restore_point = fork_restore_point(&last);
    set_account_end(&last, ANNA, Some(day_to_ms(10)), &root());
    let step = restore_point.store.with_view(|past| EndTimeScanner::new(past).next_step()).unwrap().unwrap();
    for holds_first in [true, false] {
        let new = begin_restore(&restore_point, 1);
        let hold_dates = || new.store.run(|tx| hold_end_times(tx, &step).map(TxDecision::Commit)).unwrap();
        let held_count = if holds_first { hold_dates() } else { 0 };
        assert_eq!(reapply_all(&new, &last, &find_revocations(&restore_point, &last)), 1);
        let held_count = if holds_first { held_count } else { hold_dates() };
        assert_eq!((held_count, load_user(&new, ANNA).end_time_ms), (usize::from(holds_first), day_to_ms(10)));
    }
}
