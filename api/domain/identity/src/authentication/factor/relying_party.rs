//! The WebAuthn relying party that passkeys are created for.

use url::{Host, Url};

use crate::realms::realm::Realm;

/// A realm's WebAuthn relying party. It uses only the issuer's host, because a realm's other host names may be
/// removed. If the issuer moves to another host, the existing passkeys stop working but still count as second factors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RelyingParty {
    /// The RP ID: the host name.
    pub id: String,
    /// The only origin whose pages may use the passkeys.
    pub origin: String,
}

impl RelyingParty {
    /// Returns the realm's relying party, or `None` if the issuer's host is an IP address, for which browsers create no
    /// passkeys.
    #[must_use]
    pub fn from_realm(realm: &Realm) -> Option<Self> {
        let issuer = Url::parse(&realm.issuer).ok()?;
        let Host::Domain(id) = issuer.host()? else { return None };
        Some(Self { id: id.to_owned(), origin: issuer.origin().ascii_serialization() })
    }

    /// Returns whether a request for this host, with its port if it has one, is at the relying party's origin. Proxies
    /// often omit the port.
    #[must_use]
    pub fn matches_host(&self, host: &str) -> bool {
        host == self.id || self.origin.split_once("://").is_some_and(|(_, authority)| authority == host)
    }
}
