//! The node processes. None of them outlives the demo.

use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use tokio::process::{Child, Command};
use tokio::time::timeout;

use super::fault::Fault;
use super::site::Site;
use super::watchdog::Watchdog;

/// A node that has not stopped by then is killed. Nodes guarantee to stop in less than 3 s.
const STOP: Duration = Duration::from_secs(5);
/// Bytes to read from the end of a log.
const TAIL: u64 = 16 * 1024;
/// Log lines to show for a node that exited unexpectedly.
const TAIL_LINES: usize = 15;
/// The only environment variables that nodes inherit. Settings for other nodes in the user's shell must not affect
/// them.
const VARIABLES: [&str; 4] = ["PATH", "HOME", "TMPDIR", "RUST_BACKTRACE"];

struct Process {
    number: u8,
    pid: u32,
    child: Child,
}

/// The timing of a node's kill.
#[derive(Clone, Copy, Debug)]
pub(super) struct Killed {
    /// The time just before the signal was sent.
    pub(super) signalled: Instant,
    /// The time by which the process had certainly exited.
    pub(super) dead: Instant,
}

/// The running nodes.
pub(super) struct Processes {
    binary: PathBuf,
    running: Vec<Process>,
    watchdog: Watchdog,
}

impl Processes {
    /// Checks that the binary exists and starts the watchdog. Starts no node.
    pub(super) fn new(binary: PathBuf, folder: &Path, keep: bool) -> Result<Self, Fault> {
        let usable = fs::metadata(&binary).is_ok_and(|meta| meta.is_file());
        if !usable {
            return Err(Fault::NoBinary(binary));
        }
        Ok(Self { binary, running: Vec::new(), watchdog: Watchdog::start(folder, keep)? })
    }

    /// Registers the environment file, which the watchdog removes together with the directory.
    pub(super) fn guard(&mut self, env_file: &Path) {
        self.watchdog.env_file(env_file);
    }

    /// Returns the path of the node binary.
    pub(super) fn binary(&self) -> &Path {
        &self.binary
    }

    /// Starts a node.
    pub(super) fn start(&mut self, site: &Site) -> Result<u32, Fault> {
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source| Fault::File { path, source }
        };
        let log = OpenOptions::new().create(true).append(true).open(site.log()).map_err(failed(&site.log()))?;
        let errors = log.try_clone().map_err(failed(&site.log()))?;
        let mut command = self.program(site);
        command.stdout(log).stderr(errors);
        let child = command.spawn().map_err(failed(&self.binary))?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.started(pid);
        self.running.push(Process { number: site.number, pid, child });
        Ok(pid)
    }

    /// Builds a command that runs the binary with a node's configuration, in the node's directory.
    fn program(&self, site: &Site) -> Command {
        let mut command = Command::new(&self.binary);
        command.arg("--config").arg(site.config()).current_dir(&site.folder).stdin(Stdio::null());
        command.env_clear().envs(VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
        // Use a separate process group, so that Ctrl-C reaches only the demo, which stops the nodes cleanly.
        command.process_group(0).kill_on_drop(true);
        command
    }

    /// Runs a subcommand of the binary for a stopped node. Returns its standard output.
    pub(super) async fn command(
        &mut self,
        site: &Site,
        name: &'static str,
        options: &[&OsStr],
    ) -> Result<String, Fault> {
        let mut command = self.program(site);
        command.arg(name).args(options).stdout(Stdio::piped()).stderr(Stdio::piped());
        let failed = |source| Fault::File { path: self.binary.clone(), source };
        let child = command.spawn().map_err(failed)?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.started(pid);
        let output = child.wait_with_output().await;
        self.watchdog.ended(pid);
        let output = output?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_end().to_owned();
        if !output.status.success() {
            let (number, status) = (site.number, output.status.to_string());
            return Err(Fault::Command { number, name, status, words: text(&output.stderr) });
        }
        Ok(text(&output.stdout))
    }

    /// Returns a node's process ID, if it is running.
    pub(super) fn pid(&self, number: u8) -> Option<u32> {
        self.running.iter().find(|process| process.number == number).map(|process| process.pid)
    }

    /// Fails if a node has exited unexpectedly.
    pub(super) fn check(&mut self) -> Result<(), Fault> {
        match self.ended() {
            Some((number, status)) => Err(Fault::Ended { number, status }),
            None => Ok(()),
        }
    }

    /// Returns the number and exit status of a node that has exited since the last call, and stops tracking it.
    pub(super) fn ended(&mut self) -> Option<(u8, String)> {
        for place in 0..self.running.len() {
            let process = self.running.get_mut(place)?;
            if let Ok(Some(status)) = process.child.try_wait() {
                let process = self.running.swap_remove(place);
                self.watchdog.ended(process.pid);
                return Some((process.number, status.to_string()));
            }
        }
        None
    }

    /// Kills a node with SIGKILL and waits for it to exit.
    pub(super) async fn kill(&mut self, number: u8) -> Result<Killed, Fault> {
        let place = self.running.iter().position(|process| process.number == number);
        let place = place.ok_or_else(|| Fault::NotHeld(format!("node {number} is not running")))?;
        let mut process = self.running.swap_remove(place);
        let signalled = Instant::now();
        let killed = process.child.kill().await;
        self.watchdog.ended(process.pid);
        killed.map_err(Fault::Machine)?;
        Ok(Killed { signalled, dead: Instant::now() })
    }

    /// Stops all nodes with SIGTERM. Returns those that had to be killed or did not exit cleanly.
    pub(super) async fn stop(&mut self) -> Vec<(u8, String)> {
        for process in &self.running {
            if let Some(pid) = i32::try_from(process.pid).ok().and_then(Pid::from_raw) {
                // The process may have exited already.
                let _ = kill_process(pid, Signal::TERM);
            }
        }
        let mut bad = Vec::new();
        for mut process in std::mem::take(&mut self.running) {
            match timeout(STOP, process.child.wait()).await {
                Ok(Ok(status)) if status.success() => {}
                Ok(Ok(status)) => bad.push((process.number, status.to_string())),
                Ok(Err(error)) => bad.push((process.number, error.to_string())),
                Err(_) => {
                    // Dropping the child sends the kill signal again.
                    let _ = process.child.kill().await;
                    bad.push((process.number, format!("still running {} s after SIGTERM; killed", STOP.as_secs())));
                }
            }
            self.watchdog.ended(process.pid);
        }
        bad
    }
}

/// Reads the last lines of a node's log.
pub(super) fn last_lines(site: &Site) -> Vec<String> {
    let read = || -> io::Result<Vec<u8>> {
        let mut file = File::open(site.log())?;
        let start = file.metadata()?.len().saturating_sub(TAIL);
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(TAIL).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    let bytes = read().unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    lines.iter().skip(lines.len().saturating_sub(TAIL_LINES)).map(|line| (*line).to_owned()).collect()
}
