//! Sets and removes single labels and attributes of a group.

use raft_store_core::{Stored, Tx};

use super::lookup::get;
use super::record::{Group, Groups};
use super::update::{GroupPatch, UpdateGroupError, update};
use crate::access::{self, Caller, Right};
use crate::ids::{GroupId, RealmId};
use crate::user::{Attribute, Label};
use crate::{Decided, refuse};

/// Adds a label, or replaces the one with the same prefix and name.
///
/// # Errors
/// Returns an inner error if the group does not exist or the label is invalid.
pub fn set_label(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    label: &Label,
    caller: &Caller,
) -> Decided<Stored<Groups>, UpdateGroupError> {
    change(tx, realm, id, caller, |group| {
        let labels = others(group.labels, &label.prefix, &label.name).chain([label.clone()]);
        GroupPatch { labels: Some(labels.collect()), ..GroupPatch::default() }
    })
}

/// Removes the label with this prefix and name, if there is one.
///
/// # Errors
/// Returns an inner error if the group does not exist.
pub fn remove_label(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    prefix: &str,
    name: &str,
    caller: &Caller,
) -> Decided<Stored<Groups>, UpdateGroupError> {
    change(tx, realm, id, caller, |group| {
        let labels = others(group.labels, prefix, name).collect();
        GroupPatch { labels: Some(labels), ..GroupPatch::default() }
    })
}

/// Adds an attribute, or replaces the one with the same name.
///
/// # Errors
/// Returns an inner error if the group does not exist or the attribute is invalid.
pub fn set_attribute(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    attribute: &Attribute,
    caller: &Caller,
) -> Decided<Stored<Groups>, UpdateGroupError> {
    change(tx, realm, id, caller, |mut group| {
        group.attributes.retain(|known| known.name != attribute.name);
        group.attributes.push(attribute.clone());
        GroupPatch { attributes: Some(group.attributes), ..GroupPatch::default() }
    })
}

/// Removes the attribute with this name, if there is one.
///
/// # Errors
/// Returns an inner error if the group does not exist.
pub fn remove_attribute(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    name: &str,
    caller: &Caller,
) -> Decided<Stored<Groups>, UpdateGroupError> {
    change(tx, realm, id, caller, |mut group| {
        group.attributes.retain(|known| known.name != name);
        GroupPatch { attributes: Some(group.attributes), ..GroupPatch::default() }
    })
}

/// Returns the labels except the one with this prefix and name.
fn others(labels: Vec<Label>, prefix: &str, name: &str) -> impl Iterator<Item = Label> {
    labels.into_iter().filter(move |known| known.prefix != prefix || known.name != name)
}

fn change(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    caller: &Caller,
    patch: impl FnOnce(Group) -> GroupPatch,
) -> Decided<Stored<Groups>, UpdateGroupError> {
    access::may(tx, realm, caller, Right::Administer)?;
    let Some(stored) = get(tx, realm, id)? else { return refuse(UpdateGroupError::NotFound) };
    update(tx, realm, id, &patch(stored.row), None, caller)
}
