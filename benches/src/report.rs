//! The results table.

use std::fmt;
use std::io::{self, Write as _};
use std::time::Duration;

use serde_json::{Value, json};

use crate::bottleneck::WaitCause;
use crate::flush_latency::FlushLatency;
use crate::load::{RunSeries, RunStats};
use crate::machine::MachineLoad;
use crate::measure::ClusterRuns;
use crate::plot::{self, ChartPanel};

/// The CPU usage of a process during a run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CpuShare {
    /// The percentage of one CPU.
    pub(crate) percent: f64,
    micros_per_request: f64,
}

impl CpuShare {
    pub(crate) fn new(cpu: Duration, rate: &RunStats) -> Self {
        Self {
            percent: cpu.as_secs_f64() / rate.elapsed.as_secs_f64() * 100.0,
            micros_per_request: cpu.as_secs_f64() * 1e6 / f64::from(rate.requests.max(1)),
        }
    }
}

impl fmt::Display for CpuShare {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.0}% of a core, {:.0} µs per request", self.percent, self.micros_per_request)
    }
}

/// Formats a duration in microseconds or milliseconds, whichever suits it.
pub(crate) fn format_duration(duration: Duration) -> String {
    match duration.as_secs_f64() {
        seconds if seconds < 0.001 => format!("{:.0} µs", seconds * 1e6),
        seconds => format!("{:.1} ms", seconds * 1e3),
    }
}

/// A row of the table, with notes below it.
pub(crate) struct ResultRow {
    name: String,
    formatted_value: String,
    /// The lowest and the highest value of several runs.
    spread: Option<(f64, f64)>,
    p50: String,
    p99: String,
    /// The resource that limited the result.
    bottleneck: String,
    comparison: String,
    notes: Vec<String>,
    value: f64,
    unit: String,
    peers: Vec<Value>,
    /// Whether an earlier release was faster.
    is_regression: bool,
}

impl ResultRow {
    pub(crate) fn new(name: impl Into<String>, measurement: f64, unit: &str) -> Self {
        Self {
            name: name.into(),
            formatted_value: format!("{measurement:.0} {unit}"),
            spread: None,
            p50: String::new(),
            p99: String::new(),
            bottleneck: String::new(),
            comparison: String::new(),
            notes: vec![],
            value: measurement,
            unit: unit.to_owned(),
            peers: vec![],
            is_regression: false,
        }
    }

    /// Adds the latency percentiles of a run.
    pub(crate) fn with_percentiles(self, rate: &RunStats) -> Self {
        Self { p50: format_duration(rate.p50), p99: format_duration(rate.p99), ..self }
    }

    /// Creates a row from the median run and the spread of a series.
    ///
    /// # Errors
    /// When there are no runs. The same applies to the methods that follow.
    pub(crate) fn from_series(name: impl Into<String>, rates: &RunSeries) -> anyhow::Result<Self> {
        let rate = rates.median()?;
        Ok(Self { spread: Some(rates.rate_range()), ..Self::new(name, rate.per_second, "/s").with_percentiles(&rate) })
    }

    /// Creates a row from cluster runs, including the bottleneck and each process's CPU usage.
    pub(crate) fn from_runs(
        name: impl Into<String>,
        runs: &ClusterRuns,
        wait_cause: WaitCause,
    ) -> anyhow::Result<Self> {
        let run = runs.median()?;
        Ok(Self::from_series(name, &runs.rates())?
            .with_bottleneck(run.usage.bottleneck(wait_cause))
            .with_note(run.shares.to_string()))
    }

