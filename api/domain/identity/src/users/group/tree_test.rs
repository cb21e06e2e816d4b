//! Invariants of every group tree, after any sequence of operations.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::tests::{create_group, create_user, gid, group_names, join, leave, uid};
use super::*;
use crate::RecordKey as _;
use crate::testing::{START, TestRealm, root, vo};
use crate::users::user;

const GROUPS: u8 = 12;
const USERS: u8 = 5;

#[derive(Clone, Debug)]
enum Operation {
    CreateGroup { group: u8, parent: Option<u8>, name: u8 },
    DeleteGroup { group: u8 },
    Rename { group: u8, name: u8 },
    Join { user: u8, group: u8, expires_in: Option<u64> },
    Leave { user: u8, group: u8 },
    AddManager { user: u8, group: u8 },
    DeleteUser { user: u8 },
    AdvanceTime { seconds: u64 },
}

fn any_operation() -> impl Strategy<Value = Operation> {
    let group = 1..=GROUPS;
    let user = 1..=USERS;
    let name = 0..4_u8;
    let expires_in = proptest::option::weighted(0.3, 1..60_u64);
    prop_oneof![
        4 => (group.clone(), proptest::option::of(group.clone()), name.clone())
            .prop_map(|(group, parent, name)| Operation::CreateGroup { group, parent, name }),
        2 => group.clone().prop_map(|group| Operation::DeleteGroup { group }),
        1 => (group.clone(), name).prop_map(|(group, name)| Operation::Rename { group, name }),
        6 => (user.clone(), group.clone(), expires_in).prop_map(|(user, group, expires_in)| Operation::Join { user, group, expires_in }),
        3 => (user.clone(), group.clone()).prop_map(|(user, group)| Operation::Leave { user, group }),
        1 => (user.clone(), group).prop_map(|(user, group)| Operation::AddManager { user, group }),
        1 => user.prop_map(|user| Operation::DeleteUser { user }),
        1 => (1..20_u64).prop_map(|seconds| Operation::AdvanceTime { seconds }),
    ]
}

/// The expected state.
#[derive(Default)]
struct Model {
    /// Groups with their parents.
    parents: BTreeMap<u8, Option<u8>>,
    managers: BTreeSet<(u8, u8)>,
    clock: u64,
}

impl Model {
    fn ancestors(&self, group: u8) -> Vec<u8> {
        let mut out = vec![];
        let mut next = self.parents.get(&group).copied().flatten();
        while let Some(group) = next {
            out.push(group);
            next = self.parents.get(&group).copied().flatten();
        }
        out
    }
}

fn current_groups(fixture: &TestRealm, user: u8) -> BTreeSet<u8> {
    let rows = fixture.store.with_view(|view| list_memberships(view, &vo(), uid(user))).unwrap();
    rows.into_iter().map(|row| row.group_id().0[0]).collect()
}

