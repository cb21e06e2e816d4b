//! Tests that erased users are recognised.

use raft_store_core::Read as _;

use super::tests::{BERT, CALLED, MIRA, certificate, erased, finish, found, traces, world};
use super::*;
use crate::ids::UserId;
use crate::session::testing::person;
use crate::testing::{World, root, vo};
use crate::user::{
    self, CreateUserError, Email, LinkError, LinkedIdentity, NewUser, Provenance, UpdateUserError, UserPatch,
};

fn fields(name: &str, emails: &[&str]) -> UserPatch {
    let email = |value: &&str| Email { value: (*value).to_owned(), ..Email::default() };
    UserPatch {
        user_name: Some(name.to_owned()),
        emails: Some(emails.iter().map(email).collect()),
        ..UserPatch::default()
    }
}

fn made(world: &World, new: &NewUser) -> Result<(), CreateUserError> {
    let realm = world.realm();
    world.decided(|tx| user::create(tx, &realm, new, None, &root())).map(drop)
}

pub(super) fn created(world: &World, id: UserId, name: &str, emails: &[&str]) -> Result<(), CreateUserError> {
    made(world, &NewUser { id, fields: fields(name, emails), provenance: Provenance::Import })
}

#[test]
fn neither_scim_nor_an_import_gives_a_new_person_the_user_name_of_somebody_erased() {
    let world = world();
    erased(&world, MIRA, CALLED);
    for provenance in [Provenance::Provisioning, Provenance::Import] {
        let new = NewUser { id: UserId([0xcc; 16]), fields: fields("mvogt", &["m.vogt@lab.example"]), provenance };
        assert_eq!(made(&world, &new), Err(CreateUserError::Erased));
    }
    assert_eq!(found(&world, &traces()), Vec::<&str>::new());
}

#[test]
fn who_was_erased_does_not_come_back_until_an_administrator_lets_them() {
    let world = world();
    erased(&world, MIRA, CALLED);
    let (other, refused) = (UserId([0xcc; 16]), Err(CreateUserError::Erased));
    assert_eq!(created(&world, other, "MVogt", &[]), refused);
    assert_eq!(created(&world, other, "mvogt2", &["MVOGT@example.org"]), refused);
    assert_eq!(created(&world, MIRA, "mira", &[]), refused, "the id is known, too");
    assert_eq!(created(&world, other, "mira", &["mira@example.org"]), Ok(()));
    let (realm, renamed) = (world.realm(), UserPatch { user_name: Some("mvogt".into()), ..UserPatch::default() });
    let by = Provenance::Provisioning;
    let update = || world.decided(|tx| user::update(tx, &realm, other, &renamed, None, by, &root())).map(drop);
    assert_eq!(update(), Err(UpdateUserError::Erased));
    let link = || world.decided(|tx| user::add_certificate(tx, &vo(), other, &certificate(), by, &root())).map(drop);
    assert_eq!(link(), Err(LinkError::Erased(user::IdentityKind::Certificate)));
    assert_eq!(found(&world, &traces()[..1]), Vec::<&str>::new(), "what is refused leaves nothing either");

    let readmit = |login: &str| world.decided(|tx| readmit(tx, &vo(), login, &root()));
    assert_eq!(readmit("bert"), Err(ReadmitError::NobodyErased));
    assert_eq!(readmit(" MVogt"), Ok(vec![CALLED]));
    assert_eq!(readmit("mvogt"), Err(ReadmitError::NobodyErased), "once is enough");
    let before = world.revision();
    assert_eq!(created(&world, MIRA, "mvogt", &["mvogt@example.org"]), Ok(()));
    let ended = world.store.look(|view| view.marker::<user::UserNotBefore>(&(vo(), MIRA))).unwrap();
    assert!(ended > Some(before), "what was issued to them before they were erased stays dead");
    assert_eq!(link(), Ok(()));
}

#[test]
fn nobody_returns_while_their_data_is_still_being_removed() {
    let world = world();
    world.decided(|tx| erase(tx, &vo(), MIRA, CALLED, &root())).unwrap();
    let readmit = || world.decided(|tx| readmit(tx, &vo(), "mvogt", &root()));
    assert_eq!(readmit(), Err(ReadmitError::BeingRemoved));
    finish(&world);
    assert_eq!(readmit(), Ok(vec![CALLED]));
}

#[test]
fn a_shared_address_and_a_short_number_of_another_system_bar_nobody() {
    let world = World::new();
    let settings = crate::realm::SettingsPatch { email_unique: Some(false), ..Default::default() };
    let patch = crate::realm::RealmPatch { settings, ..Default::default() };
    world.decided(|tx| crate::realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        let numbered = UserPatch { external_id: Some("4711".into()), ..fields(name, &["office@example.org"]) };
        made(&world, &NewUser { id, fields: numbered, provenance: Provenance::Provisioning }).unwrap();
    }
    erased(&world, MIRA, CALLED);
    assert!(world.store.look(|view| user::get(view, &vo(), BERT)).unwrap().is_some());
    let new = UserPatch { external_id: Some("4711".into()), ..fields("carl", &["office@example.org"]) };
    assert_eq!(made(&world, &NewUser { id: UserId([3; 16]), fields: new, provenance: Provenance::Import }), Ok(()));
}

#[test]
fn linked_accounts_are_known_again() {
    let world = World::new();
    person(&world, MIRA, "mira", None);
    let linked =
        LinkedIdentity { kind: 1, issuer: "https://op.example".into(), subject: "s".into(), ..Default::default() };
    let link = |id| {
        let by = Provenance::Import;
        world.decided(|tx| user::link_identity(tx, &vo(), id, &linked, by, &root())).map(drop)
    };
    assert_eq!(link(MIRA), Ok(()));
    erased(&world, MIRA, CALLED);
    person(&world, BERT, "bert", None);
    assert_eq!(link(BERT), Err(LinkError::Erased(user::IdentityKind::OpenIdConnect)));
}
