use raft_store_core::{Revision, StoredRecord};

use super::*;
use crate::RecordKey as _;
use crate::ids::{GroupId, UserId};
use crate::testing::{START, TestRealm, root, vo};
use crate::users::user::{self, Label, NewUser, Provenance, UserPatch};

pub(super) fn gid(n: u8) -> GroupId {
    GroupId([n; 16])
}

pub(super) fn uid(n: u8) -> UserId {
    UserId([n; 16])
}

pub(super) fn create_user(fixture: &TestRealm, n: u8) {
    let fields = UserPatch { user_name: Some(format!("user{n}")), ..UserPatch::default() };
    let realm = fixture.realm();
    let new = NewUser { id: uid(n), fields, provenance: Provenance::Import };
    fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
}

pub(super) fn create_group(
    fixture: &TestRealm,
    n: u8,
    name: &str,
    parent: Option<u8>,
) -> Result<Group, CreateGroupError> {
    let new = NewGroup { id: gid(n), name: name.into(), parent: parent.map(gid), ..NewGroup::default() };
    fixture.transact(|tx| create(tx, &vo(), &new, &root())).map(|stored| stored.row)
}

pub(super) fn join(
    fixture: &TestRealm,
    user: u8,
    group: u8,
    period: Option<MembershipPeriod>,
) -> Result<Membership, MembershipError> {
    let joined =
        fixture.transact(|tx| add_member(tx, &vo(), uid(user), gid(group), period, Provenance::Administrator, &root()));
    joined.map(|stored| stored.row)
}

pub(super) fn leave(fixture: &TestRealm, user: u8, group: u8) -> Result<(), MembershipError> {
    fixture.transact(|tx| remove_member(tx, &vo(), uid(user), gid(group), &root()))
}

/// Returns the full names of a user's current groups.
pub(super) fn group_names(fixture: &TestRealm, user: u8) -> Vec<String> {
    let groups = fixture.store.with_view(|view| effective_groups(view, &vo(), uid(user))).unwrap();
    groups.into_iter().map(|group| group.full_name).collect()
}

fn count_memberships(fixture: &TestRealm, user: u8) -> usize {
    fixture.store.with_view(|view| list_memberships(view, &vo(), uid(user))).unwrap().len()
}

fn find_by_name(fixture: &TestRealm, name: &str) -> Option<u8> {
    fixture.store.with_view(|view| find_by_full_name(view, &vo(), name)).unwrap().map(|group| group.id().0[0])
}

fn patch_group(fixture: &TestRealm, n: u8, patch: &GroupPatch) -> Result<Group, UpdateGroupError> {
    fixture.transact(|tx| update(tx, &vo(), gid(n), patch, None, &root())).map(|stored| stored.row)
}

fn rename_patch(name: &str) -> GroupPatch {
    GroupPatch { name: Some(name.into()), ..GroupPatch::default() }
}

fn until(ends: u64) -> MembershipPeriod {
    MembershipPeriod { starts_ms: 0, expires_ms: START.0 + ends }
}

/// Creates three users and the groups 1 to 5: a, a/b, a/b/c, a/d and e.
fn fixture() -> TestRealm {
    let fixture = TestRealm::new();
    for (n, name, parent) in [(1, "a", None), (2, "b", Some(1)), (3, "c", Some(2)), (4, "d", Some(1)), (5, "e", None)] {
        create_group(&fixture, n, name, parent).unwrap();
    }
    (1..=3).for_each(|n| create_user(&fixture, n));
    fixture
}

#[test]
fn groups_are_found_by_their_full_names() {
    let world = fixture();
    for (name, n) in [("a", 1), ("a/b/c", 3), ("A/ｂ/C", 3), ("a/d", 4)] {
        assert_eq!(find_by_name(&world, name), Some(n), "{name}");
    }
    for name in ["", "/", "/a", "a/", "a//b", "b", "a/b/c/d", &"a/".repeat(100)] {
        assert_eq!(find_by_name(&world, name), None, "{name}");
    }
    let get_full_name = |n| world.store.with_view(|view| full_name(view, &vo(), gid(n))).unwrap();
    assert_eq!(get_full_name(3).as_deref(), Some("a/b/c"));
    assert_eq!(get_full_name(9), None);
    let subgroup_names = |parent| {
        let groups = world.store.with_view(|view| list_subgroups(view, &vo(), parent)).unwrap();
        groups.into_iter().map(|group| group.row.name).collect::<Vec<_>>()
    };
    assert_eq!(subgroup_names(None), ["a", "e"]);
    assert_eq!(subgroup_names(Some(gid(1))), ["b", "d"]);
}

