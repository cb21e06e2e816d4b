//! For whom passkeys are made.

use url::{Host, Url};

use crate::realm::Realm;

/// A realm as browsers know it. It is the issuer's host alone, which never changes: other host names of a realm may go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RelyingParty {
    /// The RP ID: the host name.
    pub id: String,
    /// The one origin whose pages may use the passkeys.
    pub origin: String,
}

impl RelyingParty {
    /// `None`: the issuer has an IP address for a host, for which browsers make no passkeys.
    #[must_use]
    pub fn of(realm: &Realm) -> Option<Self> {
        let issuer = Url::parse(&realm.issuer).ok()?;
        let Host::Domain(id) = issuer.host()? else { return None };
        Some(Self { id: id.to_owned(), origin: issuer.origin().ascii_serialization() })
    }

    /// Whether a request for this host, with its port if it has one, is at that origin. Proxies often leave the port out.
    #[must_use]
    pub fn is_at(&self, host: &str) -> bool {
        host == self.id || self.origin.split_once("://").is_some_and(|(_, own)| own == host)
    }
}
