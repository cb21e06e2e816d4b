//! Creates, updates and deletes identity sources.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Evaluated, Read, Revision, Sealed, Tx, TxDecision, View};
use serde_json::{Map, Value, json};
use woad_identity::access::{self, Right};
use woad_identity::idm::{IdentityManager, IdentityManagers, KeysOfManager, ScimKeys, Synchronisations};
use woad_identity::references::Target;
use woad_identity::{Caller, Class, Decided, ManagerId, RealmId, Refusal, domain};
use woad_settings::idm::{self, PRESETS, SETTINGS, Setting, Type};
use zeroize::Zeroizing;

use crate::check::{self, InvalidSetting};
use crate::source::Source;

/// The maximum number of identity sources per realm. Every sign-in page and every token refresh reads all of them.
const MAX_MANAGERS: usize = 50;

/// The settings that determine where each secret is sent. Changing one requires the secret to be entered again;
/// otherwise the caller could have it sent to their own server.
const SENT_TO: [(&Setting, &[&Setting]); 4] = [
    (idm::BIND_PASSWORD, &[idm::SERVERS]),
    (idm::CLIENT_SECRET, &[idm::ISSUER, idm::AUTHORIZATION_URL, idm::TOKEN_URL]),
    (idm::PRIVATE_KEY, &[idm::ISSUER, idm::AUTHORIZATION_URL, idm::TOKEN_URL]),
    (idm::ENDPOINT_PASSWORD, &[idm::ENDPOINT]),
];

/// A request to create or update an identity source.
#[derive(Clone, Default)]
pub struct Change {
    /// The preset for a new identity source, or `None` to update an existing one.
    pub preset: Option<String>,
    /// New values by setting name. `None` resets a setting to its default.
    pub values: BTreeMap<String, Option<Zeroizing<String>>>,
    /// The revision that the caller last read, or `None` to update unconditionally.
    pub if_revision: Option<Revision>,
}

impl Change {
    /// Returns whether this change creates a SAML source without a key, so that one must be generated first.
    #[must_use]
    pub fn lacks_key(&self) -> bool {
        let is_saml =
            |name: &String| PRESETS.iter().any(|one| one.id.eq_ignore_ascii_case(name) && one.kind == idm::Kind::Saml);
        self.preset.as_ref().is_some_and(is_saml) && self.values.get(idm::SAML_KEY.name).is_none_or(Option::is_none)
    }

    /// Returns whether this change creates a source for a provider in an OpenID Federation.
    #[must_use]
    pub fn joins_federation(&self) -> bool {
        self.preset.as_ref().is_some_and(|name| name.eq_ignore_ascii_case("openid-federation"))
    }
}

/// An error from creating, updating or deleting an identity source.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotChanged {
    /// No identity source has this ID.
    #[error("no such identity source")]
    NotFound,
    /// An identity source with this ID already exists.
    #[error("an identity source with this id already exists")]
    Exists,
    /// The source was modified after the given revision.
    #[error("the identity source was changed in the meantime")]
    Changed,
    /// Nodes running the previous release do not support identity sources.
    #[error("identity sources can be added once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
    /// The realm has reached the maximum number of identity sources.
    #[error("a realm can have at most {MAX_MANAGERS} identity sources")]
    TooMany,
    /// The preset does not exist.
    #[error("the preset must be one of {}", PRESETS.iter().map(|preset| preset.id).collect::<Vec<_>>().join(", "))]
    Preset,
    /// The setting does not exist, or does not apply to this kind of source.
    #[error("this kind of identity source has no setting {0}")]
    Unknown(String),
    /// A setting has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidSetting),
    /// Users still belong to the source.
    #[error("users still belong to this identity source: move them (woadctl idm move) or delete them first")]
    HasPeople,
}