#[test]
fn siblings_have_different_names() {
    let world = fixture();
    let before = world.revision();
    for (name, parent) in [("a", None), ("A", None), ("Ｂ", Some(1))] {
        assert_eq!(create_group(&world, 9, name, parent), Err(CreateGroupError::NameTaken), "{name}");
    }
    assert_eq!(patch_group(&world, 2, &rename_patch("D")), Err(UpdateGroupError::NameTaken));
    assert_eq!(create_group(&world, 1, "x", None), Err(CreateGroupError::IdInUse));
    assert_eq!(create_group(&world, 0, "x", None), Err(CreateGroupError::IdInUse));
    assert_eq!(create_group(&world, 9, "x", Some(99)), Err(CreateGroupError::ParentNotFound));
    assert_eq!(world.revision(), before);
    create_group(&world, 9, "b", Some(5)).unwrap();
}

#[test]
fn only_one_of_two_concurrent_creations_with_the_same_name_succeeds() {
    let world = fixture();
    let new_subgroup =
        |n, name: &str| NewGroup { id: gid(n), name: name.into(), parent: Some(gid(1)), ..NewGroup::default() };
    let first = new_subgroup(8, "x");
    let same_name = new_subgroup(9, "X");
    let other_name = new_subgroup(9, "y");
    assert!(world.has_conflict(|tx| create(tx, &vo(), &first, &root()), |tx| create(tx, &vo(), &same_name, &root())));
    assert!(!world.has_conflict(|tx| create(tx, &vo(), &first, &root()), |tx| create(tx, &vo(), &other_name, &root())));
}

#[test]
fn rename_is_one_write_and_applies_to_all_descendants() {
    let world = fixture();
    join(&world, 1, 3, None).unwrap();
    assert_eq!(patch_group(&world, 1, &rename_patch("alpha")).unwrap().name, "alpha");
    assert_eq!(find_by_name(&world, "alpha/b/c"), Some(3));
    assert_eq!(find_by_name(&world, "a"), None);
    assert_eq!(group_names(&world, 1), ["alpha", "alpha/b", "alpha/b/c"]);
    patch_group(&world, 1, &rename_patch("ALPHA")).unwrap();
    assert_eq!(find_by_name(&world, "alpha/b"), Some(2));
}

#[test]
fn full_name_length_and_depth_are_limited() {
    let fixture = TestRealm::new();
    let long = "x".repeat(255);
    create_group(&fixture, 1, &long, None).unwrap();
    create_group(&fixture, 2, &long, Some(1)).unwrap();
    assert_eq!(create_group(&fixture, 3, "x", Some(2)), Err(CreateGroupError::NameTooLong));
    create_group(&fixture, 4, "s", None).unwrap();
    create_group(&fixture, 5, &long, Some(4)).unwrap();
    create_group(&fixture, 6, &"y".repeat(250), Some(5)).unwrap();
    patch_group(&fixture, 4, &rename_patch("short")).unwrap();
    assert_eq!(patch_group(&fixture, 4, &rename_patch("longer")), Err(UpdateGroupError::NameTooLong));
    for n in 10..26 {
        create_group(&fixture, n, "g", (n > 10).then(|| n - 1)).unwrap();
    }
    assert_eq!(create_group(&fixture, 26, "g", Some(25)), Err(CreateGroupError::TooDeep));
    create_user(&fixture, 1);
    join(&fixture, 1, 25, None).unwrap();
    assert_eq!(group_names(&fixture, 1).len(), MAX_DEPTH);
}

#[test]
fn group_with_many_descendants_cannot_get_a_longer_name() {
    let fixture = TestRealm::new();
    create_group(&fixture, 1, "a", None).unwrap();
    for n in 0..=200_u8 {
        let new = NewGroup { id: GroupId([200, n, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]), ..NewGroup::default() };
        let new = NewGroup { name: format!("g{n}"), parent: Some(gid(1)), ..new };
        fixture.transact(|tx| create(tx, &vo(), &new, &root())).unwrap();
    }
    assert_eq!(patch_group(&fixture, 1, &rename_patch("ab")), Err(UpdateGroupError::TooManyDescendants));
    patch_group(&fixture, 1, &rename_patch("b")).unwrap();
}

