//! The roles in which a realm has a key of its own.

use std::fmt;

use crate::ids::SourceId;

/// One of a realm's roles in a federation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FederationEntity {
    /// The SAML identity provider, at which applications sign users in.
    SamlIdp,
    /// The SAML service provider of an identity source.
    SamlSp(SourceId),
    /// The entity in an OpenID Federation.
    OpenIdFederation,
}

impl FederationEntity {
    /// Parses an entity's name: `saml-idp`, `saml-sp:SOURCE` or `openid-federation`.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        match name.to_ascii_lowercase().as_str() {
            "saml-idp" => Some(Self::SamlIdp),
            "openid-federation" => Some(Self::OpenIdFederation),
            other => SourceId::parse(other.strip_prefix("saml-sp:")?).ok().map(Self::SamlSp),
        }
    }
}

impl fmt::Display for FederationEntity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SamlIdp => f.write_str("saml-idp"),
            Self::SamlSp(source) => write!(f, "saml-sp:{source}"),
            Self::OpenIdFederation => f.write_str("openid-federation"),
        }
    }
}
