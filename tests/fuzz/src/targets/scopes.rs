//! Fuzzes scope lists.

use woad_identity::tokens::scope::{HeldScopes, MAX_SCOPE_LEN, MAX_SCOPES, ScopeList, canonicalise, check_requested};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "scopes",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "openid profile\nopenid",
            "storage.read:/ wlcg.groups\nstorage.read:/a/b wlcg.groups:/cms/x",
            "iam:admin.read scim:read offline_access\nscim:read",
            "a b c a",
        ])
    },
    dictionary: &[
        " ",
        "\n",
        "storage.read:/",
        "storage.modify:/a",
        "wlcg.groups:/",
        "wlcg.groups",
        "/..",
        "%2e",
        ";",
        "openid",
        "iam:admin.",
    ],
    rounds: 10_000,
};

/// The input is two lines: the held scopes and the requested scopes. Checks that only scopes that are held literally
/// are granted, except for path and group scopes.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let (held_text, requested) = text.split_once('\n').unwrap_or((text, text));
    let Ok(held_scopes) = ScopeList::parse(held_text) else { return };
    assert!(held_scopes.len() <= MAX_SCOPES && held_scopes.iter().all(|scope| (1..=MAX_SCOPE_LEN).contains(&scope.as_str().len())));
    assert_eq!(ScopeList::parse(&held_scopes.to_string()).as_ref(), Ok(&held_scopes), "a scope list must survive a round trip");
    let Ok(requested) = ScopeList::parse(requested) else { return };
    for scope in &held_scopes {
        if let Ok(normalized) = canonicalise(scope, &[]) {
            assert_eq!(canonicalise(&normalized, &[]).as_ref(), Ok(&normalized), "normalisation must be idempotent");
        }
    }
    for (scope, granted) in check_requested(&held_scopes, Some(&requested), &[]) {
        let is_grantable = held_scopes.has(scope.as_str()) || scope.as_str().contains(":/") || scope.as_str() == "wlcg.groups";
        assert!(granted.is_err() || is_grantable, "{scope} is not held");
        assert_eq!(granted.is_ok(), HeldScopes::new(&held_scopes, &[]).allows(&scope), "{scope}");
    }
}
