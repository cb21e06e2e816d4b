//! For `woad dev`: follows a log line about a rejected redirect URI with the option that allows it.

use std::fmt;
use std::io::Write as _;

use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::layer::Context;

/// The log field that holds the URI that the application sent.
const REDIRECT_URI_FIELD: &str = "redirect_uri";

/// A layer that writes hints to the log's destination.
pub(super) struct DevHintsLayer<W>(pub(super) W);

#[derive(Default)]
struct RedirectUriVisitor(String);

impl Visit for RedirectUriVisitor {
    fn record_debug(&mut self, _: &Field, _: &dyn fmt::Debug) {}

    fn record_str(&mut self, field: &Field, value: &str) {
        if field.name() == REDIRECT_URI_FIELD {
            value.clone_into(&mut self.0);
        }
    }
}

impl<S: Subscriber, W: for<'a> MakeWriter<'a> + 'static> Layer<S> for DevHintsLayer<W> {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        if event.metadata().fields().field(REDIRECT_URI_FIELD).is_none() {
            return;
        }
        let mut visitor = RedirectUriVisitor::default();
        event.record(&mut visitor);
        if let Some(hint) = format_hint(&visitor.0) {
            // If the log cannot be written, there is nowhere to report that.
            let _ = self.0.make_writer().write_all(hint.as_bytes());
        }
    }
}

/// Formats the hint, with the option quoted for a shell. The query string is dropped, because the log omits it.
fn format_hint(uri: &str) -> Option<String> {
    let uri = uri.split('?').next().filter(|uri| !uri.is_empty() && uri.bytes().all(|byte| byte.is_ascii_graphic()))?;
    let uri = uri.replace('\'', r"'\''");
    Some(format!("  If that is your application, start with: woad dev --redirect-uri '{uri}'\n"))
}

#[cfg(test)]
mod tests {
    use super::format_hint;

    #[test]
    fn hint_is_safe_to_paste_for_any_uri() {
        let hint = |uri| format_hint(uri).unwrap_or_default();
        assert!(hint("http://localhost:3000/cb?...").ends_with("--redirect-uri 'http://localhost:3000/cb'\n"));
        assert!(hint("http://x/';id;'").contains(r"--redirect-uri 'http://x/'\'';id;'\'''"));
        assert_eq!((format_hint(""), format_hint("http://a b")), (None, None));
    }
}
