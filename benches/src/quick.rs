//! The main benchmark: everything that is quick to set up.

use std::path::Path;

use woad_tests::TestUser;

use crate::etcd::KvCluster;
use crate::flush_latency::FlushLatency;
use crate::harness::{
    BenchCluster, Browser, ProcessWrapper, RefreshMode, create_users_with_passwords, join_groups, register_application,
    start_nodes,
};
use crate::memory::add_memory_row;
use crate::report::Report;
use crate::scim::Provisioner;
use crate::suites::{Suite, SuiteSelection};
use crate::token_families::{self, RefreshFamilies};
use crate::{
    client_assertions, code_redemption, durable_writes, empty_node, failover, follower_tokens, harness, introspection,
    load_curve, machine, over_tls, refresh, runner, scim, sign_in, sign_in_burst, slow_flush, stateless_grants, store,
    tokens, userinfo, voms,
};

/// The server's CPU, when it can have its own.
pub(crate) const SERVER_CPU: usize = 0;
/// The load generator's CPU, when it can have its own.
pub(crate) const LOAD_CPU: usize = 1;

/// The number of users who can sign in: enough for a sign-in burst and for [`MORE_FAMILIES`], and so that no user signs
/// in too often.
const USER_COUNT: usize = 200;
/// The number of refresh token families for most rows.
const FAMILIES: usize = 1_000;
/// The number of refresh token families for the row that shows whether their number matters.
const MORE_FAMILIES: usize = 10_000;
/// The numbers of concurrent refreshes.
const REFRESHES: [usize; 2] = [1, 64];
/// The number of concurrent creates, and the total per run.
const CREATES: [(usize, usize); 2] = [(1, 300), (32, 1700)];
/// The numbers of concurrent sign-ins: a single user, and more than the password pool hashes in parallel.
const SIGN_INS: [usize; 2] = [1, 8];
/// The groups that a user's token lists.
const GROUPS: [&str; 5] = ["collaboration", "detectors", "tracker", "calibration", "shifts"];

/// Runs the selected suites and prints the table.
pub(crate) fn run(suites: &SuiteSelection) -> anyhow::Result<()> {
    runner::run(async |dir, flush, report| {
        if suites.contains_any(&[Suite::Empty, Suite::Tokens, Suite::Grants, Suite::LoadCurve]) {
            Box::pin(run_single_node(dir, suites, report)).await?;
        }
        if suites.contains(Suite::Store) {
            Box::pin(store::run(dir, flush, report)).await?;
        }
        if suites.contains(Suite::Voms) {
            Box::pin(voms::run(dir, report)).await?;
        }
        if suites.needs_three_nodes() {
            Box::pin(run_three_nodes(dir, suites, flush, report)).await?;
        }
        Ok(())
    })
}

async fn run_single_node(dir: &Path, suites: &SuiteSelection, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    let mut cluster = start_nodes(1, None, dir).await?;
    let node = cluster.node_mut(0)?;
    if suites.contains(Suite::Empty) {
        empty_node::run(node, report).await?;
    }
    node.terminate().await?;
    node.spec.wrapper = ProcessWrapper { cpu, ..ProcessWrapper::default() }.args();
    node.start(None)?;
    node.wait_until_ready().await?;
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    for alg in ["ES256", "RS256"] {
        if suites.contains(Suite::Tokens) {
            tokens::run(node, dir, alg, cpu, report).await?;
        }
    }
    if suites.contains(Suite::Grants) {
        stateless_grants::run(node, dir, cpu, report).await?;
    }
    if suites.contains(Suite::LoadCurve) {
        load_curve::measure_tokens(node, cpu.is_some(), report).await?;
    }
    machine::pin_self(None);
    cluster.stop().await
}