#[test]
fn invalid_fields_are_rejected() {
    let world = fixture();
    let label = Label { name: "1".into(), ..Label::default() };
    for (field, patch) in [
        ("displayName", rename_patch("a/b")),
        ("displayName", rename_patch("..")),
        ("description", GroupPatch { description: Some("x".repeat(1025)), ..GroupPatch::default() }),
        ("externalId", GroupPatch { external_id: Some("x\n".into()), ..GroupPatch::default() }),
        ("labels.name", GroupPatch { labels: Some(vec![label.clone()]), ..GroupPatch::default() }),
    ] {
        match patch_group(&world, 1, &patch) {
            Err(UpdateGroupError::Invalid(invalid)) => assert_eq!(invalid.field, field),
            other => panic!("{field}: {other:?}"),
        }
    }
    let new = NewGroup { id: gid(9), name: "x".into(), labels: vec![label], ..NewGroup::default() };
    let created = world.transact(|tx| create(tx, &vo(), &new, &root()));
    assert!(matches!(created, Err(CreateGroupError::Invalid(_))));
}

#[test]
fn changes_carry_a_revision_and_are_audited() {
    let world = fixture();
    let stored: StoredRecord<Groups> = world.store.with_view(|view| get(view, &vo(), gid(1))).unwrap().unwrap();
    let patch = GroupPatch {
        description: Some("All of us".into()),
        labels: Some(vec![Label { name: "wlcg.optional-group".into(), ..Label::default() }]),
        ..GroupPatch::default()
    };
    let update_at_revision = |revision| world.transact(|tx| update(tx, &vo(), gid(1), &patch, Some(revision), &root()));
    let changed = update_at_revision(stored.revision).unwrap();
    assert_eq!(changed.revision, Revision::UNCOMMITTED);
    assert!(changed.row.is_optional());
    assert_eq!(update_at_revision(stored.revision), Err(UpdateGroupError::RevisionMismatch));
    let before = world.revision();
    patch_group(&world, 1, &patch).unwrap();
    assert_eq!(world.revision(), before, "an update without changes writes nothing");
    assert_eq!(patch_group(&world, 9, &patch), Err(UpdateGroupError::NotFound));
    let events = world.events();
    assert_eq!(
        events.last().unwrap()["changes"].to_string(),
        r#"{"description":"All of us","labels":[{"prefix":"","name":"wlcg.optional-group","value":""}]}"#
    );
}

#[test]
fn joining_includes_ancestors_and_leaving_includes_descendants() {
    let world = fixture();
    join(&world, 1, 3, None).unwrap();
    assert_eq!(group_names(&world, 1), ["a", "a/b", "a/b/c"]);
    join(&world, 1, 4, None).unwrap();
    leave(&world, 1, 2).unwrap();
    assert_eq!(group_names(&world, 1), ["a", "a/d"]);
    leave(&world, 1, 1).unwrap();
    assert_eq!((group_names(&world, 1).len(), count_memberships(&world, 1)), (0, 0));
    let before = world.revision();
    leave(&world, 1, 1).unwrap();
    assert_eq!(world.revision(), before, "removing a non-member writes nothing");
    assert_eq!(join(&world, 9, 1, None), Err(MembershipError::UserNotFound));
    assert_eq!(join(&world, 1, 9, None), Err(MembershipError::GroupNotFound));
    assert_eq!(leave(&world, 9, 1), Err(MembershipError::UserNotFound));
    assert_eq!(leave(&world, 1, 9), Err(MembershipError::GroupNotFound));
}

#[test]
fn membership_is_in_effect_from_start_to_expiry() {
    let world = fixture();
    join(&world, 1, 2, Some(MembershipPeriod { starts_ms: START.0 + 10_000, expires_ms: START.0 + 20_000 })).unwrap();
    assert_eq!(group_names(&world, 1).len(), 0);
    world.advance_seconds(10);
    assert_eq!(group_names(&world, 1), ["a", "a/b"]);
    world.advance_seconds(9);
    assert_eq!(group_names(&world, 1), ["a", "a/b"]);
    world.advance_seconds(1);
    assert_eq!(group_names(&world, 1).len(), 0);
    // An expired membership leaves no trace.
    join(&world, 1, 2, None).unwrap();
    assert_eq!(group_names(&world, 1), ["a", "a/b"]);
}

