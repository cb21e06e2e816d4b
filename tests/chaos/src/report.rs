//! The chaos tests' output: a line per scenario as it finishes, a table at the end, and the same results as JSON.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Result;
use serde_json::{Value, json};

use crate::scenario::Scenario;
use crate::scenario_run::ScenarioStats;
use crate::verdict::Verdict;

/// The maximum number of violations printed for one scenario.
const MAX_VIOLATIONS_SHOWN: usize = 5;

/// Prints a line on standard output. Write errors are ignored: a reader that closed the pipe does not need the line.
pub(crate) fn print_line(text: &str) {
    let mut out = std::io::stdout().lock();
    let _ = writeln!(out, "{text}").and_then(|()| out.flush());
}

/// Prints a failure with the prefix by which `tests/quick.rs` finds it.
pub(crate) fn print_failure(text: &str) {
    print_line(&format!("failed: {text}"));
}

/// The result of running one scenario.
pub(crate) struct ScenarioReport {
    pub(crate) scenario: &'static Scenario,
    pub(crate) stats: ScenarioStats,
    pub(crate) verdict: Verdict,
    pub(crate) duration: Duration,
}

fn format_seconds(duration: Duration) -> String {
    format!("{:.2} s", duration.as_secs_f64())
}

impl ScenarioReport {
    fn to_table_row(&self) -> [String; 10] {
        let stats = &self.stats;
        [
            self.scenario.fault_ids.join(" "),
            self.scenario.name.to_owned(),
            stats.fault_activations.to_string(),
            stats.acknowledged_writes.to_string(),
            stats.lost_writes.to_string(),
            stats.checked_histories.to_string(),
            format_seconds(stats.longest_outage),
            format_seconds(stats.recovery_time),
            format_seconds(self.duration),
            self.verdict.label().to_owned(),
        ]
    }

    fn details(&self) -> Vec<String> {
        [self.stats.notes.clone(), self.failure_reasons()].concat()
    }

    /// Returns the reasons why the scenario did not pass.
    fn failure_reasons(&self) -> Vec<String> {
        let mut lines = Vec::new();
        match &self.verdict {
            Verdict::Pass => {}
            Verdict::Fail(violations) => {
                lines.extend(violations.iter().take(MAX_VIOLATIONS_SHOWN).map(ToString::to_string));
                if violations.len() > MAX_VIOLATIONS_SHOWN {
                    lines.push(format!("… and {} more", violations.len() - MAX_VIOLATIONS_SHOWN));
                }
            }
            Verdict::NotExercised(reason) | Verdict::Broken(reason) => lines.push(reason.clone()),
            Verdict::NotPossible(reason) => lines.push((*reason).to_owned()),
        }
        lines
    }

    /// Prints the scenario's verdict and details.
    pub(crate) fn print_progress(&self) {
        let line = format!(
            "{:<8} {:<60} {} in {}",
            self.scenario.fault_ids.join(" "),
            self.scenario.name,
            self.verdict.label(),
            format_seconds(self.duration)
        );
        print_line(&line);
        for detail in self.details() {
            print_line(&format!("         {detail}"));
        }
    }

    fn to_json(&self) -> Value {
        let stats = &self.stats;
        json!({
            "faults": self.scenario.fault_ids,
            "name": self.scenario.name,
            "activated": stats.fault_activations,
            "acknowledged": stats.acknowledged_writes,
            "lost": stats.lost_writes,
            "operations": stats.operations,
            "unknown": stats.unknown_outcomes,
            "histories": stats.checked_histories,
            "longest_unavailability_ms": u64::try_from(stats.longest_outage.as_millis()).unwrap_or(u64::MAX),
            "time_to_heal_ms": u64::try_from(stats.recovery_time.as_millis()).unwrap_or(u64::MAX),
            "took_ms": u64::try_from(self.duration.as_millis()).unwrap_or(u64::MAX),
            "verdict": self.verdict.label(),
            "details": self.details(),
        })
    }
}

/// Prints the table of results and writes the JSON report to the artifacts directory. Returns the exit status.
pub(crate) fn print_summary(
    finished: &[ScenarioReport],
    elapsed: Duration,
    part: Option<(usize, usize)>,
) -> Result<u8> {
    let headings = [
        "fault",
        "what",
        "times",
        "acknowledged",
        "lost",
        "histories",
        "unavailable",
        "recovered in",
        "took",
        "verdict",
    ];
    let mut lines = vec![headings.map(str::to_owned)];
    lines.extend(finished.iter().map(ScenarioReport::to_table_row));
    let mut widths = [0; 10];
    for line in &lines {
        for (width, cell) in widths.iter_mut().zip(line) {
            *width = cell.chars().count().max(*width);
        }
    }
    print_line("");
    for line in &lines {
        let cells = line.iter().zip(widths).map(|(cell, width)| format!("{cell:<width$}"));
        print_line(cells.collect::<Vec<_>>().join("  ").trim_end());
    }
    let sum =
        |field: fn(&ScenarioStats) -> usize| finished.iter().map(|finished| field(&finished.stats)).sum::<usize>();
    let count = |status| finished.iter().filter(|finished| finished.verdict.exit_status() == status).count();
    let skipped = finished.iter().filter(|finished| matches!(finished.verdict, Verdict::NotPossible(_))).count();
    let passed = count(0) - skipped;
    let failed = count(1);
    let broken = count(2);
    let acknowledged = sum(|stats| stats.acknowledged_writes);
    let lost = sum(|stats| stats.lost_writes);
    let operations = sum(|stats| stats.operations);
    let histories = sum(|stats| stats.checked_histories);
    print_line("");
    print_line(&format!(
        "{} scenarios in {:.0} s: {passed} passed, {skipped} not possible here, {failed} failed or not \
         exercised, {broken} broken; {operations} operations, {acknowledged} acknowledged writes, {lost} lost, \
         {histories} histories checked",
        finished.len(),
        elapsed.as_secs_f64(),
    ));
    let mut accepted = BTreeMap::new();
    for kind in finished.iter().flat_map(|finished| &finished.stats.accepted_kinds) {
        *accepted.entry(kind).or_insert(0_usize) += 1;
    }
    print_line(&format!("single-use credentials presented several times and accepted: {accepted:?}"));
    if let Some(dir) = std::env::var_os("WOAD_ARTIFACTS") {
        let name =
            part.map_or_else(|| "chaos.json".to_owned(), |(part, parts)| format!("chaos-{part}-of-{parts}.json"));
        let path = PathBuf::from(dir).join(name);
        let rows: Vec<Value> = finished.iter().map(ScenarioReport::to_json).collect();
        std::fs::write(&path, serde_json::to_vec_pretty(&json!({"rows": rows}))?)?;
        print_line(&format!("wrote {}", path.display()));
    }
    for failed in finished.iter().filter(|finished| finished.verdict.exit_status() != 0) {
        print_failure(&format!("{}: {}", failed.scenario.fault_ids.join(" "), failed.failure_reasons().join("; ")));
    }
    Ok(finished.iter().map(|finished| finished.verdict.exit_status()).max().unwrap_or_default())
}
