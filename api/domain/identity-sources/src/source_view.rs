//! The administrator's view of an identity source.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::discovery;
use woad_identity::users::identity_source::{IdentitySources, SyncState};
use woad_identity::{Caller, SourceId};
use woad_settings::source_setting::{self, SETTINGS, SettingType, SourceKind};

use crate::source::SourceConfig;
use crate::warnings::{SourceWarning, list_warnings};
use crate::{oidc_upstream, saml_sp, scim_keys, sync_runs};

/// A key for the source's SCIM endpoint. Times are in ms; zero means never.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "Key")]
pub struct ScimKeyView {
    /// The key's ID.
    pub id: String,
    /// When the key was created.
    pub created_ms: u64,
    /// When the key expires.
    #[serde(rename = "ends_ms")]
    pub expires_ms: u64,
    /// When the key was last used, accurate to one hour.
    pub used_ms: u64,
}

/// An identity source, without its secrets.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "IdentityManager")]
pub struct SourceView {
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
    pub keys: Vec<ScimKeyView>,
    /// The synchronisation state of a directory or of SAML metadata; null if the source is not synchronised.
    pub sync: Option<SyncState>,
    /// Warnings that need an administrator's attention.
    #[serde(rename = "attention")]
    pub warnings: Vec<SourceWarning>,
    /// When the source was last changed, in ms.
    pub modified_ms: u64,
    /// The revision, for use in `If-Match`.
    pub revision: u64,
}

fn build_view(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    stored: &StoredRecord<IdentitySources>,
) -> Result<SourceView, AbortError> {
    let source = SourceConfig::from_stored(stored)?.with_group_names(read)?;
    let settings =
        SETTINGS.iter().filter(|setting| source.has_setting(setting) && setting.value_type != SettingType::Secret);
    let keys = scim_keys::list(read, &source)?.into_iter().map(|StoredRecord { key, row, .. }| ScimKeyView {
        id: scim_keys::format_id(&key.2),
        created_ms: row.created_ms,
        expires_ms: row.expires_ms,
        used_ms: row.used_ms,
    });
    let scim_url = || discovery::endpoint_url(&realm.row.issuer, &format!("/scim/v2/idm/{}", source.id));
    Ok(SourceView {
        id: source.id.to_string(),
        name: source.display_name().to_owned(),
        kind: source.kind.name(),
        enabled: source.is_on(source_setting::ENABLED),
        settings: settings.map(|setting| (setting.name, source.text(setting).to_owned())).collect(),
        secrets: stored.row.secrets.keys().cloned().collect(),
        redirect_uri: source.kind.is_provider().then(|| oidc_upstream::redirect_uri(&realm.row, &source)),
        metadata_url: (source.kind == SourceKind::Saml).then(|| saml_sp::metadata_url(&realm.row, &source)),
        scim_url: source.is_on(source_setting::SCIM).then(scim_url),
        keys: keys.collect(),
        sync: source.is_synchronised().then(|| sync_runs::load_state(read, &source)).transpose()?,
        warnings: list_warnings(read, &source)?,
        modified_ms: stored.row.modified_ms,
        revision: stored.revision.0,
    })
}

/// Returns the view of one identity source.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn find_source_view(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: &SourceId,
    caller: &Caller,
) -> Result<Option<SourceView>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::ReadRealm)?;
    woad_identity::users::identity_source::get(read, &realm.key, id)?
        .map(|stored| build_view(read, realm, &stored))
        .transpose()
}

/// Lists the views of a realm's identity sources, by ID.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn list_source_views(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<SourceView>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::ReadRealm)?;
    woad_identity::users::identity_source::list(read, &realm.key)?
        .iter()
        .map(|stored| build_view(read, realm, stored))
        .collect()
}
