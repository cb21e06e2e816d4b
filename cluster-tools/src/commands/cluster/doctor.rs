//! `woadctl cluster doctor`: reports problems that need an operator, and exits with code 1 if there are any.

use std::time::SystemTime;

use serde_json::{Value, json};
use woad_admin_api::cluster::STATUS;

use super::verify::describe_disagreement;
use super::{OperatorContext, count_voters};
use crate::admin::ApiCall;
use crate::commands::audit;
use crate::error::CliError;
use crate::table::{array_field, format_cell};
use crate::units::DAY_MS;

/// A member that lags the leader's log by more entries than this is reported.
const MAX_LAG_ENTRIES: u64 = 10_000;

/// A larger difference between cluster time and this machine's clock is reported, because a node whose clock is further
/// from the voters' median becomes unready.
const MAX_CLOCK_SKEW_SECONDS: u64 = 5;

/// A peer certificate with fewer days left than this should have been renewed. This is a third of its lifetime.
const RENEWAL_DAYS: u64 = 30;

/// Returns a finding if the node's peer certificate was not renewed in time.
fn check_peer_certificate(status: &Value) -> Option<String> {
    let millis_field = |key: &str| status.get(key).and_then(Value::as_u64).filter(|ms| *ms > 0);
    let expires = millis_field("peer_certificate_expires_ms")?;
    let now = millis_field("clock_ms")?;
    let remaining_ms = expires.saturating_sub(now);
    if remaining_ms == 0 {
        return Some(
            "this node's peer certificate has expired, so it cannot reach any other node; see its log".to_owned(),
        );
    }
    let days = remaining_ms / DAY_MS;
    (days < RENEWAL_DAYS)
        .then(|| format!("this node's peer certificate expires in {days} days and was not renewed; see its log"))
}

/// Returns a finding if cluster time differs from this machine's clock, which reads `now_ms`.
fn check_clock(status: &Value, now_ms: u64) -> Option<String> {
    let cluster = status.get("clock_ms").and_then(Value::as_u64).filter(|ms| *ms > 0)?;
    let seconds = cluster.abs_diff(now_ms) / 1000;
    (seconds > MAX_CLOCK_SKEW_SECONDS).then(|| {
        if cluster > now_ms {
            format!(
                "cluster time is {seconds} s ahead of this machine's clock: if most voters' clocks are behind, \
                 it stands still until they catch up; check NTP on all nodes"
            )
        } else {
            format!("cluster time is {seconds} s behind this machine's clock; check NTP on all nodes")
        }
    })
}

