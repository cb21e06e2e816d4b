//! Application roles in tokens. A token has only the roles in its audience, so that it stays small and reveals nothing
//! to one application about the others.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};
use serde_json::{Map, Value, json};

use super::profile::JwtProfile;
use super::user_claims::{REALM_ACCESS, RESOURCE_ACCESS, ROLES, ROLES_OF, TokenUser};
use super::verify::AccessClaims;
use crate::clients::client::Clients;
use crate::ids::{ClientId, RealmId, UserId};
use crate::users::app_role::{CatalogueCache, EffectiveAppRole, RoleName};
use crate::{RecordKey as _, access};

/// The roles that a user has in some applications.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct TokenRoles(Vec<EffectiveAppRole>);

/// Returns the applications whose roles an access token has: its audiences, or its own client if it has no audience.
/// Keycloak's standard claims always have those of the token's own client.
pub(super) fn target_applications<'a>(audience: &'a [String], client: &'a str, profile: JwtProfile) -> Vec<&'a str> {
    let has_own_roles = audience.is_empty() || profile == JwtProfile::KcStandard;
    audience.iter().map(String::as_str).chain(has_own_roles.then_some(client)).collect()
}

/// Returns the lifetime in seconds of a token that must expire at `expiry`, at least one.
pub(super) fn seconds_until(expiry: Timestamp, now: Timestamp) -> u32 {
    u32::try_from(expiry.seconds().saturating_sub(now.seconds())).unwrap_or(u32::MAX).max(1)
}

impl TokenRoles {
    /// Loads the user's roles in those of the applications whose roles `client` may carry. A token that is limited to
    /// some groups has no roles.
    pub(super) fn load<'a>(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        token_user: &TokenUser,
        profile: JwtProfile,
        applications: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self, AbortError> {
        let mut catalogues = CatalogueCache::new(read, client.realm_id());
        let mut relevant = Vec::new();
        let clients =
            applications.into_iter().filter(|id| access::can_carry_roles(client, id) && ClientId::parse(id).is_ok());
        for application in clients.chain(profile.has_keycloak_roles().then_some("")) {
            if !catalogues.get(application)?.roles.is_empty() {
                relevant.push(application);
            }
        }
        if relevant.is_empty() || token_user.is_limited() {
            return Ok(Self::default());
        }
        Ok(Self(catalogues.effective_roles(token_user.id(), &|application| relevant.contains(&application))?))
    }

    /// Loads the user's realm roles and their roles in these clients, whether or not a token may carry them.
    pub(super) fn load_all(
        read: &dyn Read,
        realm: &RealmId,
        user: UserId,
        clients: &[&ClientId],
    ) -> Result<Self, AbortError> {
        let is_relevant =
            |application: &str| application.is_empty() || clients.iter().any(|id| id.as_str() == application);
        Ok(Self(CatalogueCache::new(read, realm).effective_roles(user, &is_relevant)?))
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns when the first role expires. A role that the user holds in several ways lasts until the last of them
    /// expires.
    pub(super) fn earliest_expiry(&self) -> Timestamp {
        let effective_expiry = |effective_role: &EffectiveAppRole| {
            if effective_role.expires_ms == 0 { u64::MAX } else { effective_role.expires_ms }
        };
        let expiries = self
            .0
            .chunk_by(|left, right| left.role == right.role)
            .filter_map(|assignments| assignments.iter().map(effective_expiry).max());
        expiries.min().map_or(access::NO_EXPIRY, Timestamp)
    }

    /// Returns the roles' names, qualified by their applications.
    pub(super) fn names(&self) -> BTreeSet<String> {
        self.0.iter().map(|held| held.role.to_string()).collect()
    }

    /// Returns the names of the roles in one application, sorted.
    pub(super) fn names_in(&self, application: &str) -> Vec<&str> {
        let roles = self.0.iter().map(|held| &held.role).filter(|role| role.application() == application);
        let mut names: Vec<&str> = roles.map(RoleName::name).collect();
        names.dedup();
        names
    }

    /// Builds the role claims of a token for these applications. There are none if the user has no role in them.
    pub(super) fn to_claims(&self, profile: JwtProfile, applications: &[&str]) -> Map<String, Value> {
        let mut by_application: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for EffectiveAppRole { role, .. } in &self.0 {
            by_application.entry(role.application()).or_default().insert(role.name());
        }
        let realm_roles = by_application.remove("");
        let mut out = Map::new();
        by_application.retain(|application, _| applications.contains(application));
        if profile.has_keycloak_roles() {
            out.extend(realm_roles.map(|names| (REALM_ACCESS.to_owned(), json!({ ROLES: names }))));
            if !by_application.is_empty() {
                let entries = by_application.into_iter().map(|(id, names)| (id.to_owned(), json!({ ROLES: names })));
                out.insert(RESOURCE_ACCESS.to_owned(), entries.collect::<Map<_, _>>().into());
            }
        } else if !by_application.is_empty() {
            // In a token for several applications, one application's `admin` must not be mistaken for another's.
            let format_role =
                |id: &str, name: &str| if applications.len() == 1 { name.to_owned() } else { format!("{id}/{name}") };
            let names = by_application.iter().flat_map(|(id, names)| names.iter().map(|name| format_role(id, name)));
            out.insert(ROLES.to_owned(), names.collect());
            out.insert(ROLES_OF.to_owned(), by_application.into_keys().collect());
        }
        out
    }
}

/// Returns an access token's role claims, without the roles that its user has since lost.
pub(super) fn current_role_claims(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    token_user: &TokenUser,
    claims: &AccessClaims,
) -> Result<Map<String, Value>, AbortError> {
    if ![ROLES_OF, REALM_ACCESS, RESOURCE_ACCESS].iter().any(|claim| claims.other_claims.contains_key(*claim)) {
        return Ok(Map::new());
    }
    let profile = JwtProfile::from_claims(claims);
    let mut applications =
        target_applications(claims.aud.as_ref().map_or(&[], |aud| aud.values()), &claims.client_id, profile);
    // Some profiles add a default audience to a token for which none was requested.
    if matches!(applications.as_slice(), [one] if *one == claims.iss || *one == super::WLCG_ANY_AUDIENCE) {
        applications = vec![&claims.client_id];
    }
    let mut now = TokenRoles::load(read, client, token_user, profile, applications.iter().copied())?
        .to_claims(profile, &applications);
    retain_common(&mut now, &claims.other_claims);
    Ok(now)
}

/// Retains in `now` only what `issued` also contains.
fn retain_common(now: &mut Map<String, Value>, issued: &Map<String, Value>) {
    now.retain(|name, value| match (value, issued.get(name)) {
        (Value::Array(now), Some(Value::Array(issued))) => {
            now.retain(|role| issued.contains(role));
            !now.is_empty()
        }
        (Value::Object(now), Some(Value::Object(issued))) => {
            retain_common(now, issued);
            !now.is_empty()
        }
        _ => false,
    });
}
