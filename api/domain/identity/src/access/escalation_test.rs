//! Tests of privilege escalation through combinations of individually harmless features.

use std::collections::BTreeSet;

use raft_store_core::DAY_MS;

use super::roles_test::{
    ADA, BEN, CLEO, MANAGED_GROUP, MANAGED_SUBGROUP, MAX, OTHER_GROUP, PIA, STAFF, TestAction, grant, join_action,
    move_group_action, setup, update_user_action,
};
use super::tests::session_caller;
use super::*;
use crate::clients::client::{self, ClientPatch};
use crate::ids::{GroupId, UserId};
use crate::testing::{START, id, root, vo};
use crate::tokens::custom_claim::ClaimOwner;
use crate::tokens::token::testing::TokenFixture;
use crate::transaction_step::TransactionStep;
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::{self, GroupPatch, MembershipPeriod};
use crate::users::user::{self, Authority, Provenance, UserPatch};
use crate::users::user::{Label, PostalAddress, Users};

const TOMORROW: u64 = START.0 + DAY_MS;

/// Whether the action succeeds in this user's session. Nothing is committed.
fn succeeds(fixture: &TokenFixture, user: UserId, action: &TestAction<'_>) -> bool {
    let caller = session_caller(fixture, user);
    fixture.store.run(|tx| Ok(raft_store_core::TxDecision::NoWrite(action(tx, &caller).is_ok()))).unwrap()
}

fn grant_action(role: Role, holder: RoleHolder, expires_ms: Option<u64>) -> TestAction<'static> {
    Box::new(move |tx, caller| admin_role::grant(tx, &vo(), role, holder, expires_ms, caller).into_result())
}

fn join_until_action(user: UserId, group: GroupId, expires_ms: u64) -> TestAction<'static> {
    let period = Some(MembershipPeriod { starts_ms: 0, expires_ms });
    let provenance = Provenance::Administrator;
    Box::new(move |tx, caller| {
        group::add_member(tx, &vo(), user, group, period, provenance, caller).into_result().map(drop)
    })
}

#[test]
fn only_an_administrator_renames_a_group_with_a_role_or_its_parent() {
    let fixture = setup();
    grant(&fixture, Role::Reader, RoleHolder::Group(MANAGED_SUBGROUP), None);
    for (group, has_role) in [(STAFF, true), (MANAGED_GROUP, true), (OTHER_GROUP, false)] {
        let patch = GroupPatch { name: Some("new".into()), ..GroupPatch::default() };
        let rename: TestAction<'_> =
            Box::new(|tx, caller| group::update(tx, &vo(), group, &patch, None, caller).into_result().map(drop));
        assert_eq!([PIA, ADA].map(|user| succeeds(&fixture, user, &rename)), [!has_role, true], "{group}");
    }
}

#[test]
fn a_temporary_administrator_cannot_take_a_role_that_outlasts_their_own() {
    for holder in [RoleHolder::User(BEN), RoleHolder::Group(OTHER_GROUP)] {
        let fixture = setup();
        fixture.join(2, 6);
        grant(&fixture, Role::Administrator, holder, Some(TOMORROW));
        let extensions: [TestAction<'_>; 8] = [
            grant_action(Role::Administrator, holder, None),
            grant_action(Role::Administrator, holder, Some(TOMORROW + 1)),
            grant_action(Role::UserAdministrator, RoleHolder::User(BEN), None),
            grant_action(Role::Reader, RoleHolder::Group(OTHER_GROUP), None),
            Box::new(|tx, caller| {
                user::grant_authority(tx, &vo(), BEN, Authority::Administrator, caller).into_result().map(drop)
            }),
            Box::new(|tx, caller| group::add_manager(tx, &vo(), MANAGED_GROUP, BEN, caller).into_result()),
            join_action(BEN, STAFF),
            move_group_action(OTHER_GROUP, Some(STAFF)),
        ];
        for (number, action) in extensions.iter().enumerate() {
            assert_eq!(
                [BEN, ADA].map(|user| succeeds(&fixture, user, action)),
                [false, true],
                "{holder:?}, action {number}"
            );
        }
        let harmless = [
            grant_action(Role::Administrator, holder, Some(TOMORROW - 1)),
            grant_action(Role::Auditor, RoleHolder::User(BEN), Some(TOMORROW)),
            grant_action(Role::Auditor, RoleHolder::User(MAX), None),
            join_until_action(BEN, STAFF, TOMORROW),
            join_action(BEN, MANAGED_GROUP),
        ];
        for (number, action) in harmless.iter().enumerate() {
            assert!(succeeds(&fixture, BEN, action), "{holder:?}, action {number}");
        }
    }
}

#[test]
fn an_administrator_cannot_extend_the_membership_that_gives_them_the_role() {
    let fixture = setup();
    grant(&fixture, Role::Administrator, RoleHolder::Group(OTHER_GROUP), None);
    fixture.commit(|tx| assert!(join_until_action(BEN, OTHER_GROUP, TOMORROW)(tx, &root()).is_ok()));
    assert_eq!([BEN, ADA].map(|user| succeeds(&fixture, user, &join_until_action(BEN, OTHER_GROUP, 0))), [false, true]);
}

