//! Caches the results of local views until the next write. Every request starts by looking up the realm for its host.
//! Most do so against the same state as the previous request, and need no view for it.

use std::collections::HashMap;
use std::hash::Hash;

use parking_lot::RwLock;
use raft_store_core::Revision;

/// Maximum number of cached results. Further ones are read from the store each time.
const MAX_ENTRIES: usize = 1024;

struct CacheState<K, A> {
    /// The revision at which the entries were read.
    revision: Revision,
    entries: HashMap<K, A>,
}

/// The results read from this replica's state since it last changed.
pub(crate) struct ViewCache<K, A>(RwLock<CacheState<K, A>>);

impl<K, A> Default for ViewCache<K, A> {
    fn default() -> Self {
        Self(RwLock::new(CacheState { revision: Revision(0), entries: HashMap::new() }))
    }
}

impl<K: Eq + Hash, A: Clone> ViewCache<K, A> {
    /// Returns the cached result, unless the state has changed since it was read. `applied` is the current value of
    /// [`Store::applied`].
    ///
    /// [`Store::applied`]: raft_store_core::Store::applied
    pub(crate) fn get(&self, key: &K, applied: Option<Revision>) -> Option<A> {
        let state = self.0.read();
        // A batch becomes visible to views slightly before it is reported as applied.
        applied.filter(|applied| *applied <= state.revision).and_then(|_| state.entries.get(key).cloned())
    }

    /// Caches the result of a view at this revision.
    pub(crate) fn insert(&self, key: K, value: A, revision: Revision) {
        let mut state = self.0.write();
        if revision > state.revision {
            state.revision = revision;
            state.entries.clear();
        }
        if revision == state.revision && state.entries.len() < MAX_ENTRIES {
            state.entries.insert(key, value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entry_is_valid_until_the_next_write() {
        let cache = ViewCache::default();
        let revision_at = |revision| Some(Revision(revision));
        cache.insert("a", 1, Revision(5));
        cache.insert("b", 2, Revision(5));
        assert_eq!(
            [revision_at(5), revision_at(4), revision_at(6), None].map(|now| cache.get(&"a", now)),
            [Some(1), Some(1), None, None]
        );
        cache.insert("c", 3, Revision(4));
        assert_eq!(cache.get(&"c", revision_at(4)), None, "a value from an older revision is not cached");
        cache.insert("a", 4, Revision(7));
        assert_eq!((cache.get(&"a", revision_at(7)), cache.get(&"b", revision_at(7))), (Some(4), None));
    }

    #[test]
    fn cache_size_is_bounded() {
        let cache = ViewCache::default();
        (0..=MAX_ENTRIES).for_each(|key| cache.insert(key, (), Revision(1)));
        assert_eq!((cache.get(&0, Some(Revision(1))), cache.get(&MAX_ENTRIES, Some(Revision(1)))), (Some(()), None));
    }
}