async fn run_three_nodes(
    dir: &Path,
    suites: &SuiteSelection,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut cluster = BenchCluster::start(dir).await?;
    if suites.contains(Suite::FollowerTokens) {
        follower_tokens::run(&cluster, report).await?;
    }
    compare_with_etcd(&cluster, dir, suites, flush, report).await?;
    if suites.contains(Suite::Tls) {
        over_tls::run(&mut cluster, dir, flush, report).await?;
    }
    let count = if suites.needs_users() { USER_COUNT } else { 0 };
    let users = create_users_with_passwords(&cluster.leader()?.admin, &cluster.realm, count).await?;
    let mut browsers = token_families::sign_in_all(&cluster, &users).await?;
    if suites.contains(Suite::Introspection) {
        measure_user_introspection(&cluster, &users, &mut browsers, report).await?;
    }
    if suites.contains(Suite::Code) {
        code_redemption::run(&cluster, &mut browsers, flush, report).await?;
    }
    let mut families = None;
    if suites.contains_any(&[Suite::Refresh, Suite::Assertions, Suite::SlowFlush]) {
        let (grown, rate) = measure_refreshes(&cluster, &mut browsers, flush, report).await?;
        families = Some(grown);
        if suites.contains(Suite::Assertions) {
            client_assertions::run(&cluster, rate, flush, report).await?;
        }
    }
    if suites.contains(Suite::Scim) {
        let provisioner = Provisioner::register(&cluster).await?;
        for (in_flight, count) in CREATES {
            scim::measure_creates(&cluster, &provisioner, in_flight, count, flush, report).await?;
        }
        scim::measure_reads(&cluster, &provisioner, report).await?;
    }
    for in_flight in SIGN_INS {
        if suites.contains(Suite::SignIn) {
            sign_in::run(&cluster, &users, in_flight, report).await?;
        }
    }
    if suites.contains(Suite::SignIn) {
        sign_in_burst::run(&cluster, &users, report).await?;
    }
    add_memory_row(&cluster, "after the benchmarks", report)?;
    if suites.contains(Suite::Failover) {
        Box::pin(failover::run(&mut cluster, report)).await?;
    }
    if let Some(families) = families.filter(|_| suites.contains(Suite::SlowFlush)) {
        slow_flush::run(&mut cluster, dir, &families, flush, report).await?;
    }
    cluster.processes.stop().await
}

async fn compare_with_etcd(
    cluster: &BenchCluster,
    dir: &Path,
    suites: &SuiteSelection,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    if !suites.contains_any(&[Suite::Introspection, Suite::Durable, Suite::LoadCurve]) {
        return Ok(());
    }
    let mut etcd = KvCluster::start_etcd(&dir.join("three"), ProcessWrapper::default(), None).await?;
    if suites.contains(Suite::Introspection) {
        let token = introspection::issue_client_token(cluster).await?;
        introspection::run(cluster, etcd.as_ref(), &token, report).await?;
        introspection::run_with_many_tokens(cluster, report).await?;
    }
    for plan in durable_writes::PLANS {
        if suites.contains(Suite::Durable) {
            durable_writes::run(cluster, etcd.as_ref(), plan, flush, report).await?;
        }
    }
    if suites.contains(Suite::LoadCurve) {
        load_curve::measure_transactions(cluster, etcd.as_ref(), report).await?;
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    Ok(())
}

/// A user's token depends on more state than a client's: the user, the consent, the grant, and the current groups.
async fn measure_user_introspection(
    cluster: &BenchCluster,
    users: &[TestUser],
    browsers: &mut [Browser],
    report: &mut Report,
) -> anyhow::Result<()> {
    let admin = cluster.admin()?;
    let realm = &cluster.realm;
    let application = register_application(admin, realm, RefreshMode::Rotate).await?;
    let (Some(user), Some(browser)) = (users.first(), browsers.first_mut()) else { return Ok(()) };
    join_groups(admin, realm, user, &GROUPS).await?;
    let token = harness::obtain_tokens(&application, browser).await?.access_token;
    let token_kind = format!("user token ({} groups)", GROUPS.len());
    introspection::compare_with_client_token(cluster, std::slice::from_ref(&token), &format!("a {token_kind}"), report)
        .await?;
    userinfo::run(cluster, &token, &token_kind, report).await
}

/// Adds the refresh rows. Returns the rotating families and their refresh rate per second.
async fn measure_refreshes(
    cluster: &BenchCluster,
    browsers: &mut [Browser],
    flush_latency: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<(RefreshFamilies, f64)> {
    let admin = cluster.admin()?;
    let realm = &cluster.realm;
    let non_rotating = RefreshFamilies::new(register_application(admin, realm, RefreshMode::Reuse).await?);
    let rotating = RefreshFamilies::new(register_application(admin, realm, RefreshMode::Rotate).await?);
    non_rotating.grow_to(browsers, USER_COUNT).await?;
    rotating.grow_to(browsers, FAMILIES).await?;
    let mut rate = 0.0;
    for in_flight in REFRESHES {
        refresh::measure_without_rotation(cluster, &non_rotating, in_flight, report).await?;
        let plan = refresh::RotationPlan { in_flight, flush_delay: None, flush_latency };
        rate = refresh::measure_rotation(cluster, &rotating, plan, None, report).await?;
    }
    let [_, in_flight] = REFRESHES;
    let before = (rotating.count(), rate);
    rotating.grow_to(browsers, MORE_FAMILIES).await?;
    let plan = refresh::RotationPlan { in_flight, flush_delay: None, flush_latency };
    let rate = refresh::measure_rotation(cluster, &rotating, plan, Some(before), report).await?;
    Ok((rotating, rate))
}
