//! Sets and removes single labels and attributes of a group.

use raft_store_core::{StoredRecord, Tx};

use super::lookup::get;
use super::record::{Group, Groups};
use super::update::{GroupPatch, UpdateGroupError, update};
use crate::access::{self, Caller, Permission};
use crate::ids::{GroupId, RealmId};
use crate::users::user::{Attribute, Label};
use crate::{TxResult, fail};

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
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    apply_patch(tx, realm, id, caller, |group| {
        let labels = without_label(group.labels, &label.prefix, &label.name).chain([label.clone()]);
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
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    apply_patch(tx, realm, id, caller, |group| {
        let labels = without_label(group.labels, prefix, name).collect();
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
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    apply_patch(tx, realm, id, caller, |mut group| {
        group.attributes.retain(|existing| existing.name != attribute.name);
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
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    apply_patch(tx, realm, id, caller, |mut group| {
        group.attributes.retain(|existing| existing.name != name);
        GroupPatch { attributes: Some(group.attributes), ..GroupPatch::default() }
    })
}

/// Returns the labels except the one with this prefix and name.
fn without_label(labels: Vec<Label>, prefix: &str, name: &str) -> impl Iterator<Item = Label> {
    labels.into_iter().filter(move |existing| existing.prefix != prefix || existing.name != name)
}

fn apply_patch(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    caller: &Caller,
    patch: impl FnOnce(Group) -> GroupPatch,
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = get(tx, realm, id)? else { return fail(UpdateGroupError::NotFound) };
    update(tx, realm, id, &patch(stored.row), None, caller)
}
