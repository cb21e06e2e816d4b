//! `woadctl cluster doctor`: reports problems that need an operator, and exits with code 1 if there are any.

use std::time::SystemTime;

use serde_json::{Value, json};
use woad_admin_api::cluster::STATUS;

use super::verify::complaint;
use super::{Operator, voters};
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, list};

/// A member that lags the leader's log by more entries than this is reported.
const BEHIND: u64 = 10_000;

/// A larger difference between cluster time and this machine's clock is reported, because a node whose clock is further
/// from the voters' median becomes unready.
const CLOCK_OFF: u64 = 5;

const DAY_MS: u64 = 24 * 3600 * 1000;
/// A peer certificate with fewer days left than this should have been renewed. This is a third of its lifetime.
const RENEWED_BY: u64 = 30;

/// Returns a finding if the node's peer certificate was not renewed in time.
fn certificate(status: &Value) -> Option<String> {
    let number = |key: &str| status.get(key).and_then(Value::as_u64).filter(|ms| *ms > 0);
    let (expires, now) = (number("peer_certificate_expires_ms")?, number("clock_ms")?);
    let left = expires.saturating_sub(now);
    if left == 0 {
        return Some("this node's peer certificate has expired, so it cannot reach any other node; see its log".to_owned());
    }
    let days = left / DAY_MS;
    (days < RENEWED_BY)
        .then(|| format!("this node's peer certificate expires in {days} days and was not renewed; see its log"))
}

