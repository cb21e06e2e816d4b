//! Creates, updates, deletes, disables and enables event subscriptions.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{AbortError, ClusterLevel, DAY_MS, EvaluatedTx, Read, SealedValue, StoredRecord, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use url::Url;
use woad_identity::access::Permission;
use woad_identity::events::audit::EventName;
use woad_identity::events::subscription::{
    DeliveryCursor, DeliveryCursors, Subscription, Subscriptions, SubscriptionsOfRealm,
};
use woad_identity::{Caller, RealmId, RecordKey as _, unchecked};
use zeroize::Zeroizing;

use super::scim_settings::ScimSettings;
use woad_authorization::find;
use woad_authorization::{AuthorizationError, AuthorizationResult};

const MAX_SUBSCRIPTIONS: usize = 50;
/// Maximum number of event names, and of groups, in one subscription.
const MAX_LISTED: usize = 100;
const MAX_URL: usize = 2_048;
const MAX_TOKEN: usize = 4_096;
/// How long a webhook's previous key keeps signing alongside the new one.
const KEY_OVERLAP_MS: u64 = DAY_MS;
/// The prefix of a webhook key (Standard Webhooks).
const KEY_PREFIX: &str = "whsec_";

/// The delivery protocol of an event subscription.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ReceiverKind")]
pub enum SubscriptionKind {
    /// A webhook: each event is sent with a signature according to Standard Webhooks.
    #[default]
    Webhook,
    /// A Shared Signals stream: revoked sessions and changed credentials are pushed as Security Event Tokens (RFC
    /// 8935).
    Ssf,
    /// A SCIM target: users are provisioned in their current state (RFC 7644).
    Scim,
}

impl SubscriptionKind {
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
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Webhook, Self::Ssf, Self::Scim].into_iter().find(|kind| kind.name() == name)
    }

    pub(super) fn from_row(row: &Subscription) -> Result<Self, AbortError> {
        Self::from_name(&row.kind).ok_or_else(|| AbortError::corrupt("kind of a subscription"))
    }
}

/// The settings of an event subscription.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ReceiverFields")]
pub struct SetSubscriptionRequest {
    /// The delivery protocol.
    pub kind: SubscriptionKind,
    /// The HTTPS URL of the endpoint. For a SCIM target, the base URL under which `/Users` is found.
    pub url: String,
    /// For a webhook: the names of the audit events to send, or name prefixes that end with a dot. If empty, all events
    /// are sent.
    pub events: Vec<String>,
    /// A client ID. A Shared Signals stream requires it as the audience; a SCIM target receives every user who has a
    /// role in this client.
    #[serde(rename = "application")]
    pub client_id: Option<String>,
    /// For a SCIM target: the groups whose members it receives, by ID or full name.
    pub groups: Vec<String>,
    /// A webhook's signing key (`whsec_…`), or the bearer token for the other kinds. If omitted, the stored secret is
    /// kept, or a key is generated for a new webhook.
    pub secret: Option<String>,
    /// Generate a new key for a webhook. The previous key also signs for one more day.
    pub new_key: bool,
    /// For a SCIM target: the options to change.
    pub scim: ScimSettings,
}

impl std::fmt::Debug for SetSubscriptionRequest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SetSubscriptionRequest").field("kind", &self.kind).finish_non_exhaustive()
    }
}

pub(super) fn url_origin(url: &str) -> String {
    Url::parse(url).map_or_default(|url| url.origin().ascii_serialization())
}

