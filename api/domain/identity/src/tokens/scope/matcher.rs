//! Determines which held scopes cover a requested scope.

use std::sync::OnceLock;

use regex::Regex;

use super::claim::parse_single_claim;
use super::list::{InvalidScopeError, Scope, ScopeList};
use super::path::ScopePath;
use super::system::self_service_scope;

/// Scopes that carry a path: `prefix:/path`.
const PATH_PREFIXES: [&str; 6] =
    ["storage.read", "storage.create", "storage.modify", "storage.stage", "storage.poll", "storage.write"];

/// The scope that requests groups in the WLCG profile, alone or followed by a group.
const WLCG_GROUPS: &str = "wlcg.groups";

/// The pattern of a well-formed WLCG group scope.
const WLCG_GROUPS_PATTERN: &str = r"\Awlcg\.groups(?::((?:/[a-zA-Z0-9][a-zA-Z0-9_.-]*)+))?\z";

/// The scope that lets a client request the capability set of any group.
const CAPABILITY_SET: &str = "wlcg.capabilityset";

/// Returns the full name of the group whose capability set this scope requests.
pub(crate) fn capability_set_group(scope: &Scope) -> Option<&str> {
    scope.as_str().strip_prefix(CAPABILITY_SET)?.strip_prefix(":/")
}

/// The kind of a scope, which determines how it is compared.
enum ScopeKind<'a> {
    /// Compared byte for byte.
    Equal,
    /// Compared by prefix and path.
    Path(&'a str, ScopePath),
    /// Compared as a WLCG group scope.
    Groups,
}

fn groups_regex() -> Option<&'static Regex> {
    static FORM: OnceLock<Option<Regex>> = OnceLock::new();
    FORM.get_or_init(|| Regex::new(WLCG_GROUPS_PATTERN).ok()).as_ref()
}

fn classify<'a>(scope: &'a str, path_scopes: &[String]) -> Result<ScopeKind<'a>, InvalidScopeError> {
    if scope.starts_with(WLCG_GROUPS) {
        let is_valid = groups_regex().is_some_and(|kind| kind.is_match(scope));
        return if is_valid { Ok(ScopeKind::Groups) } else { Err(InvalidScopeError::Group) };
    }
    for prefix in PATH_PREFIXES.into_iter().chain(path_scopes.iter().map(String::as_str)) {
        let Some((prefix, rest)) = scope.split_at_checked(prefix.len()).filter(|(start, _)| *start == prefix) else {
            continue;
        };
        if rest.is_empty() {
            return Err(InvalidScopeError::Path);
        }
        if let Some(path) = rest.strip_prefix(':') {
            return Ok(ScopeKind::Path(prefix, ScopePath::parse(path)?));
        }
    }
    Ok(ScopeKind::Equal)
}

/// Returns the scope in the canonical form in which it is stored, granted and compared, with a normalised path.
/// `path_scopes` lists the realm's custom path scopes.
///
/// # Errors
/// [`InvalidScopeError::Path`] for a path scope without a valid path, [`InvalidScopeError::Group`] for a malformed
/// group scope.
pub fn canonicalise(scope: &Scope, path_scopes: &[String]) -> Result<Scope, InvalidScopeError> {
    match classify(scope.as_str(), path_scopes)? {
        ScopeKind::Path(prefix, path) => Scope::parse(&format!("{prefix}:{path}")),
        ScopeKind::Equal | ScopeKind::Groups => Ok(scope.clone()),
    }
}

/// A list of held scopes, each parsed once, because a request may contain as many scopes as a client may hold.
pub struct HeldScopes<'a> {
    all: Vec<(&'a Scope, ScopeKind<'a>)>,
    path_scopes: &'a [String],
}

impl<'a> HeldScopes<'a> {
    /// Parses the scopes. Malformed ones, which an import may leave behind, are omitted and allow nothing.
    /// `path_scopes` lists the realm's custom path scopes.
    #[must_use]
    pub fn new(scopes: &'a ScopeList, path_scopes: &'a [String]) -> Self {
        Self {
            all: scopes.iter().filter_map(|scope| Some((scope, classify(scope.as_str(), path_scopes).ok()?))).collect(),
            path_scopes,
        }
    }

    /// Returns whether one of the held scopes covers `requested`. A malformed scope is never allowed.
    ///
    /// - Path scopes cover the path itself and everything below it, but `/a/` does not cover `/a`.
    /// - `wlcg.groups` covers every well-formed group scope; a scope with a group covers only itself.
    /// - `wlcg.capabilityset` covers itself and the set of every group.
    /// - `scim:write` covers itself and `iam:self.write`, which is a part of it.
    /// - `profile`, `email` and `phone` cover themselves and their single-claim scopes ([`parse_single_claim`]).
    /// - All others cover only themselves.
    #[must_use]
    pub fn allows(&self, requested: &Scope) -> bool {
        classify(requested.as_str(), self.path_scopes)
            .is_ok_and(|kind| self.all.iter().any(|held| covers(held, requested, &kind)))
    }

