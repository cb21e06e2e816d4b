//! Monitors free space on the disk of a data directory, with two watermarks and a reserve (docs/internals/store.md,
//! rule 17).
//!
//! The reserve is a file of allocated blocks, the *ballast*. It is never counted as free, so releasing it at the hard
//! watermark provides working space without clearing the watermark.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use raft_store_core::cluster::DiskSpace;
use rustix::fs::{FallocateFlags, fallocate, statvfs};

/// The name of the ballast file in the data directory.
const BALLAST_FILE: &str = "ballast";
/// The reserve takes at most one fiftieth of the disk.
const RESERVE_DIVISOR: u64 = 50;
/// Once free space has fallen below a watermark, it must rise a quarter above the watermark to clear it. Otherwise the
/// state could change with every compaction.
const HYSTERESIS_DIVISOR: u64 = 4;

/// The free-space watermarks. Of each percentage and byte limit the smaller applies: the percentage on small disks, the
/// bytes on large ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Watermarks {
    /// Below this percentage of free space, writes that create records are rejected.
    pub soft_percent: u8,
    /// The soft watermark in bytes.
    pub soft_bytes: u64,
    /// Below this percentage of free space, the node is not ready and does not lead.
    pub hard_percent: u8,
    /// The hard watermark in bytes.
    pub hard_bytes: u64,
    /// The size of the reserve in bytes, capped at a fiftieth of the disk.
    pub reserve_bytes: u64,
}

impl Default for Watermarks {
    fn default() -> Self {
        const MIB: u64 = 1024 * 1024;
        Self {
            soft_percent: 10,
            soft_bytes: 4096 * MIB,
            hard_percent: 5,
            hard_bytes: 1024 * MIB,
            reserve_bytes: 64 * MIB,
        }
    }
}

/// The watermarks of one disk, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Thresholds {
    soft: u64,
    hard: u64,
    reserve: u64,
}

impl Thresholds {
    fn for_disk(disk: u64, watermarks: &Watermarks) -> Self {
        let watermark_bytes = |percent: u8, bytes: u64| (disk / 100 * u64::from(percent)).min(bytes);
        Self {
            soft: watermark_bytes(watermarks.soft_percent, watermarks.soft_bytes),
            hard: watermark_bytes(watermarks.hard_percent, watermarks.hard_bytes),
            reserve: watermarks.reserve_bytes.min(disk / RESERVE_DIVISOR),
        }
    }

    /// Returns the state that follows `current` when `free` bytes are free, excluding the reserve.
    fn next_state(self, current: DiskSpace, free: u64) -> DiskSpace {
        let has_recovered = |watermark: u64| free > watermark.saturating_add(watermark / HYSTERESIS_DIVISOR);
        let past_hard = free < self.hard || (matches!(current, DiskSpace::Exhausted) && !has_recovered(self.hard));
        let past_soft = free < self.soft || (!matches!(current, DiskSpace::Ample) && !has_recovered(self.soft));
        match (past_hard, past_soft) {
            (true, _) => DiskSpace::Exhausted,
            (false, true) => DiskSpace::Low,
            (false, false) => DiskSpace::Ample,
        }
    }

    /// Returns whether there is enough free space to allocate the reserve again.
    const fn can_reserve(self, free: u64) -> bool {
        free > self.soft.saturating_add(self.soft / HYSTERESIS_DIVISOR)
    }
}

/// A measurement of free disk space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DiskUsage {
    pub(crate) space: DiskSpace,
    /// Free bytes, excluding the reserve.
    pub(crate) free_bytes: u64,
    /// Whether the ballast file exists.
    pub(crate) has_ballast: bool,
}

/// Monitors free space on the disk of a data directory.
pub(crate) struct DiskMonitor {
    /// `None` for a disk that never fills up.
    data_dir: Option<PathBuf>,
    watermarks: Watermarks,
    usage: Mutex<DiskUsage>,
}

fn total_and_available_bytes(dir: &Path) -> io::Result<(u64, u64)> {
    let disk = statvfs(dir)?;
    Ok((disk.f_blocks.saturating_mul(disk.f_frsize), disk.f_bavail.saturating_mul(disk.f_frsize)))
}

impl DiskMonitor {
    /// Checks the disk before anything else is written to it, and allocates or releases the reserve.
    ///
    /// # Errors
    /// When the directory's file system cannot be queried.
    pub(crate) fn open(dir: &Path, watermarks: Watermarks) -> io::Result<Self> {
        let usage = Mutex::new(DiskUsage { has_ballast: dir.join(BALLAST_FILE).exists(), ..DiskUsage::default() });
        let space = Self { data_dir: Some(dir.to_owned()), watermarks, usage };
        space.refresh()?;
        Ok(space)
    }

    /// Returns a monitor for a disk that never fills up, for simulations.
    #[cfg(feature = "simulation")]
    pub(crate) fn unlimited() -> Self {
        Self { data_dir: None, watermarks: Watermarks::default(), usage: Mutex::default() }
    }

