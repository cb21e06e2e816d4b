//! Shares a limited number of connections, so that hanging attempts leave some for other realms and priorities.

use std::collections::{BTreeMap, BTreeSet};

use woad_identity::events::outbox::Priority;
use woad_outgoing::OVERFLOW_CONNECTIONS;

/// A class of attempts that share one connection allowance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TrafficClass {
    pub(super) realm: String,
    pub(super) priority: Priority,
    /// Whether the last attempt could not reach the destination.
    pub(super) is_retry: bool,
}

/// A pool in which a class gets another connection only while it holds fewer than are free, so it leaves half of those
/// that it finds, rounded down. The last quarter is reserved for urgent messages to destinations that are not known to
/// be down.
///
/// A realm that has no connection and finds none free gets an overflow connection beyond the limit, unless its
/// destination is known to be down.
pub(super) struct ConnectionPool {
    limit: usize,
    in_use: usize,
    by_class: BTreeMap<TrafficClass, usize>,
    /// The classes that have an overflow connection, which the fields above do not count.
    overflow: BTreeSet<TrafficClass>,
}

impl ConnectionPool {
    pub(super) const fn new(limit: usize) -> Self {
        Self { limit, in_use: 0, by_class: BTreeMap::new(), overflow: BTreeSet::new() }
    }

    /// Acquires a connection if the class is allowed another one.
    pub(super) fn acquire(&mut self, class: &TrafficClass) -> bool {
        let reserved = if class.is_retry || class.priority > Priority::Urgent { self.limit / 4 } else { 0 };
        let free = self.limit.saturating_sub(self.in_use + reserved);
        if self.by_class.get(class).copied().unwrap_or_default() >= free {
            return self.acquire_overflow(class);
        }
        *self.by_class.entry(class.clone()).or_default() += 1;
        self.in_use += 1;
        true
    }

    fn acquire_overflow(&mut self, class: &TrafficClass) -> bool {
        if class.is_retry || self.overflow.len() >= OVERFLOW_CONNECTIONS {
            return false;
        }
        // Regular connections for the realm's retries and other priorities do not count, because they may hang.
        let has_connection =
            self.by_class.contains_key(class) || self.overflow.iter().any(|held| held.realm == class.realm);
        !has_connection && self.overflow.insert(class.clone())
    }

    pub(super) fn release(&mut self, class: TrafficClass) {
        if self.overflow.remove(&class) {
            return;
        }
        let Some(count) = self.by_class.remove(&class) else { return };
        self.in_use -= 1;
        if count > 1 {
            self.by_class.insert(class, count - 1);
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.in_use == 0 && self.overflow.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn urgent_class(realm: u8) -> TrafficClass {
        TrafficClass { realm: realm.to_string(), priority: Priority::Urgent, is_retry: false }
    }

    fn take_all(pool: &mut ConnectionPool, class: &TrafficClass) -> usize {
        (0..100).filter(|_| pool.acquire(class)).count()
    }

    #[test]
    fn each_realm_leaves_half_of_the_free_connections() {
        let mut pool = ConnectionPool::new(16);
        let classes = [1, 2, 3].map(urgent_class);
        let taken_counts = classes.each_ref().map(|class| take_all(&mut pool, class));
        assert_eq!(taken_counts, [8, 4, 2]);
        for (class, count) in classes.iter().zip(taken_counts) {
            (0..count).for_each(|_| pool.release(class.clone()));
        }
        assert!(pool.is_idle() && pool.by_class.is_empty());
    }

    #[test]
    fn reminders_and_retries_of_any_number_of_realms_leave_the_reserve() {
        for (priority, is_retry, overflow) in
            [(Priority::Bulk, false, OVERFLOW_CONNECTIONS), (Priority::Revocation, true, 0)]
        {
            let mut pool = ConnectionPool::new(16);
            let class = |realm: u8| TrafficClass { realm: realm.to_string(), priority, is_retry };
            let taken_count: usize = (0..50).map(|realm| take_all(&mut pool, &class(realm))).sum();
            assert_eq!([taken_count, take_all(&mut pool, &urgent_class(0))], [12 + overflow, 2]);
        }
    }

    #[test]
    fn hanging_retry_does_not_keep_its_realm_from_an_overflow_connection() {
        let mut pool = ConnectionPool::new(4);
        assert!(pool.acquire(&TrafficClass { is_retry: true, ..urgent_class(0) }));
        for realm in 1..5 {
            take_all(&mut pool, &urgent_class(realm));
        }
        assert_eq!((pool.in_use, take_all(&mut pool, &urgent_class(0))), (4, 1));
    }

    #[test]
    fn realms_that_fill_the_pool_leave_every_other_realm_a_connection() {
        let mut pool = ConnectionPool::new(4);
        let classes = [1, 2, 3, 4, 5].map(urgent_class);
        let taken_counts = classes.each_ref().map(|class| take_all(&mut pool, class));
        assert_eq!(taken_counts, [2, 1, 1, 1, 1]);
        pool.release(urgent_class(5));
        assert_eq!(classes.each_ref().map(|class| take_all(&mut pool, class)), [0, 0, 0, 0, 1]);
        for (class, count) in classes.iter().zip(taken_counts) {
            assert!(!pool.is_idle());
            (0..count).for_each(|_| pool.release(class.clone()));
        }
        assert!(pool.is_idle());
    }
}
