//! Validates sessions and records their use.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Timestamp, Tx, TxDecision};

use super::TOUCH_INTERVAL_MS;
use super::acr::Acr;
use super::list::{SessionId, list_records};
use super::record::{Amr, Session, Sessions};
use super::upstream_evidence::UpstreamEvidence;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::{RealmNotBefore, Realms};
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::{self, UserNotBefore, Users};
use crate::{TxResult, fail, restore};

/// The reason why a session is not valid. It is only for logs: the user is asked to sign in, whatever the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidSessionError {
    /// The session never existed, was terminated, or has expired.
    #[error("no such session")]
    NotFound,
    /// The cluster was restored after the session began.
    #[error("the cluster was restored")]
    ClusterRestored,
    /// All access to the realm was revoked after the session began.
    #[error("the realm's sessions were revoked")]
    RealmAccessRevoked,
    /// All of the user's access was revoked after the session began, for example by a suspension, a deletion or a new
    /// password.
    #[error("the user's sessions were revoked")]
    UserAccessRevoked,
    /// The user no longer exists.
    #[error("the session's user no longer exists")]
    UserNotFound,
    /// An access blocker prevents the user from using their sessions.
    #[error("the session's user is blocked: {0}")]
    UserBlocked(AccessBlocker),
}

/// A valid session and its user, read from one consistent view of the store. Created only by [`validate`],
/// [`validate_ignoring_blockers`] and by signing in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveSession {
    hash: TokenHash,
    row: Session,
    user: StoredRecord<Users>,
    amr: Vec<Amr>,
}

impl LiveSession {
    pub(super) fn new(hash: TokenHash, row: Session, user: StoredRecord<Users>) -> Result<Self, AbortError> {
        let amr = row.amr()?;
        Ok(Self { hash, row, user, amr })
    }

    /// Returns the time at which a [view as another user](super::user_view) ends, if this stands for one.
    #[must_use]
    pub fn user_view_end(&self) -> Option<Timestamp> {
        self.row
            .user_view
            .as_ref()
            .filter(|_| self.row.user != self.user.key.1.0)
            .map(|view| Timestamp(view.expires_ms))
    }

