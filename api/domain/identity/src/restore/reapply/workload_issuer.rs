//! Reapplies the replacement of a workload issuer's keys, or its deletion.

use raft_store_core::{AbortError, Read, Tx};

use crate::clients::client::ClientsWithWorkloadIssuer;
use crate::clients::workload::{self, NO_KEYS, WorkloadIssuer, WorkloadIssuers};
use crate::ids::RealmId;

/// Copies an issuer's URL and keys from the last state. `last` is `None` if they must not be copied, which leaves the
/// issuer without keys. Returns whether anything changed.
pub(super) fn reapply(
    tx: &mut Tx<'_>,
    last: Option<&dyn Read>,
    realm: &RealmId,
    name: &str,
) -> Result<bool, AbortError> {
    let Some(old) = workload::get(tx, realm, name)? else { return Ok(false) };
    let key = (realm.clone(), name.to_owned());
    let is_unused = tx.count_bound::<ClientsWithWorkloadIssuer>(&key)? == 0;
    let row = match last.map(|last| workload::get(last, realm, name)).transpose()? {
        // The restored clients were not bound to the keys of a later issuer of the same name.
        Some(Some(latest))
            if latest.created_revision == old.created_revision || latest.has_same_keys(&old) || is_unused =>
        {
            WorkloadIssuer { max_lifetime_seconds: old.max_lifetime_seconds, ..latest }
        }
        // An issuer with restored clients stays, so that a later issuer of its name does not inherit them.
        Some(None) if is_unused => return tx.delete::<WorkloadIssuers>(&key),
        _ => WorkloadIssuer { jwks: NO_KEYS.to_owned(), ..old.clone() },
    };
    let changed = row != old;
    if changed {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<WorkloadIssuers>(key, row)?;
    }
    Ok(changed)
}
