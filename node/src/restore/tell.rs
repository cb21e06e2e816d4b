//! Messages before and after a restore.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::Path;

use raft_store::recovery::restore::Restored;

use super::copy::CopyArgs;
use crate::config::{Config, Severity};

/// Names the configuration and certificates that no backup holds and this machine lacks.
pub(super) fn missing_files(config: &Config, out: &mut impl Write) -> io::Result<()> {
    let findings = config.check().findings;
    let missing: Vec<_> = findings.iter().filter(|finding| finding.severity != Severity::Info).collect();
    if missing.is_empty() {
        return Ok(());
    }
    writeln!(out, "\nNo backup holds the configuration and the certificates of listeners. To see to here:")?;
    missing.iter().try_for_each(|finding| writeln!(out, "  {finding}"))
}

/// Hands out the new recovery bundle, and says how to go on.
pub(super) fn restored(
    restored: &Restored,
    file: Option<&mut File>,
    copy: &CopyArgs,
    out: &mut impl Write,
) -> io::Result<()> {
    let bundle = &restored.bundle;
    writeln!(out, "\nRestored: this machine is node {} of the new cluster {}.", restored.node, bundle.cluster)?;
    if let Some(aside) = &restored.aside {
        writeln!(out, "What was in the data folder is in {}.", aside.display())?;
    }
    let text = bundle.to_text().map_err(io::Error::other)?;
    match file.map(|file| writeln!(file, "{}", text.as_str()).and_then(|()| file.sync_all())) {
        Some(Ok(())) => {
            let opens = if copy.scrub {
                "opens none of the old cluster's backups"
            } else {
                "opens the old cluster's backups as well"
            };
            writeln!(out, "Its recovery bundle is in the file. It {opens}.")?;
        }
        // It can't be made again.
        Some(Err(error)) => {
            writeln!(out, "The file took no recovery bundle ({error}). Here it is:\n{}", text.as_str())?;
        }
        None => writeln!(out, "Its recovery bundle, shown this once:\n{}", text.as_str())?,
    }
    if copy.scrub {
        return writeln!(out, "Start the node. It has no schedule of backups.");
    }
    let backups = if copy.no_schedule {
        "It has no schedule of backups."
    } else {
        "Its backups go where those of the old cluster went, beside them."
    };
    writeln!(out, "Start the node, then let others join by token (woadctl token create join). {backups}")
}

/// Gives the files to whom the data folder belongs: the service can't read what belongs to root.
pub(super) fn give_to_owner(data: &Path, key: Option<&Path>) -> io::Result<()> {
    let owner = fs::metadata(data)?;
    let root = rustix::process::geteuid().is_root();
    if !root || owner.uid() == 0 {
        return Ok(());
    }
    give(data, owner.uid(), owner.gid())?;
    key.map_or(Ok(()), |key| chown(key, Some(owner.uid()), Some(owner.gid())))
}

fn give(folder: &Path, user: u32, group: u32) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            give(&entry.path(), user, group)?;
        } else {
            std::os::unix::fs::lchown(entry.path(), Some(user), Some(group))?;
        }
    }
    chown(folder, Some(user), Some(group))
}
