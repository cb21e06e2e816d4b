//! The list of recent changes on the admin dashboard.

use askama::filters::Safe;
use raft_store_core::{AbortError, View};
use woad_identity::access::Permission;
use woad_identity::events::audit::AuditFilter;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format::{self, FormattedTime};

use super::formatter::{EventFormatter, is_change, parse_body};

/// The number of events read per batch.
const BATCH_SIZE: usize = 250;
/// The maximum number of events scanned: thousands of users may have signed in since the last change.
const MAX_SCANNED: usize = 5_000;

/// An audit event that changed something.
pub(crate) struct RecentChange {
    /// The time of the event, formatted for display.
    pub(crate) time: FormattedTime,
    /// The time of the event, as cluster time in ms.
    pub(crate) at_ms: u64,
    /// The description with links, such as "Mira Vogt joined atlas".
    pub(crate) description: Safe<String>,
    /// The actor, such as "Ada Falk" or "You".
    pub(crate) actor: Safe<String>,
}

/// Returns at most `count` changes, newest first. Sign-ins and similar events do not count as changes. Returns nothing
/// if the caller may not read the audit log.
pub(crate) fn recent_changes(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    count: usize,
) -> Result<Vec<RecentChange>, AbortError> {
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
            changes.push(RecentChange {
                time: time_format::format_date_time(lang, event.timestamp.0),
                at_ms: event.timestamp.0,
                description: formatter.describe_event(Some(&body))?.html(lang),
                actor: formatter.describe_actor(Some(&body))?.html(lang),
            });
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
