//! Rendering of the `woadctl top` view.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Paragraph, Row, Table, Widget};
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use super::look::{Between, Look};
use crate::commands::cluster::status::state;
use crate::table::{cell, list};

/// Width of the output when there is no terminal.
const WIDTH: u16 = 120;
/// Shown in place of a missing value.
const NONE: &str = "-";
const NODES: [(&str, u16); 11] = [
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
const TOKENS: [(&str, u16); 3] = [("GRANT", 52), ("ISSUED/s", 10), ("REFUSED/s", 10)];
const DAY: f64 = 86_400.0;

pub(super) struct View {
    verdict: Vec<String>,
    nodes: Vec<Vec<String>>,
    tokens: Vec<Vec<String>>,
    backup: String,
}

/// Wraps text at word boundaries into lines of at most `width` columns.
fn wrapped(text: &str, width: u16) -> Vec<String> {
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
fn shown(value: Option<f64>, show: impl Fn(f64) -> String) -> String {
    value.map_or_else(|| NONE.to_owned(), show)
}

fn rate(value: f64) -> String {
    if value > 0.0 && value < 10.0 { format!("{value:.1}") } else { format!("{value:.0}") }
}

fn size(bytes: f64) -> String {
    let mebibytes = bytes / 1_048_576.0;
    if mebibytes < 1024.0 { format!("{mebibytes:.0} MiB") } else { format!("{:.1} GiB", mebibytes / 1024.0) }
}

fn milliseconds(seconds: f64) -> String {
    format!("{} ms", seconds * 1000.0)
}

/// Formats an age or a remaining time in minutes, hours or days.
fn time(seconds: f64) -> String {
    match seconds.abs() {
        short if short < 7200.0 => format!("{:.0} min", seconds / 60.0),
        short if short < 2.0 * DAY => format!("{:.0} h", seconds / 3600.0),
        _ => format!("{:.0} days", seconds / DAY),
    }
}

fn node(now: &Look, between: Option<Between<'_>>, member: &Value, clock: f64) -> Vec<String> {
    let id = member.get("id").and_then(Value::as_u64).unwrap_or_default();
    let figure = |name: &str| now.figure(id, name);
    let answers = now.figure(id, "woad_requests_under_way").is_some();
    let between = between.filter(|_| answers);
    let requests = |wanted: fn(&str) -> bool| {
        let rates = between.as_ref()?.rates(id, "woad_http_requests_total").filter(|(code, _)| wanted(code));
        Some(rates.fold(0.0, |all, (_, rate)| all + rate))
    };
    let within = |metric: &str| shown(between.as_ref().and_then(|both| both.quantile(id, metric, 0.99)), milliseconds);
    let ends = figure("woad_tls_certificate_not_after_timestamp_seconds").filter(|ends| *ends > 0.0);
    vec![
        id.to_string(),
        state(&now.status, member),
        shown(requests(|_| true), rate),
        shown(requests(|code| code.starts_with('5')), rate),
        within("woad_http_request_seconds"),
        within("woad_commit_seconds"),
        shown(figure("woad_requests_under_way"), |count| format!("{count:.0}")),
        shown(figure("woad_memory_used_bytes"), size),
        shown(figure("woad_disk_free_bytes"), size),
        shown(figure("woad_clock_offset_seconds"), |offset| format!("{offset:+.1} s")),
        shown(ends, |ends| time(ends - clock)),
    ]
}

/// Builds the rows of token rates by grant type, summed over all nodes.
fn tokens(between: Between<'_>, members: &[Value]) -> Vec<Vec<String>> {
    let mut grants: BTreeMap<&str, (f64, f64)> = BTreeMap::new();
    for id in members.iter().filter_map(|member| member.get("id").and_then(Value::as_u64)) {
        for (labels, rate) in between.rates(id, "woad_tokens_total") {
            let Some((grant, outcome)) = labels.rsplit_once(' ') else { continue };
            let (issued, refused) = grants.entry(grant).or_default();
            match outcome {
                "issued" => *issued += rate,
                _ => *refused += rate,
            }
        }
    }
    let row = |(grant, (issued, refused)): (&str, (f64, f64))| vec![grant.to_owned(), rate(issued), rate(refused)];
    grants.into_iter().map(row).collect()
}

impl View {
    pub(super) fn new(now: &Look, before: Option<&Look>) -> Self {
        let clock = SystemTime::now().duration_since(UNIX_EPOCH).map(|now| now.as_secs_f64()).unwrap_or_default();
        let between = before.map(|before| Between { before, now });
        let members = list(&now.status, "members");
        let health = now.status.get("health");
        let findings = health.map(|health| list(health, "findings")).unwrap_or_default();
        let findings =
            findings.iter().map(|finding| format!("- {}: {}", cell(finding, "what"), cell(finding, "remedy")));
        let verified = members
            .iter()
            .filter_map(|member| now.figure(member.get("id")?.as_u64()?, "woad_backup_verified_timestamp_seconds"));
        let verified = verified.fold(0.0, f64::max);
        let backup = if verified > 0.0 { format!("{} old", time(clock - verified)) } else { "none".to_owned() };
        Self {
            verdict: std::iter::once(health.map_or_else(String::new, |health| cell(health, "summary")))
                .chain(findings)
                .collect(),
            nodes: members.iter().map(|member| node(now, between, member, clock)).collect(),
            tokens: between.map(|between| tokens(between, members)).unwrap_or_default(),
            backup: format!("Latest verified backup: {backup}"),
        }
    }

    /// Shows, above the last data, why it could not be refreshed.
    pub(super) fn complain(&mut self, why: &str) {
        self.verdict = vec![why.to_owned()];
    }

    fn verdict(&self, width: u16) -> Vec<String> {
        self.verdict.iter().flat_map(|text| wrapped(text, width)).collect()
    }

    fn height(&self) -> u16 {
        // Two table headings, the backup line, and a blank line between each of the four sections.
        u16::try_from(self.verdict(WIDTH).len() + self.nodes.len() + self.tokens.len() + 6).unwrap_or(u16::MAX)
    }

    /// Renders the view as plain text for a file or a pipe.
    pub(super) fn text(&self) -> String {
        let area = Rect::new(0, 0, WIDTH, self.height());
        let mut buffer = Buffer::empty(area);
        self.render(area, &mut buffer);
        let line = |row: &[ratatui::buffer::Cell]| {
            let text: String = row.iter().map(ratatui::buffer::Cell::symbol).collect();
            format!("{}\n", text.trim_end())
        };
        buffer.content.chunks(usize::from(WIDTH)).map(line).collect()
    }
}

fn table(columns: &[(&'static str, u16)], rows: &[Vec<String>]) -> Table<'static> {
    let widths = columns.iter().map(|(_, width)| Constraint::Length(*width));
    let head = Row::new(columns.iter().map(|(name, _)| *name)).style(Style::new().bold());
    Table::new(rows.iter().map(|row| Row::new(row.clone())), widths).header(head).column_spacing(2)
}

impl Widget for &View {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let text = self.verdict(area.width);
        let lines = |count: usize| Constraint::Length(u16::try_from(count).unwrap_or(u16::MAX));
        let parts = [lines(text.len()), lines(self.nodes.len() + 1), lines(self.tokens.len() + 1), lines(1)];
        let [verdict, nodes, tokens, backup] = Layout::vertical(parts).spacing(1).areas(area);
        let text: Vec<Line<'_>> = text.iter().map(|line| Line::raw(line.as_str())).collect();
        Paragraph::new(text).render(verdict, buffer);
        Widget::render(table(&NODES, &self.nodes), nodes, buffer);
        Widget::render(table(&TOKENS, &self.tokens), tokens, buffer);
        Line::raw(self.backup.as_str()).render(backup, buffer);
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use serde_json::json;

    use super::*;

    fn look(at: Instant, issued: f64, fast: f64) -> Look {
        let member = |id: u64| json!({"id": id, "voter": true, "leader": id == 1});
        let figures = json!({
            "woad_requests_under_way": 3,
            "woad_http_requests_total 200": issued,
            "woad_http_request_seconds 0.001": fast,
            "woad_http_request_seconds 0.01": issued,
            "woad_http_request_seconds inf": issued,
            "woad_memory_used_bytes": 104_857_600,
            "woad_tokens_total client_credentials issued": issued,
        });
        let status = json!({"health": {"summary": "healthy", "findings": []}, "members": [member(1), member(2)]});
        let nodes = json!([{"node": 1, "figures": figures}, {"node": 2, "figures": null}]);
        Look { at, status, figures: json!({ "nodes": nodes }) }
    }

    #[test]
    fn long_findings_are_broken_between_words() {
        assert_eq!(wrapped("open the port, or correct it", 12), ["open the", "port, or", "correct it"]);
        assert_eq!(wrapped("", 12), [""]);
    }

    #[test]
    fn what_has_grown_is_shown_a_second_and_a_silent_node_has_no_figures() {
        let start = Instant::now();
        let (before, now) = (look(start, 100.0, 100.0), look(start + Duration::from_secs(2), 500.0, 200.0));
        let text = View::new(&now, Some(&before)).text();
        let lines: Vec<Vec<&str>> = text.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(lines[0], ["healthy"]);
        assert_eq!(lines[3], ["1", "leads", "200", "0", "10", "ms", "-", "3", "100", "MiB", "-", "-", "-"], "{text}");
        assert_eq!(lines[4][..4], ["2", "up", "-", "-"], "{text}");
        assert_eq!(lines[7], ["client_credentials", "200", "0"], "{text}");
        assert_eq!(lines[9], ["Newest", "whole", "backup:", "none"], "{text}");
    }
}
