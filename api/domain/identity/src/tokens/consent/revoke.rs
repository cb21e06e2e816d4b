//! Revokes a user's consent.

use raft_store_core::{AbortError, Tx, TxDecision};
use serde_json::json;

use super::access::count_active_families;
use super::list;
use super::record::{Consent, Consents};
use crate::access::{self, Caller, Permission};
use crate::clients::client;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId, UserId};
use crate::tokens::token::ConsentNotBefore;
use crate::{TxResult, fail};

/// The client has no access to the user's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the client has no access")]
pub struct AccessNotFoundError;

impl ClassifiedError for AccessNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-access")
    }
}

/// Revokes a client's access to a user's data, whether the user granted it or the client obtained it by token exchange.
/// The user is prompted again next time. Once this is committed, every code, refresh family and access token of this
/// user and client is invalid on every replica.
///
/// # Errors
/// Inner error: the client has no known access. Commit anyway, because it may have exchanged a token for one that is
/// not recorded. Outer error: when the caller lacks the permission, or storage fails.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    client: &ClientId,
    caller: &Caller,
) -> TxResult<(), AccessNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let key = (realm.clone(), user, client.clone());
    if client::get(tx, realm, client)?.is_none() {
        return fail(AccessNotFoundError);
    }
    let families = count_active_families(tx, realm, user, client)?;
    let Consent { approvals, exchange } = tx.get::<Consents>(&key)?.map_or_default(|consent| consent.row);
    tx.delete::<Consents>(&key)?;
    tx.touch::<ConsentNotBefore>(&key);
    let remembered = !approvals.is_empty();
    let exchanged = exchange.is_some();
    let changes = json!({
        "client": client.as_str(), "remembered": remembered, "families": families, "exchanged": exchanged,
    });
    write_access.record_event(tx, "consent.remove", &user.to_string(), changes)?;
    let had_access = remembered || exchanged || families > 0;
    Ok(TxDecision::Commit(if had_access { Ok(()) } else { Err(AccessNotFoundError) }))
}

/// Deletes at most `limit` consent records of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let consents = list(tx, realm, user)?;
    for consent in consents.iter().take(limit) {
        tx.delete::<Consents>(&consent.key)?;
    }
    Ok(consents.len().min(limit))
}
