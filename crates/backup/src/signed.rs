//! Signed documents: a line of JSON followed by a line with its signature. Manifests and segment headers use this
//! format.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::key::{BackupKey, CryptoError, KeyRing};

/// The format version that is written, and the newest that can be read.
pub(crate) const FORMAT: u32 = 1;

/// An error while parsing or verifying a manifest or a segment header.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignedError {
    /// The document ends before its signature.
    #[error("is truncated")]
    Cut,
    /// The document has a newer format version.
    #[error("was created by a newer version of Woad{} in format {format}; this version reads format {FORMAT}", named(.version.as_ref()))]
    Newer {
        /// The format version.
        format: u32,
        /// The version of Woad that created the document.
        version: Option<String>,
    },
    /// The content is invalid.
    #[error("was modified: {0}")]
    Malformed(String),
    /// None of the available keys has the document's key ID.
    #[error("was sealed with key {key}; the available keys are {known}")]
    OtherKey {
        /// The ID of the key that signed the document.
        key: String,
        /// The IDs of the available keys.
        known: String,
    },
    /// The signature is invalid.
    #[error("was modified: its signature is invalid")]
    Signature,
}

fn named(version: Option<&String>) -> String {
    version.map(|version| format!(" ({version})")).unwrap_or_default()
}

/// The kind of document. It is part of the signed bytes, so that a segment header can never be mistaken for a manifest.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Manifest,
    Segment,
}

/// A signature with the signed line exactly as it was read, since a newer version may have added fields.
#[derive(Clone)]
pub(crate) struct Signature {
    kind: Kind,
    line: Bytes,
    code: Vec<u8>,
    key: String,
}

#[derive(Deserialize)]
struct Head {
    format: u32,
    version: Option<String>,
    key: Option<String>,
}

impl Kind {
    fn message(self, line: &[u8]) -> Vec<u8> {
        let context: &[u8] = match self {
            Self::Manifest => b"woad backup manifest\n",
            Self::Segment => b"woad log segment\n",
        };
        [context, line].concat()
    }
}

/// Serializes and signs a value, and returns both lines.
pub(crate) fn write(kind: Kind, value: &impl Serialize, key: &BackupKey) -> Result<Vec<u8>, CryptoError> {
    // This fails only for types that JSON cannot represent.
    let line = serde_json::to_vec(value).map_err(|_| CryptoError)?;
    let signature = key.sign(&kind.message(&line))?;
    Ok([line.as_slice(), b"\n", BASE64.encode(signature).as_bytes(), b"\n"].concat())
}

/// Parses a signed document, and returns the value, its signature and the bytes after the two lines. Nothing is
/// verified yet.
pub(crate) fn read<T: DeserializeOwned>(kind: Kind, bytes: &Bytes) -> Result<(T, Signature, Bytes), SignedError> {
    let (line, rest) = first_line(bytes)?;
    let malformed = |error: serde_json::Error| SignedError::Malformed(error.to_string());
    let head: Head = serde_json::from_slice(&line).map_err(malformed)?;
    if head.format > FORMAT {
        return Err(SignedError::Newer { format: head.format, version: head.version });
    }
    let value = serde_json::from_slice(&line).map_err(malformed)?;
    let (signature, rest) = first_line(&rest)?;
    let code = BASE64.decode(&signature).map_err(|_| SignedError::Signature)?;
    Ok((value, Signature { kind, line, code, key: head.key.unwrap_or_default() }, rest))
}

fn first_line(bytes: &Bytes) -> Result<(Bytes, Bytes), SignedError> {
    let end = bytes.iter().position(|byte| *byte == b'\n').ok_or(SignedError::Cut)?;
    Ok((bytes.slice(..end), bytes.slice(end + 1..)))
}

impl Signature {
    /// Verifies that one of `keys` signed the line.
    pub(crate) fn verify(&self, keys: &KeyRing) -> Result<(), SignedError> {
        let key = keys.find(&self.key).ok_or_else(|| SignedError::OtherKey {
            // Sanitise the key ID: it is not verified yet and may come from an attacker.
            key: self.key.chars().filter(char::is_ascii_alphanumeric).take(16).collect(),
            known: keys.all().map(BackupKey::id).collect::<Vec<_>>().join(", "),
        })?;
        let fits = key.has_signed(&self.kind.message(&self.line), &self.code);
        fits.then_some(()).ok_or(SignedError::Signature)
    }
}

impl fmt::Debug for Signature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Signature").field("key", &self.key).finish_non_exhaustive()
    }
}