/// Returns a message for each problem in the cluster status.
pub(in crate::commands) fn collect_findings(status: &Value, now_ms: u64) -> Vec<String> {
    let reported = status.get("health").map_or_default(|health| array_field(health, "findings"));
    let reported =
        reported.iter().map(|finding| format!("{}: {}", format_cell(finding, "what"), format_cell(finding, "remedy")));
    let mut out: Vec<String> = reported.chain(check_clock(status, now_ms)).collect();
    if status.get("custody_confirmed") != Some(&Value::Bool(true)) {
        out.push(
            "safe custody of the recovery bundle is not confirmed: store it off these machines, then run \
             `woadctl cluster confirm-custody`"
                .to_owned(),
        );
    }
    out.extend(check_peer_certificate(status));
    for rotation in array_field(status, "rotations") {
        let waiting: Vec<String> = array_field(rotation, "waiting_for").iter().map(ToString::to_string).collect();
        out.push(format!(
            "the {} is being rotated; waiting for node {}",
            format_cell(rotation, "what"),
            waiting.join(", ")
        ));
    }
    out.extend(check_held_end_times(status));
    out.extend(check_reverted_restrictions(status));
    out.extend(array_field(status, "overdue_purges").iter().filter_map(Value::as_str).map(|realm| {
        format!("the deleted realm {realm} should have been purged hours ago: look for its ID in the leader's log")
    }));
    out.extend(array_field(status, "realm_restores").iter().filter_map(|restore| {
        let (realm, problem) = (format_cell(restore, "realm"), restore.get("problem")?.as_str()?);
        Some(format!("realm {realm} is out of service, because its restore waits until this is resolved: {problem}"))
    }));
    out.extend(array_field(status, "audit_chains").iter().flat_map(audit::list_findings));
    out.extend(array_field(status, "without_certificates").iter().map(|entry| {
        let [realm, port, remedy] = ["realm", "port", "remedy"].map(|name| format_cell(entry, name));
        format!(
            "users cannot sign in to realm {realm} with a certificate, because it is not served on port {port}: \
            `{remedy}`"
        )
    }));
    // Nodes of earlier versions do not report a backup schedule.
    if status.get("backups") == Some(&Value::Null) {
        out.push(
            "no backups are scheduled: `woadctl settings update backup.to=TARGET` creates one every day and saves \
             the log every minute"
                .to_owned(),
        );
    }
    let voters = count_voters(status);
    if voters == 1 {
        out.push("there is one voter: any failure stops the cluster; add two".to_owned());
    } else if voters > 0 && voters.is_multiple_of(2) {
        out.push(format!("{voters} voters tolerate no more failures than {}", voters - 1));
    }
    out.extend(check_replica_agreement(status));
    let number_field = |value: &Value, key: &str| value.get(key).and_then(Value::as_u64);
    let last = number_field(status, "last_log").unwrap_or_default();
    for member in status.get("members").and_then(Value::as_array).into_iter().flatten() {
        let id = number_field(member, "id").unwrap_or_default();
        let has_flag = |name: &str| member.get(name) == Some(&Value::Bool(true));
        if !has_flag("voter") && !has_flag("reader") {
            out.push(format!("node {id} does not vote (yet)"));
        }
        if has_flag("behind") {
            out.push(format!(
                "node {id} has lost data that it had acknowledged: run `woadctl cluster rejoin {id}` here, \
                 then `woad rejoin` on that node"
            ));
        }
        if number_field(member, "matched").is_some_and(|matched| matched + MAX_LAG_ENTRIES < last) {
            out.push(format!("node {id} is more than {MAX_LAG_ENTRIES} entries behind"));
        }
    }
    out
}

/// Formats a count from the status; `None` if it is zero.
fn format_count(status: &Value, name: &str) -> Option<String> {
    /// The node stops counting here.
    const MAX_COUNT: u64 = 1000;
    let count = status.get(name).and_then(Value::as_u64).filter(|count| *count > 0)?;
    Some(format!("{count}{}", if count >= MAX_COUNT { " or more" } else { "" }))
}

/// Returns a finding if a restore has reverted access restrictions that no operator has acknowledged.
fn check_reverted_restrictions(status: &Value) -> Option<String> {
    let count = format_count(status, "reverted_restrictions")?;
    Some(format!(
        "{count} changes that may have restricted access were reverted by a restore: list them with `woadctl \
         cluster reverted-restriction list`, reapply those that should stay, then clear the list with `acknowledge`"
    ))
}

/// Returns a finding if end times have been on hold since a restore.
fn check_held_end_times(status: &Value) -> Option<String> {
    let held_count = format_count(status, "held_end_dates")?;
    Some(format!(
        "{held_count} end times of accounts, memberships and roles are on hold since the cluster was restored: list \
         them with `woadctl user held-end-time list`, then restore them with `apply` or discard them with `drop`"
    ))
}

/// Returns a finding if the replicas differ.
fn check_replica_agreement(status: &Value) -> Option<String> {
    let agreement = status.get("agreement")?;
    let round = agreement.get("round").filter(|round| round.is_object());
    // A comparison that is still running is not a finding.
    round.filter(|round| round.get("agreement") != Some(&json!("pending"))).and_then(describe_disagreement)
}

pub(in crate::commands) fn wall_clock_ms() -> u64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

