//! The pairwise sector that a client chooses for itself.

use raft_store_core::Tx;

use crate::access;
use crate::clients::client::{Client, ClientNotBefore, InvalidClientError};
use crate::ids::{ClientId, RealmId};

/// Checks a registration or update that is not made by an administrator. Revokes the tokens of a client that joins a
/// sector, because its refresh tokens would yield that sector's subjects.
pub(super) fn enforce(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    old: Option<&Client>,
    new: &Client,
) -> Result<(), InvalidClientError> {
    access::check_sector(old, new)?;
    if !new.pairwise_sector.is_empty() && old.is_some_and(|old| old.pairwise_sector != new.pairwise_sector) {
        tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    }
    Ok(())
}
