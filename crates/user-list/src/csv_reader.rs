//! Reads CSV (RFC 4180) as it is typed by hand: a space may precede a quotation mark, and a stray quotation mark is
//! reported. A reader that treated it as text would split the cell, and a password could end up in the wrong column.

use crate::error::RowError;

/// The line number at which a row starts, and its cells or the reason why it cannot be read. The reason never quotes a
/// cell.
pub(super) type CsvRow = (usize, Result<Vec<String>, RowError>);

/// Reads rows one by one.
#[derive(Clone)]
pub(super) struct CsvRows<'a> {
    rest: &'a str,
    delimiter: char,
    /// The number of the next line.
    line: usize,
}

/// The separator that follows a cell.
#[derive(PartialEq, Eq)]
enum CellTerminator {
    Delimiter,
    RowEnd,
}

impl<'a> CsvRows<'a> {
    pub(super) const fn new(text: &'a str, delimiter: char) -> Self {
        Self { rest: text, delimiter, line: 1 }
    }

    /// Reads a cell without its surrounding spaces. Returns `None` if it has a stray quotation mark.
    fn read_cell(&mut self) -> Option<(String, CellTerminator)> {
        let delimiter = self.delimiter;
        let is_terminator = |character: char| character == '\n' || character == delimiter;
        let start =
            self.rest.trim_start_matches(|character: char| character.is_whitespace() && !is_terminator(character));
        let mut text = String::new();
        let after = if let Some(mut quoted) = start.strip_prefix('"') {
            loop {
                let (chunk, after) = quoted.split_once('"')?;
                text.push_str(chunk);
                // Two quotation marks are an escaped quotation mark.
                match after.strip_prefix('"') {
                    Some(more) => quoted = more,
                    None => break after,
                }
                text.push('"');
            }
        } else {
            start
        };
        let (unquoted_text, end, rest) = match after.find(is_terminator) {
            Some(offset) => {
                let (unquoted_text, rest) = after.split_at(offset);
                let end = if rest.starts_with('\n') { CellTerminator::RowEnd } else { CellTerminator::Delimiter };
                (unquoted_text.trim(), end, rest.get(1..).unwrap_or_default())
            }
            None => (after.trim(), CellTerminator::RowEnd, ""),
        };
        let is_well_formed =
            if start.starts_with('"') { unquoted_text.is_empty() } else { unquoted_text.matches('"').count() % 2 == 0 };
        if !is_well_formed {
            return None;
        }
        text.push_str(unquoted_text);
        self.rest = rest;
        Some((text.trim().to_owned(), end))
    }
}

impl Iterator for CsvRows<'_> {
    type Item = CsvRow;

    fn next(&mut self) -> Option<CsvRow> {
        let remaining = self.rest;
        let number = self.line;
        if remaining.is_empty() {
            return None;
        }
        let mut cells = Vec::new();
        let cells = loop {
            let Some((cell, end)) = self.read_cell() else {
                // The end of the cell is unknown, so the next line starts a new row.
                self.rest = remaining.split_once('\n').map_or("", |(_, rest)| rest);
                break Err(RowError::StrayQuote(cells.len() + 1));
            };
            cells.push(cell);
            if end == CellTerminator::RowEnd {
                break Ok(cells);
            }
        };
        let consumed = remaining.len().saturating_sub(self.rest.len());
        self.line += remaining.get(..consumed).unwrap_or_default().matches('\n').count();
        Some((number, cells))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_rows(text: &str, delimiter: char) -> Vec<(usize, Option<Vec<String>>)> {
        CsvRows::new(text, delimiter).map(|(line, cells)| (line, cells.ok())).collect()
    }

    fn row(line: usize, cells: &[&str]) -> (usize, Option<Vec<String>>) {
        (line, Some(cells.iter().map(|&cell| cell.to_owned()).collect()))
    }

    #[test]
    fn quoted_cell_stays_whole_despite_surrounding_spaces() {
        for (text, delimiter) in [
            ("a,\"Wood, Kai\",b\r\n", ','),
            ("a, \"Wood, Kai\" , b", ','),
            ("a,\u{a0}\t\"Wood, Kai\"\t,b\n", ','),
            ("a;\"Wood, Kai\"; b\n", ';'),
            ("a;Wood, Kai;b\n", ';'),
            ("a\t \"Wood, Kai\"\tb\n", '\t'),
        ] {
            assert_eq!(parse_rows(text, delimiter), [row(1, &["a", "Wood, Kai", "b"])], "{text:?}");
        }
    }

    #[test]
    fn rows_are_numbered_by_the_line_where_they_begin() {
        let text = "a,\"two\nlines\"\n\n,\nKai \"Kay\" Wood,\"say \"\"hi\"\"\"";
        let expected = [
            row(1, &["a", "two\nlines"]),
            row(3, &[""]),
            row(4, &["", ""]),
            row(5, &["Kai \"Kay\" Wood", "say \"hi\""]),
        ];
        assert_eq!(parse_rows(text, ','), expected);
    }

    #[test]
    fn stray_quotation_mark_invalidates_only_its_row() {
        for bad in ["Dr. \"Wood, Kai\"", "\"Wood\" Kai", "\"Wood, Kai", "5\"", "\"a\"b\""] {
            let rows = parse_rows(&format!("x,y\n1,{bad},s3cret\n2,z\n"), ',');
            assert_eq!(rows, [row(1, &["x", "y"]), (2, None), row(3, &["2", "z"])], "{bad}");
        }
        let message = CsvRows::new("1,5\",s3cret", ',').find_map(|(_, cells)| cells.err()).unwrap().to_string();
        assert!(message.starts_with("has a stray quotation mark in cell 2; put the whole cell"), "{message}");
    }
}
