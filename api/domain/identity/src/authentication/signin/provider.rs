//! Sign-in at an upstream identity provider.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::device_cookie::DeviceToken;
use super::last_login;
use super::outcome::{NewSession, SignInContext, SignInProgress, start_session_or_pending};
use crate::access::Caller;
use crate::ids::SourceId;
use crate::realms::realm::Realms;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::Users;
use crate::{RecordKey as _, TxResult, fail};

/// Creates a session for a user whom a provider has just authenticated, or a pending sign-in if an action is required.
/// The caller has verified the provider's response, and has read the user in this transaction. `device` is the cookie
/// of a browser that may have signed in before.
///
/// # Errors
/// Inner error: an access blocker that the user cannot resolve themselves. Nothing is written in that case.
pub fn with_provider(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    source: &SourceId,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInProgress, AccessBlocker> {
    if let Some(blocker) = access_blocker::find(tx, &user, AccessMethod::PendingSignIn)? {
        return fail(blocker);
    }
    let id = user.id();
    let previous_login = last_login::last_login(tx, &realm.key, id)?;
    let required_action = access_blocker::find_after_proof(tx, &user, &new.params.amr)?;
    if required_action.is_none() {
        last_login::record_login(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::verify(tx, &realm.key, id, text)).transpose()?.flatten();
    let context =
        SignInContext { user, previous_login, required_action, device, certificate: None, source: Some(source) };
    Ok(TxDecision::Commit(Ok(start_session_or_pending(tx, realm, context, new, caller)?)))
}
