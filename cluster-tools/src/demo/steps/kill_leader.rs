//! Demo step: the leader is killed while both other nodes serve requests.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::DemoCredentials;
use crate::demo::cluster::DemoCluster;
use crate::demo::cpu_usage::CpuUsage;
use crate::demo::dropped_connections;
use crate::demo::error::DemoError;
use crate::demo::load::{AFTER_KILL, BEFORE_KILL, LoadGenerator, LoadStats, summarise_failures};
use crate::demo::node::DemoNode;
use crate::demo::reporter::{Reporter, format_elapsed};
use crate::demo::verify::TokenVerifier;

/// The minimum load, in requests per second over both surviving nodes.
const MIN_TOKENS_PER_SECOND: f64 = 200.0;
const MIN_WRITES_PER_SECOND: f64 = 50.0;
/// Writes must be acknowledged again within this time after the kill.
const MAX_RECOVERY_TIME: Duration = Duration::from_secs(2);
/// Maximum number of failures that are listed individually.
const MAX_LISTED_FAILURES: usize = 10;

/// The nodes and statistics after the kill.
pub(super) struct FailoverOutcome {
    pub(super) killed: Arc<DemoNode>,
    pub(super) survivors: Vec<Arc<DemoNode>>,
    pub(super) stats: LoadStats,
    /// The targets that the cluster, or the machine, missed. Empty unless the demo runs with `--check`.
    pub(super) missed_targets: Vec<String>,
    /// The CPU usage during the step.
    pub(super) cpu_usage: CpuUsage,
}

pub(super) async fn run(
    cluster: &mut DemoCluster,
    credentials: &DemoCredentials,
    verifier: TokenVerifier,
    reporter: &Reporter,
) -> Result<FailoverOutcome, DemoError> {
    let roles = cluster.fetch_roles().await?;
    let killed = roles.leader;
    let survivors = vec![roles.first_follower, roles.second_follower];
    let names: Vec<String> = survivors.iter().map(|node| node.number.to_string()).collect();
    reporter.print_detail(&format!(
        "           tokens and revocations to nodes {} from {} s before the kill to {} s after; no token \
         request is retried",
        names.join(" and "),
        BEFORE_KILL.as_secs(),
        AFTER_KILL.as_secs()
    ));
    let seconds = (BEFORE_KILL + AFTER_KILL).as_secs();
    reporter.print_result(&format!(
        "Clients request tokens from nodes {}, and revoke some, for {seconds} s.",
        names.join(" and ")
    ));
    let load = LoadGenerator::start(&survivors, credentials, &verifier, reporter);
    sleep(BEFORE_KILL).await;
    let kill_times = cluster.processes.kill(killed.number).await?;
    reporter.print_detail(&format!("           SIGKILL to node {}, the leader", killed.number));
    let stats = load.finish(kill_times).await;
    print_stats(&stats, reporter);
    reporter.print_result(&format!(
        "Node {} was killed. Of {} token requests, {} failed.{}",
        killed.number,
        stats.tokens.sent,
        if stats.tokens.failures.is_empty() { "none".to_owned() } else { stats.tokens.failures.len().to_string() },
        stats.recovery_time.map_or_default(|time| format!(" Writes resumed after {:.1} s.", time.as_secs_f64())),
    ));
    let cpu_usage = cluster.step_cpu_usage();
    let mut missed_targets = find_missed_targets(&stats);
    if !stats.tokens.failures.is_empty() {
        for node in &survivors {
            missed_targets.extend(dropped_connections::describe(node).await);
        }
    }
    if !reporter.is_strict() {
        missed_targets.drain(..).for_each(|missed| reporter.warn_slow(&missed));
    }
    Ok(FailoverOutcome { killed, survivors, stats, missed_targets, cpu_usage })
}

fn print_stats(stats: &LoadStats, reporter: &Reporter) {
    let print_indented = |text: String| reporter.print_detail(&format!("           {text}"));
    let tokens = &stats.tokens;
    print_indented(format!(
        "tokens: {} requests, {:.0}/s, all issued tokens verified; p50 {}, p99 {}, slowest {}",
        tokens.sent,
        stats.per_second(tokens.sent),
        format_elapsed(tokens.latency(0.5)),
        format_elapsed(tokens.latency(0.99)),
        format_elapsed(tokens.latency(1.0)),
    ));
    print_indented(format!("failed token requests: {}", tokens.failures.len()));
    for failure in tokens.failures.iter().take(MAX_LISTED_FAILURES) {
        print_indented(format!("  {failure}"));
    }
    print_indented(format!(
        "writes: {} requests, {:.0}/s, {} acknowledged, {} retried with the same token, {} unacknowledged",
        stats.writes_sent,
        stats.per_second(stats.writes_sent),
        stats.revoked_tokens.len(),
        stats.writes_retried,
        stats.writes_unacknowledged,
    ));
    for failure in stats.write_failures.iter().take(MAX_LISTED_FAILURES) {
        print_indented(format!("  {failure}"));
    }
    match stats.recovery_time {
        Some(time) => print_indented(format!("next durable write: {} after the kill", format_elapsed(time))),
        None => print_indented("no durable write after the kill".to_owned()),
    }
}

/// Lists the targets that the cluster, or the machine, missed.
fn find_missed_targets(stats: &LoadStats) -> Vec<String> {
    let mut missed = Vec::new();
    let tokens = &stats.tokens;
    let writes = &stats.write_failures;
    if !tokens.failures.is_empty() {
        let failed = tokens.failures.len();
        let reason = summarise_failures(&tokens.failures);
        missed.push(format!("{failed} of {} token requests failed: {reason}", tokens.sent));
    }
    if !writes.is_empty() {
        missed.push(format!(
            "{} of {} writes were rejected: {}",
            writes.len(),
            stats.writes_sent,
            summarise_failures(writes)
        ));
    }
    for (kind, sent, minimum) in
        [("tokens", stats.tokens.sent, MIN_TOKENS_PER_SECOND), ("writes", stats.writes_sent, MIN_WRITES_PER_SECOND)]
    {
        if stats.per_second(sent) < minimum {
            missed.push(format!("Fewer than {minimum} {kind} per second were requested"));
        }
    }
    let limit = MAX_RECOVERY_TIME.as_secs();
    match stats.recovery_time {
        None => missed.push("No write was acknowledged after the kill".to_owned()),
        Some(time) if time >= MAX_RECOVERY_TIME => {
            let time = time.as_secs_f64();
            missed.push(format!("Writes resumed only after {time:.1} s; the limit is {limit} s"));
        }
        Some(_) => {}
    }
    missed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_missed_target_is_reported() {
        let mut stats = LoadStats::default();
        stats.tokens.sent = 1000;
        stats.writes_sent = 100;
        stats.recovery_time = Some(MAX_RECOVERY_TIME / 2);
        assert_eq!(find_missed_targets(&stats), Vec::<String>::new());
        stats.tokens.failures.push("no response".to_owned());
        stats.recovery_time = Some(Duration::from_millis(2769));
        let expected =
            ["1 of 1000 token requests failed: no response", "Writes resumed only after 2.8 s; the limit is 2 s"];
        assert_eq!(find_missed_targets(&stats), expected);
    }
}
