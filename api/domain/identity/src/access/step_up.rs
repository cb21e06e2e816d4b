//! Permissions that depend on how, and how recently, the caller authenticated.

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, Timestamp};

use super::caller::{Caller, CallerCredential};
use super::context::{AccessContext, AuthStrength};
use super::privileges::is_privileged_user;
use super::role::CLI_SCOPE;
use crate::RecordKey as _;
use crate::authentication::factor;
use crate::authentication::session::{self, LiveSession, RECENT_SIGN_IN_MS};
use crate::ids::{RealmId, UserId};
use crate::mutant::Mutant;
use crate::realms::realm;
use crate::tokens::scope::ScopeList;
use crate::tokens::scope::system::ScopePrivilege;
use crate::users::user::Users;

/// The missing permission that a denial reports if the user signed in too long ago.
pub const RECENT_SIGN_IN: &str = "a recent sign-in";

fn is_under_mfa_rule(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    realm::get(read, user.realm_id())?.map_or(Ok(false), |realm| factor::is_required(read, &realm.row, user))
}

impl AccessContext {
    /// Whether the caller is limited to their own data, because an MFA rule covers them and they used a single factor.
    pub(super) fn lacks_required_factor(&self, read: &dyn Read) -> Result<bool, AbortError> {
        if Mutant::RoleWithoutStepUp.is_active() {
            return Ok(false);
        }
        match self {
            Self::Session(user, AuthStrength::SingleFactor)
            | Self::UserToken { user, strength: AuthStrength::SingleFactor, .. } => is_under_mfa_rule(read, user),
            _ => Ok(false),
        }
    }
}

/// Whether the user has privileges that this session cannot use before they present a second factor.
///
/// # Errors
/// When storage fails.
pub fn needs_step_up(read: &dyn Read, session: &LiveSession) -> Result<bool, AbortError> {
    Ok(!session.has_second_factor() && privileges_need_factor(read, session.user())?)
}

/// Whether the user has privileges, and an MFA rule covers them.
pub(crate) fn privileges_need_factor(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    Ok(is_under_mfa_rule(read, user)? && is_privileged_user(read, user)?)
}

/// Whether the user behind the caller's session or token authenticated within [`RECENT_SIGN_IN_MS`].
///
/// # Errors
/// When storage fails.
pub fn has_recent_login(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    let is_recent = |auth_time_ms| read.now().0.saturating_sub(auth_time_ms) <= RECENT_SIGN_IN_MS;
    Ok(match &caller.credential {
        CallerCredential::Session(_, hash) => {
            session::validate(read, realm, hash)?.is_ok_and(|session| is_recent(session.self_service_auth_time_ms()))
        }
        CallerCredential::Token(_, token) => token.authentication().0.is_some_and(is_recent),
        CallerCredential::Operator
        | CallerCredential::UserView(..)
        | CallerCredential::ScimKey(..)
        | CallerCredential::Inviter(_)
        | CallerCredential::None => false,
    })
}

/// Checks that the caller has used a second factor if an MFA rule covers them.
pub(crate) fn require_strength(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<(), AbortError> {
    if AccessContext::resolve(read, realm, caller)?.lacks_required_factor(read)? {
        Err(AbortError::denied(PermissionDenial::StepUpRequired))
    } else {
        Ok(())
    }
}

/// Checks that users do not change their own credentials in a session that skipped the second factor. A new credential
/// would outlast the device's trust, and an account at a provider that reports MFA would even replace the factor.
///
/// # Errors
/// If the caller is `user` and must present their factor, or when storage fails.
pub fn deny_skipped_factor(read: &dyn Read, realm: &RealmId, caller: &Caller, user: UserId) -> Result<(), AbortError> {
    let Some(hash) = caller.session_hash().filter(|_| caller.user_id() == Some(user)) else { return Ok(()) };
    if session::validate(read, realm, hash)?.is_ok_and(|session| session.has_skipped_factor()) {
        return Err(AbortError::denied(PermissionDenial::StepUpRequired));
    }
    Ok(())
}

/// Whether a session must present the factor that it skipped before it grants these scopes. A token that can change
/// accounts would otherwise bypass [`deny_skipped_factor`].
pub(crate) fn scopes_need_skipped_factor(session: &LiveSession, scopes: &ScopeList) -> bool {
    session.has_skipped_factor()
        && scopes.iter().any(|scope| {
            matches!(
                ScopePrivilege::from_scope(scope.as_str()),
                ScopePrivilege::OwnAccount | ScopePrivilege::RealmWrite
            )
        })
}

/// Whether the form that adds a credential is being shown or submitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormStage {
    /// The user is about to fill in the form.
    Showing,
    /// The user has filled in the form.
    Submitting,
}

/// Whether a session is recent enough to add a credential to its account. A form that is being submitted gets twice the
/// time.
#[must_use]
pub fn can_add_credential(session: &LiveSession, now: Timestamp, stage: FormStage) -> bool {
    let max_age_ms = match stage {
        FormStage::Showing => RECENT_SIGN_IN_MS,
        FormStage::Submitting => 2 * RECENT_SIGN_IN_MS,
    };
    now.0.saturating_sub(session.self_service_auth_time_ms()) <= max_age_ms
}

/// Enforces [`can_add_credential`] for a user's own session, and a recent sign-in for their `woadctl login`. Tokens
/// with `iam:self.write` are meant for scripts.
///
/// # Errors
/// If the caller is `user` and must sign in again, or when storage fails.
pub fn authorize_new_credential(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    user: UserId,
) -> Result<(), AbortError> {
    if matches!(&caller.credential, CallerCredential::Token(_, token) if token.claims.scopes().has(CLI_SCOPE))
        && caller.user_id() == Some(user)
        && !has_recent_login(read, realm, caller)?
    {
        return Err(AbortError::denied(PermissionDenial::MissingPermission(RECENT_SIGN_IN)));
    }
    let Some(hash) = caller.session_hash().filter(|_| caller.user_id() == Some(user)) else { return Ok(()) };
    match session::validate(read, realm, hash)? {
        Ok(session) if session.has_skipped_factor() || needs_step_up(read, &session)? => {
            Err(AbortError::denied(PermissionDenial::StepUpRequired))
        }
        Ok(session) if can_add_credential(&session, read.now(), FormStage::Submitting) => Ok(()),
        _ => Err(AbortError::denied(PermissionDenial::MissingPermission(RECENT_SIGN_IN))),
    }
}
