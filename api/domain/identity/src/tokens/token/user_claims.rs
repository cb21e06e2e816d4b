//! The claims that tokens and userinfo release about a user, by scope (OpenID Connect Core §5.4, and INDIGO IAM's
//! additions).

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};
use serde_json::{Map, Value, json};

use super::aarc_claims::{self, Affiliation, VOPERSON_ID};
use super::group_limit::GroupLimit;
use super::pairwise;
use super::profile::JwtProfile;
use super::verify::AccessClaims;
use super::wlcg_claims::{self, TokenGroup};
use crate::RecordKey as _;
use crate::ids::{GroupId, UserId};
use crate::realms::realm::Realms;
use crate::tokens::scope::{ScopeList, parse_single_claim};
use crate::tokens::scope_policy::{self, ApplicablePolicies, UserFacts};
use crate::users::group;
use crate::users::user::{NameParts, PostalAddress, User, Users};

/// The claim for the user's identity assurance.
pub(super) const ASSURANCE: &str = "eduperson_assurance";
/// The claim for the domain name of the user's home organisation, and the scope that releases it (AARC-G056).
const HOME_ORGANIZATION: &str = "schac_home_organization";
/// The claims about a user that the discovery document lists, for ID tokens and userinfo.
pub(crate) const USER_CLAIMS: [&str; 26] = [
    "name",
    "preferred_username",
    "given_name",
    "family_name",
    "middle_name",
    "nickname",
    "profile",
    "picture",
    "website",
    "gender",
    "birthdate",
    "zoneinfo",
    "locale",
    "updated_at",
    "email",
    "email_verified",
    "phone_number",
    "phone_number_verified",
    "address",
    "organisation_name",
    GROUPS,
    ROLES,
    "wlcg.groups",
    "attr",
    ASSURANCE,
    HOME_ORGANIZATION,
];
/// The claim for the full names of the user's groups, and the scope that releases it.
pub(super) const GROUPS: &str = "groups";

/// The claim for application roles or, in the `kc` profile, for groups.
pub(super) const ROLES: &str = "roles";
/// The claim that lists the applications that the roles belong to.
pub(super) const ROLES_OF: &str = "roles_of";
/// The claim for the client that a token was issued to. Only tokens with Keycloak's standard claims have it.
pub(super) const AUTHORIZED_PARTY: &str = "azp";
/// Keycloak's claim for realm roles.
pub(super) const REALM_ACCESS: &str = "realm_access";
/// Keycloak's claim for application roles.
pub(super) const RESOURCE_ACCESS: &str = "resource_access";

/// A user with their groups, read from one consistent view of the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TokenUser {
    id: UserId,
    /// The ID by which the client knows the user.
    subject: UserId,
    row: User,
    organisation: String,
    affiliation: Affiliation,
    group_ids: Vec<GroupId>,
    groups: Vec<TokenGroup>,
    /// The groups that are withheld, if the token is limited to some groups.
    withheld_groups: Option<Vec<GroupId>>,
}

impl TokenUser {
    /// Builds the token's view of a user, and loads their groups.
    pub(super) fn load(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        user: StoredRecord<Users>,
    ) -> Result<Self, AbortError> {
        let id = user.id();
        let mut token_user = Self {
            id,
            subject: id,
            row: user.row,
            organisation: realm.row.display_name.clone(),
            affiliation: Affiliation::from_realm(&realm.row),
            group_ids: Vec::new(),
            groups: Vec::new(),
            withheld_groups: None,
        };
        for group in group::effective_groups(read, &realm.key, id)? {
            token_user.group_ids.push(group.id);
            token_user.groups.push(TokenGroup { full_name: group.full_name, optional: group.optional });
        }
        Ok(token_user)
    }

