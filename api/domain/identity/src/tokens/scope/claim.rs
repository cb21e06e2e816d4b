//! Single-claim scopes: `claim:picture` is the part of `profile` that releases the picture. The `claims` parameter
//! requests them (OpenID Connect Core §5.5). Permission for the parent scope includes its single-claim scopes.

use std::borrow::Cow;

use super::list::Scope;

/// The claims that can be released individually, each with its parent scope (OpenID Connect Core §5.4, and INDIGO IAM's
/// additions).
pub const SINGLE_CLAIMS: [(&str, &str); 20] = [
    ("name", "profile"),
    ("given_name", "profile"),
    ("family_name", "profile"),
    ("middle_name", "profile"),
    ("nickname", "profile"),
    ("preferred_username", "profile"),
    ("profile", "profile"),
    ("picture", "profile"),
    ("website", "profile"),
    ("gender", "profile"),
    ("birthdate", "profile"),
    ("zoneinfo", "profile"),
    ("locale", "profile"),
    ("updated_at", "profile"),
    ("organisation_name", "profile"),
    ("groups", "profile"),
    ("email", "email"),
    ("email_verified", "email"),
    ("phone_number", "phone"),
    ("phone_number_verified", "phone"),
];
/// The prefix of a single-claim scope.
const CLAIM_SCOPE_PREFIX: &str = "claim:";

/// Parses a single-claim scope into its claim and its parent scope. Returns `None` for any other scope.
#[must_use]
pub fn parse_single_claim(scope: &str) -> Option<(&'static str, &'static str)> {
    let claim = scope.strip_prefix(CLAIM_SCOPE_PREFIX)?;
    SINGLE_CLAIMS.into_iter().find(|(name, _)| *name == claim)
}

/// Returns the scope by which policies decide on this one. For a single-claim scope this is its parent, so that denying
/// a scope denies its parts too.
pub(crate) fn governing_scope(scope: &Scope) -> Cow<'_, Scope> {
    let parent = parse_single_claim(scope.as_str()).and_then(|(_, parent)| Scope::parse(parent).ok());
    parent.map_or(Cow::Borrowed(scope), Cow::Owned)
}

/// Returns the scope that releases only this claim, or `None` if the claim cannot be released individually.
pub(crate) fn scope_for_claim(claim: &str) -> Option<Scope> {
    let is_known = SINGLE_CLAIMS.iter().any(|(name, _)| *name == claim);
    if is_known { Scope::parse(&format!("{CLAIM_SCOPE_PREFIX}{claim}")).ok() } else { None }
}
