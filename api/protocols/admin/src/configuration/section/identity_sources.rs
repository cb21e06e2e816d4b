//! The `identity_managers` section: each identity source is a preset plus the settings that differ from it.

use std::collections::BTreeMap;

use raft_store_core::{Freshness, Read, Tx, View};
use serde_json::Value;
use woad_admin_api::configuration::{DesiredItem, ItemFields};
use woad_connectors::{SourceRequestContext, with_generated_key};
use woad_http::Problem;
use woad_identity::SourceId;
use woad_identity::transaction_step::{self, TransactionStep as _};
use woad_identity_sources::source_setting::{self, PRESETS, SETTINGS, SettingType, SourcePreset, SourceSetting};
use woad_identity_sources::{SourceChange, SourceConfig};
use zeroize::Zeroizing;

use crate::call::bad_request;
use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, WriteReport};

const PRESET: &str = "preset";
const FEDERATED: &str = "openid-federation";

fn parse_id(name: &str) -> Result<SourceId, Problem> {
    SourceId::parse(name).map_err(|_| {
        bad_request(
            "An ID must be at most 32 lower-case letters, digits and inner hyphens, and must not be local or new",
        )
    })
}

fn find_preset(name: &str) -> Result<&'static SourcePreset, Problem> {
    let unknown_preset = || {
        bad_request(format!(
            "{PRESET}: must be one of {}",
            PRESETS.iter().map(|entry| entry.id).collect::<Vec<_>>().join(", ")
        ))
    };
    PRESETS.iter().find(|entry| entry.id.eq_ignore_ascii_case(name)).ok_or_else(unknown_preset)
}

/// Returns the value that a setting has when the file omits it.
fn default_value<'a>(preset: &'static SourcePreset, id: &'a str, definition: &'static SourceSetting) -> &'a str {
    let preset_value = preset.values.iter().find(|(entry, _)| entry.name == definition.name).map(|(_, value)| *value);
    match definition.name {
        name if name == source_setting::GROUP_PARENT.name => id,
        name if name == source_setting::NAME.name => preset.display_name().unwrap_or(definition.default),
        _ => preset_value.unwrap_or(definition.default),
    }
}

