//! Limits the number of concurrent requests per server, realm and purpose.
//!
//! A few realms with hanging servers can occupy all shared slots. Every other realm then gets one overflow slot, so
//! that its requests proceed one at a time instead of timing out while they wait.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use woad_admission::SourceAddress;

/// The number of connections for webhooks, and separately for event subscriptions, on a node that has no file
/// descriptors to spare.
pub const MIN_DELIVERY_CONNECTIONS: usize = 32;
/// The number of realms that can each have one connection beyond the limit of a full pool.
pub const OVERFLOW_CONNECTIONS: usize = 32;
/// The number of realms that can each have one DNS lookup beyond the limit. It is small, because the lookups of all
/// purposes must fit into the runtime's 512 blocking threads.
const OVERFLOW_LOOKUPS: usize = 8;

/// Limits on the concurrent requests of one purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConcurrencyLimits {
    /// The total number of connections, without [`OVERFLOW_CONNECTIONS`].
    pub connections: usize,
    /// Connections to one IP address.
    pub per_server: usize,
    /// Connections for one realm, if the request specifies a realm.
    pub per_realm: usize,
    /// Pending DNS lookups. Each occupies a thread, and one realm may use half of them.
    pub dns_lookups: usize,
}

impl ConcurrencyLimits {
    /// The limits for fetching client keys. A client whose server never responds must not use up the connections that
    /// others need.
    pub const CLIENT_KEYS: Self = Self { connections: 8, per_server: 2, per_realm: 8, dns_lookups: 64 };
}

/// The purpose of a request. Each purpose has its own slots, so servers that are slow for one kind of request do not
/// delay any other kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RequestPurpose {
    /// Fetching the keys that clients publish, and the metadata documents and trust chains of stored clients.
    ClientKeys,
    /// Fetching the metadata documents and trust chains of unknown clients, which anyone can trigger.
    NewClients,
    /// Sending events to other systems.
    Webhooks,
    /// Calling the providers where users sign in, and the services that return their groups.
    IdentitySources,
    /// Downloading federation metadata, which is large.
    Metadata,
    /// Querying the SAML metadata of one entity, which anyone can trigger.
    MetadataQueries,
    /// Sending a realm's events and users to the subscriptions that administrators have set up.
    Subscriptions,
    /// Asking a realm's hooks. Each hook has its own [`crate::ConnectionPool`].
    Hooks,
}

impl RequestPurpose {
    /// Returns the limits on a node that can afford `deliveries` connections for each kind of delivery.
    #[must_use]
    pub const fn limits(self, deliveries: usize) -> ConcurrencyLimits {
        let (connections, per_server, per_realm, lookups) = match self {
            Self::ClientKeys | Self::NewClients => return ConcurrencyLimits::CLIENT_KEYS,
            // A realm's jobs need eight connections. Many realms may download from the same federation.
            Self::Metadata => (32, 16, 8, 16),
            Self::MetadataQueries => (8, 4, 8, 8),
            // Administrators configure these servers, and every sign-in may depend on one of them.
            Self::IdentitySources | Self::Hooks => (32, 16, 32, 64),
            // The jobs limit each destination. Many destinations share an IP address, and must not wait for each other.
            Self::Webhooks => (deliveries, deliveries, deliveries, 128),
            Self::Subscriptions => (deliveries, deliveries, deliveries / 2, 64),
        };
        ConcurrencyLimits { connections, per_server, per_realm, dns_lookups: lookups }
    }

    /// Returns how long a request may take, from the DNS lookup to the last byte.
    #[must_use]
    pub const fn timeout(self) -> Duration {
        match self {
            // A caller is waiting for the response.
            Self::ClientKeys | Self::NewClients | Self::IdentitySources | Self::MetadataQueries => {
                Duration::from_secs(5)
            }
            // A sign-in or a token request is waiting.
            Self::Hooks => Duration::from_secs(2),
            // The time that the Standard Webhooks specification gives receivers.
            Self::Webhooks | Self::Subscriptions => Duration::from_secs(15),
            // Enough for a hundred megabytes over a slow link.
            Self::Metadata => Duration::from_secs(300),
        }
    }
}

/// The origin of a request, which determines the slots that it uses.
#[derive(Clone, Copy, Debug)]
pub struct Requester<'a> {
    /// The purpose of the request.
    pub purpose: RequestPurpose,
    /// The realm that sends the request, if it is subject to a per-realm limit.
    pub realm: Option<&'a str>,
}

impl From<RequestPurpose> for Requester<'_> {
    fn from(purpose: RequestPurpose) -> Self {
        Self { purpose, realm: None }
    }
}

