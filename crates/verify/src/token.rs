//! A validated access token and the access that it grants.

use serde_json::{Map, Value};

/// A validated access token, with methods to check its scopes, paths and groups.
#[derive(Clone, Debug)]
pub struct Token(pub(crate) Map<String, Value>);

/// Splits a path into its segments. Returns `None` if the path could resolve to a different location than it appears
/// to.
fn path_segments(path: &str) -> Option<Vec<&str>> {
    let values: Vec<&str> = path.strip_prefix('/')?.split_terminator('/').collect();
    let is_safe = |segment: &&str| {
        let has_escape =
            ["%2e", "%2f", "%5c", "%25", "\\"].iter().any(|part| segment.to_ascii_lowercase().contains(part));
        !has_escape
            && !matches!(segment.split(';').next(), Some("" | "." | ".."))
            && !segment.contains(char::is_control)
    };
    values.iter().all(is_safe).then_some(values)
}

impl Token {
    /// Returns all claims.
    #[must_use]
    pub const fn claims(&self) -> &Map<String, Value> {
        &self.0
    }

    pub(crate) fn string_claim(&self, claim: &str) -> &str {
        self.0.get(claim).and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns the values of a claim that is a string or a list of strings.
    pub(crate) fn string_claims(&self, claim: &str) -> impl Iterator<Item = &str> {
        let values = self
            .0
            .get(claim)
            .map_or(&[][..], |value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
        values.iter().filter_map(Value::as_str)
    }

    /// Returns the ID of the token's user or client.
    #[must_use]
    pub fn subject(&self) -> &str {
        self.string_claim("sub")
    }

    /// Returns whether the token has exactly this scope.
    #[must_use]
    pub fn has_scope(&self, scope: &str) -> bool {
        self.string_claim("scope").split_whitespace().any(|granted| granted == scope)
    }

    /// Returns whether the token has a scope such as `storage.read` for this path or for one of its parent directories.
    /// The path is written as in a URL. A path with `..`, an empty segment, or an encoded `/` or `.` is never allowed.
    #[must_use]
    pub fn allows(&self, scope: &str, path: &str) -> bool {
        let mut dirs = self
            .string_claim("scope")
            .split_whitespace()
            .filter_map(|granted| path_segments(granted.strip_prefix(scope)?.strip_prefix(':')?));
        path_segments(path).is_some_and(|requested| dirs.any(|folder| requested.starts_with(&folder)))
    }

    /// Returns whether the token lists this group in `groups` or `wlcg.groups`, with or without the leading slash.
    #[must_use]
    pub fn is_in(&self, group: &str) -> bool {
        self.string_claims("groups")
            .chain(self.string_claims("wlcg.groups"))
            .any(|granted| granted.trim_start_matches('/') == group.trim_start_matches('/'))
    }
}
