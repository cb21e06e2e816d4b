//! Token counts per client. There may be thousands of clients, so a node writes these counts only once an hour.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::{AbortError, ClusterLevel, Read as _, Table, TableId, Timestamp, Tx, TxDecision};

use super::record::RETENTION_MS;
use crate::ids::RealmId;
use crate::tables;

/// The total that all nodes counted for a client on one day.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ClientStatsRecord {
    /// The number of access tokens issued.
    #[prost(uint64, tag = "1")]
    pub tokens: u64,
    /// The expiry of the record, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub retain_until_ms: u64,
}

/// Token counts by realm, [day](super::day_number) and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientStats;

impl Table for ClientStats {
    type Key = (RealmId, u32, String);
    type Row = ClientStatsRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLIENT_STATS;
    const NAME: &'static str = "tokens by client";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &ClientStatsRecord) -> Option<Timestamp> {
        Some(Timestamp(row.retain_until_ms))
    }
}

/// A realm, a client ID, and the number of tokens issued to that client.
pub type ClientTokenCount = (RealmId, String, u64);

/// This node's token counts since the last [`drain`](Self::drain).
#[derive(Debug, Default)]
pub struct ClientTokenCounter(Mutex<BTreeMap<RealmId, BTreeMap<String, u64>>>);

impl ClientTokenCounter {
    /// Counts tokens of a client. Allocates only for the client's first token.
    pub fn record(&self, realm: &RealmId, client: &str, tokens: u64) {
        let mut realms = self.0.lock();
        match realms.get_mut(realm).and_then(|clients| clients.get_mut(client)) {
            Some(counts) => *counts += tokens,
            None => drop(realms.entry(realm.clone()).or_default().insert(client.to_owned(), tokens)),
        }
    }

    /// Discards the counts of a deleted realm.
    pub fn discard(&self, realm: &RealmId) {
        self.0.lock().remove(realm);
    }

    /// Returns and resets the counts.
    pub fn drain(&self) -> Vec<ClientTokenCount> {
        let realms = std::mem::take(&mut *self.0.lock());
        realms
            .into_iter()
            .flat_map(|(realm, clients)| {
                clients.into_iter().map(move |(client, tokens)| (realm.clone(), client, tokens))
            })
            .collect()
    }
}

/// Adds a node's counts to the records of a day. The counts are dropped while the cluster level is too low to store
/// them.
///
/// # Errors
/// When storage fails.
pub fn write_client_counts(
    tx: &mut Tx<'_>,
    day: u32,
    counts: &[ClientTokenCount],
) -> Result<TxDecision<()>, AbortError> {
    if counts.is_empty() || tx.level() < ClientStats::SINCE {
        return Ok(TxDecision::NoWrite(()));
    }
    for (realm, client, tokens) in counts {
        let key = (realm.clone(), day, client.clone());
        let empty = ClientStatsRecord { tokens: 0, retain_until_ms: tx.now().plus_ms(RETENTION_MS).0 };
        let old = tx.get::<ClientStats>(&key)?.map_or(empty, |stored| stored.row);
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ClientStats>(key, ClientStatsRecord { tokens: old.tokens + tokens, ..old })?;
    }
    Ok(TxDecision::Commit(()))
}
