//! The `identity_managers` section: each identity source is a preset plus the settings that differ from it.

use std::collections::BTreeMap;

use raft_store_core::{Freshness, Read, Tx};
use serde_json::Value;
use woad_admin_api::configuration::{Fields, Wanted};
use woad_connectors::{Asker, with_key};
use woad_http::Problem;
use woad_identity::ManagerId;
use woad_identity::step::{self, Step as _};
use woad_identity_sources::setting::{self, PRESETS, Preset, SETTINGS, Setting, Type};
use woad_identity_sources::{Change, Source};
use zeroize::Zeroizing;

use crate::call::bad;
use crate::configuration::item::{Asking, Item, Outcome, Written};

const PRESET: &str = "preset";
const FEDERATED: &str = "openid-federation";

fn id(name: &str) -> Result<ManagerId, Problem> {
    ManagerId::parse(name)
        .map_err(|_| bad("An ID must be at most 32 lower-case letters, digits and inner hyphens, and must not be local or new"))
}

fn preset(name: &str) -> Result<&'static Preset, Problem> {
    let known = || bad(format!("{PRESET}: must be one of {}", PRESETS.iter().map(|one| one.id).collect::<Vec<_>>().join(", ")));
    PRESETS.iter().find(|one| one.id.eq_ignore_ascii_case(name)).ok_or_else(known)
}

/// Returns the value that a setting has when the file omits it.
fn usual<'a>(preset: &'static Preset, id: &'a str, of: &'static Setting) -> &'a str {
    let named = preset.values.iter().find(|(one, _)| one.name == of.name).map(|(_, value)| *value);
    match of.name {
        name if name == setting::GROUP_PARENT.name => id,
        name if name == setting::NAME.name => preset.name().unwrap_or(of.default),
        _ => named.unwrap_or(of.default),
    }
}

fn plain(preset: &'static Preset) -> impl Iterator<Item = &'static Setting> {
    SETTINGS.iter().copied().filter(|one| one.kinds.contains(&preset.kind) && one.value != Type::Secret)
}

pub(super) fn names(read: &impl Read, asking: &Asking) -> Outcome<Vec<String>> {
    Ok(woad_identity_sources::statuses(read, &asking.realm(read)?, &asking.caller)?
        .into_iter()
        .map(|one| one.id)
        .collect())
}

pub(super) fn read(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    let Some(status) = woad_identity_sources::status(read, &asking.realm(read)?, &id(name)?, &asking.caller)? else {
        return Ok(None);
    };
    let preset = preset(match status.kind {
        _ if status
            .settings
            .get(setting::FEDERATION.name)
            .is_some_and(|value| value != setting::FEDERATION.default) =>
        {
            FEDERATED
        }
        "ldap" => "openldap",
        kind => kind,
    })?;
    let own = plain(preset).filter_map(|one| {
        let value = status.settings.get(one.name).filter(|value| *value != usual(preset, name, one))?;
        Some((one.name.to_owned(), value.as_str().into()))
    });
    let fields: Fields = own.chain([(PRESET.to_owned(), preset.id.into())]).collect();
    Ok(Some(Item { secrets_ms: status.modified_ms, ..Item::new(&name, fields) }))
}

fn values(
    preset: &'static Preset,
    wanted: &Wanted,
    fields: &Fields,
) -> Result<BTreeMap<String, Option<Zeroizing<String>>>, Problem> {
    let mut all = BTreeMap::new();
    // A federation member is its own client, with an ID that is filled in when the source is created.
    for one in plain(preset).filter(|one| preset.id != FEDERATED || one.name != setting::CLIENT_ID.name) {
        let value = usual(preset, &wanted.name, one);
        all.insert(one.name.to_owned(), (value != one.default).then(|| value.to_owned().into()));
    }
    for (name, value) in fields.iter().filter(|(name, _)| *name != PRESET) {
        let text = match value {
            _ if SETTINGS.iter().any(|one| one.name == name && one.value == Type::Secret) => {
                return Err(bad(format!(
                    "{name}: a secret must be given by reference, as {{file: PATH}} or {{env: VARIABLE}}"
                )));
            }
            Value::String(text) => text.clone(),
            Value::Bool(_) | Value::Number(_) => value.to_string(),
            _ => return Err(bad(format!("{name}: must be a string, a number, true or false"))),
        };
        all.insert(name.clone(), Some(text.into()));
    }
    all.extend(wanted.secrets.iter().map(|(name, secret)| (name.clone(), Some(secret.0.clone()))));
    Ok(all)
}

/// Builds the change that gives the identity source its desired state, including the key that a new source needs.
pub(super) async fn change(asking: &Asking, wanted: &Wanted) -> Result<Change, Problem> {
    let Some(fields) = &wanted.fields else { return Ok(Change::default()) };
    let (preset, request) = (preset(fields.get(PRESET).and_then(Value::as_str).unwrap_or_default())?, asking.anew());
    let stored = asking
        .services
        .store
        .view(&request, Freshness::Linearizable, |view| step::answered(read(view, asking, &wanted.name)));
    let stored = stored.await?.answer?.and_then(|mut old| old.fields.remove(PRESET));
    if stored.as_ref().and_then(Value::as_str).map(self::preset).transpose()?.is_some_and(|old| old.kind != preset.kind)
    {
        return Err(bad(format!("{PRESET}: the kind of an identity source cannot be changed")));
    }
    let change = Change {
        preset: stored.is_none().then(|| preset.id.to_owned()),
        values: values(preset, wanted, fields)?,
        if_revision: None,
    };
    Ok(with_key(&Asker { services: &asking.services, request, caller: asking.caller.clone() }, &asking.realm, change)
        .await?)
}

/// Rejects resetting `group_parent` by omission while that group exists, for example after it was renamed. The source
/// would create a second tree, and its users would lose the roles and denials of the first.
pub(super) fn check_parent(tx: &Tx<'_>, asking: &Asking, wanted: &Fields, old: Option<&Item>) -> Outcome<()> {
    let field = setting::GROUP_PARENT.name;
    if let Some(parent) = old.filter(|_| !wanted.contains_key(field)).and_then(|old| old.fields.get(field)?.as_str())
        && asking.see(tx)?.group_by_full_name(parent)?.is_some()
    {
        return Err(
            bad(format!("Its groups are below {parent}: add `{field}: {parent}`, or specify another parent")).into()
        );
    }
    Ok(())
}

pub(super) fn write(tx: &mut Tx<'_>, asking: &Asking, name: &str, change: &Change) -> Outcome<Written> {
    let id = id(name)?;
    let before = Source::get(tx, &asking.realm, &id)?;
    woad_identity_sources::save(tx, (&asking.realm, &id), change, &asking.caller).step()?;
    let after = Source::get(tx, &asking.realm, &id)?;
    let differs = |one: &&&Setting| {
        let [before, after] = [&before, &after].map(|source| source.as_ref().map_or("", |source| source.secret(one)));
        !bool::from(subtle::ConstantTimeEq::ct_eq(before.as_bytes(), after.as_bytes()))
    };
    Ok(Written {
        secrets: SETTINGS.iter().filter(differs).map(|one| one.name.to_owned()).collect(),
        ..Written::default()
    })
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, name: &str) -> Outcome<()> {
    Ok(woad_identity_sources::delete(tx, (&asking.realm, &id(name)?), &asking.caller).step()?)
}
