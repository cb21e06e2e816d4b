//! How many requests may be under way, to one server and for one purpose.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use woad_admission::Source;

use crate::FetchError;

/// What a request is for. Each purpose has places of its own: servers that are slow to take one kind of request delay no
/// other kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    /// The keys that clients publish.
    ClientKeys,
    /// Events for other systems.
    Webhooks,
    /// Providers at which people sign in, and services that tell their groups.
    IdentityManagers,
    /// The metadata of federations, which are large.
    Metadata,
    /// A realm's events and people, for the systems that administrators have set up.
    Receivers,
}

impl Purpose {
    /// All of them.
    pub const ALL: [Self; 5] =
        [Self::ClientKeys, Self::Webhooks, Self::IdentityManagers, Self::Metadata, Self::Receivers];

    /// Requests that may be under way at once.
    #[must_use]
    pub const fn places(self) -> usize {
        match self {
            Self::ClientKeys | Self::Metadata => 8,
            Self::Webhooks => 16,
            Self::IdentityManagers | Self::Receivers => 32,
        }
    }

    /// Of these, to one server: whoever names servers that never answer must not keep the places that others need.
    #[must_use]
    pub const fn places_of_server(self) -> usize {
        match self {
            Self::ClientKeys | Self::Webhooks | Self::Metadata => 2,
            // Administrators name them, and everybody's sign-in may go through one.
            Self::IdentityManagers => 16,
            // Each has one request at a time, and several may be at one server.
            Self::Receivers => 8,
        }
    }

    /// How long a request may take, from the look-up of the name to the last byte.
    #[must_use]
    pub const fn longest(self) -> Duration {
        match self {
            // Somebody waits for it.
            Self::ClientKeys | Self::IdentityManagers => Duration::from_secs(5),
            // As long as the Standard Webhooks specification gives receivers.
            Self::Webhooks | Self::Receivers => Duration::from_secs(15),
            // A hundred megabytes over a slow line.
            Self::Metadata => Duration::from_secs(300),
        }
    }
}

/// See the module's documentation.
pub(crate) struct Slots {
    purposes: [Arc<Semaphore>; 5],
    /// Of each server that is being asked. Names cost nothing, so servers are told apart by their address.
    servers: Mutex<HashMap<(Purpose, Source), Arc<Semaphore>>>,
}

/// Taken until it is dropped.
pub(crate) struct Slot {
    _server: OwnedSemaphorePermit,
    _purpose: OwnedSemaphorePermit,
}

impl Default for Slots {
    fn default() -> Self {
        Self { purposes: Purpose::ALL.map(|of| Arc::new(Semaphore::new(of.places()))), servers: Mutex::default() }
    }
}

impl Slots {
    /// Takes a slot. A webhook waits for only a third of its time limit, because the outbox can queue it again: a server that shares
    /// its IP address with hanging ones must not time out together with them.
    pub(crate) async fn take(&self, purpose: Purpose, addresses: &[SocketAddr]) -> Result<Slot, FetchError> {
        let slot = self.wait_for(purpose, addresses);
        if purpose == Purpose::Webhooks {
            return Ok(timeout(purpose.longest() / 3, slot).await.map_err(|_| FetchError::NoSlot)??);
        }
        Ok(slot.await?)
    }

    /// Waits for a slot of the server at these addresses, then for one of the purpose: who waits for a server keeps nothing
    /// that others need.
    async fn wait_for(&self, purpose: Purpose, addresses: &[SocketAddr]) -> io::Result<Slot> {
        let server = addresses.first().map_or(Source::Local, |address| Source::of(address.ip()));
        // Closed only with the process.
        let server = self.of(purpose, server).acquire_owned().await.map_err(io::Error::other)?;
        let [client_keys, webhooks, identity_managers, metadata, receivers] = &self.purposes;
        let all = match purpose {
            Purpose::ClientKeys => client_keys,
            Purpose::Webhooks => webhooks,
            Purpose::IdentityManagers => identity_managers,
            Purpose::Metadata => metadata,
            Purpose::Receivers => receivers,
        };
        let purpose = Arc::clone(all).acquire_owned().await.map_err(io::Error::other)?;
        Ok(Slot { _server: server, _purpose: purpose })
    }

    fn of(&self, purpose: Purpose, server: Source) -> Arc<Semaphore> {
        let mut servers = self.servers.lock().unwrap_or_else(PoisonError::into_inner);
        // Whoever waits for a slot or has one holds the semaphore.
        servers.retain(|_, slots| Arc::strong_count(slots) > 1);
        let new = || Arc::new(Semaphore::new(purpose.places_of_server()));
        Arc::clone(servers.entry((purpose, server)).or_insert_with(new))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_webhook_behind_hanging_requests_is_given_back_before_it_times_out() {
        let (slots, server) = (Slots::default(), [SocketAddr::from(([127, 0, 0, 1], 443))]);
        let take = || slots.take(Purpose::Webhooks, &server);
        let hanging = [take().await.unwrap(), take().await.unwrap()];
        assert!(matches!(timeout(Purpose::Webhooks.longest() / 2, take()).await, Ok(Err(FetchError::NoSlot))));
        drop(hanging);
        assert!(take().await.is_ok());
    }
}
