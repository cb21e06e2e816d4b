//! The table of a subscription's queued events and recent deliveries.

use raft_store_core::{AbortError, View};
use serde_json::Value;
use woad_authorization::AuthorizationResult;
use woad_enrolment::group_request::display_name;
use woad_events::{Backlog, DeliveryView, SubscriptionKind, SubscriptionView};
use woad_identity::access::Permission;
use woad_identity::text::to_single_line;
use woad_identity::{GroupId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::{time_format, urls};

use super::href;
use super::status::{StatusBadge, is_enabled};
use crate::picker;

const PAGE_SIZE: usize = 10;
/// The number of queued events that the first page shows.
const MAX_QUEUED: usize = 3;

pub(super) struct DeliveryRow {
    pub(super) badge: StatusBadge,
    pub(super) position: u64,
    pub(super) event: String,
    /// The names of the users, groups and applications that the event concerns.
    pub(super) subject: String,
    pub(super) summary: String,
    pub(super) time: String,
    /// The URL that shows or hides the details, and the delivery's number.
    pub(super) toggle: Option<(String, u64)>,
    /// The request body of a webhook, if the user may read the event.
    pub(super) body: Option<String>,
    /// The response, if the row's details are shown.
    pub(super) response: Option<String>,
}

pub(super) struct DeliveryTable {
    pub(super) rows: Vec<DeliveryRow>,
    pub(super) older_url: Option<String>,
}

/// Returns the name of the user, group or client with this ID, if the signed-in user may see it.
fn find_name(request: &AuthenticatedRequest, view: &View<'_>, id: &str) -> Result<Option<String>, AbortError> {
    if let Ok(user_id) = UserId::parse(id)
        && request.has_permission(view, Permission::ReadUsers)?
    {
        let reader = request.authorize_read(view, Permission::ReadUsers)?;
        let user = reader.user(user_id)?.map(|user| display_name(&user.row));
        let name = if user.is_some() { user } else { reader.full_name(GroupId(user_id.0))? };
        if name.is_some() {
            return Ok(name);
        }
    }
    picker::find_client_name(request, view, id)
}

/// Builds the row of an event that has not been sent.
fn build_row(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    position: u64,
    event: &str,
    time_ms: u64,
) -> AuthorizationResult<DeliveryRow> {
    let lang = request.lang();
    let body = if request.has_permission(view, Permission::ReadAudit)? {
        woad_events::find_webhook_body(view, request.realm(), position, event, &request.caller)?
    } else {
        None
    };
    let mut names = Vec::new();
    for pointer in ["/data/user", "/data/object"] {
        if let Some(id) = body.as_ref().and_then(|body| body.pointer(pointer)).and_then(Value::as_str) {
            names.extend(find_name(request, view, id)?);
        }
    }
    names.dedup();
    Ok(DeliveryRow {
        badge: StatusBadge { tone: "", text: lang.text("subscriptions-queued") },
        position,
        event: event.to_owned(),
        subject: names.join(" · "),
        summary: lang.text("subscriptions-not-sent"),
        time: time_format::format_date_time(lang, time_ms).text,
        toggle: None,
        body: body.map(|body| format!("{body:#}")),
        response: None,
    })
}

/// Returns the status code of a response, or the start of the error if there was no response.
fn summarise_response(response: &str) -> String {
    let status = response.get(..3).filter(|code| code.bytes().all(|byte| byte.is_ascii_digit()));
    to_single_line(status.unwrap_or(response), 24)
}

/// Builds one page of the table. Consecutive failed attempts to deliver one event share a row.
pub(super) fn build_table(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    subscription: &SubscriptionView,
    backlog: &Backlog,
) -> AuthorizationResult<DeliveryTable> {
    let lang = request.lang();
    let log = woad_events::list_deliveries(view, request.realm(), &subscription.id, &request.caller)?;
    let before = request.query_param("before");
    let url = |before: &str, open: &str| {
        format!("{}#deliveries", urls::build(&href(&subscription.id), &[("before", before), ("delivery", open)]))
    };
    let retried = log.first().filter(|last| last.result == "failed" && last.position > subscription.position);
    let mut rows = Vec::new();
    let queued = backlog.events.iter().filter(|event| retried.is_none_or(|last| last.position != event.position));
    for event in queued.take(if before.is_empty() { MAX_QUEUED } else { 0 }) {
        rows.push(build_row(request, view, event.position, &event.name, event.occurred_ms)?);
    }
    rows.reverse();
    let is_repeated = |later: &DeliveryView, earlier: &DeliveryView| {
        later.position == earlier.position && later.result == earlier.result && later.result != "accepted"
    };
    let end = before.parse().unwrap_or(u64::MAX);
    let mut groups = log
        .chunk_by(is_repeated)
        .filter_map(|attempts| Some((attempts.first()?, attempts)))
        .filter(|(latest, _)| latest.number < end);
    let open_number = request.query_param("delivery").parse().ok();
    for (latest, attempts) in groups.by_ref().take(PAGE_SIZE) {
        let (tone, key) = match latest.result.as_str() {
            "accepted" => ("good", "subscriptions-accepted"),
            "rejected" => ("warn", "subscriptions-rejected"),
            _ if retried == Some(latest) && is_enabled(subscription) => ("bad", "subscriptions-retrying"),
            _ => ("bad", "subscriptions-failed"),
        };
        let effort = match attempts.len() {
            1 => format!("{} ms", latest.milliseconds),
            count => lang.with("subscriptions-attempts", "count", count),
        };
        let is_open = attempts.iter().any(|attempt| Some(attempt.number) == open_number);
        let toggled = if is_open { String::new() } else { latest.number.to_string() };
        let row = build_row(request, view, latest.position, &latest.event, latest.sent_ms)?;
        rows.push(DeliveryRow {
            badge: StatusBadge { tone, text: lang.text(key) },
            summary: format!("{} · {effort}", summarise_response(&latest.response)),
            toggle: Some((url(before, &toggled), latest.number)),
            body: row.body.filter(|_| subscription.kind == SubscriptionKind::Webhook),
            response: is_open.then(|| latest.response.clone()),
            ..row
        });
    }
    Ok(DeliveryTable { rows, older_url: groups.next().map(|(next, _)| url(&(next.number + 1).to_string(), "")) })
}
