//! The import report: how many records of each kind were imported, and every row that was skipped or changed.

use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::import::ImportStatus;

use super::EmailForecast;
use crate::table::render_columns;

/// The outcome that a report line states for its row. Lines are listed in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) enum RowVerdict {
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
struct ReportLine {
    verdict: RowVerdict,
    /// The location in the source: a table and row ID, or a file and line.
    #[serde(rename = "place")]
    location: String,
    /// A human-readable label for the row.
    #[serde(rename = "what")]
    label: String,
    #[serde(rename = "why")]
    reason: String,
}

#[derive(Default, Serialize)]
struct KindCount {
    kind: &'static str,
    #[serde(rename = "carried")]
    imported: u64,
    #[serde(rename = "there")]
    existing: u64,
    kept: u64,
    #[serde(rename = "not_carried")]
    not_imported: u64,
}

/// Returns the label for a record kind or a verdict. Scripts rely on the values in JSON output, so those keep their
/// earlier wording.
pub(super) fn label_for(value: &str) -> &str {
    match value {
        "see to this" => "action required",
        "not carried" => "not imported",
        "altered" => "changed",
        "left behind" => "skipped",
        "person" => "user",
        "people" => "users",
        "rules of use" => "acceptable use policy",
        "identity managers" => "identity sources",
        "owners of clients" => "client owners",
        "approvals" => "consents",
        "roles of applications" => "application roles",
        "holders of roles" => "role assignments",
        other => other,
    }
}

/// The counts by kind, and a line for every row that was skipped or changed.
#[derive(Default)]
pub(crate) struct ImportReport {
    counts: Vec<KindCount>,
    lines: Vec<ReportLine>,
    pub(crate) emails: EmailForecast,
}

impl ImportReport {
    /// Adds a line. None of its texts may contain a secret.
    pub(crate) fn add_line(&mut self, verdict: RowVerdict, location: &str, label: &str, reason: impl Into<String>) {
        self.lines.push(ReportLine {
            verdict,
            location: location.to_owned(),
            label: label.to_owned(),
            reason: reason.into(),
        });
    }

    /// Counts a record that was sent.
    pub(super) fn count_record(&mut self, kind: &'static str, state: ImportStatus) {
        if self.counts.last().is_none_or(|last| last.kind != kind) {
            self.counts.push(KindCount { kind, ..KindCount::default() });
        }
        let Some(count) = self.counts.last_mut() else { return };
        *match state {
            ImportStatus::Carried => &mut count.imported,
            ImportStatus::There => &mut count.existing,
            ImportStatus::Differs => &mut count.kept,
            ImportStatus::Rejected | ImportStatus::Lacks => &mut count.not_imported,
        } += 1;
    }

    pub(crate) fn count_lines(&self, verdict: RowVerdict) -> usize {
        self.lines.iter().filter(|line| line.verdict == verdict).count()
    }

    /// Returns whether some of the users already existed in the realm.
    pub(crate) fn has_existing_users(&self) -> bool {
        self.counts.iter().any(|count| count.kind == "people" && count.existing + count.kept != 0)
    }

    /// Sorts the lines and returns the report as JSON.
    pub(crate) fn sort_and_serialize(&mut self, dry_run: bool) -> Value {
        // Requests complete in any order. Shorter locations sort first, so that row 9 comes before row 10.
        let sort_key = |line: &ReportLine| {
            let table = line.location.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            (line.verdict, table, line.location.len(), line.location.clone(), line.label.clone())
        };
        self.lines.sort_by_cached_key(sort_key);
        json!({ "dry_run": dry_run, "counts": self.counts, "lines": self.lines, "emails": self.emails.to_counts() })
    }

    /// Renders the JSON report as text.
    pub(crate) fn render(report: &Value) -> String {
        let report_rows = |name, keys: &[&str]| crate::table::extract_rows(report, name, keys);
        let mut out = String::new();
        // One entry per line, never truncated, because operators work through these.
        for line in report_rows("lines", &["verdict", "place", "what", "why"]) {
            let [verdict, location, label, reason] = line.as_slice() else { continue };
            let identifiers = [location, label].into_iter().filter(|text| !["", "-"].contains(&text.as_str()));
            out.extend([
                label_for(verdict),
                ": ",
                &identifiers.cloned().collect::<Vec<_>>().join(", "),
                ": ",
                reason,
                "\n",
            ]);
        }
        let imported = if crate::table::is_true(report, "dry_run") { "WOULD BE IMPORTED" } else { "IMPORTED" };
        let mut counts = report_rows("counts", &["kind", "carried", "there", "kept", "not_carried"]);
        for kind in counts.iter_mut().filter_map(|row| row.first_mut()) {
            *kind = label_for(kind).to_owned();
        }
        out.push_str(if out.is_empty() { "" } else { "\n" });
        out += &render_columns(&["KIND", imported, "ALREADY PRESENT", "KEPT UNCHANGED", "NOT IMPORTED"], &counts);
        let emails = report_rows("emails", &["subject", "count"]);
        if !emails.is_empty() {
            out.extend(["\n", &render_columns(&["EMAILS CAUSED BY NEW RECORDS", "UP TO"], &emails)]);
        } else if crate::table::is_true(report, "dry_run") {
            out.push_str("\nThe records that would be imported cause no emails.\n");
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_has_its_own_labels_and_json_keeps_its_values() {
        let mut report = ImportReport::default();
        report.add_line(RowVerdict::NotCarried, "line 3", "ben", "no email");
        report.count_record("people", ImportStatus::Carried);
        let dry_run = false;
        let json = report.sort_and_serialize(dry_run);
        assert_eq!(json["lines"][0]["verdict"], "not carried");
        assert_eq!(json["counts"][0]["kind"], "people");
        let table = ImportReport::render(&json);
        assert!(table.starts_with("not imported: line 3, ben: no email\n") && table.contains("\nusers  1 "), "{table}");
    }
}