    /// Loads the user like [`Self::load`], with the group limit and the sector of an issued token.
    pub(super) fn load_for_token(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        user: StoredRecord<Users>,
        claims: &AccessClaims,
    ) -> Result<Self, AbortError> {
        let token_user = Self::load(read, realm, user)?.limit_groups(GroupLimit::from_claims(claims).as_ref());
        token_user.in_sector(read, realm, pairwise::sector_from_claims(&claims.other_claims))
    }

    /// Gives the user their pairwise subject in a sector, or their real ID if `sector` is empty.
    pub(super) fn in_sector(
        self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        sector: &str,
    ) -> Result<Self, AbortError> {
        Ok(Self { subject: pairwise::to_subject(read, &realm.key, sector, self.id)?, ..self })
    }

    /// Returns the user's `sub`.
    pub(super) const fn subject(&self) -> UserId {
        self.subject
    }

    /// Finds the group with this full name among the user's groups.
    pub(super) fn find_group(&self, full_name: &str) -> Option<GroupId> {
        self.group_ids.iter().zip(&self.groups).find(|(_, group)| group.full_name == full_name).map(|(id, _)| *id)
    }

    /// Limits the user to these groups. Policies that deny scopes to the other groups still apply.
    pub(super) fn limit_groups(mut self, limit: Option<&GroupLimit>) -> Self {
        let Some(limit) = limit else { return self };
        let ids = std::mem::take(&mut self.group_ids);
        let (included, withheld): (Vec<_>, Vec<_>) =
            ids.into_iter().zip(std::mem::take(&mut self.groups)).partition(|(_, group)| limit.contains(group));
        (self.group_ids, self.groups) = included.into_iter().unzip();
        self.withheld_groups = Some(withheld.into_iter().map(|(id, _)| id).collect());
        self
    }

    /// Returns whether tokens are limited to some of the user's groups.
    pub(super) const fn is_limited(&self) -> bool {
        self.withheld_groups.is_some()
    }

    pub(super) const fn id(&self) -> UserId {
        self.id
    }

    pub(super) const fn row(&self) -> &User {
        &self.row
    }

    /// Returns the user's groups, ordered by full name.
    pub(super) fn groups(&self) -> &[TokenGroup] {
        &self.groups
    }

    pub(super) fn load_policies(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<ApplicablePolicies, AbortError> {
        ApplicablePolicies::for_user(&scope_policy::list(read, &realm.key)?, self.facts())
    }

    /// Returns the facts that scope policies are evaluated against.
    pub(super) fn facts(&self) -> UserFacts<'_> {
        let withheld = self.withheld_groups.as_deref().unwrap_or_default();
        UserFacts {
            user: self.id,
            groups: &self.group_ids,
            withheld_groups: withheld,
            attributes: &self.row.attributes,
        }
    }

    /// Builds the few claims that tokens and introspection carry, by scope and profile, without WLCG groups.
    pub(super) fn token_claims(&self, scopes: &ScopeList, profile: JwtProfile) -> Map<String, Value> {
        with_single_claims(scopes, |scopes| self.token_claims_by_scope(scopes, profile))
    }

    /// Builds all claims that userinfo returns, by scope, without WLCG groups.
    pub(super) fn userinfo_claims(&self, scopes: &ScopeList, profile: JwtProfile) -> Map<String, Value> {
        with_single_claims(scopes, |scopes| self.userinfo_claims_by_scope(scopes, profile))
    }

