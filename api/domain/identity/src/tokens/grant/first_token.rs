//! Authorizes the first token of a grant.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::{ActiveUserGrant, Grant, GrantTokenRequest, InactiveGrantReason, authorize_token, validate_user_grant};
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::token::{GrantId, GroupLimit, IssueTokenError, TokenPermit};
use crate::users::access_blocker::AccessMethod;
use crate::users::user::Users;

/// The reason a client gets no token under its own grant.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GrantError {
    /// The grant is no longer valid. Clients learn the reason only for [`InactiveGrantReason::UserBlocked`].
    #[error(transparent)]
    Inactive(#[from] InactiveGrantReason),
    /// None of the requested scopes remains.
    #[error("none of these scopes is allowed")]
    NoScope,
    /// The requested audience was not granted. The message is INDIGO IAM's.
    #[error("The requested resource was not originally granted")]
    AudienceNotGranted,
    /// The token may not be issued.
    #[error(transparent)]
    Issue(#[from] IssueTokenError),
}

/// A client's request for the first token of its grant.
pub(crate) struct FirstTokenRequest<'a> {
    /// The grant type of the request.
    pub(crate) grant_type: GrantType,
    /// The requested audiences, a subset of those granted; empty means all of them.
    pub(crate) audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub(crate) expires_in: Option<u32>,
    /// The group limit, as in [`GrantTokenRequest`]. The limit is not stored, so a grant with one must not yield a
    /// refresh token.
    pub(crate) group_limit: Option<&'a GroupLimit>,
}

/// The authorization of a grant's first token.
pub(crate) struct FirstToken {
    /// Permission to issue the access token.
    pub(crate) permit: TokenPermit,
    pub(crate) user: StoredRecord<Users>,
    /// Whether a refresh token is to be issued as well.
    pub(crate) with_refresh_token: bool,
}

/// Authorizes the first token of a grant, with all granted scopes.
pub(crate) fn authorize_first_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    id: GrantId,
    record: &Grant,
    request: &FirstTokenRequest<'_>,
) -> Result<Result<FirstToken, GrantError>, AbortError> {
    let method = AccessMethod::from_grant(request.grant_type);
    let ActiveUserGrant { user, .. } = match validate_user_grant(read, &realm.key, record, method)? {
        Ok(active) => active,
        Err(reason) => return Ok(Err(reason.into())),
    };
    let Some(audience) = record.narrow_audience(request.audience) else {
        return Ok(Err(GrantError::AudienceNotGranted));
    };
    let scopes = record.scopes()?;
    let FirstTokenRequest { grant_type: grant, expires_in, group_limit: groups, .. } = *request;
    let request =
        GrantTokenRequest { grant_type: grant, scopes: &scopes, audience: &audience, expires_in, group_limit: groups };
    Ok(authorize_token(read, realm, client, id, record, &request)?.map_err(GrantError::from).map(|permit| {
        let with_refresh_token =
            permit.scopes().has("offline_access") && client.record().allows_grant(GrantType::RefreshToken);
        FirstToken { permit, user, with_refresh_token }
    }))
}
