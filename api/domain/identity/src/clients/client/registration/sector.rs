//! The pairwise sector that a client chooses for itself.

use raft_store_core::Tx;

use super::metadata::ClientMetadata;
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
    revoke_if_joining(tx, realm, id, old, new);
    Ok(())
}

/// Like [`enforce`], for a federation member. The redirect URIs that the sector's own host lists are allowed too
/// (OpenID Connect Dynamic Client Registration §5).
pub(super) fn enforce_for_member(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, &ClientId),
    metadata: &ClientMetadata,
    old: Option<&Client>,
    new: &Client,
) -> Result<(), InvalidClientError> {
    let mut allowed = old.filter(|old| old.pairwise_sector == new.pairwise_sector).cloned().unwrap_or_default();
    allowed.pairwise_sector.clone_from(&new.pairwise_sector);
    if metadata.sector_identifier_uri.as_deref().and_then(access::sector_host).as_ref() == Some(&new.pairwise_sector) {
        allowed.redirect_uris.extend(metadata.sector_redirect_uris.iter().flatten().cloned());
    }
    access::check_sector(Some(&allowed), new)?;
    revoke_if_joining(tx, realm, id, old, new);
    Ok(())
}

fn revoke_if_joining(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, old: Option<&Client>, new: &Client) {
    if !new.pairwise_sector.is_empty() && old.is_some_and(|old| old.pairwise_sector != new.pairwise_sector) {
        tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    }
}
