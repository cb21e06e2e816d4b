//! The checks that a restore drill runs on the restored copy.

use std::time::Instant;

use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::cluster::STATUS;
use woad_admin_api::realm::LIST;

use super::copy::RestoredCopy;
use super::tokens::sign_and_verify;
use crate::admin::Call;
use crate::commands::cluster::doctor;
use crate::failure::Failure;
use crate::table::{cell, list};

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Verdict {
    Holds,
    Fails,
    /// There was nothing to check.
    Skipped,
}

/// One check of a restore drill, with its result.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Check {
    #[serde(rename = "check")]
    pub(super) what: &'static str,
    pub(super) verdict: Verdict,
    /// The details that the check observed.
    pub(super) seen: String,
    pub(super) seconds: f64,
}

impl Check {
    fn new(what: &'static str, verdict: Verdict, seen: impl Into<String>, seconds: f64) -> Self {
        Self { what, verdict, seen: seen.into(), seconds }
    }

    async fn of(what: &'static str, look: impl Future<Output = Result<String, Failure>>) -> Self {
        let begun = Instant::now();
        let (verdict, seen) = match look.await {
            Ok(seen) => (Verdict::Holds, seen),
            Err(failure) => (Verdict::Fails, failure.to_string()),
        };
        Self::new(what, verdict, seen, begun.elapsed().as_secs_f64())
    }
}

/// Runs all checks, even after one has failed.
pub(super) async fn all(copy: &RestoredCopy) -> Vec<Check> {
    vec![
        proven(&copy.report),
        consistent(&copy.report),
        chained(&copy.report),
        Check::of("the node is well", healthy(copy)).await,
        Check::of("tokens are signed, and verify with the published keys", tokens(copy)).await,
    ]
}

/// Reports whether an older backup and the log led to the same state. A difference would have aborted the restore, so
/// this cannot fail.
fn proven(report: &Value) -> Check {
    const WHAT: &str = "the backup before it and the log lead to the same state";
    let Some(proven) = report.get("proven").filter(|proven| proven.is_object()) else {
        return Check::new(WHAT, Verdict::Skipped, "no older backup and log lead to this one", 0.0);
    };
    let seen = format!("{} and {} log segments", cell(proven, "from"), cell(proven, "segments"));
    Check::new(WHAT, Verdict::Holds, seen, proven.get("seconds").and_then(Value::as_f64).unwrap_or_default())
}

/// Reports a check that the restore ran itself. The list `name` in its report holds the errors, and `seen` describes
/// what was checked.
fn listed(what: &'static str, report: &Value, name: &str, seen: String) -> Check {
    let faults: Vec<&str> = list(report, name).iter().filter_map(Value::as_str).collect();
    match faults.as_slice() {
        [] => Check::new(what, Verdict::Holds, seen, 0.0),
        faults => Check::new(what, Verdict::Fails, faults.join("; "), 0.0),
    }
}

fn consistent(report: &Value) -> Check {
    let records = ["people", "groups", "memberships", "clients"].map(|name| report.get(name).and_then(Value::as_u64));
    let seen = format!("{} records", records.into_iter().flatten().sum::<u64>());
    listed("all records fit together", report, "faults", seen)
}

fn chained(report: &Value) -> Check {
    listed("the audit chains hold", report, "broken_chains", format!("{} events", cell(report, "audit_events")))
}

async fn healthy(copy: &RestoredCopy) -> Result<String, Failure> {
    let status = copy.operator.call(Call::ask(&STATUS, &[])).await?;
    let found = doctor::findings(&alone(status.clone()), doctor::wall_ms());
    let summary = status.pointer("/health/summary").and_then(Value::as_str).unwrap_or_default();
    if found.is_empty() { Ok(summary.to_owned()) } else { Err(Failure::Disagreement(found.join("; "))) }
}

/// Removes from a status the findings that matter for a running cluster but never for a copy: too few voters, custody
/// of the bundle, held end dates, reverted restrictions and backups.
fn alone(mut status: Value) -> Value {
    if let Some(status) = status.as_object_mut() {
        status.retain(|name, _| {
            !["members", "held_end_dates", "reverted_restrictions"].contains(&name.as_str())
                && !name.starts_with("backup")
        });
        status.insert("custody_confirmed".to_owned(), json!(true));
    }
    if let Some(Value::Array(findings)) = status.pointer_mut("/health/findings") {
        findings.retain(|finding| !cell(finding, "code").starts_with("backup"));
    }
    status
}

async fn realms(copy: &RestoredCopy) -> Result<Vec<Value>, Failure> {
    let answer = copy.operator.call(Call::ask(&LIST, &[])).await?;
    Ok(list(&answer, "realms").to_vec())
}

async fn tokens(copy: &RestoredCopy) -> Result<String, Failure> {
    let realms = realms(copy).await?;
    if copy.report.get("realms") != Some(&json!(realms.len())) {
        let (served, restored) = (realms.len(), cell(&copy.report, "realms"));
        return Err(Failure::Disagreement(format!("the node serves {served} realms, but {restored} were restored")));
    }
    for realm in &realms {
        let failed = |why: String| Failure::Disagreement(format!("realm {}: {why}", cell(realm, "id")));
        sign_and_verify(copy, realm).await.map_err(failed)?;
    }
    Ok(format!("a new token in each of {} realms", realms.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_needs_neither_more_voters_nor_backups() {
        let finding = |code: &str| json!({ "code": code, "what": code, "remedy": "see to it" });
        let status = json!({
            "custody_confirmed": false, "held_end_dates": 3, "reverted_restrictions": 2,
            "members": [{ "id": 1, "voter": true }],
            "health": { "findings": [finding("backup-late"), finding("disk-low")] },
        });
        assert_eq!(doctor::findings(&alone(status), 0), ["disk-low: see to it"]);
    }

    #[test]
    fn a_check_that_could_not_be_made_is_no_failure() {
        assert_eq!(proven(&json!({ "proven": null })).verdict, Verdict::Skipped);
        let proof = json!({ "proven": { "from": "b1", "segments": 2, "seconds": 1.5 } });
        let held = proven(&proof);
        assert_eq!((held.verdict, held.seen.as_str(), held.seconds), (Verdict::Holds, "b1 and 2 pieces of log", 1.5));
        let broken = consistent(&json!({ "faults": ["one", "two"] }));
        assert_eq!((broken.verdict, broken.seen.as_str()), (Verdict::Fails, "one; two"));
    }
}
