//! A restored copy on this machine: a single-node cluster on loopback that writes no backups and is removed after use.

use std::fs::{self, File};
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::time::{sleep, timeout};
use woad_admin_api::cluster::STATUS;

use super::restore_source::RestoreSourceArgs;
use super::target::TargetLocation;
use crate::admin::{AdminClient, ApiCall};
use crate::commands::OperatorContext;
use crate::demo::{NodePorts, PortReservation, Watchdog, wait_for_shutdown_signal};
use crate::error::CliError;
use crate::output::{OutputFormat, print_note};
use crate::private_file;
use crate::timestamp::format_end_of_day;

/// The interval at which the node is polled until it is the leader.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A node that has not stopped after this time is killed. It guarantees to stop in less than 3 s.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of lines of the node's log that an error shows.
const LOG_TAIL_LINES: usize = 5;
/// The environment variables that the node inherits. They include neither settings nor object store credentials.
const INHERITED_VARIABLES: [&str; 4] = ["PATH", "HOME", "TMPDIR", "RUST_BACKTRACE"];

/// The copy's directory, and the process that runs in it.
struct ScratchNode {
    path: PathBuf,
    /// Removes the directory when dropped; `None` if the directory is to be kept.
    _dir: Option<TempDir>,
    watchdog: Watchdog,
    running: Option<RunningProcess>,
    ports: NodePorts,
    _reservation: PortReservation,
}

struct RunningProcess {
    /// Stored here because the child no longer reports it after it has exited.
    pid: u32,
    child: Child,
}

/// A restored copy whose node is running.
pub(crate) struct RestoredCopy {
    /// The context for calling the copy's admin API.
    pub(crate) operator: OperatorContext,
    /// The address of the public listener, which serves plain HTTP.
    pub(crate) http_address: SocketAddr,
    /// The report that `woad restore --report` wrote.
    pub(crate) report: Value,
    /// The duration of the restore.
    pub(crate) restore_duration: Duration,
    /// The time that the node took to start and become the leader.
    pub(crate) startup_duration: Duration,
}

/// The options for restoring a copy.
#[derive(Clone, Copy, Default)]
pub(crate) struct CopyOptions<'a> {
    /// A new directory in which to keep the copy. By default the copy is removed.
    pub(crate) keep_dir: Option<&'a Path>,
    /// Whether an older backup and the log must lead to the same state.
    pub(crate) verify_replay: bool,
    /// The authors whose later revocations are not reapplied.
    pub(crate) excluded_authors: &'a [String],
}

/// Restores a copy, starts it, and passes it to `work`. When this returns, the node has exited and the temporary
/// directory is gone, whatever the outcome. This also holds after a signal, which makes it fail.
pub(crate) async fn with_restored_copy<T>(
    source: &RestoreSourceArgs,
    options: CopyOptions<'_>,
    context: &OperatorContext,
    work: impl AsyncFnOnce(&RestoredCopy) -> Result<T, CliError>,
) -> Result<T, CliError> {
    let binary = source.find_node_binary()?;
    let location = source.resolve_target(context).await?;
    let output = context.output;
    let mut scratch = None;
    let outcome = tokio::select! {
        // Install the signal handlers before creating anything that a signal could leave behind.
        biased;
        signal = wait_for_shutdown_signal() => Err(CliError::Backup(format!("stopped by {signal}; the copy is discarded"))),
        outcome = async {
            let scratch = scratch.insert(ScratchNode::create(source, &location, options.keep_dir).await?);
            let copy = scratch.restore(&binary, source, &location, options, output).await?;
            work(&copy).await
        } => outcome,
    };
    if let Some(scratch) = &mut scratch {
        scratch.stop().await;
    }
    outcome
}

