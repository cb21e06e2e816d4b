//! Recognises the mappers whose claims a client with `keycloak_claims` gets anyway.

use serde_json::Value;

use super::MapperContext;
use crate::import::keycloak::{get_field, get_str};

pub(super) const REALM_ACCESS: &str = "realm_access";
pub(super) const RESOURCE_ACCESS: &str = "resource_access";
pub(in crate::import::keycloak) const ROLE_CLAIMS: [&str; 2] = [REALM_ACCESS, RESOURCE_ACCESS];
/// The claims that come from a user's own fields: the claim, Keycloak's name for the field, and the releasing scope.
pub(super) const PROFILE_CLAIMS: [(&str, &str, &str); 5] = [
    ("preferred_username", "username", "profile"),
    ("given_name", "firstName", "profile"),
    ("family_name", "lastName", "profile"),
    ("email", "email", "email"),
    ("email_verified", "emailVerified", "email"),
];
/// The built-in scopes with mappers for attributes that most realms do not use, and the claims of those mappers.
const ATTRIBUTE_SCOPES: [&str; 2] = ["profile", "phone"];
const ATTRIBUTE_CLAIMS: &str = "birthdate middle_name nickname profile picture website gender zoneinfo locale updated_at \
    phone_number phone_number_verified";
/// The mappers that give a claim which every token has, or which only Keycloak needs.
const BUILT_IN_TYPES: [&str; 4] =
    ["oidc-sub-mapper", "oidc-acr-mapper", "oidc-allowed-origins-mapper", "oidc-audience-resolve-mapper"];

/// The relation of a mapper to the standard claims.
pub(super) enum MapperKind {
    /// The mapper releases this standard claim.
    Standard(&'static str),
    /// The mapper has no effect that Woad's tokens lack.
    Redundant,
    /// The mapper describes a service account's request, which no custom claim can.
    ServiceAccountNote,
    Custom,
}

/// Classifies a mapper. `scope` is empty for a mapper of the client itself.
pub(super) fn classify(mapper: &Value, scope: &str, context: &MapperContext<'_>) -> MapperKind {
    let config = get_field(mapper, "config");
    let claim = get_str(config, "claim.name");
    let is_released_by = |name: &str| scope == name || context.scopes.iter_defaults().any(|default| default == name);
    let is_unset = |member| get_str(config, member).is_empty();
    match get_str(mapper, "protocolMapper") {
        "oidc-usermodel-attribute-mapper" | "oidc-usermodel-property-mapper" => {
            let attribute = get_str(config, "user.attribute");
            let is_built_in =
                ATTRIBUTE_SCOPES.contains(&scope) && ATTRIBUTE_CLAIMS.split(' ').any(|name| name == claim);
            match PROFILE_CLAIMS.into_iter().find(|(_, field, _)| *field == attribute) {
                Some((name, _, releasing)) if name == claim && is_released_by(releasing) => MapperKind::Standard(name),
                None if is_built_in && !context.attributes.is_used(attribute) => MapperKind::Redundant,
                _ => MapperKind::Custom,
            }
        }
        "oidc-full-name-mapper" if is_released_by("profile") => MapperKind::Standard("name"),
        "oidc-usermodel-realm-role-mapper"
            if claim == "realm_access.roles" && is_unset("usermodel.realmRoleMapping.rolePrefix") =>
        {
            MapperKind::Standard(REALM_ACCESS)
        }
        "oidc-usermodel-client-role-mapper" if is_unset("usermodel.clientRoleMapping.rolePrefix") => {
            match claim.strip_prefix("resource_access.").and_then(|rest| rest.strip_suffix(".roles")) {
                Some(owner)
                    if ["${client_id}", get_str(config, "usermodel.clientRoleMapping.clientId")].contains(&owner) =>
                {
                    MapperKind::Standard(RESOURCE_ACCESS)
                }
                _ => MapperKind::Custom,
            }
        }
        "oidc-usersessionmodel-note-mapper" => match claim {
            "auth_time" | "client_id" => MapperKind::Redundant,
            "clientId" | "clientHost" | "clientAddress" => MapperKind::ServiceAccountNote,
            _ => MapperKind::Custom,
        },
        other if BUILT_IN_TYPES.contains(&other) => MapperKind::Redundant,
        _ => MapperKind::Custom,
    }
}
