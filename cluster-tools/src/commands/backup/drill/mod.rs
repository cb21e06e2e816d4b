//! `woadctl backup drill`: restores a backup into a temporary copy and checks it.

mod check;
mod tokens;

use std::path::PathBuf;
use std::time::Instant;

use clap::Args;
use serde_json::{Value, json};

use self::check::{CheckVerdict, DrillCheck};
use super::restore_source::RestoreSourceArgs;
use super::restored_copy::{CopyOptions, with_restored_copy};
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{format_cell, render_columns};
use crate::units;

#[derive(Args)]
pub(crate) struct DrillArgs {
    #[command(flatten)]
    source: RestoreSourceArgs,
    /// Keep the copy in this new directory, with the configuration that it ran with. It contains all secrets of the
    /// cluster.
    #[arg(long, value_name = "DIR", conflicts_with = "scratch")]
    keep: Option<PathBuf>,
}

pub(super) async fn run(operator: &OperatorContext, args: DrillArgs) -> Result<(), CliError> {
    let started = Instant::now();
    let options = CopyOptions { keep_dir: args.keep.as_deref(), verify_replay: true, ..CopyOptions::default() };
    let drill = with_restored_copy(&args.source, options, operator, async |copy| {
        let checks = check::run_all(copy).await;
        let restore = [("restore", copy.restore_duration), ("start", copy.startup_duration)];
        let mut report = copy.report.clone();
        if let Some(report) = report.as_object_mut() {
            let seconds = restore.map(|(name, elapsed)| (name.to_owned(), json!(elapsed.as_secs_f64())));
            report.insert("seconds".to_owned(), Value::Object(seconds.into_iter().collect()));
        }
        Ok((report, checks))
    });
    let (mut report, checks) = drill.await?;
    let failed = checks.iter().filter(|check| check.verdict == CheckVerdict::Fails).count();
    let total = started.elapsed().as_secs_f64();
    if let Some(report) = report.as_object_mut() {
        report.insert("restorable".to_owned(), json!(failed == 0));
        report.insert("checks".to_owned(), json!(checks));
        report.insert("kept_in".to_owned(), json!(args.keep));
        if let Some(Value::Object(seconds)) = report.get_mut("seconds") {
            seconds.insert("total".to_owned(), json!(total));
        }
    }
    operator.output.print(&report, |report| render_report(report, &checks))?;
    match failed {
        0 => Ok(()),
        1 => Err(CliError::Backup("the drill failed: one check did not pass".to_owned())),
        several => Err(CliError::Backup(format!("the drill failed: {several} checks did not pass"))),
    }
}

/// Returns the table label of a check. JSON output keeps the check's name.
fn check_label(name: &str) -> &str {
    match name {
        "the backup before it and the log lead to the same state" => "the previous backup plus the log matches",
        "all records fit together" => "all records are consistent",
        "the audit chains hold" => "the audit chains are valid",
        "the node is well" => "the node is healthy",
        other => other,
    }
}

fn render_report(report: &Value, checks: &[DrillCheck]) -> String {
    let number_field = |name: &str| report.get(name).and_then(Value::as_u64).unwrap_or_default();
    let step_seconds =
        |name: &str| report.pointer(&format!("/seconds/{name}")).and_then(Value::as_f64).unwrap_or_default();
    let until = units::format_timestamp(number_field("time_ms")).unwrap_or_default();
    let age = units::format_relative_time(number_field("time_ms")).unwrap_or_default();
    let sealed = units::format_bytes(number_field("sealed_bytes"));
    let state_size = units::format_bytes(number_field("plain_bytes"));
    let rows = checks.iter().map(|check| {
        let verdict = match check.verdict {
            CheckVerdict::Holds => "yes",
            CheckVerdict::Fails => "NO",
            CheckVerdict::Skipped => "-",
        };
        let label = check_label(check.name).to_owned();
        vec![label, verdict.to_owned(), format!("{:.1} s", check.seconds), check.details.clone()]
    });
    let checks = render_columns(&["CHECK", "PASSED", "DURATION", "DETAILS"], &rows.collect::<Vec<_>>());
    let verdict = if report.get("restorable") == Some(&json!(true)) {
        "the backup can be restored"
    } else {
        "THE BACKUP CANNOT BE RELIED ON"
    };
    let copy_note = match report.get("kept_in").and_then(Value::as_str) {
        Some(dir) => format!("\nthe copy is in {dir}; start it with: woad --config {dir}/woad.toml\n"),
        None => String::new(),
    };
    format!(
        "backup   {} of cluster {}, {sealed} (state: {state_size}), and {}\nup to    {until} ({age}), \
         log entry {}\ncontents {}, {}, {}, {}, {}\ntook     {:.1} s to \
         restore, {:.1} s to start, {:.1} s in total\n\n{checks}\n{verdict}\n{copy_note}",
        format_cell(report, "backup"),
        format_cell(report, "cluster"),
        units::pluralise(number_field("segments"), "log segment"),
        number_field("index"),
        units::pluralise(number_field("realms"), "realm"),
        units::pluralise(number_field("people"), "user"),
        units::pluralise(number_field("groups"), "group"),
        units::pluralise(number_field("memberships"), "membership"),
        units::pluralise(number_field("clients"), "client"),
        step_seconds("restore"),
        step_seconds("start"),
        step_seconds("total"),
    )
}
