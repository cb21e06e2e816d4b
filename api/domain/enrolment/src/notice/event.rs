//! The audit events that cause a notice.

use std::borrow::Cow;

use raft_store_core::audit::StoredEvent;
use serde::Deserialize;
use serde_json::Value;
use woad_identity::{ClientId, UserId};

/// An event that causes a notice, with the affected user or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum What {
    /// A user was suspended or resumed.
    Person { id: UserId, active: bool },
    /// A user's password was changed.
    Password(UserId),
    /// A user's second factors changed.
    Factors(UserId, FactorNews),
    /// A user signed in with a browser that they had not used before.
    NewBrowser(UserId),
    /// An account was converted to a service account, or back to a user account.
    ServiceAccount(UserId),
    /// A client was suspended or resumed.
    Client { id: ClientId, active: bool },
}

/// A change to a user's second factors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FactorNews {
    Added,
    Removed,
    /// New recovery codes were generated.
    Renewed,
    /// A recovery code was used.
    Recovered,
    /// A passkey's signature counter went backwards.
    Copied,
}

impl FactorNews {
    pub(super) const ALL: [Self; 5] = [Self::Added, Self::Removed, Self::Renewed, Self::Recovered, Self::Copied];

    /// Returns the name of the template variable that is true for this change.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Removed => "removed",
            Self::Renewed => "renewed",
            Self::Recovered => "recovered",
            Self::Copied => "copied",
        }
    }
}

/// The fields of an audit event that notices need.
#[derive(Deserialize)]
struct Said<'a> {
    #[serde(borrow)]
    what: Cow<'a, str>,
    actor: Actor<'a>,
    #[serde(borrow)]
    object: Cow<'a, str>,
    #[serde(default)]
    changes: Value,
}

#[derive(Deserialize)]
struct Actor<'a> {
    #[serde(borrow)]
    kind: Cow<'a, str>,
}

fn said(event: &StoredEvent) -> Option<Said<'_>> {
    serde_json::from_slice(&event.body).ok()
}

impl What {
    /// Classifies an audit event, or returns `None` if it causes no notice. `among` holds the surrounding events.
    pub(super) fn of(event: &StoredEvent, among: &[StoredEvent]) -> Option<Self> {
        let Said { what, actor, object, changes } = said(event)?;
        // The cluster's jobs send their own notifications.
        if actor.kind == "system" {
            return None;
        }
        let person = || UserId::parse(&object).ok();
        let client = || ClientId::parse(&object).ok();
        let is_of = |kind: &str| changes.get("kind").is_some_and(|known| known == kind);
        let factors = |news| person().map(|id| Self::Factors(id, news));
        match what.as_ref() {
            "user.add_factor" if is_of("recovery_codes") => factors(FactorNews::Renewed),
            "user.add_factor" => factors(FactorNews::Added),
            "user.remove_factor" => factors(FactorNews::Removed),
            "user.use_recovery_code" => factors(FactorNews::Recovered),
            "user.passkey_changed" if is_of("counter") => factors(FactorNews::Copied),
            "session.start" if changes.get("new_browser").is_some() => person().map(Self::NewBrowser),
            "user.suspend" => Some(Self::Person { id: person()?, active: false }),
            "user.restore" => Some(Self::Person { id: person()?, active: true }),
            "client.disable" => Some(Self::Client { id: client()?, active: false }),
            "client.enable" => Some(Self::Client { id: client()?, active: true }),
            "user.update" => {
                let fields = changes.get("fields").and_then(Value::as_array)?;
                let has = fields.iter().any(|field| field == "serviceAccount");
                person().filter(|_| has).map(Self::ServiceAccount)
            }
            // A temporary password is handed over directly, so it needs no notice.
            "user.set_password" if changes.get("temporary").is_none() => {
                // A user who used a link reads this mailbox, or got the link from its reader.
                let of_link = |other: &StoredEvent| {
                    other.index == event.index
                        && said(other).is_some_and(|said| said.what == "link.redeem" && said.object == object)
                };
                person().filter(|_| !among.iter().any(of_link)).map(Self::Password)
            }
            _ => None,
        }
    }
}
