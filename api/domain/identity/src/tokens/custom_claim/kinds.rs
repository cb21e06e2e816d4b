//! The types and destinations of custom claims. The discriminants are stored.

use raft_store_core::AbortError;

/// The JSON type of a claim's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClaimType {
    String = 1,
    Number = 2,
    Boolean = 3,
    List = 4,
    Object = 5,
}

impl ClaimType {
    const ALL: [Self; 5] = [Self::String, Self::Number, Self::Boolean, Self::List, Self::Object];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::String => "string",
            Self::Number => "number",
            Self::Boolean => "boolean",
            Self::List => "list",
            Self::Object => "object",
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|candidate| candidate.name().eq_ignore_ascii_case(text.trim()))
    }

    pub(crate) fn from_stored(value: u32) -> Result<Self, AbortError> {
        Self::ALL
            .into_iter()
            .find(|candidate| *candidate as u32 == value)
            .ok_or_else(|| AbortError::corrupt("claim type"))
    }
}

/// A token or response that contains a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClaimDestination {
    AccessToken = 1,
    IdToken = 2,
    /// The userinfo response, which is also the source of SAML attributes.
    Userinfo = 4,
    Introspection = 8,
}

impl ClaimDestination {
    pub(super) const ALL: [Self; 4] = [Self::AccessToken, Self::IdToken, Self::Userinfo, Self::Introspection];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::AccessToken => "access_token",
            Self::IdToken => "id_token",
            Self::Userinfo => "userinfo",
            Self::Introspection => "introspection",
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        let name = text.trim().replace('-', "_");
        Self::ALL.into_iter().find(|candidate| candidate.name().eq_ignore_ascii_case(&name))
    }

    /// Whether a claim with these stored destinations has this one.
    pub(crate) const fn is_in(self, destinations: u32) -> bool {
        destinations & self as u32 != 0
    }
}
