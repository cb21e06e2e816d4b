//! Infers the kind of a client from its record.

use raft_store_core::AbortError;
use woad_identity::clients::client::{AuthMethod, Client, GrantType};
use woad_ui::i18n::Lang;

/// The kind of a client, as inferred from its grants, redirect URIs and authentication method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClientKind {
    /// A website with a server that holds a secret or a key.
    Website,
    /// A web application without such a server.
    BrowserApp,
    /// An application on users' own computers or phones.
    NativeApp,
    /// A service that acts without a user.
    Service,
    /// A SAML service provider.
    Saml,
}

/// The grant types that yield tokens for users.
pub(super) const USER_GRANTS: [GrantType; 4] =
    [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::Password, GrantType::Implicit];

impl ClientKind {
    pub(super) fn from_client(client: &Client) -> Result<Self, AbortError> {
        Ok(if client.saml.is_some() {
            Self::Saml
        } else if !USER_GRANTS.iter().any(|grant| client.allows_grant(*grant)) {
            Self::Service
        } else if !client.forward_auth_origins.is_empty() {
            Self::Website
        } else if client.allows_grant(GrantType::DeviceCode)
            && client.redirect_uris.iter().all(|uri| !uri.starts_with("https://"))
        {
            // For example oidc-agent, which has a secret on each computer.
            Self::NativeApp
        } else if client.auth_method()? != AuthMethod::None {
            Self::Website
        } else if client.redirect_uris.iter().any(|uri| uri.starts_with("https://")) {
            Self::BrowserApp
        } else {
            Self::NativeApp
        })
    }

    /// Returns a short label.
    pub(super) fn label(self, lang: Lang) -> String {
        lang.text(match self {
            Self::Website => "clients-website",
            Self::BrowserApp => "clients-page",
            Self::NativeApp => "clients-program",
            Self::Service => "clients-service",
            Self::Saml => "clients-saml",
        })
    }

    pub(super) fn is_saml(self) -> bool {
        self == Self::Saml
    }

    pub(super) fn is_service(self) -> bool {
        self == Self::Service
    }
}
