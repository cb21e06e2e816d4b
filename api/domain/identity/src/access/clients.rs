//! Operations on clients that are not decided by the permission to manage clients.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::may;
use super::right::Right;
use crate::app_role::Catalogues;
use crate::client::{Client, GrantType};
use crate::exchange;
use crate::exchange::policy::Which;
use crate::ids::{ClientId, RealmId};
use crate::policy::Rule;
use crate::token::VerifiedToken;

/// Authorizes the capabilities that a client gains. Only an administrator may add the password grant, because such
/// clients see passwords.
pub(crate) fn may_extend_client(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    old: Option<&Client>,
    new: &Client,
) -> Result<(), Abort> {
    let gains_passwords = new.may_use(GrantType::Password) && !old.is_some_and(|old| old.may_use(GrantType::Password));
    if gains_passwords {
        may(read, realm, caller, Right::Administer)?;
    }
    Ok(())
}

/// Checks that the caller may delete everything that is deleted with a client, since they could recreate the client
/// without it. A role that needs approval requires an operator, and a denying exchange policy requires an
/// administrator.
pub(crate) fn may_delete_dependants_of(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    id: &ClientId,
) -> Result<(), Abort> {
    if Catalogues::new(read, realm).of(id.as_str())?.roles.values().any(|role| role.needs_approval) {
        may(read, realm, caller, Right::Operate)?;
    }
    for policy in exchange::policy::list(read, realm)? {
        let fields = policy.row.fields()?;
        if fields.rule == Rule::Deny && [fields.origin, fields.destination].contains(&Which::ById(id.clone())) {
            may(read, realm, caller, Right::Administer)?;
        }
    }
    Ok(())
}

/// Whether a token may request decisions from a client's policies. It must be that client's own token: the holder of a
/// user's token must not learn about other users.
#[must_use]
pub fn can_request_decisions(token: &VerifiedToken, client: &ClientId) -> bool {
    token.user.is_none() && token.service.is_none() && token.client == *client
}
