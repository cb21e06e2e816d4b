//! A validated access token and the access that it grants.

use serde_json::{Map, Value};

/// A validated access token, with methods to check its scopes, paths and groups.
#[derive(Clone, Debug)]
pub struct Token(pub(crate) Map<String, Value>);

/// Splits a path into its segments. Returns `None` if the path could resolve to a different location than it appears
/// to.
fn names(path: &str) -> Option<Vec<&str>> {
    let all: Vec<&str> = path.strip_prefix('/')?.split_terminator('/').collect();
    let is_plain = |name: &&str| {
        let hides = ["%2e", "%2f", "%5c", "%25", "\\"].iter().any(|part| name.to_ascii_lowercase().contains(part));
        !hides && !matches!(name.split(';').next(), Some("" | "." | "..")) && !name.contains(char::is_control)
    };
    all.iter().all(is_plain).then_some(all)
}

impl Token {
    /// Returns all claims.
    #[must_use]
    pub const fn claims(&self) -> &Map<String, Value> {
        &self.0
    }

    pub(crate) fn text(&self, claim: &str) -> &str {
        self.0.get(claim).and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns the values of a claim that is a string or a list of strings.
    pub(crate) fn texts(&self, claim: &str) -> impl Iterator<Item = &str> {
        let all = self
            .0
            .get(claim)
            .map_or(&[][..], |value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
        all.iter().filter_map(Value::as_str)
    }

    /// Returns the ID of the token's user or client.
    #[must_use]
    pub fn subject(&self) -> &str {
        self.text("sub")
    }

    /// Returns whether the token has exactly this scope.
    #[must_use]
    pub fn has_scope(&self, scope: &str) -> bool {
        self.text("scope").split_whitespace().any(|own| own == scope)
    }

    /// Returns whether the token has a scope such as `storage.read` for this path or for one of its parent directories.
    /// The path is written as in a URL. A path with `..`, an empty segment, or an encoded `/` or `.` is never allowed.
    #[must_use]
    pub fn allows(&self, scope: &str, path: &str) -> bool {
        let mut folders =
            self.text("scope").split_whitespace().filter_map(|own| names(own.strip_prefix(scope)?.strip_prefix(':')?));
        names(path).is_some_and(|asked| folders.any(|folder| asked.starts_with(&folder)))
    }

    /// Returns whether the token lists this group in `groups` or `wlcg.groups`, with or without the leading slash.
    #[must_use]
    pub fn is_in(&self, group: &str) -> bool {
        self.texts("groups")
            .chain(self.texts("wlcg.groups"))
            .any(|own| own.trim_start_matches('/') == group.trim_start_matches('/'))
    }
}
