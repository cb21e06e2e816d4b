//! What an application is, as far as its record tells.

use raft_store_core::Abort;
use woad_identity::client::{AuthMethod, Client, GrantType};
use woad_ui::text::Lang;

/// See the module's documentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// With a server that keeps a secret or a key.
    Website,
    /// Without one.
    Page,
    /// On people's own computers and phones.
    Program,
    /// Works without people.
    Service,
    /// A website that speaks SAML.
    Saml,
}

/// Ways to tokens about people.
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
            // As oidc-agent, which has a secret on each computer.
            Self::Program
        } else if client.auth_method()? != AuthMethod::None {
            Self::Website
        } else if client.redirect_uris.iter().any(|uri| uri.starts_with("https://")) {
            Self::Page
        } else {
            Self::Program
        })
    }

    /// In a word or two.
    pub(super) fn words(self, lang: Lang) -> String {
        lang.text(match self {
            Self::Website => "applications-website",
            Self::Page => "applications-page",
            Self::Program => "applications-program",
            Self::Service => "applications-service",
            Self::Saml => "applications-saml",
        })
    }

    /// What to do with the id and the secret of a new one.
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
