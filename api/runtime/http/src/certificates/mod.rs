//! Client certificates: from a request to a verified certificate.
//!
//! TLS only proves that a client has the key of what it presents; a proxy in front of this node may forward a certificate
//! whose key it saw proved. Whom that names, and whether it counts, is judged here, for each request.

mod chain;
mod forwarded;
mod judge;
mod of_request;

#[cfg(test)]
mod tests;

use woad_identity::realm::{HostName, Realm};

pub use chain::ClientChain;
pub(crate) use forwarded::of as forwarded;
pub use judge::{CertificateFault, Judge};

/// Judges client certificates, and knows the port at which browsers present them.
pub struct ClientCertificates {
    judge: Judge,
    port: Option<u16>,
}

/// Why a request brings no certificate that counts.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoCertificate {
    /// It was judged, or there was none.
    #[error(transparent)]
    Refused(#[from] CertificateFault),
    /// Too many refused credentials came from the client's address.
    #[error("too many refused credentials from this address")]
    Throttled {
        /// Seconds after which to try again.
        seconds: u64,
    },
}

impl ClientCertificates {
    /// `port` is the one at which browsers are asked for a certificate; `None`: the one at which they see the other pages.
    #[must_use]
    pub const fn new(judge: Judge, port: Option<u16>) -> Self {
        Self { judge, port }
    }

    /// The certificate port, if the realm's host names lack it. Then nobody can sign in there by certificate.
    #[must_use]
    pub fn unreachable(&self, realm: &Realm) -> Option<u16> {
        let reached = |host: &String| HostName::parse(host).is_ok_and(|host| self.entrance(realm, &host).is_some());
        self.port.filter(|_| !realm.hosts.iter().any(reached))
    }

    /// Where somebody who is at `host` can present a certificate, if the realm answers there.
    #[must_use]
    pub fn entrance(&self, realm: &Realm, host: &HostName) -> Option<HostName> {
        let there = self.port.map_or_else(|| host.clone(), |port| host.at_port(port));
        realm.hosts.iter().any(|known| known == there.as_str()).then_some(there)
    }
}
