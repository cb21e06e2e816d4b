//! TOTP secrets that were shown to a user and await their first code.
//!
//! A secret belongs to the browser or client that it was shown to, not to the user. Otherwise an attacker with a stolen
//! password could see the secret that the owner is about to scan.

use raft_store_core::{AbortError, ClusterLevel, Read, SealedValue, Table, TableId, Timestamp, Tx};
use zeroize::Zeroizing;

use super::totp::TotpSecret;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// How long a secret waits for its first code, in ms.
const LIFETIME_MS: u64 = 10 * 60 * 1000;

/// An authenticator app whose secret awaits its first code.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct PendingAuthenticatorApp {
    /// The TOTP secret, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed_secret: Vec<u8>,
    /// When the record expires, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
}

impl std::fmt::Debug for PendingAuthenticatorApp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PendingAuthenticatorApp").field("ends_ms", &self.expires_ms).finish_non_exhaustive()
    }
}

/// Pending authenticator apps by realm, user, and the token hash of the browser or client that was shown the secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PendingAuthenticatorApps;

impl Table for PendingAuthenticatorApps {
    type Key = (RealmId, UserId, TokenHash);
    type Row = PendingAuthenticatorApp;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PENDING_AUTHENTICATOR_APPS;
    const NAME: &'static str = "new authenticator apps";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &PendingAuthenticatorApp) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Returns the secret that awaits its first code.
pub(crate) fn load_pending_secret(
    read: &dyn Read,
    key: &<PendingAuthenticatorApps as Table>::Key,
) -> Result<Option<TotpSecret>, AbortError> {
    let Some(stored) = read.get::<PendingAuthenticatorApps>(key)? else { return Ok(None) };
    Ok(Some(TotpSecret(Zeroizing::new(
        read.unseal::<PendingAuthenticatorApps>(key, &SealedValue(stored.row.sealed_secret))?.to_vec(),
    ))))
}

/// Stores a secret until its first code arrives, replacing any earlier secret.
pub(crate) fn store_pending_secret(
    tx: &mut Tx<'_>,
    key: <PendingAuthenticatorApps as Table>::Key,
    seed: &TotpSecret,
) -> Result<(), AbortError> {
    let SealedValue(seed) = tx.seal::<PendingAuthenticatorApps>(&key, &seed.0)?;
    let row = PendingAuthenticatorApp { sealed_secret: seed, expires_ms: tx.now().plus_ms(LIFETIME_MS).0 };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PendingAuthenticatorApps>(key, row)?;
    Ok(())
}
