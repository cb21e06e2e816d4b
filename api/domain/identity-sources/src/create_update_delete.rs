//! Creates, updates and deletes identity sources.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, EvaluatedTx, Read, Revision, SealedValue, Table as _, Tx, TxDecision, View};
use serde_json::{Map, Value, json};
use woad_identity::access::{self, Permission};
use woad_identity::protocols::federation_key::{FederationEntity, KeyRing, SamlSpKeys};
use woad_identity::references::ReferenceTarget;
use woad_identity::users::identity_source::{IdentitySource, IdentitySources, ScimKeys, ScimKeysOfSource, SyncStates};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RealmId, SourceId, TxResult, unchecked};
use woad_saml::certificate;
use woad_settings::source_setting::{self, PRESETS, SETTINGS, SettingType, SourceSetting};
use zeroize::Zeroizing;

use crate::directory_groups;
use crate::setting_error::InvalidSettingError;
use crate::setting_value::normalise_value;
use crate::source::SourceConfig;
use crate::validate;

/// The maximum number of identity sources per realm. Every sign-in page and every token refresh reads all of them.
const MAX_SOURCES: usize = 50;

/// The settings that determine where each secret is sent. Changing one requires the secret to be entered again;
/// otherwise the caller could have it sent to their own server.
const SECRET_DESTINATIONS: [(&SourceSetting, &[&SourceSetting]); 4] = [
    (source_setting::BIND_PASSWORD, &[source_setting::SERVERS]),
    (
        source_setting::CLIENT_SECRET,
        &[source_setting::ISSUER, source_setting::AUTHORIZATION_URL, source_setting::TOKEN_URL],
    ),
    (
        source_setting::PRIVATE_KEY,
        &[source_setting::ISSUER, source_setting::AUTHORIZATION_URL, source_setting::TOKEN_URL],
    ),
    (source_setting::ENDPOINT_PASSWORD, &[source_setting::ENDPOINT]),
];

/// A request to create or update an identity source.
#[derive(Clone, Default)]
pub struct SourceChange {
    /// The preset for a new identity source, or `None` to update an existing one.
    pub preset: Option<String>,
    /// New values by setting name. `None` resets a setting to its default.
    pub values: BTreeMap<String, Option<Zeroizing<String>>>,
    /// The revision that the caller last read, or `None` to update unconditionally.
    pub if_revision: Option<Revision>,
}

impl SourceChange {
    /// Returns whether this change sets `saml_key` to its stored value, although a rollover has replaced that key.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn repeats_replaced_key(&self, read: &dyn Read, realm: &RealmId, id: &SourceId) -> Result<bool, AbortError> {
        let Some(Some(pem)) = self.values.get(source_setting::SAML_KEY.name) else { return Ok(false) };
        let is_stored = |old: SourceConfig| has_saml_key(&old, pem);
        Ok(SourceConfig::load(read, realm, id)?.is_some_and(is_stored)
            && KeyRing::load(read, realm, &FederationEntity::SamlSp(id.clone()))?
                .is_some_and(|ring| !ring.is_active(pem)))
    }

    /// Returns whether this change creates a SAML source without a key, so that one must be generated first.
    #[must_use]
    pub fn needs_saml_key(&self) -> bool {
        let is_saml = |name: &String| {
            PRESETS
                .iter()
                .any(|preset| preset.id.eq_ignore_ascii_case(name) && preset.kind == source_setting::SourceKind::Saml)
        };
        self.preset.as_ref().is_some_and(is_saml)
            && self.values.get(source_setting::SAML_KEY.name).is_none_or(Option::is_none)
    }

    /// Returns whether this change creates a source for a provider in an OpenID Federation.
    #[must_use]
    pub fn is_joining_federation(&self) -> bool {
        self.preset.as_ref().is_some_and(|name| name.eq_ignore_ascii_case("openid-federation"))
    }
}

