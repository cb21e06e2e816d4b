//! Tracks open connections and selects the one to evict for a new connection. This module only does the bookkeeping.

use std::collections::{BTreeSet, HashMap, VecDeque};

use crate::address::SourceAddress;
use crate::connection_limiter::{AdmissionError, ConnectionCaps};

/// The number of recently authenticated sources that are remembered.
const MAX_AUTHENTICATED_SOURCES: usize = 64;

/// The activity state of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ConnectionState {
    /// The connection has not sent a request yet.
    Fresh,
    /// The connection has sent a request before, but has none in flight.
    Idle,
    /// The connection has a request in flight.
    Busy,
}

/// A change to a connection's entries in the eviction queues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum QueueChange {
    Add,
    Remove,
}

struct TrackedConnection {
    source: SourceAddress,
    privileged: bool,
    state: ConnectionState,
    /// When the connection entered its current state, as a value of the event counter.
    state_entered_at_event: u64,
}

#[derive(Default)]
struct SourceConnections {
    total: usize,
    /// The IDs of fresh connections, in order of arrival.
    fresh: BTreeSet<u64>,
    /// Idle connections, as pairs of idle-since time and ID.
    idle: BTreeSet<(u64, u64)>,
}

/// The connections of one limiter, by ID.
#[derive(Default)]
pub(crate) struct ConnectionTable {
    event_counter: u64,
    connections: HashMap<u64, TrackedConnection>,
    by_source: HashMap<SourceAddress, SourceConnections>,
    /// The number of fresh connections of each unprivileged source. The last entry has the most.
    fresh_by_source: BTreeSet<(usize, SourceAddress)>,
    fresh_count: usize,
    idle: BTreeSet<(u64, u64)>,
    authenticated_sources: VecDeque<SourceAddress>,
}

/// The result of admitting a connection.
pub(crate) struct Admission {
    pub(crate) id: u64,
    /// The ID and state of the connection that must be closed to make room.
    pub(crate) evicted: Option<(u64, ConnectionState)>,
}

impl ConnectionTable {
    /// Returns whether a connection from this source has authenticated recently.
    pub(crate) fn is_authenticated(&self, source: SourceAddress) -> bool {
        self.authenticated_sources.contains(&source)
    }

    pub(crate) fn mark_authenticated(&mut self, source: SourceAddress) {
        self.authenticated_sources.retain(|existing| *existing != source);
        self.authenticated_sources.push_back(source);
        if self.authenticated_sources.len() > MAX_AUTHENTICATED_SOURCES {
            self.authenticated_sources.pop_front();
        }
    }

    /// Admits a connection, evicting another one if there is no room.
    pub(crate) fn admit(
        &mut self,
        source: SourceAddress,
        privileged: bool,
        caps: &ConnectionCaps,
    ) -> Result<Admission, AdmissionError> {
        let group = self.by_source.get(&source);
        let source_total = group.map_or(0, |group| group.total);
        let evicted = if !privileged && source_total >= caps.per_source {
            let oldest = group.and_then(|group| group.fresh.first().copied().or(group.idle.first().map(|(_, id)| *id)));
            Some(oldest.ok_or(AdmissionError::SourceLimitReached)?)
        } else if self.fresh_count >= caps.fresh_per_source {
            Some(self.oldest_fresh(privileged).ok_or(AdmissionError::ListenerFull)?)
        } else if self.connections.len() >= caps.total {
            let idle = self.idle.first().map(|(_, id)| *id);
            Some(self.oldest_fresh(privileged).or(idle).ok_or(AdmissionError::ListenerFull)?)
        } else {
            None
        };
        let evicted = evicted.and_then(|id| self.remove(id).map(|state| (id, state)));
        self.event_counter += 1;
        let id = self.event_counter;
        self.connections.insert(
            id,
            TrackedConnection { source, privileged, state: ConnectionState::Fresh, state_entered_at_event: id },
        );
        self.by_source.entry(source).or_default().total += 1;
        self.enqueue(id);
        Ok(Admission { id, evicted })
    }

    /// Returns the oldest fresh connection of the source that has the most fresh connections. A privileged connection
    /// is selected only for another privileged one, and only if there is no other candidate.
    fn oldest_fresh(&self, privileged: bool) -> Option<u64> {
        let oldest_connection = |source: &SourceAddress| self.by_source.get(source)?.fresh.first().copied();
        if let Some((_, source)) = self.fresh_by_source.last() {
            return oldest_connection(source);
        }
        if self.fresh_count == 0 || !privileged {
            return None;
        }
        self.by_source.values().filter_map(|group| group.fresh.first().copied()).min()
    }

    /// Records a connection's new state.
    pub(crate) fn set_state(&mut self, id: u64, state: ConnectionState) {
        if !self.connections.contains_key(&id) {
            return;
        }
        self.dequeue(id);
        self.event_counter += 1;
        let now = self.event_counter;
        if let Some(connection) = self.connections.get_mut(&id) {
            connection.state = state;
            connection.state_entered_at_event = now;
        }
        self.enqueue(id);
    }

    /// Removes a connection and returns its last state, or `None` if it was already removed.
    pub(crate) fn remove(&mut self, id: u64) -> Option<ConnectionState> {
        self.dequeue(id);
        let connection = self.connections.remove(&id)?;
        if let Some(group) = self.by_source.get_mut(&connection.source) {
            group.total -= 1;
            if group.total == 0 {
                self.by_source.remove(&connection.source);
            }
        }
        Some(connection.state)
    }

    /// Adds a connection to the eviction queues.
    fn enqueue(&mut self, id: u64) {
        self.update_queues(id, QueueChange::Add);
    }

    fn dequeue(&mut self, id: u64) {
        self.update_queues(id, QueueChange::Remove);
    }

    fn update_queues(&mut self, id: u64, change: QueueChange) {
        let Some(connection) = self.connections.get(&id) else { return };
        let source = connection.source;
        let privileged = connection.privileged;
        let since = connection.state_entered_at_event;
        let Some(group) = self.by_source.get_mut(&source) else { return };
        match connection.state {
            ConnectionState::Fresh => {
                let before = group.fresh.len();
                let changed = match change {
                    QueueChange::Add => group.fresh.insert(id),
                    QueueChange::Remove => group.fresh.remove(&id),
                };
                let after = group.fresh.len();
                if !changed {
                    return;
                }
                self.fresh_count = self.fresh_count + after - before;
                if !privileged {
                    self.fresh_by_source.remove(&(before, source));
                    if after > 0 {
                        self.fresh_by_source.insert((after, source));
                    }
                }
            }
            ConnectionState::Idle if change == QueueChange::Add => {
                group.idle.insert((since, id));
                self.idle.insert((since, id));
            }
            ConnectionState::Idle => {
                group.idle.remove(&(since, id));
                self.idle.remove(&(since, id));
            }
            ConnectionState::Busy => {}
        }
    }
}

#[cfg(test)]
impl ConnectionTable {
    pub(crate) fn len(&self) -> usize {
        self.connections.len()
    }

    /// Returns whether all collections and counters are empty.
    pub(crate) fn is_empty(&self) -> bool {
        let Self {
            connections: table_entries, by_source: shares, fresh_by_source: heaviest, fresh_count, idle, ..
        } = self;
        table_entries.is_empty() && shares.is_empty() && heaviest.is_empty() && *fresh_count == 0 && idle.is_empty()
    }
}