/// Returns a finding if cluster time differs from this machine's clock, which reads `wall_ms`.
fn clock(status: &Value, wall_ms: u64) -> Option<String> {
    let cluster = status.get("clock_ms").and_then(Value::as_u64).filter(|ms| *ms > 0)?;
    let seconds = cluster.abs_diff(wall_ms) / 1000;
    (seconds > CLOCK_OFF).then(|| {
        if cluster > wall_ms {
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
pub(in crate::commands) fn findings(status: &Value, wall_ms: u64) -> Vec<String> {
    let told = status.get("health").map(|health| list(health, "findings")).unwrap_or_default();
    let told = told.iter().map(|finding| format!("{}: {}", cell(finding, "what"), cell(finding, "remedy")));
    let mut out: Vec<String> = told.chain(clock(status, wall_ms)).collect();
    if status.get("custody_confirmed") != Some(&Value::Bool(true)) {
        out.push(
            "safe custody of the recovery bundle is not confirmed: store it off these machines, then run \
             `woadctl cluster confirm-custody`"
                .to_owned(),
        );
    }
    out.extend(certificate(status));
    for rotation in list(status, "rotations") {
        let waiting: Vec<String> = list(rotation, "waiting_for").iter().map(ToString::to_string).collect();
        out.push(format!("the {} is being rotated; waiting for node {}", cell(rotation, "what"), waiting.join(", ")));
    }
    out.extend(held_end_dates(status));
    out.extend(reverted_restrictions(status));
    out.extend(list(status, "without_certificates").iter().map(|one| {
        let [realm, port, remedy] = ["realm", "port", "remedy"].map(|name| cell(one, name));
        format!("users cannot sign in to realm {realm} with a certificate, because it is not served on port {port}: \
            `{remedy}`")
    }));
    // Nodes of earlier versions do not report a backup schedule.
    if status.get("backups") == Some(&Value::Null) {
        out.push(
            "no backups are scheduled: `woadctl settings set backup.to=PLACE` creates one every day and saves \
             the log every minute"
                .to_owned(),
        );
    }
    let voters = voters(status);
    if voters == 1 {
        out.push("there is one voter: any failure stops the cluster; add two".to_owned());
    } else if voters > 0 && voters.is_multiple_of(2) {
        out.push(format!("{voters} voters tolerate no more failures than {}", voters - 1));
    }
    out.extend(disagreement(status));
    let number = |of: &Value, key: &str| of.get(key).and_then(Value::as_u64);
    let last = number(status, "last_log").unwrap_or_default();
    for member in status.get("members").and_then(Value::as_array).into_iter().flatten() {
        let id = number(member, "id").unwrap_or_default();
        let is = |name: &str| member.get(name) == Some(&Value::Bool(true));
        if !is("voter") && !is("reader") {
            out.push(format!("node {id} does not vote (yet)"));
        }
        if is("behind") {
            out.push(format!(
                "node {id} has lost data that it had acknowledged: run `woadctl cluster rejoin {id}` here, \
                 then `woad rejoin` on that node"
            ));
        }
        if number(member, "matched").is_some_and(|matched| matched + BEHIND < last) {
            out.push(format!("node {id} is more than {BEHIND} entries behind"));
        }
    }
    out
}

/// Formats a count from the status; `None` if it is zero.
fn counted(status: &Value, name: &str) -> Option<String> {
    /// The node stops counting here.
    const MOST: u64 = 1000;
    let count = status.get(name).and_then(Value::as_u64).filter(|count| *count > 0)?;
    Some(format!("{count}{}", if count >= MOST { " or more" } else { "" }))
}

/// Returns a finding if a restore has reverted access restrictions that no operator has acknowledged.
fn reverted_restrictions(status: &Value) -> Option<String> {
    let count = counted(status, "reverted_restrictions")?;
    Some(format!(
        "{count} changes that may have narrowed access were reverted by a restore: list them with `woadctl \
         cluster reverted`, reapply those that should stay, then clear the list with --acknowledge"
    ))
}

/// Returns a finding if end dates have been on hold since a restore.
fn held_end_dates(status: &Value) -> Option<String> {
    let held = counted(status, "held_end_dates")?;
    Some(format!(
        "{held} end dates of accounts, memberships and roles are on hold since the cluster was restored: list \
         them with `woadctl user held-end-dates`, then restore them with --apply or discard them with --drop"
    ))
}

/// Returns a finding if the replicas differ.
fn disagreement(status: &Value) -> Option<String> {
    let agreement = status.get("agreement")?;
    let round = agreement.get("round").filter(|round| round.is_object());
    // A comparison that is still running is not a finding.
    round.filter(|round| round.get("agreement") != Some(&json!("pending"))).and_then(complaint)
}

pub(in crate::commands) fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

pub(crate) async fn run(operator: &Operator) -> Result<(), Failure> {
    let status = operator.call(Call::ask(&STATUS, &[])).await?;
    let found = findings(&status, wall_ms());
    let health = |name: &str| status.pointer(&format!("/health/{name}")).cloned();
    let shown = json!({ "condition": health("condition"), "summary": health("summary"), "findings": found });
    operator.output.show(&shown, |shown| {
        let findings: String = found.iter().map(|finding| ["- ", finding.as_str(), "\n"].concat()).collect();
        let none = if found.is_empty() { "no problems found\n" } else { "" };
        format!("{}\n{findings}{none}", cell(shown, "summary"))
    })?;
    if found.is_empty() { Ok(()) } else { Err(Failure::Findings(found.len())) }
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
        assert!(findings(&status, 0).is_empty());
        status["custody_confirmed"] = json!(false);
        status["members"] = json!([voter(1), voter(2)]);
        assert_eq!(findings(&status, 0).len(), 2);
        status["agreement"] = json!({ "quarantined": "why", "round": { "agreement": "no majority" } });
        assert_eq!(findings(&status, 0).len(), 3);
        status["agreement"] = json!({ "quarantined": null, "round": { "agreement": "pending" } });
        assert_eq!(findings(&status, 0).len(), 2);
        let silent = json!({ "what": "node 2 is silent", "remedy": "start it" });
        status["health"] = json!({ "findings": [silent] });
        status["members"][1]["behind"] = json!(true);
        let found = findings(&status, 0);
        assert!(found.len() == 4 && found[0] == "node 2 is silent: start it", "{found:?}");
    }

    #[test]
    fn a_cluster_time_that_is_not_this_machines_is_a_finding() {
        let of = |cluster: u64, wall| clock(&json!({ "clock_ms": cluster }), wall);
        assert_eq!(of(100_000, 105_999), None);
        assert!(of(100_000, 90_000).unwrap().contains("10 s ahead"));
        assert!(of(100_000, 3_700_000).unwrap().contains("3600 s behind"));
        assert_eq!(clock(&json!({}), 7), None);
    }

    #[test]
    fn end_dates_that_wait_since_a_restore_are_a_finding() {
        let of = |held: u64| held_end_dates(&json!({ "held_end_dates": held }));
        assert_eq!(of(0), None);
        assert!(of(2).unwrap().starts_with("2 end dates"));
        assert!(of(1000).unwrap().starts_with("1000 or more end dates"));
        assert_eq!(held_end_dates(&json!({})), None);
    }

    #[test]
    fn restrictions_that_a_restore_has_reverted_are_a_finding() {
        let of = |count: u64| findings(&json!({ "custody_confirmed": true, "reverted_restrictions": count }), 0);
        assert!(of(0).is_empty());
        assert!(of(2)[0].starts_with("2 changes") && of(2)[0].contains("woadctl cluster reverted"));
    }

    #[test]
    fn a_certificate_that_was_not_renewed_is_a_finding() {
        let of = |left: u64| certificate(&json!({ "peer_certificate_expires_ms": 7 + left, "clock_ms": 7 }));
        assert_eq!(of(60 * DAY_MS), None);
        assert!(of(14 * DAY_MS).unwrap().contains("14 days"));
        assert!(of(0).unwrap().contains("has expired"));
        assert_eq!(certificate(&json!({})), None);
    }
}
