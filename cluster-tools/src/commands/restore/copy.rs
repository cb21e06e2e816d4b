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

use super::source::SourceArgs;
use crate::admin::{Admin, Call};
use crate::commands::Operator;
use crate::commands::backup::target::Place;
use crate::demo::{PortReservation, Ports, Watchdog, told_to_stop};
use crate::failure::Failure;
use crate::moment::last_second;
use crate::output::{Format, note};
use crate::private_file;

/// The interval at which the node is polled until it is the leader.
const LOOK: Duration = Duration::from_millis(50);
/// A node that has not stopped after this time is killed. It guarantees to stop in less than 3 s.
const STOP: Duration = Duration::from_secs(10);
/// The number of lines of the node's log that an error shows.
const LAST_LINES: usize = 5;
/// The environment variables that the node inherits. They include neither settings nor object store credentials.
const VARIABLES: [&str; 4] = ["PATH", "HOME", "TMPDIR", "RUST_BACKTRACE"];

/// The copy's directory, and the process that runs in it.
struct Scratch {
    path: PathBuf,
    /// Removes the directory when dropped; `None` if the directory is to be kept.
    _folder: Option<TempDir>,
    watchdog: Watchdog,
    running: Option<Running>,
    ports: Ports,
    _reservation: PortReservation,
}

struct Running {
    /// Stored here because the child no longer reports it after it has exited.
    pid: u32,
    child: Child,
}

/// A restored copy whose node is running.
pub(crate) struct RestoredCopy {
    /// The context for calling the copy's admin API.
    pub(crate) operator: Operator,
    /// The address of the public listener, which serves plain HTTP.
    pub(crate) http: SocketAddr,
    /// The report that `woad restore --report` wrote.
    pub(crate) report: Value,
    /// The duration of the restore.
    pub(crate) restored_in: Duration,
    /// The time that the node took to start and become the leader.
    pub(crate) started_in: Duration,
}

/// The options for restoring a copy.
#[derive(Clone, Copy, Default)]
pub(crate) struct How<'a> {
    /// A new directory in which to keep the copy. By default the copy is removed.
    pub(crate) keep: Option<&'a Path>,
    /// Whether an older backup and the log must lead to the same state.
    pub(crate) prove: bool,
    /// The authors whose later revocations are not reapplied.
    pub(crate) leave_out: &'a [String],
}

/// Restores a copy, starts it, and passes it to `work`. When this returns, the node has exited and the temporary
/// directory is gone, whatever the outcome. This also holds after a signal, which makes it fail.
pub(crate) async fn with_copy<T>(
    source: &SourceArgs,
    how: How<'_>,
    asking: &Operator,
    work: impl AsyncFnOnce(&RestoredCopy) -> Result<T, Failure>,
) -> Result<T, Failure> {
    let (binary, place, output) = (source.binary()?, source.place(asking).await?, asking.output);
    let mut scratch = None;
    let outcome = tokio::select! {
        // Install the signal handlers before creating anything that a signal could leave behind.
        biased;
        signal = told_to_stop() => Err(Failure::Backup(format!("stopped by {signal}; the copy is discarded"))),
        outcome = async {
            let scratch = scratch.insert(Scratch::make(source, &place, how.keep).await?);
            let copy = scratch.restore(&binary, (source, &place), how, output).await?;
            work(&copy).await
        } => outcome,
    };
    if let Some(scratch) = &mut scratch {
        scratch.stop().await;
    }
    outcome
}

impl Scratch {
    async fn make(source: &SourceArgs, place: &Place, keep: Option<&Path>) -> Result<Self, Failure> {
        let (ports, reservation) = Ports::reserve().map_err(|fault| Failure::Backup(fault.to_string()))?;
        let (folder, path) = match keep {
            None => {
                let folder = source.scratch(place).await?;
                let path = folder.path().to_owned();
                (Some(folder), path)
            }
            Some(keep) => {
                let failed = |source| Failure::File { path: keep.to_owned(), source };
                let path = std::path::absolute(keep).map_err(failed)?;
                // The directory must be new, because an existing one could contain anything.
                fs::DirBuilder::new().mode(0o700).create(&path).map_err(failed)?;
                (None, path)
            }
        };
        let watchdog = Watchdog::start(&path, keep.is_some()).map_err(Failure::Machine)?;
        Ok(Self { path, _folder: folder, watchdog, running: None, ports, _reservation: reservation })
    }

    /// Writes the node's configuration, with every listener on loopback.
    fn configure(&self) -> Result<(PathBuf, SocketAddr), Failure> {
        let at = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        let http = at(self.ports.https);
        let config = json!({
            "node": { "data_dir": self.path.join("data") },
            "https": { "listen": [http], "plain": true },
            "peer": { "listen": at(self.ports.peer) },
            "operations": { "socket": self.socket() },
        });
        let path = self.path.join("woad.toml");
        let text = toml::to_string(&config).map_err(|error| Failure::Machine(io::Error::other(error)))?;
        private_file::write(&path, &text).map_err(|source| Failure::File { path: path.clone(), source })?;
        let data = self.path.join("data");
        let made = fs::DirBuilder::new().mode(0o700).create(&data);
        made.map_err(|source| Failure::File { path: data, source })?;
        Ok((path, http))
    }

    fn socket(&self) -> PathBuf {
        self.path.join("woad.sock")
    }

