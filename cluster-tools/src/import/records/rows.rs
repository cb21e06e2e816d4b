//! Reads CSV (RFC 4180) as it is typed by hand: a space may precede a quotation mark, and a stray quotation mark is
//! reported. A reader that treated it as text would split the cell, and a password could end up in the wrong column.

/// The line number at which a row starts, and its cells or the reason why it can't be read. The reason never quotes a
/// cell.
pub(super) type Row = (usize, Result<Vec<String>, String>);

/// Reads rows one by one.
pub(super) struct Rows<'a> {
    rest: &'a str,
    delimiter: char,
    /// The number of the next line.
    line: usize,
}

/// The separator that follows a cell.
#[derive(PartialEq, Eq)]
enum End {
    Cell,
    Row,
}

impl<'a> Rows<'a> {
    pub(super) const fn new(text: &'a str, delimiter: char) -> Self {
        Self { rest: text, delimiter, line: 1 }
    }

    /// Reads a cell without its surrounding spaces. Returns `None` if it has a stray quotation mark.
    fn cell(&mut self) -> Option<(String, End)> {
        let delimiter = self.delimiter;
        let ends = |letter: char| letter == '\n' || letter == delimiter;
        let start = self.rest.trim_start_matches(|letter: char| letter.is_whitespace() && !ends(letter));
        let mut text = String::new();
        let after = if let Some(mut quoted) = start.strip_prefix('"') {
            loop {
                let (some, after) = quoted.split_once('"')?;
                text.push_str(some);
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
        let (plain, end, rest) = match after.find(ends) {
            Some(at) => {
                let (plain, rest) = after.split_at(at);
                let end = if rest.starts_with('\n') { End::Row } else { End::Cell };
                (plain.trim(), end, rest.get(1..).unwrap_or_default())
            }
            None => (after.trim(), End::Row, ""),
        };
        let is_whole = if start.starts_with('"') { plain.is_empty() } else { plain.matches('"').count() % 2 == 0 };
        if !is_whole {
            return None;
        }
        text.push_str(plain);
        self.rest = rest;
        Some((text.trim().to_owned(), end))
    }
}

impl Iterator for Rows<'_> {
    type Item = Row;

    fn next(&mut self) -> Option<Row> {
        let (whole, number) = (self.rest, self.line);
        if whole.is_empty() {
            return None;
        }
        let mut cells = Vec::new();
        let cells = loop {
            let Some((cell, end)) = self.cell() else {
                // The end of the cell is unknown, so the next line starts a new row.
                self.rest = whole.split_once('\n').map_or("", |(_, rest)| rest);
                break Err(format!(
                    "has a stray quotation mark in cell {}; put the whole cell in quotation marks, and double \
                     any that are part of the value",
                    cells.len() + 1
                ));
            };
            cells.push(cell);
            if end == End::Row {
                break Ok(cells);
            }
        };
        let read = whole.len().saturating_sub(self.rest.len());
        self.line += whole.get(..read).unwrap_or_default().matches('\n').count();
        Some((number, cells))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, delimiter: char) -> Vec<(usize, Option<Vec<String>>)> {
        Rows::new(text, delimiter).map(|(line, cells)| (line, cells.ok())).collect()
    }

    fn row(line: usize, cells: &[&str]) -> (usize, Option<Vec<String>>) {
        (line, Some(cells.iter().map(|&cell| cell.to_owned()).collect()))
    }

    #[test]
    fn a_quoted_cell_is_one_whatever_blanks_stand_around_it() {
        for (text, delimiter) in [
            ("a,\"Wood, Kai\",b\r\n", ','),
            ("a, \"Wood, Kai\" , b", ','),
            ("a,\u{a0}\t\"Wood, Kai\"\t,b\n", ','),
            ("a;\"Wood, Kai\"; b\n", ';'),
            ("a;Wood, Kai;b\n", ';'),
            ("a\t \"Wood, Kai\"\tb\n", '\t'),
        ] {
            assert_eq!(read(text, delimiter), [row(1, &["a", "Wood, Kai", "b"])], "{text:?}");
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
        assert_eq!(read(text, ','), expected);
    }

    #[test]
    fn a_mark_that_means_nothing_spoils_its_row_alone() {
        for bad in ["Dr. \"Wood, Kai\"", "\"Wood\" Kai", "\"Wood, Kai", "5\"", "\"a\"b\""] {
            let found = read(&format!("x,y\n1,{bad},s3cret\n2,z\n"), ',');
            assert_eq!(found, [row(1, &["x", "y"]), (2, None), row(3, &["2", "z"])], "{bad}");
        }
        let told = Rows::new("1,5\",s3cret", ',').find_map(|(_, cells)| cells.err()).unwrap();
        assert!(told.starts_with("has a quotation mark inside its cell 2; put the whole cell"), "{told}");
    }
}
