//! Exports a user's data as one document for that user: all their records and audit events.

use raft_store_core::{Freshness, Request, Store, StoreError};
use serde_json::{Value, json};
use woad_identity::own_data::{History, history, records};
use woad_identity::{Caller, RealmId, UserId};

/// Maximum number of audit log reads. Each covers a few thousand events, so that a long log does not keep a node busy
/// with one user.
const MOST_LOOKS: usize = 100;

/// Builds the export document, or returns `None` if the user does not exist.
///
/// # Errors
/// When the caller lacks the permission, or the store is unavailable.
pub async fn own_data(
    store: &Store,
    request: &Request,
    (realm, id): (&RealmId, UserId),
    caller: &Caller,
) -> Result<Option<Value>, StoreError> {
    let found = store.view(request, Freshness::Linearizable, |view| records(view, realm, id, caller)).await?;
    let Some(mut all) = found.answer else { return Ok(None) };
    let (mut events, mut before) = (Vec::new(), None);
    for _ in 0..MOST_LOOKS {
        let look = store.view(request, Freshness::Local, |view| history(view, realm, id, before, caller));
        let History { events: some, next } = look.await?.answer;
        events.extend(some);
        before = next;
        if before.is_none() {
            break;
        }
    }
    if let Some(all) = all.as_object_mut() {
        all.insert("history".to_owned(), json!({ "events": events, "complete": before.is_none() }));
    }
    Ok(Some(all))
}
