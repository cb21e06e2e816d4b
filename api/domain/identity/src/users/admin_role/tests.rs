//! Tests of how users get roles, and of what earlier releases see of them.

use raft_store_core::apply::ApplyPosition;
use raft_store_core::{Batch, ClusterLevel, Kv as _, Tx, TxDecision};

use super::*;
use crate::ids::{GroupId, UserId};
use crate::testing::{START, TestRealm, root, vo};
use crate::tokens::token::testing::{TokenFixture, gid, uid};
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, Authority, PurgeProgress, UserStatusError};

const BEN: UserId = uid(2);
const TEAM: GroupId = gid(4);

/// Creates Alice and Ben, and the group `team` with the subgroup `team/night` (5).
fn fixture() -> TokenFixture {
    let scene = TokenFixture::with_default_realm("openid");
    scene.add_user(2, "ben");
    scene.add_group(4, "team", None, false);
    scene.add_group(5, "night", Some(4), false);
    scene
}

fn grant_role(fixture: &TestRealm, role: Role, holder: RoleHolder, ends_ms: Option<u64>) -> Result<(), RoleError> {
    fixture.transact(|tx| grant(tx, &vo(), role, holder, ends_ms, &root()))
}

fn revoke_role(fixture: &TestRealm, role: Role, holder: RoleHolder) -> Result<(), RoleError> {
    fixture.transact(|tx| revoke(tx, &vo(), role, holder, &root()))
}

fn roles_of(fixture: &TestRealm, user: UserId) -> Vec<(Role, u64, Option<GroupId>)> {
    let roles = fixture.store.with_view(|view| list_for_user(view, &vo(), &user::get(view, &vo(), user)?.unwrap()));
    roles.unwrap().into_iter().map(|grant| (grant.role, grant.ends_ms, grant.via_group)).collect()
}

fn count_grants(fixture: &TestRealm) -> usize {
    fixture.store.with_view(|view| list(view, &vo(), None, 100)).unwrap().len()
}

#[test]
fn permanent_role_is_stored_where_earlier_releases_read_it() {
    let scene = fixture();
    let ben = RoleHolder::User(BEN);
    for role in [Role::Administrator, Role::Reader, Role::Manager(TEAM)] {
        grant_role(&scene, role, ben, None).unwrap();
    }
    assert_eq!(count_grants(&scene), 0);
    let (row, managed) = scene
        .store
        .with_view(|view| Ok((user::get(view, &vo(), BEN)?.unwrap().row, group::list_managed_by(view, &vo(), BEN)?)))
        .unwrap();
    assert_eq!((row.administrator, row.reader, managed), (true, true, vec![TEAM]));
    assert_eq!(grant_role(&scene, Role::Reader, ben, Some(START.0 + 9_000)), Err(RoleError::HeldPermanently));
    assert_eq!(
        revoke_role(&scene, Role::Administrator, ben),
        Err(RoleError::Status(UserStatusError::LastAdministrator))
    );
    for role in [Role::Reader, Role::Manager(TEAM)] {
        revoke_role(&scene, role, ben).unwrap();
        assert_eq!(revoke_role(&scene, role, ben), Err(RoleError::NotHeld));
    }
    assert_eq!(roles_of(&scene, BEN), [(Role::Administrator, 0, None)]);
}

#[test]
fn roles_can_expire_and_be_held_through_groups() {
    let scene = fixture();
    let soon = START.0 + 5_000;
    grant_role(&scene, Role::Reader, RoleHolder::User(BEN), Some(soon)).unwrap();
    grant_role(&scene, Role::Auditor, RoleHolder::Group(TEAM), None).unwrap();
    grant_role(&scene, Role::Manager(gid(1)), RoleHolder::Group(gid(5)), Some(soon)).unwrap();
    assert_eq!(roles_of(&scene, BEN), [(Role::Reader, soon, None)]);
    scene.join(2, 5);
    let expected =
        [(Role::Reader, soon, None), (Role::Auditor, 0, Some(TEAM)), (Role::Manager(gid(1)), soon, Some(gid(5)))];
    assert_eq!(roles_of(&scene, BEN), expected);
    assert_eq!(revoke_role(&scene, Role::Auditor, RoleHolder::User(BEN)), Err(RoleError::HeldThroughGroup(TEAM)));
    scene.advance_seconds(6);
    assert_eq!(roles_of(&scene, BEN), [(Role::Auditor, 0, Some(TEAM))]);
    scene.leave(2, 4);
    assert_eq!(roles_of(&scene, BEN), []);
}

/// INDIGO IAM's authorities, `woadctl user revoke` and `manager remove` also revoke a temporary role.
#[test]
fn revoking_a_permanent_role_also_revokes_a_temporary_one() {
    let scene = fixture();
    let soon = Some(START.0 + 5_000);
    for role in [Role::Administrator, Role::Manager(TEAM)] {
        grant_role(&scene, role, RoleHolder::User(BEN), soon).unwrap();
    }
    assert_eq!(count_grants(&scene), 2);
    let revoke_administrator =
        |tx: &mut Tx<'_>| user::set_authority(tx, &vo(), BEN, Authority::Administrator, false, &root());
    scene.transact(revoke_administrator).unwrap();
    scene.transact(|tx| group::remove_manager(tx, &vo(), TEAM, BEN, &root())).unwrap();
    assert_eq!(count_grants(&scene), 0);
}

