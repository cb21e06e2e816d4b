//! Lists on a single node: every way to get, list, search and sort users and groups, over SCIM and in the console, with
//! few users and with many.

pub(crate) mod clients;
mod compare;
pub(crate) mod console;
pub(crate) mod groups;
mod scenarios;

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
use http::StatusCode;
use serde_json::json;

use self::groups::{CreatedGroups, MEMBERS_PER_GROUP};
use self::scenarios::{ListScenario, scim_scenarios};
use crate::harness::{BenchCluster, START_TIMEOUT, wait_until_ready};
use crate::load::{self, LoadTarget, RequestSpec};
use crate::machine::{cpu_time, memory_mib};
use crate::policy_decisions::send_admin_request;
use crate::report::{Report, ResultRow, print_progress};
use crate::runner;
use crate::scim::{Provisioner, USERS_PATH};

/// The number of users to compare with.
const BASELINE_USERS: usize = 1_000;
/// The lifetime of access tokens and idle sessions, which must outlast the benchmark.
pub(crate) const CREDENTIAL_SECONDS: u32 = 6 * 3600;
/// The number of concurrent creates, and the number of creates between two progress messages.
const CREATES: (usize, usize) = (64, 20_000);
/// The time within which the in-memory lists must be complete after a start, and a node must be idle after many writes.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(120);

/// Creates users until there are `count`.
pub(crate) async fn create_users(target: &LoadTarget, provisioner: &Provisioner, count: usize) -> anyhow::Result<()> {
    let (in_flight, progress_step) = CREATES;
    while provisioner.created() < count {
        load::run(target, in_flight, &provisioner.create_workload(progress_step.min(count - provisioner.created())))
            .await?;
        print_progress(&format!("{} users", provisioner.created()));
    }
    Ok(())
}

/// Waits until the node is idle. The database is still compacting what was written, which would take a CPU away from
/// the lists.
pub(crate) async fn wait_until_idle(cluster: &BenchCluster) -> anyhow::Result<()> {
    let process = cluster.leader()?.process_id()?;
    let start = Instant::now();
    loop {
        let before = cpu_time(process);
        let second = Duration::from_secs(1);
        tokio::time::sleep(second).await;
        if cpu_time(process).saturating_sub(before) < second / 10 {
            return Ok(());
        }
        ensure!(start.elapsed() < SETTLE_TIMEOUT, "the node is still busy after {SETTLE_TIMEOUT:?}");
    }
}

/// A node with users, each in a group of a hundred, and one of them in many more groups.
struct PopulatedNode {
    cluster: BenchCluster,
    provisioner: Provisioner,
    groups: CreatedGroups,
    /// The ID of the user who is in many groups.
    busy_user_id: String,
}

impl PopulatedNode {
    async fn new(dir: &Path, count: usize) -> anyhow::Result<Self> {
        std::fs::create_dir(dir)?;
        let cluster = BenchCluster::start_single_node(dir).await?;
        let settings = json!({"settings": {"access_token_seconds": CREDENTIAL_SECONDS, "session_idle_seconds": CREDENTIAL_SECONDS}});
        send_admin_request(cluster.admin()?, "PATCH", &format!("/v1/realms/{}", cluster.realm.id), &settings).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let groups = CreatedGroups::default();
        let target = provisioner.target([cluster.leader()?], &cluster)?.with_retries();
        create_users(&target, &provisioner, count).await?;
        groups.create_up_to(&target, count / MEMBERS_PER_GROUP).await?;
        let busy_user_id = CreatedGroups::create_busy_user(&target).await?;
        Ok(Self { cluster, provisioner, groups, busy_user_id })
    }

    fn target(&self) -> anyhow::Result<LoadTarget> {
        self.provisioner.target([self.cluster.leader()?], &self.cluster)
    }

    /// Creates the clients, roles and sessions that the scenarios need, and returns the scenarios.
    async fn prepare_scenarios(&self) -> anyhow::Result<Vec<ListScenario>> {
        let users = self.provisioner.created();
        clients::create_clients(&self.cluster, users).await?;
        let mut scenarios = console::console_scenarios(&self.cluster, users, &self.groups, &self.busy_user_id).await?;
        scenarios.extend(scim_scenarios(&self.target()?, users, &self.groups, &self.busy_user_id).await?);
        Ok(scenarios)
    }

