//! Imports a consent that a user gave at another server.

use raft_store_core::{Tx, TxDecision};

use super::NotImportedError;
use crate::access::{self, Caller, Permission};
use crate::clients::client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::tokens::consent::{self, ConsentTarget};
use crate::tokens::scope::ScopeList;
use crate::tokens::token::ConsentNotBefore;
use crate::users::user;
use crate::{TxResult, fail};

/// Stores the consent for each of the client's redirect URIs that allows remembered consent. An `expires_ms` of zero
/// means until it is revoked.
///
/// # Errors
/// Inner error: the consent would have no effect; nothing is written then.
pub fn create_consent(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    client: &ClientId,
    scopes: &ScopeList,
    expires_ms: u64,
    caller: &Caller,
) -> TxResult<(), NotImportedError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    if user::get(tx, realm, user)?.is_none() {
        return fail(NotImportedError("the consent's user was deleted here"));
    }
    let Some(stored) = client::get(tx, realm, client)? else {
        return fail(NotImportedError("the consent's client was deleted here"));
    };
    if tx.marker::<ConsentNotBefore>(&(realm.clone(), user, client.clone()))?.is_some() {
        return fail(NotImportedError("the user has revoked this client's access here"));
    }
    let mut is_stored = false;
    for redirect_uri in &stored.row.redirect_uris {
        if consent::can_be_remembered(&stored.row, redirect_uri)? {
            consent::store_entry(
                tx,
                realm,
                &ConsentTarget { user, client, redirect_uri, audiences: &[] },
                scopes,
                expires_ms,
                consent::ConsentOrigin::User,
            )?;
            is_stored = true;
        }
    }
    if !is_stored {
        return fail(NotImportedError("consent is not remembered for this client: the user is asked each time"));
    }
    super::record_import(tx, &write_access, user, "approval")?;
    Ok(TxDecision::Commit(Ok(())))
}
