//! Recursive reading of a directory's contents.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

/// Returns all files below a directory with their contents, and all subdirectories with empty contents.
///
/// # Errors
/// When a file or directory cannot be read.
pub fn read_dir_contents(dir: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut contents = BTreeMap::new();
    let mut pending = vec![dir.to_owned()];
    while let Some(dir) = pending.pop() {
        for entry in fs::read_dir(dir)? {
            let entry = entry?;
            let file_type = entry.file_type()?;
            if file_type.is_dir() {
                contents.insert(entry.path(), Vec::new());
                pending.push(entry.path());
            } else if file_type.is_file() {
                contents.insert(entry.path(), fs::read(entry.path())?);
            }
        }
    }
    Ok(contents)
}
