//! Recognises scopes that a user has joined with commas instead of spaces.

/// Common scopes, without their paths. One of them after a comma shows that the comma was meant as a separator.
const COMMON_SCOPES: [&str; 21] = [
    "openid",
    "profile",
    "email",
    "address",
    "phone",
    "offline_access",
    "wlcg",
    "wlcg.groups",
    "scim",
    "iam",
    "entitlements",
    "eduperson_entitlement",
    "eduperson_scoped_affiliation",
    "storage.read",
    "storage.create",
    "storage.modify",
    "storage.stage",
    "compute.read",
    "compute.create",
    "compute.modify",
    "compute.cancel",
];

/// Returns whether a comma in this word separates scopes, rather than being part of one, such as of its path.
#[must_use]
pub fn has_separating_comma(word: &str) -> bool {
    word.split(',')
        .skip(1)
        .any(|part| part.is_empty() || COMMON_SCOPES.contains(&part.split(':').next().unwrap_or_default()))
}
