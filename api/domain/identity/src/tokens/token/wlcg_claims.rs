//! The claims of a WLCG token: the profile's version, and the selection and order of groups (WLCG Common JWT Profile
//! §2.2.1, as INDIGO IAM interprets it). Relying parties treat the first group as the primary group.

use serde_json::{Map, Value};

use crate::tokens::scope::{Scope, ScopeList};

/// The WLCG profile's version. It stays at this value until all relying parties accept newer ones.
pub(super) const WLCG_VERSION: &str = "1.0";
/// The claim that holds the version, and thereby identifies a token as a WLCG token.
pub(super) const WLCG_VERSION_CLAIM: &str = "wlcg.ver";
/// The claim that holds the groups.
pub(super) const WLCG_GROUPS: &str = "wlcg.groups";
/// The scope that requests groups, alone or followed by `:` and a group.
const GROUPS_SCOPE: &str = "wlcg.groups";

/// A user's group, as needed for tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TokenGroup {
    /// The path from the top-level group: `a/b/c`.
    pub(super) full_name: String,
    /// Whether tokens include the group only if it is requested by name.
    pub(super) optional: bool,
}

/// Adds the groups claim. It is omitted if no groups were requested or there are none.
pub(super) fn add_groups(out: &mut Map<String, Value>, scopes: &ScopeList, groups: &[TokenGroup]) {
    let selected = select(scopes, groups);
    if !selected.is_empty() {
        out.insert(WLCG_GROUPS.into(), selected.into());
    }
}

/// Returns the groups that the scopes request, each with a leading `/`, in the order of the scopes. `groups` must be
/// sorted by name. Groups that the user is not in are omitted without an error. The non-optional groups take the
/// position of `wlcg.groups`, or come last if groups were only requested by name.
pub(super) fn select(scopes: &ScopeList, groups: &[TokenGroup]) -> Vec<String> {
    let mut out: Vec<String> = Vec::new();
    let mut add = |group: &TokenGroup| {
        let name = format!("/{}", group.full_name);
        if !out.contains(&name) {
            out.push(name);
        }
    };
    let mut has_group_scope = false;
    let mut has_plain_scope = false;
    for scope in scopes.iter().filter_map(parse_group_scope) {
        has_group_scope = true;
        match scope {
            GroupScope::Named(name) => groups.iter().filter(|group| group.full_name == name).for_each(&mut add),
            GroupScope::NotOptional => {
                has_plain_scope = true;
                groups.iter().filter(|group| !group.optional).for_each(&mut add);
            }
        }
    }
    if has_group_scope && !has_plain_scope {
        groups.iter().filter(|group| !group.optional).for_each(&mut add);
    }
    out
}

/// The groups that a scope requests.
enum GroupScope<'a> {
    Named(&'a str),
    NotOptional,
}

fn parse_group_scope(scope: &Scope) -> Option<GroupScope<'_>> {
    let rest = scope.as_str().strip_prefix(GROUPS_SCOPE)?;
    if rest.is_empty() { Some(GroupScope::NotOptional) } else { rest.strip_prefix(":/").map(GroupScope::Named) }
}

/// Returns the token's groups that the user is still in, in the token's order. A token's group names may have a leading
/// `/`.
pub(super) fn retain_current(token: &[String], groups: &[TokenGroup]) -> Vec<String> {
    let is_member = |name: &&String| {
        let name = name.strip_prefix('/').unwrap_or(name);
        groups.iter().any(|group| group.full_name == name)
    };
    token.iter().filter(is_member).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(text: &[&str]) -> Vec<TokenGroup> {
        let parse_group = |name: &&str| match name.strip_suffix('?') {
            Some(name) => TokenGroup { full_name: name.into(), optional: true },
            None => TokenGroup { full_name: (*name).into(), optional: false },
        };
        text.iter().map(parse_group).collect()
    }

    #[test]
    fn order_of_the_scopes_is_the_order_of_the_groups() {
        let cms = ["cms", "cms/ALARM?", "cms/uscms?"];
        let many_groups = ["atlas", "atlas/prod", "cms", "cms/uscms?"];
        for (scopes, memberships, expected) in [
            // The profile's three examples.
            ("wlcg.groups", &cms[..], &["/cms"][..]),
            ("wlcg.groups:/cms/uscms wlcg.groups:/cms/ALARM", &cms, &["/cms/uscms", "/cms/ALARM", "/cms"]),
            ("wlcg.groups wlcg.groups:/cms/uscms wlcg.groups:/cms/ALARM", &cms, &["/cms", "/cms/uscms", "/cms/ALARM"]),
            // Without a group scope there are no groups.
            ("openid profile storage.read:/", &cms, &[]),
            // `wlcg.groups` between named groups.
            (
                "wlcg.groups:/cms/uscms openid wlcg.groups wlcg.groups:/cms/ALARM",
                &cms,
                &["/cms/uscms", "/cms", "/cms/ALARM"],
            ),
            // A group that the user is not in is omitted; the non-optional groups remain.
            ("wlcg.groups:/lhcb", &cms, &["/cms"]),
            ("wlcg.groups:/cms/us", &cms, &["/cms"]),
            ("wlcg.groups:/lhcb", &[], &[]),
            // No group appears twice.
            ("wlcg.groups:/cms wlcg.groups", &many_groups, &["/cms", "/atlas", "/atlas/prod"]),
            ("wlcg.groups wlcg.groups:/cms", &many_groups, &["/atlas", "/atlas/prod", "/cms"]),
            ("wlcg.groups:/cms/uscms", &many_groups, &["/cms/uscms", "/atlas", "/atlas/prod", "/cms"]),
        ] {
            assert_eq!(select(&ScopeList::parse(scopes).unwrap(), &groups(memberships)), expected, "{scopes}");
        }
    }

    #[test]
    fn removed_group_is_dropped_and_the_others_keep_their_order() {
        let token = ["/b".to_owned(), "/a".to_owned(), "/a/x".to_owned(), "c".to_owned()];
        assert_eq!(retain_current(&token, &groups(&["a", "a/x?", "c", "d"])), ["/a", "/a/x", "c"]);
    }
}
