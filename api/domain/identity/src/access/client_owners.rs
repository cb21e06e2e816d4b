//! The changes to a client that its owners, or the holder of its registration access token, may not make (ADR 0060).

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};
use url::Url;

use super::privileges::client_privileges;
use super::{Caller, Permission, authorize, is_privileged_client, require_strength};
use crate::clients::client::{AuthMethod, Client, GrantType, InvalidClientError, locked_fields};
use crate::ids::RealmId;

/// Checks an owner's update. `has_only_open_scopes` is whether all scopes of `new` are open to registration.
pub(crate) fn check_owner_update(
    old: &Client,
    new: &Client,
    has_only_open_scopes: bool,
) -> Result<(), InvalidClientError> {
    // An administrator granted the other scopes for tokens about users, whose own roles and policies limit them.
    if new.can_act_for_itself() && !old.can_act_for_itself() && !has_only_open_scopes {
        let reason = "only an administrator can add client_credentials to a client with scopes that are not open to registration";
        return Err(InvalidClientError { field: locked_fields::GRANT_TYPES, reason });
    }
    // These decide the headers by which an application behind a proxy identifies users and may deny them access.
    if !old.forward_auth_origins.is_empty() {
        let reason = "only an administrator can change this for a client with forward_auth_origins";
        let [old_scopes, new_scopes] =
            [old, new].map(|client| client.scope.split_whitespace().collect::<BTreeSet<_>>());
        if old_scopes != new_scopes {
            return Err(InvalidClientError { field: "scope", reason });
        }
        if old.pairwise_sector != new.pairwise_sector {
            return Err(InvalidClientError { field: "subject_type", reason });
        }
    }
    locked_fields::first_violation(old, new)
        .map_or(Ok(()), |field| Err(InvalidClientError { field, reason: InvalidClientError::LOCKED }))
}

/// Returns the host of an https URI.
pub(crate) fn sector_host(uri: &str) -> Option<String> {
    Url::parse(uri).ok().filter(|url| url.scheme() == "https")?.host_str().map(str::to_owned)
}

/// Prevents a client that chooses its own sector from learning the pairwise subjects of another client. Any client can
/// put any host in its redirect URIs, but gains nothing from it as long as tokens reach it only through that host.
pub(crate) fn check_sector(old: Option<&Client>, new: &Client) -> Result<(), InvalidClientError> {
    if new.pairwise_sector.is_empty() {
        return Ok(());
    }
    // Values that the client already had in this sector were checked earlier or set by an administrator.
    let previous = old.filter(|old| old.pairwise_sector == new.pairwise_sector);
    let previous_uris = previous.map_or(&[][..], |previous| &previous.redirect_uris);
    let hosts: Vec<String> =
        previous_uris.iter().filter_map(|uri| sector_host(uri)).chain([new.pairwise_sector.clone()]).collect();
    if !new
        .redirect_uris
        .iter()
        .all(|uri| previous_uris.contains(uri) || sector_host(uri).is_some_and(|host| hosts.contains(&host)))
    {
        return Err(InvalidClientError { field: "redirect_uris", reason: InvalidClientError::OUTSIDE_SECTOR });
    }
    let logout_uri = &new.backchannel_logout_uri;
    let is_new =
        !logout_uri.is_empty() && previous.is_none_or(|previous| previous.backchannel_logout_uri != *logout_uri);
    if is_new && !sector_host(logout_uri).is_some_and(|host| hosts.contains(&host)) {
        return Err(InvalidClientError { field: "backchannel_logout_uri", reason: InvalidClientError::OUTSIDE_SECTOR });
    }
    let is_added = |grant| new.allows_grant(grant) && !previous.is_some_and(|previous| previous.allows_grant(grant));
    if [GrantType::DeviceCode, GrantType::Password, GrantType::TokenExchange].into_iter().any(is_added) {
        let reason = "only an administrator can combine pairwise subjects with a grant that uses no redirect URI";
        return Err(InvalidClientError { field: "grant_types", reason });
    }
    Ok(())
}

