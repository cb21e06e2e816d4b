//! Adds second factors. Callers must have authorized the request.

use raft_store_core::{AbortError, Read as _, SealedValue, StoredRecord, Table, Tx};
use serde_json::json;

use super::challenge;
use super::credential_index::is_registered;
use super::pending_totp::{PendingAuthenticatorApps, load_pending_secret};
use super::record::{AuthenticatorApp, Passkey, SecondFactors, UserFactors, get, put};
use super::recovery::RecoveryCodes;
use super::relying_party::RelyingParty;
use super::verify::normalise_code;
use super::webauthn::{Attestation, PasskeyError};
use crate::access::WriteAccess;
use crate::authentication::session;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::text;

/// Maximum number of passkeys per user.
pub const MAX_PASSKEYS: usize = 10;
/// Maximum length of a passkey's label, in characters.
pub const MAX_LABEL: usize = 64;

/// An error from adding a second factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddFactorError {
    /// No secret is awaiting its first code: none was shown, or it has expired.
    #[error("no authenticator secret is awaiting its first code")]
    NoPendingSecret,
    /// The code does not match the secret that was shown.
    #[error("the code is wrong")]
    WrongCode,
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    InvalidPasskey(#[from] PasskeyError),
    /// The passkey is already registered.
    #[error("the passkey is already registered")]
    AlreadyRegistered,
    /// The user already has [`MAX_PASSKEYS`] passkeys.
    #[error("a user can have at most {MAX_PASSKEYS} passkeys")]
    TooManyPasskeys,
    /// The passkey's label is too long or contains control characters.
    #[error("the name of a passkey must be plain text of at most {MAX_LABEL} characters")]
    InvalidLabel,
}

/// A passkey that a browser has just created.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewPasskey {
    /// The browser's registration response.
    pub attestation: Attestation,
    /// The user's label for the passkey; may be empty.
    pub label: String,
    /// Whether the passkey may sign the user in without a password.
    pub passwordless: bool,
}

/// Options that apply when a user adds their first factor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FirstFactorOptions<'a> {
    /// The recovery codes that the user receives.
    pub(crate) recovery_codes: Option<&'a RecoveryCodes>,
    /// The session to keep. All other sessions are terminated, because they were authenticated only by the password.
    pub(crate) keep_session: Option<&'a TokenHash>,
}

/// Adds the authenticator app whose secret is pending under `key`, if `code` matches it. Replaces the user's previous
/// app in the same transaction. Returns whether this is the user's first factor. Nothing is written on error.
pub(crate) fn add_app(
    tx: &mut Tx<'_>,
    key: &<PendingAuthenticatorApps as Table>::Key,
    code: &str,
    options: FirstFactorOptions<'_>,
    write_access: &WriteAccess<'_>,
) -> Result<Result<bool, AddFactorError>, AbortError> {
    let realm = &key.0;
    let user = key.1;
    let now = tx.now();
    let Some(seed) = load_pending_secret(tx, key)? else { return Ok(Err(AddFactorError::NoPendingSecret)) };
    let Some(last_step) = seed.find_step(&normalise_code(code), now) else { return Ok(Err(AddFactorError::WrongCode)) };
    tx.delete::<PendingAuthenticatorApps>(key)?;
    let SealedValue(seed) = tx.seal::<SecondFactors>(&(realm.clone(), user), &seed.0)?;
    let app = AuthenticatorApp { sealed_secret: seed, created_ms: now.0, used_ms: now.0, last_step, failures: 0 };
    store_factor(tx, realm, user, "app", |factors: &mut UserFactors| factors.app = Some(app), options, write_access)
        .map(Ok)
}

/// Adds a passkey that was created for a challenge of the browser with this token. Returns whether this is the user's
/// first factor. Nothing is written on error.
pub(crate) fn add_passkey(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: UserId,
    browser: &TokenHash,
    new: &NewPasskey,
    options: FirstFactorOptions<'_>,
    write_access: &WriteAccess<'_>,
) -> Result<Result<bool, AddFactorError>, AbortError> {
    let party = RelyingParty::from_realm(&realm.row).ok_or(PasskeyError::WrongOrigin);
    let (authenticator_response, passkey) = match party.and_then(|party| new.attestation.verify(&party)) {
        Ok(checked) => checked,
        Err(error) => return Ok(Err(error.into())),
    };
    let existing = get(tx, &realm.key, user)?.passkeys;
    if text::validate(&new.label, 0, MAX_LABEL).is_err() {
        return Ok(Err(AddFactorError::InvalidLabel));
    }
    if existing.iter().any(|registered| registered.id == passkey.id) || is_registered(tx, &realm.key, &passkey.id)? {
        return Ok(Err(AddFactorError::AlreadyRegistered));
    }
    if existing.len() >= MAX_PASSKEYS {
        return Ok(Err(AddFactorError::TooManyPasskeys));
    }
    if !challenge::consume(tx, &realm.key, browser, &authenticator_response.challenge)? {
        return Ok(Err(PasskeyError::InvalidChallenge.into()));
    }
    let label = new.label.clone();
    let passwordless = new.passwordless;
    let passkey = Passkey { label, signs_in_alone: passwordless, created_ms: tx.now().0, ..passkey };
    store_factor(
        tx,
        &realm.key,
        user,
        "passkey",
        |factors: &mut UserFactors| factors.passkeys.push(passkey),
        options,
        write_access,
    )
    .map(Ok)
}

fn store_factor(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    kind: &str,
    add: impl FnOnce(&mut UserFactors),
    options: FirstFactorOptions<'_>,
    write_access: &WriteAccess<'_>,
) -> Result<bool, AbortError> {
    let mut factors = get(tx, realm, user)?;
    let is_first = factors.is_empty();
    if is_first {
        if let Some(codes) = options.recovery_codes {
            factors.recovery_codes = codes.hashes(tx, realm, user)?;
        }
        session::terminate_others(tx, realm, user, options.keep_session)?;
    }
    add(&mut factors);
    put(tx, realm, user, factors)?;
    write_access.record_event(tx, "user.add_factor", &user.to_string(), json!({ "kind": kind }))?;
    Ok(is_first)
}
