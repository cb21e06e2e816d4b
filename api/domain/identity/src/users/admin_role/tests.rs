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
    let token_fixture = TokenFixture::with_default_realm("openid");
    token_fixture.add_user(2, "ben");
    token_fixture.add_group(4, "team", None);
    token_fixture.add_group(5, "night", Some(4));
    token_fixture
}

fn grant_role(fixture: &TestRealm, role: Role, holder: RoleHolder, expires_ms: Option<u64>) -> Result<(), RoleError> {
    fixture.transact(|tx| grant(tx, &vo(), role, holder, expires_ms, &root()))
}

fn revoke_role(fixture: &TestRealm, role: Role, holder: RoleHolder) -> Result<(), RoleError> {
    fixture.transact(|tx| revoke(tx, &vo(), role, holder, &root()))
}

fn roles_of(fixture: &TestRealm, user: UserId) -> Vec<(Role, u64, Option<GroupId>)> {
    let roles = fixture.store.with_view(|view| list_for_user(view, &vo(), &user::get(view, &vo(), user)?.unwrap()));
    roles.unwrap().into_iter().map(|grant| (grant.role, grant.expires_ms, grant.via_group)).collect()
}

fn count_grants(fixture: &TestRealm) -> usize {
    fixture.store.with_view(|view| list(view, &vo(), None, 100)).unwrap().len()
}

#[test]
fn permanent_role_is_stored_where_earlier_releases_read_it() {
    let token_fixture = fixture();
    let ben = RoleHolder::User(BEN);
    for role in [Role::Administrator, Role::Reader, Role::Manager(TEAM)] {
        grant_role(&token_fixture, role, ben, None).unwrap();
    }
    assert_eq!(count_grants(&token_fixture), 0);
    let (row, managed) = token_fixture
        .store
        .with_view(|view| Ok((user::get(view, &vo(), BEN)?.unwrap().row, group::list_managed_by(view, &vo(), BEN)?)))
        .unwrap();
    assert_eq!((row.administrator, row.reader, managed), (true, true, vec![TEAM]));
    assert_eq!(grant_role(&token_fixture, Role::Reader, ben, Some(START.0 + 9_000)), Err(RoleError::HeldPermanently));
    assert_eq!(
        revoke_role(&token_fixture, Role::Administrator, ben),
        Err(RoleError::Status(UserStatusError::LastAdministrator))
    );
    for role in [Role::Reader, Role::Manager(TEAM)] {
        revoke_role(&token_fixture, role, ben).unwrap();
        assert_eq!(revoke_role(&token_fixture, role, ben), Err(RoleError::NotHeld));
    }
    assert_eq!(roles_of(&token_fixture, BEN), [(Role::Administrator, 0, None)]);
}

#[test]
fn roles_can_expire_and_be_held_through_groups() {
    let token_fixture = fixture();
    let expiry_ms = START.0 + 5_000;
    grant_role(&token_fixture, Role::Reader, RoleHolder::User(BEN), Some(expiry_ms)).unwrap();
    grant_role(&token_fixture, Role::Auditor, RoleHolder::Group(TEAM), None).unwrap();
    grant_role(&token_fixture, Role::Manager(gid(1)), RoleHolder::Group(gid(5)), Some(expiry_ms)).unwrap();
    assert_eq!(roles_of(&token_fixture, BEN), [(Role::Reader, expiry_ms, None)]);
    token_fixture.join(2, 5);
    let expected = [
        (Role::Reader, expiry_ms, None),
        (Role::Auditor, 0, Some(TEAM)),
        (Role::Manager(gid(1)), expiry_ms, Some(gid(5))),
    ];
    assert_eq!(roles_of(&token_fixture, BEN), expected);
    assert_eq!(
        revoke_role(&token_fixture, Role::Auditor, RoleHolder::User(BEN)),
        Err(RoleError::HeldThroughGroup(TEAM))
    );
    token_fixture.advance_seconds(6);
    assert_eq!(roles_of(&token_fixture, BEN), [(Role::Auditor, 0, Some(TEAM))]);
    token_fixture.remove_member(2, 4);
    assert_eq!(roles_of(&token_fixture, BEN), []);
}

