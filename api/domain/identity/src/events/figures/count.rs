//! Usage counts that a node has not stored yet.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::Timestamp;

use super::{DAYS, day};
use crate::ids::RealmId;
use crate::signin::SignedIn;

/// The usage counts of one realm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counted {
    /// The number of sign-ins.
    pub sign_ins: u64,
    /// The users who signed in for the first time that day, bucketed by the days since their previous sign-in. The
    /// first bucket is for one day, the second for two, and so on; the last is for users who had not signed in for
    /// longer, or ever.
    ///
    /// This yields the number of distinct users over several days without recording who they were.
    pub people: [u64; DAYS],
    /// The number of access tokens issued.
    pub tokens: u64,
}

impl Counted {
    pub(super) fn add(&mut self, other: &Self) {
        self.sign_ins += other.sign_ins;
        self.tokens += other.tokens;
        for (of, more) in self.people.iter_mut().zip(&other.people) {
            *of += more;
        }
    }
}

/// This node's usage counts since the last [`take`](Self::take).
#[derive(Debug, Default)]
pub struct Figures(Mutex<BTreeMap<RealmId, Counted>>);

impl Figures {
    fn note(&self, realm: &RealmId, count: impl FnOnce(&mut Counted)) {
        let mut all = self.0.lock();
        match all.get_mut(realm) {
            Some(counted) => count(counted),
            None => count(all.entry(realm.clone()).or_default()),
        }
    }

    /// Counts a token.
    pub fn token(&self, realm: &RealmId) {
        self.note(realm, |counted| counted.tokens += 1);
    }

    /// Counts a sign-in.
    pub fn sign_in(&self, realm: &RealmId, signed_in: &SignedIn) {
        let today = day(Timestamp(signed_in.session.record().created_ms));
        let since = signed_in.before.map(|before| today.saturating_sub(day(before)));
        let since = since.map_or(DAYS, |days| usize::try_from(days).unwrap_or(DAYS).min(DAYS));
        self.note(realm, |counted| {
            counted.sign_ins += 1;
            // A user who has already signed in today is not counted again.
            if let Some(of) = since.checked_sub(1).and_then(|place| counted.people.get_mut(place)) {
                *of += 1;
            }
        });
    }

    /// Returns and resets the counts.
    pub fn take(&self) -> Vec<(RealmId, Counted)> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }

    /// Returns counts that could not be stored to the counter, so that they are retried.
    pub fn put_back(&self, counted: &[(RealmId, Counted)]) {
        for (realm, more) in counted {
            self.note(realm, |counted| counted.add(more));
        }
    }
}
