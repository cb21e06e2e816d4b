//! The changes to a client that its owners, or the holder of its registration access token, may not make (ADR 0060).

use raft_store_core::{Abort, Read};
use url::Url;

use super::privileges::client_privileges;
use super::{Caller, Right, is_privileged_client, may, require_strength};
use crate::client::{AuthMethod, Client, GrantType, InvalidClient, locks};
use crate::ids::RealmId;

/// Checks an owner's update. `has_only_open_scopes` is whether all scopes of `new` are open to registration.
pub(crate) fn check_owner_update(old: &Client, new: &Client, has_only_open_scopes: bool) -> Result<(), InvalidClient> {
    // An administrator granted the other scopes for tokens about users, whose own roles and policies limit them.
    if new.acts_for_itself() && !old.acts_for_itself() && !has_only_open_scopes {
        let why = "only an administrator can add client_credentials to a client with scopes that are not open to registration";
        return Err(InvalidClient { field: locks::GRANT_TYPES, why });
    }
    locks::first_violation(old, new).map_or(Ok(()), |field| Err(InvalidClient { field, why: InvalidClient::LOCKED }))
}

/// Returns the host of an https URI.
pub(crate) fn sector_host(uri: &str) -> Option<String> {
    Url::parse(uri).ok().filter(|url| url.scheme() == "https")?.host_str().map(str::to_owned)
}

/// Prevents a client that chooses its own sector from learning the pairwise subjects of another client. Any client can
/// put any host in its redirect URIs, but gains nothing from it as long as tokens reach it only through that host.
pub(crate) fn check_sector(old: Option<&Client>, new: &Client) -> Result<(), InvalidClient> {
    if new.pairwise_sector.is_empty() {
        return Ok(());
    }
    // Values that the client already had in this sector were checked earlier or set by an administrator.
    let known = old.filter(|old| old.pairwise_sector == new.pairwise_sector);
    let known_uris = known.map_or(&[][..], |known| &known.redirect_uris);
    let hosts: Vec<String> =
        known_uris.iter().filter_map(|uri| sector_host(uri)).chain([new.pairwise_sector.clone()]).collect();
    if !new
        .redirect_uris
        .iter()
        .all(|uri| known_uris.contains(uri) || sector_host(uri).is_some_and(|host| hosts.contains(&host)))
    {
        return Err(InvalidClient { field: "redirect_uris", why: InvalidClient::OUTSIDE_SECTOR });
    }
    let logout_uri = &new.backchannel_logout_uri;
    let is_new = !logout_uri.is_empty() && known.is_none_or(|known| known.backchannel_logout_uri != *logout_uri);
    if is_new && !sector_host(logout_uri).is_some_and(|host| hosts.contains(&host)) {
        return Err(InvalidClient { field: "backchannel_logout_uri", why: InvalidClient::OUTSIDE_SECTOR });
    }
    let is_added = |grant| new.may_use(grant) && !known.is_some_and(|known| known.may_use(grant));
    if [GrantType::DeviceCode, GrantType::Password, GrantType::TokenExchange].into_iter().any(is_added) {
        let why = "only an administrator can combine pairwise subjects with a grant that uses no redirect URI";
        return Err(InvalidClient { field: "grant_types", why });
    }
    Ok(())
}

/// Whether a registered client can receive pairwise subjects without controlling the host of its sector, as release 0.3 allowed.
#[must_use]
pub fn has_unverified_sector(client: &Client) -> bool {
    client.dynamically_registered && check_sector(None, client).is_err()
}

/// Whether two clients authenticate with the same method, secrets and keys. A public client is identified by its
/// redirect URIs.
fn has_same_credentials(one: &Client, other: &Client) -> Result<bool, Abort> {
    let is_public = other.auth_method()? == AuthMethod::None;
    Ok(one.token_endpoint_auth_method == other.token_endpoint_auth_method
        && one.secrets == other.secrets
        && (&one.jwk, &one.jwks_uri) == (&other.jwk, &other.jwks_uri)
        && (!is_public || one.redirect_uris == other.redirect_uris))
}

/// Checks an update of a privileged client. `caller` is `None` for a registration access token, which neither an MFA rule nor
/// its holder's suspension affects.
pub(crate) fn check_privileged_update(
    read: &impl Read,
    realm: &RealmId,
    caller: Option<&Caller>,
    old: &Client,
    new: &Client,
) -> Result<Result<(), InvalidClient>, Abort> {
    if !is_privileged_client(old)? {
        return Ok(Ok(()));
    }
    let why = "a registration access token cannot change this for a privileged client: sign in as its owner";
    // Without its privileges, a client could be taken over before an administrator restores them.
    let remaining = client_privileges(new)?;
    let keeps_privileges = client_privileges(old)?.iter().all(|role| remaining.contains(role));
    match (caller, keeps_privileges && has_same_credentials(old, new)?) {
        (None, _) if !keeps_privileges => Ok(Err(InvalidClient { field: "scope", why })),
        (None, false) => Ok(Err(InvalidClient { field: "token_endpoint_auth_method", why })),
        (None, true) if old.redirect_uris != new.redirect_uris => {
            Ok(Err(InvalidClient { field: "redirect_uris", why }))
        }
        (None, true) if !new.grant_types.iter().all(|grant| old.grant_types.contains(grant)) => {
            Ok(Err(InvalidClient { field: locks::GRANT_TYPES, why }))
        }
        (None, true) => Ok(Ok(())),
        (Some(caller), false) => may(read, realm, caller, Right::ProveForClients).map(|_| Ok(())),
        (Some(caller), true) => require_strength(read, realm, caller).map(Ok),
    }
}

/// Whether a caller who controls a client may delete it. `caller` is as in [`check_privileged_update`].
pub(crate) fn can_delete_own_client(
    read: &impl Read,
    realm: &RealmId,
    caller: Option<&Caller>,
    client: &Client,
) -> Result<bool, Abort> {
    if !is_privileged_client(client)? {
        return Ok(true);
    }
    caller.map_or(Ok(false), |caller| require_strength(read, realm, caller).map(|()| true))
}

/// Whether users can make themselves owners of a client, by its registration access token or by being the first to consent.
pub(crate) fn can_claim_client(client: &Client) -> Result<bool, Abort> {
    Ok(!is_privileged_client(client)?)
}