/// An error from creating, updating or deleting an identity source.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SourceChangeError {
    /// No identity source has this ID.
    #[error("no such identity source")]
    NotFound,
    /// An identity source with this ID already exists.
    #[error("an identity source with this id already exists")]
    AlreadyExists,
    /// The source was modified after the given revision.
    #[error("the identity source was changed in the meantime")]
    RevisionMismatch,
    /// Nodes running the previous release do not support identity sources.
    #[error("identity sources can be added once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
    /// The realm has reached the maximum number of identity sources.
    #[error("a realm can have at most {MAX_SOURCES} identity sources")]
    TooManySources,
    /// The preset does not exist.
    #[error("the preset must be one of {}", PRESETS.iter().map(|preset| preset.id).collect::<Vec<_>>().join(", "))]
    UnknownPreset,
    /// The setting does not exist, or does not apply to this kind of source.
    #[error("this kind of identity source has no setting {0}")]
    UnknownSetting(String),
    /// A setting has an invalid value.
    #[error(transparent)]
    InvalidSetting(#[from] InvalidSettingError),
    /// Users still belong to the source.
    #[error("users still belong to this identity source: move them (woadctl source move) or delete them first")]
    HasUsers,
}

impl ClassifiedError for SourceChangeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-identity-manager"),
            Self::AlreadyExists => (ErrorClass::AlreadyExists, "exists"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::TooManySources => (ErrorClass::Unprocessable, "too-many"),
            Self::UnknownPreset | Self::UnknownSetting(_) | Self::InvalidSetting(_) => {
                (ErrorClass::Invalid, "invalid-identity-manager")
            }
            Self::HasUsers => (ErrorClass::Conflict, "not-empty"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::InvalidSetting(invalid) = self { Some(invalid.setting) } else { None }
    }
}

/// Returns the identity source as it would be after a change, so that it can be tested before saving. Writes nothing.
///
/// # Errors
/// Inner error: see [`SourceChangeError`]. Outer error: when the caller lacks permission, or storage fails.
pub fn build_draft(
    view: &View<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
    caller: &Caller,
) -> Result<Result<SourceConfig, SourceChangeError>, AbortError> {
    access::authorize(view, realm, caller, Permission::Administer)?;
    validate_change(view, view, realm, id, change)
}

/// Applies a change in memory and validates the result. `view` is the same state as `read`, and is used for reads that
/// cannot be guarded.
fn validate_change(
    read: &dyn Read,
    view: &View<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
) -> Result<Result<SourceConfig, SourceChangeError>, AbortError> {
    if read.level() < woad_identity::users::identity_source::SINCE {
        return Ok(Err(SourceChangeError::UpgradeNotFinalised));
    }
    let old = SourceConfig::load(read, realm, id)?;
    let sources = SourceConfig::list(read, realm)?;
    let old = old.map(|old| old.with_group_names(read)).transpose()?;
    let base = match (&old, &change.preset) {
        (None, None) => Err(SourceChangeError::NotFound),
        (Some(_), Some(_)) => Err(SourceChangeError::AlreadyExists),
        (None, Some(_)) if sources.len() >= MAX_SOURCES => Err(SourceChangeError::TooManySources),
        (None, Some(preset)) => from_preset(realm, id, preset),
        (Some(old), None) if change.if_revision.is_some_and(|read| read != old.revision) => {
            Err(SourceChangeError::RevisionMismatch)
        }
        (Some(old), None) => Ok(SourceConfig { revision: Revision::UNCOMMITTED, ..old.clone() }),
    };
    let new = match base.and_then(|source| apply_change(source, change)) {
        Ok(new) => new,
        Err(rejection) => return Ok(Err(rejection)),
    };
    let error = match &old {
        Some(old) => validate_against_stored(view, old, &new, change)?,
        // Otherwise the source's users would join an existing group that was created for another purpose.
        None if !change.values.contains_key(source_setting::GROUP_PARENT.name) => {
            unchecked::group::find_by_full_name(read, realm, id.as_str())?.map(|_| {
                InvalidSettingError::new(
                    source_setting::GROUP_PARENT,
                    format!("a group named {id} already exists: specify it here to use it, or specify another group"),
                )
            })
        }
        None => None,
    };
    let document = Some(new.text(source_setting::METADATA))
        .filter(|metadata| !metadata.is_empty() && change.values.contains_key(source_setting::METADATA.name));
    let error = error.or_else(|| crate::saml_sp::validate_metadata(document?, read.now().0 / 1000).err());
    let error = error.or_else(|| validate::validate_source(&new, &sources).err());
    let error = error
        .or_else(|| crate::saml_sp::validate_new_classes(&new, old.as_ref()).err())
        .or_else(|| crate::saml_sp::validate_level(&new, read.level()).err())
        .or(validate::find_missing_group(read, &new, old.as_ref())?);
    Ok(error.map_or(Ok(new), |error| Err(error.into())))
}

