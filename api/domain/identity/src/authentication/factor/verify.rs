//! Verifies second factors, and consumes single-use codes and challenges.

use std::time::Duration;

use raft_store_core::{AbortError, Read, SealedValue, StoredRecord, Tx};
use serde_json::json;
use subtle::ConstantTimeEq as _;
use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use super::record::{SecondFactors, UserFactors, get, put};
use super::relying_party::RelyingParty;
use super::totp::{DIGITS, TotpSecret};
use super::webauthn::{Assertion, PasskeyError};
use super::{challenge, recovery};
use crate::access::WriteAccess;
use crate::authentication::session::Amr;
use crate::authentication::signin::{AttemptTarget, CounterKind, ThrottleCounter, ThrottledError};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;

/// The number of consecutive wrong codes after which an app's codes are rejected until a passkey or a recovery code is
/// used (NIST SP 800-63B-4 §3.2.2). With delays alone, a year of guessing would succeed with a probability of one in
/// ten.
pub const MAX_FAILURES: u32 = 100;
/// Maximum number of characters of an entered code that are considered.
const MAX_CODE_CHARS: usize = 64;

/// The reason why a factor is rejected. It is safe to reveal: the recipient has already passed another check, or holds
/// the passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VerifyFactorError {
    /// There were too many wrong codes, so this one was not checked.
    #[error(transparent)]
    Throttled(#[from] ThrottledError),
    /// The input does not have the form of a code, and was not counted as an attempt.
    #[error("the code is malformed")]
    MalformedCode,
    /// The code matches none of the user's codes.
    #[error("the code is wrong")]
    WrongCode,
    /// This code of the app, or a later one, was already accepted.
    #[error("the code was already used")]
    CodeAlreadyUsed,
    /// There were [`MAX_FAILURES`] consecutive wrong codes.
    #[error("the app is blocked after too many wrong codes")]
    AppBlocked,
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    InvalidPasskey(#[from] PasskeyError),
}

/// Normalises an entered code: removes spaces and hyphens, and converts capitals and full-width digits.
pub(super) fn normalise_code(input: &str) -> String {
    input.nfkc().filter(|c| c.is_alphanumeric()).take(MAX_CODE_CHARS).flat_map(char::to_lowercase).collect()
}

/// Verifies a code of the user's authenticator app, or one of their recovery codes. A wrong code is counted, so the
/// caller must commit any writes even after an error.
pub(crate) fn verify_code(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    input: &str,
    write_access: &WriteAccess<'_>,
) -> Result<Result<(), VerifyFactorError>, AbortError> {
    let code = normalise_code(input);
    let now = tx.now().0;
    let is_totp = code.len() == DIGITS && code.bytes().all(|byte| byte.is_ascii_digit());
    if !is_totp && code.len() != recovery::LENGTH {
        return Ok(Err(VerifyFactorError::MalformedCode));
    }
    // Codes are counted separately from passwords: a correct password must not allow more guesses.
    let mut counter =
        ThrottleCounter::load(tx, realm, CounterKind::FactorCodes, Some(&AttemptTarget::User(user)), &[])?;
    if counter.row.blocked_until_ms > now {
        return Ok(Err(
            ThrottledError { retry_after: Duration::from_millis(counter.row.blocked_until_ms - now) }.into()
        ));
    }
    let mut factors = get(tx, realm, user)?;
    let verdict = if is_totp {
        verify_totp_code(tx, realm, user, &mut factors, &code)?
    } else {
        verify_recovery_code(tx, realm, user, &mut factors, &code, write_access)?
    };
    match verdict {
        Ok(()) => {
            counter.clear(tx)?;
            save_after_success(tx, realm, user, factors)?;
        }
        Err(VerifyFactorError::WrongCode) => {
            if counter.kind.count_attempt(&mut counter.row, now) {
                write_access.record_event(
                    tx,
                    "sign_in.delayed",
                    &user.to_string(),
                    json!({ "counts": counter.kind.name() }),
                )?;
            }
            counter.save(tx)?;
            put(tx, realm, user, factors)?;
        }
        Err(_) => {}
    }
    Ok(verdict)
}

fn verify_totp_code(
    tx: &Tx<'_>,
    realm: &RealmId,
    user: UserId,
    factors: &mut UserFactors,
    code: &str,
) -> Result<Result<(), VerifyFactorError>, AbortError> {
    let Some(app) = &mut factors.app else { return Ok(Err(VerifyFactorError::WrongCode)) };
    if app.failures >= MAX_FAILURES {
        return Ok(Err(VerifyFactorError::AppBlocked));
    }
    let seed = tx.unseal::<SecondFactors>(&(realm.clone(), user), &SealedValue(app.sealed_secret.clone()))?;
    Ok(match TotpSecret(Zeroizing::new(seed.to_vec())).find_step(code, tx.now()) {
        Some(step) if step > app.last_step => {
            app.last_step = step;
            app.used_ms = tx.now().0;
            Ok(())
        }
        Some(_) => Err(VerifyFactorError::CodeAlreadyUsed),
        None => {
            app.failures += 1;
            Err(VerifyFactorError::WrongCode)
        }
    })
}

fn verify_recovery_code(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    factors: &mut UserFactors,
    code: &str,
    write_access: &WriteAccess<'_>,
) -> Result<Result<(), VerifyFactorError>, AbortError> {
    let hash = recovery::hash_code(tx, realm, user, code)?;
    let before = factors.recovery_codes.len();
    factors.recovery_codes.retain(|stored_hash| !bool::from(stored_hash.ct_eq(&hash)));
    let remaining = factors.recovery_codes.len();
    if remaining == before {
        return Ok(Err(VerifyFactorError::WrongCode));
    }
    write_access.record_event(tx, "user.use_recovery_code", &user.to_string(), json!({ "codes_left": remaining }))?;
    Ok(Ok(()))
}

/// The role of a passkey in a sign-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PasskeyUse {
    /// No other credential was verified.
    Passwordless,
    /// Another credential was verified first.
    SecondFactor,
}

