//! The demo's cluster: its directory, nodes and processes.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::Value;
use tempfile::TempDir;
use tokio::time::sleep;
use uuid::Uuid;
use woad_admin_api::cluster::STATUS;

use super::DemoArgs;
use super::certificates::{CA_FILE, DemoCa};
use super::cpu_usage::{CpuSnapshot, CpuUsage};
use super::env_file;
use super::error::DemoError;
use super::grid::GridFiles;
use super::mail_server::MailServer;
use super::node::{DemoNode, NODE_ADDRESSES, OPERATOR_TOKEN_FILE};
use super::ports::{NodePorts, PortReservation};
use super::processes::{NodeProcesses, read_log_tail};
use super::reporter::Reporter;
use crate::admin::ApiCall;
use crate::private_file;

/// How often [`DemoCluster::wait_until`] checks whether its condition holds.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// On a busy machine, the demo waits this many times longer than the normal limit.
const BUSY_TIMEOUT_FACTOR: u32 = 10;

/// The state of a demo run.
pub(super) struct DemoCluster {
    /// The demo's directory, mode 0700. It is removed on drop, except with `--keep`.
    pub(super) dir: TempDir,
    /// The three nodes, ordered by number.
    pub(super) nodes: Vec<Arc<DemoNode>>,
    pub(super) processes: NodeProcesses,
    /// The operator token for the operations listeners.
    pub(super) operator_token: String,
    /// The path of the environment file for the user's shell.
    pub(super) env_file: PathBuf,
    /// The CA that signs the demo's certificates.
    pub(super) ca: DemoCa,
    pub(super) grid: GridFiles,
    pub(super) mail_server: MailServer,
    reporter: Reporter,
    /// Whether the directory is kept after the demo exits.
    pub(super) keep_dir: bool,
    /// The processes' CPU usage at the start of the current step.
    step_start_cpu: CpuSnapshot,
    _reservation: PortReservation,
}

/// The leader and the two followers.
#[derive(Clone)]
pub(super) struct NodeRoles {
    pub(super) leader: Arc<DemoNode>,
    pub(super) first_follower: Arc<DemoNode>,
    pub(super) second_follower: Arc<DemoNode>,
}

fn resolve_node_binary(args: &DemoArgs) -> Result<PathBuf, DemoError> {
    match &args.node_binary {
        // A bare file name would be looked up in `PATH`.
        Some(path) => Ok(std::path::absolute(path)?),
        None => Ok(std::env::current_exe()?.with_file_name("woad")),
    }
}

impl DemoCluster {
    /// Creates all files and reserves the ports, but starts no node.
    pub(super) fn new(args: &DemoArgs, reporter: &Reporter) -> Result<Self, DemoError> {
        let private = Permissions::from_mode(0o700);
        let mut dir = tempfile::Builder::new().prefix("woad-demo-").permissions(private).tempdir()?;
        dir.disable_cleanup(args.keep);
        let env_file = env_file::resolve_path(args.env_file.as_deref(), dir.path())?;
        env_file::remove_stale(&env_file)?;
        let mut processes = NodeProcesses::new(resolve_node_binary(args)?, dir.path(), args.keep)?;
        processes.register_env_file(&env_file);
        let write = |name: &str, text: &str| {
            let path = dir.path().join(name);
            private_file::write(&path, text).map_err(|source| DemoError::File { path: path.clone(), source })?;
            Ok::<_, DemoError>(path)
        };
        let ca = DemoCa::new()?;
        write(CA_FILE, &ca.pem)?;
        let operator_token = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
        write(OPERATOR_TOKEN_FILE, &operator_token)?;
        let (ports, reservation) = NodePorts::reserve()?;
        let grid = GridFiles::prepare(dir.path(), ports.voms, &ca)?;
        let mail_server = MailServer::start(dir.path().join("emails"))?;
        let mut nodes = Vec::new();
        for (number, address) in (1..).zip(NODE_ADDRESSES) {
            let node = DemoNode::prepare(number, address, dir.path(), ports, &ca, &grid, mail_server.address)?;
            nodes.push(Arc::new(node));
        }
        let reporter = reporter.clone();
        let keep = args.keep;
        Ok(Self {
            dir,
            nodes,
            processes,
            operator_token,
            env_file,
            ca,
            grid,
            mail_server,
            reporter,
            keep_dir: keep,
            step_start_cpu: CpuSnapshot::default(),
            _reservation: reservation,
        })
    }

    /// Returns the path of the CA certificate.
    pub(super) fn ca_path(&self) -> PathBuf {
        self.dir.path().join(CA_FILE)
    }

    /// Returns the path of the cluster's recovery bundle.
    pub(super) fn bundle_path(&self) -> PathBuf {
        self.dir.path().join("recovery-bundle.json")
    }

    /// Saves the recovery bundle, which a node returns only once.
    pub(super) fn save_bundle(&self, bundle: &Value) -> Result<(), DemoError> {
        let path = self.bundle_path();
        private_file::write(&path, &format!("{bundle:#}\n")).map_err(|source| DemoError::File { path, source })
    }

