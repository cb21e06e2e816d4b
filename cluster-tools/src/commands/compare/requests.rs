//! Selects the requests to replay from a list of paths or an access log.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader};
use std::path::Path;

use crate::error::CliError;
use crate::input;

/// The path prefixes where a GET only reads. Elsewhere it may sign a user out or confirm an email address.
const READ_ONLY_PREFIXES: [&str; 7] =
    ["/scim/", "/iam/", "/userinfo", "/jwk", "/.well-known/", "/registration/list", "/stats"];
/// Substrings of the paths under those prefixes that have side effects or contain a secret.
const UNSAFE_PATH_PARTS: [&str; 6] = ["password", "account-linking", "token=", "secret", "code=", ".."];

/// Returns the path of a GET request that is safe to replay. Accepts `/path`, `GET /path`, a full URL, or one of these
/// in a log line.
fn extract_path(line: &str) -> Option<&str> {
    let tokens: Vec<&str> = line.split([' ', '\t', '"']).filter(|word| !word.is_empty()).collect();
    let target = match tokens.as_slice() {
        [only] => only,
        _ => tokens.iter().skip_while(|word| **word != "GET").nth(1)?,
    };
    let path = target
        .split_once("://")
        .filter(|_| !target.starts_with('/'))
        .map_or(Some(*target), |(_, rest)| rest.get(rest.find('/')?..))?;
    let lower = path.to_lowercase().replace("%2e", ".");
    (READ_ONLY_PREFIXES.iter().any(|start| path.starts_with(start))
        && !UNSAFE_PATH_PARTS.iter().any(|part| lower.contains(part)))
    .then_some(path)
}

/// Returns the distinct paths in order, and the number of skipped lines.
pub(super) fn read_paths(file: &Path) -> Result<(Vec<String>, usize), CliError> {
    let mut paths = Vec::new();
    let mut seen = BTreeSet::new();
    let mut skipped = 0;
    for line in BufReader::new(input::open(file)?).split(b'\n') {
        let line = line.map_err(|source| CliError::File { path: file.to_owned(), source })?;
        let line = String::from_utf8_lossy(line.trim_ascii());
        match extract_path(&line) {
            Some(path) => paths.extend(seen.insert(path.to_owned()).then(|| path.to_owned())),
            None => skipped += usize::from(!line.is_empty() && !line.starts_with('#')),
        }
    }
    if paths.is_empty() {
        return Err(CliError::Usage(format!(
            "{} contains no GET request for {}",
            file.display(),
            READ_ONLY_PREFIXES.join(", ")
        )));
    }
    Ok((paths, skipped))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_reads_without_secrets_are_sent() {
        let logged = r#"10.0.0.1 - - [25/Dec/2026:10:00:00 +0100] "GET /scim/Users?count=1 HTTP/1.1" 200 5 "-" "curl""#;
        for line in ["/scim/Users?count=1", "GET /scim/Users?count=1", "https://a.example/scim/Users?count=1", logged] {
            assert_eq!(extract_path(line), Some("/scim/Users?count=1"), "{line}");
        }
        for line in [
            "POST /scim/Users",
            "/logout",
            "/iam/../logout",
            "/userinfo?access_token=x",
            "/iam/password-reset/token/x",
            "@b.example/scim/",
        ] {
            assert_eq!(extract_path(line), None, "{line}");
        }
    }
}
