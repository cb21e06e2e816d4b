//! Exports the audit log as CSV, streamed in batches so that a node holds little of it in memory.

use std::future::ready;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::stream::{self, StreamExt as _};
use raft_store_core::AbortError;
use raft_store_core::audit::StoredEvent;
use woad_identity::events::audit::AuditEventBody;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::{csv, time_format};

use super::filter::AuditFilterForm;
use super::formatter::EventFormatter;
use super::rejections::RejectedAttempts;
use super::scan::{EventBatch, scan_events};

/// The number of events per batch.
const BATCH_SIZE: usize = 1000;
/// The CSV columns. The first and the last two are machine-readable.
const CSV_HEADERS: [&str; 6] = ["time", "what", "by", "address", "event", "object"];

fn csv_row(
    formatter: &EventFormatter<'_, '_>,
    stored: &StoredEvent,
    body: Option<&AuditEventBody<'_>>,
) -> Result<String, AbortError> {
    let ip = body.and_then(|body| body.ip).map_or_default(|ip| ip.to_string());
    let (event, object) = body.map_or(("", ""), |body| (&body.event_name, &body.object));
    let mut descriptions = Vec::new();
    for attempts in body.and_then(RejectedAttempts::list).unwrap_or_default() {
        let text = attempts.describe(formatter)?.text(formatter.lang);
        descriptions.push(format!("{text} ({})", attempts.detail(formatter.lang)));
    }
    if descriptions.is_empty() {
        descriptions.push(formatter.describe_event(body)?.text(formatter.lang));
    }
    Ok(csv::format_row([
        &*time_format::format_date_time(formatter.lang, stored.timestamp.0).datetime,
        &descriptions.join("; "),
        &formatter.describe_actor(body)?.text(formatter.lang),
        &ip,
        event,
        object,
    ]))
}

/// Joins the rows of a batch. After the last one, a further row says if older events are archived.
fn format_batch(batch: &EventBatch<String>) -> String {
    let mut text = batch.rows.concat();
    if batch.has_archived {
        text.push_str(&csv::format_row(["PARTIAL: older events are archived"]));
    }
    text
}

/// Streams all events that match the filter.
pub(super) async fn download(request: AuthenticatedRequest, filter: AuditFilterForm) -> Result<Response, PageError> {
    // Read the first batch now, so that a storage failure yields an error page instead of a broken file.
    let first_batch = scan_events(&request, &filter, None, BATCH_SIZE, csv_row).await?;
    let next = first_batch.next;
    let rest = stream::try_unfold((request, filter, next), |(request, filter, next)| async move {
        if next.is_none() {
            return Ok(None);
        }
        let found = scan_events(&request, &filter, next, BATCH_SIZE, csv_row).await;
        let batch = found.map_err(|_| io::Error::other("the store is unavailable"))?;
        Ok(Some((format_batch(&batch), (request, filter, batch.next))))
    });
    let first = stream::once(ready(Ok::<_, io::Error>(csv::format_header(CSV_HEADERS) + &format_batch(&first_batch))));
    Ok(csv::download("history", Body::from_stream(first.chain(rest))))
}
