//! `woadctl audit archive|status`: turns the archiving of a chain on and off, and shows the size of all chains.

use clap::Args;
use serde_json::Value;
use woad_admin_api::audit::{CHAINS, SET_EVENT_ARCHIVING, SET_REALM_EVENT_ARCHIVING, SetArchivingRequest};
use woad_admin_api::duration::parse_seconds;

use super::{AuditChainArgs, OperatorContext};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, format_cell, is_true, render_columns, sanitise_text};
use crate::units::format_bytes;

#[derive(Args)]
#[group(id = "when", required = true, multiple = false, args = ["after", "off"])]
pub(crate) struct ArchiveAuditArgs {
    #[command(flatten)]
    chain: AuditChainArgs,
    /// Move events older than this, such as 90d, to the backup target. A number without a unit means days.
    #[arg(long, value_name = "DURATION", value_parser = parse_age)]
    after: Option<u32>,
    /// Archive no further events. This is the default. Events that are already archived stay in the archive.
    #[arg(long)]
    off: bool,
}

/// Parses an age in seconds. A bare number is in days, as for `audit retain`.
fn parse_age(text: &str) -> Result<u32, String> {
    match text.trim().parse::<u64>() {
        Ok(days) => parse_seconds(&format!("{days}d")),
        Err(_) => parse_seconds(text),
    }
}

pub(super) async fn set_archiving(operator: &OperatorContext, args: &ArchiveAuditArgs) -> Result<(), CliError> {
    let body = SetArchivingRequest { after_seconds: args.after };
    let call = match &args.chain.realm {
        Some(realm) => ApiCall::with_body(&SET_REALM_EVENT_ARCHIVING, &[realm], &body),
        None => ApiCall::with_body(&SET_EVENT_ARCHIVING, &[], &body),
    };
    let render = |response: &Value| match args.after {
        Some(_) => format!("events are archived after {}\n", format_cell(response, "after_seconds")),
        None => "no further events are archived\n".to_owned(),
    };
    operator.call_and_show(call, render).await.map_err(|failure| failure.with_option_name("after_seconds", "--after"))
}

/// Returns a chain's realm, or `None` for the cluster's chain.
fn realm_of(chain: &Value) -> Option<&str> {
    chain.get("chain").and_then(Value::as_str).filter(|name| !name.is_empty())
}

/// Returns a message for each problem in the status of a chain.
pub(in crate::commands) fn list_findings(chain: &Value) -> Vec<String> {
    let realm = realm_of(chain);
    let log =
        realm.map_or_else(|| "the cluster's audit log".to_owned(), |realm| format!("the audit log of realm {realm}"));
    let failures = array_field(chain, "failures").iter().filter_map(Value::as_str);
    let mut findings: Vec<String> =
        failures.map(|reason| format!("the archive of {log} fails: {}", sanitise_text(reason))).collect();
    if let Some(last) = findings.last_mut() {
        last.push_str("; see \"The audit archive fails\" in docs/operate/runbook.md");
    }
    if is_true(chain, "has_parts_elsewhere") {
        findings.push(format!(
            "archived parts of {log} are not yet copied from the previous backup target or cluster: keep its \
             directory `audit`"
        ));
    }
    if is_true(chain, "is_too_large") {
        let count = format_cell(chain, "stored_events");
        let argument = realm.map_or_default(|realm| format!(" {realm}"));
        findings.push(format!(
            "{log} has {count} events, which every node and every backup holds: `woadctl audit archive{argument} \
             --after 90d` moves the older ones to the backup target"
        ));
    }
    findings
}

fn render_row(chain: &Value) -> Vec<String> {
    let number = |name: &str| chain.get(name).and_then(Value::as_u64);
    vec![
        realm_of(chain).unwrap_or("(cluster)").to_owned(),
        format_cell(chain, "stored_events"),
        format_cell(chain, "archived_events"),
        format_cell(chain, "parts"),
        format_bytes(number("archived_bytes").unwrap_or_default()),
        format_cell(chain, "after_seconds"),
        number("keep_days").map_or_else(|| "forever".to_owned(), |days| format!("{days}d")),
    ]
}

fn render_status(response: &Value) -> String {
    let chains = array_field(response, "chains");
    let rows: Vec<_> = chains.iter().map(render_row).collect();
    let headings = ["REALM", "STORED", "ARCHIVED", "PARTS", "ARCHIVE SIZE", "ARCHIVE AFTER", "KEEP FOR"];
    let mut out = render_columns(&headings, &rows);
    for finding in chains.iter().flat_map(list_findings) {
        out.extend(["- ", finding.as_str(), "\n"]);
    }
    out
}

pub(super) async fn show_status(operator: &OperatorContext) -> Result<(), CliError> {
    operator.call_and_show(ApiCall::new(&CHAINS, &[]), render_status).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn age_without_a_unit_is_in_days() {
        assert_eq!(["90", "90d", "90s"].map(parse_age), [Ok(7_776_000), Ok(7_776_000), Ok(90)]);
    }

    #[test]
    fn large_chain_and_failing_archive_are_findings() {
        assert!(list_findings(&json!({ "chain": "vo", "stored_events": 5, "failures": [] })).is_empty());
        let large = list_findings(&json!({ "chain": "vo", "stored_events": 1_000_000, "is_too_large": true }));
        assert!(large[0].contains("`woadctl audit archive vo --after 90d`"), "{large:?}");
        let failing = list_findings(&json!({ "chain": "", "failures": ["no space is left"] }));
        let remedy = "see \"The audit archive fails\" in docs/operate/runbook.md";
        assert_eq!(failing, [format!("the archive of the cluster's audit log fails: no space is left; {remedy}")]);
    }
}
