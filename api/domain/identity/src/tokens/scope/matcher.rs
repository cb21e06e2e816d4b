//! Determines which held scopes cover a requested scope.

use std::sync::OnceLock;

use regex::Regex;

use super::claim::single_claim;
use super::list::{Scope, ScopeFault, ScopeList};
use super::path::ScopePath;
use super::system::own_part;

/// Scopes that carry a path: `prefix:/path`.
const PATH_PREFIXES: [&str; 6] =
    ["storage.read", "storage.create", "storage.modify", "storage.stage", "storage.poll", "storage.write"];

/// The scope that requests groups in the WLCG profile, alone or followed by a group.
const WLCG_GROUPS: &str = "wlcg.groups";

/// The pattern of a well-formed WLCG group scope.
const WLCG_GROUPS_FORM: &str = r"\Awlcg\.groups(?::((?:/[a-zA-Z0-9][a-zA-Z0-9_.-]*)+))?\z";

/// The scope that lets a client request the capability set of any group.
const CAPABILITY_SET: &str = "wlcg.capabilityset";

/// Returns the full name of the group whose capability set this scope requests.
pub(crate) fn capability_set(scope: &Scope) -> Option<&str> {
    scope.as_str().strip_prefix(CAPABILITY_SET)?.strip_prefix(":/")
}

/// The kind of a scope, which determines how it is compared.
enum Shape<'a> {
    /// Compared byte for byte.
    Equal,
    /// Compared by prefix and path.
    Path(&'a str, ScopePath),
    /// Compared as a WLCG group scope.
    Groups,
}

fn groups_form() -> Option<&'static Regex> {
    static FORM: OnceLock<Option<Regex>> = OnceLock::new();
    FORM.get_or_init(|| Regex::new(WLCG_GROUPS_FORM).ok()).as_ref()
}

fn shape<'a>(scope: &'a str, own: &[String]) -> Result<Shape<'a>, ScopeFault> {
    if scope.starts_with(WLCG_GROUPS) {
        let follows = groups_form().is_some_and(|form| form.is_match(scope));
        return if follows { Ok(Shape::Groups) } else { Err(ScopeFault::Group) };
    }
    for prefix in PATH_PREFIXES.into_iter().chain(own.iter().map(String::as_str)) {
        let Some((prefix, rest)) = scope.split_at_checked(prefix.len()).filter(|(start, _)| *start == prefix) else {
            continue;
        };
        if rest.is_empty() {
            return Err(ScopeFault::Path);
        }
        if let Some(path) = rest.strip_prefix(':') {
            return Ok(Shape::Path(prefix, ScopePath::parse(path)?));
        }
    }
    Ok(Shape::Equal)
}

/// Returns the scope in the canonical form in which it is stored, granted and compared, with a normalised path. `own`
/// lists the realm's custom path scopes.
///
/// # Errors
/// [`ScopeFault::Path`] for a path scope without a valid path, [`ScopeFault::Group`] for a malformed group scope.
pub fn canonical(scope: &Scope, own: &[String]) -> Result<Scope, ScopeFault> {
    match shape(scope.as_str(), own)? {
        Shape::Path(prefix, path) => Scope::parse(&format!("{prefix}:{}", path.as_str())),
        Shape::Equal | Shape::Groups => Ok(scope.clone()),
    }
}

/// A list of held scopes, each parsed once, because a request may contain as many scopes as a client may hold.
pub struct Held<'a> {
    all: Vec<(&'a Scope, Shape<'a>)>,
    own: &'a [String],
}

impl<'a> Held<'a> {
    /// Parses the scopes. Malformed ones, which an import may leave behind, are omitted and allow nothing. `own` lists
    /// the realm's custom path scopes.
    #[must_use]
    pub fn new(scopes: &'a ScopeList, own: &'a [String]) -> Self {
        Self { all: scopes.iter().filter_map(|scope| Some((scope, shape(scope.as_str(), own).ok()?))).collect(), own }
    }

    /// Returns whether one of the held scopes covers `asked`. A malformed scope is never allowed.
    ///
    /// - Path scopes cover the path itself and everything below it.
    /// - `wlcg.groups` covers every well-formed group scope; a scope with a group covers only itself.
    /// - `wlcg.capabilityset` covers itself and the set of every group.
    /// - `scim:write` covers itself and `iam:self.write`, which is a part of it.
    /// - `profile`, `email` and `phone` cover themselves and their single-claim scopes ([`single_claim`]).
    /// - All others cover only themselves.
    #[must_use]
    pub fn allow(&self, asked: &Scope) -> bool {
        shape(asked.as_str(), self.own).is_ok_and(|form| self.all.iter().any(|held| allows(held, (asked, &form))))
    }

    /// Returns the held scopes that cover at least one of the given scopes.
    pub(crate) fn those_that_allow(&self, asked: &ScopeList) -> ScopeList {
        let asked: Vec<_> = asked.iter().filter_map(|one| Some((one, shape(one.as_str(), self.own).ok()?))).collect();
        let allow = |held: &&(&Scope, Shape<'_>)| asked.iter().any(|(one, form)| allows(held, (one, form)));
        self.all.iter().filter(allow).map(|(scope, _)| (*scope).clone()).collect()
    }
}

fn allows((held, held_as): &(&Scope, Shape<'_>), (asked, asked_as): (&Scope, &Shape<'_>)) -> bool {
    match (held_as, asked_as) {
        (Shape::Equal, Shape::Equal) => {
            *held == asked
                || (held.as_str() == CAPABILITY_SET && capability_set(asked).is_some())
                || own_part(held.as_str()) == Some(asked.as_str())
                || single_claim(asked.as_str()).is_some_and(|(_, whole)| whole == held.as_str())
        }
        (Shape::Path(held_prefix, held), Shape::Path(asked_prefix, asked)) => {
            held_prefix == asked_prefix && held.holds(asked)
        }
        (Shape::Groups, Shape::Groups) => *held == asked || held.as_str() == WLCG_GROUPS,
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
    fn held_allows_asked() {
        for (held, asked, expected) in [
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
            let Ok(asked_scope) = Scope::parse(asked) else {
                assert!(!expected);
                continue;
            };
            let list = ScopeList::parse(held).unwrap();
            assert_eq!(Held::new(&list, &[]).allow(&asked_scope), expected, "{held} {asked}");
        }
    }

    #[test]
    fn malformed_scopes_are_named() {
        for (text, fault) in [
            ("storage.read", ScopeFault::Path),
            ("storage.read:", ScopeFault::Path),
            ("storage.poll:x", ScopeFault::Path),
            ("storage.stage:/a/%2e%2e", ScopeFault::Path),
            ("wlcg.groups:", ScopeFault::Group),
            ("wlcg.groups:cms", ScopeFault::Group),
            ("wlcg.groupsX", ScopeFault::Group),
            ("wlcg.groups:/-a", ScopeFault::Group),
        ] {
            assert_eq!(canonical(&scope(text), &[]), Err(fault), "{text}");
        }
        assert_eq!(canonical(&scope("storage.write:/a/"), &[]).unwrap().as_str(), "storage.write:/a");
    }
}
