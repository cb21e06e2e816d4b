//! Tests restoring a user who is suspended both by their identity source and by an administrator.

use raft_store_core::{Read as _, View};

use super::testing::{found, is_active, plan, point, restore, world};
use super::{ShippedEvent, Withdrawals, withdrawals};
use crate::authorize::testing::ANNA;
use crate::ids::ManagerId;
use crate::session::testing::person;
use crate::testing::{World, root, vo};
use crate::user::{self, Managed};

#[derive(Clone, Copy, Debug)]
enum Step {
    SourceSuspends,
    SourceResumes,
    AdminSuspends,
    AdminResumes,
}

use Step::{AdminResumes, AdminSuspends, SourceResumes, SourceSuspends};

fn apply(world: &World, steps: &[Step]) {
    for step in steps {
        let caller = match step {
            SourceSuspends | SourceResumes => root().as_manager(&ManagerId::parse("hr").unwrap()),
            AdminSuspends | AdminResumes => root(),
        };
        let active = matches!(step, SourceResumes | AdminResumes);
        world.decided(|tx| user::set_status(tx, &vo(), ANNA, active, &caller)).unwrap();
    }
}

/// Returns the state at the restore point, and the last state.
fn states(before: &[Step], after: &[Step]) -> (World, World) {
    let last = world();
    person(&last, ANNA, "anna", None);
    last.commit(|tx| {
        let anna = user::get(tx, &vo(), ANNA).unwrap().unwrap();
        user::managed::set_managed(tx, &anna, Some(Managed { manager: "hr".into(), ..Managed::default() }))
            .unwrap()
            .unwrap();
    });
    apply(&last, before);
    let past = point(&last);
    apply(&last, after);
    (past, last)
}

fn found_without_events(past: &World, last: &World) -> Withdrawals {
    let pruned =
        |view: &View<'_>| ShippedEvent { chain: "vo", body: &[], revision: view.revision(), stamp: view.now() };
    past.store.look(|past| Ok(last.store.look(|last| withdrawals(past, last, [pruned(last)])).unwrap())).unwrap()
}

#[test]
fn the_identity_source_cannot_lift_a_later_suspension_by_an_administrator() {
    for after in [&[AdminSuspends][..], &[SourceResumes, AdminSuspends]] {
        let (past, last) = states(&[SourceSuspends], after);
        for withdrawals in [found(&past, &last), found_without_events(&past, &last)] {
            let restored = restore(&past, &last, withdrawals);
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
        let (past, last) = states(&[SourceSuspends], after);
        let restored = restore(&past, &last, found(&past, &last));
        apply(&restored, &[SourceResumes]);
        assert!(is_active(&restored, ANNA), "{after:?}");
    }
}

#[test]
fn a_later_suspension_by_the_identity_source_of_a_suspended_user_is_listed() {
    let (past, last) = states(&[AdminSuspends], &[SourceSuspends]);
    let listed: Vec<_> = plan(&past, &last, found(&past, &last)).reverted.into_iter().map(|one| one.change).collect();
    assert_eq!(listed, ["also suspended by the identity source"]);
}
