//! Authentication context classes (OpenID Connect Core §2, `acr`).

use super::record::Amr;

/// What a sign-in was worth. Only what was proved is claimed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acr {
    /// A password over an encrypted connection.
    Password,
    /// The key of a certificate, in the handshake of such a connection.
    Certificate,
    /// Two factors.
    MultiFactor,
}

impl Acr {
    /// Every class that a sign-in can have.
    pub const ALL: [Self; 3] = [Self::Password, Self::Certificate, Self::MultiFactor];

    /// As it stands in the `acr` claim: the names that SAML 2.0 gave these classes, and that of REFEDS, which INDIGO IAM uses.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Password => "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport",
            Self::Certificate => "urn:oasis:names:tc:SAML:2.0:ac:classes:TLSClient",
            Self::MultiFactor => "https://refeds.org/profile/mfa",
        }
    }

    /// The class of this name.
    pub(crate) fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|acr| acr.name() == name)
    }

    /// The class of a sign-in with these methods; `None`: there is none for them together, or none is known.
    #[must_use]
    pub fn of(methods: &[Amr]) -> Option<Self> {
        match methods {
            [Amr::Password] => Some(Self::Password),
            [Amr::Certificate] => Some(Self::Certificate),
            _ => Amr::are_two_factors(methods).then_some(Self::MultiFactor),
        }
    }
}
