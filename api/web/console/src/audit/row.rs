//! The rows of `audit_events.html`, the table that the audit log and the overview share.

use askama::filters::Safe;
use raft_store_core::AbortError;
use serde_json::Value;
use woad_identity::events::audit::AuditEventBody;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_ui::html::plain;
use woad_ui::time_format::FormattedTime;

use super::formatter::EventFormatter;
use super::rejections::RejectedAttempts;

/// The required actions that can interrupt a sign-in, each with its message key.
const REQUIRED_ACTIONS: [(AccessBlocker, &str); 7] = [
    (AccessBlocker::FactorNotVerified, "audit-action-verify-factor"),
    (AccessBlocker::FactorMissing, "audit-action-add-factor"),
    (AccessBlocker::TemporaryPassword, "audit-action-password"),
    (AccessBlocker::AupUnsigned, "audit-action-aup"),
    (AccessBlocker::ProfileIncomplete, "audit-action-profile"),
    (AccessBlocker::HookPending, "audit-action-hook"),
    (AccessBlocker::DeniedByRule, "user-failure-rule"),
];

pub(crate) struct AuditEventRow {
    /// The description with links, such as "Mira Vogt joined atlas".
    pub(crate) description: Safe<String>,
    /// The reason for a rejected or incomplete sign-in; otherwise empty.
    pub(crate) detail: String,
    pub(crate) is_rejection: bool,
    /// The actor, such as "Ada Falk" or "You".
    pub(crate) actor: Safe<String>,
    /// The name for the actor's avatar. Actors other than users have an icon instead.
    pub(crate) actor_name: Option<String>,
    pub(crate) actor_icon: &'static str,
    pub(crate) time: FormattedTime,
    /// The actor's IP address; empty if unknown.
    pub(crate) ip: String,
}

impl AuditEventRow {
    /// Builds the row of an event. `body` is `None` if it was erased.
    pub(super) fn from_event(
        formatter: &EventFormatter<'_, '_>,
        time: FormattedTime,
        body: Option<&AuditEventBody<'_>>,
    ) -> Result<Self, AbortError> {
        let lang = formatter.lang;
        let missing = body.and_then(|body| body.changes.get("missing")).and_then(Value::as_str);
        let action = REQUIRED_ACTIONS.iter().find(|(action, _)| Some(action.name()) == missing);
        let (kind, id) = body.map_or(("anonymous", ""), |body| (&*body.actor.kind, &*body.actor.id));
        Ok(Self {
            description: formatter.describe_event(body)?.html(lang),
            detail: action.map_or_default(|(_, key)| lang.text(key)),
            is_rejection: false,
            actor: formatter.describe_actor(body)?.html(lang),
            actor_name: if kind == "user" { Some(formatter.user_link(id)?.text) } else { None },
            actor_icon: match kind {
                "client" => "apps",
                "operator" => "server",
                "anonymous" => "user",
                _ => "again",
            },
            time,
            ip: body.and_then(|body| body.ip).map_or_default(|ip| ip.to_string()),
        })
    }

    pub(super) fn from_rejection(
        formatter: &EventFormatter<'_, '_>,
        time: FormattedTime,
        attempts: &RejectedAttempts,
    ) -> Result<Self, AbortError> {
        let lang = formatter.lang;
        Ok(Self {
            description: attempts.describe(formatter)?.html(lang),
            detail: attempts.detail(lang),
            is_rejection: true,
            actor: plain(&lang.text("audit-by-anonymous")),
            actor_name: None,
            actor_icon: "user",
            time,
            ip: attempts.network.clone(),
        })
    }
}
