//! The other clients whose roles a client may have in its tokens (ADR 0061).

use std::collections::BTreeSet;

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read, RecordSet, SetAccessPath, SetId, Tx};

use super::patch::{ClientPatch, InvalidClientError};
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// Nodes of 0.3 would drop the list whenever they write the client.
pub(super) const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
pub(super) const FIELD: &str = "role_audiences";
/// The entry that allows every client.
pub(super) const ANY: &str = "*";

impl Client {
    /// Whether an administrator created the client before release 0.4 and has set no list since. Such a client keeps
    /// the roles of every audience.
    #[must_use]
    pub const fn has_legacy_role_access(&self) -> bool {
        !self.has_role_audiences && !self.dynamically_registered
    }

    /// Whether an administrator has allowed the client to carry the roles of this other client.
    pub(crate) fn has_role_audience(&self, audience: &str) -> bool {
        self.has_legacy_role_access() || self.role_audiences.iter().any(|allowed| allowed == ANY || allowed == audience)
    }

    /// Whether the client may carry the roles of every client.
    #[must_use]
    pub fn has_all_role_audiences(&self) -> bool {
        self.has_role_audience(ANY)
    }

    /// Returns the list as it is shown to administrators.
    pub(super) fn effective_role_audiences(&self) -> Vec<String> {
        if self.has_legacy_role_access() { vec![ANY.to_owned()] } else { self.role_audiences.clone() }
    }
}

/// Index of clients by the entries of their `role_audiences`. Records from before the index have no entries, so it
/// needs no filling.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByRoleAudience;

impl Index for ClientsByRoleAudience {
    type Table = Clients;
    type Key = (RealmId, String);
    const ID: IndexId = tables::CLIENTS_BY_ROLE_AUDIENCE;
    const NAME: &'static str = "clients by role audience";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<Self::Key> {
        let audiences: BTreeSet<&String> = row.role_audiences.iter().filter(|audience| *audience != ANY).collect();
        audiences.into_iter().map(|audience| (realm.clone(), audience.clone())).collect()
    }
}

/// The clients that list one audience, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithRoleAudience;

impl RecordSet for ClientsWithRoleAudience {
    type Table = Clients;
    type Prefix = (RealmId, String);
    const ID: SetId = tables::CLIENTS_WITH_ROLE_AUDIENCE;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CLIENTS_BY_ROLE_AUDIENCE);
    fn prefixes(key: &(RealmId, ClientId), row: &Client) -> Vec<Self::Prefix> {
        ClientsByRoleAudience::keys(key, row)
    }
}

/// Whether a list has an entry that is not a client of the realm.
///
/// # Errors
/// When storage fails.
pub fn has_unknown_role_audience(read: &dyn Read, realm: &RealmId, audiences: &[String]) -> Result<bool, AbortError> {
    for audience in audiences.iter().filter(|audience| *audience != ANY) {
        let Ok(id) = ClientId::parse(audience) else { return Ok(true) };
        if read.get::<Clients>(&(realm.clone(), id))?.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Checks that a patch lists only existing clients.
pub(super) fn validate(
    read: &dyn Read,
    realm: &RealmId,
    patch: &ClientPatch,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    let audiences = patch.role_audiences.as_deref().unwrap_or_default();
    if !patch.allows_forward_references && has_unknown_role_audience(read, realm, audiences)? {
        return Ok(Err(InvalidClientError { field: FIELD, reason: "must be ids of existing clients, or *" }));
    }
    Ok(Ok(()))
}

/// Removes a deleted client from every list, so that a later client with its ID starts without any.
pub(super) fn remove_from_all(tx: &mut Tx<'_>, realm: &RealmId, deleted: &ClientId) -> Result<(), AbortError> {
    if tx.level() < SINCE {
        return Ok(());
    }
    for mut client in tx.all::<ClientsWithRoleAudience>(&(realm.clone(), deleted.to_string()))? {
        client.row.role_audiences.retain(|audience| audience != deleted.as_str());
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Clients>(client.key, client.row)?;
    }
    Ok(())
}