fn non_secret_settings(preset: &'static SourcePreset) -> impl Iterator<Item = &'static SourceSetting> {
    SETTINGS
        .iter()
        .copied()
        .filter(|entry| entry.kinds.contains(&preset.kind) && entry.value_type != SettingType::Secret)
}

pub(super) fn list_names(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Vec<String>> {
    Ok(woad_identity_sources::list_source_views(read, &context.load_realm(read)?, &context.caller)?
        .into_iter()
        .map(|entry| entry.id)
        .collect())
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let Some(status) =
        woad_identity_sources::find_source_view(read, &context.load_realm(read)?, &parse_id(name)?, &context.caller)?
    else {
        return Ok(None);
    };
    let preset = find_preset(match status.kind {
        _ if status
            .settings
            .get(source_setting::FEDERATION.name)
            .is_some_and(|value| value != source_setting::FEDERATION.default) =>
        {
            "edugain"
        }
        _ if status.settings.get(source_setting::CLIENT_AUTH.name).is_some_and(|method| method == "federation") => {
            FEDERATED
        }
        "ldap" => "openldap",
        kind => kind,
    })?;
    let issuer = context.load_realm(read)?.row.issuer;
    let is_derived = |entry: &SourceSetting| {
        preset.id == FEDERATED
            && entry == source_setting::CLIENT_ID
            && status.settings.get(entry.name).is_some_and(|id| *id == *issuer)
    };
    let overrides = non_secret_settings(preset).filter(|entry| !is_derived(entry)).filter_map(|entry| {
        let value = status.settings.get(entry.name).filter(|value| *value != default_value(preset, name, entry))?;
        Some((entry.name.to_owned(), value.as_str().into()))
    });
    let fields: ItemFields = overrides.chain([(PRESET.to_owned(), preset.id.into())]).collect();
    Ok(Some(StoredItem { secrets_set_at_ms: status.modified_ms, ..StoredItem::new(&name, fields) }))
}

fn build_values(
    preset: &'static SourcePreset,
    desired: &DesiredItem,
    fields: &ItemFields,
) -> Result<BTreeMap<String, Option<Zeroizing<String>>>, Problem> {
    let mut values = BTreeMap::new();
    // A federation member is its own client, with an ID that is filled in when the source is created.
    for entry in non_secret_settings(preset)
        .filter(|entry| preset.id != FEDERATED || entry.name != source_setting::CLIENT_ID.name)
    {
        let value = default_value(preset, &desired.name, entry);
        values.insert(entry.name.to_owned(), (value != entry.default).then(|| value.to_owned().into()));
    }
    for (name, value) in fields.iter().filter(|(name, _)| *name != PRESET) {
        let text = match value {
            _ if SETTINGS.iter().any(|entry| entry.name == name && entry.value_type == SettingType::Secret) => {
                return Err(bad_request(format!(
                    "{name}: a secret must be given by reference, as {{file: PATH}} or {{env: VARIABLE}}"
                )));
            }
            Value::String(text) => text.clone(),
            Value::Bool(_) | Value::Number(_) => value.to_string(),
            _ => return Err(bad_request(format!("{name}: must be a string, a number, true or false"))),
        };
        values.insert(name.clone(), Some(text.into()));
    }
    values.extend(desired.secrets.iter().map(|(name, secret)| (name.clone(), Some(secret.0.clone()))));
    Ok(values)
}

/// Builds the change that gives the identity source its desired state, including the key that a new source needs.
pub(super) async fn build_change(context: &ConfigContext, desired: &DesiredItem) -> Result<SourceChange, Problem> {
    let Some(fields) = &desired.fields else { return Ok(SourceChange::default()) };
    let preset = find_preset(fields.get(PRESET).and_then(Value::as_str).unwrap_or_default())?;
    let request = context.renewed_request();
    let stored = context.services.store.view(&request, Freshness::Linearizable, |view| {
        transaction_step::split_abort(read(view, context, &desired.name))
    });
    let stored = stored.await?.value?.and_then(|mut old| old.fields.remove(PRESET));
    if stored
        .as_ref()
        .and_then(Value::as_str)
        .map(self::find_preset)
        .transpose()?
        .is_some_and(|old| old.kind != preset.kind)
    {
        return Err(bad_request(format!("{PRESET}: the kind of an identity source cannot be changed")));
    }
    let mut change = SourceChange {
        preset: stored.is_none().then(|| preset.id.to_owned()),
        values: build_values(preset, desired, fields)?,
        if_revision: None,
    };
    // A file keeps naming the first key after a rollover.
    if let Ok(id) = SourceId::parse(&desired.name) {
        let is_replaced = |view: &View<'_>| change.repeats_replaced_key(view, &context.realm, &id);
        if context.services.store.view(&request, Freshness::Linearizable, is_replaced).await?.value {
            change.values.remove(source_setting::SAML_KEY.name);
        }
    }
    Ok(with_generated_key(
        &SourceRequestContext { services: &context.services, request, caller: context.caller.clone() },
        &context.realm,
        change,
    )
    .await?)
}

/// Rejects resetting `group_parent` by omission while that group exists, for example after it was renamed. The source
/// would create a second tree, and its users would lose the roles and denials of the first.
pub(super) fn validate_group_parent(
    tx: &Tx<'_>,
    context: &ConfigContext,
    desired: &ItemFields,
    old: Option<&StoredItem>,
) -> ConfigResult<()> {
    let field = source_setting::GROUP_PARENT.name;
    if let Some(parent) = old.filter(|_| !desired.contains_key(field)).and_then(|old| old.fields.get(field)?.as_str())
        && context.authorize_read(tx)?.group_by_full_name(parent)?.is_some()
    {
        return Err(bad_request(format!(
            "This source's groups are below {parent}: add `{field}: {parent}`, or specify another parent"
        ))
        .into());
    }
    Ok(())
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    name: &str,
    change: &SourceChange,
) -> ConfigResult<WriteReport> {
    let id = parse_id(name)?;
    let before = SourceConfig::load(tx, &context.realm, &id)?;
    woad_identity_sources::save(tx, &context.realm, &id, change, &context.caller).into_result()?;
    let after = SourceConfig::load(tx, &context.realm, &id)?;
    let is_secret_changed = |entry: &&&SourceSetting| {
        let [before, after] = [&before, &after].map(|source| source.as_ref().map_or("", |source| source.secret(entry)));
        !bool::from(subtle::ConstantTimeEq::ct_eq(before.as_bytes(), after.as_bytes()))
    };
    Ok(WriteReport {
        changed_secrets: SETTINGS.iter().filter(is_secret_changed).map(|entry| entry.name.to_owned()).collect(),
        ..WriteReport::default()
    })
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    Ok(woad_identity_sources::delete(tx, &context.realm, &parse_id(name)?, &context.caller).into_result()?)
}
