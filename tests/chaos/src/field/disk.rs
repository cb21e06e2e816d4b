//! A separate disk for each node: ext4 on a loop device, so that one node can lose power and one disk can be full.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};

use woad_tests::tools::{line, run};

/// The disk's size: enough for everything that a scenario writes, above every watermark. The file is sparse.
const BYTES: u64 = 16 * 1024 * 1024 * 1024;
const BLOCK: u64 = 4096;
/// A few more rounds fill the space that the first one leaves.
const TRIES: usize = 64;
/// Less free space than this is too little for a node to continue.
const SPARE: u64 = 1024 * 1024;
/// A file system stays busy briefly after its last process was killed.
const BUSY: Duration = Duration::from_secs(5);
/// `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`: unsynced data is lost, and every later write fails.
const SHUTDOWN: &str = "import fcntl, os, struct, sys
for at in [os.open(path, os.O_RDONLY) for path in sys.argv[1:]]:
    fcntl.ioctl(at, 0x8004587d, struct.pack('I', 2))";

/// A node's disk.
pub(crate) struct Disk {
    image: PathBuf,
    mount: PathBuf,
}

impl Disk {
    pub(super) fn make(folder: &Path, name: &str) -> Result<Self> {
        let disk = Self { image: folder.join(format!("disk-{name}.img")), mount: folder.join(format!("disk-{name}")) };
        fs::File::create(&disk.image)?.set_len(BYTES)?;
        fs::create_dir_all(&disk.mount)?;
        // No blocks are reserved for root, because the nodes run as root here.
        let words = ["-q", "-m", "0", "-E", "lazy_itable_init=1"].map(std::ffi::OsStr::new);
        run("mkfs.ext4", &[words.as_slice(), &[disk.image.as_os_str()]].concat())?;
        disk.attach()?;
        Ok(disk)
    }

    /// Returns the disk's mount point.
    pub(crate) fn mount(&self) -> &Path {
        &self.mount
    }

    fn attach(&self) -> Result<()> {
        line(&format!("mount -o loop {} {}", self.image.display(), self.mount.display())).map(drop)
    }

    fn detach(&self) -> Result<()> {
        let start = Instant::now();
        loop {
            match line(&format!("umount {}", self.mount.display())) {
                Err(_) if start.elapsed() < BUSY => std::thread::sleep(Duration::from_millis(20)),
                other => return other.map(drop),
            }
        }
    }

    /// Cuts the power of all these disks at the same time. The caller must kill the processes that use them next.
    pub(crate) fn cut_power(disks: &[&Self]) -> Result<()> {
        let mounts = disks.iter().map(|disk| disk.mount.as_os_str());
        let words: Vec<_> = ["-c".as_ref(), SHUTDOWN.as_ref()].into_iter().chain(mounts).collect();
        run("python3", &words).map(drop)
    }

    /// Remounts the disk, as a machine does when it boots. This replays the journal.
    pub(crate) fn power_on(&self) -> Result<()> {
        self.detach()?;
        self.attach()
    }

    /// Fills the disk, leaving the given number of bytes free.
    pub(crate) fn fill(&self, leave: u64) -> Result<()> {
        let file = fs::File::create(self.ballast())?;
        let free = || -> Result<u64> {
            let free = rustix::fs::statvfs(&self.mount)?;
            Ok((free.f_bavail * free.f_frsize).saturating_sub(leave))
        };
        let mut length = 0;
        // An allocation that does not fit fails, but still takes as much space as there is.
        for _ in 0..TRIES {
            let room = free()?;
            if room < BLOCK {
                break;
            }
            let _ = rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), length, room);
            length = file.metadata()?.len().max(length + BLOCK);
        }
        ensure!(free()? < SPARE, "{} bytes are still free", free()?);
        Ok(())
    }

    /// Frees the space that [`Self::fill`] allocated.
    pub(crate) fn free(&self) -> Result<()> {
        fs::remove_file(self.ballast()).context("ballast")
    }

    fn ballast(&self) -> PathBuf {
        self.mount.join("ballast")
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // The end of the sandbox would also clean this up, but a long run would fill the host's disk before that.
        let _ = (line(&format!("umount -l {}", self.mount.display())), fs::remove_file(&self.image));
    }
}