    /// Creates a row for requests that write, and shows the cost of a flush, plus `delay` if there is one.
    pub(crate) fn from_durable_runs(
        name: impl Into<String>,
        runs: &ClusterRuns,
        flush: FlushLatency,
        delay: Option<Duration>,
    ) -> anyhow::Result<Self> {
        let added = delay.map_or_default(|delay| format!(" + {}", format_duration(delay)));
        let comparison =
            format!("fdatasync p50 {} p99 {}{added}", format_duration(flush.p50), format_duration(flush.p99));
        let run = runs.median()?;
        let row = Self::from_runs(name, runs, WaitCause::for_writes(run.in_flight))?;
        Ok(row.with_comparison(&comparison).with_note(run.apply.to_string()))
    }

    /// Sets the resource that limited the result.
    pub(crate) fn with_bottleneck(mut self, limit: impl Into<String>) -> Self {
        self.bottleneck = limit.into();
        self
    }

    /// Adds a peer's rate, from runs that alternated with ours, and the ratio of ours to it.
    pub(crate) fn with_peer(mut self, peer: &str, theirs: &RunSeries, ours: &RunSeries) -> anyhow::Result<Self> {
        let rate = theirs.median()?;
        let ratio = ours.median_ratio(theirs)?;
        let (lowest, highest) = theirs.rate_range();
        self.peers.push(json!({
            "peer": peer, "per_second": rate.per_second, "ratio": ratio, "p50_us": rate.p50.as_micros(),
            "p99_us": rate.p99.as_micros(), "lowest": lowest, "highest": highest,
        }));
        Ok(self.with_comparison(&format!(
            "{peer} {:.0} /s ({lowest:.0}–{highest:.0}, p99 {}), ratio {ratio:.2}",
            rate.per_second,
            format_duration(rate.p99)
        )))
    }

    /// Adds an earlier release's rate, from runs that alternated with ours, and flags a regression if ours is slower by
    /// more than the variation between runs.
    pub(crate) fn with_earlier_release(
        self,
        release: &str,
        theirs: &RunSeries,
        ours: &RunSeries,
    ) -> anyhow::Result<Self> {
        let (lowest, highest) = ours.ratio_confidence_interval(theirs)?;
        let verdict = match (lowest, highest) {
            (_, highest) if highest < 1.0 => "SLOWER",
            (lowest, _) if lowest > 1.0 => "faster",
            _ => "no significant difference",
        };
        let row = self.with_peer(release, theirs, ours)?;
        let row = row.with_note(format!("{lowest:.2} to {highest:.2} times as fast as {release}: {verdict}"));
        Ok(Self { is_regression: highest < 1.0, ..row })
    }

    /// Adds another rate for comparison, and the ratio of ours to it.
    pub(crate) fn with_peer_rate(mut self, label: &str, per_second: f64, ratio: f64) -> Self {
        self.peers.push(json!({"peer": label, "per_second": per_second, "ratio": ratio}));
        self.with_comparison(&format!("{label} {per_second:.0} /s, ratio {ratio:.2}"))
    }

    /// Adds the median latency of a series that alternated with ours, and the ratio of ours to it.
    pub(crate) fn with_peer_latency(
        mut self,
        label: &str,
        theirs: &RunSeries,
        ours: &RunSeries,
    ) -> anyhow::Result<Self> {
        let p50 = theirs.median()?.p50;
        let ratio = ours.median_latency_ratio(theirs)?;
        self.peers.push(json!({"peer": label, "p50_us": p50.as_micros(), "times": ratio}));
        Ok(self.with_comparison(&format!("{label} p50 {}, latency ratio {ratio:.2}", format_duration(p50))))
    }

    pub(crate) fn with_comparison(mut self, text: &str) -> Self {
        if !self.comparison.is_empty() {
            self.comparison.push_str("; ");
        }
        self.comparison.push_str(text);
        self
    }

    pub(crate) fn with_note(mut self, text: impl Into<String>) -> Self {
        self.notes.push(text.into());
        self
    }
}

/// The rows and charts that are printed at the end.
#[derive(Default)]
pub(crate) struct Report {
    rows: Vec<ResultRow>,
    panels: Vec<ChartPanel>,
}

