//! Parses environment files in the syntax of systemd, Docker and shells.

use super::reference::literal;

/// A variable and its value, which may be secret.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Variable {
    /// The line number, starting at 1.
    pub(super) line: usize,
    pub(super) name: String,
    /// The value, with its references unexpanded. `None` if the variable is only named, and its value comes from
    /// elsewhere.
    pub(super) value: Option<String>,
}

/// A line that cannot be parsed. The message never quotes the line, which may contain a secret.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line} {why}")]
pub(super) struct Fault {
    line: usize,
    why: &'static str,
}

fn is_name(text: &str) -> bool {
    let mut letters = text.bytes();
    letters.next().is_some_and(|first| first.is_ascii_alphabetic() || first == b'_')
        && letters.all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

/// Returns the name that a line assigns a value to, or `None` if the line is not an assignment.
fn assigned(line: &str) -> Option<&str> {
    let line = line.trim_start();
    let line = line.strip_prefix("export ").unwrap_or(line).trim_start();
    line.split_once('=').map(|(name, _)| name.trim_end()).filter(|name| is_name(name))
}

/// Returns whether a text looks like an environment file, judging by its first line that is not blank or a comment.
pub(super) fn is_environment(text: &str) -> bool {
    let says = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with(['#', ';']);
    text.lines().find(says).is_none_or(|line| assigned(line).is_some() || is_shell(line))
}

/// Returns whether a line is a shell directive, as found in files that shells read too.
fn is_shell(line: &str) -> bool {
    ["#!", "set -a", "set +a", "set -o allexport", "set +o allexport"].iter().any(|start| line.starts_with(start))
}

/// Parses all variables, in order.
///
/// # Errors
/// When a line cannot be parsed: see [`Fault`].
pub(super) fn read(text: &str) -> Result<Vec<Variable>, Fault> {
    let text = text.replace("\r\n", "\n");
    let (mut rest, mut line, mut all) = (text.as_str(), 1, Vec::new());
    while !rest.is_empty() {
        let (whole, mut after) = rest.split_once('\n').unwrap_or((rest, ""));
        let said = whole.trim();
        if let Some(name) = assigned(whole) {
            let (_, from) = rest.split_once('=').unwrap_or_default();
            let (value, end) = value(from).map_err(|why| Fault { line, why })?;
            all.push(Variable { line, name: name.to_owned(), value: Some(value) });
            after = end;
        } else if is_name(said.strip_prefix("export ").unwrap_or(said).trim()) {
            let name = said.strip_prefix("export ").unwrap_or(said).trim().to_owned();
            all.push(Variable { line, name, value: None });
        } else if !(said.is_empty() || said.starts_with(['#', ';']) || is_shell(said)) {
            return Err(Fault { line, why: "is neither NAME=value nor a comment" });
        }
        let read = rest.len() - after.len();
        line += rest.bytes().take(read).filter(|byte| *byte == b'\n').count();
        rest = after;
    }
    Ok(all)
}

/// Parses the value at the start of a text, and returns it with the text after its line.
fn value(from: &str) -> Result<(String, &str), &'static str> {
    let mut letters = from.trim_start_matches([' ', '\t']).chars();
    match letters.next() {
        Some(quote @ ('"' | '\'')) => {
            let value = quoted(&mut letters, quote).ok_or("begins with a quotation mark that is never closed")?;
            let (behind, after) = letters.as_str().split_once('\n').unwrap_or((letters.as_str(), ""));
            if !(behind.trim().is_empty() || behind.trim_start().starts_with('#')) {
                return Err("has text after the closing quotation mark");
            }
            Ok((if quote == '\'' { literal(&value) } else { value }, after))
        }
        // Keep the leading blanks, because a comment starts after one.
        _ => Ok(unquoted(from)),
    }
}

/// Parses up to the closing quotation mark. Returns `None` if there is none.
fn quoted(letters: &mut std::str::Chars<'_>, quote: char) -> Option<String> {
    let mut value = String::new();
    loop {
        match letters.next()? {
            letter if letter == quote => return Some(value),
            '\\' if quote == '"' => match letters.next()? {
                '\n' => {}
                // A literal `$`.
                '$' => value.push_str("$$"),
                letter @ ('"' | '\\' | '`') => value.push(letter),
                letter => value.extend(['\\', letter]),
            },
            letter => value.push(letter),
        }
    }
}

/// Parses to the end of the line, including lines continued with a backslash. A stray backslash before a line that is
/// an assignment of its own does not continue the value.
fn unquoted(from: &str) -> (String, &str) {
    let (mut value, mut rest) = (String::new(), from);
    loop {
        let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
        rest = after;
        let Some(part) = line.trim_end().strip_suffix('\\') else {
            value.push_str(line);
            break;
        };
        value.push_str(part);
        if rest.is_empty() || assigned(rest.lines().next().unwrap_or_default()).is_some() {
            break;
        }
    }
    let comment =
        value.match_indices('#').find(|(at, _)| value.get(..*at).is_some_and(|text| text.ends_with([' ', '\t'])));
    let end = comment.map_or(value.len(), |(at, _)| at);
    (value.get(..end).unwrap_or_default().trim().to_owned(), rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values(text: &str) -> Vec<(usize, String, String)> {
        let read = read(text).unwrap().into_iter();
        read.map(|variable| (variable.line, variable.name, variable.value.unwrap_or("(none)".to_owned()))).collect()
    }

    #[test]
    fn a_file_is_read_however_it_was_written() {
        let text = "# a comment\r\n; another\r\nset -a\r\nexport A=b\r\nB = 'x # y' # z\nC=\"1 \\\"2\\\"\nnext\"\n\nD=a#b # c\nE\nF=\nG=  # H\nI=#j\nK=\t#";
        let expected = [
            (4, "A", "b"),
            (5, "B", "x # y"),
            (6, "C", "1 \"2\"\nnext"),
            (9, "D", "a#b"),
            (10, "E", "(none)"),
            (11, "F", ""),
            (12, "G", ""),
            (13, "I", "#j"),
            (14, "K", ""),
        ];
        assert_eq!(values(text), expected.map(|(line, name, value)| (line, name.to_owned(), value.to_owned())));
    }

    #[test]
    fn a_backslash_joins_lines_but_not_variables() {
        let joined = values("A=x \\\n  -y\nB=1 \\\nC=2\n");
        let expected = [(1, "A", "x   -y"), (3, "B", "1"), (4, "C", "2")];
        assert_eq!(joined, expected.map(|(line, name, value)| (line, name.to_owned(), value.to_owned())));
    }

    #[test]
    fn what_is_no_variable_is_refused_by_its_line_and_not_quoted() {
        for (text, why) in [
            ("A=1\ns3cret word\n", "line 2 is neither NAME=value nor a comment"),
            ("A=1\n\nB=\"s3cret\n", "line 3 begins with a quotation mark that is never closed"),
            ("A='s3cret'x\n", "line 1 has more behind the closing quotation mark"),
        ] {
            assert_eq!(read(text).unwrap_err().to_string(), why);
        }
    }

    #[test]
    fn other_files_are_told_apart() {
        assert!(
            ["", "# only\n", "A=1", "export A=1", "#!/bin/sh\nset -a\nA=1"].iter().all(|text| is_environment(text))
        );
        assert!(!["a:\n  b: c=d", "- a", "{}"].iter().any(|text| is_environment(text)));
    }
}
