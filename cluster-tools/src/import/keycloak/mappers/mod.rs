//! Translates the protocol mappers of a client and of its client scopes into custom claims and default audiences.
//!
//! The mappers of a scope become claims of each client that has the scope. A claim of the scope itself would change the
//! tokens of the clients that the realm already has.

mod attribute_usage;
mod merge;
mod restrictions;
mod standard;
mod translate;

use std::collections::BTreeSet;

use serde_json::Value;
use woad_admin_api::claim::SetClaimRequest;
use woad_admin_api::import::{MAX_AUDIENCE_BYTES, MAX_AUDIENCES};

use super::client_scopes::{AssignedScope, ClientScopes};
use super::inventory::Omissions;
use super::{array_field, get_bool, get_field, get_str, is_set};
use crate::import::RowVerdict;
pub(super) use attribute_usage::AttributeUsage;
use merge::MergedClaims;
use restrictions::{ClaimRelease, StandardClaims};
use standard::MapperKind;
pub(super) use standard::ROLE_CLAIMS;

const ACCESS_TOKEN: &str = "access_token";
const INTROSPECTION: &str = "introspection";
const TOKEN_DESTINATIONS: [&str; 3] = [ACCESS_TOKEN, "id_token", "userinfo"];
/// The scopes that release a claim in Woad, and have no such meaning in Keycloak.
const RELEASING_SCOPES: [(&str, &str); 4] =
    [("groups", "groups"), ("attr", "attr"), ("ssh-keys", "ssh_keys"), ("eduperson_assurance", "eduperson_assurance")];
/// The optional scopes that Keycloak gives to every client, and that few of them request.
const RARELY_REQUESTED_SCOPES: [&str; 2] = ["microprofile-jwt", "organization"];
/// The maximum nesting of a claim that an expression can build.
const MAX_CLAIM_DEPTH: usize = 8;

/// The facts about a client and its realm on which the translation of a mapper depends.
pub(super) struct MapperContext<'a> {
    pub(super) client_id: &'a str,
    pub(super) scopes: &'a ClientScopes<'a>,
    pub(super) attributes: &'a AttributeUsage<'a>,
    /// The only realm roles that the client may see, if `fullScopeAllowed` is off.
    pub(super) allowed_realm_roles: Option<BTreeSet<&'a str>>,
    pub(super) other_clients_with_roles: Vec<&'a str>,
}

/// The counterparts of a client's mappers.
#[derive(Default)]
pub(super) struct TranslatedMappers<'a> {
    /// The custom claims, beginning with those that withhold standard claims.
    pub(super) claims: Vec<(String, SetClaimRequest)>,
    /// The audiences, each with the scope that a token needs for it.
    pub(super) audiences: BTreeSet<(Option<&'a str>, &'a str)>,
    /// The other clients whose roles a mapper puts in `resource_access`.
    pub(super) role_owners: Vec<&'a str>,
}

/// The state of translating one client's mappers.
struct MapperTranslator<'a, 'o> {
    context: &'o MapperContext<'a>,
    omissions: &'o mut Omissions,
    claims: MergedClaims<'a>,
    standard_claims: StandardClaims<'a>,
    audiences: BTreeSet<(Option<&'a str>, &'a str)>,
}

fn list_destinations(config: &Value) -> Vec<&'static str> {
    let in_access_token = is_set(config, "access.token.claim");
    let in_id_token = is_set(config, "id.token.claim");
    let destinations = [
        (ACCESS_TOKEN, in_access_token),
        ("id_token", in_id_token),
        ("userinfo", get_bool(config, "userinfo.token.claim").unwrap_or(in_id_token)),
        // Introspection returns the claims of the access token anyway.
        (INTROSPECTION, !in_access_token && is_set(config, "introspection.token.claim")),
    ];
    destinations.into_iter().filter(|(_, is_included)| *is_included).map(|(name, _)| name).collect()
}

