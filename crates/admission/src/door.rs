//! Limits the number of connections on one kind of listener.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::ledger::{Doing, Ledger};
use crate::metrics::DoorMetrics;
use crate::source::{Network, Source};

/// Maximum number of evicted connections that may still be open when a listener accepts the next one. An evicted
/// connection closes only when its task next runs, so on a busy machine a listener that did not wait could exceed its
/// caps by hundreds of connections.
pub const MAX_CLOSING: usize = 16;
/// How long one call of [`Door::accept`] waits for evicted connections to close. The wait is bounded so that a
/// connection that stays open cannot stall the listener.
const CLOSING_WAIT: Duration = Duration::from_secs(1);

/// Limits on the number of open connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caps {
    /// The limit for all open connections together.
    pub total: usize,
    /// The limit for connections from one [`Source`].
    pub per_source: usize,
    /// The limit for connections from one source that have not sent a request yet.
    pub fresh: usize,
}

/// The reason a connection was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The source is at its limit and all of its connections are busy.
    Source,
    /// The listener is at its limit and no connection can be evicted.
    Full,
}

impl Refusal {
    const fn name(self) -> &'static str {
        match self {
            Self::Source => "source",
            Self::Full => "full",
        }
    }
}

/// Hands out connection slots. When there is no room, a connection without a request in flight is evicted for the new
/// one: first the oldest fresh connection of the source that has the most fresh connections, then the connection that
/// has been idle longest. A client that merely holds connections open therefore cannot lock others out.
pub struct Door {
    caps: Caps,
    exempt: Box<[Network]>,
    metrics: DoorMetrics,
    inside: Mutex<(Ledger, BTreeMap<u64, Arc<Notify>>)>,
    /// The IDs of evicted connections that are still open.
    closing: Mutex<BTreeSet<u64>>,
    closed: Notify,
}

impl Door {
    /// Creates a limiter. Addresses in `exempt` are not subject to the per-source cap.
    #[must_use]
    pub fn new(caps: Caps, exempt: impl Into<Box<[Network]>>, metrics: DoorMetrics) -> Arc<Self> {
        let (inside, closing) = Default::default();
        Arc::new(Self { caps, exempt: exempt.into(), metrics, inside, closing, closed: Notify::new() })
    }

    /// Returns the limiter's metrics.
    #[must_use]
    pub const fn metrics(&self) -> &DoorMetrics {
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
            let _ = tokio::time::timeout(CLOSING_WAIT, drained).await;
        }
        accept.await
    }

    /// Acquires a slot for a new connection.
    ///
    /// # Errors
    /// When no slot is free and no connection can be evicted.
    pub fn enter(self: &Arc<Self>, from: Option<IpAddr>) -> Result<Place, Refusal> {
        let place = self.admit(from)?;
        self.metrics.accepted.inc();
        Ok(place)
    }

    fn admit(self: &Arc<Self>, from: Option<IpAddr>) -> Result<Place, Refusal> {
        let source = from.map_or(Source::Local, Source::of);
        let exempt = from.is_none_or(|from| self.exempt.iter().any(|network| network.contains(from)));
        let go = Arc::new(Notify::new());
        let mut inside = self.inside.lock();
        let (ledger, handles) = &mut *inside;
        let privileged = exempt || ledger.has_proved(source);
        let entry = ledger.enter(source, privileged, &self.caps).inspect_err(|refusal| {
            self.metrics.refused.with_label_values(&[refusal.name()]).inc();
        })?;
        if let Some((gone, doing)) = entry.goes {
            let reason = if doing == Doing::Fresh { "fresh" } else { "idle" };
            self.metrics.closed.with_label_values(&[reason]).inc();
            if let Some(handle) = handles.remove(&gone) {
                self.closing.lock().insert(gone);
                handle.notify_one();
            }
        }
        handles.insert(entry.id, Arc::clone(&go));
        drop(inside);
        self.metrics.open.inc();
        let came = Instant::now();
        Ok(Place { door: Arc::clone(self), id: entry.id, source, go, came, asked: Arc::default() })
    }

    fn does(&self, id: u64, doing: Doing) {
        self.inside.lock().0.does(id, doing);
    }

    fn leave(&self, id: u64) {
        let mut inside = self.inside.lock();
        inside.1.remove(&id);
        inside.0.leave(id);
        drop(inside);
        self.metrics.open.dec();
        self.stop_awaiting(id);
    }

    /// Stops waiting for a connection to close, if it was evicted.
    fn stop_awaiting(&self, id: u64) {
        if self.closing.lock().remove(&id) {
            self.closed.notify_waiters();
        }
    }
}

#[derive(Default)]
struct Asked {
    ever: bool,
    next: u64,
    /// The requests in flight, each with the time since which it has been waiting for its response or for the next
    /// chunk of it.
    under_way: BTreeMap<u64, Instant>,
}

/// The slot that a connection occupies. It is released on drop.
pub struct Place {
    door: Arc<Door>,
    id: u64,
    source: Source,
    go: Arc<Notify>,
    came: Instant,
    asked: Arc<Mutex<Asked>>,
}

