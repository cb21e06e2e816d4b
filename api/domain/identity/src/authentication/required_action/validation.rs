//! Validates a pending sign-in, and determines its next required action.

use raft_store_core::{AbortError, Read, Revision, StoredRecord};

use super::admission::or_admission_step;
use super::record::{PendingSignIn, PendingSignIns, SignInPurpose};
use crate::RecordKey as _;
use crate::authentication::factor::{self, UserFactors};
use crate::authentication::session::{self, Amr};
use crate::authentication::trusted_device;
use crate::ids::RealmId;
use crate::mutant::Mutant;
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, RealmNotBefore};
use crate::restore;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::{self, UserNotBefore, Users};

/// The pending sign-in does not exist or is no longer valid. Callers cannot tell which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the sign-in is unknown, already complete or expired")]
pub struct InvalidPendingSignInError;

/// A pending sign-in that is valid in the state from which it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivePendingSignIn {
    /// The user who is signing in.
    pub user: StoredRecord<Users>,
    /// The action that the user must complete next; `None` if they can get their session.
    pub required_action: Option<AccessBlocker>,
    /// The stored record.
    pub record: PendingSignIn,
}

impl LivePendingSignIn {
    /// Returns the user's second factors, so that they can be asked for one.
    ///
    /// # Errors
    /// When storage fails.
    pub fn factors(&self, read: &dyn Read) -> Result<UserFactors, AbortError> {
        factor::get(read, self.user.realm_id(), self.user.id())
    }
}

/// Returns the pending sign-in with this token, if it is valid. To base a decision on it, read linearizably or in the
/// transaction.
///
/// # Errors
/// Inner error: [`InvalidPendingSignInError`]. Outer error: when storage fails.
pub fn validate(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Result<LivePendingSignIn, InvalidPendingSignInError>, AbortError> {
    let Some(StoredRecord { row: record, revision, .. }) = read.get::<PendingSignIns>(&(realm.clone(), *token))? else {
        return Ok(Err(InvalidPendingSignInError));
    };
    let id = record.user()?;
    let revision = if Mutant::StepUpFailsAfterRevocation.is_active() && revision == Revision::UNCOMMITTED {
        Revision(0)
    } else {
        revision
    };
    if restore::is_pre_restore(read, revision)? {
        return Ok(Err(InvalidPendingSignInError));
    }
    // A step that sets a password revokes all of the user's existing access, but not the sign-in that the step belongs
    // to.
    let is_revoked = |marker: Option<Revision>| marker.is_some_and(|not_before| revision < not_before);
    if is_revoked(read.marker::<RealmNotBefore>(realm)?)
        || is_revoked(read.marker::<UserNotBefore>(&(realm.clone(), id))?)
    {
        return Ok(Err(InvalidPendingSignInError));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(InvalidPendingSignInError)) };
    if access_blocker::find(read, &user, AccessMethod::PendingSignIn)?.is_some() {
        return Ok(Err(InvalidPendingSignInError));
    }
    if let Some(session) = TokenHash::from_stored(&record.session)
        && session::validate(read, realm, &session)?.is_err()
    {
        return Ok(Err(InvalidPendingSignInError));
    }
    let methods = record.methods()?;
    let needs_factor = match record.purpose()? {
        SignInPurpose::Session => false,
        SignInPurpose::SecondFactor => !Amr::is_multi_factor(&methods),
        SignInPurpose::NewFactor => true,
    };
    // An existing factor that has not been verified is an access blocker, so it is requested before another one can be
    // added.
    let is_trusted = trusted_device::can_skip_factor(read, &user, &record.trusted_device)?;
    let required_action = access_blocker::find_on_device(read, &user, &methods, is_trusted)?
        .or(needs_factor.then_some(AccessBlocker::FactorMissing));
    let Some(settings) = realm::get(read, realm)? else { return Ok(Err(InvalidPendingSignInError)) };
    let subject = UserAuthentication { user: id, amr: &methods, upstream_acr: record.upstream_acr() };
    let required_action = or_admission_step(required_action, read, &settings, subject, &record.passed_hooks)?;
    Ok(Ok(LivePendingSignIn { user, required_action, record }))
}
