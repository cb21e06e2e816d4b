//! Parses LDIF (RFC 2849), including the search results that `ldapsearch` writes between the entries.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

/// The comment with which `ldapsearch` begins a file that it ends with the result of the search.
const EXTENDED_HEADER: &str = "# extended LDIF";
/// The names in blocks that are not entries: the version, a search result, and a referral.
const METADATA_NAMES: [&str; 3] = ["version", "result", "ref"];

/// The reason why a whole file is rejected. Importing the rest could leave out users, or the lock of an account.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum LdifError {
    #[error(
        "is incomplete: the search ended with the LDAP result code {0} (3 and 4 are the server's time and size limits); \
         search with -E pr=500/noprompt as a user without limits, or use slapcat"
    )]
    FailedSearch(u32),
    #[error(
        "is truncated: it does not end with the result of the search; if you removed that yourself, also remove the \
         line \"{EXTENDED_HEADER}\""
    )]
    MissingResult,
    #[error("is incomplete: the last page of the search is missing; search with -E pr=500/noprompt")]
    MissingPage,
    #[error("line {0} belongs to no entry; if it is an error message of the search, the file is incomplete")]
    StrayLine(usize),
}

/// An LDIF entry, with its values by lowercase attribute name.
#[derive(Default)]
pub(super) struct LdifEntry {
    /// The number of its first line.
    pub(super) line: usize,
    pub(super) values: BTreeMap<String, Vec<String>>,
    pub(super) error: Option<&'static str>,
}

impl LdifEntry {
    pub(super) fn has(&self, name: &str) -> bool {
        self.values.contains_key(name)
    }

