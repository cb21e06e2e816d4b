//! `woadctl backup drill`: restores a backup into a temporary copy and checks it.

use std::path::PathBuf;
use std::time::Instant;

use clap::Args;
use serde_json::{Value, json};

use super::check::{self, Check, Verdict};
use super::copy::{How, with_copy};
use super::source::SourceArgs;
use crate::commands::Operator;
use crate::failure::Failure;
use crate::table::{cell, columns};
use crate::units;

#[derive(Args)]
pub(crate) struct DrillArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Keep the copy in this new directory, with the configuration that it ran with. It contains all secrets of the
    /// cluster.
    #[arg(long, value_name = "FOLDER", conflicts_with = "scratch")]
    keep: Option<PathBuf>,
}

pub(in crate::commands) async fn run(operator: &Operator, args: DrillArgs) -> Result<(), Failure> {
    let begun = Instant::now();
    let how = How { keep: args.keep.as_deref(), prove: true, ..How::default() };
    let drilled = with_copy(&args.source, how, operator, async |copy| {
        let checks = check::all(copy).await;
        let restore = [("restore", copy.restored_in), ("start", copy.started_in)];
        let mut report = copy.report.clone();
        if let Some(report) = report.as_object_mut() {
            let seconds = restore.map(|(name, took)| (name.to_owned(), json!(took.as_secs_f64())));
            report.insert("seconds".to_owned(), Value::Object(seconds.into_iter().collect()));
        }
        Ok((report, checks))
    });
    let (mut report, checks) = drilled.await?;
    let failed = checks.iter().filter(|check| check.verdict == Verdict::Fails).count();
    let total = begun.elapsed().as_secs_f64();
    if let Some(report) = report.as_object_mut() {
        report.insert("restorable".to_owned(), json!(failed == 0));
        report.insert("checks".to_owned(), json!(checks));
        report.insert("kept_in".to_owned(), json!(args.keep));
        if let Some(Value::Object(seconds)) = report.get_mut("seconds") {
            seconds.insert("total".to_owned(), json!(total));
        }
    }
    operator.output.show(&report, |report| table(report, &checks))?;
    match failed {
        0 => Ok(()),
        1 => Err(Failure::Backup("the drill failed: one check did not pass".to_owned())),
        several => Err(Failure::Backup(format!("the drill failed: {several} checks did not pass"))),
    }
}

fn table(report: &Value, checks: &[Check]) -> String {
    let number = |name: &str| report.get(name).and_then(Value::as_u64).unwrap_or_default();
    let seconds = |name: &str| report.pointer(&format!("/seconds/{name}")).and_then(Value::as_f64).unwrap_or_default();
    let until = units::moment(number("time_ms")).unwrap_or_default();
    let age = units::from_now(number("time_ms")).unwrap_or_default();
    let (sealed, plain) = (units::bytes(number("sealed_bytes")), units::bytes(number("plain_bytes")));
    let rows = checks.iter().map(|check| {
        let verdict = match check.verdict {
            Verdict::Holds => "yes",
            Verdict::Fails => "NO",
            Verdict::Skipped => "-",
        };
        vec![check.what.to_owned(), verdict.to_owned(), format!("{:.1} s", check.seconds), check.seen.clone()]
    });
    let checks = columns(&["CHECK", "HOLDS", "TOOK", "SEEN"], &rows.collect::<Vec<_>>());
    let verdict = if report.get("restorable") == Some(&json!(true)) {
        "the backup can be restored"
    } else {
        "THE BACKUP CANNOT BE RELIED ON"
    };
    let kept = match report.get("kept_in").and_then(Value::as_str) {
        Some(folder) => format!("\nthe copy is in {folder}; start it with: woad --config {folder}/woad.toml\n"),
        None => String::new(),
    };
    format!(
        "backup   {} of cluster {}, {sealed} (state: {plain}), and {} log segments\nup to    {until} ({age}), \
         log entry {}\nholds    {} realms, {} users, {} groups, {} memberships, {} clients\ntook     {:.1} s to \
         restore, {:.1} s to start, {:.1} s in total\n\n{checks}\n{verdict}\n{kept}",
        cell(report, "backup"),
        cell(report, "cluster"),
        number("segments"),
        number("index"),
        number("realms"),
        number("people"),
        number("groups"),
        number("memberships"),
        number("clients"),
        seconds("restore"),
        seconds("start"),
        seconds("total"),
    )
}
