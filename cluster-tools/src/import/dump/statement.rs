//! Splits an SQL dump into statements and tokens. A dump is not text: it contains bit and blob values as raw bytes.

use std::io::{BufRead, Read as _};

/// The maximum size of a statement or line. Dump programs start a new statement after `--net-buffer-length` bytes,
/// which is 1 MiB by default and at most 16 MiB.
const MAX_STATEMENT_BYTES: usize = 64 << 20;
/// The maximum size of a dump when it is unpacked. Most of a large dump is in tables that are not imported.
const MAX_DUMP_BYTES: u64 = 32 << 30;

/// Reads statements one by one.
pub(super) struct StatementReader<R> {
    reader: R,
    /// The current line, and the offset up to which it has been consumed.
    line: Vec<u8>,
    offset: usize,
    total_bytes: u64,
    /// The number of the current line.
    pub(super) line_number: usize,
    /// Whether the dump program's opening comment has been seen, and whether its closing comment has.
    pub(super) has_header: bool,
    pub(super) has_footer: bool,
}

impl<R: BufRead> StatementReader<R> {
    pub(super) const fn new(reader: R) -> Self {
        Self {
            reader,
            line: Vec::new(),
            offset: 0,
            total_bytes: 0,
            line_number: 0,
            has_header: false,
            has_footer: false,
        }
    }

    fn next_line(&mut self) -> Result<bool, String> {
        self.line.clear();
        self.offset = 0;
        self.line_number += 1;
        let read = self.reader.by_ref().take(MAX_STATEMENT_BYTES as u64 + 1).read_until(b'\n', &mut self.line);
        let length = read.map_err(|error| format!("cannot be read completely: {error}"))?;
        self.total_bytes += length as u64;
        if self.total_bytes > MAX_DUMP_BYTES {
            return Err("is larger than 32 GiB when unpacked".to_owned());
        }
        self.check_size(length).map(|()| length != 0)
    }

    fn check_size(&self, bytes: usize) -> Result<(), String> {
        if bytes > MAX_STATEMENT_BYTES {
            return Err(format!(
                "line {}: a statement is larger than 64 MiB; create the dump with --skip-extended-insert",
                self.line_number
            ));
        }
        Ok(())
    }

    /// Skips the current line if it is not part of a statement. Returns whether the line was skipped.
    fn skip_non_statement(&mut self) -> Result<bool, String> {
        let line = self.line.trim_ascii();
        self.has_header |= line.starts_with(b"-- MySQL dump") || line.starts_with(b"-- MariaDB dump");
        self.has_footer |= line.starts_with(b"-- Dump completed");
        // Triggers and routines contain nested statements.
        if line.starts_with(b"DELIMITER ") {
            while self.line.trim_ascii() != b"DELIMITER ;" && self.next_line()? {}
            return Ok(true);
        }
        // A dump program's standard error output often ends up in the file.
        let prefixes = ["--", "#", "/*M!999999", "/*!999999", "mysqldump: ", "Warning: ", "Enter password:"];
        Ok(prefixes.iter().any(|start| line.starts_with(start.as_bytes())))
    }

    /// Reads the next statement, without its semicolon. Returns `None` at the end of the dump.
    pub(super) fn next_statement(&mut self) -> Result<Option<Vec<u8>>, String> {
        let mut statement = Vec::new();
        let mut quote = None;
        let mut escaped = false;
        loop {
            while self.offset >= self.line.len() {
                if !self.next_line()? {
                    let is_complete = statement.trim_ascii().is_empty();
                    return if is_complete {
                        Ok(None)
                    } else {
                        Err("the dump is truncated: it ends in the middle of a statement".to_owned())
                    };
                }
                if quote.is_none() && self.skip_non_statement()? {
                    self.offset = self.line.len();
                }
            }
            let rest = self.line.get(self.offset..).unwrap_or_default();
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
            self.offset += end.map_or(rest.len(), |end| end + 1);
            self.check_size(statement.len())?;
            if end.is_some() {
                return Ok(Some(statement));
            }
        }
    }
}

/// A token of an SQL statement.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum SqlToken<'a> {
    /// A keyword, a number, or an unquoted identifier.
    Word(&'a [u8]),
    /// A quoted identifier.
    QuotedName(&'a [u8]),
    /// A string literal.
    Text(Vec<u8>),
    Punctuation(u8),
}

impl SqlToken<'_> {
    pub(super) fn is_keyword(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword.as_bytes()))
    }

    /// Returns the token as a lowercase identifier, if it is one.
    pub(super) fn to_identifier(&self) -> Option<String> {
        let (Self::Word(name) | Self::QuotedName(name)) = self else { return None };
        Some(String::from_utf8_lossy(name).to_lowercase())
    }
}

/// Reads the tokens of a statement. The content of `/*!40101 … */` is treated as if it were not in a comment.
pub(super) struct SqlTokenizer<'a>(pub(super) &'a [u8]);

impl<'a> SqlTokenizer<'a> {
    fn consume_while(&mut self, predicate: impl Fn(u8) -> bool) -> &'a [u8] {
        let (run, rest) = self.0.split_at(self.0.iter().position(|byte| !predicate(*byte)).unwrap_or(self.0.len()));
        self.0 = rest;
        run
    }

    fn next_byte(&mut self) -> Option<u8> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(*first)
    }

    fn read_string(&mut self) -> Option<Vec<u8>> {
        let mut text = Vec::new();
        loop {
            text.extend_from_slice(self.consume_while(|byte| byte != b'\'' && byte != b'\\'));
            match (self.next_byte()?, self.0.first()) {
                (b'\'', Some(b'\'')) => text.extend(self.next_byte()),
                (b'\'', _) => return Some(text),
                _ => text.push(match self.next_byte()? {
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

impl<'a> Iterator for SqlTokenizer<'a> {
    type Item = SqlToken<'a>;

    fn next(&mut self) -> Option<SqlToken<'a>> {
        loop {
            self.consume_while(|byte| byte.is_ascii_whitespace());
            let comment_delimiters = ["/*!", "/*M!", "*/"];
            let Some(rest) = comment_delimiters.iter().find_map(|start| self.0.strip_prefix(start.as_bytes())) else {
                break;
            };
            self.0 = rest;
            self.consume_while(|byte| byte.is_ascii_digit());
        }
        let word = self.consume_while(|byte| byte.is_ascii_alphanumeric() || b"_-+$@".contains(&byte) || byte > 127);
        if !word.is_empty() {
            return Some(SqlToken::Word(word));
        }
        Some(match self.next_byte()? {
            b'\'' => SqlToken::Text(self.read_string()?),
            quote @ (b'`' | b'"') => {
                let name = self.consume_while(|byte| byte != quote);
                self.next_byte()?;
                SqlToken::QuotedName(name)
            }
            mark => SqlToken::Punctuation(mark),
        })
    }
}
