//! CSV export for spreadsheets (RFC 4180).
//!
//! Spreadsheets interpret some cell values as formulas (CSV injection). Such values, and values that start with
//! an apostrophe, are therefore prefixed with an apostrophe. `woadctl import` removes it again.

/// A cell that starts with one of these characters is prefixed with an apostrophe.
const ESCAPED_PREFIXES: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// Formats a row, including its line ending.
#[must_use]
pub fn format_row<T: AsRef<str>>(cells: impl IntoIterator<Item = T>) -> String {
    let cells: Vec<String> = cells.into_iter().map(|text| escape_cell(text.as_ref())).collect();
    cells.join(",") + "\r\n"
}

/// Formats the header row that starts a file. It is preceded by a byte order mark, so that spreadsheets detect UTF-8.
#[must_use]
pub fn format_header<T: AsRef<str>>(names: impl IntoIterator<Item = T>) -> String {
    format!("\u{feff}{}", format_row(names))
}

/// Converts a report cell to text. The values of a list are separated by semicolons.
#[must_use]
pub fn value_to_text(value: &serde_json::Value) -> String {
    match value {
        serde_json::Value::Null => String::new(),
        serde_json::Value::String(text) => text.clone(),
        serde_json::Value::Array(values) => values.iter().map(value_to_text).collect::<Vec<_>>().join("; "),
        other => other.to_string(),
    }
}

fn escape_cell(text: &str) -> String {
    let prefix = if text.starts_with(ESCAPED_PREFIXES) { "'" } else { "" };
    if text.contains([',', '"', '\r', '\n', ';', '\t']) || text.trim() != text {
        return format!("\"{prefix}{}\"", text.replace('"', "\"\""));
    }
    format!("{prefix}{text}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_are_escaped() {
        assert_eq!(
            format_row(["a", "Doe, \"Jr\"", "=1+1", "+49", "'=x", ""]),
            "a,\"Doe, \"\"Jr\"\"\",'=1+1,'+49,''=x,\r\n"
        );
    }
}