    fn token_claims_by_scope(&self, scopes: &ScopeList, profile: JwtProfile) -> Map<String, Value> {
        if profile == JwtProfile::KcStandard {
            let mut out = self.userinfo_claims_by_scope(scopes, profile);
            out.retain(|name, _| !["organisation_name", "updated_at", "ssh_keys"].contains(&name.as_str()));
            return out;
        }
        let mut out = Map::new();
        self.add_groups(&mut out, scopes);
        self.add_home_organization(&mut out, scopes);
        if profile == JwtProfile::Aarc {
            self.add_affiliation(&mut out, scopes);
            return out;
        }
        if scopes.has("profile") {
            insert_if_present(&mut out, "name", &self.name());
            insert_if_present(&mut out, "preferred_username", &self.row.user_name);
            insert_if_present(&mut out, "organisation_name", &self.organisation);
            if profile == JwtProfile::Iam && !self.groups.is_empty() {
                out.insert(GROUPS.into(), self.group_names());
            }
        }
        if profile == JwtProfile::Kc {
            out.insert(ROLES.into(), self.group_names());
        }
        if scopes.has("email")
            && let Some(email) = self.row.primary_email()
        {
            insert_if_present(&mut out, "email", &email.value);
            out.insert("email_verified".into(), email.verified.into());
        }
        self.add_attributes(&mut out, scopes);
        out
    }

    fn userinfo_claims_by_scope(&self, scopes: &ScopeList, profile: JwtProfile) -> Map<String, Value> {
        let mut out = Map::new();
        let row = &self.row;
        if scopes.has("profile") {
            let parts = row.name.clone().unwrap_or_default();
            let picture = row.photos.iter().find(|photo| photo.primary).or_else(|| row.photos.first());
            insert_if_present(&mut out, "name", &self.name());
            insert_if_present(&mut out, "preferred_username", &row.user_name);
            insert_if_present(&mut out, "given_name", &parts.given);
            insert_if_present(&mut out, "family_name", &parts.family);
            insert_if_present(&mut out, "middle_name", &parts.middle);
            insert_if_present(&mut out, "nickname", &row.nick_name);
            insert_if_present(&mut out, "profile", &row.profile_url);
            insert_if_present(&mut out, "picture", picture.map_or("", |photo| &photo.value));
            insert_if_present(&mut out, "website", &row.website);
            insert_if_present(&mut out, "gender", &row.gender);
            insert_if_present(&mut out, "birthdate", &row.birthdate);
            insert_if_present(&mut out, "zoneinfo", &row.timezone);
            insert_if_present(&mut out, "locale", &row.locale);
            out.insert("updated_at".into(), Timestamp(row.modified_ms).seconds().into());
            insert_if_present(&mut out, "organisation_name", &self.organisation);
            if profile == JwtProfile::Iam && !self.groups.is_empty() {
                out.insert(GROUPS.into(), self.group_names());
            }
        }
        if scopes.has("email")
            && let Some(email) = row.primary_email()
        {
            insert_if_present(&mut out, "email", &email.value);
            out.insert("email_verified".into(), email.verified.into());
        }
        if scopes.has("phone")
            && let Some(phone) = row.phones.iter().find(|phone| phone.primary).or_else(|| row.phones.first())
        {
            insert_if_present(&mut out, "phone_number", &phone.value);
            // Phone numbers are never verified.
            out.insert("phone_number_verified".into(), false.into());
        }
        if scopes.has("address")
            && let Some(postal) = row.addresses.iter().find(|postal| postal.primary).or_else(|| row.addresses.first())
        {
            out.insert("address".into(), build_address_claim(postal));
        }
        self.add_groups(&mut out, scopes);
        self.add_home_organization(&mut out, scopes);
        self.add_attributes(&mut out, scopes);
        match profile {
            JwtProfile::Aarc => self.add_affiliation(&mut out, scopes),
            JwtProfile::Kc => drop(out.insert(ROLES.into(), self.group_names())),
            JwtProfile::KcStandard => {}
            JwtProfile::Iam | JwtProfile::Wlcg => self.affiliation.add_claims(&mut out, scopes, &self.groups),
        }
        if scopes.has("ssh-keys") && !row.ssh_keys.is_empty() {
            let keys: Vec<&str> = row.ssh_keys.iter().map(|key| key.value.as_str()).collect();
            out.insert("ssh_keys".into(), keys.into());
        }
        out
    }

