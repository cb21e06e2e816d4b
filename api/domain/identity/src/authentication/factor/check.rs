//! Checks a factor that somebody shows, and uses up what may count only once.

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

/// Wrong codes in a row after which those of an app are refused, until a passkey or a recovery code is used (NIST SP 800-63B-4
/// §3.2.2). With delays alone, a year of guessing would have one chance in ten.
pub const MAX_FAILURES: u32 = 100;
/// Characters of a typed code that are looked at.
const MAX_TYPED: usize = 64;

/// Why a factor is not accepted. Whoever is told has proved something else before, or holds the passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotProved {
    /// There were too many wrong codes: this one was not looked at.
    #[error(transparent)]
    Throttled(#[from] Throttled),
    /// It has the form of no code, and was not counted.
    #[error("this is no code")]
    NoCode,
    /// It is none of the person's codes.
    #[error("the code is wrong")]
    WrongCode,
    /// The app's code, or a later one, was accepted before.
    #[error("the code was used before")]
    UsedCode,
    /// There were [`MAX_FAILURES`] wrong codes in a row.
    #[error("the app is blocked after too many wrong codes")]
    Blocked,
    /// The browser's answer.
    #[error(transparent)]
    Passkey(#[from] PasskeyFault),
}

/// A code without what people and keyboards add: blanks, hyphens, capitals, wide digits.
pub(super) fn plain(typed: &str) -> String {
    typed.nfkc().filter(|c| c.is_alphanumeric()).take(MAX_TYPED).flat_map(char::to_lowercase).collect()
}

/// Accepts a code of the person's app, or one of their recovery codes. A wrong one is counted: the caller has to commit what was
/// written, also after a refusal.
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
    // Counted apart from passwords: a right password must not give more guesses.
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

/// Accepts the answer of one of the person's passkeys to a challenge of the browser with this token, and says what it proves.
/// `alone`: nothing else was proved. After a refusal nothing was written.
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
    // Both happen to passkeys that are synchronised, so neither refuses anybody. A counter that falls back may be a copy's, too.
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

/// The user whose passkey signed an assertion. The challenge is not checked, so this is no authentication.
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

/// Writes the factors of somebody who has shown one of them.
fn accepted(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, mut factors: Factors) -> Result<(), Abort> {
    if let Some(app) = &mut factors.app {
        app.failures = 0;
    }
    put(tx, realm, user, factors)
}
