//! Creates, updates, deletes, disables and enables event subscriptions.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Abort, Evaluated, Read, Sealed, Stored, Tx, View};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use url::Url;
use woad_identity::access::Right;
use woad_identity::audit::EventName;
use woad_identity::receiver::{Bookmark, Bookmarks, Receiver, Receivers, ReceiversOfRealm};
use woad_identity::{Caller, GroupId, RealmId, domain};
use zeroize::Zeroizing;

use woad_authorization::find;
use woad_authorization::{Done, Refused};

const MAX_RECEIVERS: usize = 50;
/// Maximum number of event names, and of groups, in one subscription.
const MAX_LISTED: usize = 100;
const MAX_URL: usize = 2_048;
const MAX_TOKEN: usize = 4_096;
/// How long a webhook's previous key keeps signing alongside the new one.
const FORMER_KEY_MS: u64 = 86_400_000;
/// The prefix of a webhook key (Standard Webhooks).
const KEY_PREFIX: &str = "whsec_";

/// The delivery protocol of an event subscription.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ReceiverKind")]
pub enum Kind {
    /// A webhook: each event is sent with a signature according to Standard Webhooks.
    #[default]
    Webhook,
    /// A Shared Signals stream: revoked sessions and changed credentials are pushed as Security Event Tokens (RFC
    /// 8935).
    Ssf,
    /// A SCIM target: users are provisioned in their current state (RFC 7644).
    Scim,
}

impl Kind {
    /// Returns the name used in APIs and stored records.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Webhook => "webhook",
            Self::Ssf => "ssf",
            Self::Scim => "scim",
        }
    }

    /// Returns the kind with this name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        [Self::Webhook, Self::Ssf, Self::Scim].into_iter().find(|kind| kind.name() == name)
    }

    pub(super) fn of(row: &Receiver) -> Result<Self, Abort> {
        Self::by_name(&row.kind).ok_or_else(|| Abort::corrupt("kind of a subscription"))
    }
}

/// The settings of an event subscription.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReceiverFields {
    /// The delivery protocol.
    pub kind: Kind,
    /// The HTTPS URL of the endpoint. For a SCIM target, the base URL under which `/Users` is found.
    pub url: String,
    /// For a webhook: the names of the audit events to send, or name prefixes that end with a dot. If empty, all events
    /// are sent.
    pub events: Vec<String>,
    /// A client ID. A Shared Signals stream requires it as the audience; a SCIM target receives every user who has a
    /// role in this client.
    pub application: Option<String>,
    /// For a SCIM target: the groups whose members it receives, by ID or full name.
    pub groups: Vec<String>,
    /// A webhook's signing key (`whsec_…`), or the bearer token for the other kinds. If omitted, the stored secret is
    /// kept, or a key is generated for a new webhook.
    pub secret: Option<String>,
    /// Generate a new key for a webhook. The previous key also signs for one more day.
    pub new_key: bool,
}

impl std::fmt::Debug for ReceiverFields {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ReceiverFields").field("kind", &self.kind).finish_non_exhaustive()
    }
}

fn origin(url: &str) -> String {
    Url::parse(url).map(|url| url.origin().ascii_serialization()).unwrap_or_default()
}

