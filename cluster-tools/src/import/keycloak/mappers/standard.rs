//! Recognises the mappers whose claims a client with `keycloak_claims` gets anyway.

use serde_json::Value;

use super::MapperContext;
use crate::import::keycloak::{get_field, get_str};

/// The claims that come from a user's own fields: the claim, Keycloak's name for the field, and the releasing scope.
const PROFILE_CLAIMS: [(&str, &str, &str); 5] = [
    ("preferred_username", "username", "profile"),
    ("given_name", "firstName", "profile"),
    ("family_name", "lastName", "profile"),
    ("email", "email", "email"),
    ("email_verified", "emailVerified", "email"),
];
/// The built-in scopes with mappers for attributes that most realms do not use.
const ATTRIBUTE_SCOPES: [&str; 2] = ["profile", "phone"];
/// The mappers that give a claim which every token has, or which only Keycloak needs.
const BUILT_IN_TYPES: [&str; 4] =
    ["oidc-sub-mapper", "oidc-acr-mapper", "oidc-allowed-origins-mapper", "oidc-audience-resolve-mapper"];
/// The claims that Keycloak's own mappers take from the session.
const SESSION_CLAIMS: [&str; 5] = ["auth_time", "client_id", "clientId", "clientHost", "clientAddress"];

/// Returns whether a mapper needs no custom claim. `scope` is empty for a mapper of the client itself.
pub(super) fn is_standard(mapper: &Value, scope: &str, context: &MapperContext<'_>) -> bool {
    let config = get_field(mapper, "config");
    let claim = get_str(config, "claim.name");
    let is_released_by = |name: &str| scope == name || context.scopes.iter_defaults().any(|default| default == name);
    match get_str(mapper, "protocolMapper") {
        "oidc-usermodel-attribute-mapper" | "oidc-usermodel-property-mapper" => {
            let attribute = get_str(config, "user.attribute");
            match PROFILE_CLAIMS.iter().find(|(_, field, _)| *field == attribute) {
                Some((standard, _, releasing)) => claim == *standard && is_released_by(releasing),
                None => {
                    ATTRIBUTE_SCOPES.contains(&scope)
                        && is_built_in_claim(claim)
                        && !context.attributes.is_used(attribute)
                }
            }
        }
        "oidc-full-name-mapper" => is_released_by("profile"),
        "oidc-usermodel-realm-role-mapper" => {
            claim == "realm_access.roles" && get_str(config, "usermodel.realmRoleMapping.rolePrefix").is_empty()
        }
        "oidc-usermodel-client-role-mapper" => {
            let owner = claim.strip_prefix("resource_access.").and_then(|rest| rest.strip_suffix(".roles"));
            let source = get_str(config, "usermodel.clientRoleMapping.clientId");
            (owner == Some("${client_id}") || owner == Some(source))
                && get_str(config, "usermodel.clientRoleMapping.rolePrefix").is_empty()
        }
        "oidc-usersessionmodel-note-mapper" => SESSION_CLAIMS.contains(&claim),
        other => BUILT_IN_TYPES.contains(&other),
    }
}

fn is_built_in_claim(claim: &str) -> bool {
    "birthdate middle_name nickname profile picture website gender zoneinfo locale updated_at phone_number \
     phone_number_verified"
        .split(' ')
        .any(|built_in| built_in == claim)
}