    /// Returns the held scopes that cover at least one of the given scopes.
    pub(crate) fn filter_covering(&self, requested: &ScopeList) -> ScopeList {
        let requested: Vec<_> = requested
            .iter()
            .filter_map(|candidate| Some((candidate, classify(candidate.as_str(), self.path_scopes).ok()?)))
            .collect();
        let covers_any = |held_scope: &&(&Scope, ScopeKind<'_>)| {
            requested.iter().any(|(candidate, kind)| covers(held_scope, candidate, kind))
        };
        self.all.iter().filter(covers_any).map(|(scope, _)| (*scope).clone()).collect()
    }
}

fn covers(
    (held_scope, held_kind): &(&Scope, ScopeKind<'_>),
    requested: &Scope,
    requested_kind: &ScopeKind<'_>,
) -> bool {
    match (held_kind, requested_kind) {
        (ScopeKind::Equal, ScopeKind::Equal) => {
            *held_scope == requested
                || (held_scope.as_str() == CAPABILITY_SET && capability_set_group(requested).is_some())
                || self_service_scope(held_scope.as_str()) == Some(requested.as_str())
                || parse_single_claim(requested.as_str()).is_some_and(|(_, parent)| parent == held_scope.as_str())
        }
        (ScopeKind::Path(held_prefix, held), ScopeKind::Path(requested_prefix, requested)) => {
            held_prefix == requested_prefix && held.covers(requested)
        }
        (ScopeKind::Groups, ScopeKind::Groups) => *held_scope == requested || held_scope.as_str() == WLCG_GROUPS,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scope(text: &str) -> Scope {
        Scope::parse(text).unwrap()
    }

    #[test]
    fn held_scope_covers_requested_scope() {
        for (held_scope, requested, expected) in [
            ("openid", "openid", true),
            ("openid", "OpenID", false),
            ("openid", "openid2", false),
            ("scim:write", "iam:self.write", true),
            ("iam:self.write", "scim:write", false),
            ("iam:admin.write", "iam:self.write", false),
            ("profile", "claim:picture", true),
            ("email", "claim:picture", false),
            ("claim:picture", "profile", false),
            ("claim:picture", "claim:name", false),
            ("profile", "claim:sub", false),
            ("storage.read:/", "storage.read:/a/b", true),
            ("storage.read:/a", "storage.read:/a/", true),
            ("storage.create:/a/", "storage.create:/a", false),
            ("storage.create:/a/", "storage.create:/%61", false),
            ("storage.create:/a/", "storage.create:/a/", true),
            ("storage.create:/a/", "storage.create:/a/b", true),
            ("storage.create:/a/", "storage.create:/ab", false),
            ("storage.read:/a", "storage.read:/ab", false),
            ("storage.read:/a", "storage.read:/", false),
            ("storage.read:/", "storage.modify:/", false),
            ("storage.modify:/", "storage.create:/", false),
            ("storage.read:/", "storage.read:/../x", false),
            ("storage.read:/", "storage.read", false),
            ("storage.read:/", "storage.read:a", false),
            ("storage.reader", "storage.reader", true),
            ("wlcg.groups", "wlcg.groups", true),
            ("wlcg.groups", "wlcg.groups:/cms/uscms", true),
            ("wlcg.groups:/cms", "wlcg.groups:/cms", true),
            ("wlcg.groups:/cms", "wlcg.groups:/atlas", false),
            ("wlcg.groups:/cms", "wlcg.groups", false),
            ("wlcg.groups", "wlcg.groups:/cms/", false),
            ("wlcg.groups", "wlcg.groups:/cms\n", false),
            ("compute.read", "compute.read", true),
            ("a.c", "abc", false),
            (".*", "openid", false),
            ("(openid|scim)", "scim", false),
            ("storage.read:/a.c", "storage.read:/abc", false),
            ("storage.read:/.*", "storage.read:/etc", false),
            ("storage.read:/*", "storage.read:/etc", false),
            ("storage.read:/a", "storage.read:/a/..;/b", false),
            ("wlcg.groups:/.*", "wlcg.groups:/cms", false),
            ("wlcg.groups:/cms", "wlcg.groups:/cms/uscms", false),
            ("wlcg.groups", "wlcg.groups:/cms/../atlas", false),
            ("wlcgxgroups", "wlcg.groups", false),
        ] {
            let Ok(asked_scope) = Scope::parse(requested) else {
                assert!(!expected);
                continue;
            };
            let list = ScopeList::parse(held_scope).unwrap();
            assert_eq!(HeldScopes::new(&list, &[]).allows(&asked_scope), expected, "{held_scope} {requested}");
        }
    }

    #[test]
    fn malformed_scopes_report_the_reason() {
        for (text, error) in [
            ("storage.read", InvalidScopeError::Path),
            ("storage.read:", InvalidScopeError::Path),
            ("storage.poll:x", InvalidScopeError::Path),
            ("storage.stage:/a/%2e%2e", InvalidScopeError::Path),
            ("wlcg.groups:", InvalidScopeError::Group),
            ("wlcg.groups:cms", InvalidScopeError::Group),
            ("wlcg.groupsX", InvalidScopeError::Group),
            ("wlcg.groups:/-a", InvalidScopeError::Group),
        ] {
            assert_eq!(canonicalise(&scope(text), &[]), Err(error), "{text}");
        }
        assert_eq!(canonicalise(&scope("storage.write:/a/"), &[]).unwrap().as_str(), "storage.write:/a/");
    }
}
