//! Rendering of the `woadctl top` view.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Paragraph, Row, Table, Widget};
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use super::sample::{Sample, SampleInterval};
use crate::commands::cluster::status::format_member_state;
use crate::table::{array_field, format_cell};
use crate::units::DAY_SECS;

/// Width of the output when there is no terminal.
const TEXT_WIDTH: u16 = 120;
/// Shown in place of a missing value.
const PLACEHOLDER: &str = "-";
const NODE_COLUMNS: [(&str, u16); 11] = [
    ("NODE", 6),
    ("STATE", 16),
    ("REQUESTS/s", 10),
    ("5xx/s", 6),
    ("99 %", 7),
    ("COMMIT", 7),
    ("IN FLIGHT", 9),
    ("MEMORY", 9),
    ("FREE DISK", 9),
    ("CLOCK", 8),
    ("CERTIFICATE", 11),
];
const TOKEN_COLUMNS: [(&str, u16); 3] = [("GRANT", 52), ("ISSUED/s", 10), ("REJECTED/s", 10)];

pub(super) struct TopView {
    health: Vec<String>,
    nodes: Vec<Vec<String>>,
    tokens: Vec<Vec<String>>,
    backup: String,
}

/// Wraps text at word boundaries into lines of at most `width` columns.
fn wrap_words(text: &str, width: u16) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut().filter(|line| line.width() + 1 + word.width() <= usize::from(width)) {
            Some(line) => {
                line.push(' ');
                line.push_str(word);
            }
            None => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Formats a value, or returns the placeholder if it is missing.
fn format_optional(value: Option<f64>, formatter: impl Fn(f64) -> String) -> String {
    value.map_or_else(|| PLACEHOLDER.to_owned(), formatter)
}

fn format_rate(value: f64) -> String {
    if value > 0.0 && value < 10.0 { format!("{value:.1}") } else { format!("{value:.0}") }
}

fn format_size(bytes: f64) -> String {
    let mebibytes = bytes / 1_048_576.0;
    if mebibytes < 1024.0 { format!("{mebibytes:.0} MiB") } else { format!("{:.1} GiB", mebibytes / 1024.0) }
}

fn format_milliseconds(seconds: f64) -> String {
    format!("{} ms", seconds * 1000.0)
}

/// Formats an age or a remaining time in minutes, hours or days.
fn format_time_span(seconds: f64) -> String {
    let day = Duration::from_secs(DAY_SECS).as_secs_f64();
    match seconds.abs() {
        magnitude if magnitude < 7200.0 => format!("{:.0} min", seconds / 60.0),
        magnitude if magnitude < 2.0 * day => format!("{:.0} h", seconds / 3600.0),
        _ => format!("{:.0} days", seconds / day),
    }
}

fn build_node_row(
    current: &Sample,
    interval: Option<SampleInterval<'_>>,
    member: &Value,
    now_seconds: f64,
) -> Vec<String> {
    let id = member.get("id").and_then(Value::as_u64).unwrap_or_default();
    let metric_value = |name: &str| current.metric(id, name);
    let is_responding = current.metric(id, "woad_requests_under_way").is_some();
    let interval = interval.filter(|_| is_responding);
    let request_rate = |matches_code: fn(&str) -> bool| {
        let rates = interval.as_ref()?.rates(id, "woad_http_requests_total").filter(|(code, _)| matches_code(code));
        Some(rates.fold(0.0, |total, (_, rate)| total + rate))
    };
    let format_p99 = |metric: &str| {
        format_optional(interval.as_ref().and_then(|samples| samples.quantile(id, metric, 0.99)), format_milliseconds)
    };
    let not_after =
        metric_value("woad_tls_certificate_not_after_timestamp_seconds").filter(|not_after| *not_after > 0.0);
    vec![
        id.to_string(),
        format_member_state(&current.status, member),
        format_optional(request_rate(|_| true), format_rate),
        format_optional(request_rate(|code| code.starts_with('5')), format_rate),
        format_p99("woad_http_request_seconds"),
        format_p99("woad_commit_seconds"),
        format_optional(metric_value("woad_requests_under_way"), |count| format!("{count:.0}")),
        format_optional(metric_value("woad_memory_used_bytes"), format_size),
        format_optional(metric_value("woad_disk_free_bytes"), format_size),
        format_optional(metric_value("woad_clock_offset_seconds"), |offset| format!("{offset:+.1} s")),
        format_optional(not_after, |not_after| format_time_span(not_after - now_seconds)),
    ]
}

/// Builds the rows of token rates by grant type, summed over all nodes.
fn build_token_rows(interval: SampleInterval<'_>, members: &[Value]) -> Vec<Vec<String>> {
    let mut grants: BTreeMap<&str, (f64, f64)> = BTreeMap::new();
    for id in members.iter().filter_map(|member| member.get("id").and_then(Value::as_u64)) {
        for (labels, rate) in interval.rates(id, "woad_tokens_total") {
            let Some((grant, outcome)) = labels.rsplit_once(' ') else { continue };
            let (issued, rejected) = grants.entry(grant).or_default();
            match outcome {
                "issued" => *issued += rate,
                _ => *rejected += rate,
            }
        }
    }
    let build_row = |(grant, (issued, rejected)): (&str, (f64, f64))| {
        vec![grant.to_owned(), format_rate(issued), format_rate(rejected)]
    };
    grants.into_iter().map(build_row).collect()
}

impl TopView {
    pub(super) fn new(current: &Sample, previous: Option<&Sample>) -> Self {
        let now_seconds = SystemTime::now().duration_since(UNIX_EPOCH).map_or_default(|current| current.as_secs_f64());
        let interval = previous.map(|previous| SampleInterval { previous, current });
        let members = array_field(&current.status, "members");
        let health = current.status.get("health");
        let findings = health.map_or_default(|health| array_field(health, "findings"));
        let findings = findings
            .iter()
            .map(|finding| format!("- {}: {}", format_cell(finding, "what"), format_cell(finding, "remedy")));
        let verified = members
            .iter()
            .filter_map(|member| current.metric(member.get("id")?.as_u64()?, "woad_backup_verified_timestamp_seconds"));
        let verified = verified.fold(0.0, f64::max);
        let backup = if verified > 0.0 {
            format!("{} old", format_time_span(now_seconds - verified))
        } else {
            "none".to_owned()
        };
        Self {
            health: std::iter::once(health.map_or_else(String::new, |health| format_cell(health, "summary")))
                .chain(findings)
                .collect(),
            nodes: members.iter().map(|member| build_node_row(current, interval, member, now_seconds)).collect(),
            tokens: interval.map_or_default(|interval| build_token_rows(interval, members)),
            backup: format!("Latest verified backup: {backup}"),
        }
    }

    /// Shows, above the last data, why it could not be refreshed.
    pub(super) fn show_error(&mut self, reason: &str) {
        self.health = vec![reason.to_owned()];
    }

    fn health_lines(&self, width: u16) -> Vec<String> {
        self.health.iter().flat_map(|text| wrap_words(text, width)).collect()
    }

    fn height(&self) -> u16 {
        // Two table headings, the backup line, and a blank line between each of the four sections.
        u16::try_from(self.health_lines(TEXT_WIDTH).len() + self.nodes.len() + self.tokens.len() + 6)
            .unwrap_or(u16::MAX)
    }

    /// Renders the view as plain text for a file or a pipe.
    pub(super) fn render_text(&self) -> String {
        let area = Rect::new(0, 0, TEXT_WIDTH, self.height());
        let mut buffer = Buffer::empty(area);
        self.render(area, &mut buffer);
        let to_line = |row: &[ratatui::buffer::Cell]| {
            let text: String = row.iter().map(ratatui::buffer::Cell::symbol).collect();
            format!("{}\n", text.trim_end())
        };
        buffer.content.chunks(usize::from(TEXT_WIDTH)).map(to_line).collect()
    }
}

fn build_table(columns: &[(&'static str, u16)], rows: &[Vec<String>]) -> Table<'static> {
    let widths = columns.iter().map(|(_, width)| Constraint::Length(*width));
    let head = Row::new(columns.iter().map(|(name, _)| *name)).style(Style::new().bold());
    Table::new(rows.iter().map(|row| Row::new(row.clone())), widths).header(head).column_spacing(2)
}

impl Widget for &TopView {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let text = self.health_lines(area.width);
        let fixed_height = |count: usize| Constraint::Length(u16::try_from(count).unwrap_or(u16::MAX));
        let parts = [
            fixed_height(text.len()),
            fixed_height(self.nodes.len() + 1),
            fixed_height(self.tokens.len() + 1),
            fixed_height(1),
        ];
        let [health_area, nodes, tokens, backup] = Layout::vertical(parts).spacing(1).areas(area);
        let text: Vec<Line<'_>> = text.iter().map(|line| Line::raw(line.as_str())).collect();
        Paragraph::new(text).render(health_area, buffer);
        Widget::render(build_table(&NODE_COLUMNS, &self.nodes), nodes, buffer);
        Widget::render(build_table(&TOKEN_COLUMNS, &self.tokens), tokens, buffer);
        Line::raw(self.backup.as_str()).render(backup, buffer);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use serde_json::json;

    use super::*;

    fn build_sample(sample_time: Instant, issued: f64, fast: f64) -> Sample {
        let member = |id: u64| json!({"id": id, "voter": true, "leader": id == 1});
        let stats = json!({
            "woad_requests_under_way": 3,
            "woad_http_requests_total 200": issued,
            "woad_http_request_seconds 0.001": fast,
            "woad_http_request_seconds 0.01": issued,
            "woad_http_request_seconds inf": issued,
            "woad_memory_used_bytes": 104_857_600,
            "woad_tokens_total client_credentials issued": issued,
        });
        let status = json!({"health": {"summary": "healthy", "findings": []}, "members": [member(1), member(2)]});
        let nodes = json!([{"node": 1, "figures": stats}, {"node": 2, "figures": null}]);
        Sample { taken_at: sample_time, status, stats: json!({ "nodes": nodes }) }
    }

    #[test]
    fn long_findings_wrap_at_word_boundaries() {
        assert_eq!(wrap_words("open the port, or correct it", 12), ["open the", "port, or", "correct it"]);
        assert_eq!(wrap_words("", 12), [""]);
    }

    #[test]
    fn counters_are_shown_as_rates_and_unresponsive_node_has_no_stats() {
        let start = Instant::now();
        let previous = build_sample(start, 100.0, 100.0);
        let current = build_sample(start + Duration::from_secs(2), 500.0, 200.0);
        let text = TopView::new(&current, Some(&previous)).render_text();
        let lines: Vec<Vec<&str>> = text.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(lines[0], ["healthy"]);
        assert_eq!(lines[3], ["1", "leader", "200", "0", "10", "ms", "-", "3", "100", "MiB", "-", "-", "-"], "{text}");
        assert_eq!(lines[4][..4], ["2", "up", "-", "-"], "{text}");
        assert_eq!(lines[7], ["client_credentials", "200", "0"], "{text}");
        assert_eq!(lines[9], ["Latest", "verified", "backup:", "none"], "{text}");
    }
}