impl ReceiverFields {
    /// Validates the settings and builds the record, without secrets and timestamps.
    fn checked(&self, read: &impl Read, realm: &RealmId) -> Done<Receiver> {
        let is_bare = |url: &Url| url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
        let url = Url::parse(self.url.trim())
            .ok()
            .filter(|url| url.scheme() == "https" && is_bare(url) && self.url.len() <= MAX_URL);
        let url = url.ok_or_else(|| Refused::field("url", "must be an https URL without user name, password or fragment"))?;
        let faults = [
            (self.kind != Kind::Webhook && !self.events.is_empty(), "events", "only a webhook can filter events"),
            (self.kind != Kind::Webhook && self.new_key, "new_key", "only a webhook has a key"),
            (
                self.kind != Kind::Scim && !self.groups.is_empty(),
                "groups",
                "only a SCIM target receives the members of groups",
            ),
            (self.kind == Kind::Webhook && self.application.is_some(), "application", "a webhook does not belong to an application"),
            (
                self.kind == Kind::Ssf && self.application.is_none(),
                "application",
                "a Shared Signals stream needs a client as its audience",
            ),
            (self.kind == Kind::Scim && url.query().is_some(), "url", "the URL of a SCIM target must not have a query"),
        ];
        if let Some((_, field, why)) = faults.into_iter().find(|(is_so, ..)| *is_so) {
            return Refused::field(field, why).stop();
        }
        if self.events.len().max(self.groups.len()) > MAX_LISTED {
            return Refused::Limit(MAX_LISTED, "events or groups in a subscription").stop();
        }
        for name in &self.events {
            EventName::parse(name).map_err(|unknown| Refused::field("events", unknown))?;
        }
        let application = self.application.as_ref().map(|id| find::client(read, realm, id)).transpose()?;
        Ok(Receiver {
            kind: self.kind.name().to_owned(),
            url: url.into(),
            events: self.events.clone(),
            application: application.map(|client| client.key.1.to_string()).unwrap_or_default(),
            groups: self
                .groups
                .iter()
                .map(|name| Ok(find::group(read, realm, name)?.0.to_vec()))
                .collect::<Done<_>>()?,
            ..Receiver::default()
        })
    }

    /// Parses the supplied secret into the bytes that are used for delivery.
    fn secret(&self) -> Result<Option<Zeroizing<Vec<u8>>>, Refused> {
        let Some(text) = self.secret.as_deref().map(str::trim) else { return Ok(None) };
        let (bytes, why) = if self.kind == Kind::Webhook {
            let key = BASE64_STANDARD.decode(text.strip_prefix(KEY_PREFIX).unwrap_or(text)).ok();
            (key.filter(|key| (24..=64).contains(&key.len())), "a webhook's key must be whsec_ followed by 24 to 64 bytes in Base64")
        } else {
            let is_token = text.len() <= MAX_TOKEN && text.bytes().all(|byte| byte.is_ascii_graphic());
            (is_token.then(|| text.as_bytes().to_vec()), "a bearer token must be at most 4096 visible ASCII characters")
        };
        bytes.map(|bytes| Some(Zeroizing::new(bytes))).ok_or_else(|| Refused::field("secret", why))
    }
}

