//! `woadctl cluster compact`: removes deleted data from the data directory of each member in turn, and exits with
//! code 1 if it may remain on any.

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{COMPACT_MEMBER, CompactMemberRequest, PREPARE_COMPACTION};
use woad_admin_api::duration::parse_duration;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell, render_columns};
use crate::units::format_bytes;

/// The interval at which a member is polled for its result.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which purges and erasures in progress are polled.
const REMOVAL_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A member that does not respond for this long is skipped.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(3);
/// A member's steps are shown once it has taken this long.
const PROGRESS_DELAY: Duration = Duration::from_secs(2);

#[derive(Args)]
pub(crate) struct CompactClusterArgs {
    /// Time to wait for purges and erasures in progress, and then for each node. A large database takes minutes to rewrite.
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = parse_duration)]
    timeout: Duration,
}

pub(super) async fn run(operator: &OperatorContext, args: &CompactClusterArgs) -> Result<(), CliError> {
    let prepared = prepare(operator, args.timeout).await?;
    let index = prepared.get("index").and_then(Value::as_u64).ok_or(CliError::InvalidResponse)?;
    let mut results: Vec<Value> = Vec::new();
    for node in array_field(&prepared, "nodes").iter().filter_map(Value::as_u64) {
        // Two nodes that compact at the same time could slow down a quorum.
        let result = if results.iter().any(|result| has_state(result, "running")) {
            build_result(node, "skipped", "it was not started, because another node is still compacting")
        } else {
            compact_member(operator, node, index, args.timeout).await
        };
        results.push(result);
    }
    let report = json!({ "index": index, "nodes": results });
    operator.output.print(&report, render_report)?;
    describe_failures(&report).map_or(Ok(()), |reason| Err(CliError::Aborted(reason)))
}

/// Waits for the purges and erasures that are in progress, and then prepares the compaction.
async fn prepare(operator: &OperatorContext, timeout: Duration) -> Result<Value, CliError> {
    let started = Instant::now();
    let mut shown = String::new();
    loop {
        let call = ApiCall::new(&PREPARE_COMPACTION, &[]);
        let prepared = operator.call(call).await.map_err(explain_unknown_operation)?;
        let removals: Vec<&str> =
            array_field(&prepared, "removals_in_progress").iter().filter_map(Value::as_str).collect();
        let removals = removals.join(", and ");
        if removals.is_empty() {
            return Ok(prepared);
        }
        if started.elapsed() >= timeout {
            return Err(CliError::Aborted(format!("nothing was compacted: --timeout has passed during {removals}")));
        }
        if removals != shown && operator.output.is_table() {
            print_note(&format!("waiting for {removals}"));
            shown = removals;
        }
        tokio::time::sleep(REMOVAL_POLL_INTERVAL).await;
    }
}

fn explain_unknown_operation(error: CliError) -> CliError {
    if matches!(error, CliError::Rejected { status: 404, .. }) {
        error.with_message("this node cannot compact; it must run release 0.4 or later".to_owned())
    } else {
        error
    }
}

/// Compacts one member, and returns its last status.
async fn compact_member(operator: &OperatorContext, node: u64, index: u64, timeout: Duration) -> Value {
    let started = Instant::now();
    let mut responded_at = started;
    let mut shown_step = String::new();
    loop {
        let call = ApiCall::with_body(&COMPACT_MEMBER, &[&node.to_string()], &CompactMemberRequest { index });
        // The results of the other members are still reported after an error.
        let status = match operator.call(call).await {
            Ok(status) => status,
            Err(error @ CliError::Rejected { .. }) => build_result(node, "failed", &error.reason()),
            Err(error) => build_result(node, "unreachable", &error.reason()),
        };
        if has_state(&status, "running") && started.elapsed() < timeout {
            responded_at = Instant::now();
            let step = format_cell(&status, "message");
            if started.elapsed() >= PROGRESS_DELAY && step != shown_step && operator.output.is_table() {
                print_note(&format!("node {node}: {step}"));
                shown_step = step;
            }
        } else if !has_state(&status, "unreachable") || responded_at.elapsed() >= UNREACHABLE_TIMEOUT {
            return status;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn build_result(node: u64, state: &str, message: &str) -> Value {
    json!({ "node": node, "state": state, "message": message, "bytes_before": null, "bytes_after": null })
}

fn has_state(status: &Value, state: &str) -> bool {
    status.get("state").and_then(Value::as_str) == Some(state)
}

fn render_report(report: &Value) -> String {
    let to_row = |status: &Value| {
        let size = |name: &str| {
            status.get(name).and_then(Value::as_u64).map_or_else(|| format_cell(status, name), format_bytes)
        };
        vec![format_cell(status, "node"), format_cell(status, "state"), size("bytes_before"), size("bytes_after")]
    };
    let rows: Vec<Vec<String>> = array_field(report, "nodes").iter().map(to_row).collect();
    render_columns(&["NODE", "RESULT", "BEFORE", "AFTER"], &rows)
}

/// Lists the nodes on which deleted data may remain, each with the reason; `None` if there are none.
fn describe_failures(report: &Value) -> Option<String> {
    let describe = |status: &Value| {
        let prefix = if has_state(status, "running") { "--timeout has passed, and it is still " } else { "" };
        format!("  node {}: {prefix}{}", format_cell(status, "node"), format_cell(status, "message"))
    };
    let failures: Vec<String> =
        array_field(report, "nodes").iter().filter(|status| !has_state(status, "done")).map(describe).collect();
    (!failures.is_empty()).then(|| {
        format!("deleted data may remain; resolve the following and run the command again:\n{}", failures.join("\n"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_is_shown_and_those_that_are_not_done_are_named() {
        let done = json!({ "node": 1, "state": "done", "message": "", "bytes_before": 900, "bytes_after": 700 });
        assert_eq!(describe_failures(&json!({ "nodes": [done] })), None);

        let report = json!({ "nodes": [done, build_result(2, "unreachable", "it does not respond")] });
        let table = render_report(&report);
        assert!(table.contains("900 bytes") && table.contains("700 bytes") && table.contains("unreachable"), "{table}");
        let reason = describe_failures(&report).unwrap();
        assert!(reason.ends_with(":\n  node 2: it does not respond"), "{reason}");
    }
}