/// The permits of one request. They are released on drop.
pub(crate) type RequestSlot = Vec<OwnedSemaphorePermit>;

/// A resource that only a limited number of requests may use at a time.
#[derive(PartialEq, Eq, Hash)]
enum LimitedResource {
    Lookups,
    RealmLookups(String),
    OverflowLookups,
    RealmOverflowLookup(String),
    Connections,
    RealmConnections(String),
    OverflowConnections,
    RealmOverflowConnection(String),
    /// Servers are identified by IP address, because host names are free to create.
    Server(SourceAddress),
}

/// The semaphores that limit concurrent requests, by purpose and resource.
pub(crate) struct SlotPool {
    pub(crate) delivery_connections: usize,
    in_use: Mutex<HashMap<(RequestPurpose, LimitedResource), Arc<Semaphore>>>,
}

impl SlotPool {
    pub(crate) fn new(deliveries: usize) -> Self {
        Self { delivery_connections: deliveries, in_use: Mutex::default() }
    }

    /// Waits for a slot in which to resolve a name.
    pub(crate) async fn acquire_lookup(&self, requester: Requester<'_>) -> io::Result<RequestSlot> {
        let shared = [LimitedResource::Lookups];
        let Some(realm) = requester.realm else { return self.acquire(requester.purpose, shared).await };
        let overflow = [LimitedResource::RealmOverflowLookup(realm.to_owned()), LimitedResource::OverflowLookups];
        let allowance = LimitedResource::RealmLookups(realm.to_owned());
        self.acquire_for_realm(requester.purpose, allowance, shared, overflow).await
    }

    /// Waits for a slot in which to connect to the server at these addresses.
    pub(crate) async fn acquire_connection(
        &self,
        requester: Requester<'_>,
        addresses: &[SocketAddr],
    ) -> io::Result<RequestSlot> {
        let server = addresses.first().map_or(SourceAddress::Local, |address| SourceAddress::from_ip(address.ip()));
        let shared = [LimitedResource::Server(server), LimitedResource::Connections];
        let Some(realm) = requester.realm else { return self.acquire(requester.purpose, shared).await };
        let overflow =
            [LimitedResource::RealmOverflowConnection(realm.to_owned()), LimitedResource::OverflowConnections];
        let allowance = LimitedResource::RealmConnections(realm.to_owned());
        self.acquire_for_realm(requester.purpose, allowance, shared, overflow).await
    }

    /// Acquires a permit of the realm's allowance, and then the shared or the overflow resources, whichever are free
    /// first.
    async fn acquire_for_realm<const N: usize>(
        &self,
        purpose: RequestPurpose,
        allowance: LimitedResource,
        shared: [LimitedResource; N],
        overflow: [LimitedResource; 2],
    ) -> io::Result<RequestSlot> {
        let mut slot = self.acquire(purpose, [allowance]).await?;
        let permits = tokio::select! {
            biased;
            permits = self.acquire(purpose, shared) => permits,
            permits = self.acquire(purpose, overflow) => permits,
        };
        slot.extend(permits?);
        Ok(slot)
    }

    /// Acquires a permit for each resource. The shared resource comes last, so that a request waiting for its realm or
    /// server holds nothing that others need.
    async fn acquire<const N: usize>(
        &self,
        purpose: RequestPurpose,
        resources: [LimitedResource; N],
    ) -> io::Result<RequestSlot> {
        let mut slot = RequestSlot::new();
        for resource in resources {
            // The semaphores are never closed while the process runs.
            slot.push(self.semaphore(purpose, resource).acquire_owned().await.map_err(io::Error::other)?);
        }
        Ok(slot)
    }

