//! Splits an SQL dump into statements and tokens. A dump is not text: it contains bit and blob values as raw bytes.

use std::io::{BufRead, Read as _};

/// Maximum statement size in bytes. Dump programs stay below it unless configured otherwise.
const MAX_STATEMENT: usize = 1 << 30;

/// Reads statements one by one.
pub(super) struct Statements<R> {
    from: R,
    /// The current line, and the offset up to which it has been consumed.
    line: Vec<u8>,
    read: usize,
    /// The number of the current line.
    pub(super) number: usize,
    /// Whether the dump program's opening comment has been seen, and whether its closing comment has.
    pub(super) begun: bool,
    pub(super) completed: bool,
}

impl<R: BufRead> Statements<R> {
    pub(super) const fn new(from: R) -> Self {
        Self { from, line: Vec::new(), read: 0, number: 0, begun: false, completed: false }
    }

    fn next_line(&mut self) -> Result<bool, String> {
        self.line.clear();
        (self.read, self.number) = (0, self.number + 1);
        let read = self.from.by_ref().take(MAX_STATEMENT as u64).read_until(b'\n', &mut self.line);
        Ok(read.map_err(|error| format!("can't be read completely: {error}"))? != 0)
    }

    /// Skips the current line if it is not part of a statement. Returns whether it did.
    fn skip_remark(&mut self) -> Result<bool, String> {
        let line = self.line.trim_ascii();
        self.begun |= line.starts_with(b"-- MySQL dump") || line.starts_with(b"-- MariaDB dump");
        self.completed |= line.starts_with(b"-- Dump completed");
        // Triggers and routines contain nested statements.
        if line.starts_with(b"DELIMITER ") {
            while self.line.trim_ascii() != b"DELIMITER ;" && self.next_line()? {}
            return Ok(true);
        }
        // A dump program's standard error output often ends up in the file.
        let starts = ["--", "#", "/*M!999999", "/*!999999", "mysqldump: ", "Warning: ", "Enter password:"];
        Ok(starts.iter().any(|start| line.starts_with(start.as_bytes())))
    }

    /// Reads the next statement, without its semicolon. Returns `None` at the end of the dump.
    pub(super) fn next(&mut self) -> Result<Option<Vec<u8>>, String> {
        let (mut statement, mut quote, mut escaped) = (Vec::new(), None, false);
        loop {
            while self.read >= self.line.len() {
                if !self.next_line()? {
                    let is_whole = statement.trim_ascii().is_empty();
                    return if is_whole { Ok(None) } else { Err("ends in the middle of a statement: it was cut off".to_owned()) };
                }
                if quote.is_none() && self.skip_remark()? {
                    self.read = self.line.len();
                }
            }
            let rest = self.line.get(self.read..).unwrap_or_default();
            let end = rest.iter().position(|&byte| {
                match (quote, byte) {
                    _ if std::mem::take(&mut escaped) => {}
                    (Some(b'\''), b'\\') => escaped = true,
                    (Some(open), _) if open == byte => quote = None,
                    (None, b'\'' | b'"' | b'`') => quote = Some(byte),
                    _ => {}
                }
                quote.is_none() && byte == b';'
            });
            statement.extend_from_slice(rest.get(..end.unwrap_or(rest.len())).unwrap_or_default());
            self.read += end.map_or(rest.len(), |end| end + 1);
            if end.is_some() {
                return Ok(Some(statement));
            }
            if statement.len() > MAX_STATEMENT {
                return Err("has a statement of more than 1 GiB".to_owned());
            }
        }
    }
}

/// A token of an SQL statement.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Token<'a> {
    /// A keyword, a number, or an unquoted identifier.
    Word(&'a [u8]),
    /// A quoted identifier.
    Name(&'a [u8]),
    /// A string literal.
    Text(Vec<u8>),
    Mark(u8),
}

impl Token<'_> {
    pub(super) fn is(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword.as_bytes()))
    }

    /// Returns the token as a lowercase identifier, if it is one.
    pub(super) fn name(&self) -> Option<String> {
        let (Self::Word(name) | Self::Name(name)) = self else { return None };
        Some(String::from_utf8_lossy(name).to_lowercase())
    }
}

/// Reads the tokens of a statement. The content of `/*!40101 … */` is treated as if it were not in a comment.
pub(super) struct Tokens<'a>(pub(super) &'a [u8]);

impl<'a> Tokens<'a> {
    fn run(&mut self, belongs: impl Fn(u8) -> bool) -> &'a [u8] {
        let (run, rest) = self.0.split_at(self.0.iter().position(|byte| !belongs(*byte)).unwrap_or(self.0.len()));
        self.0 = rest;
        run
    }

    fn byte(&mut self) -> Option<u8> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(*first)
    }

    fn text(&mut self) -> Option<Vec<u8>> {
        let mut text = Vec::new();
        loop {
            text.extend_from_slice(self.run(|byte| byte != b'\'' && byte != b'\\'));
            match (self.byte()?, self.0.first()) {
                (b'\'', Some(b'\'')) => text.extend(self.byte()),
                (b'\'', _) => return Some(text),
                _ => text.push(match self.byte()? {
                    b'0' => 0,
                    b'b' => 8,
                    b'n' => b'\n',
                    b'r' => b'\r',
                    b't' => b'\t',
                    b'Z' => 26,
                    other => other,
                }),
            }
        }
    }
}

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        loop {
            self.run(|byte| byte.is_ascii_whitespace());
            let marks = ["/*!", "/*M!", "*/"];
            let Some(rest) = marks.iter().find_map(|mark| self.0.strip_prefix(mark.as_bytes())) else { break };
            self.0 = rest;
            self.run(|byte| byte.is_ascii_digit());
        }
        let word = self.run(|byte| byte.is_ascii_alphanumeric() || b"_-+$@".contains(&byte) || byte > 127);
        if !word.is_empty() {
            return Some(Token::Word(word));
        }
        Some(match self.byte()? {
            b'\'' => Token::Text(self.text()?),
            quote @ (b'`' | b'"') => {
                let name = self.run(|byte| byte != quote);
                self.byte()?;
                Token::Name(name)
            }
            mark => Token::Mark(mark),
        })
    }
}
