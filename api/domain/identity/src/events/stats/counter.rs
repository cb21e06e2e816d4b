//! Usage counts that a node has not stored yet.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::Timestamp;

use super::{WINDOW_DAYS, day_number};
use crate::authentication::signin::CompletedSignIn;
use crate::events::rejection::{RejectionBatch, RejectionKind};
use crate::ids::RealmId;

/// The usage counts of one realm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UsageCounts {
    /// The number of sign-ins.
    pub sign_ins: u64,
    /// The users who signed in for the first time that day, bucketed by the days since their previous sign-in. The
    /// first bucket is for one day, the second for two, and so on; the last is for users who had not signed in for
    /// longer, or ever.
    ///
    /// This yields the number of distinct users over several days without recording who they were.
    pub users: [u64; WINDOW_DAYS],
    /// The number of access tokens issued.
    pub tokens: u64,
    /// The number of rejected sign-in attempts.
    pub failed_sign_ins: u64,
}

impl UsageCounts {
    pub(super) fn merge(&mut self, other: &Self) {
        self.sign_ins += other.sign_ins;
        self.failed_sign_ins += other.failed_sign_ins;
        self.tokens += other.tokens;
        for (total, increment) in self.users.iter_mut().zip(&other.users) {
            *total += increment;
        }
    }
}

/// This node's usage counts since the last [`drain`](Self::drain).
#[derive(Debug, Default)]
pub struct UsageCounter(Mutex<BTreeMap<RealmId, UsageCounts>>);

impl UsageCounter {
    fn update(&self, realm: &RealmId, count: impl FnOnce(&mut UsageCounts)) {
        let mut realms = self.0.lock();
        match realms.get_mut(realm) {
            Some(counts) => count(counts),
            None => count(realms.entry(realm.clone()).or_default()),
        }
    }

    /// Counts a token.
    pub fn record_token(&self, realm: &RealmId) {
        self.update(realm, |counts| counts.tokens += 1);
    }

    /// Counts a sign-in.
    pub fn record_login(&self, realm: &RealmId, signed_in: &CompletedSignIn) {
        let today = day_number(Timestamp(signed_in.session.record().created_ms));
        let since = signed_in.previous_login.map(|before| today.saturating_sub(day_number(before)));
        let since = since.map_or(WINDOW_DAYS, |days| usize::try_from(days).unwrap_or(WINDOW_DAYS).min(WINDOW_DAYS));
        self.update(realm, |counts| {
            counts.sign_ins += 1;
            // A user who has already signed in today is not counted again.
            if let Some(total) = since.checked_sub(1).and_then(|index| counts.users.get_mut(index)) {
                *total += 1;
            }
        });
    }

    /// Counts the sign-ins in a batch of rejected attempts.
    pub fn record_rejections(&self, realm: &RealmId, batch: &RejectionBatch) {
        let by_kind = batch.by_origin.iter().map(|(origin, count)| (&origin.kind, count)).chain(&batch.overflow);
        let sign_ins = by_kind.filter(|(kind, _)| matches!(kind, RejectionKind::SignIn | RejectionKind::SignInDelayed));
        let failed: u64 = sign_ins.map(|(_, count)| *count).sum();
        if failed != 0 {
            self.update(realm, |counts| counts.failed_sign_ins += failed);
        }
    }

    /// Returns the counts of a realm that are not stored yet.
    #[must_use]
    pub fn pending(&self, realm: &RealmId) -> UsageCounts {
        self.0.lock().get(realm).cloned().unwrap_or_default()
    }

    /// Discards the counts of a deleted realm.
    pub fn discard(&self, realm: &RealmId) {
        self.0.lock().remove(realm);
    }

    /// Returns and resets the counts.
    pub fn drain(&self) -> Vec<(RealmId, UsageCounts)> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }

    /// Returns counts that could not be stored to the counter, so that they are retried.
    pub fn put_back(&self, counts: &[(RealmId, UsageCounts)]) {
        for (realm, new_counts) in counts {
            self.update(realm, |counts| counts.merge(new_counts));
        }
    }
}