/// Verifies the response of one of the user's passkeys to a challenge of the browser with this token, and returns the
/// authentication methods that it proves. Nothing is written on error.
pub(crate) fn verify_passkey(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: UserId,
    browser: &TokenHash,
    assertion: &Assertion,
    usage: PasskeyUse,
    write_access: &WriteAccess<'_>,
) -> Result<Result<Vec<Amr>, PasskeyError>, AbortError> {
    let mut factors = get(tx, &realm.key, user)?;
    let is_own_passkey = assertion.user_handle.is_empty() || assertion.user_id() == Some(user);
    let passkey = factors.passkeys.iter_mut().find(|registered| is_own_passkey && registered.id == assertion.id);
    let (Some(passkey), Some(party)) = (passkey, RelyingParty::from_realm(&realm.row)) else {
        return Ok(Err(PasskeyError::UnknownCredential));
    };
    let authenticator_response = match assertion.verify(&party, passkey) {
        Ok(authenticator_response) => authenticator_response,
        Err(error) => return Ok(Err(error)),
    };
    if usage == PasskeyUse::Passwordless && !(authenticator_response.user_verified && passkey.signs_in_alone) {
        return Ok(Err(PasskeyError::PasswordlessNotAllowed));
    }
    if !challenge::consume(tx, &realm.key, browser, &authenticator_response.challenge)? {
        return Ok(Err(PasskeyError::InvalidChallenge));
    }
    // Both changes happen with synchronised passkeys, so neither causes a rejection. A counter that does not increase
    // may also indicate a cloned passkey.
    let changes = [
        ("counter", passkey.counter != 0 && authenticator_response.counter <= passkey.counter),
        ("backup", passkey.backup_eligible != authenticator_response.backup_eligible),
    ];
    for (kind, _) in changes.into_iter().filter(|(_, changed)| *changed) {
        write_access.record_event(tx, "user.passkey_changed", &user.to_string(), json!({ "kind": kind }))?;
    }
    passkey.counter = authenticator_response.counter;
    passkey.backup_eligible = authenticator_response.backup_eligible;
    passkey.used_ms = tx.now().0;
    save_after_success(tx, &realm.key, user, factors)?;
    Ok(Ok(if authenticator_response.user_verified { vec![Amr::Passkey, Amr::MultiFactor] } else { vec![Amr::Passkey] }))
}

/// Returns the user whose passkey signed an assertion. The challenge is not checked, so this does not authenticate the
/// user.
pub(crate) fn find_signer(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    assertion: &Assertion,
) -> Result<Option<UserId>, AbortError> {
    let (Some(user), Some(party)) = (assertion.user_id(), RelyingParty::from_realm(&realm.row)) else {
        return Ok(None);
    };
    let passkeys = get(read, &realm.key, user)?.passkeys;
    Ok(passkeys
        .iter()
        .any(|passkey| passkey.id == assertion.id && assertion.verify(&party, passkey).is_ok())
        .then_some(user))
}

/// Resets the failure count and writes the factors of a user who has just used one of them successfully.
fn save_after_success(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    mut factors: UserFactors,
) -> Result<(), AbortError> {
    if let Some(app) = &mut factors.app {
        app.failures = 0;
    }
    put(tx, realm, user, factors)
}
