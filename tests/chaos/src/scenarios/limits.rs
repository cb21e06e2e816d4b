//! Resource limits, and floods of connections and sign-ins.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::tools::run_line;

const FAULT_DURATION: Duration = Duration::from_secs(5);
const MIB: u64 = 1024 * 1024;
/// The number of idle connections to each listener.
const IDLE_CONNECTIONS: usize = 5_000;
const CONCURRENT_LOGINS: usize = 200;

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F49"],
        name: "the leader is limited to 256 MiB, then to almost no memory",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(limit_memory(ctx))),
    },
    Scenario {
        fault_ids: &["F50"],
        name: "the leader is limited to a fifth of a CPU",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(limit_cpu(ctx))),
    },
    Scenario {
        fault_ids: &["F51"],
        name: "5000 idle connections each to the HTTPS port and the peer port",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(connection_flood(ctx))),
    },
    Scenario {
        fault_ids: &["F54"],
        name: "the leader has few file descriptors left and is flooded with connections",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(exhaust_file_descriptors(ctx))),
    },
    Scenario {
        fault_ids: &["F55"],
        name: "200 concurrent password sign-ins",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(login_flood(ctx))),
    },
];

/// A control group created by the chaos tests, which is removed when dropped.
struct Cgroup(PathBuf);

impl Cgroup {
    fn create(controller: &str, index: usize) -> Result<Self> {
        let name = std::env::var("WOAD_CHAOS_FOLDER").unwrap_or_default();
        let name = name.rsplit('/').next().unwrap_or_default().to_owned();
        let path = PathBuf::from(format!("/sys/fs/cgroup/{controller}/{name}-{index}"));
        std::fs::create_dir(&path).with_context(|| {
            format!("cannot create the control group {}; is its controller mounted?", path.display())
        })?;
        Ok(Self(path))
    }

    #[expect(clippy::needless_pass_by_value, reason = "numbers")]
    fn set(&self, file: &str, value: impl ToString) -> Result<()> {
        std::fs::write(self.0.join(file), value.to_string()).with_context(|| file.to_owned())
    }
}

impl Drop for Cgroup {
    fn drop(&mut self) {
        let parent = self.0.parent().map_or_default(PathBuf::from);
        for pid in std::fs::read_to_string(self.0.join("cgroup.procs")).unwrap_or_default().lines() {
            let _ = std::fs::write(parent.join("cgroup.procs"), pid);
        }
        let _ = std::fs::remove_dir(&self.0);
    }
}

async fn limit_memory(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let cgroup = Cgroup::create("memory", leader)?;
    cgroup.set("memory.limit_in_bytes", 256 * MIB)?;
    cgroup.set("cgroup.procs", ctx.node(leader)?.process_id()?)?;
    ctx.run_for(FAULT_DURATION).await;
    if !ctx.node_mut(leader)?.is_running()? {
        ctx.violations
            .push(Violation::new(invariant::NODE_WITHIN_LIMITS, "a node died under a memory limit of 256 MiB"));
    }
    ctx.record_activations(1);
    // Now lower the limit until the kernel kills the node.
    let mut limit = 200 * MIB;
    while ctx.node_mut(leader)?.is_running()? && limit > 8 * MIB {
        limit -= 8 * MIB;
        // This fails while more memory is in use and cannot be reclaimed.
        let _ = cgroup.set("memory.limit_in_bytes", limit);
        ctx.run_for(Duration::from_millis(100)).await;
    }
    let killed = !ctx.node_mut(leader)?.is_running()?;
    ctx.add_note(format!("killed by the kernel: {killed}, at {} MiB", limit / MIB));
    if killed {
        ctx.record_activations(1);
        ctx.node_mut(leader)?.wait_for_exit().await?;
    } else {
        ctx.node_mut(leader)?.kill().await?;
    }
    drop(cgroup);
    ctx.restart_node(leader).await
}

async fn limit_cpu(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let cgroup = Cgroup::create("cpu", leader)?;
    cgroup.set("cpu.cfs_period_us", 100_000)?;
    cgroup.set("cpu.cfs_quota_us", 20_000)?;
    let term = ctx.fixture.monitor.highest_term();
    cgroup.set("cgroup.procs", ctx.node(leader)?.process_id()?)?;
    let start = Instant::now();
    ctx.run_for(FAULT_DURATION * 2).await;
    let throttled = std::fs::read_to_string(cgroup.0.join("cpu.stat"))?;
    let throttled = throttled.lines().find_map(|line| line.strip_prefix("nr_throttled ")?.parse::<usize>().ok());
    drop(cgroup);
    ctx.record_activations(throttled.unwrap_or_default());
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    let writes =
        ctx.recorder().lock().acknowledged_at.iter().filter(|acknowledged_at| **acknowledged_at > start).count();
    ctx.add_note(format!("{writes} writes and {new_terms} new terms in {:?}", FAULT_DURATION * 2));
    if new_terms > 3 || writes == 0 {
        ctx.violations.push(Violation::new(
            invariant::RECOVERY_IN_TIME,
            format!("a slow leader resulted in {new_terms} new terms and {writes} writes"),
        ));
    }
    Ok(())
}

