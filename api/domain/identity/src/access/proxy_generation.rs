//! Decides who may obtain a proxy certificate in a user's name.

use raft_store_core::{AbortError, PermissionDenial, Read};

use super::caller::CallerCredential;
use super::context::AccessContext;
use super::{Caller, WriteAccess};
use crate::clients::client::AuthenticatedClient;
use crate::ids::{RealmId, UserId};

const PROXY_SCOPE: &str = "proxy:generate";

/// Checks that the caller presents a user's token with the scope `proxy:generate`, and has also authenticated as the
/// confidential client that it was issued to. Returns that user.
pub(crate) fn authorize_proxy_generation<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    client: &AuthenticatedClient,
) -> Result<(UserId, WriteAccess<'a>), AbortError> {
    let is_own_token = matches!(&caller.credential, CallerCredential::Token(_, token) if token.client == *client.id());
    match AccessContext::resolve(read, realm, caller)? {
        // A token that is limited to some groups must not lead to a credential for all of them.
        AccessContext::UserToken { scopes, user, allows_self_service: true, .. }
            if is_own_token && scopes.has(PROXY_SCOPE) =>
        {
            Ok((user.key.1, WriteAccess::from_verified_secret(realm, caller)))
        }
        _ => Err(AbortError::denied(PermissionDenial::MissingPermission(PROXY_SCOPE))),
    }
}
