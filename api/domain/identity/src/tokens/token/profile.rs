//! JWT profiles, which determine the claims that a token carries.

use raft_store_core::AbortError;

use crate::tokens::scope::ScopeList;

/// The audience of a WLCG token for which none was requested: every service of the infrastructure.
pub const WLCG_ANY_AUDIENCE: &str = "https://wlcg.cern.ch/jwt/v1/any";

/// A convention for the claims that a token carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JwtProfile {
    /// INDIGO IAM's own profile.
    Iam,
    /// The WLCG Common JWT Profile, version 1.
    Wlcg,
    /// The AARC guidelines for services of research infrastructures.
    Aarc,
    /// Groups are listed in Keycloak's style.
    Kc,
    /// The `kc` profile of a client with `keycloak_claims`: it has Keycloak's standard claims, and does not list groups
    /// as `roles`. Neither a scope nor a realm can select it.
    KcStandard,
}

impl JwtProfile {
    /// The profiles that a scope or a realm can select.
    pub const ALL: [Self; 4] = [Self::Iam, Self::Wlcg, Self::Aarc, Self::Kc];

    /// Returns the profile's name, which is also the scope that selects it.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Iam => "iam",
            Self::Wlcg => "wlcg",
            Self::Aarc => "aarc",
            Self::Kc | Self::KcStandard => "kc",
        }
    }

    /// Parses a profile's name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|profile| profile.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Iam => 1,
            Self::Wlcg => 2,
            Self::Aarc => 3,
            Self::Kc | Self::KcStandard => 4,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|profile| profile.stored() == value).ok_or_else(|| AbortError::corrupt("profile"))
    }

    /// Returns whether tokens have realm roles, and list roles in `realm_access` and `resource_access`.
    #[must_use]
    pub const fn has_keycloak_roles(self) -> bool {
        matches!(self, Self::Kc | Self::KcStandard)
    }

    /// Chooses the profile that a client's scopes name, if they name exactly one, or else the realm's default.
    pub(super) fn choose(client: &ScopeList, default: Self) -> Self {
        let mut profiles = Self::ALL.into_iter().filter(|profile| client.has(profile.name()));
        match (profiles.next(), profiles.next()) {
            (Some(profile), None) => profile,
            _ => default,
        }
    }

    /// Returns whether access tokens have an `nbf` claim. `include_nbf` is the realm's setting, which applies only to
    /// the `iam` profile.
    pub(super) const fn has_nbf(self, include_nbf: bool) -> bool {
        match self {
            Self::Iam => include_nbf,
            Self::Wlcg | Self::Kc | Self::KcStandard => true,
            Self::Aarc => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn profile_is_chosen_only_by_exactly_one_scope() {
        for (scopes, chosen) in [
            ("openid", JwtProfile::Iam),
            ("openid wlcg", JwtProfile::Wlcg),
            ("iam", JwtProfile::Iam),
            ("iam wlcg", JwtProfile::Iam),
            ("wlcg:1.0", JwtProfile::Iam),
            ("aarc", JwtProfile::Aarc),
            ("kc openid", JwtProfile::Kc),
            ("aarc wlcg", JwtProfile::Iam),
        ] {
            assert_eq!(JwtProfile::choose(&ScopeList::parse(scopes).unwrap(), JwtProfile::Iam), chosen, "{scopes}");
        }
    }
}
