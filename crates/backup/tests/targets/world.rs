//! Keys and small backups for the tests.

use aws_lc_rs::rand;
use woad_backup::{About, Backup, BackupKey, KeyRing, Packer, Target, Upload, UploadError};

pub(crate) const CLUSTER: &str = "0b1c2d3e-0000-4000-8000-000000000001";

pub(crate) fn keys(secret: u8) -> KeyRing {
    KeyRing { sealing: BackupKey::from_secret(&[secret; 32]).unwrap(), earlier: Vec::new() }
}

pub(crate) fn random() -> [u8; 8] {
    let mut random = [0; 8];
    rand::fill(&mut random).unwrap();
    random
}

pub(crate) fn about(index: u64, time_ms: u64) -> About {
    let (cluster, version) = (CLUSTER.to_owned(), "0.1.0".to_owned());
    About { cluster, incarnation: 1, node: 2, version, level: 3, index, term: 4, time_ms }
}

pub(crate) fn plain(piece: u8) -> Vec<u8> {
    (0..100_000_u32).map(|at| at.to_le_bytes()[usize::from(piece % 2)] ^ piece).collect()
}

/// Packs three chunks into two sections and uploads them as a backup.
pub(crate) async fn backup(target: &Target, keys: &KeyRing, index: u64, time_ms: u64) -> Result<Backup, UploadError> {
    let mut packer = Packer::new(keys, &[], about(index, time_ms), time_ms, random()).unwrap();
    let mut upload = Upload::begin(target, CLUSTER).await?;
    for (section, piece) in [("people", 0), ("people", 1), ("groups", 2)] {
        if let Some(part) = packer.write(section, &plain(piece)).unwrap() {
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
