//! Helpers for sign-in attempts, for this crate's tests.

use std::sync::OnceLock;

use raft_store_core::Read;

use super::{
    CompletedSignIn, NewSession, PasswordProof, PasswordSignInError, SignInAttempt, SignInProgress, ThrottledError,
    begin, complete,
};
use crate::access::Caller;
use crate::authentication::password::{HashParams, PasswordHash, hash};
use crate::authentication::session::testing::create_user;
use crate::authentication::session::{Amr, SessionParams};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::testing::{TestRealm, vo};

pub(crate) const ANNA: UserId = UserId([1; 16]);
pub(crate) const HOME_IP: &str = "198.51.100.1";
pub(crate) const ATTACKER_IP: &str = "203.0.113.1";
pub(crate) const CORRECT_PASSWORD: &str = "correct horse";

/// Returns the hash of the correct password, computed once with cheap parameters.
pub(crate) fn correct_password_hash() -> PasswordHash {
    static HASH: OnceLock<PasswordHash> = OnceLock::new();
    let cheap = HashParams { memory_kib: 8, passes: 1, lanes: 1 };
    HASH.get_or_init(|| hash(cheap, [7; 16], CORRECT_PASSWORD).unwrap()).clone()
}

/// Creates a realm with `anna`, who has a password, and `idle`, who has none.
pub(crate) fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    create_user(&fixture, ANNA, "anna", Some(&correct_password_hash()));
    create_user(&fixture, UserId([2; 16]), "idle", None);
    fixture
}

pub(crate) fn caller_from(address: &str) -> Caller {
    Caller::anonymous(address.parse().ok(), "r2")
}

pub(crate) fn begin_attempt(
    fixture: &TestRealm,
    login: &str,
    address: &str,
    device: Option<&str>,
) -> Result<SignInAttempt, ThrottledError> {
    fixture.transact(|tx| begin(tx, &vo(), login, device, &caller_from(address)))
}

/// Unwraps a completed sign-in. Panics if an action is required.
pub(crate) fn expect_signed_in(progress: SignInProgress) -> CompletedSignIn {
    match progress {
        SignInProgress::SignedIn(signed_in) => *signed_in,
        SignInProgress::ActionRequired(missing) => panic!("missing: {missing}"),
    }
}

/// Completes an attempt with a verified password. Panics if an action is required.
pub(crate) fn complete_to_session(
    fixture: &TestRealm,
    attempt: &SignInAttempt,
    old: Option<TokenHash>,
) -> Result<CompletedSignIn, PasswordSignInError> {
    complete_attempt(fixture, attempt, old).map(expect_signed_in)
}

/// Completes an attempt with a verified password.
pub(crate) fn complete_attempt(
    fixture: &TestRealm,
    attempt: &SignInAttempt,
    old: Option<TokenHash>,
) -> Result<SignInProgress, PasswordSignInError> {
    complete_with_proof(fixture, attempt, &PasswordProof { verified: true, rehash: None }, old)
}

/// Completes an attempt with a wrong password. Panics if an action is required.
pub(crate) fn complete_with_wrong_password(
    fixture: &TestRealm,
    attempt: &SignInAttempt,
) -> Result<CompletedSignIn, PasswordSignInError> {
    complete_with_proof(fixture, attempt, &PasswordProof { verified: false, rehash: None }, None).map(expect_signed_in)
}

/// Completes an attempt. The session or pending sign-in uses the hash of the current revision as its token.
fn complete_with_proof(
    fixture: &TestRealm,
    attempt: &SignInAttempt,
    proof: &PasswordProof,
    old: Option<TokenHash>,
) -> Result<SignInProgress, PasswordSignInError> {
    let realm = fixture.realm();
    let random = fixture.store.with_view(|view| Ok(view.revision().0.to_be_bytes())).unwrap();
    let seed = SessionParams {
        hash: TokenHash::digest(&random),
        amr: vec![Amr::Password],
        ip: None,
        user_agent: "Browser/1".into(),
    };
    let device = [random, random].concat().try_into().unwrap();
    let new = NewSession {
        params: seed,
        previous_session: old,
        new_device_id: device,
        client: None,
        return_to: "there".into(),
    };
    fixture.transact(|tx| complete(tx, &realm, attempt, proof, &new, &caller_from(HOME_IP)))
}

/// Signs Anna in and returns her device cookie.
pub(crate) fn sign_in(fixture: &TestRealm, address: &str, device: Option<&str>) -> Result<String, ThrottledError> {
    let attempt = begin_attempt(fixture, "anna", address, device)?;
    Ok(complete_to_session(fixture, &attempt, None).unwrap().device.as_str().to_owned())
}
