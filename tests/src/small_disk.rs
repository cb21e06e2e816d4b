//! Small disks for testing how nodes handle a full disk.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Result;
use rustix::fs::{FallocateFlags, fallocate, statvfs};

use crate::skip::skip_test;

/// A small in-memory file system that is mounted on a directory.
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Mounts a file system of the given size, such as `256M`. Returns `None` if this machine doesn't allow it.
    ///
    /// # Errors
    /// When the directory cannot be created, or mounting fails and skipping tests is not allowed.
    pub fn mount(dir: &Path, size: &str) -> Result<Option<Self>> {
        fs::create_dir_all(dir)?;
        let mut command = Command::new("mount");
        command.args(["-t", "tmpfs", "-o", &format!("size={size},mode=0700"), "tmpfs"]).arg(dir);
        let mounted = command.stderr(Stdio::null()).status().is_ok_and(|status| status.success());
        if !mounted {
            skip_test("full disks: mounting a small one needs root")?;
        }
        Ok(mounted.then(|| Self(dir.to_owned())))
    }

    fn filler_path(&self) -> PathBuf {
        self.0.join("filler")
    }

    /// Fills the disk until only `leave_kib` KiB are free.
    ///
    /// # Errors
    /// When the space cannot be allocated.
    pub fn fill(&self, leave_kib: u64) -> Result<()> {
        self.free();
        let disk = statvfs(&self.0)?;
        let free = disk.f_bavail * disk.f_frsize / 1024;
        let file = File::create(self.filler_path())?;
        let length = free.saturating_sub(leave_kib) * 1024;
        Ok(fallocate(&file, FallocateFlags::empty(), 0, length)?)
    }

    /// Releases the space that [`Self::fill`] allocated, if any.
    pub fn free(&self) {
        drop(fs::remove_file(self.filler_path()));
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        drop(Command::new("umount").arg("-l").arg(&self.0).status());
    }
}
