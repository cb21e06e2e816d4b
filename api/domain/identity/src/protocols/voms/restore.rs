//! Brings VO signers up to the last known state after a restore.

use raft_store_core::{Abort, Read, Tx};

use super::record::{Place, VoSigners};
use super::signer::signer;
use crate::ids::{RealmId, VoName};

/// Gives the VOs of a realm their signers from the last state. Returns the VOs whose signers changed.
pub(crate) fn take_signers(tx: &mut Tx<'_>, last: &impl Read, realm: &RealmId) -> Result<Vec<VoName>, Abort> {
    let mut changed = Vec::new();
    for vo in super::list(tx)?.into_iter().filter(|vo| vo.key.0 == *realm) {
        // A VO that was deleted after the restore point comes back with the signer that it had at that point.
        if super::get(last, realm, &vo.key.1)?.is_none() {
            continue;
        }
        let mut differs = false;
        for place in Place::ALL {
            let (now, wanted) = (signer(tx, &vo, place)?, signer(last, &vo, place)?);
            if now.as_ref().map(|now| &now.row) == wanted.as_ref().map(|wanted| &wanted.row) {
                continue;
            }
            differs = true;
            match wanted {
                // Cannot fail with `Taken`: the table has no unique index.
                Some(wanted) => drop(tx.put::<VoSigners>(wanted.key, wanted.row)?),
                None => drop(tx.delete::<VoSigners>(&(realm.clone(), vo.key.1.clone(), place))?),
            }
        }
        if differs {
            changed.push(vo.key.1);
        }
    }
    Ok(changed)
}
