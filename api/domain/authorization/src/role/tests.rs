//! Tests for who holds a role and who can grant it.

use std::time::Duration;

use raft_store_core::DAY;
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::authentication::{factor, password};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::admin_role::RoleHolder::{Group, User};
use woad_identity::users::group::{self, MembershipPeriod};
use woad_identity::users::user::{self, Email, Provenance, UserPatch};
use woad_test_realm::cheap_password_hash;

use super::*;
use crate::sweep::SweepCursor;
use crate::testing::{
    self, ADA, BEN, DENIED, Fixture, HELEN, MIRA, UNLIMITED, assert_rejected, hour, role_name, root, vo,
};

#[test]
fn role_is_held_directly_by_group_or_by_inclusion_and_only_while_valid() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/reader", &[]);
    fixture.define_role("wiki/editor", &["reader"]);
    fixture.define_role("batch/submit", &[]);
    fixture.define_role("staff", &["wiki/editor", "batch/submit"]);
    fixture.create_group(1, "cms", None);
    fixture.join(MIRA, fixture.create_group(2, "pilots", Some(1)));
    fixture.grant_role("staff", Group(testing::gid(1)));
    assert_eq!(fixture.roles_of("mira"), ["batch/submit", "staff", "wiki/editor", "wiki/reader"]);

    let period = MembershipPeriod { starts_ms: hour(1), expires_ms: hour(2) };
    fixture.run(|tx| grant(tx, &vo(), &parse_name("wiki/reader")?, User(BEN), period, &root())).unwrap();
    for expected in [0, 1, 0] {
        assert_eq!(fixture.roles_of("ben").len(), expected);
        fixture.advance_time(Duration::from_secs(3600));
    }
    assert_rejected(
        fixture.run(|tx| grant(tx, &vo(), &parse_name("staff")?, User(BEN), period, &root())),
        "must be in the future",
    );
    assert_rejected(fixture.define_role_as("wiki/reader", &["editor"], &root()), "cycle");
    assert_rejected(fixture.define_role_as("wiki/reader", &["batch/submit"], &root()), "another application");
    assert_rejected(fixture.define_role_as("unknown/reader", &[], &root()), "no-such-client");
}

#[test]
fn recreated_role_has_none_of_the_old_holders() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/editor", &[]);
    fixture.define_role("staff", &["wiki/editor"]);
    fixture.grant_role("wiki/editor", User(MIRA));
    fixture.grant_role("staff", User(BEN));
    fixture.run(|tx| delete(tx, &vo(), &parse_name("wiki/editor")?, &root())).unwrap();
    fixture.define_role("wiki/editor", &[]);
    assert_eq!((fixture.roles_of("mira"), fixture.roles_of("ben")), (vec![], vec!["staff".to_owned()]));

    let mut sweep = Some(SweepCursor::default());
    while let Some(current_sweep) = sweep {
        sweep = fixture.memory_store.run(|tx| current_sweep.step(tx, &vo())).unwrap();
    }
    assert_rejected(
        fixture.run(|tx| revoke(tx, &vo(), &parse_name("wiki/editor")?, User(MIRA), &root())),
        "not-assigned",
    );
    assert_eq!(fixture.roles_of("ben"), ["staff"]);
}

#[test]
fn finding_the_holders_of_a_role_does_not_read_the_assignments_of_other_roles() {
    let measure = |other_count: u8| {
        let fixture = Fixture::new();
        fixture.define_role("wiki/editor", &[]);
        fixture.define_role("wiki/reader", &[]);
        fixture.grant_role("wiki/editor", User(MIRA));
        fixture.grant_role("wiki/editor", Group(fixture.create_group(100, "editors", None)));
        for number in 1..=other_count {
            fixture.grant_role("wiki/reader", Group(fixture.create_group(number, &format!("g{number}"), None)));
        }
        let editor = role_name("wiki/editor");
        let before = fixture.memory_store.pairs_read();
        let users = fixture.read(|view| list_direct_holders(view, &vo(), &editor, 9, &root())).unwrap();
        let (_, groups) = fixture.read(|view| find_with_groups(view, &vo(), &editor, &root())).unwrap().unwrap();
        assert_eq!(users, (1, vec!["mira".to_owned()]));
        assert_eq!(groups, [("editors".to_owned(), Group(testing::gid(100)))]);
        fixture.memory_store.pairs_read() - before
    };
    assert_eq!(measure(2), measure(10));
}

