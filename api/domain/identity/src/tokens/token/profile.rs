//! JWT profiles: which claims a token carries.

use raft_store_core::Abort;

use crate::scope::ScopeList;

/// The audience of a WLCG token that names none: every service of the infrastructure.
pub const WLCG_ANY_AUDIENCE: &str = "https://wlcg.cern.ch/jwt/v1/any";
/// The profile's version; stays so until all relying parties accept newer ones.
pub(super) const WLCG_VERSION: &str = "1.0";
/// The claim that says the version, and by that which profile a token has.
pub(super) const WLCG_VERSION_CLAIM: &str = "wlcg.ver";

/// A JWT profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Profile {
    /// INDIGO IAM's own.
    Iam,
    /// The WLCG Common JWT Profile, version 1.
    Wlcg,
    /// AARC's guidelines for services of research infrastructures.
    Aarc,
    /// As Keycloak names groups.
    Kc,
}

impl Profile {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::Iam, Self::Wlcg, Self::Aarc, Self::Kc];

    /// The scope that chooses it.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Iam => "iam",
            Self::Wlcg => "wlcg",
            Self::Aarc => "aarc",
            Self::Kc => "kc",
        }
    }

    /// By its name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|profile| profile.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Iam => 1,
            Self::Wlcg => 2,
            Self::Aarc => 3,
            Self::Kc => 4,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|profile| profile.stored() == value).ok_or_else(|| Abort::corrupt("profile"))
    }

    /// The profile of a client's tokens: the one its scopes name, if they name exactly one; else the realm's.
    #[must_use]
    pub fn choose(client: &ScopeList, default: Self) -> Self {
        let mut named = Self::ALL.into_iter().filter(|profile| client.has(profile.name()));
        match (named.next(), named.next()) {
            (Some(profile), None) => profile,
            _ => default,
        }
    }

    /// Whether access tokens say from when on they count, in a realm that wants it of the `iam` profile or does not.
    pub(super) const fn has_nbf(self, wanted: bool) -> bool {
        match self {
            Self::Iam => wanted,
            Self::Wlcg | Self::Kc => true,
            Self::Aarc => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exactly_one_profile_scope_chooses() {
        for (scopes, chosen) in [
            ("openid", Profile::Iam),
            ("openid wlcg", Profile::Wlcg),
            ("iam", Profile::Iam),
            ("iam wlcg", Profile::Iam),
            ("wlcg:1.0", Profile::Iam),
            ("aarc", Profile::Aarc),
            ("kc openid", Profile::Kc),
            ("aarc wlcg", Profile::Iam),
        ] {
            assert_eq!(Profile::choose(&ScopeList::parse(scopes).unwrap(), Profile::Iam), chosen, "{scopes}");
        }
    }
}
