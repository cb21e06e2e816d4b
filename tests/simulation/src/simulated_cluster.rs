//! The simulated cluster: starts and crashes its hosts, and advances the simulation tick by tick.

use std::cell::RefCell;
use std::net::Ipv4Addr;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use raft_store::CompactionPolicy;
use raft_store::env::SharedEnv;
use raft_store::simulation::{self, FakeDisk, SimulatedNodeParts};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use tokio::sync::mpsc;
use turmoil::net::TcpListener;
use turmoil::{Builder, Sim};

use crate::client::ClientPool;
use crate::connections::Connections;
use crate::faults::FaultInjector;
use crate::focus::FaultFocus;
use crate::host_env::{HostEnv, PORT, SimulatedDialer, SimulatedListener};
use crate::oracle::{Oracle, Violation};
use crate::raft_safety::RaftSafetyChecker;
use crate::report::{Coverage, Trace};
use crate::state::{CallGuard, FinalChecks, Host, HostJob, SharedState, SimulationState, StartMode, run_job};
use crate::sync::SyncCell;

/// The number of hosts, including those that join later.
pub(crate) const HOSTS: usize = 7;
/// If the cluster is not up after this many ticks, the run fails.
const MAX_BOOT_TICKS: u64 = 15_000;
/// If the cluster has not healed this many ticks after the last fault, the run fails.
const MAX_HEAL_TICKS: u64 = 40_000;
/// The number of ticks between two digest comparisons.
const DIGEST_INTERVAL_TICKS: u64 = 50;
/// The range of flush durations on a healthy disk, in µs.
pub(crate) const FLUSH_US: (u64, u64) = (100, 3_000);

/// The cluster of one simulation run.
pub(crate) struct SimulatedCluster {
    pub(crate) sim: Sim<'static>,
    pub(crate) shared: SharedState,
    pub(crate) rng: SmallRng,
    pub(crate) safety_checker: RaftSafetyChecker,
    /// The number of members that the cluster starts with.
    pub(crate) initial_members: usize,
    pub(crate) focus: FaultFocus,
    pub(crate) connections: Connections,
    /// Whether each host is registered with turmoil.
    registered: [bool; HOSTS],
}

fn new_host(index: usize, seed: u64) -> Host {
    Host {
        name: format!("n{}", index + 1),
        id: index as u64 + 1,
        start_mode: if index == 0 { StartMode::Init } else { StartMode::Join },
        disk: FakeDisk::default(),
        env: HostEnv::new(seed ^ (index as u64 + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15)),
        flush_us: Arc::new(SyncCell::new(FLUSH_US)),
        dir: tempfile::tempdir().unwrap(),
        is_up: false,
        node: None,
        jobs: None,
        has_member_id: false,
        is_removed: false,
        is_leaving: false,
    }
}

/// Runs a host's node from startup until the next crash.
async fn run_host(
    shared: SharedState,
    connections: Connections,
    index: usize,
    initial_members: usize,
) -> turmoil::Result {
    let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?;
    let (parts, start_mode) = {
        let state = shared.borrow();
        let host = &state.hosts[index];
        let machine = Arc::clone(&host.env);
        let flush_us = Arc::clone(&host.flush_us);
        let parts = SimulatedNodeParts {
            node: host.id,
            address: format!("{}:{PORT}", host.name),
            data_dir: host.dir.path().to_owned(),
            disk: host.disk.clone(),
            sync_latency: Box::new(move || {
                let (from, to) = flush_us.get();
                let mut random = [0; 8];
                raft_store::env::Env::fill_random(&*machine, &mut random);
                Duration::from_micros(from + u64::from_le_bytes(random) % (to - from))
            }),
            env: SharedEnv(Arc::clone(&host.env) as _),
            dialer: Arc::new(SimulatedDialer { node: host.id, host: index, connections: connections.clone() }),
            acceptor: Box::new(SimulatedListener { listener, host: index, connections }),
            compaction: CompactionPolicy {
                snapshot_bytes: 24 * 1024,
                snapshot_interval: Duration::from_secs(2),
                retention_bytes: 12 * 1024,
                retention_period: Duration::from_millis(800),
            },
            tables: crate::tables::tables(),
        };
        (parts, host.start_mode.clone())
    };
    let members: Vec<(u64, String)> = (1..=initial_members).map(|id| (id as u64, format!("n{id}:{PORT}"))).collect();
    let node = match start_mode {
        StartMode::Init => simulation::init(parts, &members).await?,
        StartMode::Join => simulation::join(parts).await?,
        StartMode::Restart => simulation::start(parts).await?,
    };
    let node = Arc::new(node);
    let (jobs, mut job_queue) = mpsc::unbounded_channel();
    {
        let mut state = shared.borrow_mut();
        state.trace_line(&format!("n{} is open", index + 1));
        let host = &mut state.hosts[index];
        host.start_mode = StartMode::Restart;
        host.node = Some(Arc::clone(&node));
        host.jobs = Some(jobs);
    }
    while let Some(job) = job_queue.recv().await {
        tokio::task::spawn_local(run_job(Rc::clone(&shared), Arc::clone(&node), index, job));
    }
    Ok(())
}