/// Decrypts a subscription's secret. The result is empty if the subscription has none.
pub(super) fn open(read: &impl Read, at: &(RealmId, String), sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, Abort> {
    if sealed.is_empty() { Ok(Zeroizing::default()) } else { read.open::<Receivers>(at, &Sealed(sealed.to_vec())) }
}

fn head(tx: &Tx<'_>, realm: &RealmId) -> Result<u64, Abort> {
    Ok(Evaluated::of(tx).before().audit_head(realm.as_str())?.count)
}

/// Creates a subscription, which receives events from now on, or replaces its settings. Returns a webhook's key if it
/// was generated from `random`; the key is not shown again.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (id, fields): (&str, &ReceiverFields),
    random: &[u8; 32],
    caller: &Caller,
) -> Done<Option<Zeroizing<String>>> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if RealmId::parse(id).is_err() || id == "new" {
        return Refused::field(
            "id",
            "must consist of lower-case letters, digits and inner hyphens, and must not be new",
        )
        .stop();
    }
    let (at, mut row, given) = ((realm.clone(), id.to_owned()), fields.checked(tx, realm)?, fields.secret()?);
    let old = tx.get::<Receivers>(&at)?.map(|stored| stored.row);
    match &old {
        None if tx.all::<ReceiversOfRealm>(realm)?.len() >= MAX_RECEIVERS => {
            return Refused::Limit(MAX_RECEIVERS, "receivers").stop();
        }
        // The IDs that one SCIM service assigned would identify different users at another.
        Some(old) if old.kind != row.kind || (fields.kind == Kind::Scim && old.url != row.url) => {
            return Refused::field(
                "url",
                "the kind of a subscription and the URL of a SCIM target cannot be changed: create another \
                 subscription",
            )
            .stop();
        }
        Some(old)
            if fields.kind == Kind::Ssf
                && !old.secret.is_empty()
                && given.is_none()
                && origin(&old.url) != origin(&row.url) =>
        {
            return Refused::field("secret", "the stored token is not sent to a different server: give it again").stop();
        }
        _ => {}
    }
    let before = old.clone().unwrap_or_else(|| Receiver { created_ms: tx.now().0, ..Receiver::default() });
    let is_made = fields.kind == Kind::Webhook && given.is_none() && (old.is_none() || fields.new_key);
    let secret = given.or_else(|| is_made.then(|| Zeroizing::new(random.to_vec())));
    let stored = open(tx, &at, &before.secret)?;
    (row.secret, row.former_secret, row.former_until_ms) = match secret.filter(|secret| *secret != stored) {
        None => (before.secret, before.former_secret, before.former_until_ms),
        Some(new) if fields.kind == Kind::Webhook => {
            (tx.seal::<Receivers>(&at, &new)?.0, before.secret, tx.now().plus_ms(FORMER_KEY_MS).0)
        }
        Some(new) => (tx.seal::<Receivers>(&at, &new)?.0, Vec::new(), 0),
    };
    row.created_ms = before.created_ms;
    if old.as_ref() == Some(&row) {
        return Ok(None);
    }
    let first = Bookmark { position: head(tx, realm)?, ..Bookmark::default() };
    // Retry immediately, because the change may have fixed the failure.
    let bookmark = tx.get::<Bookmarks>(&at)?.map_or(Ok(first), |stored| {
        let off = stored.row.off || domain::is_of_past_life(tx, stored.revision)?;
        Ok::<_, Abort>(Bookmark { next_ms: 0, off, ..stored.row })
    })?;
    // Neither can fail with `Taken`: the tables have no unique index.
    let _ = tx.put::<Bookmarks>(at.clone(), bookmark)?;
    let _ = tx.put::<Receivers>(at, row)?;
    domain::record(tx, &allowed, "receiver.set", id, json!({ "kind": fields.kind.name() }))?;
    Ok(is_made.then(|| Zeroizing::new(format!("{KEY_PREFIX}{}", BASE64_STANDARD.encode(random)))))
}

/// Deletes a subscription. A SCIM target keeps the users that it already has.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let at = (realm.clone(), id.to_owned());
    if !tx.delete::<Receivers>(&at)? {
        return Refused::NoReceiver(find::quoted(id)).stop();
    }
    tx.delete::<Bookmarks>(&at)?;
    Ok(domain::record(tx, &allowed, "receiver.delete", id, Value::Null)?)
}

fn bookmark(tx: &Tx<'_>, realm: &RealmId, id: &str) -> Done<Stored<Bookmarks>> {
    Ok(tx.get::<Bookmarks>(&(realm.clone(), id.to_owned()))?.ok_or_else(|| Refused::NoReceiver(find::quoted(id)))?)
}

/// Stops delivery to a subscription. Its cursor is kept.
pub fn switch_off(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let Stored { key, row, .. } = bookmark(tx, realm, id)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Bookmarks>(key, Bookmark { off: true, ..row })?;
    Ok(domain::record(tx, &allowed, "receiver.switch_off", id, Value::Null)?)
}

/// Options for resuming delivery to a subscription.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ResumeReceiver")]
pub struct Resume {
    /// Resume with the event after this position, to replay or skip events. If omitted, delivery resumes where it
    /// stopped.
    pub after: Option<u64>,
    /// Send all users to a SCIM target again.
    pub reconcile: bool,
}

