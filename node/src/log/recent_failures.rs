//! Keeps the most recent failed requests in memory, with the reasons from the log, so that an operator who is given the
//! reference from an error page need not search each node's log.

use std::collections::VecDeque;
use std::fmt::{self, Write as _};
use std::time::SystemTime;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;
use tracing_subscriber::registry::LookupSpan;

/// The number of failed requests that are kept.
const MAX_REQUESTS: usize = 2_000;
/// The maximum number of reasons kept per request.
const MAX_REASONS: usize = 8;
/// The maximum length of a reason.
const MAX_REASON_CHARS: usize = 400;

/// The number of trailing characters of a request ID that error pages show. These are random and identify the request;
/// the start of the ID is a timestamp.
const REFERENCE_LEN: usize = 8;

struct FailedRequest {
    id: String,
    at_ms: u64,
    method: String,
    route: String,
    status: u64,
    reasons: Vec<String>,
}

impl FailedRequest {
    fn to_json(&self) -> Value {
        json!({
            "id": self.id, "at_ms": self.at_ms, "method": self.method, "route": self.route, "status": self.status,
            "reasons": self.reasons,
        })
    }
}

/// Process-wide, like the logger.
static FAILED_REQUESTS: Mutex<VecDeque<FailedRequest>> = Mutex::new(VecDeque::new());

/// Returns the details of a failed request, given its ID or the suffix that error pages show. Returns `None` if the
/// request is unknown.
#[must_use]
pub fn explain(reference: &str) -> Option<Value> {
    let requests = FAILED_REQUESTS.lock();
    let is_match = |failed: &&FailedRequest| reference.len() >= REFERENCE_LEN && failed.id.ends_with(reference);
    requests.iter().rev().find(is_match).map(FailedRequest::to_json)
}

/// Returns all recorded failed requests, newest first.
#[must_use]
pub fn failed_requests() -> Vec<Value> {
    FAILED_REQUESTS.lock().iter().rev().map(FailedRequest::to_json).collect()
}

/// The reasons logged so far for a span's request.
struct LoggedReasons(Vec<String>);

/// Collects an event's text: its message, then the other fields.
#[derive(Default)]
struct EventTextVisitor {
    message: String,
    fields: String,
}

impl Visit for EventTextVisitor {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        // Writing to a string cannot fail.
        let _ = match field.name() {
            "message" => write!(self.message, "{value:?}"),
            // These fields only classify the line for programs.
            "@type" | "category" => Ok(()),
            name => write!(self.fields, ", {name}: {value:?}"),
        };
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.record_debug(field, &format_args!("{value}"));
    }
}

/// Collects the text fields of an access log line.
#[derive(Default)]
struct AccessLogVisitor {
    id: String,
    method: String,
    route: String,
    status: u64,
}

impl Visit for AccessLogVisitor {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        match field.name() {
            "request_id" => self.id = format!("{value:?}"),
            "method" => self.method = format!("{value:?}"),
            "route" => self.route = format!("{value:?}"),
            _ => {}
        }
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.record_debug(field, &format_args!("{value}"));
    }
}

/// Reads only the status, which costs successful requests almost nothing.
#[derive(Default)]
struct StatusVisitor(u64);

impl Visit for StatusVisitor {
    fn record_debug(&mut self, _: &Field, _: &dyn fmt::Debug) {}

    fn record_u64(&mut self, field: &Field, value: u64) {
        if field.name() == "status" {
            self.0 = value;
        }
    }
}

/// A layer that records failed requests for [`explain`]. It sees only the events that `log.level` lets through.
#[derive(Clone, Copy, Debug)]
pub(super) struct FailedRequestsLayer;

impl<S: Subscriber + for<'a> LookupSpan<'a>> Layer<S> for FailedRequestsLayer {
    fn on_event(&self, event: &Event<'_>, context: Context<'_, S>) {
        let metadata = event.metadata();
        let request_span = || context.event_scope(event)?.find(|span| span.name() == "request");
        if metadata.target() == "woad::access" {
            let mut status = StatusVisitor::default();
            event.record(&mut status);
            if status.0 < 400 {
                return;
            }
            let mut access = AccessLogVisitor { status: status.0, ..AccessLogVisitor::default() };
            event.record(&mut access);
            let reasons = request_span().and_then(|span| span.extensions_mut().remove::<LoggedReasons>());
            record_failure(access, reasons.map_or_default(|LoggedReasons(texts)| texts));
        } else if (metadata.fields().field("reason").is_some() || *metadata.level() <= Level::WARN)
            && let Some(span) = request_span()
        {
            let mut text = EventTextVisitor::default();
            event.record(&mut text);
            let text: String = (text.message + &text.fields).chars().take(MAX_REASON_CHARS).collect();
            let mut extensions = span.extensions_mut();
            match extensions.get_mut::<LoggedReasons>() {
                Some(LoggedReasons(texts)) if texts.len() < MAX_REASONS => texts.push(text),
                Some(_) => {}
                None => extensions.insert(LoggedReasons(vec![text])),
            }
        }
    }
}

fn record_failure(access: AccessLogVisitor, reasons: Vec<String>) {
    let since_epoch = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let AccessLogVisitor { id, method, route, status } = access;
    let at_ms = u64::try_from(since_epoch.as_millis()).unwrap_or_default();
    let mut requests = FAILED_REQUESTS.lock();
    if requests.len() >= MAX_REQUESTS {
        requests.pop_front();
    }
    requests.push_back(FailedRequest { id, at_ms, method, route, status, reasons });
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::layer::SubscriberExt as _;

    use super::*;

    fn request(id: &str, status: u16, reason: Option<&str>) {
        let span = tracing::info_span!("request", %id);
        span.in_scope(|| {
            if let Some(reason) = reason {
                tracing::info_span!("inner").in_scope(|| tracing::info!(reason, client_id = "job", "rejected"));
            }
            tracing::info!(target: "woad::access", request_id = %id, route = "/token", method = %"POST", status);
        });
    }

    #[test]
    fn a_failed_request_is_explained_by_its_id() {
        let subscriber = tracing_subscriber::registry().with(FailedRequestsLayer);
        tracing::subscriber::with_default(subscriber, || {
            request("01a2935b-ff4b487e400e", 400, Some("expired"));
            request("01a2935b-ff4b487e400f", 200, Some("not asked for"));
            request("01a2935b-ff4b487e4010", 503, None);
        });
        let a = explain("01a2935b-ff4b487e400e").unwrap();
        assert_eq!(explain("487e400e"), Some(a.clone()), "the short ID on the error page finds the request");
        assert_eq!(explain("87e400e"), None, "a shorter suffix matches nothing");
        assert_eq!((&a["status"], &a["route"], &a["method"]), (&json!(400), &json!("/token"), &json!("POST")));
        assert_eq!(a["reasons"], json!(["rejected, reason: expired, client_id: job"]));
        assert_eq!(explain("487e400f"), None);
        assert_eq!(explain("487e4010").unwrap()["reasons"], json!([]));
    }
}
