//! Validates a pending sign-in, and determines its next required action.

use raft_store_core::{Abort, Read, Revision, Stored};

use super::record::{PendingSignIn, PendingSignIns, Purpose};
use crate::factor::{self, Factors};
use crate::ids::RealmId;
use crate::obstacle::{self, Obstacle, Way};
use crate::opaque::TokenHash;
use crate::realm::RealmNotBefore;
use crate::restore;
use crate::session::{self, Amr};
use crate::user::{self, UserNotBefore, Users};

/// The pending sign-in does not exist or is no longer valid. Callers cannot tell which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the sign-in is unknown, already complete or expired")]
pub struct NoPending;

/// A pending sign-in that is valid in the state from which it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivePending {
    /// The user who is signing in.
    pub user: Stored<Users>,
    /// The action that the user must complete next; `None` if they can get their session.
    pub missing: Option<Obstacle>,
    /// The stored record.
    pub record: PendingSignIn,
}

impl LivePending {
    /// Returns the user's second factors, so that they can be asked for one.
    ///
    /// # Errors
    /// When storage fails.
    pub fn factors(&self, read: &impl Read) -> Result<Factors, Abort> {
        factor::get(read, &self.user.key.0, self.user.key.1)
    }
}

/// Returns the pending sign-in with this token, if it is valid. To base a decision on it, read linearizably or in the
/// transaction.
///
/// # Errors
/// Inner error: [`NoPending`]. Outer error: when storage fails.
pub fn look(read: &impl Read, realm: &RealmId, token: &TokenHash) -> Result<Result<LivePending, NoPending>, Abort> {
    let Some(Stored { row: record, revision, .. }) = read.get::<PendingSignIns>(&(realm.clone(), *token))? else {
        return Ok(Err(NoPending));
    };
    let id = record.user()?;
    if restore::is_of_past_life(read, revision)? {
        return Ok(Err(NoPending));
    }
    // A step that sets a password revokes all of the user's existing access, but not the sign-in that the step belongs
    // to.
    let ended = |marker: Option<Revision>| marker.is_some_and(|at| revision < at);
    if ended(read.marker::<RealmNotBefore>(realm)?) || ended(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
        return Ok(Err(NoPending));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(NoPending)) };
    if obstacle::between(read, &user, Way::PendingSignIn)?.is_some() {
        return Ok(Err(NoPending));
    }
    if let Some(session) = TokenHash::from_stored(&record.session)
        && session::live(read, realm, &session)?.is_err()
    {
        return Ok(Err(NoPending));
    }
    let proved = record.methods()?;
    let wants_one = match record.purpose()? {
        Purpose::Session => false,
        Purpose::SecondFactor => !Amr::are_two_factors(&proved),
        Purpose::NewFactor => true,
    };
    // An existing factor that has not been verified is an access blocker, so it is requested before another one can be
    // added.
    let missing = obstacle::after(read, &user, &proved)?.or(wants_one.then_some(Obstacle::FactorMissing));
    Ok(Ok(LivePending { user, missing, record }))
}
