//! How many requests may be under way, to one server and for one purpose.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use woad_admission::Source;

/// The connections for webhooks, and those for event subscriptions, on a node that has no file descriptors to spare.
pub const MIN_DELIVERY_CONNECTIONS: usize = 32;

/// How many requests of one purpose may be in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConcurrencyLimits {
    /// In all.
    pub connections: usize,
    /// To one IP address.
    pub per_server: usize,
    /// Of one realm, if the request names it.
    pub per_realm: usize,
    /// Waiting for a name server. Each occupies a thread, and one realm gets half of them.
    pub look_ups: usize,
}

impl ConcurrencyLimits {
    /// The limits for fetching client keys. A client whose server never responds must not take the connections that others need.
    pub const CLIENT_KEYS: Self = Self { connections: 8, per_server: 2, per_realm: 8, look_ups: 64 };
}

/// The purpose of a request. Each purpose has slots of its own: servers that are slow to take one kind of request delay no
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
    /// Its limits on a node that can afford so many connections for each kind of delivery.
    #[must_use]
    pub const fn limits(self, deliveries: usize) -> ConcurrencyLimits {
        let (connections, per_server, per_realm, look_ups) = match self {
            Self::ClientKeys => return ConcurrencyLimits::CLIENT_KEYS,
            Self::Metadata => (8, 2, 8, 8),
            // Administrators name them, and everybody's sign-in may go through one.
            Self::IdentityManagers => (32, 16, 32, 64),
            // The jobs limit each destination. Many destinations share an IP address, and must not wait for each other.
            Self::Webhooks => (deliveries, deliveries, deliveries, 128),
            Self::Receivers => (deliveries, deliveries, deliveries / 2, 64),
        };
        ConcurrencyLimits { connections, per_server, per_realm, look_ups }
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

/// The origin of a request, which determines the slots that it takes.
#[derive(Clone, Copy, Debug)]
pub struct Requester<'a> {
    /// The purpose of the request.
    pub purpose: Purpose,
    /// The realm that sends it, if each has a limit of its own.
    pub realm: Option<&'a str>,
}

impl From<Purpose> for Requester<'_> {
    fn from(purpose: Purpose) -> Self {
        Self { purpose, realm: None }
    }
}

/// Taken until it is dropped.
pub(crate) type Slot = Vec<OwnedSemaphorePermit>;

/// Something that only a limited number of requests may use.
#[derive(PartialEq, Eq, Hash)]
enum Resource {
    LookUps,
    RealmLookUps(String),
    Connections,
    RealmConnections(String),
    /// Names cost nothing, so servers are told apart by their address.
    Server(Source),
}

/// See the module's documentation.
pub(crate) struct Slots {
    pub(crate) deliveries: usize,
    in_use: Mutex<HashMap<(Purpose, Resource), Arc<Semaphore>>>,
}

impl Slots {
    pub(crate) fn new(deliveries: usize) -> Self {
        Self { deliveries, in_use: Mutex::default() }
    }

    /// Waits for a slot in which to resolve a name.
    pub(crate) async fn look_up(&self, by: Requester<'_>) -> io::Result<Slot> {
        let of_realm = by.realm.map(str::to_owned).map(Resource::RealmLookUps);
        self.acquire(by.purpose, of_realm.into_iter().chain([Resource::LookUps])).await
    }

    /// Waits for a slot in which to connect to the server at these addresses.
    pub(crate) async fn connection(&self, by: Requester<'_>, addresses: &[SocketAddr]) -> io::Result<Slot> {
        let of_realm = by.realm.map(str::to_owned).map(Resource::RealmConnections);
        let server = addresses.first().map_or(Source::Local, |address| Source::of(address.ip()));
        self.acquire(by.purpose, of_realm.into_iter().chain([Resource::Server(server), Resource::Connections])).await
    }

    /// The shared resource comes last, so that a request that waits for its realm or server holds nothing that others need.
    async fn acquire(&self, purpose: Purpose, resources: impl Iterator<Item = Resource>) -> io::Result<Slot> {
        let mut slot = Slot::new();
        for resource in resources {
            // Closed only with the process.
            slot.push(self.semaphore(purpose, resource).acquire_owned().await.map_err(io::Error::other)?);
        }
        Ok(slot)
    }

    fn semaphore(&self, purpose: Purpose, resource: Resource) -> Arc<Semaphore> {
        let limits = purpose.limits(self.deliveries);
        let limit = match resource {
            Resource::LookUps => limits.look_ups,
            Resource::Connections => limits.connections,
            Resource::RealmLookUps(_) => limits.look_ups / 2,
            Resource::RealmConnections(_) => limits.per_realm,
            Resource::Server(_) => limits.per_server,
        };
        let mut in_use = self.in_use.lock().unwrap_or_else(PoisonError::into_inner);
        // Each request that waits for a slot or has one holds the semaphore.
        in_use.retain(|_, slots| Arc::strong_count(slots) > 1);
        Arc::clone(in_use.entry((purpose, resource)).or_insert_with(|| Arc::new(Semaphore::new(limit))))
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    /// Takes slots until there is none.
    async fn take_all<S>(take: impl AsyncFn() -> io::Result<S>) -> Vec<S> {
        let mut taken = Vec::new();
        while let Ok(slot) = timeout(Duration::from_secs(1), take()).await {
            taken.push(slot.unwrap());
        }
        taken
    }

    #[tokio::test(start_paused = true)]
    async fn deliveries_to_one_ip_address_do_not_wait_for_each_other() {
        let (slots, server) = (Slots::new(100), [SocketAddr::from(([127, 0, 0, 1], 443))]);
        for (purpose, limit) in [(Purpose::Webhooks, 100), (Purpose::Receivers, 100), (Purpose::ClientKeys, 2)] {
            assert_eq!(take_all(async || slots.connection(purpose.into(), &server).await).await.len(), limit);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_realm_leaves_slots_to_other_realms_and_to_sign_ins() {
        let (slots, mut hanging) = (Slots::new(32), Vec::new());
        for realm in ["cms", "atlas"] {
            let by = |purpose| Requester { purpose, realm: Some(realm) };
            hanging.push(take_all(async || slots.look_up(by(Purpose::Webhooks)).await).await);
            hanging.push(take_all(async || slots.connection(by(Purpose::Receivers), &[]).await).await);
        }
        hanging.push(take_all(async || slots.look_up(Purpose::IdentityManagers.into()).await).await);
        assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), [64, 16, 64, 16, 64]);
    }
}
