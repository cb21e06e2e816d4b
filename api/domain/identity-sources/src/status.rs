//! The administrator's view of an identity source.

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

/// A key for the source's SCIM endpoint. Times are in ms; zero means never.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Key {
    /// The key's ID.
    pub id: String,
    /// When the key was created.
    pub created_ms: u64,
    /// When the key expires.
    pub ends_ms: u64,
    /// When the key was last used, accurate to one hour.
    pub used_ms: u64,
}

/// An identity source, without its secrets.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "IdentityManager")]
pub struct Status {
    /// The source's ID.
    pub id: String,
    /// The display name.
    pub name: String,
    /// `ldap`, `oidc`, `oauth2`, `saml`, `scim` or `endpoint`.
    pub kind: &'static str,
    /// Whether the source is enabled.
    pub enabled: bool,
    /// All settings for this kind of source, except secrets.
    pub settings: BTreeMap<&'static str, String>,
    /// The names of the secrets that are set.
    pub secrets: Vec<String>,
    /// The redirect URI to register at the provider; null for other kinds of source.
    pub redirect_uri: Option<String>,
    /// The URL of Woad's SAML service provider metadata; null for other kinds of source.
    pub metadata_url: Option<String>,
    /// The SCIM base URL to which the source sends users and groups; null if SCIM is disabled.
    pub scim_url: Option<String>,
    /// The keys for the SCIM endpoint.
    pub keys: Vec<Key>,
    /// The synchronisation state of a directory or of SAML metadata; null if the source is not synchronised.
    pub sync: Option<Synchronisation>,
    /// Warnings that need an administrator's attention.
    pub attention: Vec<Attention>,
    /// When the source was last changed, in ms.
    pub modified_ms: u64,
    /// The revision, for use in `If-Match`.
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

/// Returns the view of one identity source.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn status(
    read: &impl Read,
    realm: &Stored<Realms>,
    id: &ManagerId,
    caller: &Caller,
) -> Result<Option<Status>, Abort> {
    access::may(read, &realm.key, caller, Right::ReadRealm)?;
    woad_identity::idm::get(read, &realm.key, id)?.map(|stored| of(read, realm, &stored)).transpose()
}

/// Lists the views of a realm's identity sources, by ID.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn statuses(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<Vec<Status>, Abort> {
    access::may(read, &realm.key, caller, Right::ReadRealm)?;
    woad_identity::idm::list(read, &realm.key)?.iter().map(|stored| of(read, realm, stored)).collect()
}
