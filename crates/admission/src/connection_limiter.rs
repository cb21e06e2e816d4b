//! Limits the number of connections on one kind of listener.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::address::{IpNetwork, SourceAddress};
use crate::connection_table::{ConnectionState, ConnectionTable};
use crate::metrics::ConnectionMetrics;

/// Maximum number of evicted connections that may still be open when a listener accepts the next one. An evicted
/// connection closes only when its task next runs, so on a busy machine a listener that did not wait could exceed its
/// caps by hundreds of connections.
pub const MAX_CLOSING: usize = 16;
/// How long one call of [`ConnectionLimiter::accept`] waits for evicted connections to close. The wait is bounded so
/// that a connection that stays open cannot stall the listener.
const CLOSING_TIMEOUT: Duration = Duration::from_secs(1);

/// Limits on the number of open connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionCaps {
    /// The limit for all open connections together.
    pub total: usize,
    /// The limit for connections from one [`SourceAddress`].
    pub per_source: usize,
    /// The limit for connections from one source that have not sent a request yet.
    pub fresh_per_source: usize,
}

/// The reason a connection was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AdmissionError {
    /// The source is at its limit and all of its connections are busy.
    SourceLimitReached,
    /// The listener is at its limit and no connection can be evicted.
    ListenerFull,
}

impl AdmissionError {
    const fn metric_label(self) -> &'static str {
        match self {
            Self::SourceLimitReached => "source",
            Self::ListenerFull => "full",
        }
    }
}

/// Hands out connection slots. When there is no room, a connection without a request in flight is evicted for the new
/// one: first the oldest fresh connection of the source that has the most fresh connections, then the connection that
/// has been idle longest. A client that merely holds connections open therefore cannot lock others out.
pub struct ConnectionLimiter {
    caps: ConnectionCaps,
    exempt: Box<[IpNetwork]>,
    metrics: ConnectionMetrics,
    state: Mutex<(ConnectionTable, BTreeMap<u64, Arc<Notify>>)>,
    /// The IDs of evicted connections that are still open.
    closing: Mutex<BTreeSet<u64>>,
    closed: Notify,
}

impl ConnectionLimiter {
    /// Creates a limiter. Addresses in `exempt` are not subject to the per-source cap.
    #[must_use]
    pub fn new(caps: ConnectionCaps, exempt: impl Into<Box<[IpNetwork]>>, metrics: ConnectionMetrics) -> Arc<Self> {
        let (state, closing) = Default::default();
        Arc::new(Self { caps, exempt: exempt.into(), metrics, state, closing, closed: Notify::new() })
    }

    /// Returns the limiter's metrics.
    #[must_use]
    pub const fn metrics(&self) -> &ConnectionMetrics {
        &self.metrics
    }

    /// Runs `accept` once fewer than [`MAX_CLOSING`] evicted connections are still open. Meanwhile new connections wait
    /// in the kernel's backlog, where they use no file descriptor. Cancel-safe if `accept` is.
    pub async fn accept<T>(&self, accept: impl Future<Output = T>) -> T {
        let is_crowded = || self.closing.lock().len() >= MAX_CLOSING;
        if is_crowded() {
            let drained = async {
                loop {
                    let closed = self.closed.notified();
                    if !is_crowded() {
                        return;
                    }
                    closed.await;
                }
            };
            let _ = tokio::time::timeout(CLOSING_TIMEOUT, drained).await;
        }
        accept.await
    }

    /// Acquires a slot for a new connection.
    ///
    /// # Errors
    /// When no slot is free and no connection can be evicted.
    pub fn acquire(self: &Arc<Self>, from: Option<IpAddr>) -> Result<ConnectionSlot, AdmissionError> {
        let slot = self.admit(from)?;
        self.metrics.accepted.inc();
        Ok(slot)
    }

    fn admit(self: &Arc<Self>, from: Option<IpAddr>) -> Result<ConnectionSlot, AdmissionError> {
        let source = from.map_or(SourceAddress::Local, SourceAddress::from_ip);
        let exempt = from.is_none_or(|from| self.exempt.iter().any(|network| network.contains(from)));
        let eviction = Arc::new(Notify::new());
        let mut state = self.state.lock();
        let (ledger, handles) = &mut *state;
        let privileged = exempt || ledger.is_authenticated(source);
        let admission = ledger.admit(source, privileged, &self.caps).inspect_err(|error| {
            self.metrics.rejected.with_label_values(&[error.metric_label()]).inc();
        })?;
        if let Some((evicted_id, activity)) = admission.evicted {
            let reason = if activity == ConnectionState::Fresh { "fresh" } else { "idle" };
            self.metrics.closed.with_label_values(&[reason]).inc();
            if let Some(handle) = handles.remove(&evicted_id) {
                self.closing.lock().insert(evicted_id);
                handle.notify_one();
            }
        }
        handles.insert(admission.id, Arc::clone(&eviction));
        drop(state);
        self.metrics.open.inc();
        let accepted_at = Instant::now();
        Ok(ConnectionSlot {
            limiter: Arc::clone(self),
            id: admission.id,
            source,
            eviction,
            accepted_at,
            requests: Arc::default(),
        })
    }

