//! Tests the path from a temporary password to a session, and the events that invalidate a pending sign-in.

use raft_store_core::apply::Position;
use raft_store_core::{Batch, Kv as _, Level};
use serde_json::json;

use super::*;
use crate::grant::{GrantDead, GrantRefused};
use crate::obstacle::{Obstacle, Stopped};
use crate::opaque::TokenHash;
use crate::password::{self, HashParams, PasswordHash, SetPasswordError};
use crate::realm::{self, ProfileField, RealmNotBefore, RealmPatch, SettingsPatch};
use crate::session::testing::set_active;
use crate::session::{self, Amr, Evidence, SessionSeed};
use crate::signin::testing::{ANNA, HOME, completed, ended, from, right_hash, tried, world};
use crate::signin::{NewSession, Progress};
use crate::testing::{START, World, root, vo};
use crate::user;

const OWN: &str = "my own long password";

fn own_hash() -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [8; 16], OWN).unwrap()
}

/// Gives Anna a temporary password, and signs her in with it.
fn begun() -> (World, TokenHash) {
    let world = world();
    world.decided(|tx| password::set_temporary(tx, &vo(), ANNA, &right_hash(), &root())).unwrap();
    let attempt = tried(&world, "anna", HOME, None).unwrap();
    let token = TokenHash::of(&world.revision().0.to_be_bytes());
    let progress = completed(&world, &attempt, true, None).unwrap();
    assert_eq!(progress, Progress::Missing(Obstacle::TemporaryPassword));
    (world, token)
}

fn looked(world: &World, token: &TokenHash) -> Result<LivePending, NoPending> {
    world.store.look(|view| look(view, &vo(), token)).unwrap()
}

fn choose(world: &World, token: &TokenHash, next: TokenHash) -> Result<(), NoPending> {
    let temporary = looked(world, token).map(|pending| {
        world.store.look(|view| temporary_password(view, &pending)).unwrap().expect("a temporary password")
    });
    let chosen = ChosenPassword { hash: own_hash(), instead_of: temporary?.1 };
    world.decided(|tx| choose_password(tx, &vo(), token, &chosen, next, &from(HOME)))
}

fn finished(world: &World, token: &TokenHash) -> Result<Progress, NoPending> {
    let seed =
        SessionSeed { hash: TokenHash::of(b"session"), amr: Vec::new(), address: None, user_agent: String::new() };
    let new = NewSession { seed, old: None, device: [0; 16], going: String::new() };
    let realm = world.realm();
    world.decided(|tx| finish(tx, &realm, token, &new, None, &from(HOME)))
}

#[test]
fn a_temporary_password_lets_its_person_choose_another_one_and_go_on() {
    let (world, token) = begun();
    let pending = looked(&world, &token).unwrap();
    assert_eq!((pending.user.key.1, pending.record.going.as_str()), (ANNA, "there"));
    assert_eq!(world.events().last().unwrap()["changes"], json!({"missing": "temporary-password", "amr": ["pwd"]}));
    assert!(world.store.look(|view| session::live(view, &vo(), &token)).unwrap().is_err(), "it is no session");
    assert_eq!(finished(&world, &token), Ok(Progress::Missing(Obstacle::TemporaryPassword)));

    world.pass(60);
    let next = TokenHash::of(b"next");
    choose(&world, &token, next).unwrap();
    assert_eq!(looked(&world, &token), Err(NoPending), "each step has a token of its own");
    let Ok(Progress::SignedIn(signed_in)) = finished(&world, &next) else { panic!("not signed in") };
    assert_eq!(finished(&world, &next), Err(NoPending), "used up");
    let live = world.store.look(|view| session::live(view, &vo(), signed_in.session.hash())).unwrap().unwrap();
    // The password was verified a minute ago.
    assert_eq!((live.auth_time_ms(), live.amr()), (START.0, &[Amr::Password][..]));
    assert_eq!(live.record().evidence(), [Evidence::new(Amr::Password, START)]);
    assert_eq!(live.record().created_ms, START.0 + 60_000);
    let attempt = tried(&world, "anna", HOME, None).unwrap();
    assert!(password::verify(&attempt.hash(), OWN).ok);
    ended(&world, &attempt, true, None).unwrap();
}

