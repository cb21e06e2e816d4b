//! The user data that policies can read.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored};
use serde::Deserialize;
use woad_identity::app_role::Catalogues;
use woad_identity::client::Clients;
use woad_identity::domain;
use woad_identity::user::{Provenance, Users};

/// A stored user, or a fictional user in a test case.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Subject {
    /// The `sub` that the application knows.
    pub(crate) id: String,
    /// The user's attributes, plus `userName` and `email`.
    pub(super) attributes: BTreeMap<String, String>,
    /// The user's groups, by full name.
    pub(super) groups: Vec<String>,
    /// The user's roles in this application.
    pub(super) roles: Vec<String>,
}

impl Subject {
    /// Loads a user as this client's policies currently see them. Returns `None` if the user is blocked.
    pub(crate) fn of(
        read: &impl Read,
        client: &Stored<Clients>,
        person: &Stored<Users>,
    ) -> Result<Option<Self>, Abort> {
        domain::user::may_act(read, person)?.then(|| Self::load(read, client, person)).transpose()
    }

    /// Loads a user's attributes, groups and roles, regardless of their status.
    pub(super) fn load(read: &impl Read, client: &Stored<Clients>, person: &Stored<Users>) -> Result<Self, Abort> {
        let ((realm, id), row) = (&person.key, &person.row);
        // Values that users set themselves grant no access, and no attribute can override the user name or email
        // address.
        let own = Provenance::Themselves.stored();
        let given = row.attributes.iter().filter(|one| one.provenance != own && one.name != "email");
        let mut attributes: BTreeMap<String, String> = given.map(|one| (one.name.clone(), one.value.clone())).collect();
        attributes.insert("userName".to_owned(), row.user_name.clone());
        let email = row.primary_email().filter(|email| email.verified || email.provenance != own);
        attributes.extend(email.map(|email| ("email".to_owned(), email.value.clone())));
        let held = Catalogues::new(read, realm).held_by(*id, &|application| application == client.key.1.as_str())?;
        Ok(Self {
            id: domain::client::subject(read, client, *id)?.to_string(),
            attributes,
            groups: domain::group::groups_of(read, realm, *id)?.into_iter().map(|group| group.full_name).collect(),
            roles: held.iter().map(|held| held.role.name().to_owned()).collect(),
        })
    }
}
