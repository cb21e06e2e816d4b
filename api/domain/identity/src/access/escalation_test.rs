//! Tests of privilege escalation through combinations of individually harmless features.

use super::roles_test::{
    ADA, Act, BELOW, BEN, CLEO, MAX, OURS, PIA, STAFF, THEIRS, grant, joins, moves, scene, update,
};
use super::tests::signed_in;
use super::*;
use crate::client::{self, ClientPatch};
use crate::group::{self, GroupPatch, Span};
use crate::ids::{GroupId, UserId};
use crate::role::{self, Holder, Role};
use crate::step::Step;
use crate::testing::{START, id, root, vo};
use crate::token::scene::Scene;
use crate::user::{self, Authority, Provenance, UserPatch};
use crate::user::{Address, Label, Users};

const TOMORROW: u64 = START.0 + 86_400_000;

/// Whether the action succeeds in this user's session. Nothing is committed.
fn succeeds(scene: &Scene, user: UserId, action: &Act<'_>) -> bool {
    let caller = signed_in(scene, user);
    scene.store.run(|tx| Ok(raft_store_core::TxDecision::NoWrite(action(tx, &caller).is_ok()))).unwrap()
}

fn grants(role: Role, holder: Holder, ends_ms: Option<u64>) -> Act<'static> {
    Box::new(move |tx, by| role::grant(tx, &vo(), role, holder, ends_ms, by).step())
}

fn joins_until(user: UserId, group: GroupId, ends_ms: u64) -> Act<'static> {
    let (span, provenance) = (Some(Span { starts_ms: 0, ends_ms }), Provenance::Administrator);
    Box::new(move |tx, by| group::add_member(tx, &vo(), user, group, span, provenance, by).step().map(drop))
}

#[test]
fn only_an_administrator_renames_a_group_with_a_role_or_its_parent() {
    let scene = scene();
    grant(&scene, Role::Reader, Holder::Group(BELOW), None);
    for (group, has_role) in [(STAFF, true), (OURS, true), (THEIRS, false)] {
        let patch = GroupPatch { name: Some("new".into()), ..GroupPatch::default() };
        let rename: Act<'_> = Box::new(|tx, by| group::update(tx, &vo(), group, &patch, None, by).step().map(drop));
        assert_eq!([PIA, ADA].map(|user| succeeds(&scene, user, &rename)), [!has_role, true], "{group}");
    }
}

#[test]
fn a_temporary_administrator_takes_no_role_that_outlasts_their_own() {
    for holder in [Holder::Person(BEN), Holder::Group(THEIRS)] {
        let scene = scene();
        scene.join(2, 6);
        grant(&scene, Role::Administrator, holder, Some(TOMORROW));
        let extensions: [Act<'_>; 8] = [
            grants(Role::Administrator, holder, None),
            grants(Role::Administrator, holder, Some(TOMORROW + 1)),
            grants(Role::PeopleAdministrator, Holder::Person(BEN), None),
            grants(Role::Reader, Holder::Group(THEIRS), None),
            Box::new(|tx, by| user::set_authority(tx, &vo(), BEN, Authority::Administrator, true, by).step().map(drop)),
            Box::new(|tx, by| group::add_manager(tx, &vo(), OURS, BEN, by).step()),
            joins(BEN, STAFF),
            moves(THEIRS, Some(STAFF)),
        ];
        for (number, action) in extensions.iter().enumerate() {
            assert_eq!(
                [BEN, ADA].map(|user| succeeds(&scene, user, action)),
                [false, true],
                "{holder:?}, action {number}"
            );
        }
        let harmless = [
            grants(Role::Administrator, holder, Some(TOMORROW - 1)),
            grants(Role::Auditor, Holder::Person(BEN), Some(TOMORROW)),
            grants(Role::Auditor, Holder::Person(MAX), None),
            joins_until(BEN, STAFF, TOMORROW),
            joins(BEN, OURS),
        ];
        for (number, action) in harmless.iter().enumerate() {
            assert!(succeeds(&scene, BEN, action), "{holder:?}, action {number}");
        }
    }
}

#[test]
fn an_administrator_cannot_extend_the_membership_that_gives_them_the_role() {
    let scene = scene();
    grant(&scene, Role::Administrator, Holder::Group(THEIRS), None);
    scene.commit(|tx| assert!(joins_until(BEN, THEIRS, TOMORROW)(tx, &root()).is_ok()));
    assert_eq!([BEN, ADA].map(|user| succeeds(&scene, user, &joins_until(BEN, THEIRS, 0))), [false, true]);
}

#[test]
fn a_user_administrator_cannot_make_their_own_account_a_service_account() {
    let scene = scene();
    let patch = UserPatch { service_account: Some(true), ..UserPatch::default() };
    assert_eq!([PIA, BEN].map(|user| succeeds(&scene, PIA, &update(&scene, user, patch.clone()))), [false, true]);
}

#[test]
fn a_user_name_is_never_another_users_id() {
    let scene = scene();
    let name = |id: UserId| UserPatch { user_name: Some(id.to_string().to_uppercase()), ..UserPatch::default() };
    let unused = UserId([0xab; 16]);
    assert_eq!([PIA, unused].map(|id| succeeds(&scene, ADA, &update(&scene, BEN, name(id)))), [false, true]);
    assert_eq!(name(unused).check().unwrap_err().field, "userName", "an applicant may have chosen a pairwise subject");
}

#[test]
fn only_an_administrator_adds_the_password_grant() {
    let scene = scene();
    let (realm, patch) =
        (scene.realm(), ClientPatch { grant_types: Some(vec!["password".into()]), ..ClientPatch::default() });
    let add: Act<'_> = Box::new(|tx, by| client::update(tx, &realm, &id("wiki"), &patch, by).step().map(drop));
    assert_eq!([CLEO, ADA].map(|user| succeeds(&scene, user, &add)), [false, true]);
}

#[test]
fn a_group_manager_sees_only_a_summary_of_other_users() {
    let scene = scene();
    scene.commit(|tx| {
        let mut ben = crate::user::get(tx, &vo(), BEN).unwrap().unwrap();
        ben.row.addresses.push(Address { locality: "Geneva".into(), ..Address::default() });
        ben.row.labels.push(Label { name: "contract".into(), ..Label::default() });
        tx.put::<Users>(ben.key, ben.row).unwrap().unwrap();
    });
    let record = |reader, right, user| {
        let caller = signed_in(&scene, reader);
        scene.store.look(|view| see(view, &vo(), &caller, right)?.user(user)).unwrap().unwrap().row
    };
    for right in [Right::ReadPerson(BEN), Right::ReadAccount(BEN), Right::FindPeople, Right::ReadGroup(OURS)] {
        let ben = record(MAX, right, BEN);
        assert!(ben.addresses.is_empty() && ben.labels.is_empty(), "{right:?}");
        assert_eq!((ben.user_name.as_str(), ben.emails.len()), ("ben", 1));
        assert_eq!((ben.attributes.len(), ben.assurance.len(), ben.locale.as_str()), (0, 0, ""), "{right:?}");
        assert_eq!([record(MAX, right, MAX), record(PIA, right, BEN)].map(|user| user.attributes.len()), [1, 1]);
    }
}
