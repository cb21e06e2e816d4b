//! Builds the custom claims that withhold a standard claim where Keycloak did not release it.

use std::collections::{BTreeMap, BTreeSet};

use woad_admin_api::claim::SetClaimRequest;

use super::standard::{PROFILE_CLAIMS, REALM_ACCESS, RESOURCE_ACCESS, ROLE_CLAIMS};
use super::translate::{format_literal, quote};
use super::{ACCESS_TOKEN, INTROSPECTION, MapperContext, TOKEN_DESTINATIONS};
use crate::import::keycloak::client_scopes::AssignedScope;

/// The member of a role filter that stands for all members.
const ANY_MEMBER: &str = "*";

/// The effect of one mapper for a standard claim.
pub(super) struct ClaimRelease<'a> {
    pub(super) destinations: Vec<&'static str>,
    /// The condition under which the mapper applies, if any.
    pub(super) condition: Option<String>,
    /// The only client whose roles the mapper lists; empty for all clients, and for other claims.
    pub(super) role_owner: &'a str,
}

impl ClaimRelease<'_> {
    const fn is_limited(&self) -> bool {
        self.condition.is_some() || !self.role_owner.is_empty()
    }

    fn is_in_access_token(&self) -> bool {
        self.destinations.contains(&ACCESS_TOKEN)
    }
}

/// The standard claims that a client's mappers release.
#[derive(Default)]
pub(super) struct StandardClaims<'a>(BTreeMap<&'static str, Vec<ClaimRelease<'a>>>);

fn define(expression: &str, value_type: &str, destinations: impl IntoIterator<Item = &'static str>) -> SetClaimRequest {
    let destinations = destinations.into_iter().map(str::to_owned).collect();
    SetClaimRequest { expression: expression.to_owned(), value_type: value_type.to_owned(), destinations }
}

/// Formats the condition that the user has one of the realm roles that a scope is limited to. It does not name them in
/// `in` tests, which could not be saved before the roles are imported.
pub(super) fn format_role_condition(scope: &AssignedScope<'_>) -> Option<String> {
    let roles = format_literal(&scope.required_roles.iter().copied().collect());
    scope.is_limited_to_roles.then(|| format!("realm_roles | select('in', {roles}) | list"))
}

/// Formats the condition under which the mappers of a scope apply. Returns `None` if they always do.
pub(super) fn format_scope_condition(scope: &AssignedScope<'_>) -> Option<String> {
    let is_listed = scope.to_condition().map(|name| format!("{} in scopes", quote(name)));
    [is_listed, format_role_condition(scope)].into_iter().flatten().reduce(|left, right| format!("{left} and {right}"))
}

/// Formats the condition that one of these holds. Returns `None` if it always holds.
fn format_condition(conditions: &BTreeSet<Option<&str>>) -> Option<String> {
    Some(conditions.iter().copied().collect::<Option<Vec<_>>>()?.join(" or "))
}

impl<'a> StandardClaims<'a> {
    pub(super) fn add(&mut self, claim: &'static str, release: ClaimRelease<'a>) {
        self.0.entry(claim).or_default().push(release);
    }

    /// Adds the claims of the built-in scope `roles`, for an export that does not define it.
    pub(super) fn add_built_in_roles(&mut self, scope: &AssignedScope<'_>) {
        for claim in ROLE_CLAIMS {
            let condition = format_scope_condition(scope);
            self.add(claim, ClaimRelease { destinations: vec![ACCESS_TOKEN], condition, role_owner: "" });
        }
    }

    fn list_releases(&self, claim: &str) -> &[ClaimRelease<'a>] {
        self.0.get(claim).map_or(&[], Vec::as_slice)
    }

    /// Returns whether some access tokens have the roles of this client in `resource_access`.
    pub(super) fn releases_roles_of(&self, client: &str) -> bool {
        let mut releases = self.list_releases(RESOURCE_ACCESS).iter();
        releases.any(|release| release.is_in_access_token() && ["", client].contains(&release.role_owner))
    }

