//! Checks whether a verified token is still active.

use raft_store_core::{Abort, Marker, MarkerId, Read, Revision, Stored};

use super::claims::VerifiedToken;
use super::revoked::RevokedTokens;
use super::{ended_grant, owner_limits};
use crate::client::{self, ClientNotBefore, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::{self, Obstacle, Way};
use crate::realm::RealmNotBefore;
use crate::user::{self, UserNotBefore, Users};
use crate::{restore, tables};

/// A marker that invalidates all earlier access tokens, codes and refresh families of one user and client.
#[derive(Clone, Copy, Debug)]
pub struct ConsentNotBefore;

impl Marker for ConsentNotBefore {
    type Key = (RealmId, UserId, ClientId);
    const ID: MarkerId = tables::CONSENT_NOT_BEFORE;
}

/// The reason a token is inactive, for logging. Callers learn only that it is inactive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Inactive {
    /// The token has expired.
    #[error("token expired")]
    Expired,
    /// The token is not valid yet.
    #[error("token not yet valid")]
    NotYet,
    /// The token was issued after the point to which the cluster was restored.
    #[error("token issued after the restore point")]
    NotRestored,
    /// The token was issued by another restore or recovery of the same data.
    #[error("token issued by another restore or recovery")]
    OtherCluster,
    /// The token was revoked.
    #[error("token revoked")]
    Revoked,
    /// All of the realm's tokens up to some time were revoked.
    #[error("the realm's tokens were revoked")]
    RealmEnded,
    /// All of the client's tokens up to some time were revoked.
    #[error("the client's tokens were revoked")]
    ClientEnded,
    /// All of the grant's tokens up to some time were revoked.
    #[error("the grant's tokens were revoked")]
    GrantEnded,
    /// All of the user's tokens up to some time were revoked, by suspension, deletion or a password change.
    #[error("the user's tokens were revoked")]
    UserEnded,
    /// The user revoked their consent.
    #[error("consent was revoked")]
    ConsentRemoved,
    /// The token's client was deleted.
    #[error("the token's client no longer exists")]
    ClientGone,
    /// The token's client is disabled.
    #[error("the token's client is suspended")]
    ClientSuspended,
    /// The subject is a client whose owner is blocked or deleted.
    #[error("owner of the token's client is not active")]
    OwnerInactive,
    /// The token's user was deleted.
    #[error("the token's user no longer exists")]
    UserGone,
    /// An access blocker applies to the token's user.
    #[error("the token's user is blocked: {0}")]
    Stopped(Obstacle),
}

/// The client and user of an active token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Live {
    /// The client that the token was issued to.
    pub client: Stored<Clients>,
    /// The user who is the subject; `None` if the subject is a client.
    pub user: Option<Stored<Users>>,
}

/// Checks that a token is active, and returns its client and user. `read` must be linearizable, because stale state
/// must never report a token as active.
///
/// # Errors
/// Inner: see [`Inactive`]. Outer: when storage fails.
pub fn live(read: &impl Read, realm: &RealmId, token: &VerifiedToken) -> Result<Result<Live, Inactive>, Abort> {
    let (claims, now) = (&token.claims, read.now().seconds());
    if now >= claims.exp {
        return Ok(Err(Inactive::Expired));
    }
    if claims.nbf.is_some_and(|nbf| now < nbf) {
        return Ok(Err(Inactive::NotYet));
    }
    if !restore::counts(read, token.jti.revision)? {
        return Ok(Err(Inactive::NotRestored));
    }
    if restore::is_of_other_cluster(read, &token.jti)? {
        return Ok(Err(Inactive::OtherCluster));
    }
    let ended = |marker: Option<Revision>| marker.is_some_and(|at| token.jti.revision < at);
    if ended(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(Inactive::RealmEnded));
    }
    if ended(read.marker::<ClientNotBefore>(&(realm.clone(), token.client.clone()))?) {
        return Ok(Err(Inactive::ClientEnded));
    }
    if let Some(grant) = token.jti.grant
        && ended_grant::ended(read, realm, grant, token.jti.revision)?
    {
        return Ok(Err(Inactive::GrantEnded));
    }
    if read.get::<RevokedTokens>(&(realm.clone(), claims.jti.clone()))?.is_some() {
        return Ok(Err(Inactive::Revoked));
    }
    if let Some(service) = &token.service {
        // An exchanged token becomes inactive when its subject could no longer get a token.
        if ended(read.marker::<ClientNotBefore>(&(realm.clone(), service.clone()))?) {
            return Ok(Err(Inactive::ClientEnded));
        }
        match client::get(read, realm, service)? {
            None => return Ok(Err(Inactive::ClientGone)),
            Some(service) if !service.row.active => return Ok(Err(Inactive::ClientSuspended)),
            Some(service) if token.jti.revision.0 <= service.row.status_changed_revision => {
                return Ok(Err(Inactive::ClientEnded));
            }
            Some(service) if owner_limits::blocks(read, &service, claims)? => return Ok(Err(Inactive::OwnerInactive)),
            Some(_) => {}
        }
    }
    let user = match token.user {
        None => None,
        Some(id) => {
            if ended(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
                return Ok(Err(Inactive::UserEnded));
            }
            if ended(read.marker::<ConsentNotBefore>(&(realm.clone(), id, token.client.clone()))?) {
                return Ok(Err(Inactive::ConsentRemoved));
            }
            let Some(user) = user::get(read, realm, id)? else { return Ok(Err(Inactive::UserGone)) };
            if let Some(obstacle) = obstacle::between(read, &user, Way::AccessToken)? {
                return Ok(Err(Inactive::Stopped(obstacle)));
            }
            Some(user)
        }
    };
    Ok(match client::get(read, realm, &token.client)? {
        None => Err(Inactive::ClientGone),
        Some(client) if !client.row.is_active_at(read.now()) => Err(Inactive::ClientSuspended),
        Some(client) if token.jti.revision.0 <= client.row.status_changed_revision => Err(Inactive::ClientEnded),
        Some(client) if user.is_none() && token.service.is_none() && owner_limits::blocks(read, &client, claims)? => {
            Err(Inactive::OwnerInactive)
        }
        Some(client) => Ok(Live { client, user }),
    })
}
