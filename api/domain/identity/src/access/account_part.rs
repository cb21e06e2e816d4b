//! The parts of a user's account that a client can see with a token issued for that user.

use super::permission::{Permission, SELF_WRITE_SCOPE};
use crate::tokens::scope::ScopeList;

/// A part of a user's account. Every part but the last can be released to a client separately (OpenID Connect Core
/// §5.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccountPart {
    /// Names, pictures, language and group memberships.
    Profile,
    /// Email addresses.
    Email,
    /// Telephone numbers.
    Phone,
    /// Postal addresses.
    Address,
    /// Everything else: labels, attributes, authorities, identities, clients, tokens.
    Other,
}

impl AccountPart {
    /// Whether a user's token with these scopes reveals the part. A token that may change an account must see all of
    /// it.
    #[must_use]
    pub fn is_visible_with(self, scopes: &ScopeList) -> bool {
        let part_scope = match self {
            Self::Profile => Some("profile"),
            Self::Email => Some("email"),
            Self::Phone => Some("phone"),
            Self::Address => Some("address"),
            Self::Other => None,
        };
        let full_scopes = Permission::ReadUsers.scopes().iter().copied().chain([SELF_WRITE_SCOPE]);
        full_scopes.chain(part_scope).any(|scope| scopes.allows(scope))
    }
}