impl ScratchNode {
    async fn create(
        source: &RestoreSourceArgs,
        location: &TargetLocation,
        keep: Option<&Path>,
    ) -> Result<Self, CliError> {
        let (ports, reservation) = NodePorts::reserve().map_err(|error| CliError::Backup(error.to_string()))?;
        let (dir, path) = match keep {
            None => {
                let dir = source.create_scratch_dir(location).await?;
                let path = dir.path().to_owned();
                (Some(dir), path)
            }
            Some(keep) => {
                let file_error = |source| CliError::File { path: keep.to_owned(), source };
                let path = std::path::absolute(keep).map_err(file_error)?;
                // The directory must be new, because an existing one could contain anything.
                fs::DirBuilder::new().mode(0o700).create(&path).map_err(file_error)?;
                (None, path)
            }
        };
        let watchdog = Watchdog::start(&path, keep.is_some()).map_err(CliError::Io)?;
        Ok(Self { path, _dir: dir, watchdog, running: None, ports, _reservation: reservation })
    }

    /// Writes the node's configuration, with every listener on loopback.
    fn write_config(&self) -> Result<(PathBuf, SocketAddr), CliError> {
        let loopback = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        let http = loopback(self.ports.https);
        let config = json!({
            "node": { "data_dir": self.path.join("data") },
            "https": { "listen": [http], "plain": true },
            "peer": { "listen": loopback(self.ports.peer) },
            "operations": { "socket": self.socket() },
        });
        let path = self.path.join("woad.toml");
        let text = toml::to_string(&config).map_err(|error| CliError::Io(io::Error::other(error)))?;
        private_file::write(&path, &text).map_err(|source| CliError::File { path: path.clone(), source })?;
        let data = self.path.join("data");
        let created = fs::DirBuilder::new().mode(0o700).create(&data);
        created.map_err(|source| CliError::File { path: data, source })?;
        Ok((path, http))
    }

    fn socket(&self) -> PathBuf {
        self.path.join("woad.sock")
    }

