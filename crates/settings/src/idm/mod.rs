//! The settings of identity managers, and their presets. Every value is text; a list has one entry a line.

mod presets;
mod settings;

pub use presets::{PRESETS, Preset};
pub use settings::*;

/// How an identity manager is spoken to. It never changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A directory, such as Active Directory.
    Ldap,
    /// An OpenID Connect provider.
    Oidc,
    /// A provider that has OAuth 2 and an address that tells who signed in, but no ID tokens.
    OAuth2,
    /// One SAML identity provider, or a federation of them.
    Saml,
    /// A service that only sends people and groups by SCIM.
    Scim,
    /// A web service that checks passwords and tells groups and attributes.
    Endpoint,
}

impl Kind {
    /// All of them.
    pub const ALL: [Self; 6] = [Self::Ldap, Self::Oidc, Self::OAuth2, Self::Saml, Self::Scim, Self::Endpoint];

    /// Its name in records and in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ldap => "ldap",
            Self::Oidc => "oidc",
            Self::OAuth2 => "oauth2",
            Self::Saml => "saml",
            Self::Scim => "scim",
            Self::Endpoint => "endpoint",
        }
    }

    /// Whether browsers are sent there to sign in.
    #[must_use]
    pub const fn is_provider(self) -> bool {
        matches!(self, Self::Oidc | Self::OAuth2 | Self::Saml)
    }

    /// Whether it is a provider of which we are an OAuth client.
    #[must_use]
    pub const fn is_oauth(self) -> bool {
        matches!(self, Self::Oidc | Self::OAuth2)
    }

    /// Whether it checks the passwords that people type here.
    #[must_use]
    pub const fn checks_passwords(self) -> bool {
        matches!(self, Self::Ldap | Self::Endpoint)
    }
}

/// What a setting's text has to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// One line.
    Text,
    /// An https address.
    Url,
    /// `true` or `false`.
    Switch,
    /// A whole number between these two.
    Number(u32, u32),
    /// A span of time, as `5m`.
    Span,
    /// A day, as `2027-12-31`.
    Day,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// Words, between blanks, commas or line ends.
    Words,
    /// One entry a line.
    Lines,
    /// Certificates in PEM.
    Pem,
    /// SAML metadata.
    Xml,
    /// A password or a private key: it is sealed, and never shown.
    Secret,
}

/// One setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setting {
    /// Its name in the API; with hyphens, its option.
    pub name: &'static str,
    /// Which identity managers have it.
    pub kinds: &'static [Kind],
    /// What its text has to be.
    pub value: Type,
    /// What holds where it is not set. A default never changes.
    pub default: &'static str,
    /// What it is for.
    pub help: &'static str,
}
