//! Keys and small backups for the tests.

use aws_lc_rs::rand;
use woad_backup::{
    Backup, BackupKey, BackupKeyRing, BackupMetadata, BackupPacker, BackupTarget, BackupUpload, UploadError,
};

pub(crate) const CLUSTER: &str = "0b1c2d3e-0000-4000-8000-000000000001";

pub(crate) fn keys(secret: u8) -> BackupKeyRing {
    BackupKeyRing { current: BackupKey::from_secret(&[secret; 32]).unwrap(), previous: Vec::new() }
}

pub(crate) fn random_suffix() -> [u8; 8] {
    let mut random = [0; 8];
    rand::fill(&mut random).unwrap();
    random
}

pub(crate) fn backup_metadata(index: u64, time_ms: u64) -> BackupMetadata {
    let cluster = CLUSTER.to_owned();
    let version = "0.1.0".to_owned();
    BackupMetadata { cluster, incarnation: 1, node: 2, version, level: 3, index, term: 4, time_ms }
}

pub(crate) fn plaintext(piece: u8) -> Vec<u8> {
    (0..100_000_u32).map(|offset| offset.to_le_bytes()[usize::from(piece % 2)] ^ piece).collect()
}

/// Packs three chunks into two sections and uploads them as a backup.
pub(crate) async fn create_backup(
    target: &BackupTarget,
    keys: &BackupKeyRing,
    index: u64,
    time_ms: u64,
) -> Result<Backup, UploadError> {
    let mut packer = BackupPacker::new(keys, &[], backup_metadata(index, time_ms), time_ms, random_suffix()).unwrap();
    let mut upload = BackupUpload::begin(target, CLUSTER).await?;
    for (section, piece) in [("users", 0), ("users", 1), ("groups", 2)] {
        if let Some(part) = packer.write(section, &plaintext(piece)).unwrap() {
            upload.put(part).await?;
        }
    }
    let mut objects = packer.finish().unwrap();
    let manifest = objects.pop().unwrap();
    for part in objects {
        upload.put(part).await?;
    }
    upload.complete(manifest).await
}
