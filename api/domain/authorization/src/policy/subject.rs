//! The user data that policies can read.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord};
use serde::Deserialize;
use woad_identity::RecordKey as _;
use woad_identity::clients::client::Clients;
use woad_identity::query_cache::{CachedResult, size};
use woad_identity::unchecked;
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::users::user::{Provenance, Users};

/// A stored user, or a fictional user in a test case.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct PolicySubject {
    /// The `sub` that the application knows.
    pub(crate) id: String,
    /// The user's attributes, plus `userName` and `email`.
    pub(super) attributes: BTreeMap<String, String>,
    /// The user's groups, by full name.
    pub(super) groups: Vec<String>,
    /// The user's roles in this application.
    pub(super) roles: Vec<String>,
}

impl CachedResult for PolicySubject {
    fn estimated_bytes(&self) -> usize {
        let attributes = self.attributes.iter().flat_map(|(name, value)| [name, value]);
        size::of_strings(attributes.chain(&self.groups).chain(&self.roles).chain([&self.id]).map(String::as_str))
    }
}

impl PolicySubject {
    /// Loads a user as this client's policies currently see them. Returns `None` if the user is blocked.
    pub(crate) fn load_if_active(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        user: &StoredRecord<Users>,
    ) -> Result<Option<Self>, AbortError> {
        unchecked::user::can_act(read, user)?.then(|| Self::load(read, client, user)).transpose()
    }

    /// Loads a user's attributes, groups and roles, regardless of their status.
    pub(super) fn load(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        user: &StoredRecord<Users>,
    ) -> Result<Self, AbortError> {
        let (realm, id) = &user.key;
        let row = &user.row;
        // Values that users set themselves grant no access, and no attribute can override the user name or email
        // address.
        let self_asserted = Provenance::SelfService.to_stored();
        let trusted = row
            .attributes
            .iter()
            .filter(|attribute| attribute.provenance != self_asserted && attribute.name != "email");
        let mut attributes: BTreeMap<String, String> =
            trusted.map(|attribute| (attribute.name.clone(), attribute.value.clone())).collect();
        attributes.insert("userName".to_owned(), row.user_name.clone());
        let email = row.primary_email().filter(|email| email.verified || email.provenance != self_asserted);
        attributes.extend(email.map(|email| ("email".to_owned(), email.value.clone())));
        let effective_roles = CatalogueCache::new(read, realm)
            .effective_roles(*id, &|application| application == client.client_id().as_str())?;
        Ok(Self {
            id: unchecked::client::pairwise_subject(read, client, *id)?.to_string(),
            attributes,
            groups: unchecked::group::effective_groups(read, realm, *id)?
                .into_iter()
                .map(|group| group.full_name)
                .collect(),
            roles: effective_roles.iter().map(|effective| effective.role.name().to_owned()).collect(),
        })
    }
}
