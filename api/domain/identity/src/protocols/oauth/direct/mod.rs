//! Direct grants, in which the user authenticates at the token endpoint without a browser: with [a
//! password](PresentedPassword) (RFC 6749 §4.3) or [a certificate](PresentedCertificate).
//!
//! There is no consent prompt, so only clients that an administrator has given the grant type can use them.

mod certificate;
mod password;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, Tx};

pub use certificate::{CertificateGrantError, PresentedCertificate, redeem_certificate};
pub use password::{
    PasswordAttemptError, PasswordGrantError, PresentedPassword, begin_password_attempt, redeem_password,
};

use crate::audience::Audience;
use crate::client::{AuthenticatedClient, GrantType};
use crate::code::RedeemedGrant;
use crate::grant::{self, FirstToken, FirstTokenRequest, Grant, GrantError};
use crate::ids::UserId;
use crate::realm::Realms;
use crate::refresh;
use crate::scope::ScopeList;
use crate::session::Amr;
use crate::token::{self, GrantId, GroupLimit, PreviewRequest};

/// The parameters of a token request with a direct grant.
#[derive(Clone, Copy)]
pub struct DirectGrantRequest<'a> {
    /// The requested scopes; `None` or empty means all of the client's scopes.
    pub scopes: Option<&'a ScopeList>,
    /// The token's audience.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the grant's ID.
    pub grant: GrantId,
    /// Fresh random bytes for the refresh token's secret.
    pub secret: &'a [u8; 32],
}

impl std::fmt::Debug for DirectGrantRequest<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DirectGrantRequest").field("scopes", &self.scopes).finish_non_exhaustive()
    }
}

/// The user who has just authenticated, and the method used.
struct DirectAuthentication {
    user: UserId,
    amr: Amr,
    /// The grant type of the client's request.
    grant: GrantType,
    /// Whether the client may get a refresh token.
    allows_refresh_token: bool,
    /// The only groups of the user that tokens may include; `None` means all.
    groups: Option<GroupLimit>,
}

/// Creates the grant. It is stored only if a refresh token is issued.
fn create_grant(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    authentication: &DirectAuthentication,
    request: &DirectGrantRequest<'_>,
) -> Result<Result<RedeemedGrant, GrantError>, AbortError> {
    let DirectAuthentication { user, amr, grant, .. } = *authentication;
    let preview = PreviewRequest {
        client: client.stored(),
        user: Some(user),
        grant,
        scopes: request.scopes,
        expires_in: request.expires_in,
    };
    let scopes: ScopeList = match token::preview_scopes(tx, realm, &preview)? {
        Ok(scopes) => scopes
            .iter()
            .filter(|scope| authentication.allows_refresh_token || scope.as_str() != "offline_access")
            .cloned()
            .collect(),
        Err(error) => return Ok(Err(error.into())),
    };
    if scopes.is_empty() {
        return Ok(Err(GrantError::NoScope));
    }
    let record = Grant {
        client_id: client.id().to_string(),
        user: user.0.to_vec(),
        scope: scopes.to_string(),
        audience: request.audience.values().to_vec(),
        audience_open: request.audience.is_open(),
        auth_time_ms: tx.now().0,
        amr: vec![amr.stored()],
        created_revision: tx.revision().0,
        ..Grant::default()
    };
    let groups = authentication.groups.as_ref();
    let token_request = FirstTokenRequest { grant, audience: request.audience, expires_in: request.expires_in, groups };
    let FirstToken { permit, user, with_refresh_token } =
        match grant::authorize_first_token(tx, realm, client, (request.grant, &record), &token_request)? {
            // The scopes may have come from policies for groups that the limit excludes.
            Ok(first) if first.permit.scopes().is_empty() => return Ok(Err(GrantError::NoScope)),
            Ok(first) => first,
            Err(error) => return Ok(Err(error)),
        };
    let refresh = if with_refresh_token {
        Some(refresh::create_family(tx, realm, client, request.grant, record.clone(), request.secret)?)
    } else {
        None
    };
    Ok(Ok(RedeemedGrant {
        permit,
        refresh,
        grant: record,
        grant_id: request.grant,
        user,
        nonce: None,
        auth_time_requested: false,
    }))
}
