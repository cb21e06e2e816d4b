//! An identity manager as administrators see it.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Right};
use woad_identity::idm::{IdentityManagers, Synchronisation};
use woad_identity::realm::Realms;
use woad_identity::{Caller, ManagerId, discovery};
use woad_settings::idm::{self, Kind, SETTINGS, Type};

use crate::attention::{Attention, attention};
use crate::source::Source;
use crate::{keys, provider, runs, saml};

/// A key of its SCIM address. Times are in ms; zero: never.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Key {
    /// What people call it.
    pub id: String,
    /// When it was made.
    pub created_ms: u64,
    /// When it ends.
    pub ends_ms: u64,
    /// When it was last used, to within an hour.
    pub used_ms: u64,
}

/// An identity manager, without its secrets.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "IdentityManager")]
pub struct Status {
    /// Its id.
    pub id: String,
    /// What people read.
    pub name: String,
    /// `ldap`, `oidc`, `oauth2`, `saml`, `scim` or `endpoint`.
    pub kind: &'static str,
    /// Whether it is used.
    pub enabled: bool,
    /// Every setting of its kind that is no secret.
    pub settings: BTreeMap<&'static str, String>,
    /// The names of the secrets that are set.
    pub secrets: Vec<String>,
    /// What is to be registered at a provider; null for other kinds.
    pub redirect_uri: Option<String>,
    /// Where our SAML metadata are; null for other kinds.
    pub metadata_url: Option<String>,
    /// Where it sends people and groups; null: it does not.
    pub scim_url: Option<String>,
    /// The keys of that address.
    pub keys: Vec<Key>,
    /// How the reading of a directory, or of SAML metadata, stands; null where nothing is read.
    pub sync: Option<Synchronisation>,
    /// What somebody has to see to.
    pub attention: Vec<Attention>,
    /// When it was last changed, in ms.
    pub modified_ms: u64,
    /// For `If-Match`.
    pub revision: u64,
}

fn of(read: &impl Read, realm: &Stored<Realms>, stored: &Stored<IdentityManagers>) -> Result<Status, Abort> {
    let source = Source::of(stored)?.with_group_names(read)?;
    let settings = SETTINGS.iter().filter(|setting| source.has(setting) && setting.value != Type::Secret);
    let keys = keys::list(read, &source)?.into_iter().map(|Stored { key, row, .. }| Key {
        id: keys::id_of(&key.2),
        created_ms: row.created_ms,
        ends_ms: row.ends_ms,
        used_ms: row.used_ms,
    });
    let scim_url = || discovery::endpoint(&realm.row.issuer, &format!("/scim/v2/idm/{}", source.id));
    Ok(Status {
        id: source.id.to_string(),
        name: source.name().to_owned(),
        kind: source.kind.name(),
        enabled: source.is_on(idm::ENABLED),
        settings: settings.map(|setting| (setting.name, source.text(setting).to_owned())).collect(),
        secrets: stored.row.secrets.keys().cloned().collect(),
        redirect_uri: source.kind.is_provider().then(|| provider::redirect_uri(&realm.row, &source)),
        metadata_url: (source.kind == Kind::Saml).then(|| saml::metadata_url(&realm.row, &source)),
        scim_url: source.is_on(idm::SCIM).then(scim_url),
        keys: keys.collect(),
        sync: source.is_loaded().then(|| runs::state(read, &source)).transpose()?,
        attention: attention(read, &source)?,
        modified_ms: stored.row.modified_ms,
        revision: stored.revision.0,
    })
}

/// One identity manager.
///
/// # Errors
/// When the caller may not, or storage fails.
pub fn status(
    read: &impl Read,
    realm: &Stored<Realms>,
    id: &ManagerId,
    caller: &Caller,
) -> Result<Option<Status>, Abort> {
    access::may(read, &realm.key, caller, Right::ReadRealm)?;
    woad_identity::idm::get(read, &realm.key, id)?.map(|stored| of(read, realm, &stored)).transpose()
}

/// All of a realm, by id.
///
/// # Errors
/// When the caller may not, or storage fails.
pub fn statuses(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<Vec<Status>, Abort> {
    access::may(read, &realm.key, caller, Right::ReadRealm)?;
    woad_identity::idm::list(read, &realm.key)?.iter().map(|stored| of(read, realm, stored)).collect()
}
