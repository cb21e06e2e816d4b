//! Tests restoring a user who is suspended both by their identity source and by an administrator.

use super::testing::{
    find_revocations, find_revocations_without_events, fork_restore_point, is_active, plan_restore, restore, setup,
};
use crate::authentication::session::testing::create_user;
use crate::ids::SourceId;
use crate::protocols::oauth::authorize::testing::ANNA;
use crate::testing::{TestRealm, root, vo};
use crate::users::user::{self, SourceLink};

#[derive(Clone, Copy, Debug)]
enum StatusChange {
    SourceSuspends,
    SourceResumes,
    AdminSuspends,
    AdminResumes,
}

use StatusChange::{AdminResumes, AdminSuspends, SourceResumes, SourceSuspends};

fn apply(fixture: &TestRealm, steps: &[StatusChange]) {
    for step in steps {
        let caller = match step {
            SourceSuspends | SourceResumes => root().as_source(&SourceId::parse("hr").unwrap()),
            AdminSuspends | AdminResumes => root(),
        };
        let active = matches!(step, SourceResumes | AdminResumes);
        fixture.transact(|tx| user::set_status(tx, &vo(), ANNA, active, &caller)).unwrap();
    }
}

/// Returns the state at the restore point, and the last state.
fn build_states(before: &[StatusChange], after: &[StatusChange]) -> (TestRealm, TestRealm) {
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    last.commit(|tx| {
        let anna = user::get(tx, &vo(), ANNA).unwrap().unwrap();
        user::managed_fields::set_source_link(
            tx,
            &anna,
            Some(SourceLink { source_id: "hr".into(), ..SourceLink::default() }),
        )
        .unwrap()
        .unwrap();
    });
    apply(&last, before);
    let restore_point = fork_restore_point(&last);
    apply(&last, after);
    (restore_point, last)
}

#[test]
fn the_identity_source_cannot_lift_a_later_suspension_by_an_administrator() {
    for after in [&[AdminSuspends][..], &[SourceResumes, AdminSuspends]] {
        let (restore_point, last) = build_states(&[SourceSuspends], after);
        for revocations in
            [find_revocations(&restore_point, &last), find_revocations_without_events(&restore_point, &last)]
        {
            let restored = restore(&restore_point, &last, revocations);
            apply(&restored, &[SourceResumes]);
            assert!(!is_active(&restored, ANNA), "{after:?}");
            apply(&restored, &[AdminResumes]);
            assert!(is_active(&restored, ANNA), "{after:?}");
        }
    }
}

#[test]
fn the_identity_source_can_lift_its_suspension_if_no_other_remains() {
    for after in [&[][..], &[AdminSuspends, SourceResumes, AdminResumes]] {
        let (restore_point, last) = build_states(&[SourceSuspends], after);
        let restored = restore(&restore_point, &last, find_revocations(&restore_point, &last));
        apply(&restored, &[SourceResumes]);
        assert!(is_active(&restored, ANNA), "{after:?}");
    }
}

#[test]
fn a_later_suspension_by_the_identity_source_of_a_suspended_user_is_listed() {
    let (restore_point, last) = build_states(&[AdminSuspends], &[SourceSuspends]);
    let listed: Vec<_> = plan_restore(&restore_point, &last, find_revocations(&restore_point, &last))
        .reverted_restrictions
        .into_iter()
        .map(|restriction| restriction.change)
        .collect();
    assert_eq!(listed, ["also suspended by the identity source"]);
}
