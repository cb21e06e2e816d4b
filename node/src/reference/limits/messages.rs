//! Limits on emails and webhooks.

use woad_enrolment::invitation::link;
use woad_identity::events::outbox;
use woad_identity::lifecycle::email_rate_limit;

use super::LimitRow;
use super::units::{format_bytes, format_duration};

pub(super) fn list_limits() -> Vec<LimitRow> {
    let webhooks = woad_outgoing::RequestPurpose::Webhooks;
    vec![
        ("Webhook timeout", format_duration(webhooks.timeout()), "the endpoint may never respond"),
        (
            "Concurrent emails, excluding stalled ones",
            crate::jobs::MAX_CONCURRENT_EMAILS.to_string(),
            "few mail servers accept more connections from one sender",
        ),
        (
            "Concurrent emails, including stalled ones",
            crate::jobs::MAX_SMTP_CONNECTIONS.to_string(),
            "an email counts as stalled 2 s after the server accepts the sender, and must not delay others",
        ),
        (
            "Concurrent webhooks",
            format!("{} to {}", woad_outgoing::MIN_DELIVERY_CONNECTIONS, crate::resources::MAX_DELIVERY_CONNECTIONS),
            "depends on the open file limit and the available memory",
        ),
        (
            "Concurrent webhooks per realm and server",
            crate::jobs::WEBHOOKS_PER_QUEUE.to_string(),
            "the server may never respond",
        ),
        (
            "Connections beyond the limit of a full pool, one for each realm",
            woad_outgoing::OVERFLOW_CONNECTIONS.to_string(),
            "realms with hanging servers must not keep another realm from its turn",
        ),
        (
            "Emails to one recipient triggered by anonymous requests",
            format!("{}, then one every 20 min", email_rate_limit::ADDRESS_BURST),
            "enough for a lost link, but not for a flood",
        ),
        (
            "Emails triggered by anonymous requests from one network",
            format!("{}, then one every 30 s", email_rate_limit::NETWORK_BURST),
            "a whole class may register from one network",
        ),
        (
            "Size of a custom email template",
            format_bytes(woad_enrolment::email::MAX_SOURCE_BYTES),
            "enough for any email of a readable length",
        ),
        ("Uses of an invitation link", link::MAX_USES.to_string(), "limits the effect of a leaked link"),
        ("Lifetime of an invitation link", format!("{} days", link::MAX_DAYS), "enough for an academic year"),
        (
            "Queue length at which urgent, notice, lifecycle and bulk messages are rejected, per realm and destination",
            outbox::Priority::ALL
                .iter()
                .filter_map(|priority| Some(priority.budget()?.to_string()))
                .collect::<Vec<_>>()
                .join(", "),
            "a mail server outage must not fill the disks, and reminders must not crowd out password links",
        ),
        (
            "Size of a message's content",
            format_bytes(outbox::MAX_CONTENT_BYTES),
            "a message is written in the same transaction as its cause",
        ),
        (
            "Time for which delivery of an email or test webhook is retried",
            format_duration(outbox::RETRY_PERIOD),
            "a server may be down over a long weekend",
        ),
        (
            "Time for which a finished message stays listed",
            format_duration(outbox::RETENTION),
            "an operator may need to check whether a message was delivered",
        ),
    ]
}
