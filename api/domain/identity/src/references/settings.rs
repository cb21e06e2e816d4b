//! The settings of a realm and of an identity source that refer to groups. They are stored with IDs and shown with
//! names.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_settings::source_setting::{DEFAULT_GROUPS, GROUP_MAP, GROUP_PARENT};

use crate::RecordKey as _;
use crate::clients::cedar_policies::BINDINGS_SINCE;
use crate::ids::{GroupId, RealmId};
use crate::mutant::Mutant;
use crate::realms::realm::{Realm, Realms};
use crate::users::group;

/// Parses the two sides of a line of `group_map`. The source's group name may contain `=`; if the realm's does, ` = `
/// separates them.
#[must_use]
pub fn parse_group_mapping(line: &str) -> Option<(&str, &str)> {
    let (source_group, realm_group) = line.split_once(" = ").or_else(|| line.rsplit_once('='))?;
    Some((source_group.trim(), realm_group.trim().trim_start_matches('/')))
        .filter(|(source_group, realm_group)| !source_group.is_empty() && !realm_group.is_empty())
}

/// Returns the group that an entry of a setting refers to, by ID or by full name.
///
/// # Errors
/// When storage fails.
pub fn resolve_group(read: &dyn Read, realm: &RealmId, entry: &str) -> Result<Option<GroupId>, AbortError> {
    if let Ok(id) = GroupId::parse(entry)
        && group::get(read, realm, id)?.is_some()
    {
        return Ok(Some(id));
    }
    Ok(group::find_by_full_name(read, realm, entry.trim_start_matches('/'))?.map(|group| group.id()))
}

fn to_id(read: &dyn Read, realm: &RealmId, entry: &str) -> Result<Option<String>, AbortError> {
    Ok(resolve_group(read, realm, entry)?.map(|id| id.to_string()))
}

/// Returns the full name for an entry, unless that name would be read back as another group's ID.
pub(crate) fn to_name(read: &dyn Read, realm: &RealmId, entry: &str) -> Result<Option<String>, AbortError> {
    let Some(id) = resolve_group(read, realm, entry)? else { return Ok(None) };
    let Some(name) = group::full_name(read, realm, id)? else { return Ok(None) };
    Ok((resolve_group(read, realm, &name)? == Some(id)).then_some(name))
}

/// Calls `replace` with the setting's name for each group in a realm's settings. If it returns `None`, the entry is
/// kept.
pub(super) fn visit_realm(
    row: &mut Realm,
    mut replace: impl FnMut(&'static str, &str) -> Result<Option<String>, AbortError>,
) -> Result<(), AbortError> {
    for (setting, list) in [
        ("default_groups", &mut row.default_groups),
        ("registration_groups", &mut row.registration_groups),
        ("second_factor_groups", &mut row.second_factor_groups),
    ] {
        let mut entries = Vec::new();
        for entry in list.split(',').map(str::trim).filter(|entry| !entry.is_empty()) {
            entries.push(replace(setting, entry)?.filter(|new| !new.contains(',')).unwrap_or_else(|| entry.to_owned()));
        }
        *list = entries.join(", ");
    }
    Ok(())
}

/// Like [`visit_realm`], for an identity source's settings.
pub(super) fn visit_source(
    settings: &mut BTreeMap<String, String>,
    mut replace: impl FnMut(&'static str, &str) -> Result<Option<String>, AbortError>,
) -> Result<(), AbortError> {
    for setting in [GROUP_PARENT.name, GROUP_MAP.name, DEFAULT_GROUPS.name] {
        let Some(value) = settings.get_mut(setting) else { continue };
        let mut lines = Vec::new();
        for line in value.lines() {
            let mapping = parse_group_mapping(line).filter(|_| setting == GROUP_MAP.name);
            lines.push(
                match (
                    replace(setting, mapping.map_or(line.trim_start_matches('/'), |(_, realm_group)| realm_group))?,
                    mapping,
                ) {
                    (None, _) => line.to_owned(),
                    (Some(new), None) => new,
                    (Some(new), Some((source_group, _))) if new.contains('=') || line.contains(" = ") => {
                        format!("{source_group} = {new}")
                    }
                    (Some(new), Some((source_group, _))) => format!("{source_group}={new}"),
                },
            );
        }
        *value = lines.join("\n");
    }
    Ok(())
}

/// Replaces the names of existing groups by their IDs, which release 0.3 understands too.
pub(crate) fn bind_realm(read: &dyn Read, realm: &RealmId, row: &mut Realm) -> Result<(), AbortError> {
    if Mutant::SettingsKeepGroupNames.is_active() {
        return Ok(());
    }
    visit_realm(row, |_, entry| to_id(read, realm, entry))
}

/// Returns a realm's record with the current names of the groups in its settings.
///
/// # Errors
/// When storage fails.
pub fn with_group_names(read: &dyn Read, realm: &StoredRecord<Realms>) -> Result<Realm, AbortError> {
    if Mutant::ExportWritesGroupIds.is_active() {
        return Ok(realm.row.clone());
    }
    let mut row = realm.row.clone();
    visit_realm(&mut row, |_, entry| to_name(read.unguarded(), &realm.key, entry))?;
    Ok(row)
}

/// Replaces the names of existing groups in an identity source's settings by their IDs, once the upgrade is finalised.
///
/// # Errors
/// When storage fails.
pub fn bind_source(
    read: &dyn Read,
    realm: &RealmId,
    settings: &mut BTreeMap<String, String>,
) -> Result<(), AbortError> {
    let convert = if read.level() < BINDINGS_SINCE { to_name } else { to_id };
    visit_source(settings, |_, entry| convert(read.unguarded(), realm, entry))
}

/// Replaces the group IDs in an identity source's settings by current names.
///
/// # Errors
/// When storage fails.
pub fn render_source(
    read: &dyn Read,
    realm: &RealmId,
    settings: &mut BTreeMap<String, String>,
) -> Result<(), AbortError> {
    visit_source(settings, |_, entry| to_name(read.unguarded(), realm, entry))
}
