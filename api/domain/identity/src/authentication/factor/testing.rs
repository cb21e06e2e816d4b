//! Helpers for users with second factors, for this crate's tests.

use raft_store_core::{Read as _, TxDecision};
use woad_test_authenticator::{self as device, PasskeyAlgorithm};

use super::*;
use crate::access::{Caller, WriteAccess};
use crate::authentication::session::SessionParams;
use crate::authentication::signin::{NewSession, PasskeySignInError, SignInProgress, with_passkey};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, RealmPatch, SettingsPatch, UpdateRealmError};
use crate::testing::{TestRealm, root, vo};

/// Returns the token hash of the browser that challenges are issued to.
pub(crate) fn browser() -> TokenHash {
    TokenHash::digest(b"browser")
}

/// Returns the recovery codes that every test user gets.
pub(crate) fn test_recovery_codes() -> RecoveryCodes {
    RecoveryCodes::from_random(&std::array::from_fn(|index| u8::try_from(index * 7 % 251).unwrap()))
}

/// Returns the code that an app currently shows.
pub(crate) fn current_code(fixture: &TestRealm, app: &device::AuthenticatorApp) -> String {
    app.code_at(fixture.store.with_view(|view| Ok(view.now().seconds())).unwrap())
}

/// Adds an app for a user, and advances the clock past the time step of its first code. `session` is kept.
pub(crate) fn enrol_app(fixture: &TestRealm, user: UserId, session: Option<&TokenHash>) -> device::AuthenticatorApp {
    let seed = TotpSecret::from_random(&[9; 20]);
    let pending_key = (vo(), user, browser());
    let app = device::AuthenticatorApp::new(&seed.reveal());
    let code = current_code(fixture, &app);
    fixture.commit(|tx| store_pending_secret(tx, pending_key.clone(), &seed).unwrap());
    fixture.commit(|tx| {
        let options = FirstFactorOptions { recovery_codes: Some(&test_recovery_codes()), keep_session: session };
        add_app(tx, &pending_key, &code, options, &WriteAccess::from_verified_secret(&vo(), &root())).unwrap().unwrap();
    });
    fixture.advance_seconds(30);
    app
}

/// Issues a challenge that is unique to the current revision.
pub(crate) fn fresh_challenge(fixture: &TestRealm) -> String {
    let random = u128::from(fixture.revision().0).to_be_bytes();
    fixture.store.with_view(|view| issue_challenge(view, &vo(), &browser(), &random)).unwrap()
}

/// Creates an authenticator that has not registered a credential yet.
pub(crate) fn new_authenticator(user: UserId, algorithm: PasskeyAlgorithm) -> device::Passkey {
    let mut passkey = device::Passkey::new("https://vo.example.org", algorithm);
    passkey.user_handle = user.0.to_vec();
    passkey
}

/// Adds a passkey from a browser's registration response. `session` is kept.
pub(crate) fn try_add_passkey(
    fixture: &TestRealm,
    user: UserId,
    [client_data, object]: [Vec<u8>; 2],
    session: Option<&TokenHash>,
) -> Result<bool, AddFactorError> {
    let new =
        NewPasskey { attestation: Attestation { client_data, object }, label: "Laptop".into(), passwordless: true };
    let realm = fixture.realm();
    fixture.transact(|tx| {
        let options = FirstFactorOptions { recovery_codes: None, keep_session: session };
        let added = add_passkey(
            tx,
            &realm,
            user,
            &browser(),
            &new,
            options,
            &WriteAccess::from_verified_secret(&vo(), &root()),
        )?;
        assert_eq!(tx.has_written(), added.is_ok());
        Ok(if added.is_ok() { TxDecision::Commit(added) } else { TxDecision::NoWrite(added) })
    })
}

/// Adds a passkey for a user that allows passwordless sign-in.
pub(crate) fn enrol_passkey(fixture: &TestRealm, user: UserId, algorithm: PasskeyAlgorithm) -> device::Passkey {
    let passkey = new_authenticator(user, algorithm);
    try_add_passkey(fixture, user, passkey.create(&fresh_challenge(fixture)), None).unwrap();
    passkey
}

/// Returns a passkey's response to a fresh challenge.
pub(crate) fn sign_challenge(fixture: &TestRealm, passkey: &mut device::Passkey) -> Assertion {
    let [client_data, authenticator_data, signature] = passkey.get(&fresh_challenge(fixture));
    Assertion {
        id: passkey.id.clone(),
        client_data,
        authenticator_data,
        signature,
        user_handle: passkey.user_handle.clone(),
    }
}

/// Returns the parameters for a new session.
pub(crate) fn new_session(name: &[u8]) -> NewSession {
    let seed = SessionParams { hash: TokenHash::digest(name), amr: Vec::new(), ip: None, user_agent: String::new() };
    NewSession { params: seed, previous_session: None, new_device_id: [0; 16], client: None, return_to: String::new() }
}

/// Signs in with only this assertion.
pub(crate) fn sign_in(fixture: &TestRealm, assertion: &Assertion) -> Result<SignInProgress, PasskeySignInError> {
    let realm = fixture.realm();
    let new = new_session(&assertion.signature);
    fixture.transact(|tx| with_passkey(tx, &realm, assertion, &browser(), &new, None, &Caller::anonymous(None, "")))
}

/// Sets the realm's MFA requirement.
pub(crate) fn require_mfa(fixture: &TestRealm, required_for: &str, groups: &str) -> Result<(), UpdateRealmError> {
    let second_factor_for = Some(required_for.to_owned());
    let second_factor_groups = Some(groups.to_owned());
    let settings = SettingsPatch { second_factor_for, second_factor_groups, ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).map(drop)
}
