//! Setting up receivers, and switching them off and on.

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
/// Of a receiver's events, and of its groups.
const MAX_LISTED: usize = 100;
const MAX_URL: usize = 2_048;
const MAX_TOKEN: usize = 4_096;
/// How long a webhook's former key signs as well.
const FORMER_KEY_MS: u64 = 86_400_000;
/// What a webhook's key begins with (Standard Webhooks).
const KEY_PREFIX: &str = "whsec_";

/// How a receiver is told.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ReceiverKind")]
pub enum Kind {
    /// Each event, signed as Standard Webhooks says.
    #[default]
    Webhook,
    /// Ended sessions and changed credentials, as Security Event Tokens that are pushed (Shared Signals, RFC 8935).
    Ssf,
    /// People as they are now (RFC 7644).
    Scim,
}

impl Kind {
    /// Its name in APIs and records.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Webhook => "webhook",
            Self::Ssf => "ssf",
            Self::Scim => "scim",
        }
    }

    /// The one of that name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        [Self::Webhook, Self::Ssf, Self::Scim].into_iter().find(|kind| kind.name() == name)
    }

    pub(super) fn of(row: &Receiver) -> Result<Self, Abort> {
        Self::by_name(&row.kind).ok_or_else(|| Abort::corrupt("kind of a receiver"))
    }
}

