//! Determines which of a client's secrets a request used, and records each secret's last use.
//!
//! Requests only note the use in memory. A job writes it later, so issuing a token needs no write.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::{AbortError, ClusterLevel, Read, Timestamp, Tx, TxDecision};

use super::authenticate::AuthenticatedClient;
use super::record::{Client, Clients, SecretHash};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::Realm;
use crate::tokens::keys::{IdTokenSigner, KeyCache, KeyUnavailableError};

/// Identifies a secret across rotations, by the start of its keyed hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SecretId([u8; 6]);

impl SecretHash {
    pub(super) fn id(&self) -> SecretId {
        SecretId(self.hash.first_chunk().copied().unwrap_or_default())
    }
}

impl Client {
    /// Returns the secret that a rotation has kept, unless it has expired.
    #[must_use]
    pub fn old_secret(&self, now: Timestamp) -> Option<&SecretHash> {
        self.secrets.iter().find(|secret| now.0 < secret.expires_ms)
    }

    /// Returns the valid secrets, the current one first. Each comes with its sealed value, which may be empty.
    pub(crate) fn valid_secrets(&self, now: Timestamp) -> impl Iterator<Item = (&SecretHash, &[u8])> {
        let current = self.secrets.first().map(|secret| (secret, self.sealed_secret.as_slice()));
        let old = self.old_secret(now).map(|secret| (secret, secret.sealed.as_slice()));
        let have_expired = (1..=now.0).contains(&self.client_secret_expires_ms);
        current.into_iter().chain(old).filter(move |_| !have_expired)
    }
}

/// One successful authentication with a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SecretUse {
    secret: SecretId,
    used_ms: u64,
    is_during_rotation: bool,
}

impl AuthenticatedClient {
    /// Returns the use of a secret at this time, if the client authenticated with one.
    #[must_use]
    pub fn secret_use(&self, now: Timestamp) -> Option<SecretUse> {
        let is_during_rotation = self.record().old_secret(now).is_some();
        self.secret.map(|secret| SecretUse { secret, used_ms: now.0, is_during_rotation })
    }

    /// Returns the signer for the ID token in the response. An HMAC uses the secret that the request used.
    ///
    /// # Errors
    /// As [`KeyCache::id_token_signer`].
    pub fn id_token_signer(
        &self,
        read: &dyn Read,
        realm: &Realm,
        keys: &KeyCache,
    ) -> Result<Result<IdTokenSigner, KeyUnavailableError>, AbortError> {
        let old = self.record().secrets.iter().skip(1).find(|old| Some(old.id()) == self.secret);
        let sealed = old.map_or(&self.record().sealed_secret, |old| &old.sealed);
        keys.signer_for_alg(read, self.stored(), self.record().id_token_alg(realm)?, sealed)
    }
}

/// The last use of a secret, with its realm and client.
pub type PendingSecretUse = (RealmId, ClientId, SecretUse);

/// The uses that this node has not written yet.
#[derive(Debug, Default)]
pub struct SecretUseTracker(Mutex<BTreeMap<SecretId, PendingSecretUse>>);

impl SecretUseTracker {
    /// Notes a use. Allocates only for a secret's first use since the last write.
    pub fn record(&self, realm: &RealmId, client: &str, new: SecretUse) {
        let mut pending = self.0.lock();
        match pending.get_mut(&new.secret) {
            Some((_, _, last)) if last.used_ms > new.used_ms => {}
            Some((_, _, last)) => *last = new,
            None => pending.extend(ClientId::parse(client).map(|id| (new.secret, (realm.clone(), id, new)))),
        }
    }

    /// Removes and returns all pending uses.
    pub fn drain(&self) -> Vec<PendingSecretUse> {
        std::mem::take(&mut *self.0.lock()).into_values().collect()
    }

    /// Removes and returns the uses by clients that have two secrets, which an administrator is waiting to see.
    pub fn drain_rotating(&self) -> Vec<PendingSecretUse> {
        let mut pending = self.0.lock();
        let rotating = pending.values().filter(|(_, _, last)| last.is_during_rotation).cloned().collect();
        pending.retain(|_, (_, _, last)| !last.is_during_rotation);
        rotating
    }
}

/// Writes the last uses of secrets that still exist.
///
/// # Errors
/// When storage fails.
pub fn write_secret_uses(tx: &mut Tx<'_>, uses: &[PendingSecretUse]) -> Result<TxDecision<()>, AbortError> {
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return Ok(TxDecision::NoWrite(()));
    }
    for (realm, id, last) in uses {
        let Some(mut client) = super::get(tx, realm, id)? else { continue };
        let used = client.row.secrets.iter_mut().find(|secret| secret.id() == last.secret);
        if let Some(secret) = used.filter(|secret| secret.last_used_ms < last.used_ms) {
            secret.last_used_ms = last.used_ms;
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<Clients>(client.key, client.row)?;
        }
    }
    Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
