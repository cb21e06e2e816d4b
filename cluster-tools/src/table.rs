//! Renders responses as tables.

use std::fmt::Write as _;

use serde_json::Value;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::output::ScreenSettings;
use crate::units::{format_bytes, format_duration, format_timestamp};

/// The number of spaces between columns.
const COLUMN_GAP: usize = 2;
/// The minimum width of a column that is truncated to fit the terminal.
const MIN_COLUMN_WIDTH: usize = 10;
const BOLD: &str = "\u{1b}[1m";
const GREEN: &str = "\u{1b}[32m";
const YELLOW: &str = "\u{1b}[33m";
const RESET: &str = "\u{1b}[0m";
/// Cell values that are highlighted, with their colours.
const CELL_COLOURS: [(&str, &str); 8] = [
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
pub(crate) fn render_columns(headings: &[&str], rows: &[Vec<String>]) -> String {
    render_for_screen(ScreenSettings::get(), headings, rows)
}

fn render_for_screen(screen: ScreenSettings, headings: &[&str], rows: &[Vec<String>]) -> String {
    let headings: Vec<String> = headings.iter().map(|text| (*text).to_owned()).collect();
    let all_rows = || std::iter::once(&headings).chain(rows);
    let column_width =
        |column: usize| all_rows().filter_map(|row| row.get(column)).map(|cell| cell.width()).max().unwrap_or_default();
    let mut widths: Vec<usize> = (0..headings.len()).map(column_width).collect();
    if let Some(available) = screen.width {
        shrink_to_fit(&mut widths, available);
    }
    let mut out = String::new();
    for (index, row) in all_rows().enumerate() {
        let last = row.iter().rposition(|cell| !cell.is_empty()).unwrap_or_default();
        for (column, (cell, width)) in row.iter().zip(&widths).take(last + 1).enumerate() {
            let colour = if index == 0 { Some(BOLD) } else { cell_colour(cell) };
            let cell = truncate(cell, *width);
            let gap = if column < last { width + COLUMN_GAP - cell.width() } else { 0 };
            match colour.filter(|_| screen.has_colours) {
                Some(colour) => out.extend([colour, &cell, RESET]),
                None => out.push_str(&cell),
            }
            out.extend(std::iter::repeat_n(' ', gap));
        }
        out.push('\n');
    }
    out
}

fn cell_colour(cell: &str) -> Option<&'static str> {
    CELL_COLOURS.iter().find(|(text, _)| *text == cell).map(|(_, colour)| *colour)
}

/// Shrinks the widest columns until all fit, or until none can shrink further.
fn shrink_to_fit(widths: &mut [usize], available: usize) {
    let gaps = COLUMN_GAP * widths.len().saturating_sub(1);
    let mut excess = (widths.iter().sum::<usize>() + gaps).saturating_sub(available);
    while excess > 0 {
        let Some(widest) = widths.iter_mut().skip(1).max().filter(|width| **width > MIN_COLUMN_WIDTH) else { return };
        *widest -= 1;
        excess -= 1;
    }
}

