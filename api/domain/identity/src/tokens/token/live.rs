//! Whether a verified token still counts.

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

/// A marker: access tokens, codes and refresh families that the person allowed the client before it are invalid.
#[derive(Clone, Copy, Debug)]
pub struct ConsentNotBefore;

impl Marker for ConsentNotBefore {
    type Key = (RealmId, UserId, ClientId);
    const ID: MarkerId = tables::CONSENT_NOT_BEFORE;
}

/// Why a token does not count. For logs: callers learn only that it is inactive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Inactive {
    /// It ended.
    #[error("token expired")]
    Expired,
    /// It has not begun.
    #[error("token not yet valid")]
    NotYet,
    /// It was issued after the point to which the cluster was restored.
    #[error("token issued after the point that was restored")]
    NotRestored,
    /// Another restore or recovery of the same data issued it.
    #[error("token issued by another restore or recovery")]
    OtherCluster,
    /// It was revoked.
    #[error("token revoked")]
    Revoked,
    /// Every token of the realm of its time was.
    #[error("tokens of the realm ended")]
    RealmEnded,
    /// Every token of the client of its time was.
    #[error("tokens of the client ended")]
    ClientEnded,
    /// Every token of the grant of its time was.
    #[error("tokens of the grant ended")]
    GrantEnded,
    /// Every token of the person of its time was: suspended, deleted, another password.
    #[error("tokens of the user ended")]
    UserEnded,
    /// The person took back what they allowed the client.
    #[error("approval was removed")]
    ConsentRemoved,
    /// Its client is gone.
    #[error("client of the token is gone")]
    ClientGone,
    /// Its client is disabled.
    #[error("client of the token is suspended")]
    ClientSuspended,
    /// It is about a client whose owner is blocked or gone.
    #[error("owner of the token's client is not active")]
    OwnerInactive,
    /// Its person is gone.
    #[error("user of the token is gone")]
    UserGone,
    /// Something stops its person.
    #[error("user of the token is stopped: {0}")]
    Stopped(Obstacle),
}

/// The person and the client of a valid token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Live {
    /// Its client.
    pub client: Stored<Clients>,
    /// The person it is about; `None`: the client itself.
    pub user: Option<Stored<Users>>,
}

/// The person and the client of a token, if it is valid. `read` must be linearizable: no stale state may call a token
/// active.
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
        // An exchanged token ends when its subject could not get one any more.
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
