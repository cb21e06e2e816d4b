//! Parses `*.signing_policy`, a subset of Globus access control lists:
//!
//! ```text
//! access_id_CA  X509    '/C=IT/O=Example/CN=Example CA'
//! pos_rights    globus  CA:sign
//! cond_subjects globus  '"/C=IT/O=Example/*" "/C=IT/O=Other/*"'
//! ```

use super::pattern::SubjectPattern;
use super::{MAX_RULES, PolicyParseError, PolicyRule, normalise_escaped_name};

/// Parses a signing policy file.
pub(crate) fn parse_signing_policy(text: &str) -> Result<Vec<PolicyRule>, PolicyParseError> {
    let mut rules = Vec::new();
    let mut issuer = None;
    let mut permits = None;
    for (index, line) in text.lines().enumerate() {
        let parse_error = |error| PolicyParseError { line: index + 1, reason: error };
        let Some((keyword, rest)) = split_first_word(line) else { continue };
        // The second word is the defining authority of the third. It is always the same, so it is skipped.
        let (_, value) = split_first_word(rest).unwrap_or_default();
        match keyword.to_ascii_lowercase().as_str() {
            "access_id_ca" => {
                issuer = Some(unquote(value, '\'').ok_or(parse_error("the CA's name has no closing quote"))?);
                permits = None;
            }
            "pos_rights" => permits = value.trim().to_ascii_lowercase().starts_with("ca:sign").then_some(true),
            "neg_rights" => permits = value.trim().to_ascii_lowercase().starts_with("ca:sign").then_some(false),
            "cond_subjects" => {
                let (Some(issuer), Some(permits)) = (&issuer, permits) else {
                    return Err(parse_error("cond_subjects needs access_id_CA and pos_rights before it"));
                };
                for subject in parse_subjects(value).ok_or(parse_error("the list of subjects has no closing quote"))? {
                    if rules.len() == MAX_RULES {
                        return Err(parse_error("too many rules"));
                    }
                    let subjects = SubjectPattern::from_glob(&normalise_escaped_name(&subject));
                    rules.push(PolicyRule { issuer: Some(normalise_escaped_name(issuer)), permits, subjects });
                }
            }
            // The file may also contain other access control entries.
            _ => {}
        }
    }
    Ok(rules)
}

/// Splits a line into its first word and the rest. Returns `None` for an empty line or a comment.
fn split_first_word(line: &str) -> Option<(&str, &str)> {
    let line = line.trim();
    let end = line.find(char::is_whitespace).unwrap_or(line.len());
    line.split_at_checked(end).filter(|(word, _)| !word.is_empty() && !word.starts_with('#'))
}

/// Returns the text between quotes, or the whole value if it is not quoted. A backslash escapes a quote.
fn unquote(value: &str, quote: char) -> Option<String> {
    let value = value.trim();
    let Some(inner) = value.strip_prefix(quote) else { return Some(value.to_owned()) };
    split_at_quote(inner, quote).map(|(text, _)| text)
}

/// Splits the text at the next unescaped quote.
fn split_at_quote(text: &str, quote: char) -> Option<(String, &str)> {
    let mut out = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' if chars.as_str().starts_with(quote) => out.extend(chars.next()),
            c if c == quote => return Some((out, chars.as_str())),
            c => out.push(c),
        }
    }
    None
}

/// Parses one name, or several in double quotes. The whole list may be enclosed in single quotes.
fn parse_subjects(value: &str) -> Option<Vec<String>> {
    let value = unquote(value, '\'')?;
    let mut rest = value.as_str();
    if !rest.contains('"') {
        return Some(vec![rest.trim().to_owned()]);
    }
    let mut subjects = Vec::new();
    while let Some((_, after)) = rest.split_once('"') {
        let (subject, remaining) = split_at_quote(after, '"')?;
        subjects.push(subject.trim().to_owned());
        rest = remaining;
    }
    Some(subjects)
}
