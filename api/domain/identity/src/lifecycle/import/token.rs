//! Imports a refresh token from another server. It becomes the current token of an ordinary refresh family.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Tx, TxDecision};

use super::NotImportedError;
use crate::access::{self, Caller, Permission};
use crate::clients::client::{self, ClientNotBefore};
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::refresh::{self, RefreshFamilies, RefreshFamily};
use crate::realms::realm::{RealmNotBefore, Realms};
use crate::tokens::consent;
use crate::tokens::grant::Grant;
use crate::tokens::scope::ScopeList;
use crate::tokens::token::ConsentNotBefore;
use crate::users::user::{self, UserNotBefore, UserStatus};
use crate::{TxResult, fail};

/// Maximum lifetime of an imported token: 400 days, the longest that the WLCG profile allows.
const MAX_LIFETIME_MS: u64 = 400 * DAY_MS;

/// A refresh token exported from another server.
#[derive(Clone, Debug)]
pub struct ImportedRefreshToken {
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
/// Inner error: the token has expired, or would have been revoked here; nothing is written then.
pub fn create_refresh_token(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    imported: &ImportedRefreshToken,
    user_id: UserId,
    caller: &Caller,
) -> TxResult<(), NotImportedError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Operate)?;
    let Some(owner) = user::get(tx, &realm.key, user_id)? else {
        return fail(NotImportedError("the token's user was deleted here"));
    };
    let Some(client) = client::get(tx, &realm.key, &imported.client)? else {
        return fail(NotImportedError("the token's client was deleted here"));
    };
    if owner.row.status()? != UserStatus::Active {
        return fail(NotImportedError("the token's user is suspended"));
    }
    // The token's age cannot be compared with these markers, so any one of them revokes it.
    let consent = (realm.key.clone(), user_id, imported.client.clone());
    let revocations = [
        (tx.marker::<RealmNotBefore>(&realm.key)?, "all tokens of the realm were revoked here"),
        (tx.marker::<UserNotBefore>(&owner.key)?, "all tokens of the user were revoked here"),
        (tx.marker::<ClientNotBefore>(&client.key)?, "all tokens of the client were revoked here"),
        (tx.marker::<ConsentNotBefore>(&consent)?, "the user's consent to the client was revoked here"),
    ];
    if let Some((_, reason)) = revocations.iter().find(|(marker, _)| marker.is_some()) {
        return fail(NotImportedError(reason));
    }
    let now = tx.now().0;
    let expires_ms = if imported.expires_ms == 0 { u64::MAX } else { imported.expires_ms }.min(now + MAX_LIFETIME_MS);
    if expires_ms <= now {
        return fail(NotImportedError("the token has expired"));
    }
    let grant = Grant {
        client_id: imported.client.to_string(),
        user: user_id.0.to_vec(),
        scope: imported.scopes.to_string(),
        audience: imported.audience.clone(),
        // INDIGO IAM lets each refresh choose its audience.
        audience_open: true,
        auth_time_ms: if imported.exchanged { 0 } else { imported.issued_ms.min(now) },
        created_revision: tx.revision().0,
        actors: imported.exchanged.then(|| imported.client.to_string()).into_iter().collect(),
        ..Grant::default()
    };
    if imported.exchanged {
        consent::record_exchange(tx, &realm.key, &client.row, &grant, expires_ms, &realm.row.path_scopes)?;
    }
    let (id, current) = refresh::derive_imported(tx, &realm.key, &imported.digest)?;
    let created_ms = imported.issued_ms.min(now);
    let row = RefreshFamily {
        grant: Some(grant),
        current_hash: current,
        rotated_ms: now,
        created_ms,
        expires_ms,
        ..RefreshFamily::default()
    };
    if tx.insert::<RefreshFamilies>((realm.key.clone(), id), row)?.is_err() {
        return Ok(TxDecision::Commit(Ok(())));
    }
    super::record_import(tx, &write_access, user_id, "refresh token")?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Whether the family of an imported token still exists.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn has_refresh_token(
    read: &dyn Read,
    realm: &RealmId,
    digest: &[u8; 32],
    caller: &Caller,
) -> Result<bool, AbortError> {
    access::authorize(read, realm, caller, Permission::Operate)?;
    let (id, _) = refresh::derive_imported(read, realm, digest)?;
    Ok(read.get::<RefreshFamilies>(&(realm.clone(), id))?.is_some())
}