/// Raises this process's own limit of open files.
fn raise_open_file_limit() -> Result<()> {
    let limit = getrlimit(Resource::Nofile);
    let current = limit.maximum.map_or(32_768, |maximum| maximum.min(32_768));
    setrlimit(Resource::Nofile, Rlimit { current: Some(current), maximum: limit.maximum })
        .context("cannot raise the limit of open files")
}

/// Opens connections that send nothing.
async fn open_idle_connections(address: std::net::SocketAddr, count: usize) -> Vec<TcpStream> {
    let mut tasks = JoinSet::new();
    for _ in 0..count {
        tasks.spawn(tokio::time::timeout(Duration::from_secs(3), TcpStream::connect(address)));
    }
    let mut connected = Vec::new();
    while let Some(stream) = tasks.join_next().await {
        if let Ok(Ok(Ok(stream))) = stream {
            connected.push(stream);
        }
    }
    connected
}

async fn connection_flood(ctx: &mut ScenarioRun) -> Result<()> {
    raise_open_file_limit()?;
    let leader = ctx.fixture.leader().await?;
    let https = ctx.node(leader)?.https_address;
    let peer = ctx.node(leader)?.peer_address;
    let start = Instant::now();
    let term = ctx.fixture.monitor.highest_term();
    let (https_streams, peer_streams) =
        tokio::join!(open_idle_connections(https, IDLE_CONNECTIONS), open_idle_connections(peer, IDLE_CONNECTIONS));
    ctx.add_note(format!(
        "{} connections to the HTTPS port, {} to the peer port",
        https_streams.len(),
        peer_streams.len()
    ));
    ctx.record_activations(https_streams.len() + peer_streams.len());
    ctx.run_for(FAULT_DURATION).await;
    let others = ctx.other_nodes(leader);
    let gap = ctx.longest_write_gap(&others, start);
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    ctx.add_note(format!("writes stalled for {gap:.2?} at the other nodes, {new_terms} new terms"));
    if new_terms > 0 {
        ctx.violations.push(Violation::new(
            invariant::STABLE_LEADER_UNDER_FLOOD,
            format!("idle connections caused {new_terms} new terms"),
        ));
    }
    drop((https_streams, peer_streams));
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the connection flood").map(drop)
}

async fn exhaust_file_descriptors(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let pid = ctx.node(leader)?.process_id()?;
    let open = std::fs::read_dir(format!("/proc/{pid}/fd"))?.count();
    run_line(&format!("prlimit --pid {pid} --nofile={}:{}", open + 24, open + 24))?;
    let term = ctx.fixture.monitor.highest_term();
    let connected = open_idle_connections(ctx.node(leader)?.https_address, 200).await;
    ctx.run_for(FAULT_DURATION).await;
    ctx.record_activations(connected.len());
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    ctx.add_note(format!("{} connections with 24 descriptors left; {new_terms} new terms", connected.len()));
    drop(connected);
    // The node need not work without file descriptors; a restart resets the limit.
    if ctx.node_mut(leader)?.is_running()? {
        ctx.node_mut(leader)?.kill().await?;
    } else {
        ctx.node_mut(leader)?.wait_for_exit().await?;
    }
    ctx.restart_node(leader).await
}

async fn login_flood(ctx: &mut ScenarioRun) -> Result<()> {
    let participants = ctx.participants();
    let index = ctx.fixture.follower().await?;
    let connected = participants
        .nodes
        .iter()
        .find(|participant| participant.index == index)
        .context("the node is not part of the workload")?
        .clone();
    let (user, _) = participants.users.first().context("no user")?.clone();
    let issuer = participants.realm.issuer.clone();
    let mut tasks = JoinSet::new();
    for _ in 0..CONCURRENT_LOGINS {
        let endpoint = connected.https.clone();
        let application = participants.public_client.clone();
        let mut browser = woad_tests::Browser::for_node(&endpoint, &issuer);
        let user = user.clone();
        tasks.spawn(async move { application.obtain_code(&mut browser, &user, crate::traffic::SCOPE).await.is_ok() });
    }
    let start = Instant::now();
    let mut succeeded = 0;
    let mut rejected = 0;
    while let Some(result) = tasks.join_next().await {
        if result? { succeeded += 1 } else { rejected += 1 }
    }
    ctx.record_activations(succeeded + rejected);
    ctx.add_note(format!("{succeeded} signed in, {rejected} rejected in {:.2?}", start.elapsed()));
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the sign-in flood").map(drop)
}
