//! Estimates a token's size and the roles that it would have.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::access_token;
use super::explain::{PreviewRequest, preview_scopes};
use super::issuance_decision::{DecisionInput, IssuePoint, decide_with};
use super::jti::GrantId;
use super::subject::{TokenSubject, UserSubject};
use crate::authentication::session::Amr;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;

/// The size in bytes from which a token leaves little room in the 8 KiB that many proxies allow for a header.
pub const LARGE_TOKEN_BYTES: usize = 4096;
/// The encoded size of the header and a 2048-bit RSA signature.
const JWT_OVERHEAD_BYTES: usize = 420;

/// The estimated size of a user's access token, and the roles in the tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenSizeEstimate {
    /// The application roles, such as `wiki/editor`, including those that only the ID token has.
    pub roles: Vec<String>,
    /// The approximate size of the access token in bytes.
    pub bytes: usize,
}

/// Estimates the token that a user would get. Returns `None` if no token would be issued, or if its subject is not a
/// user.
///
/// # Errors
/// When storage fails.
pub fn estimate_size(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &PreviewRequest<'_>,
    audience: &Audience,
) -> Result<Option<TokenSizeEstimate>, AbortError> {
    let (Some(user), Ok(scopes)) = (request.user, preview_scopes(read, realm, request)?) else { return Ok(None) };
    let grant = GrantId([0; 16]);
    let amr = vec![Amr::Password, Amr::OneTimePassword];
    let subject = TokenSubject::User(UserSubject {
        upstream_acr: String::new(),
        user,
        grant_id: grant,
        auth_time_ms: read.now().0,
        amr,
        group_limit: None,
    });
    let client = request.client;
    let method = request.client.row.auth_method()?;
    let input = DecisionInput {
        issue_point: IssuePoint::of(read),
        client,
        auth_method: method,
        subject: &subject,
        grant_type: request.grant_type,
        scopes: Some(&scopes),
        audience,
        expires_in: None,
    };
    let Ok(permit) = decide_with(read, realm, &input)? else { return Ok(None) };
    let jti = permit.build_jti(permit.issue_point.revision, Some(grant), [0; 16]);
    Ok(access_token::build_claims(&permit, &jti, permit.issue_point.now).ok().map(|(_, claims)| TokenSizeEstimate {
        roles: permit.roles.names().into_iter().collect(),
        bytes: claims.len().div_ceil(3) * 4 + JWT_OVERHEAD_BYTES,
    }))
}
