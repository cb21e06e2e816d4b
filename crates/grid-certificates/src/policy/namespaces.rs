//! Parses `*.namespaces`, the format defined by the CAs themselves:
//!
//! ```text
//! TO Issuer "/C=IT/O=Example/CN=Example CA" \
//!   PERMIT Subject "/C=IT/O=Example/.*"
//! ```

use super::pattern::Pattern;
use super::{MAX_RULES, PolicyFault, Rule, written};

/// A token of the file.
#[derive(Debug, PartialEq, Eq)]
enum Token {
    /// A bare word, in lower case.
    Word(String),
    /// A quoted string, without its quotation marks.
    Text(String),
}

/// Parses a namespaces file. Line breaks are ignored, so a missing continuation backslash is harmless.
pub(crate) fn namespaces(text: &str) -> Result<Vec<Rule>, PolicyFault> {
    let tokens = tokens(text)?;
    let mut rules = Vec::new();
    for statement in tokens.chunks(6) {
        let line = statement.first().map_or(1, |(line, _)| *line);
        let fault = |fault| PolicyFault { line, fault };
        let mut parts = statement.iter().map(|(_, token)| token);
        let mut is_word = |word: &str| matches!(parts.next(), Some(Token::Word(found)) if found == word);
        let begins = is_word("to") && is_word("issuer");
        let issuer = match parts.next() {
            Some(Token::Text(issuer)) if begins => Some(issuer.as_str()),
            Some(Token::Word(own)) if begins && own == "self" => None,
            _ => return Err(fault("expected: TO Issuer \"NAME\" PERMIT Subject \"PATTERN\"")),
        };
        let (Some(Token::Word(verb)), Some(Token::Word(of)), Some(Token::Text(subject))) =
            (parts.next(), parts.next(), parts.next())
        else {
            return Err(fault("expected PERMIT Subject \"PATTERN\" after the issuer"));
        };
        let permits = match (verb.as_str(), of.as_str()) {
            ("permit", "subject") => true,
            ("deny", "subject") => false,
            _ => return Err(fault("expected PERMIT or DENY after the issuer")),
        };
        if rules.len() == MAX_RULES {
            return Err(fault("too many rules"));
        }
        let subjects = Pattern::with_dots(&written(subject));
        rules.push(Rule { issuer: issuer.map(written), permits, subjects });
    }
    Ok(rules)
}

/// Splits the text into tokens, each with its line number.
fn tokens(text: &str) -> Result<Vec<(usize, Token)>, PolicyFault> {
    let mut found = Vec::new();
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
                            return Err(PolicyFault { line, fault: "a string has no closing quotation mark" });
                        }
                        Some(c) => inner.push(c),
                    }
                }
                found.push((line, Token::Text(inner)));
            }
            c if c.is_whitespace() || c == '\\' => {}
            c => {
                let mut word = c.to_ascii_lowercase().to_string();
                while let Some(c) = chars.next_if(|c| !c.is_whitespace() && !matches!(c, '"' | '#' | '\\')) {
                    word.push(c.to_ascii_lowercase());
                }
                found.push((line, Token::Word(word)));
            }
        }
    }
    Ok(found)
}