impl SetSubscriptionRequest {
    /// Validates the settings and builds the record, without secrets and timestamps.
    fn validate(&self, read: &dyn Read, realm: &RealmId) -> AuthorizationResult<Subscription> {
        let is_bare = |url: &Url| url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
        let url = Url::parse(self.url.trim())
            .ok()
            .filter(|url| url.scheme() == "https" && is_bare(url) && self.url.len() <= MAX_URL);
        let url = url.ok_or_else(|| {
            AuthorizationError::invalid_field("url", "must be an https URL without user name, password or fragment")
        })?;
        let checks = [
            (
                self.kind != SubscriptionKind::Scim && self.scim != ScimSettings::default(),
                "scim",
                "only a SCIM target has these options",
            ),
            (
                self.kind != SubscriptionKind::Webhook && !self.events.is_empty(),
                "events",
                "only a webhook can filter events",
            ),
            (self.kind != SubscriptionKind::Webhook && self.new_key, "new_key", "only a webhook has a key"),
            (
                self.kind != SubscriptionKind::Scim && !self.groups.is_empty(),
                "groups",
                "only a SCIM target receives the members of groups",
            ),
            (
                self.kind == SubscriptionKind::Webhook && self.client_id.is_some(),
                "application",
                "a webhook does not belong to an application",
            ),
            (
                self.kind == SubscriptionKind::Ssf && self.client_id.is_none(),
                "application",
                "a Shared Signals stream needs a client as its audience",
            ),
            (
                self.kind == SubscriptionKind::Scim && url.query().is_some(),
                "url",
                "the URL of a SCIM target must not have a query",
            ),
        ];
        if let Some((_, field, reason)) = checks.into_iter().find(|(is_violated, ..)| *is_violated) {
            return AuthorizationError::invalid_field(field, reason).into_result();
        }
        if self.events.len().max(self.groups.len()) > MAX_LISTED {
            return AuthorizationError::LimitExceeded(MAX_LISTED, "events or groups in a subscription").into_result();
        }
        for name in &self.events {
            EventName::parse(name).map_err(|unknown| AuthorizationError::invalid_field("events", unknown))?;
        }
        let target_client = self.client_id.as_ref().map(|id| find::client(read, realm, id)).transpose()?;
        Ok(Subscription {
            kind: self.kind.name().to_owned(),
            url: url.into(),
            events: self.events.clone(),
            application: target_client.map_or_default(|client| client.client_id().to_string()),
            groups: self
                .groups
                .iter()
                .map(|name| Ok(find::group(read, realm, name)?.0.to_vec()))
                .collect::<AuthorizationResult<_>>()?,
            ..Subscription::default()
        })
    }

    /// Parses the supplied secret into the bytes that are used for delivery.
    fn parse_secret(&self) -> Result<Option<Zeroizing<Vec<u8>>>, AuthorizationError> {
        let Some(text) = self.secret.as_deref().map(str::trim) else { return Ok(None) };
        let (bytes, reason) = if self.kind == SubscriptionKind::Webhook {
            let key = BASE64_STANDARD.decode(text.strip_prefix(KEY_PREFIX).unwrap_or(text)).ok();
            (
                key.filter(|key| (24..=64).contains(&key.len())),
                "a webhook's key must be whsec_ followed by 24 to 64 bytes in Base64",
            )
        } else {
            let is_token = text.len() <= MAX_TOKEN && text.bytes().all(|byte| byte.is_ascii_graphic());
            (is_token.then(|| text.as_bytes().to_vec()), "a bearer token must be at most 4096 visible ASCII characters")
        };
        bytes
            .map(|bytes| Some(Zeroizing::new(bytes)))
            .ok_or_else(|| AuthorizationError::invalid_field("secret", reason))
    }
}

/// Decrypts a subscription's secret. The result is empty if the subscription has none.
pub(super) fn unseal_secret(
    read: &dyn Read,
    subscription_key: &(RealmId, String),
    sealed: &[u8],
) -> Result<Zeroizing<Vec<u8>>, AbortError> {
    if sealed.is_empty() {
        Ok(Zeroizing::default())
    } else {
        read.unseal::<Subscriptions>(subscription_key, &SealedValue(sealed.to_vec()))
    }
}

fn head_position(tx: &Tx<'_>, realm: &RealmId) -> Result<u64, AbortError> {
    Ok(EvaluatedTx::new(tx).before().audit_head(realm.as_str())?.count)
}

