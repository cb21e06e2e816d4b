//! Making, changing and deleting identity managers.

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

/// Identity managers of a realm: each sign-in page and each refresh reads all.
const MAX_MANAGERS: usize = 50;

/// The settings that say where each secret is sent. Whoever changes one has to know the secret, or they could have it sent to
/// themselves.
const SENT_TO: [(&Setting, &[&Setting]); 4] = [
    (idm::BIND_PASSWORD, &[idm::SERVERS]),
    (idm::CLIENT_SECRET, &[idm::ISSUER, idm::AUTHORIZATION_URL, idm::TOKEN_URL]),
    (idm::PRIVATE_KEY, &[idm::ISSUER, idm::AUTHORIZATION_URL, idm::TOKEN_URL]),
    (idm::ENDPOINT_PASSWORD, &[idm::ENDPOINT]),
];

/// What to make or to change.
#[derive(Clone, Default)]
pub struct Change {
    /// The preset of a new identity manager; `None`: it exists.
    pub preset: Option<String>,
    /// Settings by name; `None`: its default.
    pub values: BTreeMap<String, Option<Zeroizing<String>>>,
    /// The revision that the caller has read; `None`: any.
    pub if_revision: Option<Revision>,
}

impl Change {
    /// Whether it makes a SAML manager and brings no key, so that one has to be made first.
    #[must_use]
    pub fn lacks_key(&self) -> bool {
        let is_saml =
            |name: &String| PRESETS.iter().any(|one| one.id.eq_ignore_ascii_case(name) && one.kind == idm::Kind::Saml);
        self.preset.as_ref().is_some_and(is_saml) && self.values.get(idm::SAML_KEY.name).is_none_or(Option::is_none)
    }

    /// Whether it makes a manager for a provider in an OpenID Federation.
    #[must_use]
    pub fn joins_federation(&self) -> bool {
        self.preset.as_ref().is_some_and(|name| name.eq_ignore_ascii_case("openid-federation"))
    }
}

/// Why an identity manager was not made, changed or deleted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotChanged {
    /// There is none of this id.
    #[error("no such identity manager")]
    NotFound,
    /// There is one already.
    #[error("an identity manager has this id")]
    Exists,
    /// Somebody changed it since the revision named.
    #[error("the identity manager was changed meanwhile")]
    Changed,
    /// Nodes of the release before would not know it.
    #[error("identity managers can be added once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
    /// The realm has as many as it may.
    #[error("a realm has at most {MAX_MANAGERS} identity managers")]
    TooMany,
    /// No such preset.
    #[error("the preset must be one of {}", PRESETS.iter().map(|preset| preset.id).collect::<Vec<_>>().join(", "))]
    Preset,
    /// No such setting, or none of this kind.
    #[error("this kind of identity manager has no setting {0}")]
    Unknown(String),
    /// A setting is at fault.
    #[error(transparent)]
    Invalid(#[from] InvalidSetting),
    /// People belong to it.
    #[error("people belong to it: move them (woadctl idm move) or delete them first")]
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

/// The identity manager as it would be after a change, so that it can be tried first. Writes nothing.
///
/// # Errors
/// Inner: see [`NotChanged`]. Outer: when the caller may not, or storage fails.
pub fn draft(
    view: &View<'_>,
    (realm, id): (&RealmId, &ManagerId),
    change: &Change,
    caller: &Caller,
) -> Result<Result<Source, NotChanged>, Abort> {
    access::may(view, realm, caller, Right::Administer)?;
    drafted(view, view, (realm, id), change)
}

/// `view` is the same state as `read`, for what can't be guarded.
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
        // Its people would join a group that somebody else has made for something else.
        None if !change.values.contains_key(idm::GROUP_PARENT.name) => {
            domain::group::by_full_name(read, realm, id.as_str())?.map(|_| {
                InvalidSetting::new(
                    idm::GROUP_PARENT,
                    format!("a group {id} exists: name it here to use it, or another"),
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
            return Ok(Some(InvalidSetting::new(secret, format!("give it again, since {} changes", address.name))));
        }
    }
    if differs(idm::FEDERATION) {
        return Ok(Some(InvalidSetting::new(idm::FEDERATION, "it never changes: make another identity manager")));
    }
    let loses_people = !old.kind.is_provider() && differs(idm::ID_FROM) && !old.people(view, None, 1)?.is_empty();
    Ok(loses_people.then(|| InvalidSetting::new(idm::ID_FROM, "its people are known by it, so it stays as it is")))
}

/// Makes or changes an identity manager.
///
/// # Errors
/// Inner: see [`NotChanged`]; nothing is written then.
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

/// The settings that differ, with their new values. Of secrets, certificates and metadata it says only that they do.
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

/// Deletes an identity manager to which nobody belongs. Its groups stay.
///
/// # Errors
/// Inner: see [`NotChanged`]; nothing is written then.
pub fn delete(tx: &mut Tx<'_>, (realm, id): (&RealmId, &ManagerId), caller: &Caller) -> Decided<(), NotChanged> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if woad_identity::idm::get(tx, realm, id)?.is_none() {
        return Ok(TxDecision::NoWrite(Err(NotChanged::NotFound)));
    }
    // Not guarded. Whoever comes in this very moment gets no session until an administrator moves them.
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
