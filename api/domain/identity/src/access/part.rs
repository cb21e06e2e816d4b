//! What an application sees of the person whom its token is about.

use super::right::{Right, SELF_WRITE};
use crate::scope::ScopeList;

/// A part of a person's account. All but the last can be shown to an application alone (OpenID Connect Core §5.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Names, pictures, language, and the groups that they are in.
    Profile,
    /// E-mail addresses.
    Email,
    /// Telephone numbers.
    Phone,
    /// Postal addresses.
    Address,
    /// Everything else: labels, attributes, authorities, identities, clients, tokens.
    Rest,
}

impl Part {
    /// Whether a token about a person that has these scopes shows the part. Who may change an account must see all of it.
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
