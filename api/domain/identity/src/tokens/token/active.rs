//! Checks whether a verified token is still active.

use raft_store_core::{AbortError, Marker, MarkerId, Read, Revision, StoredRecord, Timestamp};

use super::group_limit::{GroupLimit, to_access_subject};
use super::jti::Jti;
use super::revoked_token::RevokedTokens;
use super::verify::VerifiedToken;
use super::{owner_limits, revoked_grant};
use crate::access::{self, AccessSubject};
use crate::clients::client::{self, ClientNotBefore, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::realms::realm::RealmNotBefore;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::{self, UserNotBefore, Users};
use crate::{RecordKey, restore, tables};

/// A marker that invalidates all earlier access tokens, codes and refresh families of one user and client.
#[derive(Clone, Copy, Debug)]
pub struct ConsentNotBefore;

impl Marker for ConsentNotBefore {
    type Key = (RealmId, UserId, ClientId);
    const ID: MarkerId = tables::CONSENT_NOT_BEFORE;
}

/// The reason a token is inactive, for logging. Callers learn only that it is inactive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InactiveTokenReason {
    /// The token has expired.
    #[error("token expired")]
    Expired,
    /// The token is not valid yet.
    #[error("token not yet valid")]
    NotYetValid,
    /// The token was issued after the point to which the cluster was restored.
    #[error("token issued after the restore point")]
    AfterRestorePoint,
    /// The token was issued by another restore or recovery of the same data.
    #[error("token issued by another restore or recovery")]
    OtherCluster,
    /// The token was not issued since its realm was last restored or moved.
    #[error("token revoked by the realm's restore or move")]
    RealmRestored,
    /// The token was revoked.
    #[error("token revoked")]
    Revoked,
    /// All of the realm's tokens up to some time were revoked.
    #[error("the realm's tokens were revoked")]
    RealmRevoked,
    /// All of the client's tokens up to some time were revoked.
    #[error("the client's tokens were revoked")]
    ClientRevoked,
    /// All of the grant's tokens up to some time were revoked.
    #[error("the grant's tokens were revoked")]
    GrantRevoked,
    /// All of the user's tokens up to some time were revoked, by suspension, deletion or a password change.
    #[error("the user's tokens were revoked")]
    UserRevoked,
    /// The user revoked their consent.
    #[error("consent was revoked")]
    ConsentRevoked,
    /// The token's client was deleted.
    #[error("the token's client no longer exists")]
    ClientNotFound,
    /// The token's client is disabled.
    #[error("the token's client is suspended")]
    ClientSuspended,
    /// The subject is a client whose owner is blocked or deleted.
    #[error("the owner of the token's client is not active")]
    OwnerInactive,
    /// The token's user was deleted.
    #[error("the token's user no longer exists")]
    UserNotFound,
    /// An access blocker applies to the token's user.
    #[error("the token's user is blocked: {0}")]
    UserBlocked(AccessBlocker),
    /// The client or an audience does not admit the token's subject.
    #[error("the token's subject has no access to its client or audience")]
    ClientAccessDenied,
}

impl InactiveTokenReason {
    /// Whether the token can never be active again. The other conditions end without revoking it, for example when an
    /// identity source finds the user again.
    pub(super) const fn is_permanent(self) -> bool {
        match self {
            Self::NotYetValid
            | Self::ClientSuspended
            | Self::OwnerInactive
            | Self::UserBlocked(_)
            | Self::ClientAccessDenied => false,
            Self::Expired
            | Self::AfterRestorePoint
            | Self::OtherCluster
            | Self::RealmRestored
            | Self::Revoked
            | Self::RealmRevoked
            | Self::ClientRevoked
            | Self::GrantRevoked
            | Self::UserRevoked
            | Self::ConsentRevoked
            | Self::ClientNotFound
            | Self::UserNotFound => true,
        }
    }
}

/// The client and user of an active token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActiveToken {
    /// The client that the token was issued to.
    pub client: StoredRecord<Clients>,
    /// The user who is the subject; `None` if the subject is a client.
    pub user: Option<StoredRecord<Users>>,
}

