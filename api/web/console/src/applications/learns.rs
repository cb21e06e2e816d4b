//! What an application may learn of people, as boxes to tick.

use woad_identity::token::Profile;

/// The scopes with what each tells, where tokens have this form.
pub(super) const fn learns(profile: Profile) -> &'static [(&'static str, &'static str)] {
    match profile {
        // Groups come with the name.
        Profile::Iam => &[("profile", "applications-learns-name-groups"), ("email", "applications-learns-email")],
        // Groups come in any case.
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
