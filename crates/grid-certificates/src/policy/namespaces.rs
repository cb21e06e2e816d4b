//! Parses `*.namespaces` files, which restrict the subject names that a CA may sign:
//!
//! ```text
//! TO Issuer "/C=IT/O=Example/CN=Example CA" \
//!   PERMIT Subject "/C=IT/O=Example/.*"
//! ```

use super::pattern::SubjectPattern;
use super::{MAX_RULES, PolicyParseError, PolicyRule, normalise_escaped_name};

/// A token of the file.
#[derive(Debug, PartialEq, Eq)]
enum Token {
    /// A bare word, in lower case.
    Word(String),
    /// A quoted string, without its quotation marks.
    Quoted(String),
}

/// Parses a namespaces file. Line breaks are ignored, so a missing continuation backslash is harmless.
pub(crate) fn parse_namespaces(text: &str) -> Result<Vec<PolicyRule>, PolicyParseError> {
    let tokens = tokenize(text)?;
    let mut rules = Vec::new();
    for statement in tokens.chunks(6) {
        let line = statement.first().map_or(1, |(line, _)| *line);
        let parse_error = |error| PolicyParseError { line, reason: error };
        let mut parts = statement.iter().map(|(_, token)| token);
        let mut is_word = |word: &str| matches!(parts.next(), Some(Token::Word(found)) if found == word);
        let has_prefix = is_word("to") && is_word("issuer");
        let issuer = match parts.next() {
            Some(Token::Quoted(issuer)) if has_prefix => Some(issuer.as_str()),
            Some(Token::Word(word_after_issuer)) if has_prefix && word_after_issuer == "self" => None,
            _ => return Err(parse_error("expected: TO Issuer \"NAME\" PERMIT Subject \"PATTERN\"")),
        };
        let (Some(Token::Word(verb)), Some(Token::Word(noun)), Some(Token::Quoted(subject))) =
            (parts.next(), parts.next(), parts.next())
        else {
            return Err(parse_error("expected PERMIT Subject \"PATTERN\" after the issuer"));
        };
        let permits = match (verb.as_str(), noun.as_str()) {
            ("permit", "subject") => true,
            ("deny", "subject") => false,
            _ => return Err(parse_error("expected PERMIT or DENY after the issuer")),
        };
        if rules.len() == MAX_RULES {
            return Err(parse_error("too many rules"));
        }
        let subjects = SubjectPattern::from_namespaces_syntax(&normalise_escaped_name(subject));
        rules.push(PolicyRule { issuer: issuer.map(normalise_escaped_name), permits, subjects });
    }
    Ok(rules)
}

/// Splits the text into tokens, each with its line number.
fn tokenize(text: &str) -> Result<Vec<(usize, Token)>, PolicyParseError> {
    let mut tokens = Vec::new();
    let mut chars = text.chars().peekable();
    let mut line = 1;
    while let Some(c) = chars.next() {
        match c {
            '\n' => line += 1,
            '#' => while chars.next_if(|c| *c != '\n').is_some() {},
            '"' => {
                let mut inner = String::new();
                loop {
                    match chars.next() {
                        Some('"') => break,
                        Some('\\') if chars.peek() == Some(&'"') => inner.extend(chars.next()),
                        None | Some('\n') => {
                            return Err(PolicyParseError { line, reason: "a string has no closing quotation mark" });
                        }
                        Some(c) => inner.push(c),
                    }
                }
                tokens.push((line, Token::Quoted(inner)));
            }
            c if c.is_whitespace() || c == '\\' => {}
            c => {
                let mut word = c.to_ascii_lowercase().to_string();
                while let Some(c) = chars.next_if(|c| !c.is_whitespace() && !matches!(c, '"' | '#' | '\\')) {
                    word.push(c.to_ascii_lowercase());
                }
                tokens.push((line, Token::Word(word)));
            }
        }
    }
    Ok(tokens)
}