fn from_preset(realm: &RealmId, id: &SourceId, preset: &str) -> Result<SourceConfig, SourceChangeError> {
    let preset = PRESETS
        .iter()
        .find(|candidate| candidate.id.eq_ignore_ascii_case(preset))
        .ok_or(SourceChangeError::UnknownPreset)?;
    let name_setting = preset.display_name().map(|name| (source_setting::NAME, name));
    let values = preset.values.iter().copied().chain(name_setting).chain([(source_setting::GROUP_PARENT, id.as_str())]);
    Ok(SourceConfig {
        realm: realm.clone(),
        id: id.clone(),
        kind: preset.kind,
        revision: Revision::UNCOMMITTED,
        values: values.map(|(setting, value)| (setting.name.to_owned(), value.to_owned())).collect(),
        secrets: BTreeMap::new(),
    })
}

fn apply_change(mut source: SourceConfig, change: &SourceChange) -> Result<SourceConfig, SourceChangeError> {
    for (name, value) in &change.values {
        let setting = SETTINGS.iter().find(|setting| setting.name == name && source.has_setting(setting));
        let setting =
            setting.ok_or_else(|| SourceChangeError::UnknownSetting(woad_identity::text::to_single_line(name, 64)))?;
        let value = value.as_ref().map(|value| normalise_value(setting, value)).transpose()?;
        let value = value.filter(|value| value.as_str() != setting.default);
        match (value, setting.value_type) {
            (Some(secret), SettingType::Secret) => drop(source.secrets.insert(name.clone(), secret)),
            (None, SettingType::Secret) => drop(source.secrets.remove(name)),
            (Some(value), _) => drop(source.values.insert(name.clone(), value.to_string())),
            (None, _) => drop(source.values.remove(name)),
        }
    }
    Ok(source)
}

fn validate_against_stored(
    view: &View<'_>,
    old: &SourceConfig,
    new: &SourceConfig,
    change: &SourceChange,
) -> Result<Option<InvalidSettingError>, AbortError> {
    let has_changed = |setting: &SourceSetting| old.text(setting) != new.text(setting);
    for (secret, destinations) in SECRET_DESTINATIONS {
        let is_kept = !new.secret(secret).is_empty() && !change.values.contains_key(secret.name);
        if let Some(destination) = destinations
            .iter()
            .find(|destination| is_kept && has_changed(destination) && !new.text(destination).is_empty())
        {
            return Ok(Some(InvalidSettingError::new(
                secret,
                format!("must be entered again because {} changes", destination.name),
            )));
        }
    }
    if change.repeats_replaced_key(view, &old.realm, &old.id)? {
        let reason = "a rollover has replaced this key; to return to it, use woadctl federation key add --key-file";
        return Ok(Some(InvalidSettingError::new(source_setting::SAML_KEY, reason)));
    }
    if has_changed(source_setting::FEDERATION) {
        return Ok(Some(InvalidSettingError::new(
            source_setting::FEDERATION,
            "cannot be changed: create another identity source",
        )));
    }
    let would_orphan_users =
        !old.kind.is_provider() && has_changed(source_setting::ID_FROM) && !old.list_users(view, None, 1)?.is_empty();
    Ok(would_orphan_users.then(|| {
        InvalidSettingError::new(
            source_setting::ID_FROM,
            "cannot be changed because the source's users are identified by it",
        )
    }))
}