impl Refusal for NotChanged {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-identity-manager"),
            Self::Exists => (Class::Taken, "exists"),
            Self::Changed => (Class::Changed, "changed"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
            Self::TooMany => (Class::Unfit, "too-many"),
            Self::Preset | Self::Unknown(_) | Self::Invalid(_) => (Class::Invalid, "invalid-identity-manager"),
            Self::HasPeople => (Class::Conflict, "not-empty"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(invalid) = self { Some(invalid.setting) } else { None }
    }
}

/// Returns the identity source as it would be after a change, so that it can be tested before saving. Writes nothing.
///
/// # Errors
/// Inner: see [`NotChanged`]. Outer: when the caller lacks permission, or storage fails.
pub fn draft(
    view: &View<'_>,
    (realm, id): (&RealmId, &ManagerId),
    change: &Change,
    caller: &Caller,
) -> Result<Result<Source, NotChanged>, Abort> {
    access::may(view, realm, caller, Right::Administer)?;
    drafted(view, view, (realm, id), change)
}

/// Applies a change in memory and validates the result. `view` is the same state as `read`, and is used for reads that
/// cannot be guarded.
fn drafted(
    read: &impl Read,
    view: &View<'_>,
    (realm, id): (&RealmId, &ManagerId),
    change: &Change,
) -> Result<Result<Source, NotChanged>, Abort> {
    if read.level() < woad_identity::idm::SINCE {
        return Ok(Err(NotChanged::TooEarly));
    }
    let (old, all) = (Source::get(read, realm, id)?, Source::all(read, realm)?);
    let old = old.map(|old| old.with_group_names(read)).transpose()?;
    let begun = match (&old, &change.preset) {
        (None, None) => Err(NotChanged::NotFound),
        (Some(_), Some(_)) => Err(NotChanged::Exists),
        (None, Some(_)) if all.len() >= MAX_MANAGERS => Err(NotChanged::TooMany),
        (None, Some(preset)) => of_preset(realm, id, preset),
        (Some(old), None) if change.if_revision.is_some_and(|read| read != old.revision) => Err(NotChanged::Changed),
        (Some(old), None) => Ok(Source { revision: Revision::UNCOMMITTED, ..old.clone() }),
    };
    let new = match begun.and_then(|source| changed(source, change)) {
        Ok(new) => new,
        Err(refused) => return Ok(Err(refused)),
    };
    let fault = match &old {
        Some(old) => against_old(view, old, &new, change)?,
        // Otherwise the source's users would join an existing group that was created for another purpose.
        None if !change.values.contains_key(idm::GROUP_PARENT.name) => {
            domain::group::by_full_name(read, realm, id.as_str())?.map(|_| {
                InvalidSetting::new(
                    idm::GROUP_PARENT,
                    format!("a group named {id} already exists: specify it here to use it, or specify another group"),
                )
            })
        }
        None => None,
    };
    let document = Some(new.text(idm::METADATA))
        .filter(|given| !given.is_empty() && change.values.contains_key(idm::METADATA.name));
    let fault = fault.or_else(|| crate::saml::document(document?, read.now().0 / 1000).err());
    let fault = fault.or_else(|| check::whole(&new, &all).err()).or(check::groups_exist(read, &new, old.as_ref())?);
    Ok(fault.map_or(Ok(new), |fault| Err(fault.into())))
}

fn of_preset(realm: &RealmId, id: &ManagerId, preset: &str) -> Result<Source, NotChanged> {
    let preset = PRESETS.iter().find(|known| known.id.eq_ignore_ascii_case(preset)).ok_or(NotChanged::Preset)?;
    let named = preset.name().map(|name| (idm::NAME, name));
    let values = preset.values.iter().copied().chain(named).chain([(idm::GROUP_PARENT, id.as_str())]);
    Ok(Source {
        realm: realm.clone(),
        id: id.clone(),
        kind: preset.kind,
        revision: Revision::UNCOMMITTED,
        values: values.map(|(setting, value)| (setting.name.to_owned(), value.to_owned())).collect(),
        secrets: BTreeMap::new(),
    })
}

fn changed(mut source: Source, change: &Change) -> Result<Source, NotChanged> {
    for (name, value) in &change.values {
        let setting = SETTINGS.iter().find(|setting| setting.name == name && source.has(setting));
        let setting = setting.ok_or_else(|| NotChanged::Unknown(woad_identity::text::one_line(name, 64)))?;
        let value = value.as_ref().map(|value| check::value(setting, value)).transpose()?;
        let value = value.filter(|value| value.as_str() != setting.default);
        match (value, setting.value) {
            (Some(secret), Type::Secret) => drop(source.secrets.insert(name.clone(), secret)),
            (None, Type::Secret) => drop(source.secrets.remove(name)),
            (Some(value), _) => drop(source.values.insert(name.clone(), value.to_string())),
            (None, _) => drop(source.values.remove(name)),
        }
    }
    Ok(source)
}

fn against_old(view: &View<'_>, old: &Source, new: &Source, change: &Change) -> Result<Option<InvalidSetting>, Abort> {
    let differs = |setting: &Setting| old.text(setting) != new.text(setting);
    for (secret, addresses) in SENT_TO {
        let is_kept = !new.secret(secret).is_empty() && !change.values.contains_key(secret.name);
        if let Some(address) =
            addresses.iter().find(|address| is_kept && differs(address) && !new.text(address).is_empty())
        {
            return Ok(Some(InvalidSetting::new(secret, format!("must be entered again because {} changes", address.name))));
        }
    }
    if differs(idm::FEDERATION) {
        return Ok(Some(InvalidSetting::new(idm::FEDERATION, "cannot be changed: create another identity source")));
    }
    let loses_people = !old.kind.is_provider() && differs(idm::ID_FROM) && !old.people(view, None, 1)?.is_empty();
    Ok(loses_people.then(|| InvalidSetting::new(idm::ID_FROM, "cannot be changed because the source's users are identified by it")))
}

/// Creates or updates an identity source.
///
/// # Errors
/// Inner: see [`NotChanged`]; nothing is written in that case.
pub fn save(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, &ManagerId),
    change: &Change,
    caller: &Caller,
) -> Decided<(), NotChanged> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let new = match drafted(tx, Evaluated::of(tx).before(), (realm, id), change)? {
        Ok(new) => new,
        Err(refused) => return Ok(TxDecision::NoWrite(Err(refused))),
    };
    let (key, now) = ((realm.clone(), id.clone()), tx.now().0);
    let old = Source::get(tx, realm, id)?.map(|old| old.with_group_names(tx)).transpose()?;
    let mut new = new.with_group_names(tx)?;
    let changes = difference(old.as_ref(), &new);
    if old.is_some() && changes.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if old.is_none() {
        domain::references::cascade(tx, realm, &Target::IdentitySource(id.to_string()), caller)?;
    }
    domain::references::bind_source(tx, realm, &mut new.values)?;
    let mut secrets = BTreeMap::new();
    for (name, secret) in &new.secrets {
        let Sealed(sealed) = tx.seal::<IdentityManagers>(&key, secret.as_bytes())?;
        secrets.insert(name.clone(), sealed);
    }
    let row = IdentityManager {
        kind: new.kind.name().to_owned(),
        settings: new.values.clone(),
        secrets,
        created_ms: tx.get::<IdentityManagers>(&key)?.map_or(now, |old| old.row.created_ms),
        modified_ms: now,
        checks_passwords: new.kind.checks_passwords(),
        vouches_for_ms: if new.is_on(idm::SCIM) { 0 } else { new.millis(idm::VOUCHES_FOR) },
        takes_scim: new.is_on(idm::SCIM) && new.is_on(idm::ENABLED),
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<IdentityManagers>(key, row)?;
    let what = if old.is_some() { "idm.update" } else { "idm.create" };
    domain::record(tx, &allowed, what, id.as_str(), json!({ "kind": new.kind.name(), "values": changes }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns the changed settings with their new values. For secrets, certificates and metadata it reports only whether a
/// value is set.
fn difference(old: Option<&Source>, new: &Source) -> Map<String, Value> {
    let of = |source: &Source, setting: &Setting| {
        Zeroizing::new(
            if setting.value == Type::Secret { source.secret(setting) } else { source.text(setting) }.to_owned(),
        )
    };
    let mut changes = Map::new();
    for setting in SETTINGS.iter().filter(|setting| new.has(setting)) {
        let value = of(new, setting);
        if old.map_or(value.as_str() != setting.default, |old| of(old, setting) != value) {
            let is_hidden = matches!(setting.value, Type::Secret | Type::Pem | Type::Xml);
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
/// Inner: see [`NotChanged`]; nothing is written in that case.
pub fn delete(tx: &mut Tx<'_>, (realm, id): (&RealmId, &ManagerId), caller: &Caller) -> Decided<(), NotChanged> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if woad_identity::idm::get(tx, realm, id)?.is_none() {
        return Ok(TxDecision::NoWrite(Err(NotChanged::NotFound)));
    }
    // This read is not guarded. A user who is created concurrently gets no session until an administrator moves them.
    if !domain::user::of_manager(Evaluated::of(tx).before(), realm, id, None, 1)?.is_empty() {
        return Ok(TxDecision::NoWrite(Err(NotChanged::HasPeople)));
    }
    let key = (realm.clone(), id.clone());
    for scim_key in tx.all::<KeysOfManager>(&key)? {
        tx.delete::<ScimKeys>(&scim_key.key)?;
    }
    tx.delete::<Synchronisations>(&key)?;
    tx.delete::<IdentityManagers>(&key)?;
    domain::references::cascade(tx, realm, &Target::IdentitySource(id.to_string()), caller)?;
    domain::record(tx, &allowed, "idm.delete", id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
