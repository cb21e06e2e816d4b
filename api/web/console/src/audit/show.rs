//! `GET /history`: shows one page of the audit log, or returns all of it as CSV.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::AbortError;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::events::audit::AuditEventBody;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, Pagination};
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{page, urls};

use super::export;
use super::filter::{AuditFilterForm, KIND, build_inputs};
use super::formatter::EventFormatter;
use super::scan::scan_events;

/// The maximum number of scans for one page.
const MAX_SCANS: usize = 10;

/// The event categories: name prefix and the message key for the label.
const KINDS: [(&str, &str); 6] = [
    ("", "audit-all"),
    ("user.", "audit-users"),
    ("group.", "audit-groups"),
    ("client.", "audit-applications"),
    ("session.", "audit-sessions"),
    ("realm.", "audit-settings"),
];

#[derive(Template)]
#[template(path = "audit_log.html")]
struct AuditLogPage {
    layout: PageLayout,
    kinds: Vec<(String, String, bool)>,
    /// The inputs for the other filter criteria.
    inputs: Vec<FormInput>,
    errors: FormErrors,
    kind: String,
    rows: Vec<AuditEventRow>,
    /// The message to show if the search found nothing.
    empty_message: Option<String>,
    paging: Pagination,
}

/// A row of the audit log.
struct AuditEventRow {
    description: Safe<String>,
    actor: Safe<String>,
    time: FormattedTime,
    /// The actor's IP address; empty if unknown.
    from: String,
}

impl AuditEventRow {
    fn from_event(
        formatter: &EventFormatter<'_, '_>,
        at_ms: u64,
        body: Option<&AuditEventBody<'_>>,
    ) -> Result<Self, AbortError> {
        Ok(Self {
            description: formatter.describe_event(body)?.html(formatter.lang),
            actor: formatter.describe_actor(body)?.html(formatter.lang),
            time: time_format::format_date_time(formatter.lang, at_ms),
            from: body.and_then(|body| body.ip).map(|ip| ip.to_string()).unwrap_or_default(),
        })
    }
}

/// Renders one page of the audit log, or returns all matching events as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let filter = AuditFilterForm::from_query(&request).await?;
    if request.query_param("as") == "csv" && filter.errors.is_empty() {
        return export::download(request, filter).await;
    }
    let lang = request.lang();
    let call = &request.page.call;
    let page_size = pagination::page_size(call);
    let mut rows = Vec::new();
    let mut next = request.query_param("after").parse().ok();
    if filter.errors.is_empty() {
        for _ in 0..MAX_SCANS {
            let batch =
                scan_events(&request, &filter, next, page_size.saturating_sub(rows.len()), AuditEventRow::from_event)
                    .await?;
            rows.extend(batch.rows);
            next = batch.next;
            if next.is_none() || rows.len() >= page_size {
                break;
            }
        }
    } else {
        next = None;
    }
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
        inputs: build_inputs(lang, &request),
        kind: kind.to_owned(),
        paging: if rows.is_empty() { paging } else { paging.with_sizes(call, rows.len()).with_csv(call) },
        errors: filter.errors,
        empty_message,
        rows,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

impl AuditLogPage {
    /// Returns whether any filter field has a value, in which case the fields are shown expanded.
    fn narrows(&self) -> bool {
        self.inputs.iter().any(|input| !input.value.is_empty())
    }
}