    /// Returns the demo's directory.
    pub(super) fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Queries all nodes for their role. Fails unless exactly one reports that it is the leader.
    pub(super) async fn fetch_roles(&self) -> Result<NodeRoles, DemoError> {
        let mut leaders = Vec::new();
        let mut others = Vec::new();
        for node in &self.nodes {
            let status = node.call_admin(ApiCall::new(&STATUS, &[])).await?;
            let is_leader = status.get("state").and_then(Value::as_str) == Some("leader");
            (if is_leader { &mut leaders } else { &mut others }).push(Arc::clone(node));
        }
        match (leaders.as_slice(), others.as_slice()) {
            ([leader], [first, second]) => {
                let leader = Arc::clone(leader);
                let first = Arc::clone(first);
                let second = Arc::clone(second);
                Ok(NodeRoles { leader, first_follower: first, second_follower: second })
            }
            _ => {
                Err(DemoError::CheckFailed(format!("{} of three nodes report that they are the leader", leaders.len())))
            }
        }
    }

    /// Calls `probe` every 50 ms until it succeeds. Fails if a node exits in the meantime. With `--check`, also fails
    /// after `limit`; otherwise warns the user at that point, and fails after [`BUSY_TIMEOUT_FACTOR`] times as long.
    pub(super) async fn wait_until<T>(
        &mut self,
        condition: &str,
        limit: Duration,
        probe: impl AsyncFn() -> Result<T, String>,
    ) -> Result<T, DemoError> {
        let started = Instant::now();
        let factor = if self.reporter.is_strict() { 1 } else { BUSY_TIMEOUT_FACTOR };
        let mut warned = self.reporter.is_strict();
        loop {
            let last_state = match probe().await {
                Ok(value) => return Ok(value),
                Err(last_state) => last_state,
            };
            self.processes.check_running()?;
            if started.elapsed() > limit && !warned {
                warned = true;
                self.reporter.warn_slow(&format!("Waited more than {} s for: {condition}", limit.as_secs()));
            }
            if started.elapsed() > limit * factor {
                let seconds = started.elapsed().as_secs();
                return Err(DemoError::Timeout { condition: condition.to_owned(), seconds, last_state });
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until a node's operations socket responds.
    pub(super) async fn wait_for_socket(&mut self, node: &DemoNode, limit: Duration) -> Result<(), DemoError> {
        let condition = format!("a response on node {}'s operations socket", node.number);
        let probe =
            async || node.try_call_admin(ApiCall::get("/livez")).await.map(drop).map_err(|failure| failure.to_string());
        self.wait_until(&condition, limit, probe).await
    }

    /// Waits until a node reports over HTTPS that it is ready for requests.
    pub(super) async fn wait_until_ready(&mut self, node: &DemoNode, limit: Duration) -> Result<(), DemoError> {
        let url = format!("{}/readyz", node.url);
        let probe = async || match node.client.get(&url).send().await {
            Ok(response) if response.status().is_success() => Ok(()),
            Ok(response) => Err(response.status().to_string()),
            Err(_) => Err("no response".to_owned()),
        };
        self.wait_until(&format!("readiness of node {}", node.number), limit, probe).await
    }

    /// Starts the nodes that are not running, and returns the node ID and the process ID of each.
    pub(super) fn start_stopped_nodes(&mut self) -> Result<Vec<(u64, u32)>, DemoError> {
        let mut started = Vec::new();
        for node in &self.nodes {
            if self.processes.pid(node.number).is_none() {
                started.push((node.id(), self.processes.start(node)?));
            }
        }
        Ok(started)
    }

    /// Records the CPU usage at the start of a step.
    pub(super) fn begin_step(&mut self) {
        self.step_start_cpu = self.capture_cpu();
    }

    fn capture_cpu(&self) -> CpuSnapshot {
        CpuSnapshot::capture(self.nodes.iter().filter_map(|node| self.processes.pid(node.number)))
    }

    /// Returns the CPU usage since the step began.
    pub(super) fn step_cpu_usage(&self) -> CpuUsage {
        self.capture_cpu().since(&self.step_start_cpu)
    }

    /// Returns the root cause of an error in the current step: a node that has exited, or else an overloaded machine,
    /// or else the error itself.
    pub(super) fn find_root_cause(&mut self, error: DemoError) -> DemoError {
        let cpu_usage = self.step_cpu_usage();
        self.processes.check_running().err().unwrap_or_else(|| error.with_cpu_usage(cpu_usage))
    }

    /// Refreshes the nodes' IDs in the cluster.
    pub(super) async fn refresh_node_ids(&self) {
        for node in &self.nodes {
            node.refresh_id().await;
        }
    }

    /// Prints the last log lines of the nodes that exited unexpectedly, or of all nodes if none did.
    pub(super) fn print_log_tails(&mut self, reporter: &Reporter) {
        let exited: Vec<u8> =
            self.nodes.iter().map(|node| node.number).filter(|number| self.processes.pid(*number).is_none()).collect();
        for node in self.nodes.iter().filter(|node| exited.is_empty() || exited.contains(&node.number)) {
            let lines = read_log_tail(node);
            if lines.is_empty() {
                continue;
            }
            reporter.print_line(&format!("\nLast lines of node {}'s log:", node.number));
            for line in lines {
                reporter.print_line(&format!("  {line}"));
            }
        }
    }

    /// Stops all nodes. The directory is removed later, on drop.
    pub(super) async fn stop(&mut self, reporter: &Reporter) {
        for (number, status) in self.processes.stop().await {
            reporter.print_line(&format!("node {number} did not stop cleanly: {status}"));
        }
        if self.keep_dir {
            reporter.print_line(&format!("The demo's files are kept in {}", self.path().display()));
        }
    }
}
