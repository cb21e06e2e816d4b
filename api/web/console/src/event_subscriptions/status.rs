//! Describes the delivery status of a subscription.

use woad_events::{Backlog, SubscriptionView};
use woad_ui::i18n::Lang;
use woad_ui::time_format;

/// The tone and text of a badge.
pub(super) struct StatusBadge {
    pub(super) tone: &'static str,
    pub(super) text: String,
}

/// The reason why events are not being delivered.
pub(super) struct StatusNotice {
    pub(super) title: String,
    pub(super) text: String,
}

pub(super) fn is_enabled(subscription: &SubscriptionView) -> bool {
    matches!(subscription.state, "on" | "failing")
}

pub(super) fn build_badge(lang: Lang, subscription: &SubscriptionView) -> StatusBadge {
    let (tone, key) = match subscription.state {
        "on" if subscription.next_ms.is_some() => ("warn", "subscriptions-delayed"),
        "on" => ("good", "subscriptions-on"),
        "failing" => ("bad", "subscriptions-failing"),
        _ => ("warn", "subscriptions-off"),
    };
    StatusBadge { tone, text: lang.text(key) }
}

pub(super) fn format_time_or_never(lang: Lang, time_ms: Option<u64>) -> String {
    time_ms.map_or_else(|| lang.text("subscriptions-never"), |ms| time_format::format_date_time(lang, ms).text)
}

/// Returns `None` while delivery works.
pub(super) fn build_notice(lang: Lang, subscription: &SubscriptionView, backlog: &Backlog) -> Option<StatusNotice> {
    let with_time = |key, ms| lang.with(key, "time", time_format::format_date_time(lang, ms).text);
    let title = match (subscription.state, backlog.failing_since_ms) {
        ("on", _) if subscription.next_ms.is_some() => lang.text("subscriptions-delayed-now"),
        ("on", _) => return None,
        ("failing", Some(ms)) => with_time("subscriptions-failing-since", ms),
        ("failing", None) => lang.text("subscriptions-failing-now"),
        ("restored", _) => lang.text("subscriptions-restored"),
        _ => lang.text("subscriptions-paused"),
    };
    let (key, count) = if backlog.is_complete {
        ("subscriptions-waiting", backlog.events.len())
    } else {
        ("subscriptions-behind", usize::try_from(subscription.pending_events).unwrap_or(usize::MAX))
    };
    let sentences = [
        (count != 0).then(|| lang.format_count(key, count)),
        subscription.next_ms.map(|ms| with_time("subscriptions-next", ms)),
        subscription.last_error.as_deref().map(|response| lang.with("subscriptions-answer", "answer", response)),
    ];
    Some(StatusNotice { title, text: sentences.into_iter().flatten().collect::<Vec<_>>().join(" ") })
}
