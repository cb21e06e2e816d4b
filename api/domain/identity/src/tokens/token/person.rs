//! The claims that tokens and userinfo release about a user, by scope (OpenID Connect Core §5.4, and INDIGO IAM's
//! additions).

use raft_store_core::{Abort, Read, Stored, Timestamp};
use serde_json::{Map, Value, json};

use super::affiliation::{self, Affiliation, VOPERSON_ID};
use super::claims::AccessClaims;
use super::group_limit::{GroupLimit, PROXY_GROUPS};
use super::groups::{self, TokenGroup};
use super::pairwise;
use super::profile::Profile;
use crate::group;
use crate::ids::{GroupId, UserId};
use crate::policy::{self, Facts, Policies};
use crate::realm::Realms;
use crate::scope::{ScopeList, single_claim};
use crate::user::{Address, Name, User, Users};

/// The claims of access tokens, ID tokens and introspection that depend on the user's current data, apart from those of
/// [`affiliation`].
const PERSONAL: [&str; 14] = [
    ROLES_OF,
    REALM_ACCESS,
    RESOURCE_ACCESS,
    "name",
    "preferred_username",
    "organisation_name",
    "groups",
    ROLES,
    "email",
    "email_verified",
    "attr",
    ASSURANCE,
    WLCG_GROUPS,
    PROXY_GROUPS,
];

/// Returns whether a claim depends on the user's current data.
pub(super) fn is_personal(claim: &str) -> bool {
    PERSONAL.contains(&claim) || affiliation::CLAIMS.contains(&claim)
}

/// The claim for the user's identity assurance.
pub(super) const ASSURANCE: &str = "eduperson_assurance";
/// The claims about a user that the discovery document lists, for ID tokens and userinfo.
pub(crate) const CLAIMS: [&str; 25] = [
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
    "groups",
    ROLES,
    "wlcg.groups",
    "attr",
    ASSURANCE,
];
/// The claim for application roles or, in the `kc` profile, for groups.
pub(super) const ROLES: &str = "roles";
/// The claim that lists the applications that the roles belong to.
pub(super) const ROLES_OF: &str = "roles_of";
/// Keycloak's claim for realm roles.
pub(super) const REALM_ACCESS: &str = "realm_access";
/// Keycloak's claim for application roles.
pub(super) const RESOURCE_ACCESS: &str = "resource_access";
/// The claim for the groups in a WLCG token.
pub(super) const WLCG_GROUPS: &str = "wlcg.groups";

/// A user with their groups, as read from one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Person {
    id: UserId,
    /// The ID by which the client knows the user.
    subject: UserId,
    row: User,
    organisation: String,
    affiliation: Affiliation,
    group_ids: Vec<GroupId>,
    groups: Vec<TokenGroup>,
    /// The groups that are withheld, if the token is limited to some groups.
    withheld: Option<Vec<GroupId>>,
}

impl Person {
    /// Loads a user's groups.
    pub(super) fn of(read: &impl Read, realm: &Stored<Realms>, user: Stored<Users>) -> Result<Self, Abort> {
        let id = user.key.1;
        let mut person = Self {
            id,
            subject: id,
            row: user.row,
            organisation: realm.row.display_name.clone(),
            affiliation: Affiliation::of(&realm.row),
            group_ids: Vec::new(),
            groups: Vec::new(),
            withheld: None,
        };
        for group in group::groups_of(read, &realm.key, id)? {
            person.group_ids.push(group.id);
            person.groups.push(TokenGroup { full_name: group.full_name, optional: group.optional });
        }
        Ok(person)
    }

    /// Loads the user like [`Self::of`], with the group limit and the sector of an issued token.
    pub(super) fn behind(
        read: &impl Read,
        realm: &Stored<Realms>,
        user: Stored<Users>,
        claims: &AccessClaims,
    ) -> Result<Self, Abort> {
        let person = Self::of(read, realm, user)?.within(GroupLimit::of(claims).as_ref());
        person.in_sector(read, realm, pairwise::sector_in(&claims.rest))
    }

    /// Gives the user their pairwise subject in a sector, or their real ID if `sector` is empty.
    pub(super) fn in_sector(self, read: &impl Read, realm: &Stored<Realms>, sector: &str) -> Result<Self, Abort> {
        Ok(Self { subject: pairwise::subject(read, &realm.key, sector, self.id)?, ..self })
    }

    /// Returns the user's `sub`.
    pub(super) const fn subject(&self) -> UserId {
        self.subject
    }

