//! Authorizes the first token of a grant.

use raft_store_core::{Abort, Read, Stored};

use super::{Grant, GrantDead, GrantUse, LiveGrant, live, permit};
use crate::audience::Audience;
use crate::client::{AuthenticatedClient, GrantType};
use crate::obstacle::Way;
use crate::realm::Realms;
use crate::token::{GrantId, GroupLimit, IssueRefused, Permit};
use crate::user::Users;

/// The reason a client gets no token under its own grant.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GrantRefused {
    /// The grant is no longer valid. Clients learn the reason only for [`GrantDead::Stopped`].
    #[error(transparent)]
    Dead(#[from] GrantDead),
    /// None of the requested scopes remains.
    #[error("none of these scopes is allowed")]
    NoScope,
    /// The requested audience was not granted. The message is INDIGO IAM's.
    #[error("The requested resource was not originally granted")]
    Audience,
    /// The token may not be issued.
    #[error(transparent)]
    Refused(#[from] IssueRefused),
}

/// A client's request for the first token of its grant.
pub(crate) struct FirstUse<'a> {
    /// The grant type of the request.
    pub(crate) grant: GrantType,
    /// The requested audiences, a subset of those granted; empty means all of them.
    pub(crate) audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub(crate) expires_in: Option<u32>,
    /// The group limit, as in [`GrantUse`]. The limit is not stored, so a grant with one must not yield a refresh
    /// token.
    pub(crate) groups: Option<&'a GroupLimit>,
}

/// The authorization of a grant's first token.
pub(crate) struct First {
    /// Permission to issue the access token.
    pub(crate) permit: Permit,
    /// The user.
    pub(crate) user: Stored<Users>,
    /// Whether a refresh token is to be issued as well.
    pub(crate) lasting: bool,
}

/// Authorizes the first token of a grant, with all granted scopes.
pub(crate) fn first(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    (id, held): (GrantId, &Grant),
    wanted: &FirstUse<'_>,
) -> Result<Result<First, GrantRefused>, Abort> {
    let way = Way::of_grant(wanted.grant, false);
    let LiveGrant { user, .. } = match live(read, &realm.key, held, way)? {
        Ok(live) => live,
        Err(dead) => return Ok(Err(dead.into())),
    };
    let Some(audience) = held.narrow(wanted.audience) else { return Ok(Err(GrantRefused::Audience)) };
    let scopes = held.scopes()?;
    let FirstUse { grant, expires_in, groups, .. } = *wanted;
    let wanted = GrantUse { grant, scopes: &scopes, audience: &audience, expires_in, groups };
    Ok(permit(read, realm, client, (id, held), &wanted)?.map_err(GrantRefused::from).map(|permit| {
        let lasting = permit.scopes().has("offline_access") && client.record().may_use(GrantType::RefreshToken);
        First { permit, user, lasting }
    }))
}