/// Creates a subscription, which receives events from now on, or replaces its settings. Returns a webhook's key if it
/// was generated from `random`; the key is not shown again.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &str,
    fields: &SetSubscriptionRequest,
    random: &[u8; 32],
    caller: &Caller,
) -> AuthorizationResult<Option<Zeroizing<String>>> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    if RealmId::parse(id).is_err() || id == "new" {
        return AuthorizationError::invalid_field(
            "id",
            "must consist of lower-case letters, digits and inner hyphens, and must not be the reserved word \"new\"",
        )
        .into_result();
    }
    let subscription_key = (realm.clone(), id.to_owned());
    let mut row = fields.validate(tx, realm)?;
    let new_secret = fields.parse_secret()?;
    let old = tx.get::<Subscriptions>(&subscription_key)?.map(|stored| stored.row);
    // The stored URL is parsed again, because an earlier release may have normalised it differently.
    let has_same_url = |stored: &str| Url::parse(stored).is_ok_and(|url| url.as_str() == row.url);
    match &old {
        None if tx.all::<SubscriptionsOfRealm>(realm)?.len() >= MAX_SUBSCRIPTIONS => {
            return AuthorizationError::LimitExceeded(MAX_SUBSCRIPTIONS, "event subscriptions").into_result();
        }
        // The IDs that one SCIM service assigned would identify different users at another.
        Some(old) if old.kind != row.kind || (fields.kind == SubscriptionKind::Scim && !has_same_url(&old.url)) => {
            return AuthorizationError::invalid_field(
                "url",
                "the kind of a subscription and the URL of a SCIM target cannot be changed: create another \
                 subscription",
            )
            .into_result();
        }
        Some(old)
            if fields.kind == SubscriptionKind::Ssf
                && !old.secret.is_empty()
                && new_secret.is_none()
                && url_origin(&old.url) != url_origin(&row.url) =>
        {
            return AuthorizationError::invalid_field(
                "secret",
                "the stored token is not sent to a different server: specify the token again",
            )
            .into_result();
        }
        _ => {}
    }
    let before = old.clone().unwrap_or_else(|| Subscription { created_ms: tx.now().0, ..Subscription::default() });
    let is_generated =
        fields.kind == SubscriptionKind::Webhook && new_secret.is_none() && (old.is_none() || fields.new_key);
    let secret = new_secret.or_else(|| is_generated.then(|| Zeroizing::new(random.to_vec())));
    let stored = unseal_secret(tx, &subscription_key, &before.secret)?;
    (row.secret, row.previous_secret, row.previous_secret_until_ms) = match secret.filter(|secret| *secret != stored) {
        None => (before.secret, before.previous_secret, before.previous_secret_until_ms),
        Some(new) if fields.kind == SubscriptionKind::Webhook => {
            (tx.seal::<Subscriptions>(&subscription_key, &new)?.0, before.secret, tx.now().plus_ms(KEY_OVERLAP_MS).0)
        }
        Some(new) => (tx.seal::<Subscriptions>(&subscription_key, &new)?.0, Vec::new(), 0),
    };
    row.created_ms = before.created_ms;
    if fields.kind == SubscriptionKind::Scim {
        row.scim = fields.scim.apply(old.as_ref(), tx.level())?;
    }
    if old.as_ref() == Some(&row) {
        return Ok(None);
    }
    let first = DeliveryCursor { position: head_position(tx, realm)?, ..DeliveryCursor::default() };
    // Retry immediately, because the change may have fixed the failure.
    let cursor = tx.get::<DeliveryCursors>(&subscription_key)?.map_or(Ok(first), |stored| {
        let is_disabled = stored.row.disabled || unchecked::is_pre_restore(tx, stored.revision)?;
        let mut cursor = DeliveryCursor { next_ms: 0, disabled: is_disabled, ..stored.row };
        if let (Some(streak), SubscriptionKind::Webhook) = (&mut cursor.rejection_streak, fields.kind) {
            streak.retry_ms = 0;
        }
        // With other options, the target may accept the users that it has rejected.
        Ok::<_, AbortError>(if row.scim == before.scim {
            cursor
        } else {
            DeliveryCursor { reconciled_ms: 0, reconcile_revision: 0, ..cursor }
        })
    })?;
    // Neither can fail with `DuplicateKeyError`: the tables have no unique index.
    let _ = tx.put::<DeliveryCursors>(subscription_key.clone(), cursor)?;
    let _ = tx.put::<Subscriptions>(subscription_key, row)?;
    unchecked::record_event(tx, &write_access, "receiver.set", id, json!({ "kind": fields.kind.name() }))?;
    Ok(is_generated.then(|| Zeroizing::new(format!("{KEY_PREFIX}{}", BASE64_STANDARD.encode(random)))))
}

/// Deletes a subscription. A SCIM target keeps the users that it already has.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let subscription_key = (realm.clone(), id.to_owned());
    if !tx.delete::<Subscriptions>(&subscription_key)? {
        return AuthorizationError::SubscriptionNotFound(find::truncate_for_error(id)).into_result();
    }
    tx.delete::<DeliveryCursors>(&subscription_key)?;
    Ok(unchecked::record_event(tx, &write_access, "receiver.delete", id, Value::Null)?)
}

