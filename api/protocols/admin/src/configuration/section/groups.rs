//! The `groups` section, keyed by full name. Groups that belong to an identity source are excluded.

use http::StatusCode;
use raft_store_core::{Abort, Read, Tx, View};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_admin_api::configuration::Fields;
use woad_admin_api::{Object, user as wire};
use woad_http::Problem;
use woad_identity::GroupId;
use woad_identity::group::{self, GroupPatch, NewGroup};
use woad_identity::step::Step as _;

use super::{GROUP_NAME, Names};
use crate::call::{bad, not_found};
use crate::configuration::item::{Asking, Item, Outcome, fields, parsed};
use crate::users::{part, parts};

const PAGE: usize = 200;

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Group {
    #[serde(skip_serializing)]
    renamed_from: Option<String>,
    description: String,
    external_id: String,
    labels: Vec<Object<wire::Label>>,
    attributes: Vec<Object<wire::Attribute>>,
}

pub(super) fn names(view: &View<'_>, asking: &Asking, after: Option<&str>) -> Outcome<Names> {
    let (seen, after) =
        (asking.see(view)?, after.map(GroupId::parse).transpose().map_err(|_| bad("after: not a group id"))?);
    let (page, mut names) = (seen.groups(after, PAGE)?, Vec::new());
    for group in page.iter().filter(|group| group.row.manager.is_empty()) {
        names.extend(seen.full_name(group.key.1)?);
    }
    Ok((names, page.last().filter(|_| page.len() == PAGE).map(|last| last.key.1.to_string())))
}

pub(super) fn read(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    let seen = asking.see(read)?;
    let Some(stored) = seen.group_by_full_name(name)? else { return Ok(None) };
    let (id, row) = (stored.key.1, stored.row);
    if seen.full_name(id)?.is_some_and(|own| own != name) {
        return Ok(None);
    }
    if !row.manager.is_empty() {
        return Err(bad(format!("This group belongs to the identity source {}", row.manager)).into());
    }
    let labels = row.labels.iter().map(part).map(Object).collect();
    let attributes = row.attributes.iter().map(part).map(Object).collect();
    Ok(Some(Item::new(
        &id,
        fields(&Group {
            renamed_from: None,
            description: row.description,
            external_id: row.external_id,
            labels,
            attributes,
        }),
    )))
}

/// Reads the group that `renamed_from` specifies, and adds its current name to the fields.
pub(super) fn read_renamed(state: &impl Read, asking: &Asking, wanted: &Fields) -> Outcome<Option<Item>> {
    let Some(former) = parsed::<Group>(wanted)?.renamed_from else { return Ok(None) };
    let seen = asking.see(state)?;
    let Some(stored) = seen.group_by_full_name(former.trim_start_matches('/'))? else { return Ok(None) };
    let name = seen.full_name(stored.key.1)?.unwrap_or_default();
    Ok(read(state, asking, &name)?.map(|mut item| {
        item.fields.insert(GROUP_NAME.to_owned(), name.into());
        item
    }))
}

/// Splits a full name into the parent's ID and the leaf name.
fn split<'a>(tx: &Tx<'_>, asking: &Asking, name: &'a str) -> Outcome<(Option<GroupId>, &'a str)> {
    let Some((above, leaf)) = name.rsplit_once('/') else { return Ok((None, name)) };
    let found = asking.see(tx)?.group_by_full_name(above)?;
    Ok((Some(found.ok_or_else(|| not_found(&format!("group: {above}"), "no-such-group"))?.key.1), leaf))
}

/// Rejects a different spelling of a group's name: the files would keep the group under one spelling and delete it
/// under the other.
fn check_spelling(tx: &Tx<'_>, asking: &Asking, name: &str) -> Outcome<()> {
    let seen = asking.see(tx)?;
    let own = seen.group_by_full_name(name)?.map(|group| seen.full_name(group.key.1)).transpose()?.flatten();
    own.filter(|own| own != name).map_or(Ok(()), |own| Err(bad(format!("This group is called {own}")).into()))
}

fn rename(tx: &mut Tx<'_>, asking: &Asking, id: GroupId, (former, name): (&str, &str)) -> Outcome<()> {
    let (parent, leaf) = split(tx, asking, name)?;
    let renamed_in_place =
        former.rsplit_once('/').map_or_else(|| leaf.to_owned(), |(above, _)| format!("{above}/{leaf}"));
    // If a sibling has the new leaf name, the group must move first.
    if asking.see(tx)?.group_by_full_name(&renamed_in_place)?.is_some() {
        group::set_parent(tx, &asking.realm, id, parent, &asking.caller).step()?;
    }
    let patch = GroupPatch { name: Some(leaf.to_owned()), ..GroupPatch::default() };
    group::update(tx, &asking.realm, id, &patch, None, &asking.caller).step()?;
    group::set_parent(tx, &asking.realm, id, parent, &asking.caller).step()?;
    check_spelling(tx, asking, name)
}

fn id(old: &Item) -> Result<GroupId, Abort> {
    GroupId::parse(&old.object).map_err(|_| Abort::corrupt("id of a group"))
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    asking: &Asking,
    (name, wanted): (&str, &Fields),
    old: Option<&Item>,
    random: &[u8; 64],
) -> Outcome<()> {
    let Group { description, external_id, labels, attributes, .. } = parsed(wanted)?;
    let (labels, attributes) = (parts(&labels), parts(&attributes));
    if let Some(old) = old {
        if let Some(former) = old.fields.get(GROUP_NAME).and_then(Value::as_str) {
            rename(tx, asking, id(old)?, (former, name))?;
        }
        let (description, external_id) = (Some(description), Some(external_id));
        let patch =
            GroupPatch { name: None, description, labels: Some(labels), attributes: Some(attributes), external_id };
        group::update(tx, &asking.realm, id(old)?, &patch, None, &asking.caller).step()?;
        return Ok(());
    }
    check_spelling(tx, asking, name)?;
    let (parent, leaf) = split(tx, asking, name)?;
    let id = GroupId::from_random(random.first_chunk().copied().unwrap_or_default());
    let new =
        NewGroup { id, name: leaf.to_owned(), parent, description, labels, attributes, external_id, manager: None };
    group::create(tx, &asking.realm, &new, &asking.caller).step()?;
    check_spelling(tx, asking, name)
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, old: &Item) -> Outcome<()> {
    if !asking.see(tx.unguarded())?.members(id(old)?, None, 1)?.is_empty() {
        let detail = "The group is not empty, and files do not remove members. To rename or move it, give the new entry `renamed_from`";
        return Err(Problem::new(StatusCode::CONFLICT, detail).of_kind("not-empty").into());
    }
    Ok(group::delete(tx, &asking.realm, id(old)?, &asking.caller).step()?)
}