    /// Finds the group with this full name among the user's groups.
    pub(super) fn group_named(&self, full_name: &str) -> Option<GroupId> {
        self.group_ids.iter().zip(&self.groups).find(|(_, group)| group.full_name == full_name).map(|(id, _)| *id)
    }

    /// Limits the user to these groups. Policies that deny scopes to the other groups still apply.
    pub(super) fn within(mut self, limit: Option<&GroupLimit>) -> Self {
        let Some(limit) = limit else { return self };
        let ids = std::mem::take(&mut self.group_ids);
        let (told, withheld): (Vec<_>, Vec<_>) =
            ids.into_iter().zip(std::mem::take(&mut self.groups)).partition(|(_, group)| limit.has(group));
        (self.group_ids, self.groups) = told.into_iter().unzip();
        self.withheld = Some(withheld.into_iter().map(|(id, _)| id).collect());
        self
    }

    /// Returns whether tokens are limited to some of the user's groups.
    pub(super) const fn is_limited(&self) -> bool {
        self.withheld.is_some()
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

    pub(super) fn policies(&self, read: &impl Read, realm: &Stored<Realms>) -> Result<Policies, Abort> {
        Policies::among(&policy::list(read, &realm.key)?, self.facts())
    }

    /// Returns the facts that scope policies are evaluated against.
    pub(super) fn facts(&self) -> Facts<'_> {
        let withheld = self.withheld.as_deref().unwrap_or_default();
        Facts { user: self.id, groups: &self.group_ids, withheld, attributes: &self.row.attributes }
    }

    /// Builds the few claims that tokens and introspection carry, by scope and profile, without WLCG groups.
    pub(super) fn brief(&self, scopes: &ScopeList, profile: Profile) -> Map<String, Value> {
        with_single_claims(scopes, |scopes| self.brief_by_scope(scopes, profile))
    }

    /// Builds all claims that userinfo returns, by scope, without WLCG groups.
    pub(super) fn whole(&self, scopes: &ScopeList, profile: Profile) -> Map<String, Value> {
        with_single_claims(scopes, |scopes| self.whole_by_scope(scopes, profile))
    }

    fn brief_by_scope(&self, scopes: &ScopeList, profile: Profile) -> Map<String, Value> {
        let mut out = Map::new();
        if profile == Profile::Aarc {
            self.put_affiliation(&mut out, scopes);
            return out;
        }
        if scopes.has("profile") {
            put(&mut out, "name", &self.name());
            put(&mut out, "preferred_username", &self.row.user_name);
            put(&mut out, "organisation_name", &self.organisation);
            if profile == Profile::Iam && !self.groups.is_empty() {
                out.insert("groups".into(), self.group_names());
            }
        }
        if profile == Profile::Kc {
            out.insert(ROLES.into(), self.group_names());
        }
        if scopes.has("email")
            && let Some(email) = self.row.primary_email()
        {
            put(&mut out, "email", &email.value);
            out.insert("email_verified".into(), email.verified.into());
        }
        self.attributes(&mut out, scopes);
        out
    }

    fn whole_by_scope(&self, scopes: &ScopeList, profile: Profile) -> Map<String, Value> {
        let mut out = Map::new();
        let row = &self.row;
        if scopes.has("profile") {
            let parts = row.name.clone().unwrap_or_default();
            let picture = row.photos.iter().find(|photo| photo.primary).or_else(|| row.photos.first());
            put(&mut out, "name", &self.name());
            put(&mut out, "preferred_username", &row.user_name);
            put(&mut out, "given_name", &parts.given);
            put(&mut out, "family_name", &parts.family);
            put(&mut out, "middle_name", &parts.middle);
            put(&mut out, "nickname", &row.nick_name);
            put(&mut out, "profile", &row.profile_url);
            put(&mut out, "picture", picture.map_or("", |photo| &photo.value));
            put(&mut out, "website", &row.website);
            put(&mut out, "gender", &row.gender);
            put(&mut out, "birthdate", &row.birthdate);
            put(&mut out, "zoneinfo", &row.timezone);
            put(&mut out, "locale", &row.locale);
            out.insert("updated_at".into(), Timestamp(row.modified_ms).seconds().into());
            put(&mut out, "organisation_name", &self.organisation);
            if profile == Profile::Iam && !self.groups.is_empty() {
                out.insert("groups".into(), self.group_names());
            }
        }
        if scopes.has("email")
            && let Some(email) = row.primary_email()
        {
            put(&mut out, "email", &email.value);
            out.insert("email_verified".into(), email.verified.into());
        }
        if scopes.has("phone")
            && let Some(phone) = row.phones.iter().find(|phone| phone.primary).or_else(|| row.phones.first())
        {
            put(&mut out, "phone_number", &phone.value);
            // Phone numbers are never verified.
            out.insert("phone_number_verified".into(), false.into());
        }
        if scopes.has("address")
            && let Some(home) = row.addresses.iter().find(|home| home.primary).or_else(|| row.addresses.first())
        {
            out.insert("address".into(), address(home));
        }
        self.attributes(&mut out, scopes);
        match profile {
            Profile::Aarc => self.put_affiliation(&mut out, scopes),
            Profile::Kc => drop(out.insert(ROLES.into(), self.group_names())),
            Profile::Iam | Profile::Wlcg => self.affiliation.put(&mut out, scopes, &self.groups),
        }
        if scopes.has("ssh-keys") && !row.ssh_keys.is_empty() {
            let keys: Vec<&str> = row.ssh_keys.iter().map(|key| key.value.as_str()).collect();
            out.insert("ssh_keys".into(), keys.into());
        }
        out
    }

