//! Empties the data directory of a node that must rejoin, without destroying its contents.

use std::fs;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use super::options::StartError;
use super::start::{MEMBER_FILE, lock_data_dir};

/// Files that stay in place, because they belong to the directory rather than the member.
const KEPT_FILES: [&str; 3] = ["woad.lock", "woad.sock", "lost+found"];
/// The disk reserve. It holds no data and is deleted.
const BALLAST_FILE: &str = "ballast";
/// Prefix of the subdirectories that hold damaged data moved by earlier calls.
pub(crate) const DAMAGED_PREFIX: &str = "damaged-";
/// Prefix of the subdirectories that hold data replaced by a restore.
pub(crate) const REPLACED_PREFIX: &str = "replaced-";

/// Moves all of the member's files into the subdirectory `damaged-<suffix>`, and returns its path, or `None` if there
/// was nothing to move. The data directory itself stays, because it is often a mount point or in a location that only
/// root can write to.
///
/// # Errors
/// When a process is using the directory, or a file operation fails. A second call continues where the first one
/// failed.
pub fn move_damaged_data(dir: &Path, suffix: &str) -> Result<Option<PathBuf>, StartError> {
    let _lock = lock_data_dir(dir)?;
    move_aside(dir, &format!("{DAMAGED_PREFIX}{suffix}"), &[])
}

/// Moves everything except `keep` into a new subdirectory. The caller must hold the directory's lock.
pub(crate) fn move_aside(dir: &Path, name: &str, keep: &[&str]) -> Result<Option<PathBuf>, StartError> {
    let mut to_move = Vec::new();
    for entry in fs::read_dir(dir)? {
        let name = entry?.file_name();
        let text = name.to_string_lossy();
        if text == BALLAST_FILE {
            fs::remove_file(dir.join(&name))?;
        } else if !KEPT_FILES.contains(&&*text)
            && !keep.contains(&&*text)
            && ![DAMAGED_PREFIX, REPLACED_PREFIX].iter().any(|prefix| text.starts_with(prefix))
        {
            to_move.push(name);
        }
    }
    if to_move.is_empty() {
        return Ok(None);
    }
    // The member file is moved last. If the move is interrupted, the directory still counts as a damaged member's and
    // is rejected.
    to_move.sort_by_key(|name| name == MEMBER_FILE);
    let target = dir.join(name);
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&target)?;
    for name in to_move {
        fs::rename(dir.join(&name), target.join(&name))?;
    }
    fs::File::open(&target)?.sync_all()?;
    fs::File::open(dir)?.sync_all()?;
    Ok(Some(target))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{DataDirState, inspect_data_dir};

    #[test]
    fn emptied_directory_is_fresh_and_no_file_is_lost() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path();
        fs::create_dir_all(path.join("db")).unwrap();
        for (name, text) in [("member", "3 c"), ("db/CURRENT", "x"), ("sentinel", "s"), (BALLAST_FILE, "")] {
            fs::write(path.join(name), text).unwrap();
        }
        let target = move_damaged_data(path, "now").unwrap().unwrap();
        assert_eq!(inspect_data_dir(path).unwrap(), DataDirState::Fresh);
        assert_eq!(fs::read_to_string(target.join("db/CURRENT")).unwrap(), "x");
        assert!(target.join("member").exists() && target.join("sentinel").exists());
        let mut remaining_files: Vec<_> = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        remaining_files.sort();
        assert_eq!(remaining_files, ["damaged-now", "woad.lock"]);
        assert_eq!(move_damaged_data(path, "later").unwrap(), None);
    }

    #[test]
    fn directory_in_use_is_not_changed() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("member"), "3 c").unwrap();
        let _lock = crate::disk::DataDirLock::try_acquire(dir.path()).unwrap();
        assert!(matches!(move_damaged_data(dir.path(), "now"), Err(StartError::Locked(_))));
        assert!(dir.path().join("member").exists());
    }
}
