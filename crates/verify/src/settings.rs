//! What an application chooses.

use std::time::Duration;

/// How far clocks may differ, in seconds.
pub(crate) const LEEWAY: u64 = 60;

/// See the module's documentation.
#[derive(Clone)]
#[non_exhaustive]
pub struct Settings {
    /// The realm's issuer, exactly as tokens have it.
    pub issuer: String,
    /// Where keys and revocations are read. By default the issuer.
    pub address: String,
    /// A token has to name one of these.
    pub audiences: Vec<String>,
    /// The id and the secret of a client that may introspect.
    pub client: (String, String),
    /// How old the list of revocations may be, and so how long a revoked token may pass. By default five minutes.
    pub max_list_age: Duration,
    /// How old the keys may be. By default a day; a new key is published two days before it signs.
    pub max_keys_age: Duration,
}

impl Settings {
    /// With the default ages.
    #[must_use]
    pub fn new(issuer: &str, audience: &str, client_id: &str, client_secret: &str) -> Self {
        Self {
            issuer: issuer.to_owned(),
            address: issuer.to_owned(),
            audiences: vec![audience.to_owned()],
            client: (client_id.to_owned(), client_secret.to_owned()),
            max_list_age: Duration::from_secs(300),
            max_keys_age: Duration::from_secs(86_400),
        }
    }
}

impl std::fmt::Debug for Settings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Settings").field("issuer", &self.issuer).finish_non_exhaustive()
    }
}
