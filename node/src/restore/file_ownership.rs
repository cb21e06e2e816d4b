//! Sets the owner of the restored files when `woad restore` runs as root.

use std::fs;
use std::io;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::Path;

/// Transfers the restored files to the owner of the data directory, because the service cannot read files that belong
/// to root.
pub(super) fn chown_to_dir_owner(data_dir: &Path, key: Option<&Path>) -> io::Result<()> {
    let owner = fs::metadata(data_dir)?;
    let root = rustix::process::geteuid().is_root();
    if !root || owner.uid() == 0 {
        return Ok(());
    }
    chown_recursively(data_dir, owner.uid(), owner.gid())?;
    key.map_or(Ok(()), |key| chown(key, Some(owner.uid()), Some(owner.gid())))
}

fn chown_recursively(dir: &Path, user: u32, group: u32) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            chown_recursively(&entry.path(), user, group)?;
        } else {
            std::os::unix::fs::lchown(entry.path(), Some(user), Some(group))?;
        }
    }
    chown(dir, Some(user), Some(group))
}
