//! `GET /history`: shows one page of the audit log, or returns all of it as CSV.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::AbortError;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, Pagination};
use woad_ui::{page, time_format, urls};

use super::export;
use super::filter::{AuditFilterForm, KIND, SIGN_INS, build_inputs};
use super::rejections::{REJECTION_EVENT, RejectedAttempts};
use super::row::AuditEventRow;
use super::scan::{EventBatch, scan_events};
use crate::picker;

/// The maximum number of scans for one page.
const MAX_SCANS: usize = 10;

/// The event categories: name prefix and the message key for the label.
const KINDS: [(&str, &str); 7] = [
    ("", "audit-all"),
    ("user.", "audit-users"),
    ("group.", "audit-groups"),
    ("client.", "audit-applications"),
    (SIGN_INS, "audit-sessions"),
    (REJECTION_EVENT, "audit-rejections"),
    ("realm.", "audit-settings"),
];

#[derive(Template)]
#[template(path = "audit_log.html")]
struct AuditLogPage {
    layout: PageLayout,
    kinds: Vec<(String, String, bool)>,
    /// The inputs for the other filter criteria.
    inputs: Vec<FormInput>,
    is_filtered: bool,
    errors: FormErrors,
    kind: String,
    rows: Vec<AuditEventRow>,
    /// The message to show if the search found nothing.
    empty_message: Option<String>,
    /// Whether this is the last page and older events are archived.
    has_archived: bool,
    paging: Pagination,
}

/// Loads the rows of one page, and the position of the next. An event may have several rows, which stay together.
async fn load_rows(
    request: &AuthenticatedRequest,
    filter: &AuditFilterForm,
    page_size: usize,
) -> Result<EventBatch<AuditEventRow>, PageError> {
    let mut rows = Vec::new();
    let mut has_archived = false;
    let mut next = request.query_param("after").parse().ok();
    for _ in 0..MAX_SCANS {
        let batch = scan_events(request, filter, next, page_size - rows.len(), |formatter, event, body| {
            let time = time_format::format_date_time(formatter.lang, event.timestamp.0);
            let Some(mut rejected) = body.and_then(RejectedAttempts::list) else {
                return Ok((event.number, vec![AuditEventRow::from_event(formatter, time, body)?]));
            };
            rejected.retain(|attempts| filter.matches_attempts(attempts));
            let event_rows =
                rejected.iter().map(|attempts| AuditEventRow::from_rejection(formatter, time.clone(), attempts));
            Ok((event.number, event_rows.collect::<Result<Vec<_>, AbortError>>()?))
        })
        .await?;
        for (number, event_rows) in batch.rows {
            if !rows.is_empty() && rows.len() + event_rows.len() > page_size {
                return Ok(EventBatch { rows, next: Some(number + 1), has_archived: false });
            }
            rows.extend(event_rows);
        }
        next = batch.next;
        has_archived = batch.has_archived;
        if next.is_none() || rows.len() >= page_size {
            break;
        }
    }
    Ok(EventBatch { rows, next, has_archived })
}

/// Renders one page of the audit log, or returns all matching events as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let filter = AuditFilterForm::from_query(&request).await?;
    if request.query_param("as") == "csv" && filter.errors.is_empty() {
        return export::download(request, filter).await;
    }
    render(&request, &filter, pagination::page_size(&request.page.call)).await
}

async fn render(
    request: &AuthenticatedRequest,
    filter: &AuditFilterForm,
    max_rows: usize,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let EventBatch { rows, next, has_archived } = if filter.errors.is_empty() {
        load_rows(request, filter, max_rows).await?
    } else {
        EventBatch { rows: Vec::new(), next: None, has_archived: false }
    };
    let mut inputs = build_inputs(lang, request);
    let is_filtered = inputs.iter().any(|input| !input.value.is_empty());
    picker::populate(request, &mut inputs).await?;
    let empty_message = match next {
        _ if !rows.is_empty() || !filter.errors.is_empty() => None,
        Some(_) => Some(lang.text("audit-not-yet")),
        None => Some(lang.text("audit-nothing")),
    };
    let kind = request.query_param(KIND);
    let paging = Pagination::from_cursor(call, next.map(|next| next.to_string()).as_deref());
    let template = AuditLogPage {
        layout: request.read(|view| request.layout(view, MenuSection::Audit)).await?,
        kinds: KINDS
            .map(|(name, key)| (urls::with_parameters(call, &[(KIND, name)]), lang.text(key), kind == name))
            .into(),
        inputs,
        is_filtered,
        kind: kind.to_owned(),
        paging: if rows.is_empty() { paging } else { paging.with_sizes(call, rows.len()).with_csv(call) },
        errors: filter.errors.clone(),
        empty_message,
        has_archived,
        rows,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
