//! The configuration of a verifier.

use std::time::Duration;

/// The tolerated clock skew, in seconds.
pub(crate) const CLOCK_SKEW_SECS: u64 = 60;

/// The audience of WLCG tokens that are meant for every service. A verifier accepts it only if it is among
/// [`Settings::audiences`], because any service that receives such a token can use it at the others.
pub const WLCG_ANY_AUDIENCE: &str = "https://wlcg.cern.ch/jwt/v1/any";

/// The configuration of a verifier: the realm, the accepted audiences, the client credentials and the freshness limits.
#[derive(Clone)]
#[non_exhaustive]
pub struct Settings {
    /// The realm's issuer, exactly as it appears in tokens.
    pub issuer: String,
    /// The base URL from which keys and revocations are fetched. Defaults to the issuer.
    pub address: String,
    /// The accepted audiences. A token must have one of them.
    pub audiences: Vec<String>,
    /// The ID and secret of a client that may introspect tokens.
    pub client: (String, String),
    /// The maximum age of the revocation list, and therefore how long a revoked token may still be accepted. Defaults
    /// to five minutes.
    pub max_list_age: Duration,
    /// The maximum age of the keys. Defaults to one day; a new key is published two days before it is used for signing.
    pub max_keys_age: Duration,
}

impl Settings {
    /// Creates settings with the default maximum ages.
    #[must_use]
    pub fn new(issuer: &str, audience: &str, client_id: &str, client_secret: &str) -> Self {
        Self {
            issuer: issuer.to_owned(),
            address: issuer.to_owned(),
            audiences: vec![audience.to_owned()],
            client: (client_id.to_owned(), client_secret.to_owned()),
            max_list_age: Duration::from_secs(300),
            max_keys_age: Duration::from_hours(24),
        }
    }
}

impl std::fmt::Debug for Settings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Settings").field("issuer", &self.issuer).finish_non_exhaustive()
    }
}
