//! Signed documents: a line of JSON followed by a line with its signature. Manifests and the headers of segments
//! and archived audit events use this format.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::key::{BackupKey, BackupKeyRing, CryptoError};

/// The format version that is written, and the newest that can be read.
pub(crate) const FORMAT_VERSION: u32 = 1;

/// An error while parsing or verifying a manifest or a segment header.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignedDocumentError {
    /// The document ends before its signature.
    #[error("is truncated")]
    Truncated,
    /// The document has a newer format version.
    #[error("was created by a newer version of Woad{} in format {format}; this version reads format {FORMAT_VERSION}", named(.version.as_ref()))]
    NewerFormat {
        /// The format version.
        format: u32,
        /// The version of Woad that created the document.
        version: Option<String>,
    },
    /// The content is invalid.
    #[error("was modified: {0}")]
    Malformed(String),
    /// None of the available keys has the document's key ID.
    #[error("was sealed with key {key}; the available keys are {available}")]
    UnknownKey {
        /// The ID of the key that signed the document.
        key: String,
        /// The IDs of the available keys.
        available: String,
    },
    /// The signature is invalid.
    #[error("was modified: its signature is invalid")]
    InvalidSignature,
}

fn named(version: Option<&String>) -> String {
    version.map_or_default(|version| format!(" ({version})"))
}

/// The kind of document. It is part of the signed bytes, so that a segment header can never be mistaken for a manifest.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum DocumentKind {
    Manifest,
    Segment,
    AuditPart,
}

/// A signature with the signed line exactly as it was read, since a newer version may have added fields.
#[derive(Clone)]
pub(crate) struct DocumentSignature {
    kind: DocumentKind,
    signed_line: Bytes,
    bytes: Vec<u8>,
    key_id: String,
}

#[derive(Deserialize)]
struct DocumentPreamble {
    format: u32,
    version: Option<String>,
    key: Option<String>,
}

impl DocumentKind {
    fn signed_message(self, line: &[u8]) -> Vec<u8> {
        let context: &[u8] = match self {
            Self::Manifest => b"woad backup manifest\n",
            Self::Segment => b"woad log segment\n",
            Self::AuditPart => b"woad audit part\n",
        };
        [context, line].concat()
    }
}

/// Serializes and signs a value, and returns both lines.
pub(crate) fn write(kind: DocumentKind, value: &impl Serialize, key: &BackupKey) -> Result<Vec<u8>, CryptoError> {
    // This fails only for types that JSON cannot represent.
    let line = serde_json::to_vec(value).map_err(|_| CryptoError)?;
    let signature = key.sign(&kind.signed_message(&line))?;
    Ok([line.as_slice(), b"\n", BASE64.encode(signature).as_bytes(), b"\n"].concat())
}

/// Parses a signed document, and returns the value, its signature and the bytes after the two lines. Nothing is
/// verified yet.
pub(crate) fn read<T: DeserializeOwned>(
    kind: DocumentKind,
    bytes: &Bytes,
) -> Result<(T, DocumentSignature, Bytes), SignedDocumentError> {
    let (line, rest) = split_first_line(bytes)?;
    let malformed = |error: serde_json::Error| SignedDocumentError::Malformed(error.to_string());
    let preamble: DocumentPreamble = serde_json::from_slice(&line).map_err(malformed)?;
    if preamble.format > FORMAT_VERSION {
        return Err(SignedDocumentError::NewerFormat { format: preamble.format, version: preamble.version });
    }
    let value = serde_json::from_slice(&line).map_err(malformed)?;
    let (signature, rest) = split_first_line(&rest)?;
    let signature_bytes = BASE64.decode(&signature).map_err(|_| SignedDocumentError::InvalidSignature)?;
    Ok((
        value,
        DocumentSignature { kind, signed_line: line, bytes: signature_bytes, key_id: preamble.key.unwrap_or_default() },
        rest,
    ))
}

fn split_first_line(bytes: &Bytes) -> Result<(Bytes, Bytes), SignedDocumentError> {
    let end = bytes.iter().position(|byte| *byte == b'\n').ok_or(SignedDocumentError::Truncated)?;
    Ok((bytes.slice(..end), bytes.slice(end + 1..)))
}

impl DocumentSignature {
    /// Verifies that one of `keys` signed the line.
    pub(crate) fn verify(&self, keys: &BackupKeyRing) -> Result<(), SignedDocumentError> {
        let key = keys.find(&self.key_id).ok_or_else(|| SignedDocumentError::UnknownKey {
            // Sanitise the key ID: it is not verified yet and may come from an attacker.
            key: self.key_id.chars().filter(char::is_ascii_alphanumeric).take(16).collect(),
            available: keys.all().map(BackupKey::id).collect::<Vec<_>>().join(", "),
        })?;
        let is_valid = key.has_signed(&self.kind.signed_message(&self.signed_line), &self.bytes);
        is_valid.then_some(()).ok_or(SignedDocumentError::InvalidSignature)
    }
}

impl fmt::Debug for DocumentSignature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DocumentSignature").field("key", &self.key_id).finish_non_exhaustive()
    }
}
