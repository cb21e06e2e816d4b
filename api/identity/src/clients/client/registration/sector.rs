//! Keeps a client that chooses its own sector from learning the pairwise subjects of another client's.
//!
//! Any client can name any host in its redirect URIs. It learns nothing by that as long as tokens reach it only through that host.

use raft_store_core::Tx;
use url::Url;

use crate::client::{Client, ClientNotBefore, GrantType, InvalidClient};
use crate::ids::{ClientId, RealmId};

/// The host of an https URI.
pub(super) fn host(uri: &str) -> Option<String> {
    Url::parse(uri).ok().filter(|url| url.scheme() == "https")?.host_str().map(str::to_owned)
}

/// Checks a registration or an update that no administrator makes, and revokes the tokens of a client that joins a sector:
/// its refresh tokens would yield that sector's subjects.
pub(super) fn enforce(
    tx: &mut Tx<'_>,
    key: (&RealmId, &ClientId),
    old: Option<&Client>,
    new: &Client,
) -> Result<(), InvalidClient> {
    if new.pairwise_sector.is_empty() {
        return Ok(());
    }
    // Whatever the client had in this sector was checked before, or set by an administrator.
    let known = old.filter(|old| old.pairwise_sector == new.pairwise_sector);
    let known_uris = known.map_or(&[][..], |known| &known.redirect_uris);
    let hosts: Vec<String> =
        known_uris.iter().filter_map(|uri| host(uri)).chain([new.pairwise_sector.clone()]).collect();
    if !new
        .redirect_uris
        .iter()
        .all(|uri| known_uris.contains(uri) || host(uri).is_some_and(|host| hosts.contains(&host)))
    {
        return Err(InvalidClient { field: "redirect_uris", why: InvalidClient::OUTSIDE_SECTOR });
    }
    let logout_uri = &new.backchannel_logout_uri;
    let is_new = !logout_uri.is_empty() && known.is_none_or(|known| known.backchannel_logout_uri != *logout_uri);
    if is_new && !host(logout_uri).is_some_and(|host| hosts.contains(&host)) {
        return Err(InvalidClient { field: "backchannel_logout_uri", why: InvalidClient::OUTSIDE_SECTOR });
    }
    let is_added = |grant| new.may_use(grant) && !known.is_some_and(|known| known.may_use(grant));
    if [GrantType::DeviceCode, GrantType::Password, GrantType::TokenExchange].into_iter().any(is_added) {
        let why = "only an administrator can combine pairwise subjects with a grant that uses no redirect URI";
        return Err(InvalidClient { field: "grant_types", why });
    }
    if old.is_some() && known.is_none() {
        tx.touch::<ClientNotBefore>(&(key.0.clone(), key.1.clone()));
    }
    Ok(())
}
