//! The private key that decrypts sealed parts.

use aws_lc_rs::aead::Aad;
use aws_lc_rs::agreement::{PrivateKey, UnparsedPublicKey, X25519, agree};
use zeroize::Zeroizing;

use super::{FileKey, Recipient, bech32, chunk_nonce, cipher};
use crate::key::CryptoError;

/// An X25519 private key that decrypts age files.
#[derive(Clone)]
pub(crate) struct Identity {
    secret: Zeroizing<[u8; 32]>,
    recipient: Recipient,
}

impl Identity {
    pub(crate) fn new(secret: Zeroizing<[u8; 32]>) -> Result<Self, CryptoError> {
        let mut public = [0; 32];
        public.copy_from_slice(PrivateKey::from_private_key(&X25519, secret.as_ref())?.compute_public_key()?.as_ref());
        Ok(Self { secret, recipient: Recipient(public) })
    }

    pub(crate) fn recipient(&self) -> Recipient {
        self.recipient
    }

    /// Returns the key as `AGE-SECRET-KEY-1…`, the format that the `age` tool reads.
    pub(crate) fn text(&self) -> Zeroizing<String> {
        let mut text = bech32::encode("age-secret-key-", self.secret.as_ref());
        text.make_ascii_uppercase();
        text
    }

    /// Unwraps the file key of a stanza. Returns `None` if the stanza is for another recipient.
    pub(super) fn unwrap(&self, share: &[u8; 32], body: &[u8; 32]) -> Result<Option<FileKey>, CryptoError> {
        let own = PrivateKey::from_private_key(&X25519, self.secret.as_ref())?;
        let peer = UnparsedPublicKey::new(&X25519, share);
        let key = agree(&own, peer, CryptoError, |secret| self.recipient.wrap_key(secret, share))?;
        let mut body = Zeroizing::new(*body);
        let opened = cipher(&key)?.open_in_place(chunk_nonce(0, false), Aad::empty(), body.as_mut());
        Ok(opened.ok().and_then(|key| <[u8; 16]>::try_from(&*key).ok()).map(Zeroizing::new))
    }
}
