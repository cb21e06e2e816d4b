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

use super::error::DemoError;
use super::node::DemoNode;
use super::watchdog::Watchdog;

/// A node that has not stopped by then is killed. Nodes guarantee to stop in less than 3 s.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// Bytes to read from the end of a log.
const TAIL_BYTES: u64 = 16 * 1024;
/// Log lines to show for a node that exited unexpectedly.
const TAIL_LINES: usize = 15;
/// The only environment variables that nodes inherit. Settings for other nodes in the user's shell must not affect
/// them.
const INHERITED_VARIABLES: [&str; 4] = ["PATH", "HOME", "TMPDIR", "RUST_BACKTRACE"];

struct NodeProcess {
    number: u8,
    pid: u32,
    child: Child,
}

/// The timing of a node's kill.
#[derive(Clone, Copy, Debug)]
pub(super) struct KillTimes {
    /// The time just before the signal was sent.
    pub(super) signalled_at: Instant,
    /// The time by which the process had certainly exited.
    pub(super) exited_at: Instant,
}

/// The running nodes.
pub(super) struct NodeProcesses {
    binary: PathBuf,
    running: Vec<NodeProcess>,
    watchdog: Watchdog,
}

impl NodeProcesses {
    /// Checks that the binary exists and starts the watchdog. Starts no node.
    pub(super) fn new(binary: PathBuf, dir: &Path, keep: bool) -> Result<Self, DemoError> {
        let usable = fs::metadata(&binary).is_ok_and(|meta| meta.is_file());
        if !usable {
            return Err(DemoError::BinaryNotFound(binary));
        }
        Ok(Self { binary, running: Vec::new(), watchdog: Watchdog::start(dir, keep)? })
    }

    /// Registers the environment file, which the watchdog removes together with the directory.
    pub(super) fn register_env_file(&mut self, env_file: &Path) {
        self.watchdog.register_env_file(env_file);
    }

    /// Returns the path of the node binary.
    pub(super) fn binary(&self) -> &Path {
        &self.binary
    }

    /// Starts a node.
    pub(super) fn start(&mut self, node: &DemoNode) -> Result<u32, DemoError> {
        let file_error = |path: &Path| {
            let path = path.to_owned();
            move |source| DemoError::File { path, source }
        };
        let log =
            OpenOptions::new().create(true).append(true).open(node.log_path()).map_err(file_error(&node.log_path()))?;
        let stderr_log = log.try_clone().map_err(file_error(&node.log_path()))?;
        let mut command = self.build_command(node);
        command.stdout(log).stderr(stderr_log);
        let child = command.spawn().map_err(file_error(&self.binary))?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.register_process(pid);
        self.running.push(NodeProcess { number: node.number, pid, child });
        Ok(pid)
    }

    /// Builds a command that runs the binary with a node's configuration, in the node's directory.
    fn build_command(&self, node: &DemoNode) -> Command {
        let mut command = Command::new(&self.binary);
        command.arg("--config").arg(node.config_path()).current_dir(&node.dir).stdin(Stdio::null());
        command.env_clear().envs(INHERITED_VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
        // Use a separate process group, so that Ctrl-C reaches only the demo, which stops the nodes cleanly.
        command.process_group(0).kill_on_drop(true);
        command
    }

    /// Runs a subcommand of the binary for a stopped node. Returns its standard output.
    pub(super) async fn run_command(
        &mut self,
        node: &DemoNode,
        name: &'static str,
        options: &[&OsStr],
    ) -> Result<String, DemoError> {
        let mut command = self.build_command(node);
        command.arg(name).args(options).stdout(Stdio::piped()).stderr(Stdio::piped());
        let file_error = |source| DemoError::File { path: self.binary.clone(), source };
        let child = command.spawn().map_err(file_error)?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.register_process(pid);
        let output = child.wait_with_output().await;
        self.watchdog.unregister_process(pid);
        let output = output?;
        let to_text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_end().to_owned();
        if !output.status.success() {
            let number = node.number;
            let status = output.status.to_string();
            return Err(DemoError::CommandFailed { number, name, status, stderr: to_text(&output.stderr) });
        }
        Ok(to_text(&output.stdout))
    }

    /// Returns a node's process ID, if it is running.
    pub(super) fn pid(&self, number: u8) -> Option<u32> {
        self.running.iter().find(|process| process.number == number).map(|process| process.pid)
    }

    /// Fails if a node has exited unexpectedly.
    pub(super) fn check_running(&mut self) -> Result<(), DemoError> {
        match self.take_exited() {
            Some((number, status)) => Err(DemoError::NodeExited { number, status }),
            None => Ok(()),
        }
    }

    /// Returns the number and exit status of a node that has exited since the last call, and stops tracking it.
    pub(super) fn take_exited(&mut self) -> Option<(u8, String)> {
        for index in 0..self.running.len() {
            let process = self.running.get_mut(index)?;
            if let Ok(Some(status)) = process.child.try_wait() {
                let process = self.running.swap_remove(index);
                self.watchdog.unregister_process(process.pid);
                return Some((process.number, status.to_string()));
            }
        }
        None
    }

    /// Kills a node with SIGKILL and waits for it to exit.
    pub(super) async fn kill(&mut self, number: u8) -> Result<KillTimes, DemoError> {
        let index = self.running.iter().position(|process| process.number == number);
        let index = index.ok_or_else(|| DemoError::CheckFailed(format!("node {number} is not running")))?;
        let mut process = self.running.swap_remove(index);
        let signalled_at = Instant::now();
        let result = process.child.kill().await;
        self.watchdog.unregister_process(process.pid);
        result.map_err(DemoError::Io)?;
        Ok(KillTimes { signalled_at, exited_at: Instant::now() })
    }

    /// Stops all nodes with SIGTERM. Returns those that had to be killed or did not exit cleanly.
    pub(super) async fn stop(&mut self) -> Vec<(u8, String)> {
        for process in &self.running {
            if let Some(pid) = i32::try_from(process.pid).ok().and_then(Pid::from_raw) {
                // The process may have exited already.
                let _ = kill_process(pid, Signal::TERM);
            }
        }
        let mut unclean = Vec::new();
        for mut process in std::mem::take(&mut self.running) {
            match timeout(STOP_TIMEOUT, process.child.wait()).await {
                Ok(Ok(status)) if status.success() => {}
                Ok(Ok(status)) => unclean.push((process.number, status.to_string())),
                Ok(Err(error)) => unclean.push((process.number, error.to_string())),
                Err(_) => {
                    // Dropping the child sends the kill signal again.
                    let _ = process.child.kill().await;
                    unclean.push((
                        process.number,
                        format!("still running {} s after SIGTERM; killed", STOP_TIMEOUT.as_secs()),
                    ));
                }
            }
            self.watchdog.unregister_process(process.pid);
        }
        unclean
    }
}

/// Reads the last lines of a node's log.
pub(super) fn read_log_tail(node: &DemoNode) -> Vec<String> {
    let read = || -> io::Result<Vec<u8>> {
        let mut file = File::open(node.log_path())?;
        let start = file.metadata()?.len().saturating_sub(TAIL_BYTES);
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(TAIL_BYTES).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    let bytes = read().unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    lines.iter().skip(lines.len().saturating_sub(TAIL_LINES)).map(|line| (*line).to_owned()).collect()
}