    async fn restore(
        &mut self,
        binary: &Path,
        source: &RestoreSourceArgs,
        location: &TargetLocation,
        options: CopyOptions<'_>,
        output: OutputFormat,
    ) -> Result<RestoredCopy, CliError> {
        let (config, http_address) = self.write_config()?;
        let report = self.path.join("report.json");
        let mut command = Command::new(binary);
        command.arg("--config").arg(&config).args(["restore", "--yes", "--no-schedule", "--from"]);
        command.arg(location.address.to_string()).arg("--bundle").arg(&source.bundle).arg("--report").arg(&report);
        command.arg("--new-bundle").arg(self.path.join("recovery-bundle.json"));
        if let Some(credentials) = &location.credentials {
            command.arg("--credentials").arg(credentials);
        }
        if let Some(cluster) = &source.cluster {
            command.arg(format!("--cluster={cluster}"));
        }
        if let Some(until) = &source.until {
            let until = format_end_of_day(until).unwrap_or_else(|| until.clone());
            command.arg(format!("--until={until}"));
        }
        // These are the earlier option names, because `--node-binary` may be of an earlier release.
        command.args(options.excluded_authors.iter().map(|author| format!("--leave-out={author}")));
        if options.verify_replay {
            command.arg("--prove");
        }
        // The settings of this machine's own node must not apply to the copy.
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"WOAD_")) {
            command.env_remove(name);
        }
        let started = Instant::now();
        self.run_restore(command).await?;
        let restored_in = started.elapsed();
        let file_error = |source| CliError::File { path: report.clone(), source };
        let report =
            serde_json::from_slice(&fs::read(&report).map_err(file_error)?).map_err(|_| CliError::InvalidResponse)?;

        let started = Instant::now();
        self.start(binary, &config)?;
        let operator = OperatorContext { admin: AdminClient::unix(self.socket()), output };
        self.wait_until_leader(&operator).await?;
        Ok(RestoredCopy {
            operator,
            http_address,
            report,
            restore_duration: restored_in,
            startup_duration: started.elapsed(),
        })
    }

    fn spawn(&mut self, command: &mut Command) -> Result<(), CliError> {
        // Use a separate process group, so that Ctrl-C reaches only this process, which then stops the child in order.
        command.process_group(0).kill_on_drop(true).stdin(Stdio::null());
        let child = command.spawn().map_err(CliError::Io)?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.register_process(pid);
        self.running = Some(RunningProcess { pid, child });
        Ok(())
    }

    fn open_log(&self) -> Result<File, CliError> {
        let path = self.path.join("woad.log");
        let log = File::options().create(true).append(true).open(&path);
        log.map_err(|source| CliError::File { path, source })
    }

    /// Runs the restore to completion. It reports its progress and errors on standard error.
    async fn run_restore(&mut self, mut command: Command) -> Result<(), CliError> {
        self.spawn(command.stdout(self.open_log()?).stderr(Stdio::piped()))?;
        let Some(RunningProcess { child, .. }) = &mut self.running else { return Ok(()) };
        let mut message = String::new();
        if let Some(stderr) = child.stderr.take() {
            let mut lines = BufReader::new(stderr).lines();
            while let Some(line) = lines.next_line().await.map_err(CliError::Io)? {
                match line.strip_prefix("woad: ").or_else(|| line.strip_prefix("error: ")) {
                    Some(reason) => reason.clone_into(&mut message),
                    None if message.is_empty() => print_note(&line),
                    // Skip the usage text that follows, since the operator did not type this command.
                    None if line.is_empty() => break,
                    None => message.extend(["\n", &line]),
                }
            }
        }
        let status = child.wait().await.map_err(CliError::Io)?;
        self.mark_exited();
        match (status.success(), message.is_empty()) {
            (true, _) => Ok(()),
            (false, false) => Err(CliError::Backup(message)),
            (false, true) => Err(CliError::Backup(format!("woad restore: {status}"))),
        }
    }

    fn start(&mut self, binary: &Path, config: &Path) -> Result<(), CliError> {
        let log = self.open_log()?;
        let stderr = self.open_log()?;
        let mut command = Command::new(binary);
        command.arg("--config").arg(config).stdout(log).stderr(stderr);
        command.env_clear().envs(INHERITED_VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
        self.spawn(&mut command)
    }

    /// Waits until the node is ready and is the leader. There is no timeout as long as its process is alive.
    async fn wait_until_leader(&mut self, operator: &OperatorContext) -> Result<(), CliError> {
        loop {
            let ready = operator.call(ApiCall::get("/readyz")).await.is_ok();
            if ready
                && let Ok(status) = operator.call(ApiCall::new(&STATUS, &[])).await
                && status.get("state") == Some(&json!("leader"))
            {
                return Ok(());
            }
            let exit = self.running.as_mut().and_then(|running| running.child.try_wait().ok().flatten());
            if let Some(status) = exit {
                self.mark_exited();
                let log = fs::read_to_string(self.path.join("woad.log")).unwrap_or_default();
                let lines: Vec<&str> = log.lines().collect();
                let last = lines.get(lines.len().saturating_sub(LOG_TAIL_LINES)..).unwrap_or_default().join("\n");
                return Err(CliError::Backup(format!("the restored node failed to start ({status}):\n{last}")));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn mark_exited(&mut self) {
        if let Some(running) = self.running.take() {
            self.watchdog.unregister_process(running.pid);
        }
    }

    /// Stops the running process, before its directory is removed.
    async fn stop(&mut self) {
        if let Some(RunningProcess { pid, child }) = &mut self.running {
            if let Some(pid) = i32::try_from(*pid).ok().and_then(Pid::from_raw) {
                // The process may have exited meanwhile.
                let _ = kill_process(pid, Signal::TERM);
            }
            if timeout(STOP_TIMEOUT, child.wait()).await.is_err() {
                let _ = child.kill().await;
            }
        }
        self.mark_exited();
    }
}
