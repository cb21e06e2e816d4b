//! Exports the audit events about a user, for that user.

use raft_store_core::{AbortError, AuditChain, View};
use serde_json::{Value, json};

use super::export_json::{format_timestamp, object};
use crate::access::{self, Caller, Permission};
use crate::events::audit::{self, AuditFilter};
use crate::events::event::AuditEventBody;
use crate::ids::{RealmId, UserId};

/// The maximum number of events that one call returns.
pub const MAX_EVENTS: usize = 500;

/// One page of exported audit events, newest first.
#[derive(Clone, Debug, Default)]
pub struct AuditExportPage {
    /// The events. This may be empty even though more pages follow.
    pub events: Vec<Value>,
    /// The cursor of the next page; `None` on the last page.
    pub next: Option<u64>,
    /// Whether this is the last page and older events are archived. Those are not exported.
    pub has_archived: bool,
}

/// Exports the audit events about a user. The IP address and details are included only for the user's own actions.
/// Other actors are shown by kind, not by identity. `before` is the cursor from the previous call.
///
/// # Errors
/// When the caller may not manage the user's sessions, when a caller other than the user may not read the audit log, or
/// when storage fails.
pub fn export_audit_events(
    view: &View<'_>,
    realm: &RealmId,
    id: UserId,
    before: Option<u64>,
    caller: &Caller,
) -> Result<AuditExportPage, AbortError> {
    access::authorize(view, realm, caller, Permission::ManageSessions(id))?;
    if caller.user_id() != Some(id) {
        access::authorize(view, realm, caller, Permission::ReadAudit)?;
    }
    let filter = AuditFilter { user: Some(id), before, limit: MAX_EVENTS, ..AuditFilter::default() };
    let page = audit::search_chain(view, &AuditChain::Realm(realm.to_string()), &filter, None)?;
    let events = page.events.iter().filter_map(|event| {
        let body: AuditEventBody<'_> = serde_json::from_slice(&event.body).ok()?;
        let is_own = body.actor.kind == "user" && body.actor.id == id.to_string();
        let fields = [
            ("at", format_timestamp(event.timestamp)),
            ("what", json!(body.event_name)),
            ("by", json!(if is_own { "yourself" } else { &body.actor.kind })),
            ("address", if is_own { json!(body.ip) } else { Value::Null }),
            ("details", if is_own { body.changes.clone() } else { Value::Null }),
        ];
        Some(object(fields))
    });
    Ok(AuditExportPage { events: events.collect(), next: page.next, has_archived: page.archived.is_some() })
}