    /// Lists the standard claims that a scope releases in Woad, although no mapper does.
    pub(super) fn list_unmapped(&self, scope: &str) -> impl Iterator<Item = &'static str> {
        let claims =
            PROFILE_CLAIMS.into_iter().map(|(claim, _, releasing)| (claim, releasing)).chain([("name", "profile")]);
        claims
            .filter(move |(claim, releasing)| *releasing == scope && !self.0.contains_key(claim))
            .map(|(claim, _)| claim)
    }

    /// Returns the claim that withholds a standard one from the tokens that no mapper puts it in.
    fn withhold_unmapped(&self, claim: &str, value_type: &str) -> Option<SetClaimRequest> {
        let is_mapped = |name| self.list_releases(claim).iter().any(|release| release.destinations.contains(name));
        let withheld: Vec<_> = TOKEN_DESTINATIONS.iter().filter(|name| !is_mapped(*name)).copied().collect();
        (!withheld.is_empty()).then(|| define("none", value_type, withheld))
    }

    /// Returns the claim that narrows a role claim to what Keycloak's access tokens had, if that is less. The client can
    /// read its own access token, so the other tokens follow it.
    fn build_role_filter(&self, claim: &str, context: &MapperContext<'_>) -> Option<SetClaimRequest> {
        let mut scopes_by_member: BTreeMap<&str, BTreeSet<Option<&str>>> = BTreeMap::new();
        for release in self.list_releases(claim).iter().filter(|release| release.is_in_access_token()) {
            let member = if release.role_owner.is_empty() { ANY_MEMBER } else { release.role_owner };
            scopes_by_member.entry(member).or_default().insert(release.condition.as_deref());
        }
        let allowed = context.allowed_realm_roles.as_ref().filter(|_| claim == REALM_ACCESS);
        if scopes_by_member.is_empty() {
            // One claim cannot both withhold the roles from the access token and narrow them elsewhere.
            return if allowed.is_some() || self.list_releases(claim).iter().any(ClaimRelease::is_limited) {
                Some(define("none", "object", TOKEN_DESTINATIONS))
            } else {
                self.withhold_unmapped(claim, "object")
            };
        }
        if allowed.is_none() && scopes_by_member.get(ANY_MEMBER).is_some_and(|scopes| scopes.contains(&None)) {
            return None;
        }
        let members = scopes_by_member.iter().map(|(member, scopes)| {
            let (member, value) = match allowed {
                Some(allowed) => ("roles", format_literal(&allowed.iter().copied().collect())),
                None => (*member, "true".to_owned()),
            };
            let condition = format_condition(scopes).map(|condition| format!(" if {condition} else none"));
            format!("{}: {value}{}", quote(member), condition.unwrap_or_default())
        });
        Some(define(&format!("{{{}}}", members.collect::<Vec<_>>().join(", ")), "object", TOKEN_DESTINATIONS))
    }

    /// Lists the role claims whose mappers give another destination other roles than the access token, in a way
    /// that one custom claim cannot express.
    pub(super) fn list_inexact(&self, context: &MapperContext<'_>) -> impl Iterator<Item = &'static str> {
        let has_limited_roles = context.allowed_realm_roles.is_some();
        ROLE_CLAIMS.into_iter().filter(move |claim| {
            let releases = self.list_releases(claim);
            let is_limited = has_limited_roles || releases.iter().any(ClaimRelease::is_limited);
            // Only access tokens have the roles of other clients, and introspection follows the access token.
            releases.iter().filter(|release| !release.is_in_access_token()).any(|release| {
                release.destinations.contains(&INTROSPECTION)
                    || (!release.destinations.is_empty() && (is_limited || *claim == RESOURCE_ACCESS))
            })
        })
    }

    /// Returns the custom claims that withhold standard ones.
    pub(super) fn to_restrictions(&self, context: &MapperContext<'_>) -> Vec<(&'static str, SetClaimRequest)> {
        let role_filters =
            ROLE_CLAIMS.into_iter().filter_map(|claim| Some((claim, self.build_role_filter(claim, context)?)));
        // `email_verified` follows `email`.
        let others = self.0.keys().copied().filter(|claim| !ROLE_CLAIMS.contains(claim) && *claim != "email_verified");
        role_filters.chain(others.filter_map(|claim| Some((claim, self.withhold_unmapped(claim, "string")?)))).collect()
    }
}