impl SimulatedCluster {
    pub(crate) fn new(seed: u64, print: bool) -> Self {
        let mut rng = SmallRng::seed_from_u64(seed);
        simulation::seed(rng.random());
        let focus = FaultFocus::from_seed(seed);
        let is_stranded_focus = focus == FaultFocus::Stranded;
        let initial_members = if rng.random_bool(0.6) && !is_stranded_focus { 3 } else { 5 };
        let latency = Duration::from_millis(rng.random_range(3..25));
        let think_time = rng.random_range(3..40);
        let sim = Builder::new()
            .rng_seed(rng.random())
            .enable_random_order()
            .tick_duration(Duration::from_millis(1))
            .simulation_duration(Duration::from_secs(100_000))
            .min_message_latency(Duration::from_micros(500))
            .max_message_latency(latency)
            .tcp_capacity(100_000)
            .build();
        let state = SimulationState {
            hosts: (0..HOSTS).map(|index| new_host(index, seed)).collect(),
            clients: ClientPool::new(think_time, is_stranded_focus),
            oracle: Oracle::default(),
            coverage: Coverage::default(),
            trace: Trace::new(print),
            tick: 0,
            violation: None,
            final_checks: FinalChecks::default(),
            is_changing_membership: false,
            admitted_hosts: Vec::new(),
        };
        let shared = Rc::new(RefCell::new(state));
        let mut cluster = Self {
            sim,
            shared,
            rng,
            safety_checker: RaftSafetyChecker::default(),
            initial_members,
            focus,
            connections: Connections::default(),
            registered: [false; HOSTS],
        };
        for index in 0..initial_members {
            cluster.shared.borrow_mut().hosts[index].has_member_id = true;
            cluster.start_host(index);
        }
        cluster
    }

    /// Starts or restarts a host.
    pub(crate) fn start_host(&mut self, index: usize) {
        let name = self.shared.borrow().hosts[index].name.clone();
        let is_registered = std::mem::replace(&mut self.registered[index], true);
        self.shared.borrow_mut().hosts[index].is_up = true;
        let shared = Rc::clone(&self.shared);
        let connections = self.connections.clone();
        let initial_members = self.initial_members;
        if is_registered {
            self.sim.bounce(name.as_str());
        } else {
            self.sim
                .host(name.as_str(), move || run_host(Rc::clone(&shared), connections.clone(), index, initial_members));
        }
    }

    /// Crashes a host. `surviving_batches` gets the number of batches that its disk has not synced, and returns how
    /// many of them survive.
    pub(crate) fn crash_host(&mut self, index: usize, surviving_batches: impl FnOnce(usize) -> usize) {
        let (name, node, jobs, disk) = {
            let mut state = self.shared.borrow_mut();
            let host = &mut state.hosts[index];
            host.is_up = false;
            (host.name.clone(), host.node.take(), host.jobs.take(), host.disk.clone())
        };
        drop((node, jobs));
        self.sim.crash(name.as_str());
        let lost = disk.crash(surviving_batches);
        self.safety_checker.record_crash(index as u64);
        self.shared.borrow_mut().coverage.add("batches-lost", lost as u64);
    }

