//! The messages from SAML identity providers that were rejected recently, for administrators.
//!
//! Anyone can send a message in any provider's name, so the list is small and is written only with each node's
//! [batch of rejections](crate::events::rejection). The log has every rejection.

use std::collections::BTreeMap;

use prost::Message;
use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Read, Table, TableId, Timestamp, Tx};
use schemars::JsonSchema;
use serde::Serialize;

use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::{tables, text};

const RETENTION_MS: u64 = 7 * DAY_MS;
const MAX_REASONS_PER_IDP: usize = 5;
const MAX_REJECTIONS: usize = 100;
const MAX_RECORD_BYTES: usize = 48 * 1024;
const MAX_TEXT_CHARS: usize = 256;

/// The claimed sender of a rejected message, and the reason. Unknown values are empty.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SamlRejectionCause {
    source: String,
    idp: String,
    reason: String,
}

impl SamlRejectionCause {
    /// Creates a cause from untrusted text. `reason` must not reveal anything about encrypted content.
    #[must_use]
    pub fn new(source: &str, idp: &str, reason: &str) -> Self {
        let [source, idp, reason] = [source, idp, reason].map(|value| text::to_single_line(value, MAX_TEXT_CHARS));
        Self { source, idp, reason }
    }
}

/// The messages of one identity provider that were rejected for one reason.
#[derive(Clone, PartialEq, Eq, Message, Serialize, JsonSchema)]
pub struct SamlRejection {
    /// The ID of the identity source; empty if it is unknown.
    #[prost(string, tag = "1")]
    pub source: String,
    /// The entity ID that the messages claimed as their issuer; empty if it could not be read.
    #[prost(string, tag = "2")]
    pub idp: String,
    /// The reason, in English.
    #[prost(string, tag = "3")]
    pub reason: String,
    /// The number of messages.
    #[prost(uint64, tag = "4")]
    pub count: u64,
    /// When the last one was recorded, in ms.
    #[prost(uint64, tag = "5")]
    pub last_ms: u64,
}

/// The stored rejections of a realm.
#[derive(Clone, PartialEq, Eq, Message)]
pub(crate) struct SamlRejectionList {
    /// The newest comes first.
    #[prost(message, repeated, tag = "1")]
    pub(crate) rejections: Vec<SamlRejection>,
}

/// Recent rejections by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SamlRejections;

impl Table for SamlRejections {
    type Key = RealmId;
    type Row = SamlRejectionList;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_REJECTIONS;
    const NAME: &'static str = "SAML rejections";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &SamlRejectionList) -> Option<Timestamp> {
        Some(Timestamp(row.rejections.first().map_or(0, |newest| newest.last_ms) + RETENTION_MS))
    }
}

fn load(read: &dyn Read, realm: &RealmId) -> Result<Vec<SamlRejection>, AbortError> {
    let stored = if read.level() < SamlRejections::SINCE { None } else { read.get::<SamlRejections>(realm)? };
    let rejections = stored.into_iter().flat_map(|stored| stored.row.rejections);
    Ok(rejections.filter(|rejection| read.now().0 < rejection.last_ms + RETENTION_MS).collect())
}

/// Adds counted rejections to a realm's list, and drops the oldest ones that exceed its limits.
pub(crate) fn record(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    counts: &BTreeMap<SamlRejectionCause, u64>,
) -> Result<(), AbortError> {
    if counts.is_empty() || tx.level() < SamlRejections::SINCE {
        return Ok(());
    }
    let mut rejections = load(tx, realm)?;
    for (SamlRejectionCause { source, idp, reason }, count) in counts.clone() {
        let is_same = |old: &SamlRejection| old.source == source && old.idp == idp && old.reason == reason;
        let earlier = rejections.iter().position(is_same).map_or(0, |position| rejections.remove(position).count);
        rejections.insert(0, SamlRejection { source, idp, reason, count: earlier + count, last_ms: tx.now().0 });
    }
    let mut reasons_by_idp = BTreeMap::<String, usize>::new();
    rejections.retain(|rejection| {
        let reasons = reasons_by_idp.entry(rejection.idp.clone()).or_default();
        *reasons += 1;
        *reasons <= MAX_REASONS_PER_IDP
    });
    let mut list = SamlRejectionList { rejections };
    while list.rejections.len() > MAX_REJECTIONS || list.encoded_len() > MAX_RECORD_BYTES {
        list.rejections.pop();
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SamlRejections>(realm.clone(), list)?;
    Ok(())
}

/// Lists a realm's recent rejections, the newest first.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn list_saml_rejections(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
) -> Result<Vec<SamlRejection>, AbortError> {
    access::authorize(read, realm, caller, Permission::ReadRealm)?;
    load(read, realm)
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;
    use raft_store_core::memory::MemoryStore;

    use super::*;

    #[test]
    fn list_is_bounded_and_counts_repeated_reasons() {
        let store = MemoryStore::new(Timestamp(1_000), crate::tables());
        let realm = RealmId::parse("vo").unwrap();
        let add = |idp: &str, reason: &str| {
            let counts = [(SamlRejectionCause::new("fed", idp, reason), 2)].into();
            store.run(|tx| record(tx, &realm, &counts).map(TxDecision::Commit)).unwrap();
            store.with_view(|view| load(view, &realm)).unwrap()
        };
        let list =
            ["a", "b", "c", "d", "e", "f", "b"].map(|reason| add("north", reason)).into_iter().next_back().unwrap();
        let summary: Vec<_> = list.iter().map(|entry| (entry.reason.as_str(), entry.count)).collect();
        assert_eq!(summary, [("b", 4), ("f", 2), ("e", 2), ("d", 2), ("c", 2)]);
        let longest = (0..120).map(|number| add(&number.to_string(), "a").len()).max();
        assert_eq!(longest, Some(MAX_REJECTIONS));
    }
}
