//! Grants: the access that a user has given a client. Each code and refresh family holds a grant, and is valid only as
//! long as the grant is.

#[cfg(test)]
mod golden_test;
#[cfg(test)]
mod race_test;
#[cfg(test)]
mod successor_test;

mod first;
mod live;
mod record;

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read, Stored, Tx};

use crate::audience::Audience;
use crate::client::{AuthenticatedClient, GrantType};
use crate::ids::RealmId;
use crate::realm::Realms;
use crate::refresh::RefreshFamilies;
use crate::scope::ScopeList;
use crate::token::{self, Ask, ExchangedSubject, GrantId, GroupLimit, IssueRefused, Permit, Subject, UserSubject};

pub use first::GrantRefused;
pub(crate) use first::{First, FirstUse, first};
pub(crate) use live::behind;
pub use live::{Behind, GrantDead, LiveGrant, live};
pub use record::Grant;

impl fmt::Display for GrantId {
    /// Writes the ID in base64url, as in a `jti`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&BASE64_URL_SAFE_NO_PAD.encode(self.0))
    }
}

/// A client's request for a token under a grant.
pub(crate) struct GrantUse<'a> {
    /// The grant type of the request.
    pub(crate) grant: GrantType,
    /// The scopes, a subset of those granted.
    pub(crate) scopes: &'a ScopeList,
    /// The audience, a subset of that granted.
    pub(crate) audience: &'a Audience,
    /// The requested token lifetime in seconds. It can only shorten the default.
    pub(crate) expires_in: Option<u32>,
    /// The only groups of the user that the token may include; `None` means all.
    pub(crate) groups: Option<&'a GroupLimit>,
}

/// Returns a permit to issue a token under a valid grant. As for every token, `token::decide` makes the decision.
pub(crate) fn permit(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    (id, grant): (GrantId, &Grant),
    wanted: &GrantUse<'_>,
) -> Result<Result<Permit, IssueRefused>, Abort> {
    let subject = if grant.is_exchanged() {
        Subject::Exchanged(ExchangedSubject {
            about: grant.about()?,
            grant: Some(id),
            actors: grant.actors.clone(),
            groups: wanted.groups.cloned(),
            auth_time_ms: Some(grant.auth_time_ms).filter(|at| *at != 0),
            amr: grant.amr()?,
        })
    } else {
        let (user, amr) = (grant.user()?, grant.amr()?);
        let groups = wanted.groups.cloned();
        Subject::User(UserSubject { user, grant: id, auth_time_ms: grant.auth_time_ms, amr, groups })
    };
    let ask = Ask {
        client,
        subject,
        grant: wanted.grant,
        scopes: Some(wanted.scopes),
        audience: wanted.audience,
        expires_in: wanted.expires_in,
    };
    Ok(token::decide(read, realm, &ask)?.map(|permit| permit.in_session(&grant.sid).with_claims(grant.claims.clone())))
}

/// Revokes a grant: its refresh family and every access token issued so far.
pub(crate) fn end(tx: &mut Tx<'_>, realm: &RealmId, id: GrantId) -> Result<(), Abort> {
    let key = (realm.clone(), id);
    tx.delete::<RefreshFamilies>(&key)?;
    token::end_tokens(tx, realm, id)
}
