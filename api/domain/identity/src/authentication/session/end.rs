//! Terminates sessions.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::list::{SessionId, list, records};
use super::record::Sessions;
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::user;
use crate::{Decided, backchannel, refuse};

/// The session does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such session")]
pub struct NoSuchSession;

impl Refusal for NoSuchSession {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-session")
    }
}

/// Terminates the browser's session when its user signs out. The browser presents the session's token, which may
/// already be invalid.
///
/// # Errors
/// Inner error: the session does not exist.
pub fn sign_out(tx: &mut Tx<'_>, realm: &RealmId, hash: &TokenHash, caller: &Caller) -> Decided<(), NoSuchSession> {
    let Some(session) = tx.get::<Sessions>(&(realm.clone(), *hash))? else { return refuse(NoSuchSession) };
    remove(tx, &session, "session.sign_out", &Allowed::proven(realm, caller))
}

fn remove(
    tx: &mut Tx<'_>,
    session: &Stored<Sessions>,
    what: &str,
    allowed: &Allowed<'_>,
) -> Decided<(), NoSuchSession> {
    tx.delete::<Sessions>(&session.key)?;
    let own = session.row.sid(&session.key.1);
    backchannel::end(tx, &(session.key.0.clone(), session.row.user()?), |sid| sid == own)?;
    let id = SessionId::of(&session.key.1).to_string();
    // Clients know a session that has replaced another by the `sid` of the first one.
    let changes = if id == own { json!({"session": id}) } else { json!({"session": id, "sid": own}) };
    allowed.record(tx, what, &session.row.user()?.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Terminates one of a user's sessions by its public id.
///
/// # Errors
/// Inner error: the user has no session with that id.
pub fn end(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    id: SessionId,
    caller: &Caller,
) -> Decided<(), NoSuchSession> {
    let allowed = access::may(tx, realm, caller, Right::ActFor(user))?;
    let found = list(tx, realm, user)?.into_iter().find(|session| SessionId::of(&session.key.1) == id);
    match found {
        Some(session) => remove(tx, &session, "session.end", &allowed),
        None => refuse(NoSuchSession),
    }
}

/// Terminates the session that clients know by this `sid`, at the verified request of one of them. The other clients
/// are notified even if the session has already timed out.
pub(crate) fn end_from_client(
    tx: &mut Tx<'_>,
    person: &(RealmId, UserId),
    sid: &str,
    caller: &Caller,
) -> Result<(), Abort> {
    match records(tx, &person.0, person.1)?.into_iter().find(|session| session.row.sid(&session.key.1) == sid) {
        Some(session) => remove(tx, &session, "session.sign_out", &Allowed::proven(&person.0, caller)).map(drop),
        None => backchannel::end(tx, person, |other| other == sid),
    }
}

/// Revokes all access of a user, and of clients acting for the user: the sessions and, on every replica once the
/// transaction is committed, every code, refresh family, access token and one-time link. Returns the number of sessions
/// that were valid.
///
/// # Errors
/// Only when storage fails.
pub fn end_all_access(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> Result<TxDecision<usize>, Abort> {
    let allowed = access::may(tx, realm, caller, Right::ActFor(user))?;
    let counted = list(tx, realm, user)?.len();
    for session in records(tx, realm, user)? {
        tx.delete::<Sessions>(&session.key)?;
    }
    // This is needed even without a session, because clients keep their access without one.
    user::end_access(tx, &(realm.clone(), user))?;
    allowed.record(tx, "user.end_access", &user.to_string(), json!({"sessions": counted}))?;
    Ok(TxDecision::Commit(counted))
}

/// Terminates all of a user's sessions except `but`, if given. The tokens that clients hold stay valid.
pub(crate) fn end_others(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, but: Option<&TokenHash>) -> Result<(), Abort> {
    let mut stays = None;
    for session in records(tx, realm, user)? {
        if Some(&session.key.1) == but {
            stays = Some(session.row.sid(&session.key.1));
        } else {
            tx.delete::<Sessions>(&session.key)?;
        }
    }
    backchannel::end(tx, &(realm.clone(), user), |sid| Some(sid) != stays.as_deref())
}

/// Removes at most `limit` sessions of a user who is being deleted, and returns the number removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    let all = records(tx, realm, user)?;
    for session in all.iter().take(limit) {
        tx.delete::<Sessions>(&session.key)?;
    }
    Ok(all.len().min(limit))
}