impl Place {
    /// Reassigns the connection to the client address that a proxy reported. From now on it counts against the client's
    /// limit instead of the proxy's.
    ///
    /// # Errors
    /// When the client is at its limit and all of its connections are busy.
    pub fn vouched_for(self, client: IpAddr) -> Result<Self, Refusal> {
        let door = Arc::clone(&self.door);
        // Release the current slot first, so that there is room even when the node is full.
        drop(self);
        door.admit(Some(client))
    }

    /// Returns the limiter's metrics.
    #[must_use]
    pub fn metrics(&self) -> &DoorMetrics {
        self.door.metrics()
    }

    /// Completes when the connection has been evicted and must be closed.
    pub async fn must_go(&self) {
        self.go.notified().await;
    }

    /// Marks the connection as authenticated. It is never evicted from now on, and later connections from the same
    /// source are not evicted before they have had time to authenticate.
    pub fn proved(&self) {
        let mut inside = self.door.inside.lock();
        inside.0.prove(self.source);
        inside.0.does(self.id, Doing::Busy);
        drop(inside);
        // The connection may have been evicted just as its handshake completed. It stays open anyway.
        self.door.stop_awaiting(self.id);
    }

    /// Marks an admitted but unauthenticated connection as idle, so that it can be evicted.
    pub fn idle(&self) {
        self.door.does(self.id, Doing::Idle);
    }

    /// Records the start of a request. The connection is busy until the returned guard is dropped.
    #[must_use]
    pub fn request(&self) -> RequestUnderWay {
        let mut asked = self.asked.lock();
        if asked.under_way.is_empty() {
            self.door.does(self.id, Doing::Busy);
        }
        asked.ever = true;
        asked.next += 1;
        let number = asked.next;
        asked.under_way.insert(number, Instant::now());
        drop(asked);
        RequestUnderWay { door: Arc::clone(&self.door), id: self.id, number, asked: Arc::clone(&self.asked) }
    }

    /// Returns whether the connection has been open for at least `long` without sending a request.
    #[must_use]
    pub fn silent_for(&self, long: Duration) -> bool {
        !self.asked.lock().ever && self.came.elapsed() >= long
    }

    /// Returns whether one of the connection's requests has been in flight for at least `long` without [making
    /// progress](RequestUnderWay::goes_on).
    #[must_use]
    pub fn answered_for(&self, long: Duration) -> bool {
        self.asked.lock().under_way.values().any(|since| since.elapsed() >= long)
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        self.door.leave(self.id);
    }
}

/// A guard that lives as long as a request is in flight: until its response has been consumed or abandoned.
pub struct RequestUnderWay {
    door: Arc<Door>,
    id: u64,
    number: u64,
    asked: Arc<Mutex<Asked>>,
}

impl RequestUnderWay {
    /// Records that another chunk of a long response is being sent, which restarts the request's timer.
    pub fn goes_on(&self) {
        self.asked.lock().under_way.insert(self.number, Instant::now());
    }
}

