//! The parts of a user's account that a client can see with a token issued for that user.

use super::right::{Right, SELF_WRITE};
use crate::scope::ScopeList;

/// A part of a user's account. Every part but the last can be released to a client separately (OpenID Connect Core
/// §5.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Names, pictures, language and group memberships.
    Profile,
    /// Email addresses.
    Email,
    /// Telephone numbers.
    Phone,
    /// Postal addresses.
    Address,
    /// Everything else: labels, attributes, authorities, identities, clients, tokens.
    Rest,
}

impl Part {
    /// Whether a user's token with these scopes reveals the part. A token that may change an account must see all of
    /// it.
    #[must_use]
    pub fn is_shown_by(self, scopes: &ScopeList) -> bool {
        let alone = match self {
            Self::Profile => Some("profile"),
            Self::Email => Some("email"),
            Self::Phone => Some("phone"),
            Self::Address => Some("address"),
            Self::Rest => None,
        };
        let whole = Right::ReadPeople.scopes().iter().copied().chain([SELF_WRITE]);
        whole.chain(alone).any(|scope| scopes.allows(scope))
    }
}