    fn memory(&self) -> anyhow::Result<f64> {
        memory_mib(self.cluster.leader()?.process_id()?, "VmRSS")
    }
}

/// Returns the time from a node's start until a search over all users succeeds again.
async fn time_until_lists_complete(cluster: &mut BenchCluster, provisioner: &Provisioner) -> anyhow::Result<Duration> {
    let node = cluster.leader_mut()?;
    node.terminate().await?;
    let start = Instant::now();
    node.start(None)?;
    wait_until_ready(node, START_TIMEOUT).await?;
    let target = provisioner.target([cluster.leader()?], cluster)?;
    let search_all =
        RequestSpec::get(format!("{USERS_PATH}?count=0&filter={}", crate::harness::url_encode("userName co \"user\"")));
    while target.send_once(&search_all).await? != StatusCode::OK {
        ensure!(start.elapsed() < SETTLE_TIMEOUT, "the lists are not complete within {SETTLE_TIMEOUT:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    Ok(start.elapsed())
}

/// Builds a row that reports how many items were created per second.
fn creation_rate_row(name: String, count: usize, since: Instant) -> anyhow::Result<ResultRow> {
    Ok(ResultRow::new(name, f64::from(u32::try_from(count)?) / since.elapsed().as_secs_f64(), "/s"))
}

/// Runs all list benchmarks with this many users.
pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    let mut failures = Vec::new();
    runner::run(async |dir, _, report: &mut Report| {
        let small_node = PopulatedNode::new(&dir.join("few"), BASELINE_USERS).await?;
        let small_scenarios = small_node.prepare_scenarios().await?;
        compare::check_all(&small_scenarios).await?;
        let mut large_node = PopulatedNode::new(&dir.join("many"), BASELINE_USERS).await?;
        let target = large_node.target()?.with_retries();
        let start = Instant::now();
        create_users(&target, &large_node.provisioner, count).await?;
        report.add(creation_rate_row(
            format!("{count} users created through SCIM at one node"),
            count.saturating_sub(BASELINE_USERS),
            start,
        )?);
        let start = Instant::now();
        large_node.groups.create_up_to(&target, count / MEMBERS_PER_GROUP).await?;
        let name = format!("memberships in {} new groups of {MEMBERS_PER_GROUP}", count / MEMBERS_PER_GROUP);
        report.add(creation_rate_row(name, count.saturating_sub(BASELINE_USERS), start)?);
        let large_scenarios = large_node.prepare_scenarios().await?;
        if let Err(error) = wait_until_idle(&large_node.cluster).await {
            print_progress(&format!("{error:#}; measuring anyway"));
        }
        print_progress(&format!(
            "the node with {count} users is process {}",
            large_node.cluster.leader()?.process_id()?
        ));
        for (small, large) in small_scenarios.iter().zip(&large_scenarios) {
            print_progress(&format!("measuring {}", large.name));
            match compare::measure(small, large, count).await {
                Ok(row) => report.add(row),
                Err(error) => {
                    print_progress(&format!("FAILED {}: {error:#}", large.name));
                    failures.push(large.name);
                }
            }
        }
        report.add(ResultRow::new(
            format!("memory (RSS) with {count} users, after the list requests"),
            large_node.memory()?,
            "MiB",
        ));
        let until_complete = time_until_lists_complete(&mut large_node.cluster, &large_node.provisioner).await?;
        let name = format!("startup of a node with {count} users, until its lists are complete");
        report.add(ResultRow::new(name, until_complete.as_secs_f64() * 1e3, "ms"));
        report.add(ResultRow::new(
            format!("memory (RSS) with {count} users, after startup"),
            large_node.memory()?,
            "MiB",
        ));
        small_node.cluster.processes.stop().await?;
        large_node.cluster.processes.stop().await
    })?;
    ensure!(failures.is_empty(), "these scenarios failed: {}", failures.join("; "));
    Ok(())
}
