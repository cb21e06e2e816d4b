//! The single-item sections of a realm: its names, its settings and its acceptable use policy.

use raft_store_core::{Read, Tx};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_admin_api::configuration::{FieldDifference, ItemFields};
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_identity::transaction_step::TransactionStep as _;

use crate::configuration::item::{
    ConfigContext, ConfigResult, StoredItem, WriteReport, parse_fields, to_all_fields, to_non_empty_fields,
};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RealmNamesConfig {
    display_name: Option<String>,
    issuer: Option<String>,
    hosts: Option<Vec<String>>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct AupConfig {
    url: String,
    text: String,
    description: String,
    validity_days: u32,
    reminder_days: Vec<u32>,
}

fn diff_field(name: &str, stored: &ItemFields, desired: &ItemFields) -> Option<FieldDifference> {
    let from = stored.get(name).cloned().unwrap_or_default();
    let to = desired.get(name)?.clone();
    (from != to).then(|| FieldDifference { field: name.to_owned(), from, to })
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext) -> ConfigResult<StoredItem> {
    let row = context.load_realm(read)?.row;
    let names =
        RealmNamesConfig { display_name: Some(row.display_name), issuer: Some(row.issuer), hosts: Some(row.hosts) };
    Ok(StoredItem::new(&context.realm, to_all_fields(&names)))
}

pub(super) fn write(tx: &mut Tx<'_>, context: &ConfigContext, desired: &ItemFields) -> ConfigResult<WriteReport> {
    let RealmNamesConfig { display_name, .. } = parse_fields(desired)?;
    let stored = read(tx, context)?.fields;
    realm::update(tx, &context.realm, &RealmPatch { display_name, ..RealmPatch::default() }, None, &context.caller)
        .into_result()?;
    let compared = ["issuer", "hosts"].iter().filter_map(|name| diff_field(name, &stored, desired)).collect();
    Ok(WriteReport { operator_only_changes: compared, ..WriteReport::default() })
}

pub(super) fn read_settings(read: &dyn Read, context: &ConfigContext) -> ConfigResult<StoredItem> {
    Ok(StoredItem::new(
        &context.realm,
        to_all_fields(&SettingsPatch::from(&with_group_names(read, &context.load_realm(read)?)?.settings()?)),
    ))
}

/// Writes the settings that the files specify. Omitted settings stay unchanged, so that a release with different
/// defaults does not change the plan.
pub(super) fn write_settings(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &ItemFields,
) -> ConfigResult<WriteReport> {
    let is_operator = access::check_permissions(tx, &context.realm, &context.caller, &[Permission::Operate])? == [true];
    let stored = read_settings(tx, context)?.fields;
    let mut changed = ItemFields::new();
    let mut written = WriteReport::default();
    for name in desired.keys() {
        let single_field = ItemFields::from_iter([(name.clone(), desired.get(name).cloned().unwrap_or(Value::Null))]);
        let is_realm_setting =
            parse_fields::<SettingsPatch>(&single_field)?.required_permission() != Permission::Operate;
        match diff_field(name, &stored, desired) {
            Some(_) if is_realm_setting || is_operator => changed.extend(single_field),
            other => written.operator_only_changes.extend(other),
        }
    }
    let patch = RealmPatch { settings: parse_fields(&changed)?, ..RealmPatch::default() };
    realm::update(tx, &context.realm, &patch, None, &context.caller).into_result()?;
    Ok(written)
}

pub(super) fn read_aup(read: &dyn Read, context: &ConfigContext) -> ConfigResult<Option<StoredItem>> {
    Ok(aup::get(read, &context.realm)?.map(|aup::AcceptableUsePolicy { document: row, terms }| {
        let url = row.url;
        let text = row.text;
        let description = row.description;
        let reminder_days = row.reminder_days;
        StoredItem::new(
            &context.realm,
            to_non_empty_fields(&AupConfig {
                url,
                text,
                description,
                validity_days: terms.validity_days,
                reminder_days,
            }),
        )
    }))
}

pub(super) fn write_aup(tx: &mut Tx<'_>, context: &ConfigContext, desired: &ItemFields) -> ConfigResult<()> {
    let AupConfig { url, text, description, validity_days, reminder_days } = parse_fields(desired)?;
    let patch = AupPatch {
        url: Some(url),
        text: Some(text),
        description: Some(description),
        validity_days: Some(validity_days),
        reminder_days: Some(reminder_days),
        renewal: SignatureRenewal::IfChanged,
    };
    aup::set(tx, &context.realm, &patch, &context.caller).into_result()?;
    Ok(())
}

pub(super) fn delete_aup(tx: &mut Tx<'_>, context: &ConfigContext) -> ConfigResult<()> {
    Ok(aup::remove(tx, &context.realm, &context.caller).into_result()?)
}
