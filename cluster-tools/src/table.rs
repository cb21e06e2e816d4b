//! Renders responses as tables.

use std::fmt::Write as _;

use serde_json::Value;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::output::Screen;
use crate::units::{bytes, duration, moment};

/// The number of spaces between columns.
const GAP: usize = 2;
/// The minimum width of a column that is truncated to fit the terminal.
const MIN_WIDTH: usize = 10;
const BOLD: &str = "\u{1b}[1m";
const GREEN: &str = "\u{1b}[32m";
const YELLOW: &str = "\u{1b}[33m";
const PLAIN: &str = "\u{1b}[0m";
/// Cell values that are highlighted, with their colours.
const TONES: [(&str, &str); 8] = [
    ("active", GREEN),
    ("granted", GREEN),
    ("PERMIT", GREEN),
    ("issued", GREEN),
    ("suspended", YELLOW),
    ("deleting", YELLOW),
    ("dropped", YELLOW),
    ("DENY", YELLOW),
];

/// Renders rows under their headings, each column as wide as its widest cell. If the terminal is too narrow, the widest
/// columns are truncated, but never the first, whose values other commands take as arguments.
pub(crate) fn columns(headings: &[&str], rows: &[Vec<String>]) -> String {
    on(Screen::get(), headings, rows)
}

fn on(screen: Screen, headings: &[&str], rows: &[Vec<String>]) -> String {
    let headings: Vec<String> = headings.iter().map(|text| (*text).to_owned()).collect();
    let all = || std::iter::once(&headings).chain(rows);
    let width =
        |column: usize| all().filter_map(|row| row.get(column)).map(|cell| cell.width()).max().unwrap_or_default();
    let mut widths: Vec<usize> = (0..headings.len()).map(width).collect();
    if let Some(room) = screen.width {
        narrow(&mut widths, room);
    }
    let mut out = String::new();
    for (place, row) in all().enumerate() {
        let last = row.iter().rposition(|cell| !cell.is_empty()).unwrap_or_default();
        for (column, (cell, width)) in row.iter().zip(&widths).take(last + 1).enumerate() {
            let tone = if place == 0 { Some(BOLD) } else { tone(cell) };
            let cell = cut(cell, *width);
            let gap = if column < last { width + GAP - cell.width() } else { 0 };
            match tone.filter(|_| screen.has_colours) {
                Some(tone) => out.extend([tone, &cell, PLAIN]),
                None => out.push_str(&cell),
            }
            out.extend(std::iter::repeat_n(' ', gap));
        }
        out.push('\n');
    }
    out
}

fn tone(cell: &str) -> Option<&'static str> {
    TONES.iter().find(|(text, _)| *text == cell).map(|(_, tone)| *tone)
}

/// Shrinks the widest columns until all fit, or until none can shrink further.
fn narrow(widths: &mut [usize], room: usize) {
    let gaps = GAP * widths.len().saturating_sub(1);
    let mut excess = (widths.iter().sum::<usize>() + gaps).saturating_sub(room);
    while excess > 0 {
        let Some(widest) = widths.iter_mut().skip(1).max().filter(|width| **width > MIN_WIDTH) else { return };
        *widest -= 1;
        excess -= 1;
    }
}

/// Truncates a text to a width, ending it with `…` if it does not fit.
fn cut(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let (mut out, mut used) = (String::new(), 1);
    for c in text.chars() {
        used += c.width().unwrap_or_default();
        if used > width {
            break;
        }
        out.push(c);
    }
    out.push('…');
    out
}

/// Renders labels and values, one pair per line. Fields without a value are omitted.
pub(crate) fn fields(object: &Value, names: &[(&str, &str)]) -> String {
    let shown: Vec<(&str, String)> =
        names.iter().map(|(label, name)| (*label, cell(object, name))).filter(|(_, value)| value != NONE).collect();
    let width = shown.iter().map(|(label, _)| label.width()).max().unwrap_or_default();
    shown.iter().fold(String::new(), |mut out, (label, value)| {
        // Writing to a string cannot fail.
        let _ = writeln!(out, "{label:width$}  {value}");
        out
    })
}

