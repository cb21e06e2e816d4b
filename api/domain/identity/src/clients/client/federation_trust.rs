//! The stored summary of a client's trust chain (OpenID Federation), and the conditions under which it stays valid.

use raft_store_core::{DAY_MS, Timestamp};

use super::key_set::KeySet;
use crate::protocols::openid_federation::TrustAnchor;
use crate::realms::realm::Realm;

/// The longest time for which a resolved chain is trusted, so that a member's removal from its federation is noticed.
pub(super) const MAX_CHAIN_AGE_MS: u64 = DAY_MS;
/// The time before its expiry at which a chain is resolved again, so that a chain about to expire does not cut access
/// tokens short.
const REFRESH_MARGIN_MS: u64 = 2 * 3_600_000;
/// The minimum time between two resolutions of a chain that expires within that margin.
const MIN_REFRESH_INTERVAL_MS: u64 = 300_000;

/// The stored summary of a client's trust chain.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FederationTrust {
    /// The entity ID of the trust anchor.
    #[prost(string, tag = "1")]
    pub anchor: String,
    /// The expiry of the registration, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub expires_at_ms: u64,
    /// The time at which the chain was last resolved, in milliseconds of cluster time.
    #[prost(uint64, tag = "3")]
    pub resolved_ms: u64,
    /// Whether the client used explicit registration. It must then register again before the registration expires.
    #[prost(bool, tag = "4")]
    pub explicit: bool,
    /// The details of the last resolution; `None` if release 0.3 made it.
    #[prost(message, optional, tag = "5")]
    pub verification: Option<ChainVerification>,
}

/// The requirements against which a trust chain was verified.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ChainVerification {
    /// The expiry of the chain, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub chain_expires_ms: u64,
    /// The fingerprints of the keys that were configured for the trust anchor; empty if it had none.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub anchor_keys: Vec<Vec<u8>>,
    /// The trust mark types that the member was found to hold.
    #[prost(string, repeated, tag = "3")]
    pub trust_marks: Vec<String>,
    /// The entity configuration that the member sent for an explicit registration, from which its chain is resolved
    /// again. If empty, the configuration that it publishes is used.
    #[prost(string, tag = "4")]
    pub configuration: String,
}

/// Returns the trust anchor with this entity ID, if the realm has it.
fn find_anchor(realm: &Realm, id: &str) -> Option<TrustAnchor> {
    TrustAnchor::parse_all(&realm.federation_anchors)?.into_iter().find(|anchor| anchor.id == id)
}

impl ChainVerification {
    /// Describes a chain that was verified against the realm's settings.
    pub(super) fn new(realm: &Realm, anchor: &str, chain_expires_ms: u64, configuration: String) -> Self {
        let keys = find_anchor(realm, anchor).and_then(|anchor| anchor.keys);
        Self {
            chain_expires_ms,
            anchor_keys: keys.as_ref().map_or_default(KeySet::fingerprints),
            trust_marks: realm.federation_required_marks.split_whitespace().map(str::to_owned).collect(),
            configuration,
        }
    }

    /// Whether the realm requires nothing that was not verified. Any key that the anchor has lost may be the one that
    /// signed the chain.
    fn covers(&self, realm: &Realm, anchor: &TrustAnchor) -> bool {
        let has_all_keys = |configured: Vec<Vec<u8>>| {
            !self.anchor_keys.is_empty() && self.anchor_keys.iter().all(|key| configured.contains(key))
        };
        let holds_mark = |required: &str| self.trust_marks.iter().any(|held| held == required);
        anchor.keys.as_ref().map(KeySet::fingerprints).is_none_or(has_all_keys)
            && realm.federation_required_marks.split_whitespace().all(holds_mark)
    }
}

impl FederationTrust {
    fn valid_until_ms(&self) -> u64 {
        let chain_expires_ms = self.verification.as_ref().map_or(u64::MAX, |verified| verified.chain_expires_ms);
        self.expires_at_ms.min(chain_expires_ms).min(self.resolved_ms + MAX_CHAIN_AGE_MS)
    }

    /// Whether the chain is recent, has not expired, and meets the realm's current requirements.
    pub(super) fn is_valid(&self, realm: &Realm, now: Timestamp) -> bool {
        now.0 < self.valid_until_ms()
            && find_anchor(realm, &self.anchor)
                .is_some_and(|anchor| self.verification.as_ref().is_none_or(|verified| verified.covers(realm, &anchor)))
    }

    /// Whether a valid chain should be resolved again, because it ends soon or its details are unknown.
    pub(super) fn is_expiring(&self, now: Timestamp) -> bool {
        let valid_until_ms = self.valid_until_ms();
        // Only the member can extend an explicit registration.
        let can_be_extended = !self.explicit || valid_until_ms < self.expires_at_ms;
        let ends_soon = can_be_extended && valid_until_ms <= now.0 + REFRESH_MARGIN_MS;
        (ends_soon || self.verification.is_none()) && self.resolved_ms + MIN_REFRESH_INTERVAL_MS <= now.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANCHOR: &str = "https://anchor.example";
    const HOUR_MS: u64 = 3_600_000;

    #[test]
    fn explicit_registration_is_trusted_for_a_day_after_each_resolution() {
        let realm = Realm { federation_anchors: ANCHOR.to_owned(), ..Realm::default() };
        let expires_at_ms = 300 * DAY_MS;
        let verification = Some(ChainVerification::new(&realm, ANCHOR, expires_at_ms, String::new()));
        let trust =
            FederationTrust { anchor: ANCHOR.into(), expires_at_ms, resolved_ms: 0, explicit: true, verification };
        let from_release_0_3 = FederationTrust { verification: None, ..trust.clone() };
        for (trust, is_expiring_at_once) in [(trust, false), (from_release_0_3, true)] {
            let state_after = |hours: u64| {
                let now = Timestamp(hours * HOUR_MS);
                (trust.is_valid(&realm, now), trust.is_expiring(now))
            };
            assert_eq!([1, 23, 24].map(state_after), [(true, is_expiring_at_once), (true, true), (false, true)]);
            assert!(!trust.is_valid(&Realm::default(), Timestamp(0)));
        }
    }
}
