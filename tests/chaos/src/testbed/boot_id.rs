//! Simulates a new kernel boot ID, which is how a node distinguishes a power failure from a crash
//! (`docs/internals/adr/0036-write-ahead-log-replay-after-a-power-cut.md`).

use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};
use woad_tests::tools::run_line;

const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
/// Returns a new UUID on every read.
const RANDOM_UUID: &str = "/proc/sys/kernel/random/uuid";

/// Replaces the boot ID in the sandbox's mount namespace until it is dropped.
///
/// A node that starts meanwhile records the replacement, so its next start also counts as a reboot. Its cluster must
/// therefore not be reused for scenarios that damage files.
pub(crate) struct BootIdOverride(());

impl BootIdOverride {
    /// Writes a random ID to a file in `dir`, and mounts that file over the kernel's.
    pub(crate) fn mount(dir: &Path) -> Result<Self> {
        let file = dir.join("boot_id");
        let id = fs::read(RANDOM_UUID)?;
        fs::write(&file, &id)?;
        run_line(&format!("mount --bind {} {BOOT_ID}", file.display()))?;
        let mounted = Self(());
        ensure!(fs::read(BOOT_ID)? == id, "the boot ID was not replaced");
        Ok(mounted)
    }
}

impl Drop for BootIdOverride {
    fn drop(&mut self) {
        // If this fails, the mount still ends with the namespace.
        let _ = run_line(&format!("umount -l {BOOT_ID}"));
    }
}
