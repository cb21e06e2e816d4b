//! The names that custom claims may have.

use super::error::CustomClaimError;
use super::kinds::ClaimDestination;
use super::limits::MAX_NAME_BYTES;
use crate::tokens::token::AARC_CLAIMS;

/// Claims by which Woad or a client library decides what a token is, whom it is for, or what it allows.
const RESERVED: &str = "iss sub aud exp nbf iat jti azp client_id scope scp nonce auth_time acr amr sid kid events \
    at_hash c_hash s_hash cnf act may_act active token_type email_verified phone_number_verified sector proxy_groups \
    roles_of realm_access resource_access authorization_details _claim_names _claim_sources";

/// Claims by which services other than the client grant access, besides [`AARC_CLAIMS`].
const PROTECTED: [&str; 5] = ["groups", "roles", "attr", "eduperson_assurance", "username"];

/// Whether an owner may define `roles` for access tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RolesClaimPolicy {
    Protected,
    /// The owner is a client with Keycloak's claims. Only tokens for its own audiences get the claim.
    OwnAudience,
}

/// Checks a claim's name. Letter case is ignored, because some JSON libraries ignore it.
pub(super) fn validate(name: &str, destinations: u32, policy: RolesClaimPolicy) -> Result<(), CustomClaimError> {
    // `=` separates a SAML attribute from its claim.
    if !(1..=MAX_NAME_BYTES).contains(&name.len()) || !name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'=')
    {
        return Err(CustomClaimError::InvalidName);
    }
    let folded = name.to_ascii_lowercase();
    if folded.starts_with("wlcg.") || RESERVED.split(' ').any(|reserved| reserved == folded) {
        return Err(CustomClaimError::ReservedName(name.to_owned()));
    }
    let is_exempt = name == "roles" && policy == RolesClaimPolicy::OwnAudience;
    let reaches_services = (ClaimDestination::AccessToken.is_in(destinations) && !is_exempt)
        || ClaimDestination::Introspection.is_in(destinations);
    if reaches_services && PROTECTED.iter().chain(&AARC_CLAIMS).any(|protected| *protected == folded) {
        return Err(CustomClaimError::ProtectedName(name.to_owned()));
    }
    Ok(())
}