    /// Returns whether there is a real disk, which can fill up.
    pub(crate) const fn is_finite(&self) -> bool {
        self.data_dir.is_some()
    }

    /// Returns the last measurement. Never blocks on the disk.
    #[must_use]
    pub(crate) fn usage(&self) -> DiskUsage {
        *self.usage.lock()
    }

    /// Measures free space, and releases the reserve at the hard watermark or allocates it again. May block on the
    /// disk.
    ///
    /// # Errors
    /// When the file system cannot be queried.
    pub(crate) fn refresh(&self) -> io::Result<DiskUsage> {
        let before = self.usage();
        let Some(dir) = &self.data_dir else { return Ok(before) };
        let (disk, available) = total_and_available_bytes(dir)?;
        let thresholds = Thresholds::for_disk(disk, &self.watermarks);
        let free = if before.has_ballast { available } else { available.saturating_sub(thresholds.reserve) };
        let space = thresholds.next_state(before.space, free);
        let mut reserved = before.has_ballast;
        if space == DiskSpace::Exhausted && reserved {
            fs::remove_file(dir.join(BALLAST_FILE))?;
            reserved = false;
        } else if !reserved && thresholds.reserve > 0 && thresholds.can_reserve(free) {
            reserved = allocate_ballast(dir, thresholds.reserve);
        }
        let usage = DiskUsage { space, free_bytes: free, has_ballast: reserved };
        *self.usage.lock() = usage;
        if space != before.space {
            log_state_change(space, free);
        }
        Ok(usage)
    }
}

fn allocate_ballast(dir: &Path, bytes: u64) -> bool {
    let path = dir.join(BALLAST_FILE);
    let result = OpenOptions::new().create(true).truncate(true).write(true).open(&path).and_then(|file: File| {
        fallocate(&file, FallocateFlags::empty(), 0, bytes)?;
        file.sync_all()
    });
    if let Err(error) = &result {
        tracing::debug!(%error, "failed to allocate the disk reserve");
        drop(fs::remove_file(path));
    }
    result.is_ok()
}

fn log_state_change(space: DiskSpace, free: u64) {
    match space {
        DiskSpace::Ample => tracing::warn!(free, "the disk has enough free space again"),
        DiskSpace::Low => tracing::error!(free, "the disk is nearly full: writes that create records are rejected"),
        DiskSpace::Exhausted => {
            tracing::error!(
                free,
                "the disk is full: this node is not ready and does not lead; its reserve is released"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: u64 = 1024 * 1024 * 1024;

    #[test]
    fn percent_limit_applies_to_small_disks_and_byte_limit_to_large_ones() {
        let small = Thresholds::for_disk(64 * 1024 * 1024, &Watermarks::default());
        assert_eq!((small.soft / 1024, small.hard / 1024, small.reserve / 1024), (6553, 3276, 1310));
        let large = Thresholds::for_disk(4096 * GIB, &Watermarks::default());
        assert_eq!((large.soft, large.hard, large.reserve), (4 * GIB, GIB, GIB / 16));
    }

    #[test]
    fn state_improves_only_a_quarter_above_the_watermark() {
        use DiskSpace::{Ample, Exhausted, Low};
        let thresholds = Thresholds { soft: 1000, hard: 400, reserve: 100 };
        for (current, free, next) in [
            (Ample, 1000, Ample),
            (Ample, 999, Low),
            (Low, 1250, Low),
            (Low, 1251, Ample),
            (Ample, 399, Exhausted),
            (Low, 400, Low),
            (Exhausted, 500, Exhausted),
            (Exhausted, 501, Low),
            (Exhausted, 1251, Ample),
        ] {
            assert_eq!(thresholds.next_state(current, free), next, "{current:?} with {free}");
        }
    }

    #[test]
    fn reserve_is_released_at_the_hard_watermark_and_reallocated_when_space_returns() {
        let dir = tempfile::tempdir().unwrap();
        let ballast = dir.path().join(BALLAST_FILE);
        let roomy = Watermarks { soft_bytes: 2, hard_bytes: 1, reserve_bytes: 8192, ..Watermarks::default() };
        let space = DiskMonitor::open(dir.path(), roomy).unwrap();
        assert_eq!(fs::metadata(&ballast).unwrap().len(), 8192);
        assert_eq!((space.usage().space, space.usage().has_ballast), (DiskSpace::Ample, true));

        let full = Watermarks { hard_percent: 100, hard_bytes: u64::MAX, ..roomy };
        let space = DiskMonitor::open(dir.path(), full).unwrap();
        assert_eq!((space.usage().space, space.usage().has_ballast), (DiskSpace::Exhausted, false));
        assert!(!ballast.exists());

        let space = DiskMonitor::open(dir.path(), roomy).unwrap();
        assert!(space.usage().has_ballast && ballast.exists());
    }
}
