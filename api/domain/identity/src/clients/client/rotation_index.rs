//! The clients whose secret rotation is unfinished.

use raft_store_core::{Index, IndexId};

use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// Index of clients by the expiry of their old secret, excluding dynamically registered ones. Records from before the
/// index have no such expiry, so it needs no filling.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByOldSecretExpiry;

impl Index for ClientsByOldSecretExpiry {
    type Table = Clients;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::CLIENTS_BY_OLD_SECRET_EXPIRY;
    const NAME: &'static str = "clients by old secret expiry";
    const UNIQUE: bool = false;

    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<Self::Key> {
        let old = row.secrets.iter().find(|secret| secret.expires_ms != 0).filter(|_| !row.dynamically_registered);
        old.map(|secret| (realm.clone(), secret.expires_ms)).into_iter().collect()
    }
}