/// Creates or updates an identity source.
///
/// # Errors
/// Inner error: see [`SourceChangeError`]; nothing is written in that case.
pub fn save(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
    caller: &Caller,
) -> TxResult<(), SourceChangeError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let new = match validate_change(tx, EvaluatedTx::new(tx).before(), realm, id, change)? {
        Ok(new) => new,
        Err(rejection) => return Ok(TxDecision::NoWrite(Err(rejection))),
    };
    let key = (realm.clone(), id.clone());
    let now = tx.now().0;
    let old = SourceConfig::load(tx, realm, id)?.map(|old| old.with_group_names(tx)).transpose()?;
    let mut new = new.with_group_names(tx)?;
    let changes = diff_settings(old.as_ref(), &new);
    if old.is_some() && changes.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if let Some(old) = &old {
        directory_groups::release_changed_mappings(tx, old, &new)?;
    } else {
        unchecked::references::remove_references(tx, realm, &ReferenceTarget::IdentitySource(id.to_string()), caller)?;
    }
    unchecked::references::bind_source(tx, realm, &mut new.values)?;
    let mut secrets = BTreeMap::new();
    for (name, secret) in &new.secrets {
        let SealedValue(sealed) = tx.seal::<IdentitySources>(&key, secret.as_bytes())?;
        secrets.insert(name.clone(), sealed);
    }
    let row = IdentitySource {
        kind: new.kind.name().to_owned(),
        settings: new.values.clone(),
        secrets,
        created_ms: tx.get::<IdentitySources>(&key)?.map_or(now, |old| old.row.created_ms),
        modified_ms: now,
        checks_passwords: new.kind.checks_passwords(),
        login_validity_ms: if new.is_on(source_setting::SCIM) {
            0
        } else {
            new.duration_ms(source_setting::REAUTH_INTERVAL)
        },
        accepts_scim: new.is_on(source_setting::SCIM) && new.is_on(source_setting::ENABLED),
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<IdentitySources>(key.clone(), row)?;
    if old.is_none() {
        // A restore may have kept the keys of an earlier source with this ID.
        delete_rollover_keys(tx, &key)?;
    } else if old.as_ref().is_some_and(|old| !has_saml_key(old, new.secret(source_setting::SAML_KEY))) {
        KeyRing::reset_to_setting(tx, realm, id)?;
    }
    let event = if old.is_some() { "idm.update" } else { "idm.create" };
    unchecked::record_event(
        tx,
        &write_access,
        event,
        id.as_str(),
        json!({ "kind": new.kind.name(), "values": changes }),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns whether `pem` has the same key pairs as the source's `saml_key`, whatever its line endings and other text.
fn has_saml_key(source: &SourceConfig, pem: &str) -> bool {
    certificate::parse_pem(source.secret(source_setting::SAML_KEY)) == certificate::parse_pem(pem)
}

/// Deletes the keys that have replaced the source's `saml_key`.
fn delete_rollover_keys(tx: &mut Tx<'_>, key: &(RealmId, SourceId)) -> Result<(), AbortError> {
    if tx.level() >= SamlSpKeys::SINCE {
        tx.delete::<SamlSpKeys>(key)?;
    }
    Ok(())
}

/// Returns the changed settings with their new values. For secrets, certificates and metadata it reports only whether a
/// value is set.
fn diff_settings(old: Option<&SourceConfig>, new: &SourceConfig) -> Map<String, Value> {
    let value_of = |source: &SourceConfig, setting: &SourceSetting| {
        Zeroizing::new(
            if setting.value_type == SettingType::Secret { source.secret(setting) } else { source.text(setting) }
                .to_owned(),
        )
    };
    let mut changes = Map::new();
    for setting in SETTINGS.iter().filter(|setting| new.has_setting(setting)) {
        let value = value_of(new, setting);
        if old.map_or(value.as_str() != setting.default, |old| value_of(old, setting) != value) {
            let is_hidden = matches!(setting.value_type, SettingType::Secret | SettingType::Pem | SettingType::Xml);
            changes.insert(
                setting.name.to_owned(),
                if is_hidden { (!value.is_empty()).into() } else { value.as_str().into() },
            );
        }
    }
    changes
}

/// Deletes an identity source that has no users. Its groups are kept.
///
/// # Errors
/// Inner error: see [`SourceChangeError`]; nothing is written in that case.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &SourceId, caller: &Caller) -> TxResult<(), SourceChangeError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if woad_identity::users::identity_source::get(tx, realm, id)?.is_none() {
        return Ok(TxDecision::NoWrite(Err(SourceChangeError::NotFound)));
    }
    // This read is not guarded. A user who is created concurrently gets no session until an administrator moves them.
    if !unchecked::user::list_by_source(EvaluatedTx::new(tx).before(), realm, id, None, 1)?.is_empty() {
        return Ok(TxDecision::NoWrite(Err(SourceChangeError::HasUsers)));
    }
    let key = (realm.clone(), id.clone());
    for scim_key in tx.all::<ScimKeysOfSource>(&key)? {
        tx.delete::<ScimKeys>(&scim_key.key)?;
    }
    tx.delete::<SyncStates>(&key)?;
    delete_rollover_keys(tx, &key)?;
    tx.delete::<IdentitySources>(&key)?;
    unchecked::references::remove_references(tx, realm, &ReferenceTarget::IdentitySource(id.to_string()), caller)?;
    unchecked::record_event(tx, &write_access, "idm.delete", id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
