//! The cluster key, which wraps the data keys. It appears in no log, snapshot or message, except the one that admits a
//! joining node.

use std::fmt;
use std::path::Path;

use aws_lc_rs::aead::{AES_256_GCM_SIV, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::digest::{Context, SHA256};
use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use data_encoding::HEXLOWER;
use zeroize::Zeroizing;

use super::private_file::{self, KeyFileError};
use super::{FillRandom, random_bytes};

/// Size of an AES-256 key, in bytes.
pub const KEY_BYTES: usize = 32;
/// Domain separator that distinguishes the ID's hash from any other hash of the key.
const ID_DOMAIN: &[u8] = b"woad cluster key id\0";
/// Domain separator that distinguishes wrapped data keys from anything else that the key may seal in future.
const WRAP_DOMAIN: &[u8] = b"woad data key\0";

/// Domain separator for the backup secret.
const BACKUP_DOMAIN: &[u8] = b"woad backup\0";

/// Identifies a cluster key without revealing it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClusterKeyId(pub [u8; 8]);

impl fmt::Display for ClusterKeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&HEXLOWER.encode(&self.0))
    }
}

impl fmt::Debug for ClusterKeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The wrapped key was modified, or was wrapped with another cluster key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the data key cannot be unwrapped")]
pub struct KeyWrapError;

/// A key of 256 random bits. It does not implement `Debug`.
#[derive(Clone)]
pub struct ClusterKey(Zeroizing<[u8; KEY_BYTES]>);

impl ClusterKey {
    /// Generates a new key.
    #[must_use]
    pub fn generate(fill_random: FillRandom<'_>) -> Self {
        Self(Zeroizing::new(random_bytes(fill_random)))
    }

    /// Creates a key from raw bytes. Returns `None` unless there are exactly [`KEY_BYTES`].
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let mut key = Zeroizing::new([0; KEY_BYTES]);
        if bytes.len() != key.len() {
            return None;
        }
        key.copy_from_slice(bytes);
        Some(Self(key))
    }

    /// Returns the raw key, for a joining node and for the recovery bundle.
    #[must_use]
    pub fn expose(&self) -> &[u8; KEY_BYTES] {
        &self.0
    }

    /// Returns the key's ID, which is a truncated hash.
    #[must_use]
    pub fn id(&self) -> ClusterKeyId {
        let mut context = Context::new(&SHA256);
        context.update(ID_DOMAIN);
        context.update(self.0.as_ref());
        let mut id = [0; 8];
        id.iter_mut().zip(context.finish().as_ref()).for_each(|(to, from)| *to = *from);
        ClusterKeyId(id)
    }

    /// Derives the key with which backups are sealed. It opens them, and does not reveal the cluster key.
    #[must_use]
    pub fn backup_secret(&self) -> Zeroizing<[u8; KEY_BYTES]> {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, self.0.as_ref()), BACKUP_DOMAIN);
        let mut secret = Zeroizing::new([0; KEY_BYTES]);
        secret.iter_mut().zip(tag.as_ref()).for_each(|(to, from)| *to = *from);
        secret
    }

    /// Encodes the key in base64, as it appears in its file and in the recovery bundle.
    pub(super) fn to_text(&self) -> Zeroizing<String> {
        Zeroizing::new(STANDARD.encode(self.0.as_ref()))
    }

    pub(super) fn from_text(text: &[u8]) -> Option<Self> {
        let bytes = Zeroizing::new(STANDARD.decode(text).ok()?);
        Self::from_bytes(&bytes)
    }

    /// Writes the key in base64 to a file with mode 0600. Returns once the file is synced.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn save(&self, path: &Path) -> Result<(), KeyFileError> {
        let mut text = Zeroizing::new(String::with_capacity(KEY_BYTES * 2));
        text.push_str(&self.to_text());
        text.push('\n');
        private_file::write(path, text.as_bytes())
    }

    /// Reads the key from a file with one line of base64. Returns `None` if the file does not exist.
    ///
    /// # Errors
    /// When the file is unreadable, is accessible to other users, or does not contain a key.
    pub fn load(path: &Path) -> Result<Option<Self>, KeyFileError> {
        let Some(text) = private_file::read(path)? else { return Ok(None) };
        let line = text.strip_suffix(b"\n").unwrap_or(&text);
        let key = Self::from_text(line).ok_or_else(|| KeyFileError::malformed(path, "not 32 bytes in base64"))?;
        Ok(Some(key))
    }

    /// Wraps the data key with the given ID. Returns the nonce, ciphertext and tag.
    pub(super) fn wrap(
        &self,
        id: u32,
        key: &[u8; KEY_BYTES],
        fill_random: FillRandom<'_>,
    ) -> Result<Vec<u8>, KeyWrapError> {
        seal(&self.aead_key()?, &wrap_aad(id), key, fill_random).map_err(|AeadError| KeyWrapError)
    }

    /// Unwraps the data key with the given ID.
    pub(super) fn unwrap(&self, id: u32, wrapped: &[u8]) -> Result<Zeroizing<Vec<u8>>, KeyWrapError> {
        let key = open(&self.aead_key()?, &wrap_aad(id), wrapped).map_err(|AeadError| KeyWrapError)?;
        if key.len() == KEY_BYTES { Ok(key) } else { Err(KeyWrapError) }
    }

    fn aead_key(&self) -> Result<LessSafeKey, KeyWrapError> {
        aead_key(self.0.as_ref()).map_err(|AeadError| KeyWrapError)
    }
}

