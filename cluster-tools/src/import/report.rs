//! The import report: how many records of each kind were imported, and every row that was skipped or changed.

use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::import::State;

use crate::table::columns;

/// The outcome that a report line states for its row. Lines are listed in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) enum Verdict {
    /// An administrator should act on this now.
    #[serde(rename = "see to this")]
    Urgent,
    /// The row was not imported.
    #[serde(rename = "not carried")]
    NotCarried,
    /// The row was imported, but differs from the source.
    #[serde(rename = "altered")]
    Altered,
    /// An earlier run imported the row, and the realm's current version is kept.
    #[serde(rename = "kept")]
    Kept,
    /// Woad has no use for the row.
    #[serde(rename = "left behind")]
    LeftBehind,
}

#[derive(Serialize)]
struct Line {
    verdict: Verdict,
    /// The location in the source: a table and row ID, or a file and line.
    place: String,
    /// A human-readable label for the row.
    what: String,
    why: String,
}

#[derive(Default, Serialize)]
struct Count {
    kind: &'static str,
    carried: u64,
    there: u64,
    kept: u64,
    not_carried: u64,
}

/// The counts by kind, and a line for every row that was skipped or changed.
#[derive(Default)]
pub(crate) struct Report {
    counts: Vec<Count>,
    lines: Vec<Line>,
}

impl Report {
    /// Adds a line. None of its texts may contain a secret.
    pub(crate) fn say(&mut self, verdict: Verdict, place: &str, what: &str, why: impl Into<String>) {
        self.lines.push(Line { verdict, place: place.to_owned(), what: what.to_owned(), why: why.into() });
    }

    /// Counts a record that was sent.
    pub(super) fn count(&mut self, kind: &'static str, state: State) {
        if self.counts.last().is_none_or(|last| last.kind != kind) {
            self.counts.push(Count { kind, ..Count::default() });
        }
        let Some(count) = self.counts.last_mut() else { return };
        *match state {
            State::Carried => &mut count.carried,
            State::There => &mut count.there,
            State::Differs => &mut count.kept,
            State::Refused | State::Lacks => &mut count.not_carried,
        } += 1;
    }

    /// Returns the number of rows that could not be imported.
    pub(crate) fn missing(&self) -> usize {
        self.lines.iter().filter(|line| line.verdict == Verdict::NotCarried).count()
    }

    /// Returns whether some of the users already existed in the realm.
    pub(crate) fn met_people(&self) -> bool {
        self.counts.iter().any(|count| count.kind == "people" && count.there + count.kept != 0)
    }

    /// Sorts the lines and returns the report as JSON.
    pub(crate) fn sorted(&mut self, dry_run: bool) -> Value {
        // Requests complete in any order. Shorter locations sort first, so that row 9 comes before row 10.
        let order = |line: &Line| {
            let table = line.place.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            (line.verdict, table, line.place.len(), line.place.clone(), line.what.clone())
        };
        self.lines.sort_by_cached_key(order);
        json!({ "dry_run": dry_run, "counts": self.counts, "lines": self.lines })
    }

    /// Renders the JSON report as text.
    pub(crate) fn table(report: &Value) -> String {
        let rows = |name, members: &[&str]| crate::table::rows(report, name, members);
        let mut out = String::new();
        // One entry per line, never truncated, because operators work through these.
        for line in rows("lines", &["verdict", "place", "what", "why"]) {
            let [verdict, place, what, why] = line.as_slice() else { continue };
            let named = [place, what].into_iter().filter(|text| !["", "-"].contains(&text.as_str()));
            out.extend([verdict, ": ", &named.cloned().collect::<Vec<_>>().join(", "), ": ", why, "\n"]);
        }
        let carried = if crate::table::is(report, "dry_run") { "WOULD BE CARRIED" } else { "CARRIED" };
        let counts = rows("counts", &["kind", "carried", "there", "kept", "not_carried"]);
        out.push_str(if out.is_empty() { "" } else { "\n" });
        out + &columns(&["KIND", carried, "ALREADY PRESENT", "KEPT UNCHANGED", "REFUSED"], &counts)
    }
}
