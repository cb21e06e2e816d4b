//! Client secrets: shown once, kept as HMAC-SHA-256 under a sealed key of the realm, compared in constant time.

use aws_lc_rs::{digest, hmac};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read, Sealed, Tx};
use subtle::{Choice, ConstantTimeEq};
use zeroize::Zeroizing;

use super::record::{Client, Clients, SecretHash};
use crate::ids::{ClientId, RealmId};
use crate::realm::secrets::client_secret_key;

/// Longest secret that is looked at: INDIGO's longest.
pub(super) const MAX_SECRET: usize = 512;
/// Characters of a secret that is not made here: with fewer there can't be 128 random bits in it (RFC 6749 §10.10).
pub const FEWEST_CHOSEN: usize = 22;
/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad client secret v1";

/// A new secret. Shown once to whoever asked for it.
#[derive(Clone)]
pub struct ClientSecret(Zeroizing<String>);

impl ClientSecret {
    /// From 64 fresh random bytes.
    #[must_use]
    pub fn from_random(bytes: &[u8; 64]) -> Self {
        Self(Zeroizing::new(BASE64_URL_SAFE_NO_PAD.encode(bytes)))
    }

    /// One that a program has already. `None`: it has fewer than [`FEWEST_CHOSEN`] characters, too many, or others than
    /// those of a secret (RFC 6749 appendix A.2).
    #[must_use]
    pub fn chosen(text: &str) -> Option<Self> {
        let fits =
            (FEWEST_CHOSEN..=MAX_SECRET).contains(&text.len()) && text.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        fits.then(|| Self(Zeroizing::new(text.to_owned())))
    }

    /// One that another server made, however short.
    pub(super) fn former(text: &str) -> Self {
        Self(Zeroizing::new(text.to_owned()))
    }

    /// The secret, to show it.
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

/// The realm's key, ready to hash with.
pub(super) struct SecretKey(hmac::Key);

impl SecretKey {
    pub(super) fn load(read: &impl Read, realm: &RealmId) -> Result<Self, Abort> {
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?)))
    }

    /// Binds the hash to the client, so that one record's hash is of no use in another's.
    fn hash(&self, client: &str, secret: &[u8]) -> hmac::Tag {
        let mut context = hmac::Context::with_key(&self.0);
        context.update(PURPOSE);
        context.update(&[0]);
        context.update(client.as_bytes());
        context.update(&[0]);
        context.update(secret);
        context.sign()
    }

    /// Whether the secret is one of the client's.
    pub(super) fn proves(&self, client: &str, secret: &str, kept: &[SecretHash]) -> bool {
        let plain = self.hash(client, secret.as_bytes());
        let mut proven = Choice::from(0);
        for known in kept {
            let of_digest = || self.hash(client, digest::digest(&digest::SHA256, secret.as_bytes()).as_ref());
            let hash = if known.of_digest { of_digest() } else { plain };
            proven |= hash.as_ref().ct_eq(&known.hash);
        }
        proven.into()
    }
}

/// Gives the client this secret and no other.
pub(super) fn set(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    row: &mut Client,
    secret: &ClientSecret,
) -> Result<(), Abort> {
    let hash = SecretKey::load(tx, realm)?.hash(id.as_str(), secret.reveal().as_bytes()).as_ref().to_vec();
    row.secrets = vec![SecretHash { hash, created_ms: tx.now().0, of_digest: false }];
    row.sealed_secret = if row.computes_with_secret()? {
        let Sealed(sealed) = tx.seal::<Clients>(&(realm.clone(), id.clone()), secret.reveal().as_bytes())?;
        sealed
    } else {
        Vec::new()
    };
    Ok(())
}

/// The same for a secret of which only the SHA-256 is known. Under the realm's key that is kept as well as any other.
pub(super) fn set_digest(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    row: &mut Client,
    digest: &[u8; 32],
) -> Result<(), Abort> {
    let hash = SecretKey::load(tx, realm)?.hash(id.as_str(), digest).as_ref().to_vec();
    row.secrets = vec![SecretHash { hash, created_ms: tx.now().0, of_digest: true }];
    Ok(())
}

/// Takes away what the client's method does not use.
pub(super) fn drop_unused(row: &mut Client) -> Result<(), Abort> {
    if !row.auth_method()?.needs_secret() {
        row.secrets.clear();
    }
    if !row.computes_with_secret()? {
        row.sealed_secret.clear();
    }
    Ok(())
}
