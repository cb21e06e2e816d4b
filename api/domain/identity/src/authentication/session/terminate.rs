//! Terminates sessions.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::list::{SessionId, list, list_records};
use super::record::Sessions;
use super::user_view;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::authentication::backchannel_logout;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::users::user;
use crate::{RecordKey as _, TxResult, fail};

/// The session does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such session")]
pub struct SessionNotFoundError;

impl ClassifiedError for SessionNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-session")
    }
}

/// Terminates the browser's session when its user signs out. The browser presents the session's token, which may
/// already be invalid.
///
/// # Errors
/// Inner error: the session does not exist.
pub fn sign_out(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    hash: &TokenHash,
    caller: &Caller,
) -> TxResult<(), SessionNotFoundError> {
    let Some(session) = tx.get::<Sessions>(&(realm.clone(), *hash))? else { return fail(SessionNotFoundError) };
    remove(tx, &session, "session.sign_out", &WriteAccess::from_verified_secret(realm, caller))
}

fn remove(
    tx: &mut Tx<'_>,
    session: &StoredRecord<Sessions>,
    event_name: &str,
    write_access: &WriteAccess<'_>,
) -> TxResult<(), SessionNotFoundError> {
    tx.delete::<Sessions>(&session.key)?;
    user_view::record_end(tx, (&session.key.0, &session.key.1), &session.row, write_access)?;
    let own_sid = session.row.sid(&session.key.1);
    backchannel_logout::mark_terminated(tx, &(session.realm_id().clone(), session.row.user()?), |sid| sid == own_sid)?;
    let id = SessionId::from_hash(&session.key.1).to_string();
    // Clients know a session that has replaced another by the `sid` of the first one.
    let changes = if id == own_sid { json!({"session": id}) } else { json!({"session": id, "sid": own_sid}) };
    write_access.record_event(tx, event_name, &session.row.user()?.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Terminates one of a user's sessions by its public ID.
///
/// # Errors
/// Inner error: the user has no session with that ID.
pub fn terminate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    id: SessionId,
    caller: &Caller,
) -> TxResult<(), SessionNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let stored = list(tx, realm, user)?.into_iter().find(|session| SessionId::from_hash(&session.key.1) == id);
    match stored {
        Some(session) => remove(tx, &session, "session.end", &write_access),
        None => fail(SessionNotFoundError),
    }
}

/// Terminates the session that clients know by this `sid`, at the verified request of one of them. The other clients
/// are notified even if the session has already timed out.
pub(crate) fn terminate_for_client(
    tx: &mut Tx<'_>,
    user_key: &(RealmId, UserId),
    sid: &str,
    caller: &Caller,
) -> Result<(), AbortError> {
    match list_records(tx, &user_key.0, user_key.1)?.into_iter().find(|session| session.row.sid(&session.key.1) == sid)
    {
        Some(session) => {
            remove(tx, &session, "session.sign_out", &WriteAccess::from_verified_secret(&user_key.0, caller)).map(drop)
        }
        None => backchannel_logout::mark_terminated(tx, user_key, |other| other == sid),
    }
}

/// Revokes all access of a user, and of clients acting for the user: the sessions and, on every replica once the
/// transaction is committed, every code, refresh family, access token and one-time link. Returns the number of sessions
/// that were valid.
///
/// # Errors
/// When the caller lacks the permission, or storage fails.
pub fn revoke_all_access(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> Result<TxDecision<usize>, AbortError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let valid_count = list(tx, realm, user)?.len();
    for session in list_records(tx, realm, user)? {
        tx.delete::<Sessions>(&session.key)?;
        user_view::record_end(tx, (realm, &session.key.1), &session.row, &write_access)?;
    }
    // This is needed even without a session, because clients keep their access without one.
    user::revoke_access(tx, &(realm.clone(), user))?;
    write_access.record_event(tx, "user.end_access", &user.to_string(), json!({"sessions": valid_count}))?;
    Ok(TxDecision::Commit(valid_count))
}

/// Terminates all of a user's sessions except `keep`, if given. The tokens that clients hold stay valid.
pub(crate) fn terminate_others(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    keep: Option<&TokenHash>,
) -> Result<(), AbortError> {
    let mut kept_sid = None;
    for session in list_records(tx, realm, user)? {
        if Some(&session.key.1) == keep {
            kept_sid = Some(session.row.sid(&session.key.1));
        } else {
            tx.delete::<Sessions>(&session.key)?;
        }
    }
    backchannel_logout::mark_terminated(tx, &(realm.clone(), user), |sid| Some(sid) != kept_sid.as_deref())
}

/// Terminates the sessions that skipped the second factor on a trusted device, except `keep`.
pub(crate) fn terminate_on_device(
    tx: &mut Tx<'_>,
    user_key: &(RealmId, UserId),
    device_hash: &[u8],
    keep: Option<&TokenHash>,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    for session in list_records(tx, &user_key.0, user_key.1)? {
        if session.row.trusted_device == device_hash && Some(&session.key.1) != keep {
            remove(tx, &session, "session.end", write_access).map(drop)?;
        }
    }
    Ok(())
}

/// Removes at most `limit` sessions of a user who is being deleted, and returns the number removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let sessions = list_records(tx, realm, user)?;
    for session in sessions.iter().take(limit) {
        tx.delete::<Sessions>(&session.key)?;
    }
    Ok(sessions.len().min(limit))
}
