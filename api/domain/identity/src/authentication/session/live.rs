//! Validates sessions and records their use.

use raft_store_core::{Abort, Read, Revision, Stored, Timestamp, Tx, TxDecision};

use super::TOUCH_EVERY_MS;
use super::list::SessionId;
use super::record::{Amr, Session, Sessions};
use crate::ids::RealmId;
use crate::obstacle::{self, Obstacle, Way};
use crate::opaque::TokenHash;
use crate::realm::{RealmNotBefore, Realms};
use crate::user::{self, UserNotBefore, Users};
use crate::{Decided, refuse, restore};

/// The reason why a session is not valid. It is only for logs: the user is asked to sign in, whatever the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoSession {
    /// The session never existed, was terminated, or has expired.
    #[error("no such session")]
    Unknown,
    /// The cluster was restored after the session began.
    #[error("the cluster was restored")]
    Restored,
    /// All access to the realm was revoked after the session began.
    #[error("the realm's sessions were revoked")]
    RealmEnded,
    /// All of the user's access was revoked after the session began, for example by a suspension, a deletion or a new
    /// password.
    #[error("the user's sessions were revoked")]
    UserEnded,
    /// The user no longer exists.
    #[error("the session's user no longer exists")]
    UserGone,
    /// An access blocker prevents the user from using their sessions.
    #[error("the session's user is blocked: {0}")]
    Stopped(Obstacle),
}

/// A valid session and its user, as read from one state. Created only by [`live`], [`live_or_blocked`] and by signing in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveSession {
    hash: TokenHash,
    row: Session,
    user: Stored<Users>,
    amr: Vec<Amr>,
}

impl LiveSession {
    pub(super) fn new(hash: TokenHash, row: Session, user: Stored<Users>) -> Result<Self, Abort> {
        let amr = row.amr()?;
        Ok(Self { hash, row, user, amr })
    }

    /// Returns the session's public id.
    #[must_use]
    pub fn id(&self) -> SessionId {
        SessionId::of(&self.hash)
    }

    /// Returns the `sid` by which clients know the session. It stays the same when the user signs in again in the same
    /// browser, or presents a second factor.
    #[must_use]
    pub fn sid(&self) -> String {
        self.row.sid(&self.hash)
    }

    /// Returns the hash of the session's token, under which the session is stored.
    #[must_use]
    pub const fn hash(&self) -> &TokenHash {
        &self.hash
    }

    /// Returns the session's user.
    #[must_use]
    pub const fn user(&self) -> &Stored<Users> {
        &self.user
    }

    /// Returns when the user authenticated, cluster time in ms.
    #[must_use]
    pub const fn auth_time_ms(&self) -> u64 {
        self.row.auth_time_ms
    }

    /// Returns the authentication methods that the user passed.
    #[must_use]
    pub fn amr(&self) -> &[Amr] {
        &self.amr
    }

    /// Returns whether the session is authenticated with two factors.
    #[must_use]
    pub fn has_second_factor(&self) -> bool {
        Amr::are_two_factors(&self.amr)
    }

    /// Returns the revision of the state at which the session was created.
    #[must_use]
    pub const fn born(&self) -> Revision {
        Revision(self.row.born_revision)
    }

    /// Returns the stored record.
    #[must_use]
    pub const fn record(&self) -> &Session {
        &self.row
    }
}

/// Returns the session with this token hash, if it is valid. To base a decision on it, read linearizably or in the
/// transaction.
///
/// # Errors
/// Inner error: see [`NoSession`]. Outer error: when storage fails.
pub fn live(read: &impl Read, realm: &RealmId, hash: &TokenHash) -> Result<Result<LiveSession, NoSession>, Abort> {
    let session = live_or_blocked(read, realm, hash)?;
    if let Ok(session) = &session
        && let Some(obstacle) = obstacle::between(read, &session.user, Way::Session)?
    {
        return Ok(Err(NoSession::Stopped(obstacle)));
    }
    Ok(session)
}

/// Like [`live`], but also returns a session that becomes valid again when its user is no longer blocked. Use it only
/// to terminate the session, or to query the user's identity source.
///
/// # Errors
/// See [`live`].
pub fn live_or_blocked(
    read: &impl Read,
    realm: &RealmId,
    hash: &TokenHash,
) -> Result<Result<LiveSession, NoSession>, Abort> {
    let Some(Stored { row, .. }) = read.get::<Sessions>(&(realm.clone(), *hash))? else {
        return Ok(Err(NoSession::Unknown));
    };
    if !restore::session_counts(read, Revision(row.born_revision))? {
        return Ok(Err(NoSession::Restored));
    }
    let ended = |marker: Option<Revision>| marker.is_some_and(|at| Revision(row.born_revision) < at);
    if ended(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(NoSession::RealmEnded));
    }
    let id = row.user()?;
    if ended(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
        return Ok(Err(NoSession::UserEnded));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(NoSession::UserGone)) };
    LiveSession::new(*hash, row, user).map(Ok)
}

/// Returns whether the session's use should be recorded again: [`TOUCH_EVERY_MS`] after the last time, or after a
/// quarter of the idle timeout if that is shorter.
#[must_use]
pub fn touch_is_due(session: &LiveSession, realm: &Stored<Realms>, now: Timestamp) -> bool {
    let row = &session.row;
    let every = TOUCH_EVERY_MS.min(u64::from(realm.row.session_idle_seconds) * 1000 / 4);
    now.0 >= row.last_seen_ms.saturating_add(every)
}

/// Records that a session is in use, if that [is due](touch_is_due), so that it does not time out. Returns whether
/// anything was written.
///
/// # Errors
/// Inner error: see [`NoSession`].
pub fn touch(tx: &mut Tx<'_>, realm: &Stored<Realms>, hash: &TokenHash) -> Decided<bool, NoSession> {
    let session = match live(tx, &realm.key, hash)? {
        Ok(session) => session,
        Err(none) => return refuse(none),
    };
    if !touch_is_due(&session, realm, tx.now()) {
        return Ok(TxDecision::NoWrite(Ok(false)));
    }
    let row = Session {
        last_seen_ms: tx.now().0,
        idle_end_ms: tx.now().plus_ms(u64::from(realm.row.session_idle_seconds) * 1000).0,
        ..session.row
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Sessions>((realm.key.clone(), *hash), row)?;
    Ok(TxDecision::Commit(Ok(true)))
}
