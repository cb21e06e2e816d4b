//! Tests for who holds a role and who can grant it.

use std::time::Duration;

use woad_identity::group::{self, Span};
use woad_identity::link::{self, LinkKind};
use woad_identity::opaque::OpaqueToken;
use woad_identity::role::Holder::{Group, Person};
use woad_identity::step::Step as _;
use woad_identity::user::{self, Email, Provenance, UserPatch};
use woad_identity::{factor, password, realm};
use woad_test_realm::cheap_password;

use super::*;
use crate::sweep::Sweep;
use crate::testing::{self, ADA, BEN, DENIED, FOR_EVER, HELEN, MIRA, World, hour, refused, root, vo};

#[test]
fn a_role_comes_by_person_group_and_other_roles_and_only_for_its_time() {
    let world = World::new();
    world.define("wiki/reader", &[]);
    world.define("wiki/editor", &["reader"]);
    world.define("batch/submit", &[]);
    world.define("staff", &["wiki/editor", "batch/submit"]);
    world.group(1, "cms", None);
    world.join(MIRA, world.group(2, "pilots", Some(1)));
    world.give("staff", Group(testing::gid(1)));
    assert_eq!(world.roles_of("mira"), ["batch/submit", "staff", "wiki/editor", "wiki/reader"]);

    let span = Span { starts_ms: hour(1), ends_ms: hour(2) };
    world.run(|tx| grant(tx, &vo(), (&named("wiki/reader")?, Person(BEN)), span, &root())).unwrap();
    for expected in [0, 1, 0] {
        assert_eq!(world.roles_of("ben").len(), expected);
        world.pass(Duration::from_secs(3600));
    }
    refused(world.run(|tx| grant(tx, &vo(), (&named("staff")?, Person(BEN)), span, &root())), "has ended already");
    refused(world.define_as("wiki/reader", &["editor"], false, &root()), "cycle");
    refused(world.define_as("wiki/reader", &["batch/submit"], false, &root()), "another application");
    refused(world.define_as("nobody/reader", &[], false, &root()), "no-such-client");
}

#[test]
fn a_role_that_is_made_anew_has_none_of_the_old_holders() {
    let world = World::new();
    world.define("wiki/editor", &[]);
    world.define("staff", &["wiki/editor"]);
    world.give("wiki/editor", Person(MIRA));
    world.give("staff", Person(BEN));
    world.run(|tx| delete(tx, &vo(), &named("wiki/editor")?, &root())).unwrap();
    world.define("wiki/editor", &[]);
    assert_eq!((world.roles_of("mira"), world.roles_of("ben")), (vec![], vec!["staff".to_owned()]));

    let mut sweep = Some(Sweep::default());
    while let Some(at) = sweep {
        sweep = world.memory.run(|tx| at.step(tx, &vo())).unwrap();
    }
    refused(world.run(|tx| withdraw(tx, &vo(), (&named("wiki/editor")?, Person(MIRA)), &root())), "not-assigned");
    assert_eq!(world.roles_of("ben"), ["staff"]);
}

#[test]
fn a_role_gives_no_power_over_woad_whatever_it_is_called() {
    let world = World::new();
    world.define("administrator", &[]);
    world.give("administrator", Person(MIRA));
    refused(world.define_as("other", &[], false, &world.caller("mira")), DENIED);
}

#[test]
fn who_manages_people_reaches_no_role_that_they_lack() {
    let world = World::new();
    let (helen, own) = (world.caller("helen"), world.group(1, "desk", None));
    let (strong, below) = (world.group(2, "owners", None), world.group(3, "deputies", Some(2)));
    world.join(HELEN, own);
    world.define("wiki/owner", &[]);
    world.define("staff", &["wiki/owner"]);
    world.give("staff", Group(strong));
    let join = |person, group| {
        world.run(|tx| {
            group::add_member(tx, &vo(), person, group, None, Provenance::Administrator, &helen).step().map(drop)
        })
    };
    refused(world.run(|tx| grant(tx, &vo(), (&named("wiki/owner")?, Person(HELEN)), FOR_EVER, &helen)), DENIED);
    refused(world.define_as("desk", &["wiki/owner"], false, &helen), DENIED);
    for (person, group) in [(HELEN, strong), (HELEN, below), (BEN, strong)] {
        refused(join(person, group), DENIED);
    }
    refused(world.run(|tx| group::set_parent(tx, &vo(), own, Some(strong), &helen).step().map(drop)), DENIED);
    assert_eq!(join(BEN, own), Ok(()));
    assert!(world.roles_of("helen").is_empty() && world.roles_of("ben").is_empty());

    world.give("staff", Person(HELEN));
    assert_eq!(join(BEN, strong), Ok(()));
}

