//! Grants: the access that a user has given a client. Each code and refresh family holds a grant, and is valid only as
//! long as the grant is.

#[cfg(test)]
mod golden_test;
#[cfg(test)]
mod race_test;
#[cfg(test)]
mod recreated_client_test;

mod first_token;
mod record;
mod validate;

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, StoredRecord, Tx};

use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::ids::RealmId;
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::scope::ScopeList;
use crate::tokens::token::{
    self, ExchangedSubject, GrantId, GroupLimit, IssueTokenError, IssueTokenRequest, TokenPermit, TokenSubject,
    UserSubject,
};

pub use first_token::GrantError;
pub(crate) use first_token::{FirstToken, FirstTokenRequest, authorize_first_token};
pub use record::Grant;
pub use validate::{ActiveUserGrant, GrantSubject, InactiveGrantReason, validate_user_grant};
pub(crate) use validate::{is_revoked, validate};

impl fmt::Display for GrantId {
    /// Writes the ID in base64url, as in a `jti`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&BASE64_URL_SAFE_NO_PAD.encode(self.0))
    }
}

/// A client's request for a token under a grant.
pub(crate) struct GrantTokenRequest<'a> {
    /// The grant type of the request.
    pub(crate) grant_type: GrantType,
    /// The scopes, a subset of those granted.
    pub(crate) scopes: &'a ScopeList,
    /// The audience, a subset of that granted.
    pub(crate) audience: &'a Audience,
    /// The requested token lifetime in seconds. It can only shorten the default.
    pub(crate) expires_in: Option<u32>,
    /// The only groups of the user that the token may include; `None` means all.
    pub(crate) group_limit: Option<&'a GroupLimit>,
}

/// Returns a permit to issue a token under a valid grant. As for every token, `token::decide` makes the decision.
pub(crate) fn authorize_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    id: GrantId,
    grant: &Grant,
    requested: &GrantTokenRequest<'_>,
) -> Result<Result<TokenPermit, IssueTokenError>, AbortError> {
    let subject = if grant.is_exchanged() {
        TokenSubject::Exchanged(ExchangedSubject {
            subject: grant.subject()?,
            grant_id: Some(id),
            actors: grant.actors.clone(),
            group_limit: requested.group_limit.cloned(),
            auth_time_ms: Some(grant.auth_time_ms).filter(|auth_time_ms| *auth_time_ms != 0),
            amr: grant.amr()?,
            upstream_acr: grant.upstream_acr.clone(),
        })
    } else {
        let user = grant.user()?;
        let amr = grant.amr()?;
        let groups = requested.group_limit.cloned();
        TokenSubject::User(UserSubject {
            user,
            grant_id: id,
            auth_time_ms: grant.auth_time_ms,
            amr,
            upstream_acr: grant.upstream_acr.clone(),
            group_limit: groups,
        })
    };
    let request = IssueTokenRequest {
        client,
        subject,
        grant_type: requested.grant_type,
        scopes: Some(requested.scopes),
        audience: requested.audience,
        expires_in: requested.expires_in,
    };
    Ok(token::decide(read, realm, &request)?
        .map(|permit| permit.with_sid(&grant.sid).with_claims(grant.claims.clone())))
}

/// Revokes a grant: its refresh family and every access token issued so far.
pub(crate) fn revoke(tx: &mut Tx<'_>, realm: &RealmId, id: GrantId) -> Result<(), AbortError> {
    let key = (realm.clone(), id);
    tx.delete::<RefreshFamilies>(&key)?;
    token::revoke_grant_tokens(tx, realm, id)
}
