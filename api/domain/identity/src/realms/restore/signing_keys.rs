//! Copies the latest signing keys into the restored state.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read, Tx};
use serde_json::{Value, json};

use crate::access::{Allowed, Caller};
use crate::ids::RealmId;
use crate::keys::{self, KeyState, SigningKeys};
use crate::{realm, voms};

/// Copies a realm's signing keys and their states from the last state: a key that was revoked after the restore point
/// verifies nothing, and a key that was created after it continues to sign. Returns whether anything changed. Does
/// nothing for a realm that does not exist at the restore point.
///
/// # Errors
/// When storage fails.
pub fn take_signing_keys(tx: &mut Tx<'_>, last: &impl Read, realm: &RealmId) -> Result<bool, Abort> {
    let changed = take(tx, last, realm)?;
    if changed {
        let kids: Vec<String> = keys::list(tx, realm)?.into_iter().map(|key| key.key.1.to_string()).collect();
        let changes = json!({ "keys": kids });
        Allowed::proven(realm, &Caller::system()).record(tx, "restore.signing_keys", realm.as_str(), changes)?;
    }
    Ok(changed)
}

/// Copies the signers of a realm's VOs from the last state, because sites know only those.
pub(super) fn take_vo_signers(tx: &mut Tx<'_>, last: &impl Read, realm: &RealmId) -> Result<(), Abort> {
    for vo in voms::take_signers(tx, last, realm)? {
        Allowed::proven(realm, &Caller::system()).record(tx, "restore.vo_signer", vo.as_str(), Value::Null)?;
    }
    Ok(())
}

/// Like [`take_signing_keys`], without an audit event.
pub(super) fn take(tx: &mut Tx<'_>, last: &impl Read, realm: &RealmId) -> Result<bool, Abort> {
    let mut wanted = keys::list(last, realm)?;
    // Without any key the realm could issue nothing.
    if wanted.is_empty() || realm::get(tx, realm)?.is_none() {
        return Ok(false);
    }
    let kids: BTreeSet<_> = wanted.iter().map(|key| key.key.1.clone()).collect();
    let present = keys::list(tx, realm)?;
    let mut changed = false;
    for gone in present.iter().filter(|key| !kids.contains(&key.key.1)) {
        changed |= tx.delete::<SigningKeys>(&gone.key)?;
    }
    // Only one key per algorithm may be active, so the old key is deactivated first.
    wanted.sort_by_key(|key| key.row.state == KeyState::Active.stored());
    for key in wanted {
        if present.iter().any(|known| known.key == key.key && known.row == key.row) {
            continue;
        }
        tx.put::<SigningKeys>(key.key, key.row)?.map_err(|_| Abort::corrupt("active key"))?;
        changed = true;
    }
    Ok(changed)
}
