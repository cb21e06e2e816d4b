//! Describes rejected attempts. One event holds all that a node rejected within a few seconds.

use raft_store_core::AbortError;
use serde::Deserialize;
use serde_json::Value;
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::events::audit::AuditEventBody;
use woad_identity::events::rejection::RejectionKind;
use woad_ui::i18n::Lang;

use super::formatter::{EventFormatter, EventMessage};
use crate::users::detail::recent_sign_ins::failure_key;

/// The name of the event that holds rejected attempts.
pub(super) const REJECTION_EVENT: &str = "refused";

/// The rejected attempts with the same subject, reason and network.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct RejectedAttempts {
    kind: String,
    /// The ID of the user or client; empty if unknown.
    pub(super) subject: String,
    reason: String,
    /// The name of the sign-in rule that stopped the user; empty if none did.
    rule: String,
    /// The name of the hook that stopped the user; empty if none did.
    hook: String,
    pub(super) network: String,
    count: usize,
}

impl RejectedAttempts {
    /// Lists the attempts in an event. Returns `None` for any other kind of event.
    pub(super) fn list(body: &AuditEventBody<'_>) -> Option<Vec<Self>> {
        if body.event_name != REJECTION_EVENT {
            return None;
        }
        let listed = body.changes.get("refused").and_then(Value::as_array).into_iter().flatten();
        let overflow =
            body.changes.get("others").and_then(Value::as_object).into_iter().flatten().map(|(kind, count)| Self {
                kind: kind.clone(),
                count: usize::deserialize(count).unwrap_or_default(),
                ..Self::default()
            });
        Some(listed.filter_map(|entry| Self::deserialize(entry).ok()).chain(overflow).collect())
    }

    pub(super) fn is_sign_in(&self) -> bool {
        [RejectionKind::SignIn, RejectionKind::SignInDelayed].iter().any(|kind| kind.name() == self.kind)
    }

    pub(super) fn describe(&self, formatter: &EventFormatter<'_, '_>) -> Result<EventMessage, AbortError> {
        let (message, names) = match (self.is_sign_in(), self.subject.as_str()) {
            (true, "") => ("audit-rejected-unknown-user", Vec::new()),
            (true, id) => ("audit-rejected-user", vec![("user", formatter.user_link(id)?)]),
            (false, "") => ("audit-rejected", Vec::new()),
            (false, id) => ("audit-rejected-client", vec![("client", formatter.client_link(id)?)]),
        };
        Ok(EventMessage { message, names })
    }

    /// Returns the reason and the rule or hook, if they were recorded, and the number of attempts.
    pub(super) fn detail(&self, lang: Lang) -> String {
        let throttled = (self.kind == RejectionKind::SignInDelayed.name()).then_some(SignInFailure::Throttled);
        let attempts = lang.format_count("audit-attempts", self.count);
        let reason = SignInFailure::from_name(&self.reason).or(throttled).map(|reason| lang.text(failure_key(reason)));
        let parts = [reason.as_deref().unwrap_or_default(), &self.rule, &self.hook, &attempts];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
    }
}