#[test]
fn membership_never_outlasts_the_parent_membership() {
    let world = fixture();
    join(&world, 1, 1, Some(until(20_000))).unwrap();
    assert_eq!(join(&world, 1, 3, None).unwrap().expires_ms, START.0 + 20_000);
    assert_eq!(join(&world, 1, 4, Some(until(10_000))).unwrap().expires_ms, START.0 + 10_000);
    // Extending the membership in a parent group does not extend those in its descendants, but shortening it shortens
    // them.
    join(&world, 1, 1, Some(MembershipPeriod::PERMANENT)).unwrap();
    assert_eq!(join(&world, 1, 3, None).unwrap().expires_ms, START.0 + 20_000);
    join(&world, 1, 1, Some(until(5_000))).unwrap();
    assert_eq!(join(&world, 1, 3, None).unwrap().expires_ms, START.0 + 5_000);
    world.advance_seconds(5);
    assert_eq!((group_names(&world, 1).len(), count_memberships(&world, 1)), (0, 0));
}

#[test]
fn adding_a_member_again_without_a_period_changes_nothing() {
    let world = fixture();
    join(&world, 1, 1, Some(until(5_000))).unwrap();
    let before = world.revision();
    assert_eq!(join(&world, 1, 1, None).unwrap().expires_ms, START.0 + 5_000);
    assert_eq!(join(&world, 1, 1, Some(until(5_000))).unwrap().expires_ms, START.0 + 5_000);
    assert_eq!(world.revision(), before);
}

#[test]
fn membership_that_would_never_be_in_effect_is_rejected() {
    let world = fixture();
    for period in [
        MembershipPeriod { starts_ms: 0, expires_ms: 1 },
        MembershipPeriod { starts_ms: 0, expires_ms: START.0 },
        MembershipPeriod { starts_ms: START.0 + 20, expires_ms: START.0 + 20 },
        MembershipPeriod { starts_ms: START.0 + 20, expires_ms: START.0 + 10 },
    ] {
        assert_eq!(join(&world, 1, 1, Some(period)), Err(MembershipError::EmptyPeriod), "{period:?}");
    }
    join(&world, 1, 1, Some(until(1_000))).unwrap();
    let future_period = MembershipPeriod { starts_ms: START.0 + 1_000, expires_ms: 0 };
    assert_eq!(join(&world, 1, 2, Some(future_period)), Err(MembershipError::EmptyPeriod));
    // If the parent membership now starts after the subgroup membership expires, the latter is deleted.
    join(&world, 1, 2, Some(until(500))).unwrap();
    join(&world, 1, 1, Some(MembershipPeriod { starts_ms: START.0 + 600, expires_ms: 0 })).unwrap();
    assert_eq!(count_memberships(&world, 1), 1);
}

#[test]
fn only_empty_groups_are_deleted() {
    let world = fixture();
    let remove = |n| world.transact(|tx| delete(tx, &vo(), gid(n), &root()));
    assert_eq!(remove(1), Err(DeleteGroupError::NotEmpty));
    join(&world, 1, 5, None).unwrap();
    assert_eq!(remove(5), Err(DeleteGroupError::NotEmpty));
    leave(&world, 1, 5).unwrap();
    world.transact(|tx| add_manager(tx, &vo(), gid(5), uid(2), &root())).unwrap();
    remove(5).unwrap();
    assert_eq!(remove(5), Err(DeleteGroupError::NotFound));
    assert_eq!(world.store.with_view(|view| list_managed_by(view, &vo(), uid(2))).unwrap(), []);
    create_group(&world, 6, "e", None).unwrap();
}

#[test]
fn joining_conflicts_with_deleting_the_group() {
    let world = fixture();
    let add = |tx: &mut raft_store_core::Tx<'_>| {
        add_member(tx, &vo(), uid(1), gid(5), None, Provenance::Administrator, &root())
    };
    assert!(world.has_conflict(|tx| delete(tx, &vo(), gid(5), &root()), add));
    assert!(world.has_conflict(add, |tx| delete(tx, &vo(), gid(5), &root())));
    let new_subgroup = NewGroup { id: gid(9), name: "x".into(), parent: Some(gid(5)), ..NewGroup::default() };
    assert!(
        world.has_conflict(|tx| delete(tx, &vo(), gid(5), &root()), |tx| create(tx, &vo(), &new_subgroup, &root()))
    );
    assert!(
        world.has_conflict(|tx| create(tx, &vo(), &new_subgroup, &root()), |tx| delete(tx, &vo(), gid(5), &root()))
    );
    assert!(world.has_conflict(|tx| user::delete(tx, &vo(), uid(1), &root()), add));
}

#[test]
fn users_can_join_one_group_concurrently() {
    let world = fixture();
    let add = |n| {
        move |tx: &mut raft_store_core::Tx<'_>| {
            add_member(tx, &vo(), uid(n), gid(3), None, Provenance::Administrator, &root())
        }
    };
    assert!(!world.has_conflict(add(1), add(2)));
    assert!(world.has_conflict(add(1), add(1)));
}

