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
use super::certificates::Authority;
use super::env_file;
use super::fault::Fault;
use super::grid::Grid;
use super::ports::{PortReservation, Ports};
use super::processes::{Processes, last_lines};
use super::processor::{Share, Shares};
use super::report::Report;
use super::site::{ADDRESSES, Site};
use crate::admin::Call;
use crate::private_file;

/// How often [`World::until`] checks whether its condition holds.
const LOOK: Duration = Duration::from_millis(50);
/// On a busy machine, the demo waits this many times longer than the normal limit.
const PATIENCE: u32 = 10;

/// The state of a demo run.
pub(super) struct World {
    /// The demo's directory, mode 0700. It is removed on drop, except with `--keep`.
    pub(super) folder: TempDir,
    /// The three nodes, ordered by number.
    pub(super) sites: Vec<Arc<Site>>,
    pub(super) processes: Processes,
    /// The operator token for the operations listeners.
    pub(super) operator_token: String,
    /// The path of the environment file for the user's shell.
    pub(super) env_file: PathBuf,
    /// The CA that signs the demo's certificates.
    pub(super) authority: Authority,
    pub(super) grid: Grid,
    report: Report,
    keep: bool,
    /// The processes' CPU usage at the start of the current step.
    shares: Shares,
    _reservation: PortReservation,
}

/// The leader and the two followers.
#[derive(Clone)]
pub(super) struct Roles {
    pub(super) leader: Arc<Site>,
    pub(super) first: Arc<Site>,
    pub(super) second: Arc<Site>,
}

fn binary(args: &DemoArgs) -> Result<PathBuf, Fault> {
    match &args.node_binary {
        // A bare file name would be looked up in `PATH`.
        Some(path) => Ok(std::path::absolute(path)?),
        None => Ok(std::env::current_exe()?.with_file_name("woad")),
    }
}

impl World {
    /// Creates all files and reserves the ports, but starts no node.
    pub(super) fn new(args: &DemoArgs, report: &Report) -> Result<Self, Fault> {
        let private = Permissions::from_mode(0o700);
        let mut folder = tempfile::Builder::new().prefix("woad-demo-").permissions(private).tempdir()?;
        folder.disable_cleanup(args.keep);
        let env_file = env_file::place(args.env_file.as_deref(), folder.path())?;
        env_file::clear(&env_file)?;
        let mut processes = Processes::new(binary(args)?, folder.path(), args.keep)?;
        processes.guard(&env_file);
        let write = |name: &str, text: &str| {
            let path = folder.path().join(name);
            private_file::write(&path, text).map_err(|source| Fault::File { path: path.clone(), source })?;
            Ok::<_, Fault>(path)
        };
        let authority = Authority::new()?;
        write("ca.pem", &authority.pem)?;
        let operator_token = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
        let token_file = write("operator-token", &operator_token)?;
        let (ports, reservation) = Ports::reserve()?;
        let grid = Grid::prepare(folder.path(), ports.voms, &authority)?;
        let mut sites = Vec::new();
        for (number, address) in (1..).zip(ADDRESSES) {
            let site = Site::prepare(number, address, folder.path(), ports, &authority, &grid, &token_file)?;
            sites.push(Arc::new(site));
        }
        let (report, keep) = (report.clone(), args.keep);
        Ok(Self {
            folder,
            sites,
            processes,
            operator_token,
            env_file,
            authority,
            grid,
            report,
            keep,
            shares: Shares::default(),
            _reservation: reservation,
        })
    }

    /// Returns the path of the CA certificate.
    pub(super) fn ca(&self) -> PathBuf {
        self.folder.path().join("ca.pem")
    }

    /// Returns the path of the cluster's recovery bundle.
    pub(super) fn bundle(&self) -> PathBuf {
        self.folder.path().join("recovery-bundle.json")
    }

    /// Saves the recovery bundle, which a node returns only once.
    pub(super) fn keep_bundle(&self, bundle: &Value) -> Result<(), Fault> {
        let path = self.bundle();
        private_file::write(&path, &format!("{bundle:#}\n")).map_err(|source| Fault::File { path, source })
    }

    /// Returns the demo's directory.
    pub(super) fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Queries all nodes for their role. Fails unless exactly one reports that it is the leader.
    pub(super) async fn roles(&self) -> Result<Roles, Fault> {
        let (mut leaders, mut others) = (Vec::new(), Vec::new());
        for site in &self.sites {
            let status = site.admin(Call::ask(&STATUS, &[])).await?;
            let leads = status.get("state").and_then(Value::as_str) == Some("leader");
            (if leads { &mut leaders } else { &mut others }).push(Arc::clone(site));
        }
        match (leaders.as_slice(), others.as_slice()) {
            ([leader], [first, second]) => {
                let (leader, first, second) = (Arc::clone(leader), Arc::clone(first), Arc::clone(second));
                Ok(Roles { leader, first, second })
            }
            _ => Err(Fault::NotHeld(format!("{} of three nodes report that they are the leader", leaders.len()))),
        }
    }

