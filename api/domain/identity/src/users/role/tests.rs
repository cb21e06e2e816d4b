//! Tests of how users get roles, and of what earlier releases see of them.

use raft_store_core::apply::Position;
use raft_store_core::{Batch, Kv as _, Level, Tx, TxDecision};

use super::*;
use crate::group::{self, NewGroup};
use crate::ids::{GroupId, UserId};
use crate::testing::{START, World, root, vo};
use crate::token::scene::{Scene, gid, uid};
use crate::user::{self, Authority, Purge, StatusError};

const BEN: UserId = uid(2);
const TEAM: GroupId = gid(4);

/// Creates Alice and Ben, and the group `team` with the subgroup `team/night` (5).
fn scene() -> Scene {
    let scene = Scene::plain("openid");
    scene.person(2, "ben");
    scene.group(4, "team", None, false);
    scene.group(5, "night", Some(4), false);
    scene
}

fn give(world: &World, role: Role, holder: Holder, ends_ms: Option<u64>) -> Result<(), RoleError> {
    world.decided(|tx| grant(tx, &vo(), role, holder, ends_ms, &root()))
}

fn take(world: &World, role: Role, holder: Holder) -> Result<(), RoleError> {
    world.decided(|tx| withdraw(tx, &vo(), role, holder, &root()))
}

fn roles_of(world: &World, person: UserId) -> Vec<(Role, u64, Option<GroupId>)> {
    let roles = world.store.look(|view| of_person(view, &vo(), &user::get(view, &vo(), person)?.unwrap()));
    roles.unwrap().into_iter().map(|held| (held.role, held.ends_ms, held.by)).collect()
}

fn records(world: &World) -> usize {
    world.store.look(|view| list(view, &vo(), None, 100)).unwrap().len()
}

#[test]
fn a_role_for_ever_stands_where_earlier_releases_look_for_it() {
    let scene = scene();
    let ben = Holder::Person(BEN);
    for role in [Role::Administrator, Role::Reader, Role::Manager(TEAM)] {
        give(&scene, role, ben, None).unwrap();
    }
    assert_eq!(records(&scene), 0);
    let (row, managed) = scene
        .store
        .look(|view| Ok((user::get(view, &vo(), BEN)?.unwrap().row, group::managed_by(view, &vo(), BEN)?)))
        .unwrap();
    assert_eq!((row.administrator, row.reader, managed), (true, true, vec![TEAM]));
    assert_eq!(give(&scene, Role::Reader, ben, Some(START.0 + 9_000)), Err(RoleError::ForEver));
    assert_eq!(take(&scene, Role::Administrator, ben), Err(RoleError::Status(StatusError::LastAdministrator)));
    for role in [Role::Reader, Role::Manager(TEAM)] {
        take(&scene, role, ben).unwrap();
        assert_eq!(take(&scene, role, ben), Err(RoleError::NotHeld));
    }
    assert_eq!(roles_of(&scene, BEN), [(Role::Administrator, 0, None)]);
}

#[test]
fn roles_have_an_end_and_come_by_groups() {
    let scene = scene();
    let soon = START.0 + 5_000;
    give(&scene, Role::Reader, Holder::Person(BEN), Some(soon)).unwrap();
    give(&scene, Role::Auditor, Holder::Group(TEAM), None).unwrap();
    give(&scene, Role::Manager(gid(1)), Holder::Group(gid(5)), Some(soon)).unwrap();
    assert_eq!(roles_of(&scene, BEN), [(Role::Reader, soon, None)]);
    scene.join(2, 5);
    let all = [(Role::Reader, soon, None), (Role::Auditor, 0, Some(TEAM)), (Role::Manager(gid(1)), soon, Some(gid(5)))];
    assert_eq!(roles_of(&scene, BEN), all);
    assert_eq!(take(&scene, Role::Auditor, Holder::Person(BEN)), Err(RoleError::ByGroup(TEAM)));
    scene.pass(6);
    assert_eq!(roles_of(&scene, BEN), [(Role::Auditor, 0, Some(TEAM))]);
    scene.leave(2, 4);
    assert_eq!(roles_of(&scene, BEN), []);
}

/// INDIGO IAM's authorities, `woadctl user withdraw` and `manager remove` also revoke a temporary role.
#[test]
fn what_takes_a_role_for_ever_takes_one_for_a_time() {
    let scene = scene();
    let soon = Some(START.0 + 5_000);
    for role in [Role::Administrator, Role::Manager(TEAM)] {
        give(&scene, role, Holder::Person(BEN), soon).unwrap();
    }
    assert_eq!(records(&scene), 2);
    let authority = |tx: &mut Tx<'_>| user::set_authority(tx, &vo(), BEN, Authority::Administrator, false, &root());
    scene.decided(authority).unwrap();
    scene.decided(|tx| group::remove_manager(tx, &vo(), TEAM, BEN, &root())).unwrap();
    assert_eq!(records(&scene), 0);
}

