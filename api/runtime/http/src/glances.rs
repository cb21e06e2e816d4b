//! Caches the results of local views until the next write. Every request starts by looking up the realm for its host.
//! Most do so against the same state as the previous request, and need no view for it.

use std::collections::HashMap;
use std::hash::Hash;

use parking_lot::RwLock;
use raft_store_core::Revision;

/// Maximum number of cached results. Further ones are read from the store each time.
const MOST: usize = 1024;

struct Kept<K, A> {
    /// The revision at which the entries were read.
    at: Revision,
    answers: HashMap<K, A>,
}

/// The results read from this replica's state since it last changed.
pub(crate) struct Glances<K, A>(RwLock<Kept<K, A>>);

impl<K, A> Default for Glances<K, A> {
    fn default() -> Self {
        Self(RwLock::new(Kept { at: Revision(0), answers: HashMap::new() }))
    }
}

impl<K: Eq + Hash, A: Clone> Glances<K, A> {
    /// Returns the cached result, unless the state has changed since it was read. `applied` is the current value of
    /// [`Store::applied`].
    ///
    /// [`Store::applied`]: raft_store_core::Store::applied
    pub(crate) fn get(&self, key: &K, applied: Option<Revision>) -> Option<A> {
        let kept = self.0.read();
        // A batch becomes visible to views slightly before it is reported as applied.
        applied.filter(|applied| *applied <= kept.at).and_then(|_| kept.answers.get(key).cloned())
    }

    /// Caches the result of a view at this revision.
    pub(crate) fn keep(&self, key: K, answer: A, at: Revision) {
        let mut kept = self.0.write();
        if at > kept.at {
            kept.at = at;
            kept.answers.clear();
        }
        if at == kept.at && kept.answers.len() < MOST {
            kept.answers.insert(key, answer);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_counts_until_something_is_written() {
        let glances = Glances::default();
        let now = |at| Some(Revision(at));
        glances.keep("a", 1, Revision(5));
        glances.keep("b", 2, Revision(5));
        assert_eq!([now(5), now(4), now(6), None].map(|now| glances.get(&"a", now)), [Some(1), Some(1), None, None]);
        glances.keep("c", 3, Revision(4));
        assert_eq!(glances.get(&"c", now(4)), None, "an older state's");
        glances.keep("a", 4, Revision(7));
        assert_eq!((glances.get(&"a", now(7)), glances.get(&"b", now(7))), (Some(4), None));
    }

    #[test]
    fn so_many_are_kept_at_most() {
        let glances = Glances::default();
        (0..=MOST).for_each(|key| glances.keep(key, (), Revision(1)));
        assert_eq!((glances.get(&0, Some(Revision(1))), glances.get(&MOST, Some(Revision(1)))), (Some(()), None));
    }
}