    /// Simulates one tick, then checks Raft's safety properties and, periodically, the replicas' digests.
    pub(crate) fn step(&mut self) -> Result<(), Violation> {
        self.shared.borrow_mut().tick += 1;
        self.sim.step().map_err(|error| format!("a host exited: {error}"))?;
        let tick = self.shared.borrow().tick;
        for index in 0..HOSTS {
            let node = self.shared.borrow().hosts[index].node.clone();
            let Some(node) = node else { continue };
            if let Some(status) = self.safety_checker.check(index as u64, &node)? {
                self.shared.borrow_mut().trace_line(&format!("n{} {status:?}", index + 1));
            }
            if tick.is_multiple_of(DIGEST_INTERVAL_TICKS) {
                self.safety_checker.check_digest(index as u64, &node)?;
            }
        }
        let violation = self.shared.borrow_mut().violation.take();
        violation.map_or(Ok(()), Err)
    }

    /// Returns the indices of the hosts whose node is running and has not been removed from the cluster.
    pub(crate) fn open_hosts(&self) -> Vec<usize> {
        let state = self.shared.borrow();
        (0..HOSTS).filter(|index| state.hosts[*index].jobs.is_some() && !state.hosts[*index].is_removed).collect()
    }

    pub(crate) fn send_job(&self, index: usize, job: HostJob) -> bool {
        let jobs = self.shared.borrow().hosts[index].jobs.clone();
        jobs.is_some_and(|jobs| jobs.send(job).is_ok())
    }

    /// Starts the calls that clients make in this tick.
    pub(crate) fn start_client_calls(&mut self) {
        let open: Vec<u64> = self.open_hosts().into_iter().map(|index| index as u64 + 1).collect();
        let calls = {
            let mut state = self.shared.borrow_mut();
            let tick = state.tick;
            state.clients.start_calls(tick, &open, &mut self.rng)
        };
        for call in calls {
            let ticket = CallGuard::new(&self.shared, call);
            self.send_job(usize::try_from(call.node).unwrap() - 1, HostJob::Call(ticket));
        }
    }

    /// Runs until every initial member is running and one of them is the leader.
    fn boot(&mut self) -> Result<(), Violation> {
        for _ in 0..MAX_BOOT_TICKS {
            self.step()?;
            let open = self.open_hosts();
            if open.len() == self.initial_members && open.iter().any(|index| self.is_leader(*index)) {
                return Ok(());
            }
        }
        Err("the cluster did not come up".to_owned())
    }

    pub(crate) fn is_leader(&self, index: usize) -> bool {
        self.shared.borrow().hosts[index].node.as_ref().is_some_and(|node| node.raft_status().is_leader)
    }

    /// Runs the whole simulation: boots the cluster, runs clients and injects faults for `ticks` ticks, then waits for
    /// the cluster to heal.
    pub(crate) fn run(&mut self, ticks: u64) -> Result<(), Violation> {
        self.boot()?;
        let mut faults = FaultInjector::default();
        for _ in 0..ticks {
            self.start_client_calls();
            faults.step(self);
            self.step()?;
        }
        faults.end_all(self);
        self.heal()
    }

    /// Runs without faults until the cluster has healed: there is a leader, every member has completed a new write and
    /// a new read, and all replicas have the same state.
    fn heal(&mut self) -> Result<(), Violation> {
        let start_tick = self.shared.borrow().tick;
        self.shared.borrow_mut().trace_line(&"healing");
        loop {
            self.step()?;
            let tick = self.shared.borrow().tick;
            if tick - start_tick > MAX_HEAL_TICKS {
                return Err(format!("liveness: {}", self.describe_hosts()));
            }
            if !tick.is_multiple_of(50) || !self.shared.borrow().clients.is_idle() {
                continue;
            }
            for index in self.open_hosts() {
                if self.shared.borrow().final_checks.is_live.get(&index) != Some(&true) {
                    let requested = self.shared.borrow().final_checks.is_live.contains_key(&index);
                    if !requested || tick.is_multiple_of(3_500) {
                        self.send_job(index, HostJob::CheckLiveness);
                    }
                }
            }
            self.retire_removed_hosts();
            if !self.has_healed()? {
                continue;
            }
            let receipts = self.shared.borrow_mut().final_checks.receipts.take();
            match receipts {
                Some(receipts) => {
                    self.shared.borrow_mut().coverage.add("ticks-to-heal", tick - start_tick);
                    let node =
                        self.open_hosts().first().and_then(|index| self.shared.borrow().hosts[*index].node.clone());
                    let stamps = node
                        .map(|node| node.outcome_timestamps())
                        .transpose()
                        .map_err(|error| format!("cannot read the transaction outcomes: {error}"))?;
                    return self.shared.borrow_mut().oracle.check_final_state(&receipts, &stamps.unwrap_or_default());
                }
                None if tick.is_multiple_of(500) => {
                    let open = self.open_hosts();
                    let requested = open[self.rng.random_range(0..open.len())];
                    self.send_job(requested, HostJob::ReadReceipts);
                }
                None => {}
            }
        }
    }