#[test]
fn roles_are_deleted_with_their_holder_or_managed_group() {
    let scene = fixture();
    for (role, holder) in [
        (Role::Auditor, RoleHolder::Group(gid(5))),
        (Role::Manager(gid(5)), RoleHolder::Group(TEAM)),
        (Role::Auditor, RoleHolder::User(BEN)),
    ] {
        grant_role(&scene, role, holder, None).unwrap();
    }
    scene.transact(|tx| group::delete(tx, &vo(), gid(5), &root())).unwrap();
    assert_eq!(count_grants(&scene), 1);
    scene.transact(|tx| user::delete(tx, &vo(), BEN, &root())).unwrap();
    while scene.store.run(|tx| user::purge_step(tx, &vo(), BEN)).unwrap() == PurgeProgress::More {}
    assert_eq!(count_grants(&scene), 0);
    let new = NewGroup { id: gid(5), name: "night".into(), parent: Some(TEAM), ..NewGroup::default() };
    scene.transact(|tx| group::create(tx, &vo(), &new, &root())).expect("the deleted group's ID can be reused");
}

#[test]
fn invalid_grants_are_rejected() {
    let scene = fixture();
    let ben = RoleHolder::User(BEN);
    let team = RoleHolder::Group(TEAM);
    for (role, holder, ends_ms, expected) in [
        (Role::Auditor, RoleHolder::User(uid(99)), None, RoleError::UserNotFound),
        (Role::Auditor, RoleHolder::Group(gid(99)), None, RoleError::GroupNotFound),
        (Role::Manager(gid(99)), team, None, RoleError::GroupNotFound),
        (Role::Auditor, ben, Some(START.0), RoleError::AlreadyExpired),
        (Role::Auditor, ben, Some(0), RoleError::AlreadyExpired),
    ] {
        assert_eq!(grant_role(&scene, role, holder, ends_ms), Err(expected), "{role}");
    }
    for n in 0..MAX_ROLES_PER_HOLDER {
        let n = u8::try_from(100 + n).unwrap();
        scene.add_group(n, &format!("g{n}"), None, false);
        grant_role(&scene, Role::Manager(gid(n)), team, None).unwrap();
    }
    assert_eq!(grant_role(&scene, Role::Auditor, team, None), Err(RoleError::TooManyHolderRoles));
    assert_eq!(
        grant_role(&scene, Role::Manager(gid(100)), team, Some(START.0 + 9)),
        Ok(()),
        "a role that the group already has can be granted again at the limit"
    );
}

/// Nodes of 0.2 would not enforce the new roles.
#[test]
fn only_old_roles_are_available_until_the_upgrade_is_finalised() {
    let scene = fixture();
    let level = ClusterLevel(2);
    let at = scene.store.with_view(|view| Ok(view.position())).unwrap();
    scene.store.kv().write(Batch { writes: vec![ApplyPosition { level, ..at }.to_write_op()] }).unwrap();
    let ben = RoleHolder::User(BEN);
    let soon = Some(START.0 + 9_000);
    for (role, holder, ends_ms) in [
        (Role::Auditor, ben, None),
        (Role::UserAdministrator, ben, None),
        (Role::ClientAdministrator, ben, None),
        (Role::Reader, ben, soon),
        (Role::Reader, RoleHolder::Group(TEAM), None),
        (Role::Manager(TEAM), RoleHolder::Group(TEAM), None),
    ] {
        assert_eq!(grant_role(&scene, role, holder, ends_ms), Err(RoleError::UpgradeNotFinalised), "{role}");
    }
    for role in [Role::Administrator, Role::Reader, Role::Manager(TEAM)] {
        // Nothing is committed, because the in-memory store continues at its own level.
        let try_grant = |tx: &mut Tx<'_>| {
            grant(tx, &vo(), role, ben, None, &root())?.into_inner().unwrap();
            assert_eq!(list_for_user(tx, &vo(), &user::get(tx, &vo(), BEN)?.unwrap())?.len(), 1);
            revoke(tx, &vo(), role, ben, &root()).map(|decision| TxDecision::NoWrite(decision.into_inner()))
        };
        let expected = if role == Role::Administrator {
            Err(RoleError::Status(UserStatusError::LastAdministrator))
        } else {
            Ok(())
        };
        assert_eq!(scene.store.run(try_grant).unwrap(), expected, "{role}");
    }
}

#[test]
fn role_names_and_keys_round_trip() {
    use raft_store_core::Key as _;
    for role in [
        Role::Administrator,
        Role::Reader,
        Role::Auditor,
        Role::UserAdministrator,
        Role::ClientAdministrator,
        Role::Manager(TEAM),
    ] {
        assert_eq!(Role::from_audit_text(&role.to_string()), Some(role));
        assert_eq!(Role::from_bytes(&role.to_bytes()).unwrap(), role);
        assert_eq!(Role::from_name(role.name(), role.group()), Ok(role));
    }
    assert_eq!(Role::from_name("manager", None), Err(ParseRoleError::MissingGroup));
    assert_eq!(Role::from_name("reader", Some(TEAM)), Err(ParseRoleError::UnexpectedGroup));
    assert_eq!(Role::from_name("root", None), Err(ParseRoleError::UnknownName));
    for holder in [RoleHolder::User(BEN), RoleHolder::Group(TEAM)] {
        assert_eq!(RoleHolder::from_bytes(&holder.to_bytes()).unwrap(), holder);
    }
}

#[test]
fn record_encoding_is_stable() {
    use prost::Message as _;
    assert_eq!(RoleGrant { since_ms: 1, ends_ms: 2 }.encode_to_vec(), [8, 1, 16, 2]);
}