/// INDIGO IAM's authorities, `woadctl user revoke` and `manager remove` also revoke a temporary role.
#[test]
fn revoking_a_permanent_role_also_revokes_a_temporary_one() {
    let token_fixture = fixture();
    let expiry_ms = Some(START.0 + 5_000);
    for role in [Role::Administrator, Role::Manager(TEAM)] {
        grant_role(&token_fixture, role, RoleHolder::User(BEN), expiry_ms).unwrap();
    }
    assert_eq!(count_grants(&token_fixture), 2);
    let revoke_administrator =
        |tx: &mut Tx<'_>| user::revoke_authority(tx, &vo(), BEN, Authority::Administrator, &root());
    token_fixture.transact(revoke_administrator).unwrap();
    token_fixture.transact(|tx| group::remove_manager(tx, &vo(), TEAM, BEN, &root())).unwrap();
    assert_eq!(count_grants(&token_fixture), 0);
}

#[test]
fn roles_are_deleted_with_their_holder_or_managed_group() {
    let token_fixture = fixture();
    for (role, holder) in [
        (Role::Auditor, RoleHolder::Group(gid(5))),
        (Role::Manager(gid(5)), RoleHolder::Group(TEAM)),
        (Role::Auditor, RoleHolder::User(BEN)),
    ] {
        grant_role(&token_fixture, role, holder, None).unwrap();
    }
    token_fixture.transact(|tx| group::delete(tx, &vo(), gid(5), &root())).unwrap();
    assert_eq!(count_grants(&token_fixture), 1);
    token_fixture.transact(|tx| user::delete(tx, &vo(), BEN, &root())).unwrap();
    while token_fixture.store.run(|tx| user::purge_step(tx, &vo(), BEN)).unwrap() == PurgeProgress::More {}
    assert_eq!(count_grants(&token_fixture), 0);
    let new = NewGroup { id: gid(5), name: "night".into(), parent: Some(TEAM), ..NewGroup::default() };
    token_fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).expect("the deleted group's ID can be reused");
}

#[test]
fn invalid_grants_are_rejected() {
    let token_fixture = fixture();
    let ben = RoleHolder::User(BEN);
    let team = RoleHolder::Group(TEAM);
    for (role, holder, expires_ms, expected) in [
        (Role::Auditor, RoleHolder::User(uid(99)), None, RoleError::UserNotFound),
        (Role::Auditor, RoleHolder::Group(gid(99)), None, RoleError::GroupNotFound),
        (Role::Manager(gid(99)), team, None, RoleError::GroupNotFound),
        (Role::Auditor, ben, Some(START.0), RoleError::AlreadyExpired),
        (Role::Auditor, ben, Some(0), RoleError::AlreadyExpired),
    ] {
        assert_eq!(grant_role(&token_fixture, role, holder, expires_ms), Err(expected), "{role}");
    }
    for n in 0..MAX_ROLES_PER_HOLDER {
        let n = u8::try_from(100 + n).unwrap();
        token_fixture.add_group(n, &format!("g{n}"), None);
        grant_role(&token_fixture, Role::Manager(gid(n)), team, None).unwrap();
    }
    assert_eq!(grant_role(&token_fixture, Role::Auditor, team, None), Err(RoleError::TooManyHolderRoles));
    assert_eq!(
        grant_role(&token_fixture, Role::Manager(gid(100)), team, Some(START.0 + 9)),
        Ok(()),
        "a role that the group already has can be granted again at the limit"
    );
}

/// Nodes of 0.2 would not enforce the new roles.
#[test]
fn only_old_roles_are_available_until_the_upgrade_is_finalised() {
    let token_fixture = fixture();
    let level = ClusterLevel(2);
    let store_position = token_fixture.store.with_view(|view| Ok(view.position())).unwrap();
    token_fixture
        .store
        .kv()
        .write(Batch { writes: vec![ApplyPosition { level, ..store_position }.to_write_op()] })
        .unwrap();
    let ben = RoleHolder::User(BEN);
    let expiry_ms = Some(START.0 + 9_000);
    for (role, holder, expires_ms) in [
        (Role::Auditor, ben, None),
        (Role::UserAdministrator, ben, None),
        (Role::ClientAdministrator, ben, None),
        (Role::Reader, ben, expiry_ms),
        (Role::Reader, RoleHolder::Group(TEAM), None),
        (Role::Manager(TEAM), RoleHolder::Group(TEAM), None),
    ] {
        assert_eq!(grant_role(&token_fixture, role, holder, expires_ms), Err(RoleError::UpgradeNotFinalised), "{role}");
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
        assert_eq!(token_fixture.store.run(try_grant).unwrap(), expected, "{role}");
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
    assert_eq!(RoleGrant { since_ms: 1, expires_ms: 2 }.encode_to_vec(), [8, 1, 16, 2]);
}
