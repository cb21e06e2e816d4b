//! Values of clients and scopes that are copied into the realm's record, so that a token request reads one record.

use raft_store_core::{AbortError, Tx};

use super::record::{Realm, Realms};
use crate::clients::client::IdTokenAlg;
use crate::ids::RealmId;

/// Records that a client requests an algorithm, so that the key set lists a key for it.
pub(crate) fn record_id_token_alg(tx: &mut Tx<'_>, realm: &RealmId, alg: IdTokenAlg) -> Result<(), AbortError> {
    if alg.is_rsa_variant() { add(tx, realm, alg) } else { Ok(()) }
}

/// Adds an ID token algorithm to the realm.
pub(crate) fn add(tx: &mut Tx<'_>, realm: &RealmId, alg: IdTokenAlg) -> Result<(), AbortError> {
    set_alg_enabled(tx, realm, alg, true)
}

/// Removes an ID token algorithm from the realm.
pub(crate) fn remove(tx: &mut Tx<'_>, realm: &RealmId, alg: IdTokenAlg) -> Result<(), AbortError> {
    set_alg_enabled(tx, realm, alg, false)
}

/// Records the names of the realm's custom scopes that take a path.
pub(crate) fn set_path_scopes(tx: &mut Tx<'_>, realm: &RealmId, path_scopes: Vec<String>) -> Result<(), AbortError> {
    let Some(stored) = tx.get::<Realms>(realm)? else { return Ok(()) };
    if stored.row.path_scopes == path_scopes {
        return Ok(());
    }
    tx.put::<Realms>(realm.clone(), Realm { path_scopes, ..stored.row })?
        .map_err(|_| AbortError::corrupt("realm index"))
}

fn set_alg_enabled(tx: &mut Tx<'_>, realm: &RealmId, alg: IdTokenAlg, is_enabled: bool) -> Result<(), AbortError> {
    let Some(stored) = tx.get::<Realms>(realm)? else { return Ok(()) };
    if stored.row.id_token_algs()?.contains(&alg) == is_enabled {
        return Ok(());
    }
    let mut row = stored.row;
    row.id_token_algs.retain(|existing| *existing != alg.stored());
    if is_enabled {
        row.id_token_algs.push(alg.stored());
        row.id_token_algs.sort_unstable();
    }
    tx.put::<Realms>(realm.clone(), row)?.map_err(|_| AbortError::corrupt("realm index"))
}
