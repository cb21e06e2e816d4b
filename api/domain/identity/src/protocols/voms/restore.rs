//! Brings VO signers up to the last known state after a restore.

use raft_store_core::{AbortError, Read, Tx};

use super::record::{SignerSlot, VoSigners};
use super::signer::get_signer;
use crate::ids::{RealmId, VoName};

/// Gives the VOs of a realm their signers from the last state. Returns the VOs whose signers changed.
pub(crate) fn copy_latest_signers(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    realm: &RealmId,
) -> Result<Vec<VoName>, AbortError> {
    let mut changed = Vec::new();
    for vo in super::list(tx)?.into_iter().filter(|vo| vo.key.0 == *realm) {
        // A VO that was deleted after the restore point comes back with the signer that it had at that point.
        if super::get(last, realm, &vo.key.1)?.is_none() {
            continue;
        }
        let mut differs = false;
        for slot in SignerSlot::ALL {
            let current = get_signer(tx, &vo, slot)?;
            let latest = get_signer(last, &vo, slot)?;
            if current.as_ref().map(|current| &current.row) == latest.as_ref().map(|latest| &latest.row) {
                continue;
            }
            differs = true;
            match latest {
                // Cannot fail with `DuplicateKeyError`: the table has no unique index.
                Some(latest) => drop(tx.put::<VoSigners>(latest.key, latest.row)?),
                None => drop(tx.delete::<VoSigners>(&(realm.clone(), vo.key.1.clone(), slot))?),
            }
        }
        if differs {
            changed.push(vo.key.1);
        }
    }
    Ok(changed)
}
