//! Infers the kind of a client from its record.

use raft_store_core::Abort;
use woad_identity::client::{AuthMethod, Client, GrantType};
use woad_ui::text::Lang;

/// The kind of a client, as inferred from its grants, redirect URIs and authentication method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A website with a server that holds a secret or a key.
    Website,
    /// A web application without such a server.
    Page,
    /// An application on users' own computers or phones.
    Program,
    /// A service that acts without a user.
    Service,
    /// A SAML service provider.
    Saml,
}

/// The grant types that yield tokens for users.
const FOR_PEOPLE: [GrantType; 4] =
    [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::Password, GrantType::Implicit];

impl Kind {
    pub(super) fn of(client: &Client) -> Result<Self, Abort> {
        Ok(if client.saml.is_some() {
            Self::Saml
        } else if !FOR_PEOPLE.iter().any(|grant| client.may_use(*grant)) {
            Self::Service
        } else if client.may_use(GrantType::DeviceCode)
            && client.redirect_uris.iter().all(|uri| !uri.starts_with("https://"))
        {
            // For example oidc-agent, which has a secret on each computer.
            Self::Program
        } else if client.auth_method()? != AuthMethod::None {
            Self::Website
        } else if client.redirect_uris.iter().any(|uri| uri.starts_with("https://")) {
            Self::Page
        } else {
            Self::Program
        })
    }

    /// Returns a short label.
    pub(super) fn words(self, lang: Lang) -> String {
        lang.text(match self {
            Self::Website => "applications-website",
            Self::Page => "applications-page",
            Self::Program => "applications-program",
            Self::Service => "applications-service",
            Self::Saml => "applications-saml",
        })
    }

    /// Returns instructions for using the ID and secret of a new client.
    pub(super) fn next_step(self, lang: Lang, discovery: &str) -> String {
        let key = match self {
            Self::Website => "applications-next-website",
            Self::Page => "applications-next-page",
            Self::Program => "applications-next-program",
            Self::Service => "applications-next-service",
            Self::Saml => "applications-saml-made",
        };
        lang.with(key, "discovery", discovery)
    }
}
