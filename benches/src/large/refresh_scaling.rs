//! Refresh grants with few and with many refresh token families.

use std::time::{Duration, Instant};

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, RefreshMode, create_users_with_passwords, register_application};
use crate::memory::add_memory_row;
use crate::refresh::{self, RotationPlan};
use crate::report::{Report, ResultRow, print_progress};
use crate::token_families::{MAX_FAMILIES_PER_USER, RefreshFamilies, sign_in_all};

/// The number of families to compare with.
const BASELINE_FAMILIES: usize = 1_000;
/// The baseline's families per user, or more if there are too few users.
const BASELINE_FAMILIES_PER_USER: usize = 10;
/// The number of concurrent refreshes.
const IN_FLIGHT: usize = 64;
/// The number of users who sign in before their families are created. It is limited because a session expires after
/// half an hour without use.
const USERS_PER_BATCH: usize = 500;

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(
    cluster: &BenchCluster,
    count: usize,
    flush_latency: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let admin = cluster.admin()?;
    let realm = &cluster.realm;
    let users = create_users_with_passwords(
        &cluster.leader()?.admin,
        realm,
        count.max(BASELINE_FAMILIES).div_ceil(MAX_FAMILIES_PER_USER),
    )
    .await?;
    let plan = RotationPlan { in_flight: IN_FLIGHT, flush_delay: None, flush_latency };
    // Use a separate client, because a user's families are limited per client.
    let baseline = RefreshFamilies::new(register_application(admin, realm, RefreshMode::Rotate).await?);
    let baseline_users = users.len().min(BASELINE_FAMILIES / BASELINE_FAMILIES_PER_USER);
    baseline
        .grow_to(&mut sign_in_all(cluster, users.get(..baseline_users).unwrap_or_default()).await?, BASELINE_FAMILIES)
        .await?;
    let rate = refresh::measure_rotation(cluster, &baseline, plan, None, report).await?;
    let families = RefreshFamilies::new(register_application(admin, realm, RefreshMode::Rotate).await?);
    let mut elapsed = Duration::ZERO;
    let mut limit = String::new();
    for users in users.chunks(USERS_PER_BATCH) {
        let mut browsers = sign_in_all(cluster, users).await?;
        let start = Instant::now();
        let meter = CpuMeter::start();
        let per_user = count.saturating_sub(families.count()).div_ceil(browsers.len()).min(MAX_FAMILIES_PER_USER);
        families.create_per_user(&mut browsers, per_user).await?;
        elapsed += start.elapsed();
        limit = meter.stop().bottleneck(WaitCause::Flush);
        print_progress(&format!("{} families", families.count()));
    }
    let per_second = f64::from(u32::try_from(families.count())?) / elapsed.as_secs_f64();
    let row = ResultRow::new(
        format!("token families created through the code flow, {IN_FLIGHT} in flight"),
        per_second,
        "/s",
    );
    report.add(row.with_bottleneck(limit));
    refresh::measure_rotation(cluster, &families, plan, Some((baseline.count(), rate)), report).await?;
    add_memory_row(cluster, &format!("with {} families", families.count()), report)
}