pub(super) fn load(read: &dyn Read, realm: &RealmId, id: &str) -> AuthorizationResult<StoredRecord<Subscriptions>> {
    Ok(read
        .get::<Subscriptions>(&(realm.clone(), id.to_owned()))?
        .ok_or_else(|| AuthorizationError::SubscriptionNotFound(find::truncate_for_error(id)))?)
}

pub(super) fn load_cursor(
    read: &dyn Read,
    realm: &RealmId,
    id: &str,
) -> AuthorizationResult<StoredRecord<DeliveryCursors>> {
    Ok(read
        .get::<DeliveryCursors>(&(realm.clone(), id.to_owned()))?
        .ok_or_else(|| AuthorizationError::SubscriptionNotFound(find::truncate_for_error(id)))?)
}

/// Stops delivery to a subscription. Its cursor is kept.
pub fn disable(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let StoredRecord { key, row, .. } = load_cursor(tx, realm, id)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DeliveryCursors>(key, DeliveryCursor { disabled: true, ..row })?;
    Ok(unchecked::record_event(tx, &write_access, "receiver.switch_off", id, Value::Null)?)
}

/// Options for resuming delivery to a subscription.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ResumeReceiver")]
pub struct EnableSubscriptionRequest {
    /// Resume with the event after this position, to replay or skip events. If omitted, delivery resumes where it
    /// stopped.
    pub after: Option<u64>,
    /// Send all users to a SCIM target again.
    pub reconcile: bool,
}

/// Resumes delivery immediately.
pub fn enable(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &str,
    options: EnableSubscriptionRequest,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let StoredRecord { key, row, revision, .. } = load_cursor(tx, realm, id)?;
    let last = head_position(tx, realm)?;
    let position = options.after.or(row.rejection_streak.map(|streak| streak.after)).unwrap_or(row.position);
    if position > last {
        return AuthorizationError::invalid_field("after", format!("the last event is at position {last}"))
            .into_result();
    }
    // After a restore, the SCIM service has a later state of the users than the cluster.
    let (reconciled_ms, reconcile_revision) = if options.reconcile || unchecked::is_pre_restore(tx, revision)? {
        (0, 0)
    } else {
        (row.reconciled_ms, row.reconcile_revision)
    };
    let row = DeliveryCursor {
        position,
        disabled: false,
        failures: 0,
        failing_since_ms: 0,
        next_ms: 0,
        reconciled_ms,
        reconcile_revision,
        rejection_streak: None,
        last_error: String::new(),
        ..row
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DeliveryCursors>(key, row)?;
    Ok(unchecked::record_event(tx, &write_access, "receiver.switch_on", id, json!({ "position": position }))?)
}

/// Resumes delivery with the event at this position, or with an earlier one that is not delivered yet.
pub fn replay(tx: &mut Tx<'_>, realm: &RealmId, id: &str, position: u64, caller: &Caller) -> AuthorizationResult<()> {
    find::authorize(tx, realm, caller, Permission::Administer)?;
    let cursor = load_cursor(tx, realm, id)?.row;
    let after = cursor.rejection_streak.map_or(cursor.position, |streak| streak.after).min(position.saturating_sub(1));
    enable(tx, realm, id, EnableSubscriptionRequest { after: Some(after), reconcile: false }, caller)
}

/// Queues a test event for a webhook, and retries a failing delivery immediately.
pub fn request_test(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let StoredRecord { key, row, revision, .. } = load_cursor(tx, realm, id)?;
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return AuthorizationError::UpgradeNotFinalised.into_result();
    }
    if tx.get::<Subscriptions>(&key)?.is_none_or(|stored| stored.row.kind != SubscriptionKind::Webhook.name()) {
        return AuthorizationError::invalid_field("kind", "only a webhook can receive a test event").into_result();
    }
    if row.disabled || unchecked::is_pre_restore(tx, revision)? {
        return AuthorizationError::invalid_field("state", "the subscription is disabled: enable it first")
            .into_result();
    }
    if row.next_ms != 0 {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<DeliveryCursors>(key, DeliveryCursor { next_ms: 0, ..row })?;
    }
    Ok(unchecked::record_event(tx, &write_access, "receiver.test", id, Value::Null)?)
}
