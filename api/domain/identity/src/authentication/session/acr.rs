//! Authentication context classes (OpenID Connect Core §2, `acr`).

use super::record::Amr;

/// The authentication context class of a sign-in. Only a class that was actually proved is claimed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acr {
    /// A password over an encrypted connection.
    Password,
    /// The key of a client certificate, proved in the TLS handshake.
    Certificate,
    /// Two factors.
    MultiFactor,
}

impl Acr {
    /// Every class that a sign-in can have.
    pub const ALL: [Self; 3] = [Self::Password, Self::Certificate, Self::MultiFactor];

    /// Returns the value of the `acr` claim: the SAML 2.0 class names, and the REFEDS MFA name, which INDIGO IAM uses.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Password => "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport",
            Self::Certificate => "urn:oasis:names:tc:SAML:2.0:ac:classes:TLSClient",
            Self::MultiFactor => "https://refeds.org/profile/mfa",
        }
    }

    /// Returns the `acr` claim of a sign-in: its own class, or else the class that an upstream provider asserted. The
    /// classes for MFA and certificates are never taken from a provider, because clients rely on Woad to verify those.
    pub(crate) fn claim_value<'a>(methods: &[Amr], upstream: &'a str) -> Option<&'a str> {
        let is_usable = !upstream.is_empty() && Self::from_name(upstream).is_none_or(|class| class == Self::Password);
        Self::from_methods(methods).map(Self::name).or(is_usable.then_some(upstream))
    }

    /// Returns the class with this name.
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|acr| acr.name() == name)
    }

    /// Returns the class of a sign-in with these methods, or `None` if no class fits their combination or no method is
    /// known.
    #[must_use]
    pub fn from_methods(methods: &[Amr]) -> Option<Self> {
        match methods {
            [Amr::Password] => Some(Self::Password),
            [Amr::Certificate] => Some(Self::Certificate),
            _ => Amr::is_multi_factor(methods).then_some(Self::MultiFactor),
        }
    }
}
