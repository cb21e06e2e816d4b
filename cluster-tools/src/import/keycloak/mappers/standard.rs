//! Recognises the mappers whose claims a client with `keycloak_claims` gets anyway, and withholds such a claim where
//! Keycloak did not release it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use woad_admin_api::claim::SetClaimRequest;

use super::translate::{format_literal, quote};
use super::{ACCESS_TOKEN, MapperContext, TOKEN_DESTINATIONS};
use crate::import::keycloak::{get_field, get_str};

const REALM_ACCESS: &str = "realm_access";
const RESOURCE_ACCESS: &str = "resource_access";
pub(super) const ROLE_CLAIMS: [&str; 2] = [REALM_ACCESS, RESOURCE_ACCESS];
/// The claims that come from a user's own fields: the claim, Keycloak's name for the field, and the releasing scope.
const PROFILE_CLAIMS: [(&str, &str, &str); 5] = [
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

/// The tokens in which a client's mappers release one standard claim.
#[derive(Default)]
struct ClaimRelease<'a> {
    destinations: BTreeSet<&'static str>,
    /// The scopes of which a token needs one. `None` stands for every token.
    scopes: BTreeSet<Option<&'a str>>,
}

/// The standard claims that a client's mappers release.
#[derive(Default)]
pub(super) struct StandardClaims<'a>(BTreeMap<&'static str, ClaimRelease<'a>>);

fn define(
    expression: String,
    value_type: &str,
    destinations: impl IntoIterator<Item = &'static str>,
) -> SetClaimRequest {
    let destinations = destinations.into_iter().map(str::to_owned).collect();
    SetClaimRequest { expression, value_type: value_type.to_owned(), destinations }
}

impl<'a> StandardClaims<'a> {
    pub(super) fn add(&mut self, claim: &'static str, scope: Option<&'a str>, destinations: &[&'static str]) {
        let release = self.0.entry(claim).or_default();
        release.destinations.extend(destinations);
        release.scopes.insert(scope);
    }

    /// Adds the claims of the built-in scope `roles`, for an export that does not define it.
    pub(super) fn add_built_in_roles(&mut self, scope: Option<&'a str>) {
        for claim in ROLE_CLAIMS {
            self.add(claim, scope, &[ACCESS_TOKEN]);
        }
    }

    /// Lists the standard claims that a scope releases in Woad, although no mapper does.
    pub(super) fn list_unmapped(&self, scope: &str) -> impl Iterator<Item = &'static str> {
        let claims =
            PROFILE_CLAIMS.into_iter().map(|(claim, _, releasing)| (claim, releasing)).chain([("name", "profile")]);
        claims
            .filter(move |(claim, releasing)| *releasing == scope && !self.0.contains_key(claim))
            .map(|(claim, _)| claim)
    }

    /// Returns the claim that narrows one of the role claims to what Keycloak released, if that is less.
    fn build_role_filter(&self, claim: &str, context: &MapperContext<'_>) -> Option<SetClaimRequest> {
        let Some(release) = self.0.get(claim).filter(|release| !release.destinations.is_empty()) else {
            return Some(define("none".to_owned(), "object", TOKEN_DESTINATIONS));
        };
        // The client can read its own access token, so only that one needs a separate decision.
        if !release.destinations.contains(ACCESS_TOKEN) {
            return Some(define("none".to_owned(), "object", [ACCESS_TOKEN]));
        }
        let allowed = context.allowed_realm_roles.as_ref().filter(|_| claim == REALM_ACCESS);
        let roles = match allowed {
            Some(allowed) => format!("{{'roles': {}}}", format_literal(&allowed.iter().copied().collect())),
            None if claim == REALM_ACCESS => "{'roles': realm_roles}".to_owned(),
            None => "{client.id: {'roles': roles}}".to_owned(),
        };
        let conditions: Option<Vec<_>> =
            release.scopes.iter().map(|scope| scope.map(|name| format!("{} in scopes", quote(name)))).collect();
        let expression = match conditions {
            Some(conditions) => format!("{roles} if {} else none", conditions.join(" or ")),
            None => allowed.map(|_| roles)?,
        };
        Some(define(expression, "object", TOKEN_DESTINATIONS))
    }

    /// Returns the custom claims that withhold standard ones.
    pub(super) fn to_restrictions(&self, context: &MapperContext<'_>) -> Vec<(&'static str, SetClaimRequest)> {
        let role_filters =
            ROLE_CLAIMS.into_iter().filter_map(|claim| Some((claim, self.build_role_filter(claim, context)?)));
        // `email_verified` follows `email`.
        let others = self.0.iter().filter(|(claim, _)| !ROLE_CLAIMS.contains(claim) && **claim != "email_verified");
        let others = others.filter_map(|(claim, release)| {
            let withheld: Vec<_> =
                TOKEN_DESTINATIONS.into_iter().filter(|name| !release.destinations.contains(name)).collect();
            (!withheld.is_empty()).then(|| (*claim, define("none".to_owned(), "string", withheld)))
        });
        role_filters.chain(others).collect()
    }
}