    async fn restore(
        &mut self,
        binary: &Path,
        (source, place): (&SourceArgs, &Place),
        how: How<'_>,
        output: Format,
    ) -> Result<RestoredCopy, Failure> {
        let (config, http) = self.configure()?;
        let report = self.path.join("report.json");
        let mut command = Command::new(binary);
        command.arg("--config").arg(&config).args(["restore", "--yes", "--no-schedule", "--from"]);
        command.arg(place.address.to_string()).arg("--bundle").arg(&source.bundle).arg("--report").arg(&report);
        command.arg("--new-bundle").arg(self.path.join("recovery-bundle.json"));
        if let Some(credentials) = &place.credentials {
            command.arg("--credentials").arg(credentials);
        }
        if let Some(cluster) = &source.cluster {
            command.arg(format!("--cluster={cluster}"));
        }
        if let Some(until) = &source.until {
            let until = last_second(until).unwrap_or_else(|| until.clone());
            command.arg(format!("--until={until}"));
        }
        command.args(how.leave_out.iter().map(|author| format!("--leave-out={author}")));
        if how.prove {
            command.arg("--prove");
        }
        // The settings of this machine's own node must not apply to the copy.
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"WOAD_")) {
            command.env_remove(name);
        }
        let begun = Instant::now();
        self.run(command).await?;
        let restored_in = begun.elapsed();
        let failed = |source| Failure::File { path: report.clone(), source };
        let report = serde_json::from_slice(&fs::read(&report).map_err(failed)?).map_err(|_| Failure::Answer)?;

        let begun = Instant::now();
        self.start(binary, &config)?;
        let operator = Operator { admin: Admin::unix(self.socket()), output };
        self.leads(&operator).await?;
        Ok(RestoredCopy { operator, http, report, restored_in, started_in: begun.elapsed() })
    }

    fn spawn(&mut self, command: &mut Command) -> Result<(), Failure> {
        // Use a separate process group, so that Ctrl-C reaches only this process, which then stops the child in order.
        command.process_group(0).kill_on_drop(true).stdin(Stdio::null());
        let child = command.spawn().map_err(Failure::Machine)?;
        let pid = child.id().unwrap_or_default();
        self.watchdog.started(pid);
        self.running = Some(Running { pid, child });
        Ok(())
    }

    fn log(&self) -> Result<File, Failure> {
        let path = self.path.join("woad.log");
        let log = File::options().create(true).append(true).open(&path);
        log.map_err(|source| Failure::File { path, source })
    }

    /// Runs the restore to completion. It reports its progress and errors on standard error.
    async fn run(&mut self, mut command: Command) -> Result<(), Failure> {
        self.spawn(command.stdout(self.log()?).stderr(Stdio::piped()))?;
        let Some(Running { child, .. }) = &mut self.running else { return Ok(()) };
        let mut why = String::new();
        if let Some(errors) = child.stderr.take() {
            let mut lines = BufReader::new(errors).lines();
            while let Some(line) = lines.next_line().await.map_err(Failure::Machine)? {
                match line.strip_prefix("woad: ").or_else(|| line.strip_prefix("error: ")) {
                    Some(reason) => reason.clone_into(&mut why),
                    None if why.is_empty() => note(&line),
                    // Skip the usage text that follows, since the operator did not type this command.
                    None if line.is_empty() => break,
                    None => why.extend(["\n", &line]),
                }
            }
        }
        let status = child.wait().await.map_err(Failure::Machine)?;
        self.ended();
        match (status.success(), why.is_empty()) {
            (true, _) => Ok(()),
            (false, false) => Err(Failure::Backup(why)),
            (false, true) => Err(Failure::Backup(format!("woad restore: {status}"))),
        }
    }

    fn start(&mut self, binary: &Path, config: &Path) -> Result<(), Failure> {
        let (log, errors) = (self.log()?, self.log()?);
        let mut command = Command::new(binary);
        command.arg("--config").arg(config).stdout(log).stderr(errors);
        command.env_clear().envs(VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
        self.spawn(&mut command)
    }

    /// Waits until the node is ready and is the leader. There is no timeout as long as its process is alive.
    async fn leads(&mut self, operator: &Operator) -> Result<(), Failure> {
        loop {
            let ready = operator.call(Call::get("/readyz")).await.is_ok();
            if ready
                && let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await
                && status.get("state") == Some(&json!("leader"))
            {
                return Ok(());
            }
            let ended = self.running.as_mut().and_then(|running| running.child.try_wait().ok().flatten());
            if let Some(status) = ended {
                self.ended();
                let log = fs::read_to_string(self.path.join("woad.log")).unwrap_or_default();
                let lines: Vec<&str> = log.lines().collect();
                let last = lines.get(lines.len().saturating_sub(LAST_LINES)..).unwrap_or_default().join("\n");
                return Err(Failure::Backup(format!("the restored node failed to start ({status}):\n{last}")));
            }
            sleep(LOOK).await;
        }
    }

    fn ended(&mut self) {
        if let Some(running) = self.running.take() {
            self.watchdog.ended(running.pid);
        }
    }

    /// Stops the running process, before its directory is removed.
    async fn stop(&mut self) {
        if let Some(Running { pid, child }) = &mut self.running {
            if let Some(pid) = i32::try_from(*pid).ok().and_then(Pid::from_raw) {
                // The process may have exited meanwhile.
                let _ = kill_process(pid, Signal::TERM);
            }
            if timeout(STOP, child.wait()).await.is_err() {
                let _ = child.kill().await;
            }
        }
        self.ended();
    }
}
