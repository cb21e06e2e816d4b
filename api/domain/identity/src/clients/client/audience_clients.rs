//! Finds the clients whose protections also apply to another client's token.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::record::{Client, Clients};
use crate::RecordKey as _;
use crate::ids::ClientId;

impl Client {
    /// Whether users, rather than administrators, decide what the client does for itself.
    pub(crate) const fn is_controlled_by_users(&self) -> bool {
        self.dynamically_registered || !self.owner_scope.is_empty()
    }

    /// Whether an administrator has given the client custom claims, sign-in rules or a hook.
    pub(crate) const fn has_extensions(&self) -> bool {
        self.has_custom_claims || self.has_sign_in_rules || self.has_token_hooks
    }
}

/// Loads the other clients that are among the audiences of a client's token.
pub(crate) fn load_audiences(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    audiences: &[String],
) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
    let ids =
        audiences.iter().filter_map(|audience| ClientId::parse(audience).ok()).filter(|id| id != client.client_id());
    ids.filter_map(|id| read.get::<Clients>(&(client.realm_id().clone(), id)).transpose()).collect()
}
