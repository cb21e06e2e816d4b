//! Tokens that count only with a key (RFC 9449) or a certificate (RFC 8705 §3): whoever copies one can't use it.

mod dpop;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::Level;
use serde::{Deserialize, Serialize};

pub use dpop::{DpopFault, DpopProof};

use crate::client::Client;

/// From which level on tokens are bound: nodes of 0.2 would take them from anybody.
pub const SINCE: Level = Level::PEOPLE;

/// SHA-256 in base64url.
fn thumbprint(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes))
}

/// What a token is bound to, by its thumbprint: the claim `cnf` (RFC 7800).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Confirmation {
    /// A key that signs a proof for each request.
    #[serde(rename = "jkt")]
    Key(String),
    /// The certificate of a TLS connection.
    #[serde(rename = "x5t#S256")]
    Certificate(String),
}

impl Confirmation {
    /// The token's `token_type`.
    pub(crate) const fn token_type(of: Option<&Self>) -> &'static str {
        if matches!(of, Some(Self::Key(_))) { "DPoP" } else { "Bearer" }
    }

    pub(crate) fn into_thumbprint(self) -> String {
        let (Self::Key(thumbprint) | Self::Certificate(thumbprint)) = self;
        thumbprint
    }
}

/// A client's tokens have to be bound, and its request has no key or certificate to bind them to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unbound {
    /// See [`Confirmation::Key`].
    #[error("this client's tokens are bound to a key: send a DPoP proof")]
    Key,
    /// See [`Confirmation::Certificate`].
    #[error("this client's tokens are bound to a certificate: present one, at the address in mtls_endpoint_aliases")]
    Certificate,
}

/// What the sender of a request has proved to hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Possession {
    key: Option<String>,
    certificate: Option<String>,
}

impl Possession {
    /// That of a connection with this certificate, in DER. Nobody need vouch for it.
    #[must_use]
    pub fn of_connection(certificate: Option<&[u8]>) -> Self {
        Self { key: None, certificate: certificate.map(thumbprint) }
    }

    /// The thumbprint of its key.
    pub(crate) fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }

    /// Whether it has what a token is bound to; `None`: the token is bound to nothing.
    #[must_use]
    pub fn proves(&self, confirmation: Option<&Confirmation>) -> bool {
        match confirmation {
            None => true,
            Some(Confirmation::Key(key)) => self.key.as_ref() == Some(key),
            Some(Confirmation::Certificate(certificate)) => self.certificate.as_ref() == Some(certificate),
        }
    }

    /// Whether its key or its certificate has this thumbprint.
    pub(crate) fn has(&self, thumbprint: &str) -> bool {
        [&self.key, &self.certificate].into_iter().flatten().any(|own| own == thumbprint)
    }

    /// What the tokens of this client are bound to. Any client may send a proof, but not in place of a required certificate.
    /// A certificate binds only where the client's record says so,
    /// since many clients get a token with their certificate and hand it to programs that don't have it.
    pub(crate) fn binds(&self, client: &Client) -> Result<Option<Confirmation>, Unbound> {
        let key = self.key.clone().map(Confirmation::Key);
        if client.dpop_bound_access_tokens {
            key.ok_or(Unbound::Key).map(Some)
        } else if client.tls_client_certificate_bound_access_tokens {
            self.certificate.clone().map(Confirmation::Certificate).ok_or(Unbound::Certificate).map(Some)
        } else {
            Ok(key)
        }
    }
}