pub(crate) async fn run(operator: &OperatorContext) -> Result<(), CliError> {
    let status = operator.call(ApiCall::new(&STATUS, &[])).await?;
    let problems = collect_findings(&status, wall_clock_ms());
    let health_field = |name: &str| status.pointer(&format!("/health/{name}")).cloned();
    let report =
        json!({ "condition": health_field("condition"), "summary": health_field("summary"), "findings": problems });
    operator.output.print(&report, |report| {
        let findings: String = problems.iter().map(|finding| ["- ", finding.as_str(), "\n"].concat()).collect();
        let no_problems_line = if problems.is_empty() { "no problems found\n" } else { "" };
        format!("{}\n{findings}{no_problems_line}", format_cell(report, "summary"))
    })?;
    if problems.is_empty() { Ok(()) } else { Err(CliError::Findings(problems.len())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_healthy_cluster_has_no_findings() {
        let voter = |id: u64| json!({ "id": id, "voter": true });
        let mut status = json!({
            "custody_confirmed": true, "leader": 1, "sealed": false, "last_log": 9,
            "members": [voter(1), voter(2), voter(3)],
        });
        assert!(collect_findings(&status, 0).is_empty());
        status["custody_confirmed"] = json!(false);
        status["members"] = json!([voter(1), voter(2)]);
        assert_eq!(collect_findings(&status, 0).len(), 2);
        status["agreement"] = json!({ "quarantined": "why", "round": { "agreement": "no majority" } });
        assert_eq!(collect_findings(&status, 0).len(), 3);
        status["agreement"] = json!({ "quarantined": null, "round": { "agreement": "pending" } });
        assert_eq!(collect_findings(&status, 0).len(), 2);
        let silent = json!({ "what": "node 2 is silent", "remedy": "start it" });
        status["health"] = json!({ "findings": [silent] });
        status["members"][1]["behind"] = json!(true);
        let problems = collect_findings(&status, 0);
        assert!(problems.len() == 4 && problems[0] == "node 2 is silent: start it", "{problems:?}");
    }

    #[test]
    fn clock_skew_is_a_finding() {
        let clock_finding = |cluster: u64, wall| check_clock(&json!({ "clock_ms": cluster }), wall);
        assert_eq!(clock_finding(100_000, 105_999), None);
        assert!(clock_finding(100_000, 90_000).unwrap().contains("10 s ahead"));
        assert!(clock_finding(100_000, 3_700_000).unwrap().contains("3600 s behind"));
        assert_eq!(check_clock(&json!({}), 7), None);
    }

    #[test]
    fn end_times_held_since_a_restore_are_a_finding() {
        let end_times_finding = |held_count: u64| check_held_end_times(&json!({ "held_end_dates": held_count }));
        assert_eq!(end_times_finding(0), None);
        assert!(end_times_finding(2).unwrap().starts_with("2 end times"));
        assert!(end_times_finding(1000).unwrap().starts_with("1000 or more end times"));
        assert_eq!(check_held_end_times(&json!({})), None);
    }

    #[test]
    fn restrictions_that_a_restore_has_reverted_are_a_finding() {
        let reverted_findings =
            |count: u64| collect_findings(&json!({ "custody_confirmed": true, "reverted_restrictions": count }), 0);
        assert!(reverted_findings(0).is_empty());
        assert!(
            reverted_findings(2)[0].starts_with("2 changes")
                && reverted_findings(2)[0].contains("woadctl cluster reverted-restriction list")
        );
    }

    #[test]
    fn a_certificate_that_was_not_renewed_is_a_finding() {
        let certificate_finding = |remaining_ms: u64| {
            check_peer_certificate(&json!({ "peer_certificate_expires_ms": 7 + remaining_ms, "clock_ms": 7 }))
        };
        assert_eq!(certificate_finding(60 * DAY_MS), None);
        assert!(certificate_finding(14 * DAY_MS).unwrap().contains("14 days"));
        assert!(certificate_finding(0).unwrap().contains("has expired"));
        assert_eq!(check_peer_certificate(&json!({})), None);
    }
}