#[test]
fn a_user_administrator_cannot_make_their_own_account_a_service_account() {
    let fixture = setup();
    let patch = UserPatch { service_account: Some(true), ..UserPatch::default() };
    assert_eq!(
        [PIA, BEN].map(|user| succeeds(&fixture, PIA, &update_user_action(&fixture, user, patch.clone()))),
        [false, true]
    );
}

#[test]
fn a_user_name_is_never_another_users_id() {
    let fixture = setup();
    let name_patch = |id: UserId| UserPatch { user_name: Some(id.to_string().to_uppercase()), ..UserPatch::default() };
    let unused = UserId([0xab; 16]);
    assert_eq!(
        [PIA, unused].map(|id| succeeds(&fixture, ADA, &update_user_action(&fixture, BEN, name_patch(id)))),
        [false, true]
    );
    assert_eq!(
        name_patch(unused).validate().unwrap_err().field,
        "userName",
        "an applicant may have chosen a pairwise subject"
    );
}

#[test]
fn only_an_administrator_adds_the_password_grant() {
    let fixture = setup();
    let realm = fixture.realm();
    let patch = ClientPatch { grant_types: Some(vec!["password".into()]), ..ClientPatch::default() };
    let add: TestAction<'_> =
        Box::new(|tx, caller| client::update(tx, &realm, &id("wiki"), &patch, caller).into_result().map(drop));
    assert_eq!([CLEO, ADA].map(|user| succeeds(&fixture, user, &add)), [false, true]);
}

#[test]
fn a_group_manager_sees_only_a_summary_of_other_users() {
    let fixture = setup();
    fixture.commit(|tx| {
        let mut ben = crate::users::user::get(tx, &vo(), BEN).unwrap().unwrap();
        ben.row.addresses.push(PostalAddress { locality: "Geneva".into(), ..PostalAddress::default() });
        ben.row.labels.push(Label { name: "contract".into(), ..Label::default() });
        tx.put::<Users>(ben.key, ben.row).unwrap().unwrap();
    });
    let read_user = |reader, permission, user| {
        let caller = session_caller(&fixture, reader);
        fixture
            .store
            .with_view(|view| authorize_read(view, &vo(), &caller, permission)?.user(user))
            .unwrap()
            .unwrap()
            .row
    };
    for permission in [
        Permission::ReadUser(BEN),
        Permission::ReadAccount(BEN),
        Permission::SearchUsers,
        Permission::ReadGroup(MANAGED_GROUP),
    ] {
        let ben = read_user(MAX, permission, BEN);
        assert!(ben.addresses.is_empty() && ben.labels.is_empty(), "{permission:?}");
        assert_eq!((ben.user_name.as_str(), ben.emails.len()), ("ben", 1));
        assert_eq!((ben.attributes.len(), ben.assurance.len(), ben.locale.as_str()), (0, 0, ""), "{permission:?}");
        assert_eq!(
            [read_user(MAX, permission, MAX), read_user(PIA, permission, BEN)].map(|user| user.attributes.len()),
            [1, 1]
        );
    }
}

#[test]
fn only_an_administrator_deletes_a_client_with_custom_claims() {
    let fixture = setup();
    let delete: TestAction<'_> = Box::new(|tx, caller| client::delete(tx, &vo(), &id("wiki"), caller).into_result());
    assert!(succeeds(&fixture, CLEO, &delete));
    fixture.set_list_claim(&ClaimOwner::Client(id("wiki")), "site", "'north'");
    assert_eq!([CLEO, ADA].map(|user| succeeds(&fixture, user, &delete)), [false, true]);
}

#[test]
fn only_a_manager_leaves_a_group_by_which_a_custom_claim_may_deny_access() {
    for owner in [ClaimOwner::Client(id("app")), ClaimOwner::Scope("openid".into())] {
        let fixture = setup();
        let can_leave = |user: UserId| {
            let (caller, free) = (session_caller(&fixture, user), BTreeSet::from([MANAGED_GROUP]));
            let mandatory =
                fixture.store.with_view(|view| first_mandatory_group(view, &vo(), &caller, &[MANAGED_GROUP], &free));
            mandatory.unwrap().is_none()
        };
        for (expression, is_voluntary) in [
            ("'ours' not in groups", false),
            ("not ('ours' in groups)", false),
            ("('ours' in groups) == false", false),
            ("'viewer' if 'ours' in groups else 'editor'", false),
            ("'ours' in groups and 'viewer' or 'editor'", false),
            ("'ours' in groups", true),
            ("('ours' in groups or 'theirs' in groups) and 'cms' in groups", true),
            ("'theirs' not in groups", true),
        ] {
            fixture.set_list_claim(&owner, "level", expression);
            assert_eq!([can_leave(BEN), can_leave(MAX)], [is_voluntary, true], "{owner}: {expression}");
        }
    }
}
