//! Exports all data that a realm holds on a user, for that user's right of access (GDPR, article 15).
//!
//! Secrets are omitted: for a password, the export says when it was set. Unset fields are omitted too.

mod audit_events;
mod export_json;
mod exporters;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, View};
use serde_json::{Map, Value};

pub use audit_events::{AuditExportPage, MAX_EVENTS, export_audit_events};

use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::users::user;

/// Exports all records about a user, grouped by topic. Returns `None` if the user does not exist. Audit events are
/// exported by [`export_audit_events`].
///
/// # Errors
/// When the caller may not act for the user, or storage fails.
pub fn export_records(
    view: &View<'_>,
    realm: &RealmId,
    id: UserId,
    caller: &Caller,
) -> Result<Option<Value>, AbortError> {
    access::authorize(view, realm, caller, Permission::ManageSessions(id))?;
    let Some(user) = user::get(view, realm, id)? else { return Ok(None) };
    let mut sections = Map::new();
    for (_, name, export) in exporters::EXPORTERS {
        let value = export(view, &user)?;
        if !export_json::is_empty(&value) {
            sections.insert((*name).to_owned(), value);
        }
    }
    Ok(Some(Value::Object(sections)))
}
