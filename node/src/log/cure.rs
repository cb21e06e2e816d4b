//! For `woad dev`: follows a log line about a rejected redirect URI with the option that allows it.

use std::fmt;
use std::io::Write as _;

use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::layer::Context;

/// The log field that holds the URI that the application sent.
const URI: &str = "redirect_uri";

/// A layer that writes hints to the log's destination.
pub(super) struct Cures<W>(pub(super) W);

#[derive(Default)]
struct Sent(String);

impl Visit for Sent {
    fn record_debug(&mut self, _: &Field, _: &dyn fmt::Debug) {}

    fn record_str(&mut self, field: &Field, value: &str) {
        if field.name() == URI {
            value.clone_into(&mut self.0);
        }
    }
}

impl<S: Subscriber, W: for<'a> MakeWriter<'a> + 'static> Layer<S> for Cures<W> {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        if event.metadata().fields().field(URI).is_none() {
            return;
        }
        let mut sent = Sent::default();
        event.record(&mut sent);
        if let Some(told) = cure(&sent.0) {
            // If the log cannot be written, there is nowhere to report that.
            let _ = self.0.make_writer().write_all(told.as_bytes());
        }
    }
}

/// Formats the hint, with the option quoted for a shell. The query string is dropped, because the log omits it.
fn cure(uri: &str) -> Option<String> {
    let uri = uri.split('?').next().filter(|uri| !uri.is_empty() && uri.bytes().all(|byte| byte.is_ascii_graphic()))?;
    let uri = uri.replace('\'', r"'\''");
    Some(format!("  If that is your application, start with: woad dev --redirect-uri '{uri}'\n"))
}

#[cfg(test)]
mod tests {
    use super::cure;

    #[test]
    fn the_option_can_be_pasted_whatever_was_sent() {
        let told = |uri| cure(uri).unwrap_or_default();
        assert!(told("http://localhost:3000/cb?...").ends_with("--redirect-uri 'http://localhost:3000/cb'\n"));
        assert!(told("http://x/';id;'").contains(r"--redirect-uri 'http://x/'\'';id;'\'''"));
        assert_eq!((cure(""), cure("http://a b")), (None, None));
    }
}