/// Truncates a text to a width, ending it with `…` if it does not fit.
fn truncate(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let mut out = String::new();
    let mut used = 1;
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
pub(crate) fn render_key_values(object: &Value, names: &[(&str, &str)]) -> String {
    let entries: Vec<(&str, String)> = names
        .iter()
        .map(|(label, name)| (*label, format_cell(object, name)))
        .filter(|(_, value)| value != PLACEHOLDER)
        .collect();
    let width = entries.iter().map(|(label, _)| label.width()).max().unwrap_or_default();
    entries.iter().fold(String::new(), |mut out, (label, value)| {
        // Writing to a string cannot fail.
        let _ = writeln!(out, "{label:width$}  {value}");
        out
    })
}

const PLACEHOLDER: &str = "-";

/// Formats a field of an object as a table cell.
pub(crate) fn format_cell(object: &Value, name: &str) -> String {
    let value = object.get(name).unwrap_or(&Value::Null);
    let number = value.as_u64();
    let formatted = match name {
        // This is an elapsed time, not a timestamp.
        "last_ack_ms" => None,
        "grace_ms" => number.and_then(|ms| format_duration(ms / 1000)),
        "disk_free" => number.map(format_bytes),
        "created_at" => number.and_then(format_timestamp),
        // The API uses zero for "never".
        name if name.ends_with("_ms") && number == Some(0) => Some(PLACEHOLDER.to_owned()),
        name if name.ends_with("_ms") => number.and_then(format_timestamp),
        "default_max_age" => number.and_then(format_duration),
        name if name.ends_with("_seconds") => number.and_then(format_duration),
        _ => None,
    };
    formatted.unwrap_or_else(|| format_value(value))
}

fn format_value(value: &Value) -> String {
    match value {
        Value::Null => PLACEHOLDER.to_owned(),
        Value::Bool(yes) => (if *yes { "yes" } else { "no" }).to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) if text.is_empty() => PLACEHOLDER.to_owned(),
        Value::String(text) => sanitise_text(text),
        Value::Array(values) if values.is_empty() => PLACEHOLDER.to_owned(),
        Value::Array(values) => values.iter().map(format_value).collect::<Vec<_>>().join(" "),
        Value::Object(_) => sanitise_text(&value.to_string()),
    }
}

/// Replaces control characters, which could move a terminal's cursor.
pub(crate) fn sanitise_text(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { '?' } else { c }).collect()
}

/// Returns whether a field of an object is `true`.
pub(crate) fn is_true(object: &Value, name: &str) -> bool {
    object.get(name) == Some(&Value::Bool(true))
}

/// Returns the elements of an array field, or an empty slice if it is missing.
pub(crate) fn array_field<'a>(response: &'a Value, name: &str) -> &'a [Value] {
    response.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Builds one row for each object in an array field, from the given fields of the objects.
pub(crate) fn extract_rows(response: &Value, name: &str, keys: &[&str]) -> Vec<Vec<String>> {
    array_field(response, name).iter().map(|object| keys.iter().map(|key| format_cell(object, key)).collect()).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn columns_line_up() {
        let response = json!({"x": [{"id": "a", "n": 1}, {"id": "long", "n": null}]});
        let table = render_columns(&["ID", "N"], &extract_rows(&response, "x", &["id", "n"]));
        assert_eq!(table, "ID    N\na     1\nlong  -\n");
    }

    #[test]
    fn a_table_fits_the_terminal() {
        let rows = [["0123456789abcdef", "Zoë 山田 太郎 and a long name", "active"].map(str::to_owned).to_vec()];
        let headings = ["ID", "NAME", "STATUS"];
        let narrow = render_for_screen(ScreenSettings { width: Some(40), has_colours: false }, &headings, &rows);
        assert_eq!(narrow, "ID                NAME            STATUS\n0123456789abcdef  Zoë 山田 太郎…  active\n");
        assert!(narrow.lines().all(|line| line.width() <= 40));
        let wide = render_for_screen(ScreenSettings::default(), &headings, &rows);
        assert!(wide.contains("太郎 and a long name  active\n"), "{wide}");
        let colours =
            render_for_screen(ScreenSettings { width: None, has_colours: true }, &["A"], &[vec!["active".to_owned()]]);
        assert_eq!(colours, "\u{1b}[1mA\u{1b}[0m\n\u{1b}[32mactive\u{1b}[0m\n");
    }

    #[test]
    fn fields_without_value_are_left_out() {
        let object = json!({"a": "x", "b": null, "idle_seconds": 600, "list": ["p", "q"]});
        let entries =
            render_key_values(&object, &[("a", "a"), ("none", "b"), ("unused", "idle_seconds"), ("list", "list")]);
        assert_eq!(entries, "a       x\nunused  10 minutes\nlist    p q\n");
    }

    #[test]
    fn control_characters_are_replaced() {
        assert_eq!(format_cell(&json!({"name": "a\u{1b}[2Jb\n"}), "name"), "a?[2Jb?");
    }
}
