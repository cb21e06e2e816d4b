//! Sender-constrained tokens, which are valid only with a key (DPoP, RFC 9449) or a certificate (mTLS, RFC 8705 §3), so
//! that a copied token is useless.

mod dpop;
mod nonce;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::ClusterLevel;
use serde::{Deserialize, Serialize};

pub use dpop::{DpopError, DpopProof};
pub use nonce::DpopNonce;

use crate::clients::client::Client;

/// The cluster level from which tokens are sender-constrained. Nodes of 0.2 would accept them from any sender.
pub const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

/// Returns the SHA-256 hash in base64url.
fn compute_thumbprint(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes))
}

/// The `cnf` claim (RFC 7800): the thumbprint of the key or certificate that a token is bound to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Confirmation {
    /// A key that signs a DPoP proof for each request.
    #[serde(rename = "jkt")]
    Key(String),
    /// The client certificate of a TLS connection.
    #[serde(rename = "x5t#S256")]
    Certificate(String),
}

impl Confirmation {
    /// Returns the `token_type` of a token with this confirmation.
    pub(crate) const fn token_type(confirmation: Option<&Self>) -> &'static str {
        if matches!(confirmation, Some(Self::Key(_))) { "DPoP" } else { "Bearer" }
    }

    pub(crate) fn into_thumbprint(self) -> String {
        let (Self::Key(thumbprint) | Self::Certificate(thumbprint)) = self;
        thumbprint
    }
}

/// The client's tokens must be sender-constrained, but the request has no key or certificate to bind them to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MissingBindingError {
    /// A DPoP proof is required. See [`Confirmation::Key`].
    #[error("this client's tokens are bound to a key: send a DPoP proof")]
    Key,
    /// A client certificate is required. See [`Confirmation::Certificate`].
    #[error(
        "this client's tokens are bound to a certificate: present one at the endpoint listed in mtls_endpoint_aliases"
    )]
    Certificate,
}

/// The key and certificate that the sender of a request has proved to hold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ProofOfPossession {
    key_thumbprint: Option<String>,
    certificate_thumbprint: Option<String>,
}

impl ProofOfPossession {
    /// Creates the proof for a connection with this DER certificate. The certificate need not have a trusted issuer.
    #[must_use]
    pub fn from_client_certificate(certificate: Option<&[u8]>) -> Self {
        Self { key_thumbprint: None, certificate_thumbprint: certificate.map(compute_thumbprint) }
    }

    /// Returns the thumbprint of the DPoP key.
    pub(crate) fn key_thumbprint(&self) -> Option<&str> {
        self.key_thumbprint.as_deref()
    }

    /// Returns whether the sender holds the key or certificate that a token is bound to. `None` stands for an unbound
    /// token.
    #[must_use]
    pub fn satisfies(&self, confirmation: Option<&Confirmation>) -> bool {
        match confirmation {
            None => true,
            Some(Confirmation::Key(key)) => self.key_thumbprint.as_ref() == Some(key),
            Some(Confirmation::Certificate(certificate)) => self.certificate_thumbprint.as_ref() == Some(certificate),
        }
    }

    /// Returns whether the key or the certificate has this thumbprint.
    pub(crate) fn has_thumbprint(&self, thumbprint: &str) -> bool {
        [&self.key_thumbprint, &self.certificate_thumbprint].into_iter().flatten().any(|proven| proven == thumbprint)
    }

    /// Returns the binding for this client's tokens. Any client may send a DPoP proof, but not in place of a required
    /// certificate. Tokens are bound to a certificate only if the client is configured for it, because many clients
    /// obtain a token with their certificate and pass it to programs that don't have the certificate.
    pub(crate) fn binding_for(&self, client: &Client) -> Result<Option<Confirmation>, MissingBindingError> {
        let key = self.key_thumbprint.clone().map(Confirmation::Key);
        if client.dpop_bound_access_tokens {
            key.ok_or(MissingBindingError::Key).map(Some)
        } else if client.tls_client_certificate_bound_access_tokens {
            self.certificate_thumbprint
                .clone()
                .map(Confirmation::Certificate)
                .ok_or(MissingBindingError::Certificate)
                .map(Some)
        } else {
            Ok(key)
        }
    }
}
