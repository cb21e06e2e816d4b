//! What a node has counted and not written down yet.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::Timestamp;

use super::{DAYS, day};
use crate::ids::RealmId;
use crate::signin::SignedIn;

/// Numbers of one realm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counted {
    /// Sign-ins.
    pub sign_ins: u64,
    /// People who signed in for the first time that day. The first number is of those who did so on the day before as well, the second
    /// of those for whom it was two days, and so on; the last is of those who had not signed in for longer, or never.
    ///
    /// So it can be told how many different people signed in within some days, and nobody needs to remember who.
    pub people: [u64; DAYS],
    /// Access tokens that were issued.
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

/// Counts at this node, since the last [`take`](Self::take).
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
            // Who has signed in today is counted already.
            if let Some(of) = since.checked_sub(1).and_then(|place| counted.people.get_mut(place)) {
                *of += 1;
            }
        });
    }

    /// What was counted since the last call.
    pub fn take(&self) -> Vec<(RealmId, Counted)> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }

    /// Adds what could not be written down, so that it is tried again.
    pub fn put_back(&self, counted: &[(RealmId, Counted)]) {
        for (realm, more) in counted {
            self.note(realm, |counted| counted.add(more));
        }
    }
}
