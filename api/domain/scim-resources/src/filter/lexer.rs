//! Splits a filter into tokens.

use super::FilterError;

/// A token of a filter.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    /// `(`
    OpenParen,
    /// `)`
    CloseParen,
    /// `[`
    OpenBracket,
    /// `]`
    CloseBracket,
    /// A string literal, unquoted and unescaped.
    String(String),
    /// Any other text, up to a space or one of the tokens above.
    Word(String),
}

/// Splits `text` into tokens, each with its starting byte offset.
pub(super) fn tokenize(text: &str) -> Result<Vec<(usize, Token)>, FilterError> {
    let mut out = Vec::new();
    let mut offset = 0;
    while let Some(rest) = text.get(offset..) {
        let Some(first) = rest.chars().next() else { break };
        let (token, length) = match first {
            ' ' => {
                offset += 1;
                continue;
            }
            '(' => (Token::OpenParen, 1),
            ')' => (Token::CloseParen, 1),
            '[' => (Token::OpenBracket, 1),
            ']' => (Token::CloseBracket, 1),
            '"' => lex_string(rest).ok_or(FilterError::Syntax(offset))?,
            _ => {
                let length = rest.find([' ', '(', ')', '[', ']', '"']).unwrap_or(rest.len());
                (Token::Word(rest.get(..length).unwrap_or_default().to_owned()), length)
            }
        };
        out.push((offset, token));
        offset += length;
    }
    Ok(out)
}

/// Reads a JSON string at the start of `text`, and returns it with its length in the source.
fn lex_string(text: &str) -> Option<(Token, usize)> {
    let mut escaped = false;
    let end = text.char_indices().skip(1).find_map(|(index, c)| match c {
        _ if escaped => {
            escaped = false;
            None
        }
        '\\' => {
            escaped = true;
            None
        }
        '"' => Some(index + 1),
        _ => None,
    })?;
    let value: String = serde_json::from_str(text.get(..end)?).ok()?;
    // No attribute contains a NUL byte, and other programs may truncate the string there.
    (!value.contains('\0')).then_some((Token::String(value), end))
}
