//! The objects of the audit archive. Each is a signed header followed by age(zstd(plain)), under a key of its own.

use std::io::{self, Read as _};

use bytes::Bytes;
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};

use crate::hash::Sha256;
use crate::key::{BackupKey, BackupKeyRing, CryptoError};
use crate::part::{PartError, PartReader, PartSealer, verify_size_and_hash};
use crate::signed_document::{self, DocumentKind, FORMAT_VERSION, SignedDocumentError};
use crate::target::{BackupTarget, TEMPORARY_PREFIX, TargetError};

/// The directory of all clusters' archives, beside the directories of their backups.
const ROOT_DIR: &str = "audit";
/// The directory of the cluster's own chain.
const CLUSTER_CHAIN_DIR: &str = "cluster";
/// The prefix of the directory of a realm's chain.
const REALM_CHAIN_PREFIX: &str = "realm-";

/// An error while writing or reading an object of the audit archive.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveObjectError {
    /// The object is missing, or the target failed.
    #[error(transparent)]
    Target(#[from] TargetError),
    /// The object is not the one that was written.
    #[error("{location} {reason}")]
    Damaged {
        /// The object's address.
        location: String,
        /// The check that failed.
        reason: String,
    },
    /// See [`CryptoError`].
    #[error(transparent)]
    Crypto(#[from] CryptoError),
    /// Compression or encryption failed.
    #[error("sealing failed: {0}")]
    Seal(#[from] io::Error),
}

/// The ways in which an object can differ from the one that was written.
#[derive(Debug, thiserror::Error)]
enum DamageError {
    #[error(transparent)]
    Header(#[from] SignedDocumentError),
    #[error(transparent)]
    Body(#[from] PartError),
}

/// The signed first line of an object.
#[derive(Serialize, Deserialize)]
struct ObjectHeader {
    format: u32,
    /// The ID of the key that sealed and signed the object.
    key: String,
    plain_bytes: u64,
    sealed_sha256: Sha256,
    sealed_bytes: u64,
}

/// An object in a cluster's audit archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArchiveObject {
    /// The object's name within the target.
    pub name: String,
    /// The name of its chain and the number of its last event; `None` for the remains of an interrupted write.
    pub part: Option<(String, u64)>,
}

impl ArchiveObject {
    /// Formats the name of a new object. `chain` is a realm's ID, or empty for the cluster's chain.
    #[must_use]
    pub fn format_name(cluster: &str, chain: &str, first_event: u64, last_event: u64, random: [u8; 8]) -> String {
        let dir = if chain.is_empty() { CLUSTER_CHAIN_DIR.to_owned() } else { format!("{REALM_CHAIN_PREFIX}{chain}") };
        format!("{ROOT_DIR}/{cluster}/{dir}/{first_event:012}-{last_event:012}-{}", HEXLOWER.encode(&random))
    }

    /// Parses a name below a cluster's archive. Returns `None` for a file that Woad did not write.
    fn parse(name: &str) -> Option<Self> {
        let [_, _, dir, file] = <[&str; 4]>::try_from(name.split('/').collect::<Vec<_>>()).ok()?;
        let chain = if dir == CLUSTER_CHAIN_DIR { "" } else { dir.strip_prefix(REALM_CHAIN_PREFIX)? };
        if file.starts_with(TEMPORARY_PREFIX) {
            return Some(Self { name: name.to_owned(), part: None });
        }
        let [first, last, suffix] = <[&str; 3]>::try_from(file.split('-').collect::<Vec<_>>()).ok()?;
        let part = Some((chain.to_owned(), last.parse().ok()?));
        (first.parse::<u64>().is_ok() && HEXLOWER.decode(suffix.as_bytes()).is_ok())
            .then(|| Self { name: name.to_owned(), part })
    }
}

fn pack(key: &BackupKey, plaintext: &[u8]) -> Result<Bytes, ArchiveObjectError> {
    let mut sealer = PartSealer::new(&[key.recipient()])?;
    sealer.write(plaintext)?;
    let body = sealer.finish()?;
    let header = ObjectHeader {
        format: FORMAT_VERSION,
        key: key.id().to_owned(),
        plain_bytes: plaintext.len() as u64,
        sealed_sha256: Sha256::digest(&body),
        sealed_bytes: body.len() as u64,
    };
    let mut bytes = signed_document::write(DocumentKind::AuditPart, &header, key)?;
    bytes.extend_from_slice(&body);
    Ok(bytes.into())
}

fn unpack(key: BackupKey, bytes: &Bytes) -> Result<Vec<u8>, DamageError> {
    let keys = BackupKeyRing { current: key, previous: Vec::new() };
    let (header, signature, body) = signed_document::read::<ObjectHeader>(DocumentKind::AuditPart, bytes)?;
    signature.verify(&keys)?;
    verify_size_and_hash(&body, header.sealed_bytes, header.sealed_sha256)?;
    let mut plaintext = Vec::new();
    PartReader::new(&keys, body, header.plain_bytes)?.read_to_end(&mut plaintext).map_err(PartError::from)?;
    Ok(plaintext)
}

impl BackupTarget {
    /// Compresses, encrypts, signs and writes an object of the audit archive, and returns its size. `secret` must be
    /// used for no other object.
    ///
    /// # Errors
    /// When the target's marker has changed, or the object cannot be written or reads back differently.
    pub async fn write_archive_object(
        &self,
        name: &str,
        secret: &[u8; 32],
        plaintext: &[u8],
    ) -> Result<u64, ArchiveObjectError> {
        let bytes = pack(&BackupKey::from_secret(secret)?, plaintext)?;
        let size = bytes.len() as u64;
        self.prepare_for_write().await?;
        self.put(name, bytes).await?;
        Ok(size)
    }

    /// Reads and verifies an object of the audit archive that was written with this size, and returns its plaintext.
    ///
    /// # Errors
    /// When the object is missing, was modified or cannot be read. The message has the object's address.
    pub async fn read_archive_object(
        &self,
        name: &str,
        secret: &[u8; 32],
        size: u64,
    ) -> Result<Vec<u8>, ArchiveObjectError> {
        let bytes = self.get(name, size).await?;
        unpack(BackupKey::from_secret(secret)?, &bytes).map_err(|damage| ArchiveObjectError::Damaged {
            location: format!("{}/{name}", self.address()),
            reason: damage.to_string(),
        })
    }

    /// Lists the objects that one cluster has written to the audit archive.
    ///
    /// # Errors
    /// When the target cannot be read.
    pub async fn list_archive_objects(&self, cluster: &str) -> Result<Vec<ArchiveObject>, TargetError> {
        let listing = self.list(&format!("{ROOT_DIR}/{cluster}")).await?;
        Ok(listing.iter().filter_map(|object| ArchiveObject::parse(&object.name)).collect())
    }

    /// Deletes an object of the audit archive. Returns `false` if the target denies that, as a locked bucket does.
    ///
    /// # Errors
    /// When the target fails in another way.
    pub async fn delete_archive_object(&self, object: &ArchiveObject) -> Result<bool, TargetError> {
        match self.delete(&object.name).await {
            Err(error) if error.kind.is_denied() => Ok(false),
            deleted => deleted.map(|()| true),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::target::TargetAddress;

    const SECRET: [u8; 32] = [7; 32];

    fn open_directory(dir: &tempfile::TempDir) -> BackupTarget {
        BackupTarget::open(&TargetAddress::Folder(dir.path().to_owned()), None).unwrap()
    }

    #[tokio::test]
    async fn object_that_is_missing_truncated_altered_or_replaced_is_reported_by_name() {
        let dir = tempfile::tempdir().unwrap();
        let target = open_directory(&dir);
        let name = ArchiveObject::format_name("c1", "vo", 1, 9, [1; 8]);
        let size = target.write_archive_object(&name, &SECRET, b"events").await.unwrap();
        assert_eq!(target.read_archive_object(&name, &SECRET, size).await.unwrap(), b"events");

        let path = dir.path().join(&name);
        let original = fs::read(&path).unwrap();
        let mut altered = original.clone();
        *altered.last_mut().unwrap() ^= 1;
        let replaced = pack(&BackupKey::from_secret(&[8; 32]).unwrap(), b"events").unwrap().to_vec();
        let extended = [original.as_slice(), b"x"].concat();
        for content in [Vec::new(), original[..original.len() - 1].to_vec(), extended, altered, replaced] {
            fs::write(&path, content).unwrap();
            let error = target.read_archive_object(&name, &SECRET, size).await.unwrap_err().to_string();
            assert!(error.contains(&name), "{error}");
        }
        fs::remove_file(&path).unwrap();
        let error = target.read_archive_object(&name, &SECRET, size).await.unwrap_err().to_string();
        assert!(error.ends_with(&format!("{name}: is missing")), "{error}");
    }

    #[tokio::test]
    async fn listing_has_only_one_clusters_objects_and_the_catalogue_has_none() {
        let dir = tempfile::tempdir().unwrap();
        let target = open_directory(&dir);
        let names = [("c1", ""), ("c1", "cluster"), ("c12", "log")]
            .map(|(cluster, chain)| ArchiveObject::format_name(cluster, chain, 1, 9, [1; 8]));
        for name in &names {
            target.write_archive_object(name, &SECRET, b"events").await.unwrap();
        }
        for stray in [format!("{}.copy", names[0]), format!("audit/c1/cluster/{TEMPORARY_PREFIX}0a")] {
            fs::write(dir.path().join(stray), "x").unwrap();
        }
        let listed = target.list_archive_objects("c1").await.unwrap();
        let mut parts: Vec<_> = listed.into_iter().map(|object| object.part).collect();
        parts.sort();
        assert_eq!(parts, [None, Some((String::new(), 9)), Some(("cluster".to_owned(), 9))]);
        assert!(target.load_catalogue().await.unwrap().incarnations.is_empty());
    }
}