    pub(super) fn all_values(&self, name: &str) -> &[String] {
        self.values.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the first value of the first of these attributes that the entry has.
    pub(super) fn first_value(&self, names: &[&str]) -> &str {
        names.iter().find_map(|name| self.all_values(name).first()).map_or("", String::as_str)
    }

    fn add_line(&mut self, line: &str) {
        // The report quotes names, so a mistyped line must not pass its value off as one.
        let is_name = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.;=*".contains(&byte));
        let Some((name, value)) = line.split_once(':').filter(|(name, _)| is_name(name)) else {
            self.error = self.error.or(Some("one of its lines does not begin with an attribute name and a colon"));
            return;
        };
        let value = match value.strip_prefix(':').map(|encoded| BASE64_STANDARD.decode(encoded.trim())) {
            Some(Ok(bytes)) => String::from_utf8_lossy(&bytes).into_owned(),
            None if !value.starts_with('<') => value.trim_start().to_owned(),
            Some(Err(_)) => return self.error = Some("one of its values is invalid base64"),
            None => return self.error = Some("one of its values refers to another file"),
        };
        if name.to_lowercase().contains(";range=") {
            self.error = Some("the directory returned only a range of one attribute's values");
        }
        if name.eq_ignore_ascii_case("changetype") && !value.eq_ignore_ascii_case("add") {
            self.error = Some("it is a change record");
        }
        if name.eq_ignore_ascii_case("dn") && self.has("dn") {
            self.error = Some("it runs into the next entry, so neither is imported: separate them with an empty line");
        }
        let value = if name.eq_ignore_ascii_case("entryuuid") { value.to_ascii_lowercase() } else { value };
        self.values.entry(name.to_lowercase()).or_default().push(value);
    }
}

/// Returns whether a line is one of those that `ldapsearch` prints while it authenticates.
fn is_sasl_message(line: &str) -> bool {
    line.starts_with("SASL/") || line.starts_with("SASL ")
}

/// Returns whether a text starts like LDIF.
pub(crate) fn is_ldif(text: &str) -> bool {
    let first = text
        .lines()
        .find(|line| !line.trim().is_empty() && !line.starts_with(['#', ' ']) && !is_sasl_message(line))
        .unwrap_or_default()
        .to_lowercase();
    // Entra ID's CSV template begins with `version:v1.0`.
    let is_version = first.strip_prefix("version:").is_some_and(|version| version.trim().parse::<u32>().is_ok());
    is_version || ["dn:", "search:", "ref:"].iter().any(|name| first.starts_with(name))
}

fn parse_blocks(text: &str) -> Vec<LdifEntry> {
    let mut blocks = Vec::new();
    let mut entry = LdifEntry::default();
    let mut lines = (1..).zip(text.lines()).peekable();
    while let Some((number, first)) = lines.next() {
        let mut line = first.trim_start().to_owned();
        // A line that starts with a space continues the previous line.
        while let Some((_, next)) = lines.next_if(|(_, next)| !line.is_empty() && next.starts_with(' ')) {
            line.push_str(next.get(1..).unwrap_or_default());
        }
        if line.is_empty() {
            blocks.extend((entry.line != 0).then(|| std::mem::take(&mut entry)));
        } else if !(line.starts_with('#') || (entry.line == 0 && is_sasl_message(&line))) {
            entry.add_line(&line);
            entry.line = if entry.line == 0 { number } else { entry.line };
        }
    }
    blocks.extend((entry.line != 0).then_some(entry));
    blocks
}

/// Parses the entries and the referrals of a file.
///
/// # Errors
/// When the file shows that it is incomplete.
pub(super) fn parse(text: &str) -> Result<Vec<LdifEntry>, LdifError> {
    let mut blocks = parse_blocks(text);
    for block in blocks.iter().filter(|block| !block.has("dn")) {
        let code = block.first_value(&["result"]).split(' ').next().and_then(|code| code.parse().ok());
        if let Some(code) = code.filter(|code| *code != 0) {
            return Err(LdifError::FailedSearch(code));
        }
        if block.error.is_some() || !METADATA_NAMES.iter().any(|name| block.has(name)) {
            return Err(LdifError::StrayLine(block.line));
        }
    }
    let result = blocks.last().filter(|block| !block.has("dn") && block.has("result"));
    let first_line = text.lines().map(str::trim_start).find(|line| !line.is_empty() && !is_sasl_message(line));
    if result.is_none() && first_line.is_some_and(|line| line.starts_with(EXTENDED_HEADER)) {
        return Err(LdifError::MissingResult);
    }
    // The last page has an empty cookie. With -L, `ldapsearch` writes the cookies as comments.
    let last_cookie = text.lines().rev().find_map(|line| line.trim_start_matches("# ").strip_prefix("pagedresults: "));
    if last_cookie.is_some_and(|line| !line.trim_end().ends_with("cookie=")) {
        return Err(LdifError::MissingPage);
    }
    blocks.retain(|block| block.has("dn") || block.has("ref"));
    Ok(blocks)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_search_is_rejected() {
        let page = |end: &str| format!("# extended LDIF\n\ndn: uid=kai\nuid: kai\n\n{end}");
        let success = "search: 2\nresult: 0 Success\n";
        let first_page = page(&format!("{success}pagedresults: cookie=AQ==\n"));
        for (text, expected) in [
            (page(success), Ok(1)),
            (page("search: 2\nresult: 4 Size limit exceeded\n"), Err(LdifError::FailedSearch(4))),
            (page(""), Err(LdifError::MissingResult)),
            (format!("SASL/EXTERNAL authentication started\nSASL SSF: 0\n{}", page(success)), Ok(1)),
            (format!("SASL/GSSAPI authentication started\n{}", page("")), Err(LdifError::MissingResult)),
            (first_page.clone(), Err(LdifError::MissingPage)),
            (first_page + &page(&format!("{success}pagedresults: cookie=\n")), Ok(2)),
            ("dn: uid=kai\n\nSize limit exceeded (4)\n".to_owned(), Err(LdifError::StrayLine(3))),
            ("version: 1\n\ndn: uid=kai\n\nuid: kai\n".to_owned(), Err(LdifError::StrayLine(5))),
        ] {
            assert_eq!(parse(&text).map(|entries| entries.len()), expected, "{text}");
        }
    }
}
