//! The first token of a grant.

use raft_store_core::{Abort, Read, Stored};

use super::{Grant, GrantDead, GrantUse, LiveGrant, live, permit};
use crate::audience::Audience;
use crate::client::{AuthenticatedClient, GrantType};
use crate::obstacle::Way;
use crate::realm::Realms;
use crate::token::{GrantId, GroupLimit, IssueRefused, Permit};
use crate::user::Users;

/// Why a client gets no token for a grant that is its own.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GrantRefused {
    /// The grant has ended. Clients are told only of [`GrantDead::Stopped`].
    #[error(transparent)]
    Dead(#[from] GrantDead),
    /// Nothing is left of the scopes that were asked for.
    #[error("none of these scopes is allowed")]
    NoScope,
    /// An audience that was not granted. INDIGO's text.
    #[error("The requested resource was not originally granted")]
    Audience,
    /// The token decision refused it.
    #[error(transparent)]
    Refused(#[from] IssueRefused),
}

/// How the client asks for the first token of its grant.
pub(crate) struct FirstUse<'a> {
    /// The grant type that it uses.
    pub(crate) grant: GrantType,
    /// The audiences asked for, a subset of those granted; empty: all of them.
    pub(crate) audience: &'a Audience,
    /// The access token's lifetime asked for, s; can only shorten it.
    pub(crate) expires_in: Option<u32>,
    /// As in [`GrantUse`]. No refresh token may come of a grant with such a limit, which is not kept.
    pub(crate) groups: Option<&'a GroupLimit>,
}

/// What the client gets.
pub(crate) struct First {
    /// Permission to issue the access token.
    pub(crate) permit: Permit,
    /// The user.
    pub(crate) user: Stored<Users>,
    /// Whether there is to be a refresh token as well.
    pub(crate) lasting: bool,
}

/// Permission for the first token of a grant, with all scopes that were granted.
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