#[test]
fn roles_go_with_whom_and_what_they_name() {
    let scene = scene();
    for (role, holder) in [
        (Role::Auditor, Holder::Group(gid(5))),
        (Role::Manager(gid(5)), Holder::Group(TEAM)),
        (Role::Auditor, Holder::Person(BEN)),
    ] {
        give(&scene, role, holder, None).unwrap();
    }
    scene.decided(|tx| group::delete(tx, &vo(), gid(5), &root())).unwrap();
    assert_eq!(records(&scene), 1);
    scene.decided(|tx| user::delete(tx, &vo(), BEN, &root())).unwrap();
    while scene.store.run(|tx| user::purge_step(tx, &vo(), BEN)).unwrap() == Purge::More {}
    assert_eq!(records(&scene), 0);
    let new = NewGroup { id: gid(5), name: "night".into(), parent: Some(TEAM), ..NewGroup::default() };
    scene.decided(|tx| group::create(tx, &vo(), &new, &root())).expect("its id is free again, and has no role");
}

#[test]
fn what_can_not_be_is_refused() {
    let scene = scene();
    let (ben, team) = (Holder::Person(BEN), Holder::Group(TEAM));
    for (role, holder, ends_ms, why) in [
        (Role::Auditor, Holder::Person(uid(99)), None, RoleError::NoSuchUser),
        (Role::Auditor, Holder::Group(gid(99)), None, RoleError::NoSuchGroup),
        (Role::Manager(gid(99)), team, None, RoleError::NoSuchGroup),
        (Role::Auditor, ben, Some(START.0), RoleError::Ended),
        (Role::Auditor, ben, Some(0), RoleError::Ended),
    ] {
        assert_eq!(give(&scene, role, holder, ends_ms), Err(why), "{role}");
    }
    for n in 0..MAX_OF_HOLDER {
        let n = u8::try_from(100 + n).unwrap();
        scene.group(n, &format!("g{n}"), None, false);
        give(&scene, Role::Manager(gid(n)), team, None).unwrap();
    }
    assert_eq!(give(&scene, Role::Auditor, team, None), Err(RoleError::TooManyOfHolder));
    assert_eq!(give(&scene, Role::Manager(gid(100)), team, Some(START.0 + 9)), Ok(()), "it has that one");
}

/// Nodes of 0.2 would not enforce the new roles.
#[test]
fn until_the_upgrade_is_finalised_there_is_only_what_was() {
    let scene = scene();
    let level = Level(2);
    let at = scene.store.look(|view| Ok(view.position())).unwrap();
    scene.store.kv().write(Batch { writes: vec![Position { level, ..at }.write()] }).unwrap();
    let (ben, soon) = (Holder::Person(BEN), Some(START.0 + 9_000));
    for (role, holder, ends_ms) in [
        (Role::Auditor, ben, None),
        (Role::PeopleAdministrator, ben, None),
        (Role::ClientAdministrator, ben, None),
        (Role::Reader, ben, soon),
        (Role::Reader, Holder::Group(TEAM), None),
        (Role::Manager(TEAM), Holder::Group(TEAM), None),
    ] {
        assert_eq!(give(&scene, role, holder, ends_ms), Err(RoleError::TooEarly), "{role}");
    }
    for role in [Role::Administrator, Role::Reader, Role::Manager(TEAM)] {
        // Nothing is committed, because the in-memory store continues at its own level.
        let given = |tx: &mut Tx<'_>| {
            grant(tx, &vo(), role, ben, None, &root())?.into_inner().unwrap();
            assert_eq!(of_person(tx, &vo(), &user::get(tx, &vo(), BEN)?.unwrap())?.len(), 1);
            withdraw(tx, &vo(), role, ben, &root()).map(|done| TxDecision::NoWrite(done.into_inner()))
        };
        let expected =
            if role == Role::Administrator { Err(RoleError::Status(StatusError::LastAdministrator)) } else { Ok(()) };
        assert_eq!(scene.store.run(given).unwrap(), expected, "{role}");
    }
}

#[test]
fn names_and_keys_of_roles_are_read_back() {
    use raft_store_core::Key as _;
    for role in [
        Role::Administrator,
        Role::Reader,
        Role::Auditor,
        Role::PeopleAdministrator,
        Role::ClientAdministrator,
        Role::Manager(TEAM),
    ] {
        assert_eq!(Role::of_event(&role.to_string()), Some(role));
        assert_eq!(Role::from_bytes(&role.to_bytes()).unwrap(), role);
        assert_eq!(Role::by_name(role.name(), role.group()), Ok(role));
    }
    assert_eq!(Role::by_name("manager", None), Err(UnknownRole::NoGroup));
    assert_eq!(Role::by_name("reader", Some(TEAM)), Err(UnknownRole::Group));
    assert_eq!(Role::by_name("root", None), Err(UnknownRole::Name));
    for holder in [Holder::Person(BEN), Holder::Group(TEAM)] {
        assert_eq!(Holder::from_bytes(&holder.to_bytes()).unwrap(), holder);
    }
}

#[test]
fn bytes_of_a_record() {
    use prost::Message as _;
    assert_eq!(GivenRole { since_ms: 1, ends_ms: 2 }.encode_to_vec(), [8, 1, 16, 2]);
}
