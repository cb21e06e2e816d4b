//! Tests that erased users are recognised.

use super::tests::{
    BERT, MIRA, PSEUDONYM, certificate, erase_completely, remaining_traces, run_erasure_job, setup, traces,
};
use super::*;
use crate::authentication::session::testing::create_user;
use crate::clients::client::{ClientPatch, CreateClientError};
use crate::ids::UserId;
use crate::testing::{TestRealm, root, vo};
use crate::users::user::{
    self, CreateUserError, Email, LinkIdentityError, LinkedIdentity, NewUser, Provenance, UpdateUserError, UserPatch,
};

fn user_fields(name: &str, emails: &[&str]) -> UserPatch {
    let to_email = |value: &&str| Email { value: (*value).to_owned(), ..Email::default() };
    UserPatch {
        user_name: Some(name.to_owned()),
        emails: Some(emails.iter().map(to_email).collect()),
        ..UserPatch::default()
    }
}

fn try_create(fixture: &TestRealm, new: &NewUser) -> Result<(), CreateUserError> {
    let realm = fixture.realm();
    fixture.transact(|tx| user::create(tx, &realm, new, None, &root())).map(drop)
}

pub(super) fn try_import(fixture: &TestRealm, id: UserId, name: &str, emails: &[&str]) -> Result<(), CreateUserError> {
    try_create(fixture, &NewUser { id, fields: user_fields(name, emails), provenance: Provenance::Import })
}

#[test]
fn neither_scim_nor_an_import_reuses_an_erased_users_name() {
    let fixture = setup();
    erase_completely(&fixture, MIRA, PSEUDONYM);
    for provenance in [Provenance::Provisioning, Provenance::Import] {
        let new = NewUser { id: UserId([0xcc; 16]), fields: user_fields("mvogt", &["m.vogt@lab.example"]), provenance };
        assert_eq!(try_create(&fixture, &new), Err(CreateUserError::Erased));
    }
    assert_eq!(remaining_traces(&fixture, &traces()), Vec::<&str>::new());
}

#[test]
fn an_erased_user_cannot_return_until_readmitted() {
    let fixture = setup();
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let other = UserId([0xcc; 16]);
    let rejected = Err(CreateUserError::Erased);
    assert_eq!(try_import(&fixture, other, "MVogt", &[]), rejected);
    assert_eq!(try_import(&fixture, other, "mvogt2", &["MVOGT@example.org"]), rejected);
    assert_eq!(try_import(&fixture, MIRA, "mira", &[]), rejected, "the erased user's id is blocked too");
    assert_eq!(try_import(&fixture, other, "mira", &["mira@example.org"]), Ok(()));
    let realm = fixture.realm();
    let renamed = UserPatch { user_name: Some("mvogt".into()), ..UserPatch::default() };
    let provenance = Provenance::Provisioning;
    let update =
        || fixture.transact(|tx| user::update(tx, &realm, other, &renamed, None, provenance, &root())).map(drop);
    assert_eq!(update(), Err(UpdateUserError::Erased));
    let link_certificate = || {
        fixture.transact(|tx| user::add_certificate(tx, &vo(), other, &certificate(), provenance, &root())).map(drop)
    };
    assert_eq!(link_certificate(), Err(LinkIdentityError::Erased(user::IdentityKind::Certificate)));
    assert_eq!(
        remaining_traces(&fixture, &traces()[..1]),
        Vec::<&str>::new(),
        "a rejected request leaves no trace either"
    );

    let readmit = |login: &str| fixture.transact(|tx| readmit(tx, &vo(), login, &root()));
    assert_eq!(readmit("bert"), Err(ReadmitError::NotErased));
    assert_eq!(readmit(" MVogt"), Ok(vec![PSEUDONYM]));
    assert_eq!(readmit("mvogt"), Err(ReadmitError::NotErased), "a user can be readmitted only once");
    let before = fixture.revision();
    assert_eq!(try_import(&fixture, MIRA, "mvogt", &["mvogt@example.org"]), Ok(()));
    let ended = fixture.store.with_view(|view| view.marker::<user::UserNotBefore>(&(vo(), MIRA))).unwrap();
    assert!(ended > Some(before), "tokens issued before the erasure stay revoked");
    assert_eq!(link_certificate(), Ok(()));
}

#[test]
fn a_user_cannot_be_readmitted_while_the_erasure_is_in_progress() {
    let fixture = setup();
    fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
    let readmit = || fixture.transact(|tx| readmit(tx, &vo(), "mvogt", &root()));
    assert_eq!(readmit(), Err(ReadmitError::ErasureInProgress));
    run_erasure_job(&fixture);
    assert_eq!(readmit(), Ok(vec![PSEUDONYM]));
}

#[test]
fn a_shared_email_and_a_short_external_id_block_no_other_user() {
    let fixture = TestRealm::new();
    let settings = crate::realms::realm::SettingsPatch { email_unique: Some(false), ..Default::default() };
    let patch = crate::realms::realm::RealmPatch { settings, ..Default::default() };
    fixture.transact(|tx| crate::realms::realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        let numbered = UserPatch { external_id: Some("4711".into()), ..user_fields(name, &["office@example.org"]) };
        try_create(&fixture, &NewUser { id, fields: numbered, provenance: Provenance::Provisioning }).unwrap();
    }
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert!(fixture.store.with_view(|view| user::get(view, &vo(), BERT)).unwrap().is_some());
    let new = UserPatch { external_id: Some("4711".into()), ..user_fields("carl", &["office@example.org"]) };
    assert_eq!(
        try_create(&fixture, &NewUser { id: UserId([3; 16]), fields: new, provenance: Provenance::Import }),
        Ok(())
    );
}

#[test]
fn linked_accounts_of_an_erased_user_are_recognised() {
    let fixture = TestRealm::new();
    create_user(&fixture, MIRA, "mira", None);
    let linked =
        LinkedIdentity { kind: 1, issuer: "https://op.example".into(), subject: "s".into(), ..Default::default() };
    let link = |id| {
        let provenance = Provenance::Import;
        fixture.transact(|tx| user::link_identity(tx, &vo(), id, &linked, provenance, &root())).map(drop)
    };
    assert_eq!(link(MIRA), Ok(()));
    erase_completely(&fixture, MIRA, PSEUDONYM);
    create_user(&fixture, BERT, "bert", None);
    assert_eq!(link(BERT), Err(LinkIdentityError::Erased(user::IdentityKind::OpenIdConnect)));
}

#[test]
fn a_client_cannot_take_the_id_of_a_deleted_or_erased_user() {
    let fixture = setup();
    let assert_rejected = || {
        for id in [MIRA.to_string(), MIRA.to_string().to_uppercase()] {
            assert_eq!(fixture.create_client(&id, ClientPatch::default()), Err(CreateClientError::IdTakenByUser));
        }
    };
    fixture.transact(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    while fixture.store.run(|tx| user::purge_step(tx, &vo(), MIRA)).unwrap() == user::PurgeProgress::More {}
    assert_rejected();
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert_rejected();
    fixture.add_client(&UserId([0xcc; 16]).to_string(), "openid", ClientPatch::default());
}