impl Report {
    pub(crate) fn add(&mut self, row: ResultRow) {
        print_progress(format!("{}: {}  {}  {}", row.name, row.formatted_value, row.p50, row.comparison).trim_end());
        self.rows.push(row);
    }

    /// Returns the names of the rows in which an earlier release was faster.
    pub(crate) fn regressions(&self) -> Vec<String> {
        self.rows.iter().filter(|row| row.is_regression).map(|row| row.name.clone()).collect()
    }

    /// Adds a panel to the chart.
    pub(crate) fn add_panel(&mut self, panel: ChartPanel) {
        self.panels.push(panel);
    }

    /// Renders the chart, if it has any panels.
    pub(crate) fn render_svg(&self) -> anyhow::Result<Option<String>> {
        (!self.panels.is_empty()).then(|| plot::render(&self.panels)).transpose()
    }

    /// Returns the report as JSON.
    pub(crate) fn to_json(&self, heading: &str, machine_load: &MachineLoad) -> Value {
        let rows = self.rows.iter().map(|row| {
            json!({
                "what": row.name, "value": row.value, "unit": row.unit, "lowest": row.spread.map(|(lowest, _)| lowest),
                "highest": row.spread.map(|(_, highest)| highest), "p50": row.p50, "p99": row.p99,
                "limit": row.bottleneck, "peers": row.peers, "beside": row.comparison, "notes": row.notes,
            })
        });
        json!({
            "heading": heading, "valid": machine_load.valid, "foreign_share": machine_load.foreign_share,
            "rows": rows.collect::<Vec<_>>(),
            "curves": self.panels.iter().map(ChartPanel::to_json).collect::<Vec<_>>(),
        })
    }

    pub(crate) fn print(&self, heading: &str, machine_load: &MachineLoad) -> io::Result<()> {
        let format_spread = |row: &ResultRow| row.spread.map_or_default(|(from, to)| format!("{from:.0}–{to:.0}"));
        let column_width = |column: fn(&ResultRow) -> &str| {
            self.rows.iter().map(|row| column(row).chars().count()).max().unwrap_or_default()
        };
        let name = column_width(|row| &row.name);
        let figure = column_width(|row| &row.formatted_value);
        let limit = column_width(|row| &row.bottleneck).max(10);
        let mut out = io::stdout().lock();
        writeln!(out, "\n{heading}\n")?;
        writeln!(
            out,
            "{:name$}  {:>figure$}  {:>13}  {:>8}  {:>8}  {:limit$}  comparison",
            "benchmark", "median", "range", "p50", "p99", "bottleneck"
        )?;
        for row in &self.rows {
            let ResultRow {
                name: label, formatted_value: median, p50, p99, bottleneck: limit_text, comparison, ..
            } = row;
            let range = format_spread(row);
            let line = format!(
                "{label:name$}  {median:>figure$}  {range:>13}  {p50:>8}  {p99:>8}  {limit_text:limit$}  {comparison}"
            );
            writeln!(out, "{}", line.trim_end())?;
            for note in &row.notes {
                writeln!(out, "    {note}")?;
            }
        }
        let verdict = if machine_load.valid {
            "no other work disturbed the run"
        } else {
            "INVALID: the machine was busy with other work"
        };
        let MachineLoad { load_before, load_after, foreign_share, .. } = machine_load;
        let share = foreign_share * 100.0;
        writeln!(
            out,
            "\nload average {load_before:.2} before, {load_after:.2} after; other work used {share:.1}% of \
             the machine (kernel and disk included): {verdict}"
        )
    }
}

/// Prints a progress message to standard error.
pub(crate) fn print_progress(text: &str) {
    // If standard error is closed, there is nowhere left to report the error.
    let _ = writeln!(io::stderr(), "woad-benches: {text}");
}

/// Prints the error that aborted the benchmark.
pub(crate) fn print_error(text: &str) {
    print_progress(text);
}