    fn set_state(&self, id: u64, activity: ConnectionState) {
        self.state.lock().0.set_state(id, activity);
    }

    fn release(&self, id: u64) {
        let mut state = self.state.lock();
        state.1.remove(&id);
        state.0.remove(id);
        drop(state);
        self.metrics.open.dec();
        self.stop_awaiting_close(id);
    }

    /// Stops waiting for a connection to close, if it was evicted.
    fn stop_awaiting_close(&self, id: u64) {
        if self.closing.lock().remove(&id) {
            self.closed.notify_waiters();
        }
    }
}

#[derive(Default)]
struct RequestTracker {
    has_started: bool,
    last_number: u64,
    /// The requests in flight, each with the time since which it has been waiting for its response or for the next
    /// chunk of it.
    in_flight: BTreeMap<u64, Instant>,
}

/// The slot that a connection occupies. It is released on drop.
pub struct ConnectionSlot {
    limiter: Arc<ConnectionLimiter>,
    id: u64,
    source: SourceAddress,
    eviction: Arc<Notify>,
    accepted_at: Instant,
    requests: Arc<Mutex<RequestTracker>>,
}

impl ConnectionSlot {
    /// Reassigns the connection to the client address that a proxy reported. From now on it counts against the client's
    /// limit instead of the proxy's.
    ///
    /// # Errors
    /// When the client is at its limit and all of its connections are busy.
    pub fn reassign_to_client(self, client: IpAddr) -> Result<Self, AdmissionError> {
        let limiter = Arc::clone(&self.limiter);
        // Release the current slot first, so that there is room even when the node is full.
        drop(self);
        limiter.admit(Some(client))
    }

    /// Returns the limiter's metrics.
    #[must_use]
    pub fn metrics(&self) -> &ConnectionMetrics {
        self.limiter.metrics()
    }

    /// Completes when the connection has been evicted and must be closed.
    pub async fn wait_for_eviction(&self) {
        self.eviction.notified().await;
    }

    /// Marks the connection as authenticated. It is never evicted from now on, and later connections from the same
    /// source are not evicted before they have had time to authenticate.
    pub fn mark_authenticated(&self) {
        let mut state = self.limiter.state.lock();
        state.0.mark_authenticated(self.source);
        state.0.set_state(self.id, ConnectionState::Busy);
        drop(state);
        // The connection may have been evicted just as its handshake completed. It stays open anyway.
        self.limiter.stop_awaiting_close(self.id);
    }

    /// Marks an admitted but unauthenticated connection as idle, so that it can be evicted.
    pub fn mark_idle(&self) {
        self.limiter.set_state(self.id, ConnectionState::Idle);
    }

    /// Records the start of a request. The connection is busy until the returned guard is dropped.
    #[must_use]
    pub fn begin_request(&self) -> InFlightRequest {
        let mut requests = self.requests.lock();
        if requests.in_flight.is_empty() {
            self.limiter.set_state(self.id, ConnectionState::Busy);
        }
        requests.has_started = true;
        requests.last_number += 1;
        let number = requests.last_number;
        requests.in_flight.insert(number, Instant::now());
        drop(requests);
        InFlightRequest {
            limiter: Arc::clone(&self.limiter),
            id: self.id,
            number,
            requests: Arc::clone(&self.requests),
        }
    }

    /// Returns whether the connection has been open for at least `duration` without sending a request.
    #[must_use]
    pub fn is_silent_for(&self, duration: Duration) -> bool {
        !self.requests.lock().has_started && self.accepted_at.elapsed() >= duration
    }

    /// Returns whether one of the connection's requests has been in flight for at least `duration` without [making
    /// progress](InFlightRequest::record_progress).
    #[must_use]
    pub fn has_request_stalled_for(&self, duration: Duration) -> bool {
        self.requests.lock().in_flight.values().any(|since| since.elapsed() >= duration)
    }
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        self.limiter.release(self.id);
    }
}

