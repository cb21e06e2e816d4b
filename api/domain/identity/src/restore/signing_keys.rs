//! Copies the latest signing keys into the restored state.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, Tx};
use serde_json::{Value, json};

use crate::access::{Caller, WriteAccess};
use crate::ids::RealmId;
use crate::protocols::voms;
use crate::realms::realm;
use crate::tokens::keys::{self, KeyState, SigningKeys};

/// Copies a realm's signing keys and their states from the last state: a key that was revoked after the restore point
/// verifies nothing, and a key that was created after it continues to sign. Returns whether anything changed. Does
/// nothing for a realm that does not exist at the restore point.
///
/// # Errors
/// When storage fails.
pub fn copy_signing_keys(tx: &mut Tx<'_>, last: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    let changed = copy_without_audit(tx, last, realm)?;
    if changed {
        let kids: Vec<String> = keys::list(tx, realm)?.into_iter().map(|key| key.key.1.to_string()).collect();
        let changes = json!({ "keys": kids });
        WriteAccess::from_verified_secret(realm, &Caller::system()).record_event(
            tx,
            "restore.signing_keys",
            realm.as_str(),
            changes,
        )?;
    }
    Ok(changed)
}

/// Copies the signers of a realm's VOs from the last state, because sites trust only the latest signers.
pub(super) fn copy_vo_signers(tx: &mut Tx<'_>, last: &dyn Read, realm: &RealmId) -> Result<(), AbortError> {
    for vo in voms::copy_latest_signers(tx, last, realm)? {
        WriteAccess::from_verified_secret(realm, &Caller::system()).record_event(
            tx,
            "restore.vo_signer",
            vo.as_str(),
            Value::Null,
        )?;
    }
    Ok(())
}

/// Like [`copy_signing_keys`], without an audit event.
pub(super) fn copy_without_audit(tx: &mut Tx<'_>, last: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    let mut latest_keys = keys::list(last, realm)?;
    // Without any key the realm could not issue tokens.
    if latest_keys.is_empty() || realm::get_recoverable(tx, realm)?.is_none() {
        return Ok(false);
    }
    let kids: BTreeSet<_> = latest_keys.iter().map(|key| key.key.1.clone()).collect();
    let current_keys = keys::list(tx, realm)?;
    let mut changed = false;
    for removed in current_keys.iter().filter(|key| !kids.contains(&key.key.1)) {
        changed |= tx.delete::<SigningKeys>(&removed.key)?;
    }
    // Only one key per algorithm may be active, so the old key is deactivated first.
    latest_keys.sort_by_key(|key| key.row.state == KeyState::Active.stored());
    for key in latest_keys {
        if current_keys.iter().any(|current| current.key == key.key && current.row == key.row) {
            continue;
        }
        tx.put::<SigningKeys>(key.key, key.row)?.map_err(|_| AbortError::corrupt("active key"))?;
        changed = true;
    }
    Ok(changed)
}
