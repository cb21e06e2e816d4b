//! The `prompt` parameter (OpenID Connect Core §3.1.2.1).

use crate::realms::realm::{Realm, RegistrationMode};

/// A value of the `prompt` parameter, which selects the pages that the client wants shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prompt {
    /// Show no page.
    None,
    /// Show the login page, even if the user is signed in.
    Login,
    /// Show the consent page, even if the user has already consented.
    Consent,
    /// Let the user select an account. Woad shows the login page.
    SelectAccount,
    /// Show the registration page (Initiating User Registration via OpenID Connect 1.0).
    Create,
}

impl Prompt {
    const ALL: [Self; 5] = [Self::None, Self::Login, Self::Consent, Self::SelectAccount, Self::Create];

    /// Returns the value as it appears in the parameter.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Login => "login",
            Self::Consent => "consent",
            Self::SelectAccount => "select_account",
            Self::Create => "create",
        }
    }

    /// Returns the values that a realm supports.
    pub(crate) fn supported_by(realm: &Realm) -> impl Iterator<Item = Self> {
        let can_register = realm.registration().is_ok_and(|mode| mode != RegistrationMode::Off);
        Self::ALL.into_iter().filter(move |prompt| can_register || *prompt != Self::Create)
    }

    const fn bit(self) -> u32 {
        match self {
            Self::None => 1,
            Self::Login => 2,
            Self::Consent => 4,
            Self::SelectAccount => 8,
            Self::Create => 16,
        }
    }
}

/// The set of `prompt` values of one request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PromptSet(u32);

impl PromptSet {
    /// Parses the parameter. Returns `None` for an unknown value, or if `none` is combined with another value.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut bits = 0;
        for name in text.split(' ').filter(|name| !name.is_empty()) {
            bits |= Prompt::ALL.into_iter().find(|prompt| prompt.name() == name)?.bit();
        }
        let is_valid = bits & Prompt::None.bit() == 0 || bits == Prompt::None.bit();
        is_valid.then_some(Self(bits))
    }

    /// Returns whether the set contains `prompt`.
    #[must_use]
    pub const fn has(self, prompt: Prompt) -> bool {
        self.0 & prompt.bit() != 0
    }

    pub(super) const fn bits(self) -> u32 {
        self.0
    }

    pub(super) const fn from_bits(bits: u32) -> Self {
        Self(bits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn none_with_other_values_and_unknown_values_are_rejected() {
        let both = PromptSet::parse("login consent").unwrap();
        assert!(both.has(Prompt::Login) && both.has(Prompt::Consent) && !both.has(Prompt::None));
        assert!(PromptSet::parse("none").unwrap().has(Prompt::None));
        assert_eq!(PromptSet::parse(""), Some(PromptSet::default()));
        for bad in ["none login", "login none", "LOGIN", "none create", "login,consent"] {
            assert_eq!(PromptSet::parse(bad), None, "{bad}");
        }
    }
}
