//! Self-service management of second factors by a signed-in user. In a browser, users add a factor through
//! [`step_up`](crate::authentication::required_action::step_up()).
//! The functions for authenticator apps here serve INDIGO IAM's API.

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::add::{AddFactorError, FirstFactorOptions, add_app};
use super::pending_totp::store_pending_secret;
use super::record::{UserFactors, get, is_available, put};
use super::recovery::RecoveryCodes;
use super::requirement::{first_factor_needs_email, is_required};
use super::totp::TotpSecret;
use super::verify::{VerifyFactorError, verify_code};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::authentication::password::Passwords;
use crate::authentication::session::{self, LiveSession};
use crate::authentication::sign_in_rule;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::user::{self, Users};
use crate::{RecordKey as _, TxResult, fail};

/// A selector for one of a user's factors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FactorSelector {
    /// The user's authenticator app.
    App,
    /// The passkey with this credential ID.
    Passkey(Vec<u8>),
}

/// An error from changing one's own factors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangeFactorError {
    /// The upgrade is not finalised, and nodes of the previous release would not ask for the factor.
    #[error("second factors can be added once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
    /// The change requires a recent sign-in with every factor that the user needs.
    #[error("sign in again first")]
    ReauthenticationRequired,
    /// This factor cannot be added through the API: the user already has a factor, or their first factor requires an
    /// emailed link.
    #[error("add this factor on the account page")]
    BrowserRequired,
    /// The user already has an authenticator app.
    #[error("an authenticator app is already set up")]
    AppAlreadyExists,
    /// The user has no such factor.
    #[error("there is no such factor")]
    FactorNotFound,
    /// This is the user's last factor, and the realm requires one.
    #[error("a second factor is required: add another one first")]
    LastRequiredFactor,
    /// This passkey is the user's only way to sign in.
    #[error("the account would be left without a way to sign in")]
    LastSignInMethod,
    /// The new app could not be added with its first code.
    #[error(transparent)]
    AddFailed(#[from] AddFactorError),
    /// The code that should confirm the change was rejected.
    #[error(transparent)]
    VerificationFailed(#[from] VerifyFactorError),
}

/// The caller, acting on their own account.
struct FactorOwner<'a> {
    access: WriteAccess<'a>,
    user: StoredRecord<Users>,
    factors: UserFactors,
    /// The caller's session; `None` if they present a token.
    session: Option<LiveSession>,
    has_recent_login: bool,
}

impl<'a> FactorOwner<'a> {
    fn load(read: &dyn Read, realm: &'a StoredRecord<Realms>, caller: &'a Caller) -> Result<Self, AbortError> {
        let id = caller
            .user_id()
            .ok_or_else(|| AbortError::denied(PermissionDenial::MissingPermission("a user's session or token")))?;
        let write_access = access::authorize(read, &realm.key, caller, Permission::ManageSessions(id))?;
        let user =
            user::get(read, &realm.key, id)?.ok_or_else(|| AbortError::denied(PermissionDenial::CredentialInvalid))?;
        let session = caller.session_hash().map(|hash| session::validate(read, &realm.key, hash)).transpose()?;
        Ok(Self {
            access: write_access,
            user,
            factors: get(read, &realm.key, id)?,
            session: session.and_then(Result::ok),
            has_recent_login: access::has_recent_login(read, &realm.key, caller)?,
        })
    }

    /// Returns whether the user recently signed in with a second factor in this browser.
    fn has_recent_mfa(&self) -> bool {
        self.has_recent_login && self.session.as_ref().is_some_and(LiveSession::has_second_factor)
    }

    /// Returns the reason why the user may not add an app through the API, if any. The API adds only a first factor,
    /// because nothing shows that the caller holds an existing one.
    fn check_can_add_app(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<Option<ChangeFactorError>, AbortError> {
        let subject = UserAuthentication::with_password(self.user.key.1, false);
        let needs_email = first_factor_needs_email(&realm.row, &self.user)
            && (is_required(read, &realm.row, &self.user)?
                || sign_in_rule::requires_second_factor(read, realm, subject)?);
        let reasons = [
            (!is_available(read), ChangeFactorError::UpgradeNotFinalised),
            (self.factors.app.is_some(), ChangeFactorError::AppAlreadyExists),
            (!self.factors.is_empty() || needs_email, ChangeFactorError::BrowserRequired),
            (!self.has_recent_login, ChangeFactorError::ReauthenticationRequired),
        ];
        Ok(reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason)))
    }

    /// Returns the hash under which the caller's pending secret is stored. All of a user's tokens share one slot, in
    /// which each new secret replaces the last.
    fn pending_secret_key(&self) -> TokenHash {
        self.session.as_ref().map_or_else(|| TokenHash::digest(&self.user.key.1.0), |session| *session.hash())
    }

    /// Returns whether the user has no way to begin a sign-in other than a passkey.
    fn depends_on_passkeys(&self, read: &dyn Read) -> Result<bool, AbortError> {
        let row = &self.user.row;
        Ok(row.managed.is_none()
            && row.linked.is_empty()
            && row.certificates.is_empty()
            && read.get::<Passwords>(&self.user.key)?.is_none())
    }

    /// Returns the user's factors without the selected one, and that factor's kind for the audit log.
    fn factors_without(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        selector: &FactorSelector,
    ) -> Result<Result<(UserFactors, &'static str), ChangeFactorError>, AbortError> {
        let mut remaining = self.factors.clone();
        let kind = match selector {
            FactorSelector::App => {
                remaining.app = None;
                "app"
            }
            FactorSelector::Passkey(id) => {
                remaining.passkeys.retain(|passkey| passkey.id != *id);
                "passkey"
            }
        };
        Ok(if remaining == self.factors {
            Err(ChangeFactorError::FactorNotFound)
        } else if remaining.is_empty() && is_required(read, &realm.row, &self.user)? {
            Err(ChangeFactorError::LastRequiredFactor)
        } else if self.factors.has_passwordless_passkey(&realm.row)
            && !remaining.has_passwordless_passkey(&realm.row)
            && self.depends_on_passkeys(read)?
        {
            Err(ChangeFactorError::LastSignInMethod)
        } else {
            Ok((remaining, kind))
        })
    }

    fn save_remaining(&self, tx: &mut Tx<'_>, remaining: UserFactors, kind: &str) -> TxResult<(), ChangeFactorError> {
        let (realm, id) = &self.user.key;
        put(tx, realm, *id, remaining)?;
        self.access.record_event(tx, "user.remove_factor", &id.to_string(), json!({ "kind": kind }))?;
        Ok(TxDecision::Commit(Ok(())))
    }
}

