//! Reports the protocol mappers of a client and of its client scopes.

use serde_json::Value;

use super::inventory::Omissions;
use super::{array_field, get_field, get_str, get_strs};
use crate::import::RowVerdict;

/// Mappers that Keycloak adds to every client with a service account.
const DEFAULT_MAPPERS: [&str; 3] = ["Client ID", "Client Host", "Client IP Address"];
/// The client scopes that every realm has, and the claims or, for those without one, the types of their mappers.
const BUILT_IN_SCOPES: [&str; 9] =
    ["profile", "email", "address", "phone", "roles", "web-origins", "acr", "basic", "service_account"];
const STANDARD_CLAIMS: &str = "birthdate family_name given_name middle_name nickname preferred_username profile picture website \
    gender zoneinfo locale updated_at email email_verified phone_number phone_number_verified auth_time realm_access.roles \
    resource_access.${client_id}.roles client_id clientHost clientAddress oidc-full-name-mapper oidc-address-mapper \
    oidc-sub-mapper oidc-acr-mapper oidc-allowed-origins-mapper oidc-audience-resolve-mapper";
/// The optional scopes that Keycloak gives to every client, and whose claims Woad lacks.
const RARELY_REQUESTED_SCOPES: [&str; 2] = ["microprofile-jwt", "organization"];

/// Returns whether a mapper gives a claim that Woad has too, or that only Keycloak needs.
fn is_standard_mapper(mapper: &Value) -> bool {
    let claim = get_str(get_field(mapper, "config"), "claim.name");
    let name = if claim.is_empty() { get_str(mapper, "protocolMapper") } else { claim };
    STANDARD_CLAIMS.split_whitespace().any(|standard| standard == name)
}

/// Reports the mappers of a client and of its scopes, whose claims its tokens will lack.
pub(super) fn report(omissions: &mut Omissions, client: &Value, realm: &Value) {
    let id = get_str(client, "clientId");
    let mut report = |mapper: &Value, origin: &str| {
        let is_audience = get_str(mapper, "protocolMapper") == "oidc-audience-mapper";
        let remedy = if is_audience { "woadctl client update --default-audience" } else { "woadctl claim set" };
        let reason = format!(
            "tokens lack the claims of the mapper {}{origin}; {remedy} can replace it",
            get_str(mapper, "name")
        );
        omissions.add(RowVerdict::Urgent, "clients", id, reason);
    };
    for mapper in array_field(client, "protocolMappers") {
        let is_session_note = get_str(mapper, "protocolMapper") == "oidc-usersessionmodel-note-mapper";
        if !(is_session_note && DEFAULT_MAPPERS.contains(&get_str(mapper, "name"))) {
            report(mapper, "");
        }
    }
    let assigned = |member, realm_member| {
        if client.get(member).is_some() { get_strs(client, member) } else { get_strs(realm, realm_member) }
    };
    let mut names = assigned("optionalClientScopes", "defaultOptionalClientScopes");
    names.retain(|name| !RARELY_REQUESTED_SCOPES.contains(name));
    names.extend(assigned("defaultClientScopes", "defaultDefaultClientScopes"));
    for scope in array_field(realm, "clientScopes").iter().filter(|scope| get_str(scope, "protocol") != "saml") {
        let name = get_str(scope, "name");
        let mappers = array_field(scope, "protocolMappers").iter().filter(|_| names.contains(&name));
        for mapper in mappers.filter(|mapper| !(BUILT_IN_SCOPES.contains(&name) && is_standard_mapper(mapper))) {
            report(mapper, &format!(" of the scope {name}"));
        }
    }
}