#[test]
fn whatever_ends_a_persons_access_ends_their_pending_sign_in() {
    type End = fn(&World);
    let ends: [(&str, End); 7] = [
        ("suspended", |world| set_active(world, ANNA, false)),
        ("signed out everywhere", |world| {
            world.store.run(|tx| session::end_all_access(tx, &vo(), ANNA, &root())).unwrap();
        }),
        ("another temporary password", |world| {
            world.decided(|tx| password::set_temporary(tx, &vo(), ANNA, &right_hash(), &root())).unwrap();
        }),
        ("the same step in another browser", |world| {
            let attempt = tried(world, "anna", HOME, None).unwrap();
            let token = TokenHash::of(&world.revision().0.to_be_bytes());
            completed(world, &attempt, true, None).unwrap();
            choose(world, &token, TokenHash::of(b"other")).unwrap();
        }),
        ("all of the realm's tokens ended", |world| world.commit(|tx| tx.touch::<RealmNotBefore>(&vo()))),
        ("deleted", |world| {
            world.decided(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
        }),
        ("too late", |world| world.pass(STEP_MS / 1000)),
    ];
    for (why, end) in ends {
        let (world, token) = begun();
        world.pass(STEP_MS / 1000 - 1);
        assert!(looked(&world, &token).is_ok(), "{why}");
        end(&world);
        assert_eq!(looked(&world, &token), Err(NoPending), "{why}");
        assert_eq!(finished(&world, &token), Err(NoPending), "{why}");
    }
}

/// The new password was compared with a temporary password that no longer exists.
#[test]
fn a_password_is_chosen_in_place_of_the_one_it_was_compared_with() {
    let (world, token) = begun();
    let chosen = ChosenPassword { hash: own_hash(), instead_of: raft_store_core::Revision(1) };
    let done = world.decided(|tx| choose_password(tx, &vo(), &token, &chosen, TokenHash::of(b"x"), &from(HOME)));
    assert_eq!(done, Err(NoPending));
    assert!(looked(&world, &token).is_ok());
}

#[test]
fn nodes_of_the_release_before_never_see_a_temporary_password() {
    let world = world();
    let second = Position { level: Level(2), ..Position::default() };
    world.store.kv().write(Batch { writes: vec![second.write()] }).unwrap();
    let set = world.decided(|tx| password::set_temporary(tx, &vo(), ANNA, &right_hash(), &root()));
    assert_eq!(set, Err(SetPasswordError::TooEarly));
    assert!(SetPasswordError::TooEarly.to_string().ends_with("run `woadctl upgrade finalise`"));
}

#[test]
fn a_dead_grant_says_what_its_person_has_to_do() {
    let (world, _) = begun();
    let anna = world.store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap();
    let refused = GrantRefused::from(GrantDead::from(Stopped::new(&anna, Obstacle::TemporaryPassword)));
    let text = "User anna has a temporary password: it has to be replaced at the login page first.";
    assert_eq!(refused.to_string(), text);
}

#[test]
fn a_field_that_became_mandatory_is_asked_for_at_the_next_sign_in() {
    let world = world();
    let ask_for = |fields: &str| {
        let settings = SettingsPatch {
            profile_fields: Some(fields.into()),
            editable_fields: Some("none".into()),
            ..SettingsPatch::default()
        };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    };
    ask_for("affiliation=mandatory phone=optional attribute:orcid=mandatory birthdate=mandatory");
    let attempt = tried(&world, "anna", HOME, None).unwrap();
    let token = TokenHash::of(&world.revision().0.to_be_bytes());
    assert_eq!(completed(&world, &attempt, true, None), Ok(Progress::Missing(Obstacle::ProfileIncomplete)));
    let pending = looked(&world, &token).unwrap();
    let missing = world.store.look(|view| missing_fields(view, &pending)).unwrap();
    assert_eq!(
        missing.iter().map(ProfileField::name).collect::<Vec<_>>(),
        ["affiliation", "attribute:orcid", "birthdate"]
    );

    let next = TokenHash::of(b"next");
    let fill = |birthdate: &'static str| {
        let realm = world.realm();
        let value = |field: &ProfileField| match field {
            ProfileField::Birthdate => birthdate.to_owned(),
            _ => " 0000-0002 ".to_owned(),
        };
        world.decided(|tx| complete_profile(tx, &realm, &token, value, next, &from(HOME)))
    };
    let Err(ProfileNotComplete::Fields(faults)) = fill("") else { panic!("taken") };
    assert_eq!(faults, [(ProfileField::Birthdate, None)]);
    let Err(ProfileNotComplete::Fields(faults)) = fill("tomorrow") else { panic!("taken") };
    assert_eq!(faults[0].1.map(|invalid| invalid.field), Some("birthdate"));
    fill("2000-12-31").unwrap();
    assert_eq!(fill("2000-12-31"), Err(ProfileNotComplete::NoPending(NoPending)), "each step has a token of its own");
    assert!(matches!(finished(&world, &next), Ok(Progress::SignedIn(_))));
    let anna = world.store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().row;
    assert_eq!((anna.affiliation.as_str(), anna.attributes[0].value.as_str()), ("0000-0002", "0000-0002"));
    assert_eq!(world.events().last().unwrap()["actor"]["kind"], "user");
}
