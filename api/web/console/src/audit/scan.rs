//! Searches the audit log in successive scans. Each covers a few thousand events, so that no search keeps a node busy.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, View};
use woad_identity::access::Permission;
use woad_identity::events::audit::AuditEventBody;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::filter::AuditFilterForm;
use super::formatter::{EventFormatter, parse_body};

/// The rows that one scan found, and the position to continue from (`None` at the end of the log).
pub(super) struct EventBatch<T> {
    pub(super) rows: Vec<T>,
    pub(super) next: Option<u64>,
    /// Whether this is the last batch and older events are archived. The console does not search those.
    pub(super) has_archived: bool,
}

/// Runs one scan for at most `limit` matching events. `row` maps each, given the formatter, the event and its body.
pub(super) async fn scan_events<T: Send>(
    request: &AuthenticatedRequest,
    filter: &AuditFilterForm,
    before: Option<u64>,
    limit: usize,
    row: impl Fn(&EventFormatter<'_, '_>, &StoredEvent, Option<&AuditEventBody<'_>>) -> Result<T, AbortError> + Send + Sync,
) -> Result<EventBatch<T>, PageError> {
    let read_batch = |view: &View<'_>| {
        let reader = request.authorize_read(view, Permission::ReadAudit)?;
        let formatter = EventFormatter { reader, lang: request.lang(), viewer: request.user_id() };
        let batch = reader.audit_events(&filter.to_search(before, limit))?;
        let rows = batch.events.iter().map(|event| row(&formatter, event, parse_body(event).as_ref()));
        Ok(EventBatch {
            rows: rows.collect::<Result<_, _>>()?,
            next: batch.next,
            has_archived: batch.archived.is_some(),
        })
    };
    request.read(read_batch).await
}
