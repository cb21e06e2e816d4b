//! Whether a session is valid.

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

/// Why there is no session. For logs only: the user is asked to sign in, whatever the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoSession {
    /// The session never existed, was ended, or has expired.
    #[error("no such session")]
    Unknown,
    /// The cluster was restored after the session began.
    #[error("the cluster was restored")]
    Restored,
    /// All access to the realm was ended after the session began.
    #[error("sessions of the realm ended")]
    RealmEnded,
    /// All access of the user was ended after the session began, as by suspension, deletion or a new password.
    #[error("sessions of the user ended")]
    UserEnded,
    /// The person is gone.
    #[error("user of the session is gone")]
    UserGone,
    /// Something stands between its user and their sessions.
    #[error("user of the session is stopped: {0}")]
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

    /// Its public name.
    #[must_use]
    pub fn id(&self) -> SessionId {
        SessionId::of(&self.hash)
    }

    /// What clients call it. That stays the same when its person signs in again in the same browser, or shows a second factor.
    #[must_use]
    pub fn sid(&self) -> String {
        self.row.sid(&self.hash)
    }

    /// The hash of the session's token, under which the session is stored.
    #[must_use]
    pub const fn hash(&self) -> &TokenHash {
        &self.hash
    }

    /// The session's user.
    #[must_use]
    pub const fn user(&self) -> &Stored<Users> {
        &self.user
    }

    /// When the person proved who they are, cluster time in ms.
    #[must_use]
    pub const fn auth_time_ms(&self) -> u64 {
        self.row.auth_time_ms
    }

    /// How they proved it.
    #[must_use]
    pub fn amr(&self) -> &[Amr] {
        &self.amr
    }

    /// Whether it rests on two factors.
    #[must_use]
    pub fn has_second_factor(&self) -> bool {
        Amr::are_two_factors(&self.amr)
    }

    /// The revision of the state it was made from.
    #[must_use]
    pub const fn born(&self) -> Revision {
        Revision(self.row.born_revision)
    }

    /// Its record.
    #[must_use]
    pub const fn record(&self) -> &Session {
        &self.row
    }
}

/// The session with this token hash, if it is valid. To decide anything by it, read linearizably or in the transaction.
///
/// # Errors
/// Inner: see [`NoSession`]. Outer: when storage fails.
pub fn live(read: &impl Read, realm: &RealmId, hash: &TokenHash) -> Result<Result<LiveSession, NoSession>, Abort> {
    let session = live_or_blocked(read, realm, hash)?;
    if let Ok(session) = &session
        && let Some(obstacle) = obstacle::between(read, &session.user, Way::Session)?
    {
        return Ok(Err(NoSession::Stopped(obstacle)));
    }
    Ok(session)
}

/// As [`live`], but also a session that becomes valid again when its user is no longer blocked. Use it only to terminate the
/// session, or to query the user's identity source.
///
/// # Errors
/// As [`live`].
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

/// Whether to record again that the session is used: [`TOUCH_EVERY_MS`] after the last time, or a quarter of the idle
/// timeout if that is shorter.
#[must_use]
pub fn touch_is_due(session: &LiveSession, realm: &Stored<Realms>, now: Timestamp) -> bool {
    let row = &session.row;
    let every = TOUCH_EVERY_MS.min(u64::from(realm.row.session_idle_seconds) * 1000 / 4);
    now.0 >= row.last_seen_ms.saturating_add(every)
}

/// Records that a session is used, if that [is due](touch_is_due), so that it does not end as idle. Returns whether
/// anything was written.
///
/// # Errors
/// Inner: see [`NoSession`].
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