impl<'a> MapperTranslator<'a, '_> {
    fn report(&mut self, verdict: RowVerdict, reason: String) {
        self.omissions.add(verdict, "clients", self.context.client_id, reason);
    }

    fn add_audience(&mut self, config: &'a Value, scope: Option<&AssignedScope<'a>>, label: &str) {
        let names = ["included.client.audience", "included.custom.audience"].map(|member| get_str(config, member));
        let Some(audience) = names.into_iter().find(|name| !name.is_empty()) else { return };
        let is_valid =
            audience.len() <= MAX_AUDIENCE_BYTES && !audience.contains(|c: char| c.is_whitespace() || c.is_control());
        if !is_valid || self.audiences.len() >= MAX_AUDIENCES {
            let reason = format!(
                "tokens lack the audience of {label}: a client can have {MAX_AUDIENCES}, each without spaces and of at \
                 most {MAX_AUDIENCE_BYTES} bytes"
            );
            self.report(RowVerdict::Urgent, reason);
        } else if is_set(config, "access.token.claim") {
            self.audiences.insert((scope.filter(|scope| !scope.is_default).map(|scope| scope.name), audience));
        }
        if is_set(config, "id.token.claim") && audience != self.context.client_id {
            self.report(RowVerdict::Urgent, format!("ID tokens lack the audience {audience} of {label}"));
        }
    }

    fn add_claims(&mut self, mapper: &'a Value, scope: Option<&AssignedScope<'a>>, label: &str) -> Result<(), String> {
        for mut value in translate::translate(mapper, self.context)? {
            if let Some(condition) = scope.and_then(restrictions::format_role_condition) {
                let empty = if value.value_type == "list" { "[]" } else { "none" };
                value.expression = format!("(({}) if {condition} else {empty})", value.expression);
            }
            if value.path.len() > MAX_CLAIM_DEPTH {
                return Err(format!("its claim is nested more than {MAX_CLAIM_DEPTH} levels deep"));
            }
            let mut destinations = list_destinations(get_field(mapper, "config"));
            let is_for_services = |destination: &&str| [ACCESS_TOKEN, INTROSPECTION].contains(destination);
            if value.path.first().is_some_and(|name| name == "groups") && destinations.iter().any(is_for_services) {
                destinations.retain(|destination| !is_for_services(destination));
                let reason = format!(
                    "access tokens lack the claim groups of {label}, because other services trust that name; if a service \
                     reads it there, define it under another name with woadctl claim set"
                );
                self.report(RowVerdict::Urgent, reason);
            }
            if !destinations.is_empty() {
                self.claims.add(value, scope.and_then(AssignedScope::to_condition), destinations)?;
            }
        }
        Ok(())
    }

    fn add_mapper(&mut self, mapper: &'a Value, scope: Option<&AssignedScope<'a>>) {
        let name = get_str(mapper, "name");
        let config = get_field(mapper, "config");
        let origin = scope.map(|scope| format!(" of the scope {}", scope.name));
        let label = format!("the mapper {name}{}", origin.unwrap_or_default());
        self.omissions.check_members("mappers", name, mapper);
        match standard::classify(mapper, scope.map_or("", |scope| scope.name), self.context) {
            _ if get_str(mapper, "protocol") == "saml" => return,
            MapperKind::Redundant => return,
            MapperKind::ServiceAccountNote => {
                let reason = format!("its own tokens lack the claim {}", get_str(config, "claim.name"));
                return self.report(RowVerdict::Altered, reason);
            }
            MapperKind::Standard(claim) => {
                let release = ClaimRelease {
                    destinations: list_destinations(config),
                    condition: scope.and_then(restrictions::format_scope_condition),
                    role_owner: get_str(config, "usermodel.clientRoleMapping.clientId"),
                };
                self.standard_claims.add(claim, release);
            }
            MapperKind::Custom if get_str(mapper, "protocolMapper") == "oidc-role-name-mapper" => {
                let [old, new] = ["role", "new.role.name"].map(|member| get_str(config, member));
                let reason =
                    format!("tokens have the role {old} instead of {new}, because Woad has no counterpart of {label}");
                return self.report(RowVerdict::Urgent, reason);
            }
            MapperKind::Custom
                if ROLE_CLAIMS.iter().any(|claim| get_str(config, "claim.name").split('.').next() == Some(claim)) =>
            {
                let reason = format!(
                    "tokens lack the claims of {label}, because Woad puts only the user's unchanged roles there"
                );
                return self.report(RowVerdict::Urgent, reason);
            }
            MapperKind::Custom if get_str(mapper, "protocolMapper") == "oidc-audience-mapper" => {
                self.add_audience(config, scope, &label);
            }
            MapperKind::Custom => {
                if let Err(cause) = self.add_claims(mapper, scope, &label) {
                    let reason =
                        format!("tokens lack the claims of {label}, because {cause}; woadctl claim set can replace it");
                    return self.report(RowVerdict::Urgent, reason);
                }
                if let Some(warning) = translate::find_warning(config, self.context) {
                    self.report(RowVerdict::Urgent, format!("{label} {warning}"));
                }
            }
        }
        if is_set(config, "access.token.claim") && get_bool(config, "introspection.token.claim") == Some(false) {
            self.report(RowVerdict::Altered, format!("introspection also returns the claims of {label}"));
        }
        self.omissions.check_members("mapper settings", name, config);
    }

    fn add_scope(&mut self, scope: &AssignedScope<'a>) {
        if !scope.is_default && RARELY_REQUESTED_SCOPES.contains(&scope.name) {
            return self
                .report(RowVerdict::Altered, format!("without the claims of the optional scope {}", scope.name));
        }
        if scope.name == "roles" && scope.definition.is_null() && !self.context.scopes.has_undefined_roles_scope {
            self.standard_claims.add_built_in_roles(scope);
        }
        if scope.has_client_roles {
            let reason = format!(
                "tokens lack the claims of the scope {} for users who have only a client role that is mapped to it",
                scope.name
            );
            self.report(RowVerdict::Urgent, reason);
        }
        for mapper in array_field(scope.definition, "protocolMappers") {
            self.add_mapper(mapper, Some(scope));
        }
    }

    /// Reports the claims that a scope releases in Woad, although no mapper did.
    fn report_additional_claims(&mut self, scope: &AssignedScope<'a>) {
        let is_unmapped = |claim: &&str| !self.claims.contains(claim);
        let (verdict, claims): (_, Vec<&str>) = match RELEASING_SCOPES.iter().find(|(name, _)| *name == scope.name) {
            Some((_, claim)) => (RowVerdict::Urgent, [*claim].into_iter().filter(is_unmapped).collect()),
            None if scope.definition.is_null() => return,
            None => (RowVerdict::Altered, self.standard_claims.list_unmapped(scope.name).filter(is_unmapped).collect()),
        };
        if !claims.is_empty() {
            let reason = format!(
                "in Woad, the scope {} also releases {}; a custom claim with the expression none withholds a claim",
                scope.name,
                claims.join(" ")
            );
            self.report(verdict, reason);
        }
    }
}

