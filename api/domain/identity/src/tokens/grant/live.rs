//! Whether a grant still counts.

use raft_store_core::{Abort, Read, Revision, Stored};

use super::Grant;
use crate::client::{self, ClientNotBefore, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::{self, Stopped, Way};
use crate::realm::RealmNotBefore;
use crate::restore;
use crate::token::{About, ConsentNotBefore};
use crate::user::{self, UserNotBefore, Users};

/// Why a grant is no longer valid. For logs; clients are told only of [`Self::Stopped`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GrantDead {
    /// It was made after the point to which the cluster was restored.
    #[error("grant made after the point that was restored")]
    NotRestored,
    /// Everything granted in the realm up to some time was ended.
    #[error("grants of the realm ended")]
    RealmEnded,
    /// Everything granted to the client up to some time was ended.
    #[error("grants of the client ended")]
    ClientEnded,
    /// Everything granted by the user up to some time was ended: by suspension, deletion or a new password.
    #[error("grants of the user ended")]
    UserEnded,
    /// The user took the approval back.
    #[error("approval was removed")]
    ConsentRemoved,
    /// The client is gone.
    #[error("client of the grant is gone")]
    ClientGone,
    /// The service that the grant is about is gone, suspended, or had its tokens ended.
    #[error("service of the grant is gone, or its tokens ended")]
    ServiceEnded,
    /// The user is gone.
    #[error("user of the grant is gone")]
    UserGone,
    /// Something stops the user.
    #[error(transparent)]
    Stopped(#[from] Stopped),
}

/// The subject of a valid grant's tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Behind {
    /// A person.
    Person(Box<Stored<Users>>),
    /// A client whose token was exchanged.
    Service(ClientId),
}

/// A person's grant that is valid, at one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveGrant {
    /// The client.
    pub client: Stored<Clients>,
    /// The user.
    pub user: Stored<Users>,
}

/// Whether a grant is valid that only a person can give. `way` is how it is used.
///
/// # Errors
/// Inner: see [`GrantDead`]. Outer: when storage fails.
pub fn live(read: &impl Read, realm: &RealmId, grant: &Grant, way: Way) -> Result<Result<LiveGrant, GrantDead>, Abort> {
    match behind(read, realm, grant, way)? {
        Ok((client, Behind::Person(user))) => Ok(Ok(LiveGrant { client, user: *user })),
        Ok((_, Behind::Service(_))) => Err(Abort::corrupt("grant of nobody")),
        Err(dead) => Ok(Err(dead)),
    }
}

/// Whether a grant is valid: nobody ended it, the client exists, and whom it is about exists and nothing stops them. A disabled
/// client is not checked for: it can't authenticate anywhere, and its grants are valid again once it is enabled.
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
