//! Imports a refresh token from another server. It becomes the current token of an ordinary refresh family.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::NotTaken;
use crate::access::{self, Caller, Right};
use crate::client::{self, ClientNotBefore};
use crate::consent;
use crate::grant::Grant;
use crate::ids::{ClientId, RealmId, UserId};
use crate::realm::{RealmNotBefore, Realms};
use crate::refresh::{self, RefreshFamilies, RefreshFamily};
use crate::scope::ScopeList;
use crate::token::ConsentNotBefore;
use crate::user::{self, Status, UserNotBefore};
use crate::{Decided, refuse};

/// Maximum lifetime of an imported token: 400 days, the longest that the WLCG profile allows.
const LONGEST_MS: u64 = 400 * 86_400_000;

/// A refresh token exported from another server.
#[derive(Clone, Debug)]
pub struct FormerToken {
    /// The SHA-256 of the whole token. None of the token's own claims are trusted.
    pub digest: [u8; 32],
    /// The client that holds the token.
    pub client: ClientId,
    /// The granted scopes.
    pub scopes: ScopeList,
    /// The audience; empty means any.
    pub audience: Vec<String>,
    /// The expiry, in milliseconds; zero means never.
    pub expires_ms: u64,
    /// The latest time at which the token can have been issued, in milliseconds.
    pub issued_ms: u64,
    /// Whether the client obtained the token by token exchange.
    pub exchanged: bool,
}

/// Creates a refresh family for the token.
///
/// # Errors
/// Inner: the token has expired, or would have been revoked here; nothing is written then.
pub fn refresh_token(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (former, person): (&FormerToken, UserId),
    caller: &Caller,
) -> Decided<(), NotTaken> {
    let allowed = access::may(tx, &realm.key, caller, Right::Operate)?;
    let (Some(owner), Some(client)) =
        (user::get(tx, &realm.key, person)?, client::get(tx, &realm.key, &former.client)?)
    else {
        return refuse(NotTaken("its user or its client was deleted here"));
    };
    if owner.row.status()? != Status::Active {
        return refuse(NotTaken("its user is suspended"));
    }
    // The token's age cannot be compared with these markers, so any one of them revokes it.
    let ends = [
        tx.marker::<RealmNotBefore>(&realm.key)?,
        tx.marker::<UserNotBefore>(&owner.key)?,
        tx.marker::<ClientNotBefore>(&client.key)?,
        tx.marker::<ConsentNotBefore>(&(realm.key.clone(), person, former.client.clone()))?,
    ];
    if ends.iter().any(Option::is_some) {
        return refuse(NotTaken("the tokens of its user, its client or the realm were revoked here"));
    }
    let now = tx.now().0;
    let expires_ms = if former.expires_ms == 0 { u64::MAX } else { former.expires_ms }.min(now + LONGEST_MS);
    if expires_ms <= now {
        return refuse(NotTaken("it has expired"));
    }
    let grant = Grant {
        client_id: former.client.to_string(),
        user: person.0.to_vec(),
        scope: former.scopes.to_string(),
        audience: former.audience.clone(),
        // INDIGO IAM lets each refresh choose its audience.
        audience_open: true,
        auth_time_ms: if former.exchanged { 0 } else { former.issued_ms.min(now) },
        born_revision: tx.revision().0,
        actors: former.exchanged.then(|| former.client.to_string()).into_iter().collect(),
        ..Grant::default()
    };
    if former.exchanged {
        consent::note_exchange(tx, &realm.key, &client.row, &grant, expires_ms, &realm.row.path_scopes)?;
    }
    let (id, current) = refresh::former(tx, &realm.key, &former.digest)?;
    let created_ms = former.issued_ms.min(now);
    let row = RefreshFamily {
        grant: Some(grant),
        current,
        rotated_ms: now,
        created_ms,
        expires_ms,
        ..RefreshFamily::default()
    };
    if tx.insert::<RefreshFamilies>((realm.key.clone(), id), row)?.is_err() {
        return Ok(TxDecision::Commit(Ok(())));
    }
    super::record(tx, &allowed, person, "refresh token")?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Whether the family of an imported token still exists.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn refresh_token_counts(
    read: &impl Read,
    realm: &RealmId,
    digest: &[u8; 32],
    caller: &Caller,
) -> Result<bool, Abort> {
    access::may(read, realm, caller, Right::Operate)?;
    let (id, _) = refresh::former(read, realm, digest)?;
    Ok(read.get::<RefreshFamilies>(&(realm.clone(), id))?.is_some())
}
