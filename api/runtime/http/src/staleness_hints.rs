//! The clients that accept state of a limited age (docs/internals/adr/0084).
//!
//! The limit is in the client's record, which is read only in the view that answers. To choose that view without a
//! further read, each node remembers the limit that it last saw. This is only a hint: the record decides.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::RwLock;
use raft_store_core::StoredRecord;
use woad_identity::RealmId;
use woad_identity::clients::client::Clients;
use woad_identity::tokens::token::peek_client_id;

/// The maximum staleness that this node last saw for each client that has one. Only administrators can set it, so
/// callers cannot make this grow.
#[derive(Default)]
pub struct StalenessHints(RwLock<BTreeMap<RealmId, BTreeMap<String, Duration>>>);

impl StalenessHints {
    /// Returns the hint for a client ID, which need not be authenticated.
    #[must_use]
    pub fn get(&self, realm: &RealmId, client_id: &str) -> Option<Duration> {
        self.0.read().get(realm)?.get(client_id).copied()
    }

    /// Returns the hint for the client of an access token, which need not be verified.
    pub(crate) fn get_for_token(&self, realm: &RealmId, token: &str) -> Option<Duration> {
        let has_hints = self.0.read().get(realm).is_some_and(|clients| !clients.is_empty());
        if has_hints { self.get(realm, &peek_client_id(token)?) } else { None }
    }

    /// Records the maximum staleness of an authenticated client, and returns it.
    pub fn record(&self, client: &StoredRecord<Clients>) -> Duration {
        let (realm, id) = &client.key;
        let max_age = client.row.max_staleness();
        if self.get(realm, id.as_str()).unwrap_or_default() != max_age {
            let mut realms = self.0.write();
            let clients = realms.entry(realm.clone()).or_default();
            if max_age.is_zero() {
                clients.remove(id.as_str());
            } else {
                clients.insert(id.as_str().to_owned(), max_age);
            }
        }
        max_age
    }
}
