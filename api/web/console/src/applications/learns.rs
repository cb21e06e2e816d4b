//! The scopes that release user information to a client, offered as checkboxes.

use woad_identity::token::Profile;

/// Returns the scopes of a token profile, each with the message key that describes what it releases.
pub(super) const fn learns(profile: Profile) -> &'static [(&'static str, &'static str)] {
    match profile {
        // The `profile` scope also releases the groups.
        Profile::Iam => &[("profile", "applications-learns-name-groups"), ("email", "applications-learns-email")],
        // Groups are always released.
        Profile::Kc => &[("profile", "applications-learns-name"), ("email", "applications-learns-email")],
        Profile::Wlcg => &[
            ("profile", "applications-learns-name"),
            ("email", "applications-learns-email"),
            ("wlcg.groups", "applications-learns-groups"),
        ],
        Profile::Aarc => &[
            ("profile", "applications-learns-name"),
            ("email", "applications-learns-email"),
            ("entitlements", "applications-learns-groups"),
        ],
    }
}
