//! Lists the clients that have access to a user's data through remembered consent, active refresh families or exchanged
//! tokens. Each can exist without the others: one-time consent leaves only a family, and consent remains after the
//! family has expired.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, StoredRecord};

use super::{is_entry_valid, list};
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::refresh::FamiliesOfUser;
use crate::tokens::grant;
use crate::tokens::scope::{MAX_SCOPES, ScopeList};
use crate::users::access_blocker::AccessMethod;

/// Maximum number of clients listed at a time, so that the page stays readable. Further clients appear as listed ones
/// lose their access.
pub const MAX_LISTED_CLIENTS: usize = 200;

/// A client's access to a user's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientAccess {
    /// The client that has the access.
    pub client: StoredRecord<Clients>,
    /// The scopes that the client may have, most recently granted first; at most [`MAX_SCOPES`].
    pub scopes: ScopeList,
    /// The audiences that the user consented to.
    pub audiences: Vec<String>,
    /// When the user last granted access, in ms of cluster time.
    pub granted_ms: u64,
    /// Expiry time, in ms of cluster time; `None` if the access lasts until the user revokes it.
    pub expires_ms: Option<u64>,
    /// Whether consent is remembered, so that the user is not prompted again.
    pub remembered: bool,
}

/// The clients that have access, most recently granted first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientAccessList {
    /// At most [`MAX_LISTED_CLIENTS`] clients.
    pub clients: Vec<ClientAccess>,
    /// Whether more clients have access than are listed.
    pub has_more: bool,
}

/// The access that one stored record grants.
struct AccessRecord {
    scopes: ScopeList,
    granted_ms: u64,
    expires_ms: Option<u64>,
}

/// All records that grant access to one client.
struct ClientAccessRecords {
    client: StoredRecord<Clients>,
    consents: Vec<AccessRecord>,
    families: Vec<AccessRecord>,
    audiences: BTreeSet<String>,
}

impl ClientAccessRecords {
    const fn new(client: StoredRecord<Clients>) -> Self {
        Self { client, consents: Vec::new(), families: Vec::new(), audiences: BTreeSet::new() }
    }

    /// Merges the records. Returns `None` if there are none.
    fn merge(self) -> Option<ClientAccess> {
        let remembered = !self.consents.is_empty();
        let mut records = self.consents;
        records.extend(self.families);
        records.sort_by_key(|record| std::cmp::Reverse(record.granted_ms));
        let scopes: ScopeList = records.iter().flat_map(|record| record.scopes.iter().cloned()).collect();
        let latest = records.iter().map(|record| record.expires_ms).collect::<Option<Vec<_>>>();
        Some(ClientAccess {
            client: self.client,
            audiences: self.audiences.into_iter().collect(),
            granted_ms: records.first()?.granted_ms,
            expires_ms: latest.and_then(|expiries| expiries.into_iter().max()),
            scopes: scopes.iter().take(MAX_SCOPES).cloned().collect(),
            remembered,
        })
    }
}

/// Lists the clients that have access to a user's data.
///
/// # Errors
/// When storage fails.
pub(crate) fn list_client_access(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<ClientAccessList, AbortError> {
    let mut by_client: BTreeMap<ClientId, ClientAccessRecords> = BTreeMap::new();
    for consent in list(read, realm, user)? {
        let (_, _, client_id) = &consent.key;
        let Some(client) = client::get(read, realm, client_id)? else { continue };
        let mut records = ClientAccessRecords::new(client);
        for entry in
            consent.row.approvals.iter().filter(|approval| is_entry_valid(approval, &records.client, read.now()))
        {
            let until_ms = Some(entry.expires_ms).filter(|expires_ms| *expires_ms != 0);
            records.consents.push(AccessRecord {
                scopes: entry.scopes()?,
                granted_ms: entry.given_ms,
                expires_ms: until_ms,
            });
            records.audiences.extend(entry.audiences.iter().cloned());
        }
        if let Some(exchange) = consent.row.exchange.filter(|exchange| read.now().0 < exchange.until_ms)
            && grant::validate_user_grant(read, realm, &exchange.to_grant(user, client_id), AccessMethod::RefreshToken)?
                .is_ok()
        {
            let since_ms = exchange.since_ms;
            let until_ms = Some(exchange.until_ms);
            records.families.push(AccessRecord {
                scopes: exchange.scopes()?,
                granted_ms: since_ms,
                expires_ms: until_ms,
            });
        }
        by_client.insert(consent.key.2, records);
    }
    for family in read.all::<FamiliesOfUser>(&(realm.clone(), user))? {
        let grant = family.row.grant()?;
        let row = &family.row;
        let Ok(active) = grant::validate_user_grant(read, realm, grant, AccessMethod::RefreshToken)? else { continue };
        let record =
            AccessRecord { scopes: grant.scopes()?, granted_ms: row.created_ms, expires_ms: Some(row.expires_ms) };
        let records = by_client.entry(grant.client()?).or_insert_with(|| ClientAccessRecords::new(active.client));
        records.families.push(record);
        records.audiences.extend(grant.audience.iter().cloned());
    }
    let mut clients: Vec<ClientAccess> = by_client.into_values().filter_map(ClientAccessRecords::merge).collect();
    clients.sort_by_key(|access| std::cmp::Reverse(access.granted_ms));
    let has_more = clients.len() > MAX_LISTED_CLIENTS;
    clients.truncate(MAX_LISTED_CLIENTS);
    Ok(ClientAccessList { clients, has_more })
}

/// Counts a client's active refresh families for a user.
pub(super) fn count_active_families(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    client: &ClientId,
) -> Result<usize, AbortError> {
    let mut count = 0;
    for family in read.all::<FamiliesOfUser>(&(realm.clone(), user))? {
        let grant = family.row.grant()?;
        if grant.client_id == client.as_str()
            && grant::validate_user_grant(read, realm, grant, AccessMethod::RefreshToken)?.is_ok()
        {
            count += 1;
        }
    }
    Ok(count)
}
