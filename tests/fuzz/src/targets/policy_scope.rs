//! Fuzzes scope policies: which scopes a policy matches, and how long matching takes.

use woad_identity::fuzz::{MatchingPolicy, PolicyRule, policy_matches};
use woad_identity::tokens::scope::{HeldScopes, Scope, ScopeList, canonicalise};

use super::path_scope::percent_decode;
use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "policy_scope",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "openid\nopenid",
            "storage.read:/a\nstorage.read:/a/b",
            "storage\\.(read|modify):/.*\nstorage.read:/x",
            "(a+)+$\naaaaaaaaaaaaaaaaaaaaaaaa!",
        ])
    },
    dictionary: &[
        "(a|a)*",
        "{1000}",
        "{0,65535}",
        "(?i)",
        "\\A",
        "\\z",
        "[[:alpha:]]",
        ")|(",
        ".*",
        "storage.read:/",
        "/..",
        "\n",
        "(?:",
        "\\p{L}",
        "^",
        "$",
    ],
    rounds: 1500,
};

/// The input is two lines: a policy's scope and a requested scope. Checks that the policy matches no scope that it
/// should not.
pub fn target(data: &[u8]) {
    let Some((policy_scope, requested)) = crate::as_utf8(data).and_then(|text| text.split_once('\n')) else { return };
    // A requested scope is in canonical form when it reaches a policy.
    let Ok(requested) = Scope::parse(requested).and_then(|requested| canonicalise(&requested, &[])) else { return };
    for rule in [PolicyRule::Permit, PolicyRule::Deny] {
        let equal = policy_matches(MatchingPolicy::Equal, rule, policy_scope, &requested);
        let normalize_scope = |scope: &Scope| {
            let text = scope.as_str();
            if text.contains(":/") { percent_decode(text.strip_suffix('/').unwrap_or(text)) } else { text.to_owned() }
        };
        assert!(equal != Some(true) || Scope::parse(policy_scope).is_ok_and(|scope| normalize_scope(&scope) == normalize_scope(&requested)));
        let _ = policy_matches(MatchingPolicy::Regexp, rule, policy_scope, &requested);
    }
    let path = policy_matches(MatchingPolicy::Path, PolicyRule::Permit, policy_scope, &requested);
    let wlcg = ScopeList::parse(policy_scope)
        .ok()
        .filter(|list| list.len() == 1 && policy_scope.starts_with("storage.read:/"));
    if let (Some(true), Some(list)) = (path, wlcg) {
        assert!(HeldScopes::new(&list, &[]).allows(&requested), "{requested} is outside {policy_scope}");
    }
}
