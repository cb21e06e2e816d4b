//! CSV export for spreadsheets (RFC 4180).
//!
//! Spreadsheets interpret some cell values as formulas, which can be harmful. Such values, and values that start with
//! an apostrophe, are therefore prefixed with an apostrophe. `woadctl import` removes it again.

/// A cell that starts with one of these characters is prefixed with an apostrophe.
const MARKED: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// Formats a row, including its line ending.
#[must_use]
pub fn row<T: AsRef<str>>(cells: impl IntoIterator<Item = T>) -> String {
    let cells: Vec<String> = cells.into_iter().map(|text| cell(text.as_ref())).collect();
    cells.join(",") + "\r\n"
}

/// Formats the header row that starts a file. It is preceded by a byte order mark, so that spreadsheets detect UTF-8.
#[must_use]
pub fn heads<T: AsRef<str>>(names: impl IntoIterator<Item = T>) -> String {
    format!("\u{feff}{}", row(names))
}

/// Converts a report cell to text. The values of a list are separated by semicolons.
#[must_use]
pub fn text(value: &serde_json::Value) -> String {
    match value {
        serde_json::Value::Null => String::new(),
        serde_json::Value::String(text) => text.clone(),
        serde_json::Value::Array(all) => all.iter().map(text).collect::<Vec<_>>().join("; "),
        other => other.to_string(),
    }
}

fn cell(text: &str) -> String {
    let mark = if text.starts_with(MARKED) { "'" } else { "" };
    if text.contains([',', '"', '\r', '\n', ';', '\t']) || text.trim() != text {
        return format!("\"{mark}{}\"", text.replace('"', "\"\""));
    }
    format!("{mark}{text}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_becomes_a_formula() {
        assert_eq!(row(["a", "Doe, \"Jr\"", "=1+1", "+49", "'=x", ""]), "a,\"Doe, \"\"Jr\"\"\",'=1+1,'+49,''=x,\r\n");
    }
}
