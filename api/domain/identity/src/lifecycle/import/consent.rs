//! Imports a consent that a user gave at another server.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::NotTaken;
use crate::access::{self, Caller, Right};
use crate::consent::{self, Place};
use crate::ids::{ClientId, RealmId, UserId};
use crate::scope::ScopeList;
use crate::token::ConsentNotBefore;
use crate::{Decided, client, refuse, user};

/// Stores the consent for each of the client's redirect URIs that allows remembered consent. An `expires_ms` of zero
/// means until it is revoked.
///
/// # Errors
/// Inner: the consent would have no effect; nothing is written then.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (user, client): (UserId, &ClientId),
    (scopes, expires_ms): (&ScopeList, u64),
    caller: &Caller,
) -> Decided<(), NotTaken> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let (Some(_), Some(stored)) = (user::get(tx, realm, user)?, client::get(tx, realm, client)?) else {
        return refuse(NotTaken("its user or its client was deleted here"));
    };
    if tx.marker::<ConsentNotBefore>(&(realm.clone(), user, client.clone()))?.is_some() {
        return refuse(NotTaken("the user has revoked this client's access here"));
    }
    let mut is_noted = false;
    for redirect_uri in &stored.row.redirect_uris {
        if consent::may_be_remembered(&stored.row, redirect_uri)? {
            consent::note(tx, realm, &Place { user, client, redirect_uri, audiences: &[] }, scopes, expires_ms, false)?;
            is_noted = true;
        }
    }
    if !is_noted {
        return refuse(NotTaken("consent is not remembered for this client: the user is asked each time"));
    }
    super::record(tx, &allowed, user, "approval")?;
    Ok(TxDecision::Commit(Ok(())))
}