/// A guard that lives as long as a request is in flight: until its response has been consumed or abandoned.
pub struct InFlightRequest {
    limiter: Arc<ConnectionLimiter>,
    id: u64,
    number: u64,
    requests: Arc<Mutex<RequestTracker>>,
}

impl InFlightRequest {
    /// Records that another chunk of a long response is being sent, which restarts the request's timer.
    pub fn record_progress(&self) {
        self.requests.lock().in_flight.insert(self.number, Instant::now());
    }
}

impl Drop for InFlightRequest {
    fn drop(&mut self) {
        let mut requests = self.requests.lock();
        requests.in_flight.remove(&self.number);
        if requests.in_flight.is_empty() {
            self.limiter.set_state(self.id, ConnectionState::Idle);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_limiter(total: usize, per_source: usize, fresh: usize) -> Arc<ConnectionLimiter> {
        let exempt: [IpNetwork; 1] = ["10.9.0.0/16".parse().unwrap()];
        ConnectionLimiter::new(
            ConnectionCaps { total, per_source, fresh_per_source: fresh },
            exempt,
            ConnectionMetrics::new("test").unwrap(),
        )
    }

    #[expect(clippy::unnecessary_wraps, reason = "what a place is asked for")]
    fn test_ip(last: u8) -> Option<IpAddr> {
        Some(IpAddr::from([192, 0, 2, last]))
    }

    async fn is_evicted(slot: &ConnectionSlot) -> bool {
        tokio::time::timeout(Duration::from_millis(5), slot.wait_for_eviction()).await.is_ok()
    }

    #[tokio::test]
    async fn source_at_its_cap_evicts_only_its_own_connections() {
        let limiter = new_limiter(100, 3, 100);
        let other = limiter.acquire(test_ip(2)).unwrap();
        let slots: Vec<ConnectionSlot> = (0..3).map(|_| limiter.acquire(test_ip(1)).unwrap()).collect();
        let busy: Vec<_> = slots.iter().skip(1).map(ConnectionSlot::begin_request).collect();
        let next = limiter.acquire(test_ip(1)).unwrap();
        assert!(is_evicted(&slots[0]).await && !is_evicted(&other).await && !is_evicted(&slots[1]).await);
        let _busy = next.begin_request();
        assert_eq!(limiter.acquire(test_ip(1)).err(), Some(AdmissionError::SourceLimitReached));
        drop(busy);
        let last = limiter.acquire(test_ip(1)).unwrap();
        assert!(
            is_evicted(&slots[1]).await && !is_evicted(&last).await,
            "the connection that has been idle longest is evicted"
        );
        assert!(limiter.acquire(test_ip(3)).is_ok());
    }

    #[tokio::test]
    async fn holding_connections_open_does_not_lock_out_other_clients() {
        let limiter = new_limiter(4, 4, 4);
        let flood: Vec<ConnectionSlot> = (0..3).map(|_| limiter.acquire(test_ip(1)).unwrap()).collect();
        let slow = limiter.acquire(test_ip(2)).unwrap();
        let latest = limiter.acquire(test_ip(3)).unwrap();
        assert!(
            is_evicted(&flood[0]).await && !is_evicted(&slow).await,
            "the oldest connection of the source with the most connections is evicted"
        );
        let requests: Vec<_> = [&flood[1], &flood[2], &slow, &latest].map(ConnectionSlot::begin_request).into();
        assert_eq!(
            limiter.acquire(test_ip(4)).err(),
            Some(AdmissionError::ListenerFull),
            "every connection has a request in progress"
        );
        drop(requests);
        assert!(limiter.acquire(test_ip(4)).is_ok());
        assert!(is_evicted(&flood[1]).await, "the connection that has been idle longest is evicted");
    }

    #[tokio::test]
    async fn authenticated_connection_is_never_evicted_and_its_source_gets_priority() {
        let limiter = new_limiter(100, 2, 2);
        let member = limiter.acquire(test_ip(9)).unwrap();
        member.mark_authenticated();
        let strangers: Vec<ConnectionSlot> = (1..8).map(|last| limiter.acquire(test_ip(last)).unwrap()).collect();
        assert!(!is_evicted(&member).await);
        let reconnected_slot = limiter.acquire(test_ip(9)).unwrap();
        let extra_slots: Vec<ConnectionSlot> = (1..8).map(|last| limiter.acquire(test_ip(last)).unwrap()).collect();
        assert!(!is_evicted(&reconnected_slot).await, "connections from unauthenticated sources are evicted first");
        drop((strangers, extra_slots));
    }

    #[tokio::test]
    async fn accept_waits_while_many_evicted_connections_are_still_open() {
        let limiter = new_limiter(100, 100, 4);
        let mut slots: Vec<ConnectionSlot> =
            (0..4 + MAX_CLOSING).map(|_| limiter.acquire(test_ip(1)).unwrap()).collect();
        let mut accepted = std::pin::pin!(limiter.accept(async {}));
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        assert!(accepted.as_mut().poll(&mut context).is_pending());
        drop(slots.pop());
        assert!(
            accepted.as_mut().poll(&mut context).is_pending(),
            "closing a connection that was not evicted does not resume accepting"
        );
        drop(slots.remove(0));
        assert!(accepted.as_mut().poll(&mut context).is_ready());
    }

    #[tokio::test]
    async fn exempt_networks_have_no_per_source_cap() {
        let limiter = new_limiter(10, 2, 10);
        let proxy = Some(IpAddr::from([10, 9, 1, 1]));
        let slots: Vec<ConnectionSlot> = (0..9).map(|_| limiter.acquire(proxy).unwrap()).collect();
        assert_eq!(limiter.metrics().open.get(), 9);
        drop(slots);
        assert_eq!(limiter.metrics().open.get(), 0);
    }

    #[tokio::test]
    async fn proxied_connections_count_against_the_reported_client() {
        let limiter = new_limiter(3, 2, 3);
        let [proxy, client] = [[10, 9, 1, 1], [192, 0, 2, 7]].map(IpAddr::from);
        let connect = || limiter.acquire(Some(proxy)).unwrap().reassign_to_client(client);
        let first = connect().unwrap();
        let second = connect().unwrap();
        assert!(!is_evicted(&first).await);
        let third = connect().unwrap();
        assert!(is_evicted(&first).await, "the client's own connection is evicted");
        drop(first);
        let _busy = [&second, &third].map(ConnectionSlot::begin_request);
        assert_eq!(connect().err(), Some(AdmissionError::SourceLimitReached));
        let other = limiter.acquire(Some(proxy)).unwrap().reassign_to_client([192, 0, 2, 8].into());
        assert!(other.is_ok(), "other clients behind the proxy are still admitted");
        assert_eq!((limiter.metrics().open.get(), limiter.metrics().accepted.get()), (3, 5));
    }

    #[tokio::test]
    async fn slot_detects_silent_connections_and_stalled_requests() {
        let limiter = new_limiter(10, 10, 10);
        let slot = limiter.acquire(test_ip(1)).unwrap();
        assert!(slot.is_silent_for(Duration::ZERO) && !slot.has_request_stalled_for(Duration::ZERO));
        let request = slot.begin_request();
        assert!(!slot.is_silent_for(Duration::ZERO) && slot.has_request_stalled_for(Duration::ZERO));
        let duration = Duration::from_secs(60);
        let later_request = slot.begin_request();
        for since in slot.requests.lock().in_flight.values_mut() {
            *since -= duration;
        }
        request.record_progress();
        assert!(
            slot.has_request_stalled_for(duration),
            "progress on one request does not hide another that has stalled"
        );
        later_request.record_progress();
        assert!(!slot.has_request_stalled_for(duration));
        drop((request, later_request));
        assert!(!slot.has_request_stalled_for(Duration::ZERO));
    }

    /// Opens and closes connections at random. The eviction queues must always match the open connections.
    #[test]
    fn counts_return_to_zero() {
        let caps = ConnectionCaps { total: 20, per_source: 5, fresh_per_source: 10 };
        let mut ledger = ConnectionTable::default();
        let mut ids: Vec<u64> = Vec::new();
        let mut seed = 7u64;
        for _ in 0..20_000 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let choice = seed >> 60;
            let which = usize::try_from(seed >> 33 & 0xffff).unwrap();
            let source = SourceAddress::V6(seed >> 40 & 7);
            match choice {
                0..8 => {
                    if let Ok(admission) = ledger.admit(source, source == SourceAddress::V6(0), &caps) {
                        ids.push(admission.id);
                    }
                }
                8..14 if !ids.is_empty() => {
                    let activity = [ConnectionState::Idle, ConnectionState::Busy, ConnectionState::Fresh][which % 3];
                    ledger.set_state(ids[which % ids.len()], activity);
                }
                _ if !ids.is_empty() => drop(ledger.remove(ids.swap_remove(which % ids.len()))),
                _ => {}
            }
            assert!(ledger.len() <= caps.total);
        }
        for id in ids {
            ledger.remove(id);
        }
        assert!(ledger.is_empty());
    }
}
