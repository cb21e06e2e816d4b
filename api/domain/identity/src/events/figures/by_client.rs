//! Token counts per client. There may be thousands of clients, so a node writes these counts only once an hour.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::{Abort, Level, Read as _, Table, TableId, Timestamp, Tx, TxDecision};

use super::record::KEPT_MS;
use crate::ids::RealmId;
use crate::tables;

/// The total that all nodes counted for a client on one day.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ClientFigure {
    /// The number of access tokens issued.
    #[prost(uint64, tag = "1")]
    pub tokens: u64,
    /// The expiry of the record, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub kept_until_ms: u64,
}

/// Token counts by realm, [day](super::day) and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientFigures;

impl Table for ClientFigures {
    type Key = (RealmId, u32, String);
    type Row = ClientFigure;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLIENT_FIGURES;
    const NAME: &'static str = "tokens by client";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &ClientFigure) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms))
    }
}

/// A realm, a client id, and the number of tokens issued to that client.
pub type ClientCount = (RealmId, String, u64);

/// This node's token counts since the last [`take`](Self::take).
#[derive(Debug, Default)]
pub struct ByClient(Mutex<BTreeMap<RealmId, BTreeMap<String, u64>>>);

impl ByClient {
    /// Counts tokens of a client. Allocates only for the client's first token.
    pub fn add(&self, realm: &RealmId, client: &str, tokens: u64) {
        let mut all = self.0.lock();
        match all.get_mut(realm).and_then(|clients| clients.get_mut(client)) {
            Some(counted) => *counted += tokens,
            None => drop(all.entry(realm.clone()).or_default().insert(client.to_owned(), tokens)),
        }
    }

    /// Returns and resets the counts.
    pub fn take(&self) -> Vec<ClientCount> {
        let all = std::mem::take(&mut *self.0.lock());
        all.into_iter()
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
pub fn write_by_client(tx: &mut Tx<'_>, day: u32, counted: &[ClientCount]) -> Result<TxDecision<()>, Abort> {
    if counted.is_empty() || tx.level() < ClientFigures::SINCE {
        return Ok(TxDecision::NoWrite(()));
    }
    for (realm, client, more) in counted {
        let at = (realm.clone(), day, client.clone());
        let first = ClientFigure { tokens: 0, kept_until_ms: tx.now().plus_ms(KEPT_MS).0 };
        let old = tx.get::<ClientFigures>(&at)?.map_or(first, |stored| stored.row);
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<ClientFigures>(at, ClientFigure { tokens: old.tokens + more, ..old })?;
    }
    Ok(TxDecision::Commit(()))
}
