//! Lets an administrator view a user's own pages, read-only and for a limited time (ADR 0079).

use raft_store_core::{AbortError, Read, Table as _, Tx, TxDecision};
use serde_json::json;

use super::list::SessionId;
use super::record::{Session, Sessions, UserView};
use super::validation::{self, LiveSession};
use crate::access::{self, Caller, WriteAccess};
use crate::events::schedule::{ScheduledEvent, ScheduledEvents, Transition};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm;
use crate::users::admin_role::RoleHolder;
use crate::users::user;
use crate::{TxResult, fail};

/// The realm does not allow the view, or the user does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this user's pages cannot be viewed")]
pub struct UserViewError;

fn load_session(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Option<LiveSession>, AbortError> {
    Ok(caller.session_hash().map(|hash| validation::validate(read, realm, hash)).transpose()?.and_then(Result::ok))
}

fn store(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    session: &LiveSession,
    user_view: Option<UserView>,
) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    tx.put::<Sessions>((realm.clone(), *session.hash()), Session { user_view, ..session.record().clone() }).map(drop)
}

fn to_schedule_key(realm: &RealmId, viewed: UserId, session: &str) -> (RealmId, RoleHolder, Transition) {
    (realm.clone(), RoleHolder::User(viewed), Transition::UserViewEnd(session.to_owned()))
}

/// Records the end of a session's view, if it has one. The scheduled end is removed by whichever records the event
/// first, this function or the leader's job, so a view ends only once in the audit log.
pub(super) fn record_end(
    tx: &mut Tx<'_>,
    (realm, hash): (&RealmId, &TokenHash),
    session: &Session,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    let Some(view) = &session.user_view else { return Ok(()) };
    let (id, session_id) = (view.user_id()?, SessionId::from_hash(hash).to_string());
    if tx.delete::<ScheduledEvents>(&to_schedule_key(realm, id, &session_id))? {
        let changes = json!({ "viewer_session": session_id, "ends_ms": view.expires_ms.min(tx.now().0) });
        write_access.record_event(tx, "user.view_stop", &id.to_string(), changes)?;
    }
    Ok(())
}

/// Records the end of all views of a user who is being deleted, because the deletion removes their schedule.
pub(crate) fn end_all(tx: &mut Tx<'_>, realm: &RealmId, id: UserId) -> Result<(), AbortError> {
    if tx.level() < ScheduledEvents::SINCE {
        return Ok(());
    }
    for end in tx.unguarded().scan::<ScheduledEvents>(&(realm.clone(), RoleHolder::User(id)), None, usize::MAX)? {
        if let Transition::UserViewEnd(session_id) = &end.key.2
            && tx.delete::<ScheduledEvents>(&end.key)?
        {
            let changes = json!({ "viewer_session": session_id, "ends_ms": end.row.due_ms.min(tx.now().0) });
            let system = Caller::system();
            WriteAccess::from_verified_secret(realm, &system).record_event(
                tx,
                "user.view_stop",
                &id.to_string(),
                changes,
            )?;
        }
    }
    Ok(())
}

/// Starts a view in the caller's session, for as long as the realm allows.
///
/// # Errors
/// Inner error: see [`UserViewError`]. Outer error: the caller may not view this user, or storage fails.
pub fn start(tx: &mut Tx<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> TxResult<(), UserViewError> {
    let write_access = access::authorize_user_view(tx, realm, caller, id)?;
    let (minutes, realm_revision) =
        realm::get(tx, realm)?.map_or((0, 0), |realm| (realm.row.view_as_user_minutes, realm.revision.0));
    let Some(session) = load_session(tx, realm, caller)?.filter(|_| minutes != 0) else { return fail(UserViewError) };
    if user::get(tx, realm, id)?.is_none() {
        return fail(UserViewError);
    }
    record_end(tx, (realm, session.hash()), session.record(), &write_access)?;
    let (expires_ms, session_id) = (tx.now().plus_ms(u64::from(minutes) * 60_000).0, session.id().to_string());
    store(tx, realm, &session, Some(UserView { user: id.0.to_vec(), expires_ms, realm_revision }))?;
    let end = ScheduledEvent { due_ms: expires_ms, created_revision: 0 };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ScheduledEvents>(to_schedule_key(realm, id, &session_id), end)?;
    let changes = json!({ "viewer_session": session_id, "minutes": minutes, "ends_ms": expires_ms });
    write_access.record_event(tx, "user.view_start", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Ends the view in the caller's session, and returns the user who was viewed.
///
/// # Errors
/// Inner error: the session has no view.
pub fn stop(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> TxResult<UserId, UserViewError> {
    let Some(session) = load_session(tx, realm, caller)? else { return fail(UserViewError) };
    let Some(id) = session.record().user_view.as_ref().map(UserView::user_id).transpose()? else {
        return fail(UserViewError);
    };
    store(tx, realm, &session, None)?;
    record_end(tx, (realm, session.hash()), session.record(), &WriteAccess::from_verified_secret(realm, caller))?;
    Ok(TxDecision::Commit(Ok(id)))
}

/// Returns a stand-in for the viewed user's session, while the view lasts and is still permitted. The caller that is
/// created from it can change nothing.
///
/// # Errors
/// When storage fails.
pub fn resolve(read: &dyn Read, session: &LiveSession) -> Result<Option<LiveSession>, AbortError> {
    let realm = &session.user().key.0;
    let Some(view) = session.record().user_view.as_ref().filter(|view| read.now().0 < view.expires_ms) else {
        return Ok(None);
    };
    let id = view.user_id()?;
    let has_realm_changed = realm::get(read, realm)?.is_none_or(|realm| realm.revision.0 != view.realm_revision);
    if has_realm_changed || !access::can_view_user(read, realm, &Caller::session(session, None, ""), id)? {
        return Ok(None);
    }
    user::get(read, realm, id)?
        .map(|user| LiveSession::new(*session.hash(), session.record().clone(), user))
        .transpose()
}
