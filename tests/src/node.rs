//! One `woad` process.

use std::fs::{self, File};
use std::io::Write as _;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tokio::process::Child;

use crate::admin_client::AdminClient;
use crate::ca::TestCa;
use crate::endpoint::HttpsEndpoint;
use crate::node_spec::NodeSpec;
use crate::wait::eventually;

/// The host name of the main test realm.
pub const HOST: &str = "iam.test";
/// The host name of a second realm.
pub const OTHER_HOST: &str = "other.test";
/// The time within which a process must stop after SIGSTOP. A thread first completes a pending disk operation.
const PAUSE_TIMEOUT: Duration = Duration::from_secs(30);
/// The host name of a third realm.
pub const THIRD_HOST: &str = "third.test";
/// The marker written to a node's log before each start.
pub(crate) const START_MARKER: &str = "---- start";
/// Appended to the start marker if the program is not the one under test.
pub(crate) const OTHER_PROGRAM_MARKER: &str = " of another program";
/// Startup normally takes far less, but a busy machine may be slow.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// A process that has not exited after this time is considered hung.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// A cluster node: its directory, its process while it is running, and clients for its listeners.
pub struct Node {
    /// The node's zero-based index in the cluster. This is not its node ID.
    pub index: usize,
    /// The client for the node's operations socket.
    pub admin: AdminClient,
    /// The client for the node's HTTPS listener.
    pub https: HttpsEndpoint,
    /// The address of the HTTPS listener.
    pub https_address: SocketAddr,
    /// The address of the peer listener.
    pub peer_address: SocketAddr,
    /// The node's addresses and launch settings. Changes take effect at the next start; changes to the configuration
    /// also require [`Self::write_config`].
    pub spec: NodeSpec,
    dir: PathBuf,
    child: Option<Child>,
}

impl Node {
    /// Creates the node's directory and configuration file without starting it.
    pub(crate) fn prepare(root: &Path, index: usize, ca: &TestCa, spec: NodeSpec) -> Result<Self> {
        let dir = root.join(format!("node-{}", index + 1));
        fs::create_dir_all(&dir)?;
        ca.issue(&[HOST, OTHER_HOST, THIRD_HOST, "localhost", "127.0.0.1"], &dir)?;
        let data = spec.data_dir.clone().unwrap_or_else(|| dir.join("data"));
        let node = Self {
            index,
            admin: AdminClient::new(data.join("woad.sock")),
            https: HttpsEndpoint::new(spec.https, ca.pem())?,
            https_address: spec.https,
            peer_address: spec.peer,
            spec,
            dir,
            child: None,
        };
        node.write_config()?;
        Ok(node)
    }

    /// Writes the configuration file from the current [`Self::spec`].
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write_config(&self) -> Result<()> {
        let NodeSpec {
            https,
            plain_http: is_plain_http,
            peer,
            peer_advertise,
            node_settings: node,
            config_sections: sections,
            ..
        } = &self.spec;
        let certificate = self.dir.join("server.pem");
        let key = self.dir.join("server.key");
        let tls_config = if *is_plain_http {
            "plain = true".to_owned()
        } else {
            format!("certificate = '{}'\nkey = '{}'", certificate.display(), key.display())
        };
        let advertise = peer_advertise.map_or_default(|address| format!("advertise = '{address}'\n"));
        let config = format!(
            "[node]\ndata_dir = '{}'\n{node}\n[https]\nlisten = ['{https}']\n{tls_config}\n\
             [peer]\nlisten = '{peer}'\n{advertise}[log]\nlevel = 'info,openraft=warn'\n{sections}",
            self.data_dir().display(),
        );
        Ok(fs::write(self.config_path(), config)?)
    }

    /// Returns the path of the data directory.
    #[must_use]
    pub fn data_dir(&self) -> PathBuf {
        self.spec.data_dir.clone().unwrap_or_else(|| self.dir.join("data"))
    }

    /// Returns the path of the configuration file.
    #[must_use]
    pub fn config_path(&self) -> PathBuf {
        self.dir.join("woad.toml")
    }

    fn log_path(&self) -> PathBuf {
        self.dir.join("log")
    }

    /// Returns everything that the node wrote to standard output and standard error, across all restarts.
    #[must_use]
    pub fn log(&self) -> String {
        fs::read(self.log_path()).map_or_default(|bytes| String::from_utf8_lossy(&bytes).into_owned())
    }