/// Resumes delivery immediately.
pub fn switch_on(tx: &mut Tx<'_>, realm: &RealmId, id: &str, how: Resume, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let (Stored { key, row, revision, .. }, last) = (bookmark(tx, realm, id)?, head(tx, realm)?);
    let position = how.after.unwrap_or(row.position);
    if position > last {
        return Refused::field("after", format!("the last event is at position {last}")).stop();
    }
    // After a restore, the SCIM service has a later state of the users than the cluster.
    let reconciled_ms = if how.reconcile || domain::is_of_past_life(tx, revision)? { 0 } else { row.reconciled_ms };
    let row = Bookmark { position, off: false, failures: 0, failing_since_ms: 0, next_ms: 0, reconciled_ms, ..row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Bookmarks>(key, row)?;
    Ok(domain::record(tx, &allowed, "receiver.switch_on", id, json!({ "position": position }))?)
}

/// An event subscription and its delivery status. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ReceiverView {
    /// The subscription's ID.
    pub id: String,
    /// The delivery protocol.
    pub kind: Kind,
    /// The endpoint URL. Only administrators see the path, because it may contain a secret.
    pub url: String,
    /// The events that a webhook receives; empty for all events.
    pub events: Vec<String>,
    /// The client that the subscription belongs to.
    pub application: Option<String>,
    /// The groups whose members a SCIM target receives.
    pub groups: Vec<String>,
    /// `on`, `failing`, `off`, or `restored` (disabled since the cluster was restored from a backup).
    pub state: &'static str,
    /// The position of the last event that was fully processed.
    pub position: u64,
    /// The number of events after that position.
    pub behind: u64,
    /// The number of requests that the endpoint has accepted.
    pub delivered: u64,
    /// The time of the last accepted request.
    pub delivered_ms: Option<u64>,
    /// The reason why the last attempt failed.
    pub answer: Option<String>,
    /// The time of the next attempt.
    pub next_ms: Option<u64>,
    /// The time at which a SCIM target was last sent all users.
    pub reconciled_ms: Option<u64>,
}

/// Lists a realm's subscriptions, ordered by ID.
pub fn list(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Done<Vec<ReceiverView>> {
    find::may(view, realm, caller, Right::ReadRealm)?;
    let (administers, last) =
        (find::has(view, realm, caller, Right::Administer)?, view.audit_head(realm.as_str())?.count);
    let mut all = Vec::new();
    for Stored { key, row, .. } in view.all::<ReceiversOfRealm>(realm)? {
        let Stored { row: mark, revision, .. } =
            view.get::<Bookmarks>(&key)?.ok_or_else(|| Abort::corrupt("bookmark"))?;
        let state = match mark.failures {
            _ if mark.off => "off",
            _ if domain::is_of_past_life(view, revision)? => "restored",
            0 => "on",
            _ => "failing",
        };
        let names = row
            .groups
            .iter()
            .filter_map(|id| find::id(id))
            .map(|id| domain::group::full_name(view, realm, GroupId(id)));
        let time = |at: u64| (at != 0).then_some(at);
        all.push(ReceiverView {
            id: key.1,
            kind: Kind::of(&row)?,
            groups: names.filter_map(Result::transpose).collect::<Result<_, _>>()?,
            url: if administers { row.url } else { origin(&row.url) },
            events: row.events,
            application: Some(row.application).filter(|id| !id.is_empty()),
            state,
            position: mark.position,
            behind: last.saturating_sub(mark.position),
            delivered: mark.delivered,
            delivered_ms: time(mark.delivered_ms),
            answer: Some(mark.answer).filter(|answer| !answer.is_empty()),
            next_ms: time(mark.next_ms).filter(|_| state == "failing"),
            reconciled_ms: time(mark.reconciled_ms),
        });
    }
    Ok(all)
}
