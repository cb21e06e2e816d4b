//! Helpers for users with second factors, for this crate's tests.

use raft_store_core::{Read as _, TxDecision};
use woad_test_authenticator::{self as device, Algorithm};

use super::*;
use crate::access::{Allowed, Caller};
use crate::ids::UserId;
use crate::opaque::TokenHash;
use crate::realm::{self, RealmPatch, SettingsPatch, UpdateRealmError};
use crate::session::SessionSeed;
use crate::signin::{NewSession, PasskeyRefused, Progress, with_passkey};
use crate::testing::{World, root, vo};

/// Returns the token hash of the browser that challenges are issued to.
pub(crate) fn browser() -> TokenHash {
    TokenHash::of(b"browser")
}

/// Returns the recovery codes that every test user gets.
pub(crate) fn codes() -> RecoveryCodes {
    RecoveryCodes::from_random(&std::array::from_fn(|at| u8::try_from(at * 7 % 251).unwrap()))
}

/// Returns the code that an app currently shows.
pub(crate) fn shown(world: &World, app: &device::App) -> String {
    app.code_at(world.store.look(|view| Ok(view.now().seconds())).unwrap())
}

/// Adds an app for a user, and advances the clock past the time step of its first code. `session` is kept.
pub(crate) fn give_app(world: &World, user: UserId, session: Option<&TokenHash>) -> device::App {
    let (seed, at) = (Seed::from_random(&[9; 20]), (vo(), user, browser()));
    let app = device::App::new(&seed.reveal());
    let code = shown(world, &app);
    world.commit(|tx| begin_app(tx, at.clone(), &seed).unwrap());
    world.commit(|tx| {
        let first = WithFirst { codes: Some(&codes()), session };
        add_app(tx, &at, &code, first, &Allowed::proven(&vo(), &root())).unwrap().unwrap();
    });
    world.pass(30);
    app
}

/// Issues a challenge that is unique to the current revision.
pub(crate) fn fresh_challenge(world: &World) -> String {
    let random = u128::from(world.revision().0).to_be_bytes();
    world.store.look(|view| challenge(view, &vo(), &browser(), &random)).unwrap()
}

/// Creates an authenticator that has not registered a credential yet.
pub(crate) fn device_of(user: UserId, algorithm: Algorithm) -> device::Passkey {
    let mut passkey = device::Passkey::new("https://vo.example.org", algorithm);
    passkey.user = user.0.to_vec();
    passkey
}

/// Adds a passkey from a browser's registration response. `session` is kept.
pub(crate) fn try_to_add(
    world: &World,
    user: UserId,
    [client_data, object]: [Vec<u8>; 2],
    session: Option<&TokenHash>,
) -> Result<bool, NotAdded> {
    let new =
        NewPasskey { attestation: Attestation { client_data, object }, label: "Laptop".into(), signs_in_alone: true };
    let realm = world.realm();
    world.decided(|tx| {
        let first = WithFirst { codes: None, session };
        let added = add_passkey(tx, &realm, (user, &browser()), &new, first, &Allowed::proven(&vo(), &root()))?;
        assert_eq!(tx.has_written(), added.is_ok());
        Ok(if added.is_ok() { TxDecision::Commit(added) } else { TxDecision::NoWrite(added) })
    })
}

/// Adds a passkey for a user that allows passwordless sign-in.
pub(crate) fn give_passkey(world: &World, user: UserId, algorithm: Algorithm) -> device::Passkey {
    let passkey = device_of(user, algorithm);
    try_to_add(world, user, passkey.create(&fresh_challenge(world)), None).unwrap();
    passkey
}

/// Returns a passkey's response to a fresh challenge.
pub(crate) fn assertion(world: &World, passkey: &mut device::Passkey) -> Assertion {
    let [client_data, authenticator_data, signature] = passkey.get(&fresh_challenge(world));
    Assertion { id: passkey.id.clone(), client_data, authenticator_data, signature, user: passkey.user.clone() }
}

/// Returns the parameters for a new session.
pub(crate) fn new_session(name: &[u8]) -> NewSession {
    let seed = SessionSeed { hash: TokenHash::of(name), amr: Vec::new(), address: None, user_agent: String::new() };
    NewSession { seed, old: None, device: [0; 16], going: String::new() }
}

/// Signs in with only this assertion.
pub(crate) fn sign_in(world: &World, assertion: &Assertion) -> Result<Progress, PasskeyRefused> {
    let (realm, new) = (world.realm(), new_session(&assertion.signature));
    world.decided(|tx| with_passkey(tx, &realm, (assertion, &browser()), &new, None, &Caller::anonymous(None, "")))
}

/// Sets the realm's MFA requirement.
pub(crate) fn require(world: &World, of: &str, groups: &str) -> Result<(), UpdateRealmError> {
    let (second_factor_for, second_factor_groups) = (Some(of.to_owned()), Some(groups.to_owned()));
    let settings = SettingsPatch { second_factor_for, second_factor_groups, ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).map(drop)
}
