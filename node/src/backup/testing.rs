//! A backup target with backups and log segments, for unit tests.

use woad_backup::{
    BackupKey, BackupKeyRing, BackupMetadata, BackupPacker, BackupTarget, BackupUpload, IncarnationBackups,
    SegmentMetadata, pack_segment,
};

const CLUSTER: &str = "c";

/// Returns the key ring that seals the test backups.
pub(crate) fn key_ring() -> BackupKeyRing {
    BackupKeyRing { current: BackupKey::from_secret(&[1; 32]).unwrap(), previous: Vec::new() }
}

/// Creates a target and returns the incarnation saved in it. Each of `backups` is a last log index with its time in ms.
/// Each of `log` is a segment's first index, last index and the time of its last entry.
pub(crate) async fn create_target_with(backups: &[(u64, u64)], log: &[(u64, u64, u64)]) -> IncarnationBackups {
    let dir = tempfile::tempdir().unwrap();
    let target = BackupTarget::open(&dir.path().to_str().unwrap().parse().unwrap(), None).unwrap();
    let incarnation = 0;
    let node = 1;
    let level = 1;
    let term = 1;
    for (index, time_ms) in backups.iter().copied() {
        let cluster = CLUSTER.to_owned();
        let version = String::new();
        let metadata = BackupMetadata { cluster, incarnation, node, version, level, index, term, time_ms };
        let mut packer = BackupPacker::new(&key_ring(), &[], metadata, time_ms, [1; 8]).unwrap();
        packer.write("state", b"x").unwrap();
        let mut objects = packer.finish().unwrap();
        let manifest = objects.pop().unwrap();
        let mut upload = BackupUpload::begin(&target, CLUSTER).await.unwrap();
        for part in objects {
            upload.put(part).await.unwrap();
        }
        upload.complete(manifest).await.unwrap();
    }
    for (first_index, last_index, last_ms) in log.iter().copied() {
        let cluster = CLUSTER.to_owned();
        let version = String::new();
        let first_ms = last_ms;
        let metadata = SegmentMetadata {
            cluster,
            incarnation,
            node,
            version,
            level,
            first_index,
            last_index,
            term,
            first_ms,
            last_ms,
        };
        target.put_segment(CLUSTER, pack_segment(&key_ring(), &[], metadata, b"x", [1; 8]).unwrap()).await.unwrap();
    }
    target.load_incarnation(CLUSTER).await.unwrap().unwrap()
}