/// Translates the mappers of a client and of the scopes that it keeps, and reports those that have no counterpart.
pub(super) fn translate_all<'a>(
    omissions: &mut Omissions,
    client: &'a Value,
    context: &MapperContext<'a>,
) -> TranslatedMappers<'a> {
    let mut translator = MapperTranslator {
        context,
        omissions,
        claims: MergedClaims::default(),
        standard_claims: StandardClaims::default(),
        audiences: BTreeSet::new(),
    };
    for mapper in array_field(client, "protocolMappers") {
        translator.add_mapper(mapper, None);
    }
    let scopes = context.scopes.held.iter().filter(|scope| get_str(scope.definition, "protocol") != "saml");
    scopes.clone().for_each(|scope| translator.add_scope(scope));
    scopes.for_each(|scope| translator.report_additional_claims(scope));
    for claim in translator.standard_claims.list_inexact(context).collect::<Vec<_>>() {
        let reason = format!(
            "ID tokens, userinfo and introspection may have other roles in {claim} than in Keycloak: check with woadctl \
             explain token"
        );
        translator.report(RowVerdict::Urgent, reason);
    }
    let MapperTranslator { claims, standard_claims, mut audiences, .. } = translator;
    let mut restrictions = standard_claims.to_restrictions(context);
    restrictions.retain(|(name, _)| !claims.contains(name));
    let definitions = claims.into_definitions();
    // Access tokens have `roles` only if they have an audience.
    let has_roles =
        definitions.get("roles").is_some_and(|claim| claim.destinations.iter().any(|name| name == ACCESS_TOKEN));
    if has_roles && audiences.iter().all(|(scope, _)| scope.is_some()) {
        audiences.insert((None, context.client_id));
    }
    let restrictions = restrictions.into_iter().map(|(name, definition)| (name.to_owned(), definition));
    let role_owners =
        context.other_clients_with_roles.iter().copied().filter(|other| standard_claims.releases_roles_of(other));
    TranslatedMappers {
        claims: restrictions.chain(definitions).collect(),
        audiences,
        role_owners: role_owners.collect(),
    }
}