    /// Starts the process, optionally with a join token, without waiting for it.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn start(&mut self, join_token: Option<&str>) -> Result<()> {
        ensure!(self.child.is_none(), "node {} is already running", self.index + 1);
        let mut log = File::options().create(true).append(true).open(self.log_path())?;
        writeln!(log, "{START_MARKER}{}", if self.spec.binary.is_some() { OTHER_PROGRAM_MARKER } else { "" })?;
        let mut command = self.spec.command()?;
        command.arg("--config").arg(self.config_path());
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
            command.env_remove(name);
        }
        if let Some(token) = join_token {
            let file = self.dir.join("join-token");
            fs::write(&file, token)?;
            fs::set_permissions(&file, fs::Permissions::from_mode(0o600))?;
            command.env("WOAD_CLUSTER_JOIN_TOKEN_FILE", file);
        }
        command.env("RUST_BACKTRACE", "1");
        // This makes `/proc/self/cwd` a different directory for each node, just as one path can be on different
        // machines.
        command.current_dir(&self.dir);
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).kill_on_drop(true);
        self.child = Some(command.spawn()?);
        Ok(())
    }

    /// Runs the node's program to completion with additional arguments, such as `recover`, in the node's environment.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn run_command(&self, args: &[&str]) -> Result<std::process::Output> {
        let mut command = self.spec.command()?.into_std();
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
            command.env_remove(name);
        }
        Ok(command.arg("--config").arg(self.config_path()).args(args).stdin(Stdio::null()).output()?)
    }

    /// Returns the process ID.
    ///
    /// # Errors
    /// When the process is not running.
    pub fn process_id(&self) -> Result<u32> {
        self.child.as_ref().and_then(Child::id).context("the node is not running")
    }

    fn pid(&self) -> Result<Pid> {
        Pid::from_raw(i32::try_from(self.process_id()?)?).context("no process id")
    }

    /// Returns whether the process is running.
    ///
    /// # Errors
    /// When the process status cannot be queried.
    pub fn is_running(&mut self) -> Result<bool> {
        Ok(match &mut self.child {
            Some(child) => child.try_wait()?.is_none(),
            None => false,
        })
    }

    /// Sends SIGKILL and waits for the process to exit.
    ///
    /// # Errors
    /// When the process is not running.
    pub async fn kill(&mut self) -> Result<()> {
        self.send_sigkill()?;
        self.wait_for_exit().await.map(drop)
    }

    /// Sends SIGKILL without waiting.
    ///
    /// # Errors
    /// When the process is not running.
    pub fn send_sigkill(&self) -> Result<()> {
        Ok(kill_process(self.pid()?, Signal::KILL)?)
    }

    /// Pauses the process with SIGSTOP, and blocks until all its threads have stopped. The signal goes to one thread,
    /// and the others keep responding to peers until that thread is scheduled.
    ///
    /// # Errors
    /// When the process is not running, or does not stop.
    pub fn pause(&self) -> Result<()> {
        kill_process(self.pid()?, Signal::STOP)?;
        let started = Instant::now();
        while !self.are_all_threads_stopped()? {
            ensure!(started.elapsed() < PAUSE_TIMEOUT, "the node did not stop within {PAUSE_TIMEOUT:?}");
            std::thread::sleep(Duration::from_millis(1));
        }
        Ok(())
    }

    fn are_all_threads_stopped(&self) -> Result<bool> {
        for thread in fs::read_dir(format!("/proc/{}/task", self.process_id()?))? {
            // A thread may have exited since it was listed.
            let Ok(status) = fs::read_to_string(thread?.path().join("status")) else { continue };
            if !status.lines().any(|line| line.starts_with("State:") && line.contains("stop")) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Resumes the process with SIGCONT.
    ///
    /// # Errors
    /// When the process is not running.
    pub fn resume(&self) -> Result<()> {
        Ok(kill_process(self.pid()?, Signal::CONT)?)
    }

    /// Sends SIGTERM, and returns the exit status and the time that the shutdown took.
    ///
    /// # Errors
    /// When the process is not running, or does not exit.
    pub async fn terminate(&mut self) -> Result<(ExitStatus, Duration)> {
        let start = Instant::now();
        kill_process(self.pid()?, Signal::TERM)?;
        Ok((self.wait_for_exit().await?, start.elapsed()))
    }

    /// Waits for the process to exit.
    ///
    /// # Errors
    /// When it does not exit in time.
    pub async fn wait_for_exit(&mut self) -> Result<ExitStatus> {
        let child = self.child.as_mut().context("the node is not running")?;
        let status = tokio::time::timeout(STOP_TIMEOUT, child.wait()).await.context("the process did not exit")??;
        self.child = None;
        Ok(status)
    }

    /// Waits until the node reports that it is ready, and returns the time that took.
    ///
    /// # Errors
    /// When the node is not ready within 30 s, or its process exits.
    pub async fn wait_until_ready(&mut self) -> Result<Duration> {
        let condition = format!("node {} is ready", self.index + 1);
        let start = Instant::now();
        loop {
            let probe = self.admin.get("/readyz").await;
            if probe.as_ref().is_ok_and(|response| response.status == 200) {
                return Ok(start.elapsed());
            }
            ensure!(self.is_running()?, "the process exited before {condition}");
            ensure!(start.elapsed() < START_TIMEOUT, "timed out after {START_TIMEOUT:?}: {condition}: {probe:?}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until the operations socket responds.
    ///
    /// # Errors
    /// When it does not respond within 30 s.
    pub async fn wait_until_listening(&self) -> Result<()> {
        let check = async || self.admin.get("/livez").await.ok().map(drop);
        eventually("the operations socket responds", START_TIMEOUT, check).await.map(drop)
    }

    /// Returns the cluster status as this node sees it.
    ///
    /// # Errors
    /// When the request fails.
    pub async fn status(&self) -> Result<Value> {
        self.admin.get_json("/v1/cluster").await
    }

    /// Returns a numeric field of [`Self::status`].
    ///
    /// # Errors
    /// When the request fails or the field is missing.
    pub async fn status_number(&self, name: &str) -> Result<u64> {
        self.status().await?.get(name).and_then(Value::as_u64).with_context(|| format!("no {name} in the status"))
    }
}