    fn semaphore(&self, purpose: RequestPurpose, resource: LimitedResource) -> Arc<Semaphore> {
        let limits = purpose.limits(self.delivery_connections);
        let limit = match resource {
            LimitedResource::Lookups => limits.dns_lookups,
            LimitedResource::Connections => limits.connections,
            LimitedResource::RealmLookups(_) => limits.dns_lookups / 2,
            LimitedResource::RealmConnections(_) => limits.per_realm,
            LimitedResource::Server(_) => limits.per_server,
            LimitedResource::OverflowLookups => OVERFLOW_LOOKUPS,
            LimitedResource::OverflowConnections => OVERFLOW_CONNECTIONS,
            LimitedResource::RealmOverflowLookup(_) | LimitedResource::RealmOverflowConnection(_) => 1,
        };
        let mut in_use = self.in_use.lock().unwrap_or_else(PoisonError::into_inner);
        // Drop unused semaphores. Every request that waits for a slot or has one holds a reference.
        in_use.retain(|_, slots| Arc::strong_count(slots) > 1);
        Arc::clone(in_use.entry((purpose, resource)).or_insert_with(|| Arc::new(Semaphore::new(limit))))
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    /// Acquires slots until none is left.
    async fn acquire_all<S>(acquire_slot: impl AsyncFn() -> io::Result<S>) -> Vec<S> {
        let mut slots = Vec::new();
        while let Ok(slot) = timeout(Duration::from_secs(1), acquire_slot()).await {
            slots.push(slot.unwrap());
        }
        slots
    }

    #[tokio::test(start_paused = true)]
    async fn deliveries_to_one_ip_address_do_not_wait_for_each_other() {
        let slots = SlotPool::new(100);
        let server = [SocketAddr::from(([127, 0, 0, 1], 443))];
        for (purpose, limit) in
            [(RequestPurpose::Webhooks, 100), (RequestPurpose::Subscriptions, 100), (RequestPurpose::ClientKeys, 2)]
        {
            assert_eq!(
                acquire_all(async || slots.acquire_connection(purpose.into(), &server).await).await.len(),
                limit
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn hanging_metadata_downloads_of_one_realm_leave_slots_to_another() {
        let slots = SlotPool::new(32);
        let mut hanging = Vec::new();
        for realm in ["cms", "atlas"] {
            let requester = Requester { purpose: RequestPurpose::Metadata, realm: Some(realm) };
            hanging.push(acquire_all(async || slots.acquire_connection(requester, &[]).await).await);
        }
        assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), [8, 8]);
    }

    #[tokio::test(start_paused = true)]
    async fn unknown_clients_leave_slots_to_stored_clients() {
        let slots = SlotPool::new(32);
        let mut hanging = Vec::new();
        for purpose in [RequestPurpose::NewClients, RequestPurpose::ClientKeys] {
            hanging.push(acquire_all(async || slots.acquire_connection(purpose.into(), &[]).await).await);
        }
        assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), [2, 2]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_realm_leaves_slots_to_other_realms_and_to_sign_ins() {
        let slots = SlotPool::new(32);
        let mut hanging = Vec::new();
        for realm in ["cms", "atlas"] {
            let requester = |purpose| Requester { purpose, realm: Some(realm) };
            hanging.push(acquire_all(async || slots.acquire_lookup(requester(RequestPurpose::Webhooks)).await).await);
            hanging.push(
                acquire_all(async || slots.acquire_connection(requester(RequestPurpose::Subscriptions), &[]).await)
                    .await,
            );
        }
        hanging.push(acquire_all(async || slots.acquire_lookup(RequestPurpose::IdentitySources.into()).await).await);
        assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), [64, 16, 64, 16, 64]);
    }

    #[tokio::test(start_paused = true)]
    async fn realms_that_fill_a_pool_leave_every_other_realm_a_slot() {
        // The last byte of the IP address of each realm's server, and the number of connections that the realm gets.
        for (purpose, servers, expected) in [
            (RequestPurpose::Subscriptions, [1, 2, 3, 4, 5, 6], [16, 16, 1, 1, 1, 1]),
            (RequestPurpose::Metadata, [1, 2, 3, 4, 5, 6], [8, 8, 8, 8, 1, 1]),
            (RequestPurpose::Metadata, [1, 1, 1, 1, 1, 2], [8, 8, 1, 1, 1, 8]),
        ] {
            let slots = SlotPool::new(32);
            let mut hanging = Vec::new();
            for (realm, server) in ["a", "b", "c", "d", "e", "f"].into_iter().zip(servers) {
                let requester = Requester { purpose, realm: Some(realm) };
                let server = [SocketAddr::from(([127, 0, 0, server], 443))];
                hanging.push(acquire_all(async || slots.acquire_connection(requester, &server).await).await);
            }
            assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), expected, "{purpose:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn overflow_lookups_are_limited_and_can_be_reused() {
        let slots = SlotPool::new(32);
        let acquire_for = async |number: usize| {
            let realm = number.to_string();
            let requester = Requester { purpose: RequestPurpose::Subscriptions, realm: Some(realm.as_str()) };
            acquire_all(async || slots.acquire_lookup(requester).await).await
        };
        let mut hanging = Vec::new();
        for number in 0..11 {
            hanging.push(acquire_for(number).await);
        }
        assert_eq!(hanging.iter().map(Vec::len).collect::<Vec<_>>(), [32, 32, 1, 1, 1, 1, 1, 1, 1, 1, 0]);
        hanging[2].clear();
        assert_eq!(acquire_for(10).await.len(), 1);
    }
}