fn perform(fixture: &TestRealm, model: &mut Model, operation: &Operation) {
    match *operation {
        Operation::CreateGroup { group, parent, name } => {
            let parent_exists = parent.is_none_or(|parent| model.parents.contains_key(&parent));
            let created = create_group(fixture, group, &format!("n{name}"), parent);
            if created.is_ok() {
                assert!(parent_exists && !model.parents.contains_key(&group));
                model.parents.insert(group, parent);
            }
        }
        Operation::DeleteGroup { group } => {
            let members = (1..=USERS).any(|user| current_groups(fixture, user).contains(&group));
            let has_children = model.parents.values().any(|parent| *parent == Some(group));
            let removed = fixture.transact(|tx| delete(tx, &vo(), gid(group), &root()));
            match removed {
                Ok(()) => {
                    assert!(!members && !has_children, "only empty groups are deleted");
                    model.parents.remove(&group);
                    model.managers.retain(|(_, managed)| *managed != group);
                }
                Err(DeleteGroupError::NotEmpty) => assert!(members || has_children),
                Err(DeleteGroupError::InUse(referrers)) => panic!("{referrers}"),
                Err(DeleteGroupError::NotFound) => assert!(!model.parents.contains_key(&group)),
            }
        }
        Operation::Rename { group, name } => {
            let patch = GroupPatch { name: Some(format!("n{name}")), ..GroupPatch::default() };
            let _ = fixture.transact(|tx| update(tx, &vo(), gid(group), &patch, None, &root()));
        }
        Operation::Join { user, group, expires_in } => {
            let period = expires_in
                .map(|ends| MembershipPeriod { starts_ms: 0, expires_ms: START.0 + (model.clock + ends) * 1000 });
            if join(fixture, user, group, period).is_ok() {
                let now = current_groups(fixture, user);
                assert!(now.contains(&group) && model.ancestors(group).iter().all(|ancestor| now.contains(ancestor)));
            }
        }
        Operation::Leave { user, group } => {
            if leave(fixture, user, group).is_ok() {
                let now = current_groups(fixture, user);
                assert!(!now.iter().any(|one| *one == group || model.ancestors(*one).contains(&group)));
            }
        }
        Operation::AddManager { user, group } => {
            if fixture.transact(|tx| add_manager(tx, &vo(), gid(group), uid(user), &root())).is_ok() {
                model.managers.insert((user, group));
            }
        }
        Operation::DeleteUser { user } => {
            if fixture.transact(|tx| user::delete(tx, &vo(), uid(user), &root())).is_ok() {
                while fixture.store.run(|tx| user::purge_step(tx, &vo(), uid(user))).unwrap()
                    == user::PurgeProgress::More
                {}
                model.managers.retain(|(manager, _)| *manager != user);
                assert!(current_groups(fixture, user).is_empty());
                create_user(fixture, user);
            }
        }
        Operation::AdvanceTime { seconds } => {
            fixture.advance_seconds(seconds);
            model.clock += seconds;
        }
    }
}

fn check(fixture: &TestRealm, model: &Model) {
    let mut names = BTreeSet::new();
    for (group, parent) in &model.parents {
        let name = fixture.store.with_view(|view| full_name(view, &vo(), gid(*group))).unwrap().unwrap();
        assert_eq!(name.split('/').count(), model.ancestors(*group).len() + 1);
        let stored = fixture.store.with_view(|view| find_by_full_name(view, &vo(), &name)).unwrap().unwrap();
        assert_eq!((stored.id(), stored.row.parent()), (gid(*group), parent.map(gid)));
        assert!(names.insert(name), "full names are unique");
    }
    for user in 1..=USERS {
        let now = current_groups(fixture, user);
        for group in &now {
            assert!(model.parents.contains_key(group), "a deleted group has no members");
            assert!(
                model.ancestors(*group).iter().all(|ancestor| now.contains(ancestor)),
                "a member of a group is also a member of its ancestors"
            );
        }
        let effective = group_names(fixture, user);
        assert_eq!(effective.len(), now.len());
        assert!(effective.is_sorted());
        for group in model.parents.keys() {
            let expected = std::iter::once(*group).chain(model.ancestors(*group));
            let expected = expected.into_iter().any(|managed| model.managers.contains(&(user, managed)));
            let manages = fixture.store.with_view(|view| is_manager(view, &vo(), uid(user), gid(*group))).unwrap();
            assert_eq!(manages, expected, "a manager manages only the group and its descendants");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 8, max_shrink_iters: 2_000, ..ProptestConfig::default() })]
    #[test]
    fn member_of_a_group_is_a_member_of_its_ancestors(operations in proptest::collection::vec(any_operation(), 1..=2_000)) {
        let fixture = TestRealm::new();
        (1..=USERS).for_each(|n| create_user(&fixture, n));
        let mut model = Model::default();
        for (step, operation) in operations.iter().enumerate() {
            perform(&fixture, &mut model, operation);
            if step % 16 == 0 {
                check(&fixture, &model);
            }
        }
        check(&fixture, &model);
    }
}
