//! Measures a data directory, and finds copies of the state in it that a compaction does not change.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::node::{DAMAGED_PREFIX, REPLACED_PREFIX};

/// Prefix of the working directories of restores and restore drills.
const RESTORE_PREFIX: &str = "restore";

/// Returns the size of the files in the directories, in bytes. Hard links to one file count once, and files that are
/// removed in the meantime are skipped.
pub(super) fn measure(mut dirs: Vec<PathBuf>) -> u64 {
    let mut sizes = BTreeMap::new();
    while let Some(dir) = dirs.pop() {
        for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
            let Ok(metadata) = entry.metadata() else { continue };
            if metadata.is_dir() {
                dirs.push(entry.path());
            } else {
                sizes.insert((metadata.dev(), metadata.ino()), metadata.len());
            }
        }
    }
    sizes.values().sum()
}

/// Returns the subdirectories that a rejoin, a restore or a restore drill has created. Some are kept on purpose, as the
/// last copy of lost data, so only an operator may remove them.
pub(super) fn find_old_copies(data_dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut copies = Vec::new();
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_copy = [DAMAGED_PREFIX, REPLACED_PREFIX, RESTORE_PREFIX].iter().any(|prefix| name.starts_with(prefix));
        if is_copy && entry.path().is_dir() {
            copies.push(entry.path());
        }
    }
    copies.sort();
    Ok(copies)
}
