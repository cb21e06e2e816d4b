//! Exports a user's data as one document for that user: all their records and audit events.

use raft_store_core::{Freshness, Store, StoreError, StoreRequest};
use serde_json::{Value, json};
use woad_identity::users::data_export::{AuditExportPage, export_audit_events, export_records};
use woad_identity::{Caller, RealmId, UserId};

/// Maximum number of audit log reads. Each returns up to 500 of the user's events or, while the log is not indexed yet,
/// examines a few thousand events.
const MAX_AUDIT_PAGES: usize = 100;

/// Builds the export document, or returns `None` if the user does not exist.
///
/// # Errors
/// When the caller lacks the permission, or the store is unavailable.
pub async fn export_user_data(
    store: &Store,
    request: &StoreRequest,
    realm: &RealmId,
    id: UserId,
    caller: &Caller,
) -> Result<Option<Value>, StoreError> {
    let found = store.view(request, Freshness::Linearizable, |view| export_records(view, realm, id, caller)).await?;
    let Some(mut document) = found.value else { return Ok(None) };
    let mut events = Vec::new();
    let mut before = None;
    let mut is_archived = false;
    for _ in 0..MAX_AUDIT_PAGES {
        let page = store.view(request, Freshness::Local, |view| export_audit_events(view, realm, id, before, caller));
        let AuditExportPage { events: batch, next, has_archived } = page.await?.value;
        events.extend(batch);
        before = next;
        is_archived = has_archived;
        if before.is_none() {
            break;
        }
    }
    if let Some(document) = document.as_object_mut() {
        let is_complete = before.is_none() && !is_archived;
        let history = json!({ "events": events, "complete": is_complete, "older_events_archived": is_archived });
        document.insert("history".to_owned(), history);
    }
    Ok(Some(document))
}
