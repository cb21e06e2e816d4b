//! Operations on clients that are not decided by the permission to manage clients.

use raft_store_core::{AbortError, Read};

use super::authorize;
use super::caller::Caller;
use super::permission::Permission;
use crate::clients::client::{self, Client, GrantType};
use crate::ids::{ClientId, RealmId, UserId};
use crate::mutant::Mutant;
use crate::protocols::oauth::exchange;
use crate::protocols::oauth::exchange::policy::ClientSelector;
use crate::tokens::scope_policy::PolicyRule;
use crate::tokens::token::VerifiedToken;
use crate::users::app_role::CatalogueCache;

/// Authorizes the capabilities that a client gains. Only an administrator may add the password grant, because such
/// clients see passwords.
pub(crate) fn authorize_client_extension(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    old: Option<&Client>,
    new: &Client,
) -> Result<(), AbortError> {
    let gains_passwords =
        new.allows_grant(GrantType::Password) && !old.is_some_and(|old| old.allows_grant(GrantType::Password));
    if gains_passwords {
        authorize(read, realm, caller, Permission::Administer)?;
    }
    Ok(())
}

/// Authorizes an ID that the caller chose for a new client.
///
/// A client's ID is the `sub` of its own tokens, so a UUID could pass for a user's pairwise subject. Those cannot be
/// looked up without their sector, so any UUID requires an administrator, who controls all accounts anyway.
///
/// # Errors
/// When the caller is denied, or storage fails.
pub fn authorize_chosen_client_id(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    id: &ClientId,
) -> Result<(), AbortError> {
    if UserId::parse(id.as_str()).is_ok() {
        authorize(read, realm, caller, Permission::Administer)?;
    }
    Ok(())
}

/// Checks that the caller may delete everything that is deleted with a client, since they could recreate the client
/// without it. A role that needs approval requires an operator, and a denying exchange policy, a custom claim, a
/// sign-in rule or a hook requires an administrator.
pub(crate) fn authorize_dependant_deletion(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    id: &ClientId,
) -> Result<(), AbortError> {
    if Mutant::ApprovalDeletedWithClient.is_active() {
        return Ok(());
    }
    // Any user could get tokens for the audience of a deleted client, so its owners cannot delete it.
    let client = client::get(read, realm, id)?.map_or_default(|client| client.row);
    if client.restrict_access {
        authorize(read, realm, caller, Permission::ManageClients)?;
    }
    if client.has_extensions() {
        authorize(read, realm, caller, Permission::Administer)?;
    }
    if CatalogueCache::new(read, realm).get(id.as_str())?.roles.values().any(|role| role.needs_approval) {
        authorize(read, realm, caller, Permission::Operate)?;
    }
    for policy in exchange::policy::list(read, realm)? {
        let fields = policy.row.to_fields()?;
        if fields.rule == PolicyRule::Deny
            && [fields.origin, fields.destination].contains(&ClientSelector::ById(id.clone()))
        {
            authorize(read, realm, caller, Permission::Administer)?;
        }
    }
    Ok(())
}

/// Whether a token may request decisions from a client's policies. It must be that client's own token: the holder of a
/// user's token must not learn about other users.
#[must_use]
pub fn can_request_decisions(token: &VerifiedToken, client: &ClientId) -> bool {
    token.user.is_none() && token.subject_client.is_none() && token.client == *client
}