#[test]
fn role_can_need_approval_from_the_transaction_that_revokes_it_from_its_last_group() {
    let fixture = Fixture::new();
    let editors = Group(fixture.create_group(1, "editors", None));
    fixture.define_role("wiki/editor", &[]);
    fixture.grant_role("wiki/editor", editors);
    assert!(fixture.define_role_needing_approval("wiki/editor", &root()).is_err());
    let editor = role_name("wiki/editor");
    let settings = RoleSettings { needs_approval: true, ..RoleSettings::default() };
    let result = fixture.run(|tx| {
        revoke(tx, &vo(), &editor, editors, &root())?;
        define(tx, &vo(), &editor, &settings, &root())
    });
    assert_eq!(result, Ok(()));
}

#[test]
fn application_role_grants_no_woad_permission_regardless_of_its_name() {
    let fixture = Fixture::new();
    fixture.define_role("administrator", &[]);
    fixture.grant_role("administrator", User(MIRA));
    assert_rejected(fixture.define_role_as("other", &[], &fixture.caller("mira")), DENIED);
}

#[test]
fn user_administrator_cannot_confer_a_role_that_they_lack() {
    let fixture = Fixture::new();
    let helen = fixture.caller("helen");
    let desk = fixture.create_group(1, "desk", None);
    let strong = fixture.create_group(2, "owners", None);
    let subgroup = fixture.create_group(3, "deputies", Some(2));
    fixture.join(HELEN, desk);
    fixture.define_role("wiki/owner", &[]);
    fixture.define_role("staff", &["wiki/owner"]);
    fixture.grant_role("staff", Group(strong));
    let join = |user, group| {
        fixture.run(|tx| {
            group::add_member(tx, &vo(), user, group, None, Provenance::Administrator, &helen).into_result().map(drop)
        })
    };
    assert_rejected(
        fixture.run(|tx| grant(tx, &vo(), &parse_name("wiki/owner")?, User(HELEN), UNLIMITED, &helen)),
        DENIED,
    );
    assert_rejected(fixture.define_role_as("desk", &["wiki/owner"], &helen), DENIED);
    for (user, group) in [(HELEN, strong), (HELEN, subgroup), (BEN, strong)] {
        assert_rejected(join(user, group), DENIED);
    }
    assert_rejected(
        fixture.run(|tx| group::set_parent(tx, &vo(), desk, Some(strong), &helen).into_result().map(drop)),
        DENIED,
    );
    assert_eq!(join(BEN, desk), Ok(()));
    assert!(fixture.roles_of("helen").is_empty() && fixture.roles_of("ben").is_empty());

    fixture.grant_role("staff", User(HELEN));
    assert_eq!(join(BEN, strong), Ok(()));
}

#[test]
fn user_administrator_cannot_take_over_a_privileged_account_by_any_operation() {
    let fixture = Fixture::new();
    fixture.define_role_needing_approval("wiki/owner", &root()).unwrap();
    fixture.grant_role("wiki/owner", User(MIRA));
    let helen = fixture.caller("helen");
    let hash = cheap_password_hash();
    let email = Email { value: "helen@elsewhere.example".into(), primary: true, ..Email::default() };
    let patch = UserPatch { emails: Some(vec![email]), ..UserPatch::default() };
    let link_hash = OpaqueToken::from_random(&[9; 32]).hash();
    let lifetime = Duration::from_secs(600);
    for user in [ADA, MIRA] {
        let attempts = [
            fixture.run(|tx| password::set(tx, &vo(), user, &hash, &helen).into_result()),
            fixture.run(|tx| password::remove(tx, &vo(), user, &helen).into_result()),
            fixture.run(|tx| factor::reset(tx, &vo(), user, &helen).into_result()),
            fixture.run(|tx| {
                password_reset_link::create(tx, &vo(), user, LinkKind::SetPassword, link_hash, lifetime, &helen)
                    .into_result()
                    .map(drop)
            }),
            fixture.run(|tx| user::delete(tx, &vo(), user, &helen).into_result()),
            fixture.run(|tx| {
                let realm = realm::get(tx, &vo())?.unwrap();
                user::update(tx, &realm, user, &patch, None, Provenance::Administrator, &helen).into_result().map(drop)
            }),
        ];
        assert!(attempts.iter().all(|done| *done == Err(DENIED.to_owned())), "{attempts:?}");
        assert!(fixture.read_as_system(|seen| seen.has_password(user)));
    }
    assert_eq!(fixture.run(|tx| password::set(tx, &vo(), BEN, &hash, &helen).into_result()), Ok(()));
}