/// Whether a registered client can receive pairwise subjects without controlling the host of its sector, as release 0.3
/// allowed.
#[must_use]
pub fn has_unverified_sector(client: &Client) -> bool {
    client.dynamically_registered && check_sector(None, client).is_err()
}

/// Whether two clients authenticate with the same method, secrets and keys. A public client is identified by its
/// redirect URIs.
fn has_same_credentials(first: &Client, second: &Client) -> Result<bool, AbortError> {
    let is_public = second.auth_method()? == AuthMethod::None;
    Ok(first.token_endpoint_auth_method == second.token_endpoint_auth_method
        && first.secrets == second.secrets
        && (&first.jwk, &first.jwks_uri) == (&second.jwk, &second.jwks_uri)
        && (!is_public || first.redirect_uris == second.redirect_uris))
}

/// Checks an update of a privileged client. `caller` is `None` for a registration access token, which neither an MFA
/// rule nor its holder's suspension affects.
pub(crate) fn check_privileged_update(
    read: &dyn Read,
    realm: &RealmId,
    caller: Option<&Caller>,
    old: &Client,
    new: &Client,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    if !is_privileged_client(old)? {
        return Ok(Ok(()));
    }
    let reason = "a registration access token cannot change this for a privileged client: sign in as its owner";
    // Without its privileges, a client could be taken over before an administrator restores them.
    let remaining = client_privileges(new)?;
    let keeps_privileges = client_privileges(old)?.iter().all(|role| remaining.contains(role));
    match (caller, keeps_privileges && has_same_credentials(old, new)?) {
        (None, _) if !keeps_privileges => Ok(Err(InvalidClientError { field: "scope", reason })),
        (None, false) => Ok(Err(InvalidClientError { field: "token_endpoint_auth_method", reason })),
        (None, true) if old.redirect_uris != new.redirect_uris => {
            Ok(Err(InvalidClientError { field: "redirect_uris", reason }))
        }
        (None, true) if !new.grant_types.iter().all(|grant| old.grant_types.contains(grant)) => {
            Ok(Err(InvalidClientError { field: locked_fields::GRANT_TYPES, reason }))
        }
        (None, true) => Ok(Ok(())),
        (Some(caller), false) => authorize(read, realm, caller, Permission::ChangeClientCredentials).map(|_| Ok(())),
        (Some(caller), true) => require_strength(read, realm, caller).map(Ok),
    }
}

/// Whether a caller who controls a client may delete it. `caller` is as in [`check_privileged_update`].
pub(crate) fn can_delete_own_client(
    read: &dyn Read,
    realm: &RealmId,
    caller: Option<&Caller>,
    client: &Client,
) -> Result<bool, AbortError> {
    if !is_privileged_client(client)? {
        return Ok(true);
    }
    caller.map_or(Ok(false), |caller| require_strength(read, realm, caller).map(|()| true))
}

/// Whether users can make themselves owners of a client, by its registration access token or by being the first to
/// consent.
pub(crate) fn can_claim_client(client: &Client) -> Result<bool, AbortError> {
    Ok(!is_privileged_client(client)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn owner_cannot_change_scope_or_sector_of_a_forward_auth_client() {
        let client = |scope: &str, sector: &str| Client {
            forward_auth_origins: vec!["https://wiki.example".to_owned()],
            scope: scope.to_owned(),
            pairwise_sector: sector.to_owned(),
            ..Client::default()
        };
        let old = client("openid profile", "");
        let check = |scope, sector| check_owner_update(&old, &client(scope, sector), true).map_err(|error| error.field);
        assert_eq!(check("profile openid", ""), Ok(()));
        assert_eq!(check("openid", ""), Err("scope"));
        assert_eq!(check("openid profile", "wiki.example"), Err("subject_type"));
    }
}
