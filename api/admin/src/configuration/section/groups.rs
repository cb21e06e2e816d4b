//! Groups by full name, but for those of identity managers.

use raft_store_core::{Abort, Read, Tx, View};
use serde::{Deserialize, Serialize};
use woad_identity::GroupId;
use woad_identity::group::{self, GroupPatch, NewGroup};
use woad_identity::step::Step as _;
use woad_wire::configuration::Fields;
use woad_wire::{Object, user as wire};

use super::Names;
use crate::call::{bad, not_found};
use crate::configuration::item::{Asking, Item, Outcome, fields, parsed};
use crate::users::{part, parts};

const PAGE: usize = 200;

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Group {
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
    // Under another spelling it would be kept, and deleted under its own.
    if let Some(own) = seen.full_name(id)?.filter(|own| own != name) {
        return Err(bad(format!("This group is called {own}")).into());
    }
    if !row.manager.is_empty() {
        return Err(bad(format!("This group belongs to the identity manager {}", row.manager)).into());
    }
    let labels = row.labels.iter().map(part).map(Object).collect();
    let attributes = row.attributes.iter().map(part).map(Object).collect();
    Ok(Some(Item::new(
        &id,
        fields(&Group { description: row.description, external_id: row.external_id, labels, attributes }),
    )))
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
    let Group { description, external_id, labels, attributes } = parsed(wanted)?;
    let (labels, attributes) = (parts(&labels), parts(&attributes));
    if let Some(old) = old {
        let (description, external_id) = (Some(description), Some(external_id));
        let patch =
            GroupPatch { name: None, description, labels: Some(labels), attributes: Some(attributes), external_id };
        group::update(tx, &asking.realm, id(old)?, &patch, None, &asking.caller).step()?;
        return Ok(());
    }
    let (parent, leaf) = match name.rsplit_once('/') {
        Some((above, leaf)) => {
            let found = asking.see(tx)?.group_by_full_name(above)?;
            (Some(found.ok_or_else(|| not_found(&format!("group: {above}"), "no-such-group"))?.key.1), leaf)
        }
        None => (None, name),
    };
    let id = GroupId::from_random(random.first_chunk().copied().unwrap_or_default());
    let new =
        NewGroup { id, name: leaf.to_owned(), parent, description, labels, attributes, external_id, manager: None };
    group::create(tx, &asking.realm, &new, &asking.caller).step()?;
    Ok(())
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, old: &Item) -> Outcome<()> {
    Ok(group::delete(tx, &asking.realm, id(old)?, &asking.caller).step()?)
}