#[test]
fn who_may_not_reset_a_password_may_not_under_another_name() {
    let world = World::new();
    world.define_as("wiki/owner", &[], true, &root()).unwrap();
    world.give("wiki/owner", Person(MIRA));
    let (helen, hash) = (world.caller("helen"), cheap_password());
    let email = Email { value: "helen@elsewhere.example".into(), primary: true, ..Email::default() };
    let patch = UserPatch { emails: Some(vec![email]), ..UserPatch::default() };
    let once = (OpaqueToken::from_random(&[9; 32]).hash(), Duration::from_secs(600));
    for person in [ADA, MIRA] {
        let attempts = [
            world.run(|tx| password::set(tx, &vo(), person, &hash, &helen).step()),
            world.run(|tx| password::remove(tx, &vo(), person, &helen).step()),
            world.run(|tx| factor::reset(tx, &vo(), person, &helen).step()),
            world.run(|tx| link::create(tx, &vo(), person, LinkKind::SetPassword, once, &helen).step().map(drop)),
            world.run(|tx| user::delete(tx, &vo(), person, &helen).step()),
            world.run(|tx| {
                let realm = realm::get(tx, &vo())?.unwrap();
                user::update(tx, &realm, person, &patch, None, Provenance::Administrator, &helen).step().map(drop)
            }),
        ];
        assert!(attempts.iter().all(|done| *done == Err(DENIED.to_owned())), "{attempts:?}");
        assert!(world.seen(|seen| seen.has_password(person)));
    }
    assert_eq!(world.run(|tx| password::set(tx, &vo(), BEN, &hash, &helen).step()), Ok(()));
}

#[test]
fn a_role_that_needs_approval_takes_two_administrators_by_every_way() {
    let world = World::new();
    let (ada, olaf, owner) = (world.caller("ada"), world.caller("olaf"), testing::named("wiki/owner"));
    world.define_as("wiki/owner", &[], true, &ada).unwrap();
    let propose = |holder| world.run(|tx| grant(tx, &vo(), (&owner, holder), FOR_EVER, &ada));
    let agree = |person, by| world.run(|tx| approve(tx, &vo(), (&owner, Person(person)), None, by));
    assert_eq!(propose(Person(MIRA)), Ok(Granted::Proposed));
    refused(agree(MIRA, &ada), "needs-second-person");
    assert!(world.roles_of("mira").is_empty());
    refused(world.run(|tx| approve(tx, &vo(), (&owner, Person(MIRA)), Some(1), &olaf)), "no-such-proposal");
    assert_eq!(agree(MIRA, &olaf), Ok(()));
    assert_eq!(world.roles_of("mira"), ["wiki/owner"]);

    propose(Person(testing::OLAF)).unwrap();
    refused(agree(testing::OLAF, &olaf), "needs-second-person");
    refused(propose(Group(world.group(1, "cms", None))), "needs-approval");
    refused(world.define_as("staff", &["wiki/owner"], false, &ada), "needs-approval");
    refused(world.define_as("wiki/owner", &[], false, &ada), "needs-approval");
    refused(world.run(|tx| delete(tx, &vo(), &owner, &ada)), "needs-approval");

    propose(Person(BEN)).unwrap();
    world.pass(Duration::from_secs(8 * 86_400));
    refused(agree(BEN, &root()), "no-such-proposal");
}

#[test]
fn an_administrator_cannot_extend_their_own_application_role() {
    let world = World::new();
    world.define("wiki/editor", &[]);
    let grant_until = |hours, by: &str| {
        let (role, caller) = (testing::named("wiki/editor"), world.caller(by));
        world.run(|tx| grant(tx, &vo(), (&role, Person(ADA)), Span { starts_ms: 0, ends_ms: hour(hours) }, &caller))
    };
    grant_until(2, "olaf").unwrap();
    refused(grant_until(3, "ada"), "own-role");
    grant_until(1, "ada").unwrap();
}

#[test]
fn only_an_operator_deletes_a_client_whose_roles_need_approval() {
    let world = World::new();
    world.define_as("wiki/admin", &[], true, &root()).unwrap();
    let delete = |by| world.run(|tx| woad_identity::client::delete(tx, &vo(), &"wiki".parse().unwrap(), &by).step());
    refused(delete(world.caller("ada")), DENIED);
    delete(root()).unwrap();
}
