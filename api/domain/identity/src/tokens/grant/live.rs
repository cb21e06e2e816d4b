//! Checks whether a grant is still valid.

use raft_store_core::{Abort, Read, Revision, Stored};

use super::Grant;
use crate::client::{self, ClientNotBefore, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::{self, Stopped, Way};
use crate::realm::RealmNotBefore;
use crate::restore;
use crate::token::{About, ConsentNotBefore};
use crate::user::{self, UserNotBefore, Users};

/// The reason a grant is no longer valid, for logging. Clients learn the reason only for [`Self::Stopped`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GrantDead {
    /// The grant was created after the point to which the cluster was restored.
    #[error("grant created after the restore point")]
    NotRestored,
    /// All of the realm's grants up to some time were revoked.
    #[error("the realm's grants were revoked")]
    RealmEnded,
    /// All of the client's grants up to some time were revoked.
    #[error("the client's grants were revoked")]
    ClientEnded,
    /// All of the user's grants up to some time were revoked, by suspension, deletion or a password change.
    #[error("the user's grants were revoked")]
    UserEnded,
    /// The user revoked their consent.
    #[error("consent was revoked")]
    ConsentRemoved,
    /// The client was deleted.
    #[error("the grant's client no longer exists")]
    ClientGone,
    /// The service that is the grant's subject was deleted or suspended, or its tokens were revoked.
    #[error("the grant's service no longer exists or is suspended, or its tokens were revoked")]
    ServiceEnded,
    /// The user was deleted.
    #[error("the grant's user no longer exists")]
    UserGone,
    /// An access blocker applies to the user.
    #[error(transparent)]
    Stopped(#[from] Stopped),
}

/// The subject of a valid grant's tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Behind {
    /// A user.
    Person(Box<Stored<Users>>),
    /// A client whose token was exchanged.
    Service(ClientId),
}

/// The client and user of a valid user grant, read from one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveGrant {
    /// The client.
    pub client: Stored<Clients>,
    /// The user.
    pub user: Stored<Users>,
}

/// Validates a grant whose subject must be a user. `way` is the access method by which it is used.
///
/// # Errors
/// Inner: see [`GrantDead`]. Outer: when storage fails.
pub fn live(read: &impl Read, realm: &RealmId, grant: &Grant, way: Way) -> Result<Result<LiveGrant, GrantDead>, Abort> {
    match behind(read, realm, grant, way)? {
        Ok((client, Behind::Person(user))) => Ok(Ok(LiveGrant { client, user: *user })),
        Ok((_, Behind::Service(_))) => Err(Abort::corrupt("grant without a user")),
        Err(dead) => Ok(Err(dead)),
    }
}

/// Validates a grant: it was not revoked, its client exists, and its subject exists and is not blocked. Whether the
/// client is disabled is not checked: such a client can't authenticate anywhere, and its grants are valid again once it
/// is enabled.
///
/// # Errors
/// Inner: see [`GrantDead`]. Outer: when storage fails.
pub(crate) fn behind(
    read: &impl Read,
    realm: &RealmId,
    grant: &Grant,
    way: Way,
) -> Result<Result<(Stored<Clients>, Behind), GrantDead>, Abort> {
    let (id, born) = (grant.client()?, Revision(grant.born_revision));
    if !restore::counts(read, born)? {
        return Ok(Err(GrantDead::NotRestored));
    }
    let ended = |marker: Option<Revision>| marker.is_some_and(|at| born < at);
    if ended(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(GrantDead::RealmEnded));
    }
    let behind = match grant.about()? {
        About::Person(user) => person(read, (realm, user), &id, ended, way)?.map(|user| Behind::Person(Box::new(user))),
        About::Service(service) => self::service(read, realm, service, born, ended)?.map(Behind::Service),
    };
    let behind = match behind {
        Ok(behind) => behind,
        Err(dead) => return Ok(Err(dead)),
    };
    if ended(read.marker::<ClientNotBefore>(&(realm.clone(), id.clone()))?) {
        return Ok(Err(GrantDead::ClientEnded));
    }
    Ok(match client::get(read, realm, &id)? {
        Some(client) => Ok((client, behind)),
        None => Err(GrantDead::ClientGone),
    })
}

fn person(
    read: &impl Read,
    (realm, user): (&RealmId, UserId),
    client: &ClientId,
    ended: impl Fn(Option<Revision>) -> bool,
    way: Way,
) -> Result<Result<Stored<Users>, GrantDead>, Abort> {
    let Some(user) = user::get(read, realm, user)? else { return Ok(Err(GrantDead::UserGone)) };
    if let Some(obstacle) = obstacle::before_what_is_there(read, &user, way)? {
        return Ok(Err(Stopped::new(&user, obstacle).into()));
    }
    if ended(read.marker::<UserNotBefore>(&user.key)?) {
        return Ok(Err(GrantDead::UserEnded));
    }
    if ended(read.marker::<ConsentNotBefore>(&(realm.clone(), user.key.1, client.clone()))?) {
        return Ok(Err(GrantDead::ConsentRemoved));
    }
    Ok(Ok(user))
}

fn service(
    read: &impl Read,
    realm: &RealmId,
    service: ClientId,
    born: Revision,
    ended: impl Fn(Option<Revision>) -> bool,
) -> Result<Result<ClientId, GrantDead>, Abort> {
    let at = (realm.clone(), service);
    if ended(read.marker::<ClientNotBefore>(&at)?) {
        return Ok(Err(GrantDead::ServiceEnded));
    }
    let found = client::get(read, realm, &at.1)?;
    let alive = found.is_some_and(|found| found.row.active && born.0 > found.row.status_changed_revision);
    Ok(if alive { Ok(at.1) } else { Err(GrantDead::ServiceEnded) })
}
