//! The audit events that cause a notice.

use std::borrow::Cow;
use std::net::IpAddr;

use raft_store_core::audit::StoredEvent;
use serde::Deserialize;
use serde_json::Value;
use woad_identity::authentication::session::SessionId;
use woad_identity::{ClientId, UserId};

/// An event that causes a notice, with the affected user or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum NoticeEvent {
    /// A user was suspended or resumed.
    UserStatusChanged { id: UserId, active: bool },
    /// A user's password was changed.
    PasswordChanged(UserId),
    /// A user's second factors changed.
    FactorsChanged(UserId, FactorChange),
    /// A user signed in with a browser that they had not used before.
    NewBrowser { id: UserId, session: Option<SessionId>, time_ms: u64, ip: Option<IpAddr> },
    /// An account was converted to a service account, or back to a user account.
    ServiceAccount(UserId),
    /// An administrator started to view a user's own pages.
    Viewed { id: UserId, time_ms: u64 },
    /// A certificate was linked to a user's account, or unlinked.
    CertificateChanged { id: UserId, is_linked: bool },
    /// A client was suspended or resumed.
    ClientStatusChanged { id: ClientId, active: bool },
}

/// A change to a user's second factors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FactorChange {
    Added,
    Removed,
    /// New recovery codes were generated.
    RecoveryCodesRenewed,
    /// A recovery code was used.
    RecoveryCodeUsed,
    /// A passkey's signature counter went backwards.
    PasskeyCopied,
}

impl FactorChange {
    pub(super) const ALL: [Self; 5] =
        [Self::Added, Self::Removed, Self::RecoveryCodesRenewed, Self::RecoveryCodeUsed, Self::PasskeyCopied];

    /// Returns the name of the template variable that is true for this change.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Removed => "removed",
            Self::RecoveryCodesRenewed => "renewed",
            Self::RecoveryCodeUsed => "recovered",
            Self::PasskeyCopied => "copied",
        }
    }
}

/// The fields of an audit event that notices need.
#[derive(Deserialize)]
struct AuditEventFields<'a> {
    #[serde(rename = "what", borrow)]
    event_name: Cow<'a, str>,
    actor: AuditActorFields<'a>,
    #[serde(rename = "address")]
    ip: Option<IpAddr>,
    #[serde(borrow)]
    object: Cow<'a, str>,
    #[serde(default)]
    changes: Value,
}

#[derive(Deserialize)]
struct AuditActorFields<'a> {
    #[serde(borrow)]
    kind: Cow<'a, str>,
}

fn parse_fields(event: &StoredEvent) -> Option<AuditEventFields<'_>> {
    serde_json::from_slice(&event.body).ok()
}

impl NoticeEvent {
    /// Classifies an audit event, or returns `None` if it causes no notice. `neighbours` holds the surrounding events.
    pub(super) fn from_audit_event(event: &StoredEvent, neighbours: &[StoredEvent]) -> Option<Self> {
        let AuditEventFields { event_name, actor, ip, object, changes } = parse_fields(event)?;
        // The cluster's jobs send their own notifications.
        if actor.kind == "system" {
            return None;
        }
        let user_id = || UserId::parse(&object).ok();
        let client_id = || ClientId::parse(&object).ok();
        let has_kind = |kind: &str| changes.get("kind").is_some_and(|candidate| candidate == kind);
        let factors_changed = |change| user_id().map(|id| Self::FactorsChanged(id, change));
        match event_name.as_ref() {
            "user.add_factor" if has_kind("recovery_codes") => factors_changed(FactorChange::RecoveryCodesRenewed),
            "user.add_factor" => factors_changed(FactorChange::Added),
            "user.remove_factor" => factors_changed(FactorChange::Removed),
            "user.use_recovery_code" => factors_changed(FactorChange::RecoveryCodeUsed),
            "user.passkey_changed" if has_kind("counter") => factors_changed(FactorChange::PasskeyCopied),
            "session.start" if changes.get("new_browser").is_some() => {
                let session = changes.get("session").and_then(Value::as_str).and_then(SessionId::parse);
                Some(Self::NewBrowser { id: user_id()?, session, time_ms: event.timestamp.0, ip })
            }
            "user.view_start" => Some(Self::Viewed { id: user_id()?, time_ms: event.timestamp.0 }),
            name @ ("user.link_identity" | "user.unlink_identity")
                if has_kind("certificate") && changes.get("existing").is_none() =>
            {
                Some(Self::CertificateChanged { id: user_id()?, is_linked: name == "user.link_identity" })
            }
            "user.suspend" => Some(Self::UserStatusChanged { id: user_id()?, active: false }),
            "user.restore" => Some(Self::UserStatusChanged { id: user_id()?, active: true }),
            "client.disable" => Some(Self::ClientStatusChanged { id: client_id()?, active: false }),
            "client.enable" => Some(Self::ClientStatusChanged { id: client_id()?, active: true }),
            "user.update" => {
                let fields = changes.get("fields").and_then(Value::as_array)?;
                let is_service_account_change = fields.iter().any(|field| field == "serviceAccount");
                user_id().filter(|_| is_service_account_change).map(Self::ServiceAccount)
            }
            // A temporary password is handed over directly, so it needs no notice.
            "user.set_password" if changes.get("temporary").is_none() => {
                // A user who used a link reads this mailbox, or got the link from its reader.
                let is_link_redemption = |other: &StoredEvent| {
                    other.index == event.index
                        && parse_fields(other)
                            .is_some_and(|parsed| parsed.event_name == "link.redeem" && parsed.object == object)
                };
                user_id().filter(|_| !neighbours.iter().any(is_link_redemption)).map(Self::PasswordChanged)
            }
            _ => None,
        }
    }
}
