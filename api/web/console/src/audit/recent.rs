//! The list of recent changes on the admin dashboard.

use raft_store_core::{AbortError, Read as _, View};
use woad_identity::access::Permission;
use woad_identity::events::audit::AuditFilter;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format;

use super::formatter::{EventFormatter, is_change, parse_body};
use super::row::AuditEventRow;

/// The number of events read per batch.
const BATCH_SIZE: usize = 250;
/// The maximum number of events scanned: thousands of users may have signed in since the last change.
const MAX_SCANNED: usize = 5_000;

/// Returns at most `count` changes, newest first. Sign-ins and similar events do not count as changes. Returns nothing
/// if the caller may not read the audit log.
pub(crate) fn recent_changes(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    count: usize,
) -> Result<Vec<AuditEventRow>, AbortError> {
    if !request.has_permission(view, Permission::ReadAudit)? {
        return Ok(Vec::new());
    }
    let lang = request.lang();
    let formatter = EventFormatter {
        reader: request.authorize_read(view, Permission::ReadAudit)?,
        lang,
        viewer: request.user_id(),
    };
    let mut changes = Vec::new();
    let mut before = None;
    for _ in 0..MAX_SCANNED / BATCH_SIZE {
        let batch =
            formatter.reader.audit_events(&AuditFilter { before, limit: BATCH_SIZE, ..AuditFilter::default() })?;
        for event in &batch.events {
            let Some(body) = parse_body(event).filter(|body| is_change(&body.event_name)) else { continue };
            let time = time_format::format_age(lang, view.now().0, event.timestamp.0);
            changes
                .push(AuditEventRow { ip: String::new(), ..AuditEventRow::from_event(&formatter, time, Some(&body))? });
            if changes.len() >= count {
                return Ok(changes);
            }
        }
        before = batch.next;
        if before.is_none() {
            break;
        }
    }
    Ok(changes)
}
