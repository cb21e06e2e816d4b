//! Client secrets: shown once, stored as HMAC-SHA-256 under a sealed key of the realm, and compared in constant time.

use aws_lc_rs::{digest, hmac};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, SealedValue, Tx};
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

use super::record::{Client, Clients, SecretHash};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::secrets::load_client_secret_key;

/// Maximum length of a secret, the same as in INDIGO IAM.
pub(super) const MAX_SECRET_BYTES: usize = 512;
/// Minimum length of a secret that is not generated here. A shorter one cannot hold 128 random bits (RFC 6749 §10.10).
pub const MIN_SECRET_CHARS: usize = 22;
/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad client secret v1";

/// A new client secret, which is shown once to the caller who requested it.
#[derive(Clone)]
pub struct ClientSecret(Zeroizing<String>);

impl ClientSecret {
    /// Creates a secret from 64 fresh random bytes.
    #[must_use]
    pub fn from_random(bytes: &[u8; 64]) -> Self {
        Self(Zeroizing::new(BASE64_URL_SAFE_NO_PAD.encode(bytes)))
    }

    /// Wraps a secret that a client already uses. Returns `None` if it has fewer than [`MIN_SECRET_CHARS`] characters,
    /// too many, or characters that a secret may not contain (RFC 6749 appendix A.2).
    #[must_use]
    pub fn from_existing(text: &str) -> Option<Self> {
        let is_valid = (MIN_SECRET_CHARS..=MAX_SECRET_BYTES).contains(&text.len())
            && text.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        is_valid.then(|| Self(Zeroizing::new(text.to_owned())))
    }

    /// Wraps a secret imported from another server, however short.
    pub(super) fn from_import(text: &str) -> Self {
        Self(Zeroizing::new(text.to_owned()))
    }

    /// Returns the secret in plain text, for display.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Debug for ClientSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ClientSecret")
    }
}

/// The realm's HMAC key for client secrets.
pub(super) struct SecretKey(hmac::Key);

impl SecretKey {
    pub(super) fn load(read: &dyn Read, realm: &RealmId) -> Result<Self, AbortError> {
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?)))
    }

    /// Hashes a secret together with the client ID, so that one record's hash is useless in another.
    fn hash(&self, client: &str, secret: &[u8]) -> hmac::Tag {
        let mut context = hmac::Context::with_key(&self.0);
        context.update(PURPOSE);
        context.update(&[0]);
        context.update(client.as_bytes());
        context.update(&[0]);
        context.update(secret);
        context.sign()
    }

    /// Whether the secret matches a stored hash.
    pub(super) fn verify(&self, client: &str, secret: &str, stored: &SecretHash) -> bool {
        let hash = if stored.is_prehashed {
            self.hash(client, digest::digest(&digest::SHA256, secret.as_bytes()).as_ref())
        } else {
            self.hash(client, secret.as_bytes())
        };
        hash.as_ref().ct_eq(&stored.hash).into()
    }
}

/// Makes this the client's only secret.
pub(super) fn set(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    row: &mut Client,
    secret: &ClientSecret,
) -> Result<(), AbortError> {
    let hash = SecretKey::load(tx, realm)?.hash(id.as_str(), secret.reveal().as_bytes()).as_ref().to_vec();
    row.secrets = vec![SecretHash { hash, created_ms: tx.now().0, ..SecretHash::default() }];
    row.sealed_secret = if row.needs_plaintext_secret()? {
        let SealedValue(sealed) = tx.seal::<Clients>(&(realm.clone(), id.clone()), secret.reveal().as_bytes())?;
        sealed
    } else {
        Vec::new()
    };
    Ok(())
}

/// Sets a secret of which only the SHA-256 is known. Hashed under the realm's key, it is as well protected as any
/// other.
pub(super) fn set_digest(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    row: &mut Client,
    digest: &[u8; 32],
) -> Result<(), AbortError> {
    let hash = SecretKey::load(tx, realm)?.hash(id.as_str(), digest).as_ref().to_vec();
    row.secrets = vec![SecretHash { hash, created_ms: tx.now().0, is_prehashed: true, ..SecretHash::default() }];
    Ok(())
}

/// Removes the secret material that the client's authentication method does not use.
pub(super) fn drop_unused(row: &mut Client) -> Result<(), AbortError> {
    if !row.auth_method()?.needs_secret() {
        row.secrets.clear();
    }
    if !row.needs_plaintext_secret()? {
        row.sealed_secret.clear();
        for secret in &mut row.secrets {
            secret.sealed.clear();
        }
    }
    Ok(())
}
