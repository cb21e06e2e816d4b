//! The names that custom claims may have.

use super::error::CustomClaimError;
use super::kinds::ClaimDestination;
use super::limits::MAX_NAME_BYTES;
use crate::tokens::token::AARC_CLAIMS;

/// Claims by which Woad or a client library decides what a token is, whom it is for, or what it allows.
const RESERVED: &str = "iss sub aud exp nbf iat jti azp client_id scope scp nonce auth_time acr amr sid kid events \
    at_hash c_hash s_hash cnf act may_act active token_type email_verified phone_number_verified sector proxy_groups \
    roles_of realm_access resource_access authorization_details _claim_names _claim_sources hook_claims";

/// Claims by which services other than the client grant access, besides [`AARC_CLAIMS`].
const PROTECTED: [&str; 6] = ["groups", "roles", "attr", "eduperson_assurance", "schac_home_organization", "username"];

/// Keycloak's role claims. A custom claim of such a name can only remove roles from the standard one.
pub(crate) const ROLE_FILTERS: [&str; 2] = ["realm_access", "resource_access"];

/// Whether an owner may define the claims that list roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RolesClaimPolicy {
    Protected,
    /// The owner is a client with Keycloak's claims. It may define the [`ROLE_FILTERS`], and `roles` for the access
    /// tokens of its own audiences.
    Keycloak,
}

/// Checks the name of a claim that a hook adds to a token.
pub(crate) fn validate_hook_claim(name: &str) -> Result<(), CustomClaimError> {
    validate(name, ClaimDestination::AccessToken as u32, RolesClaimPolicy::Protected)
}

/// Checks a claim's name. Letter case is ignored, because some JSON libraries ignore it.
pub(super) fn validate(name: &str, destinations: u32, policy: RolesClaimPolicy) -> Result<(), CustomClaimError> {
    // `=` separates a SAML attribute from its claim.
    if !(1..=MAX_NAME_BYTES).contains(&name.len()) || !name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'=')
    {
        return Err(CustomClaimError::InvalidName);
    }
    if ROLE_FILTERS.contains(&name) {
        return match policy {
            RolesClaimPolicy::Keycloak => Ok(()),
            RolesClaimPolicy::Protected => Err(CustomClaimError::NeedsKeycloakClaims(name.to_owned())),
        };
    }
    let folded = name.to_ascii_lowercase();
    if folded.starts_with("wlcg.") || RESERVED.split(' ').any(|reserved| reserved == folded) {
        return Err(CustomClaimError::ReservedName(name.to_owned()));
    }
    let is_exempt = name == "roles" && policy == RolesClaimPolicy::Keycloak;
    let reaches_services = (ClaimDestination::AccessToken.is_in(destinations) && !is_exempt)
        || ClaimDestination::Introspection.is_in(destinations);
    if reaches_services && PROTECTED.iter().chain(&AARC_CLAIMS).any(|protected| *protected == folded) {
        return Err(CustomClaimError::ProtectedName(name.to_owned()));
    }
    Ok(())
}
