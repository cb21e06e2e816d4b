//! The manifest of a backup: its parts and their checksums.

use std::collections::HashSet;
use std::ops::Deref;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::MAX_PLAINTEXT_BYTES;
use crate::hash::Sha256;
use crate::key::BackupKeyRing;
use crate::name::{BackupName, is_valid_component};
use crate::signed_document::{self, DocumentKind, DocumentSignature, SignedDocumentError};

/// Identifies the state that a backup contains and the node that created it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupMetadata {
    /// The cluster ID: lower-case letters, digits and hyphens.
    pub cluster: String,
    /// The cluster's incarnation number.
    pub incarnation: u64,
    /// The node that created the backup.
    pub node: u64,
    /// The version of that node.
    pub version: String,
    /// The cluster level.
    pub level: u32,
    /// The index of the last log entry that the state includes.
    pub index: u64,
    /// The term of that entry.
    pub term: u64,
    /// The cluster time at that entry, in milliseconds since the Unix epoch.
    pub time_ms: u64,
}

/// One object of a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupPart {
    /// The object's name within the backup.
    pub name: String,
    /// The section of the state that the part belongs to.
    pub section: String,
    /// Size of the object.
    pub sealed_bytes: u64,
    /// The size of the plaintext.
    pub plain_bytes: u64,
    /// Hash of the object.
    pub sha256: Sha256,
}

/// The list of a backup's parts. Verify it before using the parts.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct BackupManifest {
    /// The format version.
    pub format: u32,
    /// The backup's name.
    pub name: String,
    /// The state that the backup contains.
    #[serde(flatten)]
    pub metadata: BackupMetadata,
    /// When the backup was started, by the creating node's clock, in milliseconds since the Unix epoch.
    pub made_ms: u64,
    /// The ID of the key that sealed and signed the backup.
    pub key: String,
    /// The recipients that can decrypt the backup in addition to that key.
    pub recipients: Vec<String>,
    /// The hash of the plaintext of all parts, in order.
    pub sha256: Sha256,
    /// The total size of the plaintext.
    pub plain_bytes: u64,
    /// The parts, in order.
    pub parts: Vec<BackupPart>,
    #[serde(skip)]
    pub(crate) signature: Option<DocumentSignature>,
}

/// A manifest whose signature was verified with one of the backup keys.
#[derive(Clone, Debug, Serialize)]
#[serde(transparent)]
pub struct VerifiedManifest(BackupManifest);

impl BackupManifest {
    /// Parses a manifest without verifying its signature.
    ///
    /// # Errors
    /// See [`SignedDocumentError`].
    pub fn parse(bytes: &Bytes) -> Result<Self, SignedDocumentError> {
        let (mut manifest, signature, rest) = signed_document::read::<Self>(DocumentKind::Manifest, bytes)?;
        if !rest.is_empty() {
            return Err(SignedDocumentError::Malformed("there is trailing data after its signature".to_owned()));
        }
        manifest.validate().map_err(|reason| SignedDocumentError::Malformed(reason.to_owned()))?;
        manifest.signature = Some(signature);
        Ok(manifest)
    }

    /// Verifies that one of `keys` signed the manifest exactly as it was read.
    ///
    /// # Errors
    /// See [`SignedDocumentError`].
    pub fn verify(&self, keys: &BackupKeyRing) -> Result<VerifiedManifest, SignedDocumentError> {
        self.signature.as_ref().ok_or(SignedDocumentError::InvalidSignature)?.verify(keys)?;
        Ok(VerifiedManifest(self.clone()))
    }

    /// Returns the total size of the sealed parts.
    #[must_use]
    pub fn sealed_bytes(&self) -> u64 {
        self.parts.iter().fold(0, |sum, part| sum.saturating_add(part.sealed_bytes))
    }

    /// Returns the name of the backup's directory, relative to the cluster's directory.
    pub(crate) fn dir_name(&self) -> String {
        format!("full/{}", self.name)
    }

    /// Checks that the manifest is internally consistent.
    fn validate(&self) -> Result<(), &'static str> {
        if !is_valid_component(&self.metadata.cluster) || BackupName::parse(&self.name).is_none() {
            return Err("its cluster ID or backup name is invalid");
        }
        let mut names = HashSet::new();
        let mut total_plain_bytes = 0_u64;
        for part in &self.parts {
            if !is_valid_component(&part.name) || !names.insert(&part.name) {
                return Err("a part's name is invalid or duplicated");
            }
            if part.plain_bytes > MAX_PLAINTEXT_BYTES {
                return Err("a part exceeds the maximum size");
            }
            total_plain_bytes = total_plain_bytes.saturating_add(part.plain_bytes);
        }
        if total_plain_bytes == self.plain_bytes { Ok(()) } else { Err("the sizes of its parts do not add up") }
    }
}

impl Deref for VerifiedManifest {
    type Target = BackupManifest;

    fn deref(&self) -> &BackupManifest {
        &self.0
    }
}
