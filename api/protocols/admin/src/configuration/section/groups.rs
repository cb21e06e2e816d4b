//! The `groups` section, keyed by full name. Groups that belong to an identity source are excluded.

use http::StatusCode;
use raft_store_core::{AbortError, Read, Tx, View};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_admin_api::configuration::ItemFields;
use woad_admin_api::{JsonObject, user as wire};
use woad_http::Problem;
use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::group::{self, GroupPatch, NewGroup};

use super::{GROUP_NAME, NamePage};
use crate::call::{bad_request, not_found};
use crate::configuration::item::{ConfigContext, ConfigResult, StoredItem, parse_fields, to_non_empty_fields};
use crate::users::{to_api_part, to_record_parts};

const PAGE_SIZE: usize = 200;

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct GroupConfig {
    #[serde(skip_serializing)]
    renamed_from: Option<String>,
    description: String,
    external_id: String,
    labels: Vec<JsonObject<wire::Label>>,
    attributes: Vec<JsonObject<wire::Attribute>>,
}

pub(super) fn list_names(view: &View<'_>, context: &ConfigContext, after: Option<&str>) -> ConfigResult<NamePage> {
    let access = context.authorize_read(view)?;
    let after = after.map(GroupId::parse).transpose().map_err(|_| bad_request("after must be a group ID"))?;
    let page = access.groups(after, PAGE_SIZE)?;
    let mut names = Vec::new();
    for group in page.iter().filter(|group| group.row.source.is_empty()) {
        names.extend(access.full_name(group.id())?);
    }
    Ok((names, page.last().filter(|_| page.len() == PAGE_SIZE).map(|last| last.id().to_string())))
}

pub(super) fn read(read: &dyn Read, context: &ConfigContext, name: &str) -> ConfigResult<Option<StoredItem>> {
    let access = context.authorize_read(read)?;
    let Some(stored) = access.group_by_full_name(name)? else { return Ok(None) };
    let id = stored.id();
    let row = stored.row;
    if access.full_name(id)?.is_some_and(|stored_name| stored_name != name) {
        return Ok(None);
    }
    if !row.source.is_empty() {
        return Err(bad_request(format!("This group belongs to the identity source {}", row.source)).into());
    }
    let labels = row.labels.iter().map(to_api_part).map(JsonObject).collect();
    let attributes = row.attributes.iter().map(to_api_part).map(JsonObject).collect();
    Ok(Some(StoredItem::new(
        &id,
        to_non_empty_fields(&GroupConfig {
            renamed_from: None,
            description: row.description,
            external_id: row.external_id,
            labels,
            attributes,
        }),
    )))
}

/// Reads the group that `renamed_from` specifies, and adds its current name to the fields.
pub(super) fn read_renamed(
    state: &dyn Read,
    context: &ConfigContext,
    desired: &ItemFields,
) -> ConfigResult<Option<StoredItem>> {
    let Some(old_name) = parse_fields::<GroupConfig>(desired)?.renamed_from else { return Ok(None) };
    let access = context.authorize_read(state)?;
    let Some(stored) = access.group_by_full_name(old_name.trim_start_matches('/'))? else { return Ok(None) };
    let name = access.full_name(stored.id())?.unwrap_or_default();
    Ok(read(state, context, &name)?.map(|mut item| {
        item.fields.insert(GROUP_NAME.to_owned(), name.into());
        item
    }))
}

/// Splits a full name into the parent's ID and the leaf name.
fn split_full_name<'a>(
    tx: &Tx<'_>,
    context: &ConfigContext,
    name: &'a str,
) -> ConfigResult<(Option<GroupId>, &'a str)> {
    let Some((parent_name, leaf)) = name.rsplit_once('/') else { return Ok((None, name)) };
    let parent_group = context.authorize_read(tx)?.group_by_full_name(parent_name)?;
    Ok((Some(parent_group.ok_or_else(|| not_found(&format!("group: {parent_name}"), "no-such-group"))?.key.1), leaf))
}

/// Rejects a different spelling of a group's name: the files would keep the group under one spelling and delete it
/// under the other.
fn validate_spelling(tx: &Tx<'_>, context: &ConfigContext, name: &str) -> ConfigResult<()> {
    let access = context.authorize_read(tx)?;
    let stored_name = access.group_by_full_name(name)?.map(|group| access.full_name(group.id())).transpose()?.flatten();
    stored_name.filter(|stored_name| stored_name != name).map_or(Ok(()), |stored_name| {
        Err(bad_request(format!("This group's name must be written as {stored_name}")).into())
    })
}

fn rename(tx: &mut Tx<'_>, context: &ConfigContext, id: GroupId, old_name: &str, name: &str) -> ConfigResult<()> {
    let (parent, leaf) = split_full_name(tx, context, name)?;
    let renamed_in_place =
        old_name.rsplit_once('/').map_or_else(|| leaf.to_owned(), |(parent_name, _)| format!("{parent_name}/{leaf}"));
    // If a sibling has the new leaf name, the group must move first.
    if context.authorize_read(tx)?.group_by_full_name(&renamed_in_place)?.is_some() {
        group::set_parent(tx, &context.realm, id, parent, &context.caller).into_result()?;
    }
    let patch = GroupPatch { name: Some(leaf.to_owned()), ..GroupPatch::default() };
    group::update(tx, &context.realm, id, &patch, None, &context.caller).into_result()?;
    group::set_parent(tx, &context.realm, id, parent, &context.caller).into_result()?;
    validate_spelling(tx, context, name)
}

fn parse_id(old: &StoredItem) -> Result<GroupId, AbortError> {
    GroupId::parse(&old.audit_object).map_err(|_| AbortError::corrupt("id of a group"))
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    name: &str,
    desired: &ItemFields,
    old: Option<&StoredItem>,
    random: &[u8; 64],
) -> ConfigResult<()> {
    let GroupConfig { description, external_id, labels, attributes, .. } = parse_fields(desired)?;
    let labels = to_record_parts(&labels);
    let attributes = to_record_parts(&attributes);
    if let Some(old) = old {
        if let Some(old_name) = old.fields.get(GROUP_NAME).and_then(Value::as_str) {
            rename(tx, context, parse_id(old)?, old_name, name)?;
        }
        let description = Some(description);
        let external_id = Some(external_id);
        let patch =
            GroupPatch { name: None, description, labels: Some(labels), attributes: Some(attributes), external_id };
        group::update(tx, &context.realm, parse_id(old)?, &patch, None, &context.caller).into_result()?;
        return Ok(());
    }
    validate_spelling(tx, context, name)?;
    let (parent, leaf) = split_full_name(tx, context, name)?;
    let id = GroupId::from_random(random.first_chunk().copied().unwrap_or_default());
    let new =
        NewGroup { id, name: leaf.to_owned(), parent, description, labels, attributes, external_id, source: None };
    group::create(tx, &context.realm, &new, &context.caller).into_result()?;
    validate_spelling(tx, context, name)
}

pub(super) fn delete(tx: &mut Tx<'_>, context: &ConfigContext, old: &StoredItem) -> ConfigResult<()> {
    if !context.authorize_read(tx.unguarded())?.members(parse_id(old)?, None, 1)?.is_empty() {
        let detail = "The group is not empty, and files do not remove members. To rename or move it, give the new entry `renamed_from`";
        return Err(Problem::new(StatusCode::CONFLICT, detail).with_kind("not-empty").into());
    }
    Ok(group::delete(tx, &context.realm, parse_id(old)?, &context.caller).into_result()?)
}