const NONE: &str = "-";

/// Formats a field of an object as a table cell.
pub(crate) fn cell(object: &Value, name: &str) -> String {
    let value = object.get(name).unwrap_or(&Value::Null);
    let number = value.as_u64();
    let figure = match name {
        // This is an elapsed time, not a timestamp.
        "last_ack_ms" => None,
        "grace_ms" => number.and_then(|ms| duration(ms / 1000)),
        "disk_free" => number.map(bytes),
        "created_at" => number.and_then(moment),
        name if name.ends_with("_ms") => number.and_then(moment),
        "default_max_age" => number.and_then(duration),
        name if name.ends_with("_seconds") => number.and_then(duration),
        _ => None,
    };
    figure.unwrap_or_else(|| text(value))
}

fn text(value: &Value) -> String {
    match value {
        Value::Null => NONE.to_owned(),
        Value::Bool(yes) => (if *yes { "yes" } else { "no" }).to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) if text.is_empty() => NONE.to_owned(),
        Value::String(text) => printable(text),
        Value::Array(values) if values.is_empty() => NONE.to_owned(),
        Value::Array(values) => values.iter().map(text).collect::<Vec<_>>().join(" "),
        Value::Object(_) => printable(&value.to_string()),
    }
}

/// Replaces control characters, which could move a terminal's cursor.
pub(crate) fn printable(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { '?' } else { c }).collect()
}

/// Returns whether a field of an object is `true`.
pub(crate) fn is(object: &Value, name: &str) -> bool {
    object.get(name) == Some(&Value::Bool(true))
}

/// Returns the elements of an array field, or an empty slice if it is missing.
pub(crate) fn list<'a>(answer: &'a Value, name: &str) -> &'a [Value] {
    answer.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Builds one row for each object in an array field, from the given fields of the objects.
pub(crate) fn rows(answer: &Value, name: &str, members: &[&str]) -> Vec<Vec<String>> {
    list(answer, name).iter().map(|object| members.iter().map(|member| cell(object, member)).collect()).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn columns_line_up() {
        let answer = json!({"x": [{"id": "a", "n": 1}, {"id": "long", "n": null}]});
        let table = columns(&["ID", "N"], &rows(&answer, "x", &["id", "n"]));
        assert_eq!(table, "ID    N\na     1\nlong  -\n");
    }

    #[test]
    fn a_table_fits_the_terminal() {
        let rows = [["0123456789abcdef", "Zoë 山田 太郎 and a long name", "active"].map(str::to_owned).to_vec()];
        let headings = ["ID", "NAME", "STATUS"];
        let narrow = on(Screen { width: Some(40), has_colours: false }, &headings, &rows);
        assert_eq!(narrow, "ID                NAME            STATUS\n0123456789abcdef  Zoë 山田 太郎…  active\n");
        assert!(narrow.lines().all(|line| line.width() <= 40));
        let wide = on(Screen::default(), &headings, &rows);
        assert!(wide.contains("太郎 and a long name  active\n"), "{wide}");
        let colours = on(Screen { width: None, has_colours: true }, &["A"], &[vec!["active".to_owned()]]);
        assert_eq!(colours, "\u{1b}[1mA\u{1b}[0m\n\u{1b}[32mactive\u{1b}[0m\n");
    }

    #[test]
    fn fields_without_value_are_left_out() {
        let object = json!({"a": "x", "b": null, "idle_seconds": 600, "list": ["p", "q"]});
        let shown = fields(&object, &[("a", "a"), ("none", "b"), ("unused", "idle_seconds"), ("list", "list")]);
        assert_eq!(shown, "a       x\nunused  10 minutes\nlist    p q\n");
    }

    #[test]
    fn a_terminal_is_not_moved() {
        assert_eq!(cell(&json!({"name": "a\u{1b}[2Jb\n"}), "name"), "a?[2Jb?");
    }
}