    /// Returns the session's public ID.
    #[must_use]
    pub fn id(&self) -> SessionId {
        SessionId::from_hash(&self.hash)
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
    pub const fn user(&self) -> &StoredRecord<Users> {
        &self.user
    }

    /// Returns when the user authenticated, cluster time in ms; zero if an upstream provider did not say.
    #[must_use]
    pub const fn auth_time_ms(&self) -> u64 {
        self.row.auth_time_ms
    }

    /// Returns the details of the sign-in at an upstream provider, if the session began at one.
    #[must_use]
    pub fn upstream(&self) -> Option<&UpstreamEvidence> {
        self.row.separate_evidence.iter().find_map(|evidence| evidence.upstream.as_deref())
    }

    /// Returns the upstream provider's authentication context class; empty if there is none.
    #[must_use]
    pub fn upstream_acr(&self) -> &str {
        self.upstream().map_or("", |upstream| &upstream.acr)
    }

    /// Returns the value of the `acr` claim.
    pub(crate) fn acr(&self) -> Option<&str> {
        Acr::claim_value(&self.amr, self.upstream_acr())
    }

    /// Returns when the user last authenticated here or returned from a provider, cluster time in ms.
    pub(crate) fn sign_in_time_ms(&self) -> u64 {
        self.auth_time_ms().max(self.upstream().map_or(0, |upstream| upstream.received_ms))
    }

    /// Returns whether the user is known to have authenticated at or after a time, allowing for a provider's clock skew.
    pub(crate) fn is_authenticated_since(&self, time_ms: u64) -> bool {
        self.auth_time_ms() != 0
            && self.sign_in_time_ms() >= time_ms
            && self.auth_time_ms() + UpstreamEvidence::CLOCK_SKEW_MS >= time_ms
    }

    /// Returns the authentication time by which users' changes to their own credentials are allowed.
    pub(crate) fn self_service_auth_time_ms(&self) -> u64 {
        if self.upstream().is_some_and(|upstream| upstream.is_presumed_recent) {
            self.sign_in_time_ms()
        } else {
            self.auth_time_ms()
        }
    }

    /// Returns the authentication methods that the user passed.
    #[must_use]
    pub fn amr(&self) -> &[Amr] {
        &self.amr
    }

    /// Returns whether the session is authenticated with two factors.
    #[must_use]
    pub fn has_second_factor(&self) -> bool {
        Amr::is_multi_factor(&self.amr)
    }

    /// Returns whether a trusted device stood in for the user's second factor.
    #[must_use]
    pub fn has_skipped_factor(&self) -> bool {
        !self.row.trusted_device.is_empty() && !self.has_second_factor()
    }

    /// Returns the revision of the state at which the session was created.
    #[must_use]
    pub const fn created_revision(&self) -> Revision {
        Revision(self.row.created_revision)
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
/// Inner error: see [`InvalidSessionError`]. Outer error: when storage fails.
pub fn validate(
    read: &dyn Read,
    realm: &RealmId,
    hash: &TokenHash,
) -> Result<Result<LiveSession, InvalidSessionError>, AbortError> {
    let session = validate_ignoring_blockers(read, realm, hash)?;
    if let Ok(session) = &session
        && let Some(blocker) = access_blocker::find(read, &session.user, AccessMethod::Session)?
    {
        return Ok(Err(InvalidSessionError::UserBlocked(blocker)));
    }
    Ok(session)
}

/// Validates the user's session with this `sid`, even if a new sign-in has replaced its token. `last_hash` must be a
/// hash that this session has had; it saves a search while it is current.
pub(crate) fn validate_by_sid(
    read: &dyn Read,
    (realm, user): &(RealmId, UserId),
    sid: &str,
    last_hash: Option<&TokenHash>,
) -> Result<Result<LiveSession, InvalidSessionError>, AbortError> {
    if let Some(hash) = last_hash
        && let Ok(session) = validate(read, realm, hash)?
    {
        return Ok(Ok(session));
    }
    match list_records(read, realm, *user)?.into_iter().find(|session| session.row.sid(&session.key.1) == sid) {
        Some(session) => validate(read, realm, &session.key.1),
        None => Ok(Err(InvalidSessionError::NotFound)),
    }
}

/// Like [`validate`], but also returns a session that becomes valid again when its user is no longer blocked. Use it
/// only to terminate the session, or to query the user's identity source.
///
/// # Errors
/// See [`validate`].
pub fn validate_ignoring_blockers(
    read: &dyn Read,
    realm: &RealmId,
    hash: &TokenHash,
) -> Result<Result<LiveSession, InvalidSessionError>, AbortError> {
    let Some(StoredRecord { row, .. }) = read.get::<Sessions>(&(realm.clone(), *hash))? else {
        return Ok(Err(InvalidSessionError::NotFound));
    };
    if !restore::is_session_retained(read, Revision(row.created_revision))? {
        return Ok(Err(InvalidSessionError::ClusterRestored));
    }
    let is_revoked =
        |marker: Option<Revision>| marker.is_some_and(|not_before| Revision(row.created_revision) < not_before);
    if is_revoked(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(InvalidSessionError::RealmAccessRevoked));
    }
    let id = row.user()?;
    if is_revoked(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
        return Ok(Err(InvalidSessionError::UserAccessRevoked));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(InvalidSessionError::UserNotFound)) };
    LiveSession::new(*hash, row, user).map(Ok)
}

/// Returns whether the session's use should be recorded again: [`TOUCH_INTERVAL_MS`] after the last time, or after a
/// quarter of the idle timeout if that is shorter.
#[must_use]
pub fn is_touch_due(session: &LiveSession, realm: &StoredRecord<Realms>, now: Timestamp) -> bool {
    let row = &session.row;
    let interval = TOUCH_INTERVAL_MS.min(u64::from(realm.row.session_idle_seconds) * 1000 / 4);
    now.0 >= row.last_seen_ms.saturating_add(interval)
}

/// Records that a session is in use, if that [is due](is_touch_due), so that it does not time out. Returns whether
/// anything was written.
///
/// # Errors
/// Inner error: see [`InvalidSessionError`].
pub fn touch(tx: &mut Tx<'_>, realm: &StoredRecord<Realms>, hash: &TokenHash) -> TxResult<bool, InvalidSessionError> {
    let session = match validate(tx, &realm.key, hash)? {
        Ok(session) => session,
        Err(error) => return fail(error),
    };
    if !is_touch_due(&session, realm, tx.now()) {
        return Ok(TxDecision::NoWrite(Ok(false)));
    }
    let row = Session {
        last_seen_ms: tx.now().0,
        idle_expires_ms: tx.now().plus_ms(u64::from(realm.row.session_idle_seconds) * 1000).0,
        ..session.row
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Sessions>((realm.key.clone(), *hash), row)?;
    Ok(TxDecision::Commit(Ok(true)))
}
