//! Stops the nodes of a demo or of a restored copy if the program that started them is killed.
//!
//! The watchdog is a separate process that reads from a pipe whose write end only that program holds. The program sends
//! `+PID` or `-PID` for each node that starts or exits, `keep` if the directory is to be kept, and `=FILE` for the
//! environment file. When the pipe closes, the watchdog kills the remaining nodes and removes the file.

use std::collections::BTreeSet;
use std::io::{self, BufRead as _, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};

use super::env_file;

/// The number of attempts to remove the directory.
const REMOVE_ATTEMPTS: u32 = 50;
/// The delay between attempts to remove the directory.
const REMOVE_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The write end of the watchdog's pipe. Dropping it kills the registered processes.
pub(crate) struct Watchdog(ChildStdin);

impl Watchdog {
    /// Starts the watchdog in its own process group, so that Ctrl-C on a terminal does not reach it.
    pub(crate) fn start(dir: &Path, keep: bool) -> io::Result<Self> {
        let mut command = Command::new(std::env::current_exe()?);
        command.args(["demo", "--watchdog"]).arg(dir).process_group(0);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let pipe = command.spawn()?.stdin.ok_or_else(|| io::Error::other("no pipe"))?;
        let mut watchdog = Self(pipe);
        if keep {
            watchdog.send_line("keep");
        }
        Ok(watchdog)
    }

    fn send_line(&mut self, line: &str) {
        // If the watchdog is gone, the demo still stops the nodes when it exits normally.
        let _ = writeln!(self.0, "{line}");
    }

    pub(super) fn register_env_file(&mut self, path: &Path) {
        self.send_line(&format!("={}", path.display()));
    }

    pub(crate) fn register_process(&mut self, pid: u32) {
        self.send_line(&format!("+{pid}"));
    }

    pub(crate) fn unregister_process(&mut self, pid: u32) {
        self.send_line(&format!("-{pid}"));
    }
}

/// Runs the watchdog process: reads the pipe until it closes, then cleans up.
pub(super) fn run(dir: &Path) {
    let mut running = BTreeSet::new();
    let mut keep = false;
    let mut env_path = None;
    for line in io::stdin().lock().lines().map_while(Result::ok) {
        if line == "keep" {
            keep = true;
        } else if let Some(pid) = line.strip_prefix('+') {
            running.insert(pid.to_owned());
        } else if let Some(pid) = line.strip_prefix('-') {
            running.remove(pid);
        } else if let Some(path) = line.strip_prefix('=') {
            env_path = Some(PathBuf::from(path));
        }
    }
    for pid in &running {
        if let Some(pid) = pid.parse().ok().and_then(Pid::from_raw) {
            // The process may have exited already.
            let _ = kill_process(pid, Signal::KILL);
        }
    }
    if let Some(path) = env_path {
        env_file::remove(&path, dir);
    }
    if !keep {
        // The directory is usually gone already. If not, a process that was just killed may still be writing to it.
        for _ in 0..REMOVE_ATTEMPTS {
            let removed = std::fs::remove_dir_all(dir);
            if removed.is_ok() || !dir.exists() {
                break;
            }
            std::thread::sleep(REMOVE_RETRY_DELAY);
        }
    }
}
