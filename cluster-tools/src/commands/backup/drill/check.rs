//! The checks that a restore drill runs on the restored copy.

use std::time::Instant;

use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::cluster::STATUS;
use woad_admin_api::realm::LIST;

use super::tokens::sign_and_verify;
use crate::admin::ApiCall;
use crate::commands::backup::restored_copy::RestoredCopy;
use crate::commands::cluster::doctor;
use crate::error::CliError;
use crate::table::{array_field, format_cell};

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum CheckVerdict {
    Holds,
    Fails,
    /// There was nothing to check.
    Skipped,
}

/// One check of a restore drill, with its result.
#[derive(Clone, Debug, Serialize)]
pub(super) struct DrillCheck {
    #[serde(rename = "check")]
    pub(super) name: &'static str,
    pub(super) verdict: CheckVerdict,
    /// The details that the check observed.
    #[serde(rename = "seen")]
    pub(super) details: String,
    pub(super) seconds: f64,
}

impl DrillCheck {
    fn new(check_name: &'static str, verdict: CheckVerdict, details: impl Into<String>, seconds: f64) -> Self {
        Self { name: check_name, verdict, details: details.into(), seconds }
    }

    async fn run(check_name: &'static str, check: impl Future<Output = Result<String, CliError>>) -> Self {
        let started = Instant::now();
        let (verdict, details) = match check.await {
            Ok(details) => (CheckVerdict::Holds, details),
            Err(failure) => (CheckVerdict::Fails, failure.to_string()),
        };
        Self::new(check_name, verdict, details, started.elapsed().as_secs_f64())
    }
}

/// Runs all checks, even after one has failed.
pub(super) async fn run_all(copy: &RestoredCopy) -> Vec<DrillCheck> {
    vec![
        check_replay(&copy.report),
        check_consistency(&copy.report),
        check_audit_chains(&copy.report),
        DrillCheck::run("the node is well", check_health(copy)).await,
        DrillCheck::run("tokens are signed, and verify with the published keys", check_tokens(copy)).await,
    ]
}

/// Reports whether an older backup and the log led to the same state. A difference would have aborted the restore, so
/// this cannot fail.
fn check_replay(report: &Value) -> DrillCheck {
    const CHECK_NAME: &str = "the backup before it and the log lead to the same state";
    let Some(replay) = report.get("proven").filter(|replay| replay.is_object()) else {
        return DrillCheck::new(CHECK_NAME, CheckVerdict::Skipped, "no older backup and log lead to this one", 0.0);
    };
    let details = format!("{} and {} log segments", format_cell(replay, "from"), format_cell(replay, "segments"));
    DrillCheck::new(
        CHECK_NAME,
        CheckVerdict::Holds,
        details,
        replay.get("seconds").and_then(Value::as_f64).unwrap_or_default(),
    )
}

/// Reports a check that the restore ran itself. The list `name` in its report holds the errors, and `details` describes
/// what was checked.
fn check_from_report(check_name: &'static str, report: &Value, name: &str, details: String) -> DrillCheck {
    let errors: Vec<&str> = array_field(report, name).iter().filter_map(Value::as_str).collect();
    match errors.as_slice() {
        [] => DrillCheck::new(check_name, CheckVerdict::Holds, details, 0.0),
        errors => DrillCheck::new(check_name, CheckVerdict::Fails, errors.join("; "), 0.0),
    }
}

fn check_consistency(report: &Value) -> DrillCheck {
    let records = ["people", "groups", "memberships", "clients"].map(|name| report.get(name).and_then(Value::as_u64));
    let details = format!("{} records", records.into_iter().flatten().sum::<u64>());
    check_from_report("all records fit together", report, "faults", details)
}

fn check_audit_chains(report: &Value) -> DrillCheck {
    check_from_report(
        "the audit chains hold",
        report,
        "broken_chains",
        format!("{} events; archived events are not read", format_cell(report, "audit_events")),
    )
}

async fn check_health(copy: &RestoredCopy) -> Result<String, CliError> {
    let status = copy.operator.call(ApiCall::new(&STATUS, &[])).await?;
    let problems = doctor::collect_findings(&without_operational_findings(status.clone()), doctor::wall_clock_ms());
    let summary = status.pointer("/health/summary").and_then(Value::as_str).unwrap_or_default();
    if problems.is_empty() { Ok(summary.to_owned()) } else { Err(CliError::VerificationFailed(problems.join("; "))) }
}

/// Removes from a status the findings that matter for a running cluster but never for a copy: too few voters, custody
/// of the bundle, held end times, reverted restrictions, overdue purges, audit archives and backups.
fn without_operational_findings(mut status: Value) -> Value {
    if let Some(status) = status.as_object_mut() {
        status.retain(|name, _| {
            !["members", "held_end_dates", "reverted_restrictions", "overdue_purges", "realm_restores", "audit_chains"]
                .contains(&name.as_str())
                && !name.starts_with("backup")
        });
        status.insert("custody_confirmed".to_owned(), json!(true));
    }
    if let Some(Value::Array(findings)) = status.pointer_mut("/health/findings") {
        findings.retain(|finding| !format_cell(finding, "code").starts_with("backup"));
    }
    status
}

async fn list_realms(copy: &RestoredCopy) -> Result<Vec<Value>, CliError> {
    let response = copy.operator.call(ApiCall::new(&LIST, &[])).await?;
    Ok(array_field(&response, "realms").to_vec())
}

/// Counts the deleted realms that can be recovered. They are restored, but not served.
async fn count_recoverable_realms(copy: &RestoredCopy) -> Result<usize, CliError> {
    let response = copy.operator.call(ApiCall::new(&LIST, &[])).await?;
    Ok(array_field(&response, "deleted").iter().filter(|realm| realm.get("purging") == Some(&json!(false))).count())
}

async fn check_tokens(copy: &RestoredCopy) -> Result<String, CliError> {
    let realms = list_realms(copy).await?;
    let restored_count = realms.len() + count_recoverable_realms(copy).await?;
    if copy.report.get("realms") != Some(&json!(restored_count)) {
        let served_count = realms.len();
        let restored = format_cell(&copy.report, "realms");
        return Err(CliError::VerificationFailed(format!(
            "the node serves {served_count} realms, but {restored} were restored"
        )));
    }
    for realm in &realms {
        let realm_error =
            |reason: String| CliError::VerificationFailed(format!("realm {}: {reason}", format_cell(realm, "id")));
        sign_and_verify(copy, realm).await.map_err(realm_error)?;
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
        assert_eq!(doctor::collect_findings(&without_operational_findings(status), 0), ["disk-low: see to it"]);
    }

    #[test]
    fn skipped_check_is_not_a_failure() {
        assert_eq!(check_replay(&json!({ "proven": null })).verdict, CheckVerdict::Skipped);
        let proof = json!({ "proven": { "from": "b1", "segments": 2, "seconds": 1.5 } });
        let passed = check_replay(&proof);
        assert_eq!(
            (passed.verdict, passed.details.as_str(), passed.seconds),
            (CheckVerdict::Holds, "b1 and 2 log segments", 1.5)
        );
        let broken = check_consistency(&json!({ "faults": ["one", "two"] }));
        assert_eq!((broken.verdict, broken.details.as_str()), (CheckVerdict::Fails, "one; two"));
    }
}
