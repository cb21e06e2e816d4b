//! The CPU time that a node spends on operations with a small result, in a large realm and in one a tenth of its size.

mod group_deletion;
mod operations;
mod sized_realm;

use std::time::{Duration, Instant};

use anyhow::ensure;
use woad_tests::{TestCa, WebhookServer, free_address};

use self::operations::{OPERATIONS, Operation};
use self::sized_realm::SizedRealm;
use crate::lists::wait_until_idle;
use crate::load::median;
use crate::machine::ThreadTimes;
use crate::measure::RUNS;
use crate::report::{ResultRow, print_progress};
use crate::runner;

/// The highest acceptable ratio of an operation's cost in the large realm to its cost in the small one.
const TARGET_RATIO: f64 = 2.0;
/// How many times larger the large realm is than the small one.
const SIZE_RATIO: usize = 10;
/// The smallest large realm. A tenth of it still has enough users for all runs to erase some.
const MIN_USERS: usize = 10_000;

/// Runs an operation several times, and returns the node's CPU time for each, in µs.
async fn measure(operation: Operation, realm: &SizedRealm) -> anyhow::Result<f64> {
    let prepared = operation.prepare(realm).await?;
    let process = realm.cluster.leader()?.process_id()?;
    let before = ThreadTimes::capture(process)?;
    let started = Instant::now();
    let count = Box::pin(operation.run(realm, prepared)).await?;
    let mut cpu_time = ThreadTimes::capture(process)?.since(&before);
    if matches!(operation, Operation::GroupDeletion) {
        let waiting = Box::pin(group_deletion::measure_waiting(realm, started.elapsed())).await?;
        cpu_time = cpu_time.saturating_sub(waiting);
    }
    Ok(cpu_time.as_secs_f64() * 1e6 / f64::from(u32::try_from(count)?))
}

/// Measures an operation alternately in both realms. Returns its row, and the median ratio of the pairs of runs.
async fn compare(
    name: &str,
    operation: Operation,
    [small, large]: [&SizedRealm; 2],
) -> anyhow::Result<(ResultRow, f64)> {
    let mut pairs = Vec::new();
    for _ in 0..=RUNS {
        pairs.push((measure(operation, small).await?, measure(operation, large).await?));
    }
    // The first pair is the warm-up.
    let pairs = pairs.split_off(1);
    let ratio = median(pairs.iter().map(|(small, large)| large / small).collect(), |ratio| *ratio)?;
    let (small_cost, _) = median(pairs.clone(), |pair| pair.0)?;
    let (_, large_cost) = median(pairs, |pair| pair.1)?;
    let row = ResultRow::new(format!("{name}, {} users", large.users), large_cost, "µs of CPU");
    Ok((row.with_comparison(&format!("with {} users {small_cost:.0} µs, ratio {ratio:.2}", small.users)), ratio))
}

/// Runs the benchmark with this many users in the large realm.
///
/// # Errors
/// When a request fails or, after the table is printed, when the target is missed.
pub(crate) fn run(users: usize) -> anyhow::Result<()> {
    ensure!(users >= MIN_USERS, "this benchmark needs at least {MIN_USERS} users");
    let mut missed = Vec::new();
    runner::run(async |dir, _, report| {
        let ca = TestCa::new()?;
        let outgoing = ca.outgoing_section(&dir.join("scim-ca.pem"))?;
        let address = free_address()?;
        let scim_target = WebhookServer::start(address, &ca, dir, Duration::ZERO).await?;
        scim_target.respond_with(200, &serde_json::json!({ "id": "1" }));
        let scim_url = format!("https://{address}/scim");
        let small = Box::pin(SizedRealm::create(&dir.join("small"), users, SIZE_RATIO, &outgoing, &scim_url)).await?;
        let large = Box::pin(SizedRealm::create(&dir.join("large"), users, 1, &outgoing, &scim_url)).await?;
        wait_until_idle(&large.cluster).await?;
        for (name, operation) in OPERATIONS {
            print_progress(&format!("measuring {name}"));
            let (row, ratio) = Box::pin(compare(name, operation, [&small, &large])).await?;
            missed.extend((ratio > TARGET_RATIO).then_some(name));
            report.add(row);
        }
        small.cluster.processes.stop().await?;
        large.cluster.processes.stop().await
    })?;
    ensure!(missed.is_empty(), "these ratios are above {TARGET_RATIO}: {}", missed.join("; "));
    Ok(())
}
