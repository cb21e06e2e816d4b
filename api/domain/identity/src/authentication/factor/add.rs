//! Adds second factors. Callers must have authorized the request.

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

/// Maximum number of passkeys per user.
pub const MAX_PASSKEYS: usize = 10;
/// Maximum length of a passkey's label, in characters.
pub const MAX_LABEL: usize = 64;

/// An error from adding a second factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAdded {
    /// No secret is awaiting its first code: none was shown, or it has expired.
    #[error("no authenticator secret is awaiting its first code")]
    NoSeed,
    /// The code does not match the secret that was shown.
    #[error("the code is wrong")]
    WrongCode,
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    Passkey(#[from] PasskeyFault),
    /// The passkey is already registered.
    #[error("the passkey is already registered")]
    Known,
    /// The user already has [`MAX_PASSKEYS`] passkeys.
    #[error("a user can have at most {MAX_PASSKEYS} passkeys")]
    TooMany,
    /// The passkey's label is too long or contains control characters.
    #[error("the name of a passkey must be plain text of at most {MAX_LABEL} characters")]
    Label,
}

/// A passkey that a browser has just created.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewPasskey {
    /// The browser's registration response.
    pub attestation: Attestation,
    /// The user's label for the passkey; may be empty.
    pub label: String,
    /// Whether the passkey may sign the user in without a password.
    pub signs_in_alone: bool,
}

/// Options that apply when a user adds their first factor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WithFirst<'a> {
    /// The recovery codes that the user receives.
    pub(crate) codes: Option<&'a RecoveryCodes>,
    /// The session to keep. All other sessions are terminated, because they were authenticated only by the password.
    pub(crate) session: Option<&'a TokenHash>,
}

/// Adds the authenticator app whose secret is pending under `at`, if `code` matches it. Replaces the user's previous
/// app in the same transaction. Returns whether this is the user's first factor. Nothing is written on error.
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

/// Adds a passkey that was created for a challenge of the browser with this token. Returns whether this is the user's
/// first factor. Nothing is written on error.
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
