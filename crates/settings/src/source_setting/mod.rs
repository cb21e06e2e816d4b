//! The settings and presets of identity sources. Every value is a string; a list has one entry per line.

mod presets;
mod settings;

pub use presets::{PRESETS, SourcePreset};
pub use settings::*;

/// The protocol of an identity source. It cannot be changed after creation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SourceKind {
    /// An LDAP directory, such as Active Directory.
    Ldap,
    /// An OpenID Connect provider.
    Oidc,
    /// An OAuth 2 provider that has a user info endpoint but issues no ID tokens.
    OAuth2,
    /// One SAML identity provider, or a federation of them.
    Saml,
    /// A service that only provisions users and groups through SCIM.
    Scim,
    /// A web service that checks passwords and returns groups and attributes.
    Endpoint,
}

impl SourceKind {
    /// All kinds.
    pub const ALL: [Self; 6] = [Self::Ldap, Self::Oidc, Self::OAuth2, Self::Saml, Self::Scim, Self::Endpoint];

    /// Returns the name used in records and in the API.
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

    /// Returns whether browsers are redirected to the source to sign in.
    #[must_use]
    pub const fn is_provider(self) -> bool {
        matches!(self, Self::Oidc | Self::OAuth2 | Self::Saml)
    }

    /// Returns whether Woad acts as an OAuth client of the source.
    #[must_use]
    pub const fn is_oauth(self) -> bool {
        matches!(self, Self::Oidc | Self::OAuth2)
    }

    /// Returns whether the source checks the passwords that users enter in Woad.
    #[must_use]
    pub const fn checks_passwords(self) -> bool {
        matches!(self, Self::Ldap | Self::Endpoint)
    }
}

/// The format of a setting's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingType {
    /// A single line of text.
    Text,
    /// An HTTPS URL.
    Url,
    /// `true` or `false`.
    Switch,
    /// An integer between these two bounds.
    Number(u32, u32),
    /// A duration, such as `5m`.
    Duration,
    /// A date, such as `2027-12-31`.
    Date,
    /// One of these values.
    Choice(&'static [&'static str]),
    /// Words separated by spaces, commas or line breaks.
    Words,
    /// One entry per line.
    Lines,
    /// Certificates in PEM.
    Pem,
    /// SAML metadata.
    Xml,
    /// A password or a private key. It is stored sealed and never shown.
    Secret,
}

/// The definition of an identity source setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourceSetting {
    /// The setting's name in the API. With hyphens instead of underscores, it is usually the `woadctl` option.
    pub name: &'static str,
    /// The kinds of identity source that have this setting.
    pub kinds: &'static [SourceKind],
    /// The format of the value.
    pub value_type: SettingType,
    /// The value that applies if the setting is not set. A default must never change.
    pub default: &'static str,
    /// The help text.
    pub help: &'static str,
}
