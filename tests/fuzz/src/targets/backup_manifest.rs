//! Fuzzes the backup manifest, which is read from a directory or bucket that others can write to.

use std::sync::OnceLock;

use bytes::Bytes;
use woad_backup::{BackupKey, BackupKeyRing, BackupManifest, BackupMetadata, BackupPacker};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "backup_manifest",
    run: target,
    seeds,
    dictionary: &[
        "\"parts\":[",
        "\"name\":\"",
        "../",
        "\"plain_bytes\":18446744073709551615",
        "\"format\":2",
        "\n",
        "{",
        "\\u0000",
    ],
    rounds: 5000,
};

/// Returns the keys that seal and sign the seeds.
pub(super) fn test_key_ring() -> BackupKeyRing {
    BackupKeyRing { current: BackupKey::from_secret(&[7; 32]).unwrap(), previous: Vec::new() }
}

fn seeds() -> Vec<Vec<u8>> {
    vec![valid_manifest().clone()]
}

fn valid_manifest() -> &'static Vec<u8> {
    static MANIFEST: OnceLock<Vec<u8>> = OnceLock::new();
    MANIFEST.get_or_init(build_manifest)
}

fn build_manifest() -> Vec<u8> {
    let metadata = BackupMetadata {
        cluster: "0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a".to_owned(),
        incarnation: 0,
        node: 1,
        version: "1.0.0".to_owned(),
        level: 2,
        index: 9,
        term: 1,
        time_ms: 1_700_000_000_000,
    };
    let mut packer = BackupPacker::new(&test_key_ring(), &[], metadata, 1_700_000_000_000, [7; 8]).unwrap();
    packer.write("state", b"some state").unwrap();
    packer.write("audit", b"some events").unwrap();
    packer.finish().unwrap().pop().unwrap().bytes.to_vec()
}

/// Checks that a manifest parsed from arbitrary bytes names no object outside its backup, and that only the signed
/// manifest passes verification.
pub fn target(data: &[u8]) {
    let Ok(manifest) = BackupManifest::parse(&Bytes::copy_from_slice(data)) else { return };
    for part in &manifest.parts {
        assert!(!part.name.contains(['/', '\\', '\0']) && !part.name.starts_with('.'), "{}", part.name);
    }
    if manifest.verify(&test_key_ring()).is_ok() {
        assert!(data == valid_manifest().as_slice(), "a modified manifest passed verification");
    }
}