/// Removes one of the caller's factors.
///
/// # Errors
/// Inner error: see [`ChangeFactorError`].
pub fn remove(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    selector: &FactorSelector,
    caller: &Caller,
) -> TxResult<(), ChangeFactorError> {
    let owner = FactorOwner::load(tx, realm, caller)?;
    match owner.factors_without(tx, realm, selector)? {
        Ok(_) if !owner.has_recent_mfa() => fail(ChangeFactorError::ReauthenticationRequired),
        Ok((remaining, kind)) => owner.save_remaining(tx, remaining, kind),
        Err(reason) => fail(reason),
    }
}

/// Replaces all of the caller's recovery codes with these.
///
/// # Errors
/// Inner error: see [`ChangeFactorError`].
pub fn renew_recovery_codes(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    codes: &RecoveryCodes,
    caller: &Caller,
) -> TxResult<(), ChangeFactorError> {
    let owner = FactorOwner::load(tx, realm, caller)?;
    if owner.factors.is_empty() {
        return fail(ChangeFactorError::FactorNotFound);
    }
    if !owner.has_recent_mfa() {
        return fail(ChangeFactorError::ReauthenticationRequired);
    }
    let id = owner.user.id();
    let recovery_codes = codes.hashes(tx, &realm.key, id)?;
    put(tx, &realm.key, id, UserFactors { recovery_codes, ..owner.factors })?;
    owner.access.record_event(tx, "user.add_factor", &id.to_string(), json!({ "kind": "recovery_codes" }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Stores a fresh secret for the caller's first factor until [`enable_app`] confirms it with a code. Returns the
/// caller's user name.
///
/// # Errors
/// Inner error: see [`ChangeFactorError`].
pub fn begin_app_setup(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    seed: &TotpSecret,
    caller: &Caller,
) -> TxResult<String, ChangeFactorError> {
    let owner = FactorOwner::load(tx, realm, caller)?;
    if let Some(reason) = owner.check_can_add_app(tx, realm)? {
        return fail(reason);
    }
    store_pending_secret(tx, (realm.key.clone(), owner.user.id(), owner.pending_secret_key()), seed)?;
    Ok(TxDecision::Commit(Ok(owner.user.row.user_name)))
}

/// Adds the app that [`begin_app_setup`] began to set up. It comes without recovery codes, because the API cannot
/// return them.
///
/// # Errors
/// Inner error: see [`ChangeFactorError`].
pub fn enable_app(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    code: &str,
    caller: &Caller,
) -> TxResult<(), ChangeFactorError> {
    let owner = FactorOwner::load(tx, realm, caller)?;
    if let Some(reason) = owner.check_can_add_app(tx, realm)? {
        return fail(reason);
    }
    let key = (realm.key.clone(), owner.user.id(), owner.pending_secret_key());
    match add_app(
        tx,
        &key,
        code,
        FirstFactorOptions { recovery_codes: None, keep_session: caller.session_hash() },
        &owner.access,
    )? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(reason) => fail(reason.into()),
    }
}

/// Removes the caller's app after verifying one of its codes or a recovery code.
///
/// # Errors
/// Inner error: see [`ChangeFactorError`]. A wrong code is counted.
pub fn disable_app(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    code: &str,
    caller: &Caller,
) -> TxResult<(), ChangeFactorError> {
    let owner = FactorOwner::load(tx, realm, caller)?;
    let (remaining, kind) = match owner.factors_without(tx, realm, &FactorSelector::App)? {
        Ok(remaining) => remaining,
        Err(reason) => return fail(reason),
    };
    let id = owner.user.id();
    match verify_code(tx, &realm.key, id, code, &owner.access)? {
        Ok(()) => {
            // The code may have been a recovery code, which is now consumed.
            let recovery_codes = get(tx, &realm.key, id)?.recovery_codes;
            owner.save_remaining(tx, UserFactors { recovery_codes, ..remaining }, kind)
        }
        Err(reason) if tx.has_written() => Ok(TxDecision::Commit(Err(reason.into()))),
        Err(reason) => fail(reason.into()),
    }
}
