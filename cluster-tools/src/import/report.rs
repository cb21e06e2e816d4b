//! The parity report: how much of each kind came along, and every row that did not, or not as it was.

use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::import::State;

use crate::table::columns;

/// What a line says of its row. They are listed in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) enum Verdict {
    /// Somebody should act on it now.
    #[serde(rename = "see to this")]
    Urgent,
    /// It is not in the realm.
    #[serde(rename = "not carried")]
    NotCarried,
    /// It is, but not as the source has it.
    #[serde(rename = "altered")]
    Altered,
    /// An earlier run brought it, and what the realm has now stays.
    #[serde(rename = "kept")]
    Kept,
    /// It is of no use here.
    #[serde(rename = "left behind")]
    LeftBehind,
}

#[derive(Serialize)]
struct Line {
    verdict: Verdict,
    /// Where in the source: a table and a row's id, a file and a line.
    place: String,
    /// What people call it.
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

/// See the module's documentation.
#[derive(Default)]
pub(crate) struct Report {
    counts: Vec<Count>,
    lines: Vec<Line>,
}

impl Report {
    /// Adds a line. None of its texts may hold a secret.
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

    /// Rows that are not in the realm.
    pub(crate) fn missing(&self) -> usize {
        self.lines.iter().filter(|line| line.verdict == Verdict::NotCarried).count()
    }

    /// Whether the realm had some of the people already.
    pub(crate) fn met_people(&self) -> bool {
        self.counts.iter().any(|count| count.kind == "people" && count.there + count.kept != 0)
    }

    /// For programs.
    pub(crate) fn sorted(&mut self, dry_run: bool) -> Value {
        // Requests end in any order. Shorter first, so that row 9 comes before row 10.
        let order = |line: &Line| {
            let table = line.place.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            (line.verdict, table, line.place.len(), line.place.clone(), line.what.clone())
        };
        self.lines.sort_by_cached_key(order);
        json!({ "dry_run": dry_run, "counts": self.counts, "lines": self.lines })
    }

    /// For people.
    pub(crate) fn table(report: &Value) -> String {
        let rows = |name, members: &[&str]| crate::table::rows(report, name, members);
        let mut out = String::new();
        // One to a line, and never cut: people work through these.
        for line in rows("lines", &["verdict", "place", "what", "why"]) {
            let [verdict, place, what, why] = line.as_slice() else { continue };
            let named = [place, what].into_iter().filter(|text| !["", "-"].contains(&text.as_str()));
            out.extend([verdict, ": ", &named.cloned().collect::<Vec<_>>().join(", "), ": ", why, "\n"]);
        }
        let carried = if crate::table::is(report, "dry_run") { "WOULD BE CARRIED" } else { "CARRIED" };
        let counts = rows("counts", &["kind", "carried", "there", "kept", "not_carried"]);
        out.push_str(if out.is_empty() { "" } else { "\n" });
        out + &columns(&["KIND", carried, "WERE THERE", "KEPT AS THEY ARE HERE", "REFUSED"], &counts)
    }
}
