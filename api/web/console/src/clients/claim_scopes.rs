//! The scopes that release user information to a client, offered as checkboxes.

use woad_identity::tokens::token::JwtProfile;

/// Returns the scopes of a token profile, each with the message key that describes what it releases.
pub(super) const fn scopes_for_profile(profile: JwtProfile) -> &'static [(&'static str, &'static str)] {
    match profile {
        // The `profile` scope also releases the groups.
        JwtProfile::Iam => &[("profile", "clients-learns-name-groups"), ("email", "clients-learns-email")],
        // No scope controls the groups: `kc` always releases them, and imported clients get them from custom claims.
        JwtProfile::Kc | JwtProfile::KcStandard => {
            &[("profile", "clients-learns-name"), ("email", "clients-learns-email")]
        }
        JwtProfile::Wlcg => &[
            ("profile", "clients-learns-name"),
            ("email", "clients-learns-email"),
            ("wlcg.groups", "clients-learns-groups"),
        ],
        JwtProfile::Aarc => &[
            ("profile", "clients-learns-name"),
            ("email", "clients-learns-email"),
            ("entitlements", "clients-learns-groups"),
        ],
    }
}
