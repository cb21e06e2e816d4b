//! The age of the state that a client accepts for introspection and policy decisions (docs/internals/adr/0084).

use std::time::Duration;

use super::Client;

impl Client {
    /// Returns the maximum age of the state from which the client may be answered; zero if it must be current.
    #[must_use]
    pub fn max_staleness(&self) -> Duration {
        Duration::from_secs(self.max_staleness_seconds.into())
    }
}