/// A receiver as it is set up.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReceiverFields {
    /// How it is told.
    pub kind: Kind,
    /// An https address. Of a SCIM service: the one below which `/Users` is.
    pub url: String,
    /// For a webhook: names of audit events, or their beginnings with the dot. None: all.
    pub events: Vec<String>,
    /// A client's id. Shared Signals need it as their audience; a SCIM service gets everybody who has a role there.
    pub application: Option<String>,
    /// For a SCIM service: groups whose members it gets, by id or full name.
    pub groups: Vec<String>,
    /// A webhook's key (`whsec_…`), or the bearer token for the others. Without it the stored one stays, or a key is made.
    pub secret: Option<String>,
    /// Make a new key for a webhook. The former one signs as well for a day.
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
    /// The record, without secrets and times.
    fn checked(&self, read: &impl Read, realm: &RealmId) -> Done<Receiver> {
        let is_bare = |url: &Url| url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
        let url = Url::parse(self.url.trim())
            .ok()
            .filter(|url| url.scheme() == "https" && is_bare(url) && self.url.len() <= MAX_URL);
        let url = url.ok_or_else(|| Refused::field("url", "an https address without user and password is needed"))?;
        let faults = [
            (self.kind != Kind::Webhook && !self.events.is_empty(), "events", "only a webhook chooses events"),
            (self.kind != Kind::Webhook && self.new_key, "new_key", "only a webhook has a key"),
            (
                self.kind != Kind::Scim && !self.groups.is_empty(),
                "groups",
                "only a SCIM service gets the members of groups",
            ),
            (self.kind == Kind::Webhook && self.application.is_some(), "application", "a webhook belongs to none"),
            (
                self.kind == Kind::Ssf && self.application.is_none(),
                "application",
                "Shared Signals need a client as their audience",
            ),
            (self.kind == Kind::Scim && url.query().is_some(), "url", "that of a SCIM service has no query"),
        ];
        if let Some((_, field, why)) = faults.into_iter().find(|(is_so, ..)| *is_so) {
            return Refused::field(field, why).stop();
        }
        if self.events.len().max(self.groups.len()) > MAX_LISTED {
            return Refused::Limit(MAX_LISTED, "events or groups of a receiver").stop();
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

    /// The secret that was given, as it is used.
    fn secret(&self) -> Result<Option<Zeroizing<Vec<u8>>>, Refused> {
        let Some(text) = self.secret.as_deref().map(str::trim) else { return Ok(None) };
        let (bytes, why) = if self.kind == Kind::Webhook {
            let key = BASE64_STANDARD.decode(text.strip_prefix(KEY_PREFIX).unwrap_or(text)).ok();
            (key.filter(|key| (24..=64).contains(&key.len())), "a webhook's key is whsec_ and 24 to 64 bytes in Base64")
        } else {
            let is_token = text.len() <= MAX_TOKEN && text.bytes().all(|byte| byte.is_ascii_graphic());
            (is_token.then(|| text.as_bytes().to_vec()), "a bearer token has at most 4096 visible ASCII characters")
        };
        bytes.map(|bytes| Some(Zeroizing::new(bytes))).ok_or_else(|| Refused::field("secret", why))
    }
}

/// A secret of a receiver; empty: it has none.
pub(super) fn open(read: &impl Read, at: &(RealmId, String), sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, Abort> {
    if sealed.is_empty() { Ok(Zeroizing::default()) } else { read.open::<Receivers>(at, &Sealed(sealed.to_vec())) }
}

fn head(tx: &Tx<'_>, realm: &RealmId) -> Result<u64, Abort> {
    Ok(Evaluated::of(tx).before().audit_head(realm.as_str())?.count)
}

/// Makes a receiver, which gets what happens from now on, or replaces its settings. Answers with a webhook's key if it was made of
/// `random`: it is not shown again.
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
            "lower-case letters, digits and inner hyphens are needed, and another word than new",
        )
        .stop();
    }
    let (at, mut row, given) = ((realm.clone(), id.to_owned()), fields.checked(tx, realm)?, fields.secret()?);
    let old = tx.get::<Receivers>(&at)?.map(|stored| stored.row);
    match &old {
        None if tx.all::<ReceiversOfRealm>(realm)?.len() >= MAX_RECEIVERS => {
            return Refused::Limit(MAX_RECEIVERS, "receivers").stop();
        }
        // The ids that one service gave would name other people at another.
        Some(old) if old.kind != row.kind || (fields.kind == Kind::Scim && old.url != row.url) => {
            return Refused::field(
                "url",
                "a receiver keeps its kind, and a SCIM service its address: make another one",
            )
            .stop();
        }
        Some(old)
            if fields.kind == Kind::Ssf
                && !old.secret.is_empty()
                && given.is_none()
                && origin(&old.url) != origin(&row.url) =>
        {
            return Refused::field("secret", "the token is not sent to another server: give it again").stop();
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
    // What was mended is tried at once.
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

/// Deletes a receiver. A SCIM service keeps the people that it has.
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

/// Sends nothing more to a receiver. Its bookmark stays.
pub fn switch_off(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let Stored { key, row, .. } = bookmark(tx, realm, id)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Bookmarks>(key, Bookmark { off: true, ..row })?;
    Ok(domain::record(tx, &allowed, "receiver.switch_off", id, Value::Null)?)
}

/// How a receiver goes on.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ResumeReceiver")]
pub struct Resume {
    /// With the event after this position, to replay or to skip. Without it: where it stopped.
    pub after: Option<u64>,
    /// Send a SCIM service everybody anew.
    pub reconcile: bool,
}

/// Goes on sending, at once.
pub fn switch_on(tx: &mut Tx<'_>, realm: &RealmId, id: &str, how: Resume, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let (Stored { key, row, revision, .. }, last) = (bookmark(tx, realm, id)?, head(tx, realm)?);
    let position = how.after.unwrap_or(row.position);
    if position > last {
        return Refused::field("after", format!("the last event is at position {last}")).stop();
    }
    // After a restore the service has people as they were later.
    let reconciled_ms = if how.reconcile || domain::is_of_past_life(tx, revision)? { 0 } else { row.reconciled_ms };
    let row = Bookmark { position, off: false, failures: 0, failing_since_ms: 0, next_ms: 0, reconciled_ms, ..row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Bookmarks>(key, row)?;
    Ok(domain::record(tx, &allowed, "receiver.switch_on", id, json!({ "position": position }))?)
}

/// A receiver, and how it fares. Times are ms since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ReceiverView {
    /// Its id.
    pub id: String,
    /// How it is told.
    pub kind: Kind,
    /// Where. Only administrators see the path, which may hold a secret.
    pub url: String,
    /// The events that a webhook gets; none: all.
    pub events: Vec<String>,
    /// The client that it belongs to.
    pub application: Option<String>,
    /// The groups whose members a SCIM service gets.
    pub groups: Vec<String>,
    /// `on`, `failing`, `off`, or `restored`: off since the cluster was restored from a backup.
    pub state: &'static str,
    /// The last event that it is through with.
    pub position: u64,
    /// Events after that one.
    pub behind: u64,
    /// Requests that it has taken.
    pub delivered: u64,
    /// When it took the last one.
    pub delivered_ms: Option<u64>,
    /// Why the last attempt failed.
    pub answer: Option<String>,
    /// When the next one is made.
    pub next_ms: Option<u64>,
    /// When a SCIM service was last sent everybody.
    pub reconciled_ms: Option<u64>,
}

/// A realm's receivers, by id.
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
