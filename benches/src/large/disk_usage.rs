//! Measures a node's disk usage.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

/// The unit of `st_blocks`, whatever the file system's own block size.
const BLOCK_BYTES: u64 = 512;

/// Returns the disk space used by the files under a directory, in MiB. Files that disappear meanwhile are not counted.
pub(crate) fn used_mib(dir: &Path) -> f64 {
    let mut blocks = 0;
    let mut dirs = vec![dir.to_path_buf()];
    while let Some(dir) = dirs.pop() {
        let Ok(entries) = std::fs::read_dir(dir) else { continue };
        for entry in entries.flatten() {
            match entry.metadata() {
                Ok(metadata) if metadata.is_dir() => dirs.push(entry.path()),
                Ok(metadata) => blocks += metadata.blocks(),
                Err(_) => {}
            }
        }
    }
    f64::from(u32::try_from(blocks * BLOCK_BYTES / 1024).unwrap_or(u32::MAX)) / 1024.0
}
