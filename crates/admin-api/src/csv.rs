//! Lists as files for spreadsheets (RFC 4180).
//!
//! A spreadsheet takes some texts for formulas, which can do harm. So an apostrophe stands before these, and before texts that
//! begin with one; `woadctl import` takes it away again.

/// How a text begins that is not taken as it is.
const MARKED: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// A row, with its end.
#[must_use]
pub fn row<T: AsRef<str>>(cells: impl IntoIterator<Item = T>) -> String {
    let cells: Vec<String> = cells.into_iter().map(|text| cell(text.as_ref())).collect();
    cells.join(",") + "\r\n"
}

/// The row that names the columns, with which a file begins: by the mark before it spreadsheets know UTF-8.
#[must_use]
pub fn heads<T: AsRef<str>>(names: impl IntoIterator<Item = T>) -> String {
    format!("\u{feff}{}", row(names))
}

/// A cell of a report as text. A list has semicolons between its values.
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