#[test]
fn role_that_needs_approval_always_requires_two_administrators() {
    let fixture = Fixture::new();
    let ada = fixture.caller("ada");
    let olaf = fixture.caller("olaf");
    let owner = role_name("wiki/owner");
    fixture.define_role_needing_approval("wiki/owner", &ada).unwrap();
    let propose = |holder| fixture.run(|tx| grant(tx, &vo(), &owner, holder, UNLIMITED, &ada));
    let approve_as = |user, by| fixture.run(|tx| approve(tx, &vo(), &owner, User(user), None, by));
    assert_eq!(propose(User(MIRA)), Ok(GrantOutcome::Proposed));
    assert_rejected(approve_as(MIRA, &ada), "needs-second-person");
    assert!(fixture.roles_of("mira").is_empty());
    assert_rejected(fixture.run(|tx| approve(tx, &vo(), &owner, User(MIRA), Some(1), &olaf)), "no-such-proposal");
    assert_eq!(approve_as(MIRA, &olaf), Ok(()));
    assert_eq!(fixture.roles_of("mira"), ["wiki/owner"]);

    propose(User(testing::OLAF)).unwrap();
    assert_rejected(approve_as(testing::OLAF, &olaf), "needs-second-person");
    assert_rejected(propose(Group(fixture.create_group(1, "cms", None))), "needs-approval");
    assert_rejected(fixture.define_role_as("staff", &["wiki/owner"], &ada), "needs-approval");
    // Redefining the role must not remove its need for approval.
    assert_rejected(fixture.define_role_as("wiki/owner", &[], &ada), "needs-approval");
    assert_rejected(fixture.run(|tx| delete(tx, &vo(), &owner, &ada)), "needs-approval");

    propose(User(BEN)).unwrap();
    fixture.advance_time(DAY * 8);
    assert_rejected(approve_as(BEN, &root()), "no-such-proposal");
}

#[test]
fn an_administrator_cannot_extend_their_own_application_role() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/editor", &[]);
    let grant_until = |hours, caller_name: &str| {
        let role = role_name("wiki/editor");
        let caller = fixture.caller(caller_name);
        fixture.run(|tx| {
            grant(tx, &vo(), &role, User(ADA), MembershipPeriod { starts_ms: 0, expires_ms: hour(hours) }, &caller)
        })
    };
    grant_until(2, "olaf").unwrap();
    assert_rejected(grant_until(3, "ada"), "own-role");
    grant_until(1, "ada").unwrap();
}

#[test]
fn only_an_operator_deletes_a_client_whose_roles_need_approval() {
    let fixture = Fixture::new();
    fixture.define_role_needing_approval("wiki/admin", &root()).unwrap();
    let delete = |by| {
        fixture.run(|tx| woad_identity::clients::client::delete(tx, &vo(), &"wiki".parse().unwrap(), &by).into_result())
    };
    assert_rejected(delete(fixture.caller("ada")), DENIED);
    delete(root()).unwrap();
}

#[test]
fn roles_are_paged_and_searched_in_memory() {
    let fixture = Fixture::new();
    for role in ["wiki/reader", "wiki/editor", "batch/editor", "staff"] {
        fixture.define_role(role, &[]);
    }
    let lists = fixture.lists();
    assert_eq!(lists.list_roles(1..3), (vec![role_name("batch/editor"), role_name("wiki/editor")], 4));
    for (text, expected) in [
        ("", "staff batch/editor"),
        ("EDIT", "batch/editor wiki/editor"),
        ("Wiki: read", "wiki/reader"),
        ("wiki/editor", "wiki/editor"),
        ("batch reader", ""),
    ] {
        assert_eq!(
            lists.search_roles(text, 2),
            expected.split_whitespace().map(role_name).collect::<Vec<_>>(),
            "{text}"
        );
    }
}
