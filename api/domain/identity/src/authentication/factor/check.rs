//! Verifies second factors, and consumes single-use codes and challenges.

use std::time::Duration;

use raft_store_core::{Abort, Read, Sealed, Stored, Tx};
use serde_json::json;
use subtle::ConstantTimeEq as _;
use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use super::record::{Factors, SecondFactors, get, put};
use super::relying_party::RelyingParty;
use super::totp::{DIGITS, Seed};
use super::webauthn::{Assertion, PasskeyFault};
use super::{challenge, recovery};
use crate::access::Allowed;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::Amr;
use crate::signin::{Account, Counter, Kind, Throttled};

/// The number of consecutive wrong codes after which an app's codes are rejected until a passkey or a recovery code is
/// used (NIST SP 800-63B-4 §3.2.2). With delays alone, a year of guessing would succeed with a probability of one in
/// ten.
pub const MAX_FAILURES: u32 = 100;
/// Maximum number of characters of an entered code that are considered.
const MAX_TYPED: usize = 64;

/// The reason why a factor is rejected. It is safe to reveal: the recipient has already passed another check, or holds
/// the passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotProved {
    /// There were too many wrong codes, so this one was not checked.
    #[error(transparent)]
    Throttled(#[from] Throttled),
    /// The input does not have the form of a code, and was not counted as an attempt.
    #[error("the code is malformed")]
    NoCode,
    /// The code matches none of the user's codes.
    #[error("the code is wrong")]
    WrongCode,
    /// This code of the app, or a later one, was already accepted.
    #[error("the code was already used")]
    UsedCode,
    /// There were [`MAX_FAILURES`] consecutive wrong codes.
    #[error("the app is blocked after too many wrong codes")]
    Blocked,
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    Passkey(#[from] PasskeyFault),
}

/// Normalises an entered code: removes spaces and hyphens, and converts capitals and full-width digits.
pub(super) fn plain(typed: &str) -> String {
    typed.nfkc().filter(|c| c.is_alphanumeric()).take(MAX_TYPED).flat_map(char::to_lowercase).collect()
}

/// Verifies a code of the user's authenticator app, or one of their recovery codes. A wrong code is counted, so the
/// caller must commit any writes even after an error.
pub(crate) fn check_code(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    typed: &str,
    allowed: &Allowed<'_>,
) -> Result<Result<(), NotProved>, Abort> {
    let (code, now) = (plain(typed), tx.now().0);
    let is_of_app = code.len() == DIGITS && code.bytes().all(|byte| byte.is_ascii_digit());
    if !is_of_app && code.len() != recovery::LENGTH {
        return Ok(Err(NotProved::NoCode));
    }
    // Codes are counted separately from passwords: a correct password must not allow more guesses.
    let mut counter = Counter::load(tx, realm, Kind::Codes, Some(&Account::Person(user)), &[])?;
    if counter.row.next_ms > now {
        return Ok(Err(Throttled { retry_after: Duration::from_millis(counter.row.next_ms - now) }.into()));
    }
    let mut factors = get(tx, realm, user)?;
    let verdict = if is_of_app {
        of_app(tx, (realm, user), &mut factors, &code)?
    } else {
        of_recovery(tx, (realm, user), &mut factors, &code, allowed)?
    };
    match verdict {
        Ok(()) => {
            counter.clear(tx)?;
            accepted(tx, realm, user, factors)?;
        }
        Err(NotProved::WrongCode) => {
            if counter.kind.count(&mut counter.row, now) {
                allowed.record(tx, "sign_in.delayed", &user.to_string(), json!({ "counts": counter.kind.name() }))?;
            }
            counter.save(tx)?;
            put(tx, realm, user, factors)?;
        }
        Err(_) => {}
    }
    Ok(verdict)
}

fn of_app(
    tx: &Tx<'_>,
    (realm, user): (&RealmId, UserId),
    factors: &mut Factors,
    code: &str,
) -> Result<Result<(), NotProved>, Abort> {
    let Some(app) = &mut factors.app else { return Ok(Err(NotProved::WrongCode)) };
    if app.failures >= MAX_FAILURES {
        return Ok(Err(NotProved::Blocked));
    }
    let seed = tx.open::<SecondFactors>(&(realm.clone(), user), &Sealed(app.seed.clone()))?;
    Ok(match Seed(Zeroizing::new(seed.to_vec())).step_of(code, tx.now()) {
        Some(step) if step > app.last_step => {
            (app.last_step, app.used_ms) = (step, tx.now().0);
            Ok(())
        }
        Some(_) => Err(NotProved::UsedCode),
        None => {
            app.failures += 1;
            Err(NotProved::WrongCode)
        }
    })
}

fn of_recovery(
    tx: &mut Tx<'_>,
    (realm, user): (&RealmId, UserId),
    factors: &mut Factors,
    code: &str,
    allowed: &Allowed<'_>,
) -> Result<Result<(), NotProved>, Abort> {
    let (hash, before) = (recovery::hash(tx, realm, user, code)?, factors.recovery_codes.len());
    factors.recovery_codes.retain(|known| !bool::from(known.ct_eq(&hash)));
    let left = factors.recovery_codes.len();
    if left == before {
        return Ok(Err(NotProved::WrongCode));
    }
    allowed.record(tx, "user.use_recovery_code", &user.to_string(), json!({ "codes_left": left }))?;
    Ok(Ok(()))
}

/// Verifies the response of one of the user's passkeys to a challenge of the browser with this token, and returns the
/// authentication methods that it proves. `alone` is `true` if no other credential was verified. Nothing is written on
/// error.
pub(crate) fn check_passkey(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (user, browser): (UserId, &TokenHash),
    (assertion, alone): (&Assertion, bool),
    allowed: &Allowed<'_>,
) -> Result<Result<Vec<Amr>, PasskeyFault>, Abort> {
    let mut factors = get(tx, &realm.key, user)?;
    let is_theirs = assertion.user.is_empty() || assertion.person() == Some(user);
    let passkey = factors.passkeys.iter_mut().find(|one| is_theirs && one.id == assertion.id);
    let (Some(passkey), Some(party)) = (passkey, RelyingParty::of(&realm.row)) else {
        return Ok(Err(PasskeyFault::Unknown));
    };
    let answered = match assertion.check(&party, passkey) {
        Ok(answered) => answered,
        Err(fault) => return Ok(Err(fault)),
    };
    if alone && !(answered.verified && passkey.signs_in_alone) {
        return Ok(Err(PasskeyFault::NotAlone));
    }
    if !challenge::take(tx, &realm.key, browser, &answered.challenge)? {
        return Ok(Err(PasskeyFault::Challenge));
    }
    // Both changes happen with synchronised passkeys, so neither causes a rejection. A counter that does not increase
    // may also indicate a cloned passkey.
    let changes = [
        ("counter", passkey.counter != 0 && answered.counter <= passkey.counter),
        ("backup", passkey.backup_eligible != answered.backup_eligible),
    ];
    for (kind, _) in changes.into_iter().filter(|(_, changed)| *changed) {
        allowed.record(tx, "user.passkey_changed", &user.to_string(), json!({ "kind": kind }))?;
    }
    (passkey.counter, passkey.backup_eligible) = (answered.counter, answered.backup_eligible);
    passkey.used_ms = tx.now().0;
    accepted(tx, &realm.key, user, factors)?;
    Ok(Ok(if answered.verified { vec![Amr::Passkey, Amr::UserVerified] } else { vec![Amr::Passkey] }))
}

/// Returns the user whose passkey signed an assertion. The challenge is not checked, so this does not authenticate the
/// user.
pub(crate) fn signer_of(
    read: &impl Read,
    realm: &Stored<Realms>,
    assertion: &Assertion,
) -> Result<Option<UserId>, Abort> {
    let (Some(user), Some(party)) = (assertion.person(), RelyingParty::of(&realm.row)) else { return Ok(None) };
    let passkeys = get(read, &realm.key, user)?.passkeys;
    Ok(passkeys
        .iter()
        .any(|passkey| passkey.id == assertion.id && assertion.check(&party, passkey).is_ok())
        .then_some(user))
}

/// Resets the failure count and writes the factors of a user who has just used one of them successfully.
fn accepted(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, mut factors: Factors) -> Result<(), Abort> {
    if let Some(app) = &mut factors.app {
        app.failures = 0;
    }
    put(tx, realm, user, factors)
}
