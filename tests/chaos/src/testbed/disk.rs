//! A separate disk for each node: ext4 on a loop device, so that one node can lose power and one disk can be full.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};

use woad_tests::tools::{run, run_line};

/// The disk's size: enough for everything that a scenario writes, above every watermark. The file is sparse.
const DISK_BYTES: u64 = 16 * 1024 * 1024 * 1024;
const BLOCK_BYTES: u64 = 4096;
/// A few more rounds fill the space that the first one leaves.
const MAX_FILL_ROUNDS: usize = 64;
/// Less free space than this is too little for a node to continue.
const MAX_LEFTOVER_BYTES: u64 = 1024 * 1024;
/// A file system stays busy briefly after its last process was killed.
const UNMOUNT_TIMEOUT: Duration = Duration::from_secs(5);
/// `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`: unsynced data is lost, and every later write fails.
const SHUTDOWN_SCRIPT: &str = "import fcntl, os, struct, sys
for at in [os.open(path, os.O_RDONLY) for path in sys.argv[1:]]:
    fcntl.ioctl(at, 0x8004587d, struct.pack('I', 2))";

/// A node's disk.
pub(crate) struct LoopDisk {
    image: PathBuf,
    mount_point: PathBuf,
}

impl LoopDisk {
    pub(super) fn create(dir: &Path, name: &str) -> Result<Self> {
        let disk = Self { image: dir.join(format!("disk-{name}.img")), mount_point: dir.join(format!("disk-{name}")) };
        fs::File::create(&disk.image)?.set_len(DISK_BYTES)?;
        fs::create_dir_all(&disk.mount_point)?;
        // No blocks are reserved for root, because the nodes run as root here.
        let args = ["-q", "-m", "0", "-E", "lazy_itable_init=1"].map(std::ffi::OsStr::new);
        run("mkfs.ext4", &[args.as_slice(), &[disk.image.as_os_str()]].concat())?;
        disk.attach()?;
        Ok(disk)
    }

    /// Returns the disk's mount point.
    pub(crate) fn mount_point(&self) -> &Path {
        &self.mount_point
    }

    fn attach(&self) -> Result<()> {
        run_line(&format!("mount -o loop {} {}", self.image.display(), self.mount_point.display())).map(drop)
    }

    fn detach(&self) -> Result<()> {
        let start = Instant::now();
        loop {
            match run_line(&format!("umount {}", self.mount_point.display())) {
                Err(_) if start.elapsed() < UNMOUNT_TIMEOUT => std::thread::sleep(Duration::from_millis(20)),
                other => return other.map(drop),
            }
        }
    }

    /// Cuts the power of all these disks at the same time. The caller must kill the processes that use them next.
    pub(crate) fn cut_power(disks: &[&Self]) -> Result<()> {
        let mounts = disks.iter().map(|disk| disk.mount_point.as_os_str());
        let args: Vec<_> = ["-c".as_ref(), SHUTDOWN_SCRIPT.as_ref()].into_iter().chain(mounts).collect();
        run("python3", &args).map(drop)
    }

    /// Remounts the disk, as a machine does when it boots. This replays the journal.
    pub(crate) fn power_on(&self) -> Result<()> {
        self.detach()?;
        self.attach()
    }

    /// Fills the disk, leaving the given number of bytes free.
    pub(crate) fn fill(&self, keep_free: u64) -> Result<()> {
        let file = fs::File::create(self.ballast_path())?;
        let free_bytes = || -> Result<u64> {
            let free = rustix::fs::statvfs(&self.mount_point)?;
            Ok((free.f_bavail * free.f_frsize).saturating_sub(keep_free))
        };
        let mut length = 0;
        // An allocation that does not fit fails, but still takes as much space as there is.
        for _ in 0..MAX_FILL_ROUNDS {
            let available = free_bytes()?;
            if available < BLOCK_BYTES {
                break;
            }
            let _ = rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), length, available);
            length = file.metadata()?.len().max(length + BLOCK_BYTES);
        }
        ensure!(free_bytes()? < MAX_LEFTOVER_BYTES, "{} bytes are still free", free_bytes()?);
        Ok(())
    }

    /// Frees the space that [`Self::fill`] allocated.
    pub(crate) fn free(&self) -> Result<()> {
        fs::remove_file(self.ballast_path()).context("cannot delete the ballast file")
    }

    fn ballast_path(&self) -> PathBuf {
        self.mount_point.join("ballast")
    }
}

impl Drop for LoopDisk {
    fn drop(&mut self) {
        // The end of the sandbox would also clean this up, but a long run would fill the host's disk before that.
        let _ = (run_line(&format!("umount -l {}", self.mount_point.display())), fs::remove_file(&self.image));
    }
}