    /// Marks hosts as retired that were removed although the requester never received the response. The newest leader's
    /// membership decides, because a leader that was removed while it was partitioned may believe forever that it is
    /// still the leader.
    fn retire_removed_hosts(&self) {
        let leading = self.open_hosts().into_iter().filter(|index| self.is_leader(*index));
        let statuses =
            leading.filter_map(|index| self.shared.borrow().hosts[index].node.clone()).map(|node| node.raft_status());
        let Some(members) = statuses.max_by_key(|status| status.vote).map(|status| status.members) else { return };
        for host in &mut self.shared.borrow_mut().hosts {
            host.is_removed |= host.is_leaving && !members.contains(&host.id);
        }
    }

    fn has_healed(&mut self) -> Result<bool, Violation> {
        let open = self.open_hosts();
        let running_hosts = (0..HOSTS).filter(|index| {
            let state = self.shared.borrow();
            state.hosts[*index].is_up && !state.hosts[*index].is_removed
        });
        if running_hosts.count() != open.len() || open.is_empty() {
            return Ok(false);
        }
        if !open.iter().all(|index| self.shared.borrow().final_checks.is_live.get(index) == Some(&true)) {
            return Ok(false);
        }
        let mut digests = Vec::new();
        for index in open {
            let node = self.shared.borrow().hosts[index].node.clone();
            let Some(node) = node else { return Ok(false) };
            let status = node.raft_status();
            if status.is_changing_membership || !status.voters.contains(&self.shared.borrow().hosts[index].id) {
                return Ok(false);
            }
            digests.push(self.safety_checker.check_digest(index as u64, &node)?);
        }
        Ok(digests.windows(2).all(|pair| pair[0] == pair[1]))
    }

    /// Describes the state of every running host, to explain why the cluster has not healed.
    fn describe_hosts(&self) -> String {
        let state = self.shared.borrow();
        let hosts = state.hosts.iter().enumerate().filter(|(_, host)| host.is_up).map(|(index, host)| {
            let status = host.node.as_ref().map(|node| node.raft_status());
            format!(
                "\n  {} retired {} proven {:?}: {status:?}",
                host.name,
                host.is_removed,
                state.final_checks.is_live.get(&index)
            )
        });
        format!(
            "after {MAX_HEAL_TICKS} ticks without faults, clients idle {}:{}",
            state.clients.is_idle(),
            hosts.collect::<String>()
        )
    }

    /// Adds this run's counters to the coverage report.
    pub(crate) fn record_coverage(&self) {
        let mut state = self.shared.borrow_mut();
        let counts = state.oracle.counts;
        let elections = self.safety_checker.elections;
        let compared = self.safety_checker.digests_compared;
        let [mut built, mut installed, mut conflicts, mut duplicates] = [0; 4];
        for (node_built, node_installed, node_conflicts, node_duplicates) in self.safety_checker.totals() {
            built += node_built;
            installed += node_installed;
            conflicts += node_conflicts;
            duplicates += node_duplicates;
        }
        let ticks = state.tick;
        for (name, count) in [
            ("committed", counts.committed),
            ("answered", counts.read_only),
            ("not-done", counts.not_applied),
            ("unknown", counts.unknown),
            ("in-grace", counts.in_grace),
            ("elections", elections),
            ("digests-compared", compared),
            ("snapshots-built", built),
            ("snapshots-installed", installed),
            ("conflicts", conflicts),
            ("duplicates", duplicates),
            ("damage", simulation::corrupted_run_count()),
            ("ticks", ticks),
        ] {
            state.coverage.add(name, count);
        }
    }
}