    /// Calls `look` every 50 ms until it succeeds. Fails if a node exits in the meantime. With `--check`, also fails
    /// after `limit`; otherwise warns the user at that point, and fails after [`PATIENCE`] times as long.
    pub(super) async fn until<T>(
        &mut self,
        what: &str,
        limit: Duration,
        look: impl AsyncFn() -> Result<T, String>,
    ) -> Result<T, Fault> {
        let started = Instant::now();
        let patience = if self.report.is_strict() { 1 } else { PATIENCE };
        let mut told = self.report.is_strict();
        loop {
            let seen = match look().await {
                Ok(come) => return Ok(come),
                Err(seen) => seen,
            };
            self.processes.check()?;
            if started.elapsed() > limit && !told {
                told = true;
                self.report.slow(&format!("Waited more than {} s for: {what}", limit.as_secs()));
            }
            if started.elapsed() > limit * patience {
                let seconds = started.elapsed().as_secs();
                return Err(Fault::Late { what: what.to_owned(), seconds, seen });
            }
            sleep(LOOK).await;
        }
    }

    /// Waits until a node's operations socket responds.
    pub(super) async fn answers(&mut self, site: &Site, limit: Duration) -> Result<(), Fault> {
        let what = format!("a response on node {}'s operations socket", site.number);
        let look = async || site.try_admin(Call::get("/livez")).await.map(drop).map_err(|failure| failure.to_string());
        self.until(&what, limit, look).await
    }

    /// Waits until a node reports over HTTPS that it is ready for requests.
    pub(super) async fn ready(&mut self, site: &Site, limit: Duration) -> Result<(), Fault> {
        let url = format!("{}/readyz", site.url);
        let look = async || match site.client.get(&url).send().await {
            Ok(answer) if answer.status().is_success() => Ok(()),
            Ok(answer) => Err(answer.status().to_string()),
            Err(_) => Err("no response".to_owned()),
        };
        self.until(&format!("readiness of node {}", site.number), limit, look).await
    }

    /// Starts the nodes that are not running, and returns their IDs in the cluster.
    pub(super) fn start_missing(&mut self) -> Result<Vec<u64>, Fault> {
        let mut started = Vec::new();
        for site in &self.sites {
            if self.processes.pid(site.number).is_none() {
                self.processes.start(site)?;
                started.push(site.id());
            }
        }
        Ok(started)
    }

    /// Records the CPU usage at the start of a step.
    pub(super) fn begin(&mut self) {
        self.shares = self.shares_now();
    }

    fn shares_now(&self) -> Shares {
        Shares::now(self.sites.iter().filter_map(|site| self.processes.pid(site.number)))
    }

    /// Returns the CPU usage since the step began.
    pub(super) fn share(&self) -> Share {
        self.shares_now().since(&self.shares)
    }

    /// Returns the root cause of an error in the current step: a node that has exited, or else an overloaded machine,
    /// or else the error itself.
    pub(super) fn explain(&mut self, why: Fault) -> Fault {
        let share = self.share();
        self.processes.check().err().unwrap_or_else(|| why.with(share))
    }

    /// Refreshes the nodes' IDs in the cluster.
    pub(super) async fn learn_numbers(&self) {
        for site in &self.sites {
            site.learn_id().await;
        }
    }

    /// Prints the last log lines of the nodes that exited unexpectedly, or of all nodes if none did.
    pub(super) fn last_words(&mut self, report: &Report) {
        let ended: Vec<u8> =
            self.sites.iter().map(|site| site.number).filter(|number| self.processes.pid(*number).is_none()).collect();
        for site in self.sites.iter().filter(|site| ended.is_empty() || ended.contains(&site.number)) {
            let lines = last_lines(site);
            if lines.is_empty() {
                continue;
            }
            report.say(&format!("\nLast lines of node {}'s log:", site.number));
            for line in lines {
                report.say(&format!("  {line}"));
            }
        }
    }

    /// Stops all nodes. The directory is removed later, on drop.
    pub(super) async fn stop(&mut self, report: &Report) {
        for (number, how) in self.processes.stop().await {
            report.say(&format!("node {number} did not stop cleanly: {how}"));
        }
        if self.keep {
            report.say(&format!("The demo's files are kept in {}", self.path().display()));
        }
    }
}
