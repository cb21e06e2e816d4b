//! Sets and removes single labels and attributes of a user.

use raft_store_core::{StoredRecord, Tx};

use super::lookup;
use super::parts::{Attribute, Label, Provenance};
use super::patch::UserPatch;
use super::record::Users;
use super::update::{UpdateUserError, update};
use crate::access::{self, Caller, Permission};
use crate::ids::UserId;
use crate::realms::realm::Realms;
use crate::{TxResult, fail};

/// Adds an attribute, or replaces the one with the same name.
///
/// # Errors
/// Returns an inner error if the user does not exist or the attribute is invalid.
pub fn set_attribute(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    attribute: &Attribute,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UpdateUserError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, &realm.key, id)? else { return fail(UpdateUserError::NotFound) };
    let attribute = &Attribute { provenance: provenance.to_stored(), ..attribute.clone() };
    let mut attributes = stored.row.attributes;
    match attributes.iter_mut().find(|existing| existing.name == attribute.name) {
        Some(existing) => existing.clone_from(attribute),
        None => attributes.push(attribute.clone()),
    }
    let patch = UserPatch { attributes: Some(attributes), ..UserPatch::default() };
    update(tx, realm, id, &patch, None, provenance, caller)
}

/// Removes the attribute with this name, if there is one.
///
/// # Errors
/// Returns an inner error if the user does not exist.
pub fn remove_attribute(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    name: &str,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UpdateUserError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, &realm.key, id)? else { return fail(UpdateUserError::NotFound) };
    let mut attributes = stored.row.attributes;
    attributes.retain(|existing| existing.name != name);
    let patch = UserPatch { attributes: Some(attributes), ..UserPatch::default() };
    update(tx, realm, id, &patch, None, Provenance::Administrator, caller)
}

/// Adds a label, or replaces the one with the same prefix and name.
///
/// # Errors
/// Returns an inner error if the user does not exist or the label is invalid.
pub fn set_label(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    label: &Label,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UpdateUserError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, &realm.key, id)? else { return fail(UpdateUserError::NotFound) };
    let mut labels = stored.row.labels;
    match labels.iter_mut().find(|existing| existing.prefix == label.prefix && existing.name == label.name) {
        Some(existing) => existing.clone_from(label),
        None => labels.push(label.clone()),
    }
    let patch = UserPatch { labels: Some(labels), ..UserPatch::default() };
    update(tx, realm, id, &patch, None, Provenance::Administrator, caller)
}

/// Removes the label with this prefix and name, if there is one.
///
/// # Errors
/// Returns an inner error if the user does not exist.
pub fn remove_label(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    prefix: &str,
    name: &str,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UpdateUserError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, &realm.key, id)? else { return fail(UpdateUserError::NotFound) };
    let mut labels = stored.row.labels;
    labels.retain(|existing| existing.prefix != prefix || existing.name != name);
    let patch = UserPatch { labels: Some(labels), ..UserPatch::default() };
    update(tx, realm, id, &patch, None, Provenance::Administrator, caller)
}
