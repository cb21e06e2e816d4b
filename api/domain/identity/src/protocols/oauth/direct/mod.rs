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

use crate::authentication::session::Amr;
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::ids::UserId;
use crate::protocols::oauth::code::RedeemedGrant;
use crate::protocols::oauth::refresh;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::{self, FirstToken, FirstTokenRequest, Grant, GrantError};
use crate::tokens::scope::ScopeList;
use crate::tokens::token::{self, GrantId, GroupLimit, PreviewRequest};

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
    pub grant_id: GrantId,
    /// Fresh random bytes for the refresh token's secret.
    pub refresh_secret: &'a [u8; 32],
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
    grant_type: GrantType,
    /// Whether the client may get a refresh token.
    allows_refresh_token: bool,
    /// The only groups of the user that tokens may include; `None` means all.
    group_limit: Option<GroupLimit>,
}

/// Creates the grant. It is stored only if a refresh token is issued.
fn create_grant(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    authentication: &DirectAuthentication,
    request: &DirectGrantRequest<'_>,
) -> Result<Result<RedeemedGrant, GrantError>, AbortError> {
    let DirectAuthentication { user, amr, grant_type: grant, .. } = *authentication;
    let preview = PreviewRequest {
        client: client.stored(),
        user: Some(user),
        grant_type: grant,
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
    let groups = authentication.group_limit.as_ref();
    let token_request = FirstTokenRequest {
        grant_type: grant,
        audience: request.audience,
        expires_in: request.expires_in,
        group_limit: groups,
    };
    let FirstToken { permit, user, with_refresh_token } =
        match grant::authorize_first_token(tx, realm, client, request.grant_id, &record, &token_request)? {
            // The scopes may have come from policies for groups that the limit excludes.
            Ok(first) if first.permit.scopes().is_empty() => return Ok(Err(GrantError::NoScope)),
            Ok(first) => first,
            Err(error) => return Ok(Err(error)),
        };
    let refresh_token = if with_refresh_token {
        Some(refresh::create_family(tx, realm, client, request.grant_id, record.clone(), request.refresh_secret)?)
    } else {
        None
    };
    Ok(Ok(RedeemedGrant {
        permit,
        refresh_token,
        grant: record,
        grant_id: request.grant_id,
        user,
        nonce: None,
        auth_time_requested: false,
    }))
}