fn wrap_aad(id: u32) -> Vec<u8> {
    [WRAP_DOMAIN, &id.to_be_bytes()].concat()
}

/// Encryption or decryption failed. There are never any further details.
#[derive(Debug)]
pub(super) struct AeadError;

/// Creates an AES-256-GCM-SIV key (RFC 8452). With it, a repeated nonce reveals only whether two plaintexts are equal.
pub(super) fn aead_key(key: &[u8]) -> Result<LessSafeKey, AeadError> {
    UnboundKey::new(&AES_256_GCM_SIV, key).map(LessSafeKey::new).map_err(|_| AeadError)
}

/// Encrypts a plaintext, and returns the nonce, ciphertext and tag.
pub(super) fn seal(
    key: &LessSafeKey,
    aad: &[u8],
    plaintext: &[u8],
    fill_random: FillRandom<'_>,
) -> Result<Vec<u8>, AeadError> {
    let nonce: [u8; NONCE_LEN] = random_bytes(fill_random);
    // Allocated up front, so that no reallocation leaves a copy of the plaintext behind.
    let mut body = Vec::with_capacity(plaintext.len() + key.algorithm().tag_len());
    body.extend_from_slice(plaintext);
    let nonce_bytes = nonce;
    key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(aad), &mut body)
        .map_err(|_| AeadError)?;
    Ok([nonce_bytes.as_slice(), &body].concat())
}

/// Decrypts the output of [`seal`].
pub(super) fn open(key: &LessSafeKey, aad: &[u8], sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, AeadError> {
    let (nonce, body) = sealed.split_first_chunk::<NONCE_LEN>().ok_or(AeadError)?;
    let mut body = Zeroizing::new(body.to_vec());
    let nonce = Nonce::assume_unique_for_key(*nonce);
    let len = key.open_in_place(nonce, Aad::from(aad), &mut body).map_err(|_| AeadError)?.len();
    body.truncate(len);
    Ok(body)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::trust::testing::fill;

    #[test]
    fn key_file_round_trips_and_is_private() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("cluster.key");
        assert!(ClusterKey::load(&path).unwrap().is_none());
        let key = ClusterKey::generate(&fill);
        key.save(&path).unwrap();
        assert_eq!(ClusterKey::load(&path).unwrap().unwrap().expose(), key.expose());
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        assert!(matches!(ClusterKey::load(&path), Err(KeyFileError::InsecureMode { mode: 0o640, .. })));
    }

    #[test]
    fn malformed_file_error_names_the_file_but_not_its_content() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("cluster.key");
        let text = ClusterKey::generate(&fill).to_text();
        let contents = ["", "\n", &text[..40], &format!("{}\n\n", *text), &format!(" {}", *text), &"A".repeat(88)];
        for content in contents {
            fs::remove_file(&path).ok();
            private_file::write(&path, content.as_bytes()).unwrap();
            let Err(error) = ClusterKey::load(&path) else { panic!("{content:?} was read as a key") };
            assert!(error.to_string().contains("cluster.key: not 32 bytes in base64"), "{error}");
        }
    }

    #[test]
    fn data_key_unwraps_only_with_its_cluster_key_and_id() {
        let key = ClusterKey::generate(&fill);
        let other = ClusterKey::generate(&fill);
        let data = [9; KEY_BYTES];
        let wrapped = key.wrap(3, &data, &fill).unwrap();
        assert_eq!(key.unwrap(3, &wrapped).unwrap().as_slice(), data);
        assert_eq!(key.unwrap(4, &wrapped), Err(KeyWrapError), "another number");
        assert_eq!(other.unwrap(3, &wrapped), Err(KeyWrapError), "another cluster key");
        for offset in 0..wrapped.len() {
            let mut changed = wrapped.clone();
            changed[offset] ^= 1;
            assert_eq!(key.unwrap(3, &changed), Err(KeyWrapError), "byte {offset}");
            assert_eq!(key.unwrap(3, &wrapped[..offset]), Err(KeyWrapError), "cut at {offset}");
        }
        assert_ne!(key.id(), other.id());
        assert_eq!(key.id(), ClusterKey::from_bytes(key.expose()).unwrap().id());
    }
}
