//! Client certificate authentication: from a request to a verified certificate.
//!
//! TLS only proves that the client holds the key of the certificate it presents, and a proxy in front of this node may
//! forward a certificate for which it has checked that. This module validates the certificate and determines its
//! subject, for each request.

mod authenticate;
mod chain;
mod forwarded;
mod proxies;
mod validator;

#[cfg(test)]
mod tests;

use woad_identity::realms::realm::{HostName, Realm};

pub use chain::ClientCertChain;
pub(crate) use forwarded::parse_forwarded_chain;
pub use proxies::{IssuedProxy, PendingCertificateKey, ProxyError, VerifiedProxy};
pub use validator::{ClientCertError, ClientCertValidator};

/// The client certificate validator, and the port on which browsers present certificates.
pub struct ClientCertificates {
    validator: ClientCertValidator,
    port: Option<u16>,
}

/// The failure to obtain a valid client certificate from a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateAuthError {
    /// The certificate is missing or failed validation.
    #[error(transparent)]
    Rejected(#[from] ClientCertError),
    /// Too many rejected credentials came from the client's IP address.
    #[error("too many rejected credentials from this IP address")]
    Throttled {
        /// Seconds to wait before retrying.
        seconds: u64,
    },
}

impl ClientCertificates {
    /// Creates the configuration. `port` is the port on which browsers are asked for a certificate; `None` means the
    /// port that serves the other pages.
    #[must_use]
    pub const fn new(validator: ClientCertValidator, port: Option<u16>) -> Self {
        Self { validator, port }
    }

    /// Returns the certificate port if none of the realm's host names has it. Certificate sign-in is then impossible in
    /// that realm.
    #[must_use]
    pub fn unreachable_port(&self, realm: &Realm) -> Option<u16> {
        let is_reachable =
            |host: &String| HostName::parse(host).is_ok_and(|host| self.login_host(realm, &host).is_some());
        self.port.filter(|_| !realm.hosts.iter().any(is_reachable))
    }

    /// Returns the host on which a user who is visiting `host` can present a certificate, if the realm is served there.
    #[must_use]
    pub fn login_host(&self, realm: &Realm, host: &HostName) -> Option<HostName> {
        let candidate = self.port.map_or_else(|| host.clone(), |port| host.with_port(port));
        realm.hosts.iter().any(|host| host == candidate.as_str()).then_some(candidate)
    }
}
