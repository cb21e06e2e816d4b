//! Empties the data directory of a node that must rejoin, without destroying its contents.

use std::fs;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use super::options::StartError;
use super::start::{MEMBER_FILE, take};

/// Files that stay in place, because they belong to the directory rather than the member.
const STAYS: [&str; 3] = ["woad.lock", "woad.sock", "lost+found"];
/// The disk reserve. It holds no data and is deleted.
const BALLAST: &str = "ballast";
/// Prefix of the subdirectories that hold damaged data moved by earlier calls.
const ASIDE: &str = "damaged-";
/// Prefix of the subdirectories that hold data replaced by a restore.
pub(crate) const REPLACED: &str = "replaced-";

/// Moves all of the member's files into the subdirectory `damaged-<suffix>`, and returns its path, or `None` if there
/// was nothing to move. The data directory itself stays, because it is often a mount point or in a location that only
/// root can write to.
///
/// # Errors
/// When a process is using the directory, or a file operation fails. A second call continues where the first one
/// failed.
pub fn move_damaged_data(folder: &Path, when: &str) -> Result<Option<PathBuf>, StartError> {
    let _lock = take(folder)?;
    move_aside(folder, &format!("{ASIDE}{when}"), &[])
}

/// Moves everything except `stays` into a new subdirectory. The caller must hold the directory's lock.
pub(crate) fn move_aside(folder: &Path, name: &str, stays: &[&str]) -> Result<Option<PathBuf>, StartError> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        let text = name.to_string_lossy();
        if text == BALLAST {
            fs::remove_file(folder.join(&name))?;
        } else if !STAYS.contains(&&*text)
            && !stays.contains(&&*text)
            && ![ASIDE, REPLACED].iter().any(|prefix| text.starts_with(prefix))
        {
            found.push(name);
        }
    }
    if found.is_empty() {
        return Ok(None);
    }
    // The member file is moved last. If the move is interrupted, the directory still counts as a damaged member's and
    // is rejected.
    found.sort_by_key(|name| name == MEMBER_FILE);
    let aside = folder.join(name);
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&aside)?;
    for name in found {
        fs::rename(folder.join(&name), aside.join(&name))?;
    }
    fs::File::open(&aside)?.sync_all()?;
    fs::File::open(folder)?.sync_all()?;
    Ok(Some(aside))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Presence, presence};

    #[test]
    fn a_folder_that_was_emptied_is_fresh_and_nothing_of_it_is_lost() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path();
        fs::create_dir_all(path.join("db")).unwrap();
        for (name, text) in [("member", "3 c"), ("db/CURRENT", "x"), ("sentinel", "s"), (BALLAST, "")] {
            fs::write(path.join(name), text).unwrap();
        }
        let aside = move_damaged_data(path, "now").unwrap().unwrap();
        assert_eq!(presence(path).unwrap(), Presence::Fresh);
        assert_eq!(fs::read_to_string(aside.join("db/CURRENT")).unwrap(), "x");
        assert!(aside.join("member").exists() && aside.join("sentinel").exists());
        let mut left: Vec<_> = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        left.sort();
        assert_eq!(left, ["damaged-now", "woad.lock"]);
        assert_eq!(move_damaged_data(path, "later").unwrap(), None);
    }

    #[test]
    fn a_folder_in_use_is_left_alone() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("member"), "3 c").unwrap();
        let _held = crate::disk::DataLock::take(folder.path()).unwrap();
        assert!(matches!(move_damaged_data(folder.path(), "now"), Err(StartError::Locked(_))));
        assert!(folder.path().join("member").exists());
    }
}