#[test]
fn memberships_per_user_are_limited() {
    let fixture = TestRealm::new();
    create_user(&fixture, 1);
    let group_id = |n: usize| {
        let mut id = [7; 16];
        id[..2].copy_from_slice(&u16::try_from(n).unwrap().to_be_bytes());
        GroupId(id)
    };
    create_group(&fixture, 1, "top", None).unwrap();
    for n in 0..MAX_MEMBERSHIPS {
        let new = NewGroup { id: group_id(n), name: format!("g{n}"), parent: Some(gid(1)), ..NewGroup::default() };
        fixture.transact(|tx| create(tx, &vo(), &new, &root())).unwrap();
    }
    let add =
        |n| fixture.transact(|tx| add_member(tx, &vo(), uid(1), group_id(n), None, Provenance::Administrator, &root()));
    for n in 0..MAX_MEMBERSHIPS - 1 {
        add(n).unwrap();
    }
    assert_eq!(add(MAX_MEMBERSHIPS - 1).unwrap_err(), MembershipError::TooMany);
    // One transaction can shorten or delete as many memberships as a user may have.
    join(&fixture, 1, 1, Some(until(5_000))).unwrap();
    leave(&fixture, 1, 1).unwrap();
    assert_eq!(count_memberships(&fixture, 1), 0);
}

#[test]
fn member_pages_skip_users_being_deleted() {
    let world = fixture();
    (4..=6).for_each(|n| create_user(&world, n));
    for n in 1..=6 {
        join(&world, n, 2, (n == 6).then_some(MembershipPeriod { starts_ms: START.0 + 5_000, expires_ms: 0 })).unwrap();
    }
    world.transact(|tx| user::delete(tx, &vo(), uid(2), &root())).unwrap();
    let list_page = |group, after, limit| -> Vec<u8> {
        let members = world.store.with_view(|view| list_members(view, &vo(), gid(group), after, limit)).unwrap();
        members.into_iter().map(|member| member.user_id().0[0]).collect()
    };
    assert_eq!(list_page(2, None, 3), [1, 3, 4]);
    assert_eq!(list_page(2, Some(uid(4)), 3), [5, 6]);
    assert!(list_page(2, Some(uid(6)), 3).is_empty());
    assert!(list_page(4, None, 3).is_empty());
    assert_eq!(list_page(1, Some(uid(2)), 1), [3]);
}

#[test]
fn manager_manages_the_group_and_its_descendants() {
    let world = fixture();
    world.transact(|tx| add_manager(tx, &vo(), gid(2), uid(1), &root())).unwrap();
    let manages = |user, group| world.store.with_view(|view| is_manager(view, &vo(), uid(user), gid(group))).unwrap();
    for (group, may) in [(1, false), (2, true), (3, true), (4, false), (5, false), (9, false)] {
        assert_eq!(manages(1, group), may, "{group}");
    }
    assert!(!manages(2, 2));
    let before = world.revision();
    world.transact(|tx| add_manager(tx, &vo(), gid(2), uid(1), &root())).unwrap();
    assert_eq!(world.revision(), before, "adding an existing manager writes nothing");
    assert_eq!(world.store.with_view(|view| list_managed_by(view, &vo(), uid(1))).unwrap(), [gid(2)]);
    assert_eq!(world.store.with_view(|view| list_managers(view, &vo(), gid(2))).unwrap().len(), 1);
    world.transact(|tx| remove_manager(tx, &vo(), gid(2), uid(1), &root())).unwrap();
    assert!(!manages(1, 2));
    for (group, user, error) in [(9, 1, GroupManagerError::GroupNotFound), (1, 9, GroupManagerError::UserNotFound)] {
        let added = world.transact(|tx| add_manager(tx, &vo(), gid(group), uid(user), &root()));
        assert_eq!(added, Err(error));
        let removed = world.transact(|tx| remove_manager(tx, &vo(), gid(group), uid(user), &root()));
        assert_eq!(removed, Err(error));
    }
}

#[test]
fn managers_per_group_are_limited() {
    let world = fixture();
    for n in 10..=110 {
        create_user(&world, n);
    }
    let add = |n| world.transact(|tx| add_manager(tx, &vo(), gid(5), uid(n), &root()));
    for n in 10..110 {
        add(n).unwrap();
    }
    assert_eq!(add(110), Err(GroupManagerError::TooMany));
    world.transact(|tx| delete(tx, &vo(), gid(5), &root())).unwrap();
}
