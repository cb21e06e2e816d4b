//! Adds and removes a user's SSH keys.

use raft_store_core::{Read, StoredRecord, Tx};

use super::linked_identity::{IdentityKind, LinkIdentityError, UnlinkIdentityError, commit_link, unlink_with};
use super::lookup;
use super::parts::{Provenance, SshKey};
use super::record::Users;
use super::ssh_public_key::SshPublicKey;
use super::validation::{self, limits};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// An SSH key to add.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSshKey {
    /// The parsed public key.
    pub key: SshPublicKey,
    /// Label shown to users; at most [`limits::IDENTITY_LABEL`] characters.
    pub label: String,
    /// Whether it becomes the user's primary key; the first one always does.
    pub primary: bool,
}

/// Adds an SSH key. If the user already has it, updates its label, and makes it primary if `new` asks for that.
///
/// # Errors
/// Returns [`LinkIdentityError`] as the inner error, in which case nothing is written.
pub fn add_ssh_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &NewSshKey,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageLinks(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(LinkIdentityError::NotFound) };
    if let Err(invalid) = validation::check_text("sshKeys.display", &new.label, limits::IDENTITY_LABEL) {
        return fail(invalid.into());
    }
    let mut row = stored.row.clone();
    let now = tx.now().0;
    let fingerprint = new.key.fingerprint();
    let existing = row.ssh_keys.iter_mut().find(|key| key.fingerprint == fingerprint);
    let primary = new.primary || existing.as_ref().map_or(stored.row.ssh_keys.is_empty(), |existing| existing.primary);
    if let Some(existing) = existing {
        existing.label.clone_from(&new.label);
        existing.primary = primary;
    } else {
        access::authorize_new_credential(tx, realm, caller, id)?;
        row.ssh_keys.push(SshKey {
            value: new.key.as_str().to_owned(),
            fingerprint: fingerprint.to_owned(),
            label: new.label.clone(),
            primary,
            created_ms: now,
            modified_ms: now,
            provenance: provenance.to_stored(),
        });
    }
    if primary {
        for other in row.ssh_keys.iter_mut().filter(|key| key.fingerprint != fingerprint) {
            other.primary = false;
        }
    }
    for (current, before) in row.ssh_keys.iter_mut().zip(&stored.row.ssh_keys) {
        if current != before {
            current.modified_ms = now;
        }
    }
    let count = row.ssh_keys.len();
    commit_link(tx, stored, row, count, IdentityKind::SshKey, &write_access)
}

/// Removes the SSH key with this fingerprint. If it was the primary one, the first of the others becomes primary.
///
/// # Errors
/// Returns [`UnlinkIdentityError`] as the inner error, in which case nothing is written.
pub fn remove_ssh_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    fingerprint: &str,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UnlinkIdentityError> {
    unlink_with(tx, realm, id, IdentityKind::SshKey, caller, |row| {
        row.ssh_keys.retain(|key| key.fingerprint != fingerprint);
        if !row.ssh_keys.iter().any(|key| key.primary)
            && let Some(first) = row.ssh_keys.first_mut()
        {
            first.primary = true;
        }
    })
}
