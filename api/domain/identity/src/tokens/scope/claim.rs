//! Scopes that tell a single claim: `claim:picture` is the part of `profile` that tells the picture. The `claims` parameter asks
//! for them (OpenID Connect Core §5.5). Who may have the whole scope may have its parts.

use std::borrow::Cow;

use super::list::Scope;

/// Claims that can be had alone, each with the scope that tells it among others (OpenID Connect Core §5.4, INDIGO's additions).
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
/// What stands before the claim.
const START: &str = "claim:";

/// The claim that a scope tells alone, and the scope that tells it among others; `None`: it is no such scope.
#[must_use]
pub fn single_claim(scope: &str) -> Option<(&'static str, &'static str)> {
    let claim = scope.strip_prefix(START)?;
    SINGLE_CLAIMS.into_iter().find(|(name, _)| *name == claim)
}

/// The scope by which policies decide on this one: who may not have a scope may not have a part of it.
pub(crate) fn decided_by(scope: &Scope) -> Cow<'_, Scope> {
    let whole = single_claim(scope.as_str()).and_then(|(_, whole)| Scope::parse(whole).ok());
    whole.map_or(Cow::Borrowed(scope), Cow::Owned)
}

/// The scope that tells this claim alone; `None`: it can't be had alone.
pub(crate) fn telling(claim: &str) -> Option<Scope> {
    let known = SINGLE_CLAIMS.iter().any(|(name, _)| *name == claim);
    if known { Scope::parse(&format!("{START}{claim}")).ok() } else { None }
}