    /// Adds the claims of the `aarc` profile.
    fn put_affiliation(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        out.insert(VOPERSON_ID.into(), self.affiliation.person(self.subject).into());
        self.affiliation.put(out, scopes, &self.groups);
        affiliation::put_assurance(out, scopes, &self.row.assurance);
    }

    /// Returns the groups that an access token contains, in its order and spelling.
    pub(super) fn named_groups(&self, scopes: &ScopeList, profile: Profile) -> Vec<String> {
        match profile {
            Profile::Wlcg => groups::select(scopes, &self.groups),
            Profile::Aarc if affiliation::wants_entitlements(scopes) => self.affiliation.entitlements(&self.groups),
            Profile::Aarc | Profile::Iam => Vec::new(),
            Profile::Kc => self.groups.iter().map(|group| group.full_name.clone()).collect(),
        }
    }

    fn attributes(&self, out: &mut Map<String, Value>, scopes: &ScopeList) {
        if scopes.has("attr") && !self.row.attributes.is_empty() {
            let attributes = self.row.attributes.iter();
            let named: Map<String, Value> =
                attributes.map(|one| (one.name.clone(), one.value.clone().into())).collect();
            out.insert("attr".into(), named.into());
        }
        if scopes.has(ASSURANCE) && !self.row.assurance.is_empty() {
            out.insert(ASSURANCE.into(), self.row.assurance.clone().into());
        }
    }

    fn group_names(&self) -> Value {
        self.groups.iter().map(|group| group.full_name.as_str()).collect()
    }

    fn name(&self) -> String {
        if !self.row.display_name.is_empty() {
            return self.row.display_name.clone();
        }
        self.row.name.as_ref().map_or_else(String::new, whole_name)
    }
}

/// Builds the claims that the scopes release, including those of single-claim scopes.
fn with_single_claims(scopes: &ScopeList, tell: impl Fn(&ScopeList) -> Map<String, Value>) -> Map<String, Value> {
    let mut out = tell(scopes);
    for (claim, whole) in scopes.iter().filter_map(|scope| single_claim(scope.as_str())) {
        let all = ScopeList::parse(whole).map(|whole| tell(&whole)).unwrap_or_default();
        // Some clients trust an email address unless it is explicitly marked as unverified.
        out.extend(
            all.into_iter().filter(|(name, _)| name == claim || (claim, name.as_str()) == ("email", "email_verified")),
        );
    }
    out
}

fn whole_name(name: &Name) -> String {
    if !name.formatted.is_empty() {
        return name.formatted.clone();
    }
    let parts = [name.given.as_str(), name.family.as_str()];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

fn address(of: &Address) -> Value {
    let mut out = Map::new();
    put(&mut out, "formatted", &of.formatted);
    put(&mut out, "street_address", &of.street);
    put(&mut out, "locality", &of.locality);
    put(&mut out, "region", &of.region);
    put(&mut out, "postal_code", &of.postal_code);
    put(&mut out, "country", &of.country);
    json!(out)
}

/// Adds a claim, unless its value is empty, which means unknown.
fn put(out: &mut Map<String, Value>, name: &str, value: &str) {
    if !value.is_empty() {
        out.insert(name.to_owned(), value.into());
    }
}
