//! Adding a factor. The callers have seen to it that whoever asks may.

use raft_store_core::{Abort, Read as _, Sealed, Stored, Table, Tx};
use serde_json::json;

use super::challenge;
use super::check::plain;
use super::credential_index::is_registered;
use super::new_app::{NewApps, new_seed};
use super::record::{App, Factors, Passkey, SecondFactors, get, put};
use super::recovery::RecoveryCodes;
use super::relying_party::RelyingParty;
use super::webauthn::{Attestation, PasskeyFault};
use crate::access::Allowed;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::{session, text};

/// Passkeys that one person may have.
pub const MAX_PASSKEYS: usize = 10;
/// Characters of what a passkey is called.
pub const MAX_LABEL: usize = 64;

/// Why a factor was not added.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAdded {
    /// No seed waits for a code: none was shown, or too long ago.
    #[error("no secret waits for its first code")]
    NoSeed,
    /// It is not the code of the seed that was shown.
    #[error("the code is wrong")]
    WrongCode,
    /// The browser's answer.
    #[error(transparent)]
    Passkey(#[from] PasskeyFault),
    /// The person has this passkey already.
    #[error("the passkey was added before")]
    Known,
    /// They have [`MAX_PASSKEYS`].
    #[error("a person has at most {MAX_PASSKEYS} passkeys")]
    TooMany,
    /// Its name is too long, or holds control characters.
    #[error("the name of a passkey is plain text of at most {MAX_LABEL} characters")]
    Label,
}

/// A passkey that a browser has just made.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewPasskey {
    /// The browser's answer.
    pub attestation: Attestation,
    /// What the person calls it; may be empty.
    pub label: String,
    /// Whether it is to sign them in without a password.
    pub signs_in_alone: bool,
}

/// What goes with a person's first factor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WithFirst<'a> {
    /// The recovery codes that they get.
    pub(crate) codes: Option<&'a RecoveryCodes>,
    /// The session that stays. All others end: they rest on the password alone.
    pub(crate) session: Option<&'a TokenHash>,
}

/// Adds the app whose seed waits at `at`, if this is its code. It replaces the app that the person had, in the same transaction.
/// Returns whether it is their first factor. After a refusal nothing was written.
pub(crate) fn add_app(
    tx: &mut Tx<'_>,
    at: &<NewApps as Table>::Key,
    code: &str,
    first: WithFirst<'_>,
    allowed: &Allowed<'_>,
) -> Result<Result<bool, NotAdded>, Abort> {
    let (realm, user, now) = (&at.0, at.1, tx.now());
    let Some(seed) = new_seed(tx, at)? else { return Ok(Err(NotAdded::NoSeed)) };
    let Some(last_step) = seed.step_of(&plain(code), now) else { return Ok(Err(NotAdded::WrongCode)) };
    tx.delete::<NewApps>(at)?;
    let Sealed(seed) = tx.seal::<SecondFactors>(&(realm.clone(), user), &seed.0)?;
    let app = App { seed, created_ms: now.0, used_ms: now.0, last_step, failures: 0 };
    store(tx, (realm, user), ("app", |all: &mut Factors| all.app = Some(app)), first, allowed).map(Ok)
}

/// Adds a passkey that was made for a challenge of the browser with this token. Returns whether it is the person's first factor.
/// After a refusal nothing was written.
pub(crate) fn add_passkey(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (user, browser): (UserId, &TokenHash),
    new: &NewPasskey,
    first: WithFirst<'_>,
    allowed: &Allowed<'_>,
) -> Result<Result<bool, NotAdded>, Abort> {
    let party = RelyingParty::of(&realm.row).ok_or(PasskeyFault::OtherSite);
    let (answered, passkey) = match party.and_then(|party| new.attestation.check(&party)) {
        Ok(checked) => checked,
        Err(fault) => return Ok(Err(fault.into())),
    };
    let known = get(tx, &realm.key, user)?.passkeys;
    if text::check(&new.label, 0, MAX_LABEL).is_err() {
        return Ok(Err(NotAdded::Label));
    }
    if known.iter().any(|one| one.id == passkey.id) || is_registered(tx, &realm.key, &passkey.id)? {
        return Ok(Err(NotAdded::Known));
    }
    if known.len() >= MAX_PASSKEYS {
        return Ok(Err(NotAdded::TooMany));
    }
    if !challenge::take(tx, &realm.key, browser, &answered.challenge)? {
        return Ok(Err(PasskeyFault::Challenge.into()));
    }
    let (label, signs_in_alone) = (new.label.clone(), new.signs_in_alone);
    let passkey = Passkey { label, signs_in_alone, created_ms: tx.now().0, ..passkey };
    store(tx, (&realm.key, user), ("passkey", |all: &mut Factors| all.passkeys.push(passkey)), first, allowed).map(Ok)
}

fn store(
    tx: &mut Tx<'_>,
    (realm, user): (&RealmId, UserId),
    (kind, add): (&str, impl FnOnce(&mut Factors)),
    first: WithFirst<'_>,
    allowed: &Allowed<'_>,
) -> Result<bool, Abort> {
    let mut factors = get(tx, realm, user)?;
    let is_first = factors.is_empty();
    if is_first {
        if let Some(codes) = first.codes {
            factors.recovery_codes = codes.hashes(tx, realm, user)?;
        }
        session::end_others(tx, realm, user, first.session)?;
    }
    add(&mut factors);
    put(tx, realm, user, factors)?;
    allowed.record(tx, "user.add_factor", &user.to_string(), json!({ "kind": kind }))?;
    Ok(is_first)
}