impl Drop for RequestUnderWay {
    fn drop(&mut self) {
        let mut asked = self.asked.lock();
        asked.under_way.remove(&self.number);
        if asked.under_way.is_empty() {
            self.door.does(self.id, Doing::Idle);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn door(total: usize, per_source: usize, fresh: usize) -> Arc<Door> {
        let exempt: [Network; 1] = ["10.9.0.0/16".parse().unwrap()];
        Door::new(Caps { total, per_source, fresh }, exempt, DoorMetrics::new("test").unwrap())
    }

    #[expect(clippy::unnecessary_wraps, reason = "what a place is asked for")]
    fn from(last: u8) -> Option<IpAddr> {
        Some(IpAddr::from([192, 0, 2, last]))
    }

    async fn goes(place: &Place) -> bool {
        tokio::time::timeout(Duration::from_millis(5), place.must_go()).await.is_ok()
    }

    #[tokio::test]
    async fn a_source_at_its_cap_replaces_its_own_and_nobody_elses() {
        let door = door(100, 3, 100);
        let other = door.enter(from(2)).unwrap();
        let own: Vec<Place> = (0..3).map(|_| door.enter(from(1)).unwrap()).collect();
        let busy: Vec<_> = own.iter().skip(1).map(Place::request).collect();
        let next = door.enter(from(1)).unwrap();
        assert!(goes(&own[0]).await && !goes(&other).await && !goes(&own[1]).await);
        let _busy = next.request();
        assert_eq!(door.enter(from(1)).err(), Some(Refusal::Source));
        drop(busy);
        let last = door.enter(from(1)).unwrap();
        assert!(goes(&own[1]).await && !goes(&last).await, "idle longest");
        assert!(door.enter(from(3)).is_ok());
    }

    #[tokio::test]
    async fn who_only_holds_connections_keeps_nobody_out() {
        let door = door(4, 4, 4);
        let flood: Vec<Place> = (0..3).map(|_| door.enter(from(1)).unwrap()).collect();
        let slow = door.enter(from(2)).unwrap();
        let newcomer = door.enter(from(3)).unwrap();
        assert!(goes(&flood[0]).await && !goes(&slow).await, "of the heaviest source, the oldest");
        let requests: Vec<_> = [&flood[1], &flood[2], &slow, &newcomer].map(Place::request).into();
        assert_eq!(door.enter(from(4)).err(), Some(Refusal::Full), "all are being answered");
        drop(requests);
        assert!(door.enter(from(4)).is_ok());
        assert!(goes(&flood[1]).await, "idle longest");
    }

    #[tokio::test]
    async fn who_proved_itself_goes_for_nobody_and_is_preferred_later() {
        let door = door(100, 2, 2);
        let member = door.enter(from(9)).unwrap();
        member.proved();
        let strangers: Vec<Place> = (1..8).map(|last| door.enter(from(last)).unwrap()).collect();
        assert!(!goes(&member).await);
        let again = door.enter(from(9)).unwrap();
        let more: Vec<Place> = (1..8).map(|last| door.enter(from(last)).unwrap()).collect();
        assert!(!goes(&again).await, "strangers go for strangers");
        drop((strangers, more));
    }

    #[tokio::test]
    async fn nothing_is_accepted_while_many_replaced_connections_are_still_open() {
        let door = door(100, 100, 4);
        let mut places: Vec<Place> = (0..4 + MAX_CLOSING).map(|_| door.enter(from(1)).unwrap()).collect();
        let mut accepted = std::pin::pin!(door.accept(async {}));
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        assert!(accepted.as_mut().poll(&mut context).is_pending());
        drop(places.pop());
        assert!(accepted.as_mut().poll(&mut context).is_pending(), "that one was not replaced");
        drop(places.remove(0));
        assert!(accepted.as_mut().poll(&mut context).is_ready());
    }

    #[tokio::test]
    async fn exempt_networks_have_no_cap_of_their_own() {
        let door = door(10, 2, 10);
        let proxy = Some(IpAddr::from([10, 9, 1, 1]));
        let places: Vec<Place> = (0..9).map(|_| door.enter(proxy).unwrap()).collect();
        assert_eq!(door.metrics().open.get(), 9);
        drop(places);
        assert_eq!(door.metrics().open.get(), 0);
    }

    #[tokio::test]
    async fn a_proxys_connections_count_for_the_clients_that_it_names() {
        let door = door(3, 2, 3);
        let [proxy, client] = [[10, 9, 1, 1], [192, 0, 2, 7]].map(IpAddr::from);
        let come = || door.enter(Some(proxy)).unwrap().vouched_for(client);
        let (first, second) = (come().unwrap(), come().unwrap());
        assert!(!goes(&first).await);
        let third = come().unwrap();
        assert!(goes(&first).await, "the client replaces its own");
        drop(first);
        let _busy = [&second, &third].map(Place::request);
        assert_eq!(come().err(), Some(Refusal::Source));
        let other = door.enter(Some(proxy)).unwrap().vouched_for([192, 0, 2, 8].into());
        assert!(other.is_ok(), "others behind the proxy still come in");
        assert_eq!((door.metrics().open.get(), door.metrics().accepted.get()), (3, 5));
    }

    #[tokio::test]
    async fn a_place_knows_who_is_silent_and_who_takes_no_answer() {
        let door = door(10, 10, 10);
        let place = door.enter(from(1)).unwrap();
        assert!(place.silent_for(Duration::ZERO) && !place.answered_for(Duration::ZERO));
        let request = place.request();
        assert!(!place.silent_for(Duration::ZERO) && place.answered_for(Duration::ZERO));
        let (long, later) = (Duration::from_secs(60), place.request());
        for since in place.asked.lock().under_way.values_mut() {
            *since -= long;
        }
        request.goes_on();
        assert!(place.answered_for(long), "an answer that goes on excuses no other");
        later.goes_on();
        assert!(!place.answered_for(long));
        drop((request, later));
        assert!(!place.answered_for(Duration::ZERO));
    }

    /// Opens and closes connections at random. The eviction queues must always match the open connections.
    #[test]
    fn counts_return_to_nothing() {
        let caps = Caps { total: 20, per_source: 5, fresh: 10 };
        let mut ledger = Ledger::default();
        let mut ids: Vec<u64> = Vec::new();
        let mut seed = 7u64;
        for _ in 0..20_000 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let (choice, which) = (seed >> 60, usize::try_from(seed >> 33 & 0xffff).unwrap());
            let source = Source::V6(seed >> 40 & 7);
            match choice {
                0..8 => {
                    if let Ok(entry) = ledger.enter(source, source == Source::V6(0), &caps) {
                        ids.push(entry.id);
                    }
                }
                8..14 if !ids.is_empty() => {
                    let doing = [Doing::Idle, Doing::Busy, Doing::Fresh][which % 3];
                    ledger.does(ids[which % ids.len()], doing);
                }
                _ if !ids.is_empty() => drop(ledger.leave(ids.swap_remove(which % ids.len()))),
                _ => {}
            }
            assert!(ledger.len() <= caps.total);
        }
        for id in ids {
            ledger.leave(id);
        }
        assert!(ledger.is_empty());
    }
}
