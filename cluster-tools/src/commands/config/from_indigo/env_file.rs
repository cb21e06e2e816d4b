//! Parses environment files in the syntax of systemd, Docker and shells.

use super::interpolation::escape_literal;

/// A variable and its value, which may be secret.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct EnvVariable {
    /// The line number, starting at 1.
    pub(super) line: usize,
    pub(super) name: String,
    /// The value, with its references unexpanded. `None` if the variable is only named, and its value comes from
    /// elsewhere.
    pub(super) value: Option<String>,
}

/// A line that cannot be parsed. The message never quotes the line, which may contain a secret.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line} {reason}")]
pub(super) struct EnvFileError {
    line: usize,
    reason: &'static str,
}

fn is_variable_name(text: &str) -> bool {
    let mut chars = text.bytes();
    chars.next().is_some_and(|first| first.is_ascii_alphabetic() || first == b'_')
        && chars.all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

/// Returns the name that a line assigns a value to, or `None` if the line is not an assignment.
fn assigned_name(line: &str) -> Option<&str> {
    let line = line.trim_start();
    let line = line.strip_prefix("export ").unwrap_or(line).trim_start();
    line.split_once('=').map(|(name, _)| name.trim_end()).filter(|name| is_variable_name(name))
}

/// Returns whether a text looks like an environment file, judging by its first line that is not blank or a comment.
pub(super) fn is_env_file(text: &str) -> bool {
    let is_significant = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with(['#', ';']);
    text.lines().find(is_significant).is_none_or(|line| assigned_name(line).is_some() || is_shell_directive(line))
}

/// Returns whether a line is a shell directive, as found in files that shells read too.
fn is_shell_directive(line: &str) -> bool {
    ["#!", "set -a", "set +a", "set -o allexport", "set +o allexport"].iter().any(|start| line.starts_with(start))
}

/// Parses all variables, in order.
///
/// # Errors
/// When a line cannot be parsed: see [`EnvFileError`].
pub(super) fn parse(text: &str) -> Result<Vec<EnvVariable>, EnvFileError> {
    let text = text.replace("\r\n", "\n");
    let mut rest = text.as_str();
    let mut line = 1;
    let mut variables = Vec::new();
    while !rest.is_empty() {
        let (raw_line, mut after) = rest.split_once('\n').unwrap_or((rest, ""));
        let trimmed = raw_line.trim();
        if let Some(name) = assigned_name(raw_line) {
            let (_, input) = rest.split_once('=').unwrap_or_default();
            let (value, end) = parse_value(input).map_err(|reason| EnvFileError { line, reason })?;
            variables.push(EnvVariable { line, name: name.to_owned(), value: Some(value) });
            after = end;
        } else if is_variable_name(trimmed.strip_prefix("export ").unwrap_or(trimmed).trim()) {
            let name = trimmed.strip_prefix("export ").unwrap_or(trimmed).trim().to_owned();
            variables.push(EnvVariable { line, name, value: None });
        } else if !(trimmed.is_empty() || trimmed.starts_with(['#', ';']) || is_shell_directive(trimmed)) {
            return Err(EnvFileError { line, reason: "is neither NAME=value nor a comment" });
        }
        let read = rest.len() - after.len();
        line += rest.bytes().take(read).filter(|byte| *byte == b'\n').count();
        rest = after;
    }
    Ok(variables)
}

/// Parses the value at the start of a text, and returns it with the text after its line.
fn parse_value(input: &str) -> Result<(String, &str), &'static str> {
    let mut chars = input.trim_start_matches([' ', '\t']).chars();
    match chars.next() {
        Some(quote @ ('"' | '\'')) => {
            let value = parse_quoted(&mut chars, quote).ok_or("begins with a quotation mark that is never closed")?;
            let (trailing, after) = chars.as_str().split_once('\n').unwrap_or((chars.as_str(), ""));
            if !(trailing.trim().is_empty() || trailing.trim_start().starts_with('#')) {
                return Err("has text after the closing quotation mark");
            }
            Ok((if quote == '\'' { escape_literal(&value) } else { value }, after))
        }
        // Keep the leading blanks, because a comment starts after one.
        _ => Ok(parse_unquoted(input)),
    }
}

/// Parses up to the closing quotation mark. Returns `None` if there is none.
fn parse_quoted(chars: &mut std::str::Chars<'_>, quote: char) -> Option<String> {
    let mut value = String::new();
    loop {
        match chars.next()? {
            ch if ch == quote => return Some(value),
            '\\' if quote == '"' => match chars.next()? {
                '\n' => {}
                // A literal `$`.
                '$' => value.push_str("$$"),
                ch @ ('"' | '\\' | '`') => value.push(ch),
                ch => value.extend(['\\', ch]),
            },
            ch => value.push(ch),
        }
    }
}

/// Parses to the end of the line, including lines continued with a backslash. A stray backslash before a line that is
/// an assignment of its own does not continue the value.
fn parse_unquoted(input: &str) -> (String, &str) {
    let mut value = String::new();
    let mut rest = input;
    loop {
        let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
        rest = after;
        let Some(part) = line.trim_end().strip_suffix('\\') else {
            value.push_str(line);
            break;
        };
        value.push_str(part);
        if rest.is_empty() || assigned_name(rest.lines().next().unwrap_or_default()).is_some() {
            break;
        }
    }
    let comment = value
        .match_indices('#')
        .find(|(offset, _)| value.get(..*offset).is_some_and(|text| text.ends_with([' ', '\t'])));
    let end = comment.map_or(value.len(), |(offset, _)| offset);
    (value.get(..end).unwrap_or_default().trim().to_owned(), rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_values(text: &str) -> Vec<(usize, String, String)> {
        let read = parse(text).unwrap().into_iter();
        read.map(|variable| (variable.line, variable.name, variable.value.unwrap_or("(none)".to_owned()))).collect()
    }

    #[test]
    fn all_supported_syntaxes_are_parsed() {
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
        assert_eq!(parse_values(text), expected.map(|(line, name, value)| (line, name.to_owned(), value.to_owned())));
    }

    #[test]
    fn a_backslash_joins_lines_but_not_variables() {
        let joined = parse_values("A=x \\\n  -y\nB=1 \\\nC=2\n");
        let expected = [(1, "A", "x   -y"), (3, "B", "1"), (4, "C", "2")];
        assert_eq!(joined, expected.map(|(line, name, value)| (line, name.to_owned(), value.to_owned())));
    }

    #[test]
    fn invalid_line_is_reported_by_number_and_not_quoted() {
        for (text, reason) in [
            ("A=1\ns3cret word\n", "line 2 is neither NAME=value nor a comment"),
            ("A=1\n\nB=\"s3cret\n", "line 3 begins with a quotation mark that is never closed"),
            ("A='s3cret'x\n", "line 1 has text after the closing quotation mark"),
        ] {
            assert_eq!(parse(text).unwrap_err().to_string(), reason);
        }
    }

    #[test]
    fn other_file_formats_are_not_env_files() {
        assert!(["", "# only\n", "A=1", "export A=1", "#!/bin/sh\nset -a\nA=1"].iter().all(|text| is_env_file(text)));
        assert!(!["a:\n  b: c=d", "- a", "{}"].iter().any(|text| is_env_file(text)));
    }
}