    /// Adds the claims of the `aarc` profile.
    fn add_affiliation(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        out.insert(VOPERSON_ID.into(), self.affiliation.format_voperson_id(self.subject).into());
        self.affiliation.add_claims(out, scopes, &self.groups);
        aarc_claims::add_assurance(out, scopes, &self.row.assurance);
    }

    fn add_home_organization(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        if scopes.has(HOME_ORGANIZATION) {
            insert_if_present(out, HOME_ORGANIZATION, &self.row.home_organization);
        }
    }

    /// Returns the groups in the profile's own claim (`wlcg.groups`, entitlements or `roles`), ordered and formatted as
    /// in the token. Empty for `iam`.
    pub(super) fn token_group_names(&self, scopes: &ScopeList, profile: JwtProfile) -> Vec<String> {
        match profile {
            JwtProfile::Wlcg => wlcg_claims::select(scopes, &self.groups),
            JwtProfile::Aarc if aarc_claims::has_entitlement_scope(scopes) => {
                self.affiliation.format_entitlements(&self.groups)
            }
            JwtProfile::Aarc | JwtProfile::Iam | JwtProfile::KcStandard => Vec::new(),
            JwtProfile::Kc => self.groups.iter().map(|group| group.full_name.clone()).collect(),
        }
    }

    /// Adds the claim that the scope `groups` releases in every profile. An empty list is included, because some
    /// applications reject a user who lacks the claim.
    fn add_groups(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        if scopes.has(GROUPS) {
            out.insert(GROUPS.into(), self.group_names());
        }
    }

    fn add_attributes(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        if scopes.has("attr") && !self.row.attributes.is_empty() {
            let attributes = self.row.attributes.iter();
            let by_name: Map<String, Value> =
                attributes.map(|attribute| (attribute.name.clone(), attribute.value.clone().into())).collect();
            out.insert("attr".into(), by_name.into());
        }
        if scopes.has(ASSURANCE) && !self.row.assurance.is_empty() {
            out.insert(ASSURANCE.into(), self.row.assurance.clone().into());
        }
    }

    fn group_names(&self) -> Value {
        self.groups.iter().map(|group| group.full_name.as_str()).collect()
    }

    pub(super) fn name(&self) -> String {
        if !self.row.display_name.is_empty() {
            return self.row.display_name.clone();
        }
        self.row.name.as_ref().map_or_else(String::new, format_full_name)
    }
}

/// Builds the claims that the scopes release, including those of single-claim scopes.
fn with_single_claims(scopes: &ScopeList, release: impl Fn(&ScopeList) -> Map<String, Value>) -> Map<String, Value> {
    let mut out = release(scopes);
    for (claim, parent) in scopes.iter().filter_map(|scope| parse_single_claim(scope.as_str())) {
        let parent_claims = ScopeList::parse(parent).map_or_default(|parent| release(&parent));
        // Some clients trust an email address unless it is explicitly marked as unverified.
        out.extend(
            parent_claims
                .into_iter()
                .filter(|(name, _)| name == claim || (claim, name.as_str()) == ("email", "email_verified")),
        );
    }
    out
}

fn format_full_name(name: &NameParts) -> String {
    if !name.formatted.is_empty() {
        return name.formatted.clone();
    }
    let parts = [name.given.as_str(), name.family.as_str()];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

fn build_address_claim(address: &PostalAddress) -> Value {
    let mut out = Map::new();
    insert_if_present(&mut out, "formatted", &address.formatted);
    insert_if_present(&mut out, "street_address", &address.street);
    insert_if_present(&mut out, "locality", &address.locality);
    insert_if_present(&mut out, "region", &address.region);
    insert_if_present(&mut out, "postal_code", &address.postal_code);
    insert_if_present(&mut out, "country", &address.country);
    json!(out)
}

/// Adds a claim, unless its value is empty, which means unknown.
fn insert_if_present(out: &mut Map<String, Value>, name: &str, value: &str) {
    if !value.is_empty() {
        out.insert(name.to_owned(), value.into());
    }
}
