//! The scopes that release user information to a client, offered as checkboxes.

use woad_identity::token::JwtProfile;

/// Returns the scopes of a token profile, each with the message key that describes what it releases.
pub(super) const fn scopes_for_profile(profile: JwtProfile) -> &'static [(&'static str, &'static str)] {
    match profile {
        // The `profile` scope also releases the groups.
        JwtProfile::Iam => &[("profile", "applications-learns-name-groups"), ("email", "applications-learns-email")],
        // Groups are always released.
        JwtProfile::Kc => &[("profile", "applications-learns-name"), ("email", "applications-learns-email")],
        JwtProfile::Wlcg => &[
            ("profile", "applications-learns-name"),
            ("email", "applications-learns-email"),
            ("wlcg.groups", "applications-learns-groups"),
        ],
        JwtProfile::Aarc => &[
            ("profile", "applications-learns-name"),
            ("email", "applications-learns-email"),
            ("entitlements", "applications-learns-groups"),
        ],
    }
}