/// Checks that a token is active, and returns its client and user. `read` must be linearizable, unless the client
/// that asks has a maximum staleness: stale state may report a revoked token as active.
///
/// # Errors
/// Inner error: see [`InactiveTokenReason`]. Outer error: when storage fails.
pub fn check_active(
    read: &dyn Read,
    realm: &RealmId,
    token: &VerifiedToken,
) -> Result<Result<ActiveToken, InactiveTokenReason>, AbortError> {
    let claims = &token.claims;
    let has_passed = |seconds: u64| read.has_passed(Timestamp(seconds.saturating_mul(1000)));
    if has_passed(claims.exp) {
        return Ok(Err(InactiveTokenReason::Expired));
    }
    if claims.nbf.is_some_and(|nbf| !has_passed(nbf)) {
        return Ok(Err(InactiveTokenReason::NotYetValid));
    }
    let Some(issued) = token.revision else { return Ok(Err(InactiveTokenReason::RealmRestored)) };
    if !restore::is_revision_retained(read, issued)? {
        return Ok(Err(InactiveTokenReason::AfterRestorePoint));
    }
    if restore::is_from_other_cluster(read, &Jti { revision: issued, ..token.jti })? {
        return Ok(Err(InactiveTokenReason::OtherCluster));
    }
    let is_revoked = |marker: Option<Revision>| marker.is_some_and(|not_before| issued < not_before);
    if is_revoked(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(InactiveTokenReason::RealmRevoked));
    }
    if is_revoked(read.marker::<ClientNotBefore>(&(realm.clone(), token.client.clone()))?) {
        return Ok(Err(InactiveTokenReason::ClientRevoked));
    }
    if let Some(grant) = token.jti.grant_id
        && revoked_grant::is_revoked(read, realm, grant, issued)?
    {
        return Ok(Err(InactiveTokenReason::GrantRevoked));
    }
    if read.get::<RevokedTokens>(&(realm.clone(), claims.jti.clone()))?.is_some() {
        return Ok(Err(InactiveTokenReason::Revoked));
    }
    if let Some(subject_client) = &token.subject_client {
        // An exchanged token becomes inactive when its subject could no longer get a token.
        if is_revoked(read.marker::<ClientNotBefore>(&(realm.clone(), subject_client.clone()))?) {
            return Ok(Err(InactiveTokenReason::ClientRevoked));
        }
        match client::get(read, realm, subject_client)? {
            None => return Ok(Err(InactiveTokenReason::ClientNotFound)),
            Some(record) if !record.row.is_usable(read, realm)? => {
                return Ok(Err(InactiveTokenReason::ClientSuspended));
            }
            Some(record) if issued.0 <= record.row.status_changed_revision => {
                return Ok(Err(InactiveTokenReason::ClientRevoked));
            }
            Some(record) if owner_limits::is_token_blocked(read, &record, claims)? => {
                return Ok(Err(InactiveTokenReason::OwnerInactive));
            }
            Some(_) => {}
        }
    }
    let user = match token.user {
        None => None,
        Some(id) => {
            if is_revoked(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
                return Ok(Err(InactiveTokenReason::UserRevoked));
            }
            if is_revoked(read.marker::<ConsentNotBefore>(&(realm.clone(), id, token.client.clone()))?) {
                return Ok(Err(InactiveTokenReason::ConsentRevoked));
            }
            let Some(user) = user::get(read, realm, id)? else { return Ok(Err(InactiveTokenReason::UserNotFound)) };
            if let Some(blocker) = access_blocker::find(read, &user, AccessMethod::AccessToken)? {
                return Ok(Err(InactiveTokenReason::UserBlocked(blocker)));
            }
            Some(user)
        }
    };
    Ok(match client::get(read, realm, &token.client)? {
        None => Err(InactiveTokenReason::ClientNotFound),
        Some(client) if !client.row.is_usable(read, realm)? => Err(InactiveTokenReason::ClientSuspended),
        Some(client) if issued.0 <= client.row.status_changed_revision => Err(InactiveTokenReason::ClientRevoked),
        Some(client)
            if user.is_none()
                && token.subject_client.is_none()
                && owner_limits::is_token_blocked(read, &client, claims)? =>
        {
            Err(InactiveTokenReason::OwnerInactive)
        }
        Some(client) if !has_client_access(read, &client, &client, token)? => {
            Err(InactiveTokenReason::ClientAccessDenied)
        }
        Some(client) => Ok(ActiveToken { client, user }),
    })
}

/// Returns whether the subject of `client`'s token has access to `target` and to the token's audiences.
pub(super) fn has_client_access(
    read: &dyn Read,
    target: &StoredRecord<Clients>,
    client: &StoredRecord<Clients>,
    token: &VerifiedToken,
) -> Result<bool, AbortError> {
    let limit = GroupLimit::from_claims(&token.claims);
    let subject_client =
        token.subject_client.as_ref().map_or(Ok(None), |id| client::get(read, client.realm_id(), id))?;
    let service = AccessSubject::Client(subject_client.as_ref().unwrap_or(client));
    let subject = token.user.map_or(service, |user| to_access_subject(user, limit.as_ref()));
    let audiences = token.claims.aud.as_ref().map_or(&[][..], |aud| aud.values());
    Ok(access::check_client_access(read, target, audiences, subject)?.is_ok())
}
