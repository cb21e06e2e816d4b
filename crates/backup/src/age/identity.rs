//! The private key that decrypts sealed parts.

use aws_lc_rs::aead::Aad;
use aws_lc_rs::agreement::{PrivateKey, UnparsedPublicKey, X25519, agree};
use bech32::{Bech32, ByteIterExt as _, Fe32IterExt as _, Hrp};
use zeroize::Zeroizing;

use super::recipient::SECRET_KEY_PREFIX;
use super::{AgeRecipient, FileKey, key_wrap_nonce, new_cipher};
use crate::key::CryptoError;

/// The length of a key as text: the prefix, a separator, 52 symbols and the checksum.
const SECRET_KEY_CHARS: usize = SECRET_KEY_PREFIX.len() + 1 + 52 + 6;

/// An X25519 private key that decrypts age files.
#[derive(Clone)]
pub(crate) struct AgeIdentity {
    secret: Zeroizing<[u8; 32]>,
    recipient: AgeRecipient,
}

impl AgeIdentity {
    pub(crate) fn new(secret: Zeroizing<[u8; 32]>) -> Result<Self, CryptoError> {
        let mut public = [0; 32];
        public.copy_from_slice(PrivateKey::from_private_key(&X25519, secret.as_ref())?.compute_public_key()?.as_ref());
        Ok(Self { secret, recipient: AgeRecipient(public) })
    }

    pub(crate) fn recipient(&self) -> AgeRecipient {
        self.recipient
    }

    /// Returns the key as `AGE-SECRET-KEY-1…`, the format that the `age` tool reads.
    pub(crate) fn to_secret_string(&self) -> Zeroizing<String> {
        // Neither a reallocation nor the buffer of `bech32::encode` may leave a copy in memory.
        let mut text = Zeroizing::new(String::with_capacity(SECRET_KEY_CHARS));
        let prefix = Hrp::parse_unchecked(SECRET_KEY_PREFIX);
        text.extend(self.secret.iter().copied().bytes_to_fes().with_checksum::<Bech32>(&prefix).chars());
        text.make_ascii_uppercase();
        text
    }

    /// Unwraps the file key of a stanza. Returns `None` if the stanza is for another recipient.
    pub(super) fn unwrap_file_key(&self, share: &[u8; 32], body: &[u8; 32]) -> Result<Option<FileKey>, CryptoError> {
        let private_key = PrivateKey::from_private_key(&X25519, self.secret.as_ref())?;
        let peer = UnparsedPublicKey::new(&X25519, share);
        let key = agree(&private_key, peer, CryptoError, |secret| self.recipient.derive_wrap_key(secret, share))?;
        let mut body = Zeroizing::new(*body);
        let opened = new_cipher(&key)?.open_in_place(key_wrap_nonce(), Aad::empty(), body.as_mut());
        Ok(opened.ok().and_then(|key| <[u8; 16]>::try_from(&*key).ok()).map(Zeroizing::new))
    }
}
