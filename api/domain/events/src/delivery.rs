//! Determines which subscriptions are due, and records the result of each delivery attempt.

use raft_store_core::{
    AbortError, ClusterLevel, DAY_MS, Read, Revision, StoredRecord, Timestamp, Tx, TxDecision, View,
};
use serde_json::json;
use woad_enrolment::email::{self, EmailKind, EmailRequest};
use woad_identity::events::delivery_log::Delivery;
use woad_identity::events::subscription::{
    DeliveryCursor, DeliveryCursors, RejectionStreak, Subscriptions, SubscriptionsOfRealm,
};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::{Caller, RealmId, unchecked};
use zeroize::Zeroizing;

use super::delivery_log::{self, shorten_response};
use super::subscription::{SubscriptionKind, unseal_secret};

/// A subscription is disabled after failing for this long, which is more than a long weekend.
const DISABLE_AFTER_MS: u64 = 4 * DAY_MS;
/// The maximum delay between two attempts. The first delay is one second, and each later one doubles.
const MAX_BACKOFF_MS: u64 = 3_600_000;
/// The longest delay that an endpoint can ask for.
const MAX_RETRY_AFTER_MS: u64 = DAY_MS;
/// The minimum delay after status 429. A shorter one earns so few requests that many of them would be rejected.
const MIN_RATE_LIMIT_DELAY_MS: u64 = 3_000;
/// An endpoint that has rejected this many events in a row is failing.
const FAILING_STREAK_LENGTH: u32 = 5;

/// A realm ID and a subscription ID.
pub type SubscriptionKey = (RealmId, String);

/// A subscription that is ready for delivery.
pub struct DeliveryTarget {
    /// The delivery protocol.
    pub kind: SubscriptionKind,
    /// The subscription's position and delivery state.
    pub cursor: DeliveryCursor,
    /// Whether the cluster's level allows the delivery log, groups and the later fields of the records.
    pub is_upgraded: bool,
    pub(super) realm: StoredRecord<Realms>,
    pub(super) subscription: StoredRecord<Subscriptions>,
    /// A webhook's signing keys, or a bearer token.
    pub(super) secrets: Vec<Zeroizing<Vec<u8>>>,
    /// The revision of the cursor record.
    revision: Revision,
}

/// Returns a subscription's cursor, unless the subscription is disabled or backing off. A restored cluster may be a
/// test copy, so it delivers nothing until an administrator enables the subscription again.
fn find_ready_cursor(
    read: &dyn Read,
    key: &SubscriptionKey,
) -> Result<Option<StoredRecord<DeliveryCursors>>, AbortError> {
    let Some(cursor) = read.get::<DeliveryCursors>(key)? else { return Ok(None) };
    Ok((!cursor.row.disabled
        && cursor.row.next_ms <= read.now().0
        && !unchecked::is_pre_restore(read, cursor.revision)?)
    .then_some(cursor))
}

/// Lists a realm's subscriptions, each with its kind and whether it has pending events or an unfinished reconciliation.
/// The kind is `None` for a subscription that is disabled or backing off after a failure.
pub fn list_due(
    view: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<(SubscriptionKey, Option<SubscriptionKind>, bool)>, AbortError> {
    let mut targets = Vec::new();
    if view.level() < ClusterLevel::RELEASE_0_3 {
        return Ok(targets);
    }
    for subscription in view.all::<SubscriptionsOfRealm>(realm)? {
        let kind = SubscriptionKind::from_row(&subscription.row)?;
        let last = view.audit_head(realm.as_str())?.count;
        let cursor = find_ready_cursor(view, &subscription.key)?;
        let has_pending = cursor.as_ref().is_some_and(|cursor| {
            cursor.row.position < last
                || cursor.row.rejection_streak.is_some_and(|streak| streak.retry_ms <= view.now().0)
                || (kind == SubscriptionKind::Scim && cursor.row.reconciled_ms == 0)
        });
        targets.push((subscription.key, cursor.map(|_| kind), has_pending));
    }
    Ok(targets)
}

impl DeliveryTarget {
    /// Loads a subscription for delivery. Returns `None` if it is deleted, disabled or backing off.
    pub fn load(read: &dyn Read, key: &SubscriptionKey) -> Result<Option<Self>, AbortError> {
        let (Some(cursor), Some(subscription), Some(realm)) =
            (find_ready_cursor(read, key)?, read.get::<Subscriptions>(key)?, realm::get(read, &key.0)?)
        else {
            return Ok(None);
        };
        let previous_secret =
            (subscription.row.previous_secret_until_ms > read.now().0).then_some(&subscription.row.previous_secret);
        let mut secrets = [&subscription.row.secret]
            .into_iter()
            .chain(previous_secret)
            .map(|sealed| unseal_secret(read, key, sealed))
            .collect::<Result<Vec<_>, _>>()?;
        secrets.retain(|secret| !secret.is_empty());
        Ok(Some(Self {
            kind: SubscriptionKind::from_row(&subscription.row)?,
            cursor: cursor.row,
            is_upgraded: read.level() >= ClusterLevel::RELEASE_0_4,
            realm,
            subscription,
            secrets,
            revision: cursor.revision,
        }))
    }

    /// Returns whether the subscription and its cursor are unchanged since they were loaded: it has not been edited or
    /// deleted, and no other leader has delivered to it.
    pub fn is_current(&self, read: &dyn Read) -> Result<bool, AbortError> {
        let key = &self.subscription.key;
        Ok(read.get::<DeliveryCursors>(key)?.is_some_and(|cursor| cursor.revision == self.revision)
            && read
                .get::<Subscriptions>(key)?
                .is_some_and(|subscription| subscription.revision == self.subscription.revision))
    }

    /// Returns the ID of the subscription's realm.
    #[must_use]
    pub fn realm_id(&self) -> &str {
        self.realm.key.as_str()
    }

    /// Returns the endpoint URL.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.subscription.row.url
    }

    /// Returns the `Authorization` header value, if the subscription has a bearer token.
    #[must_use]
    pub fn authorization_header(&self) -> Option<Zeroizing<String>> {
        let token = self.secrets.first().filter(|_| self.kind != SubscriptionKind::Webhook)?;
        Some(Zeroizing::new(format!("Bearer {}", String::from_utf8_lossy(token))))
    }

    /// Returns the keys that sign a webhook.
    pub fn signing_keys(&self) -> impl Iterator<Item = &[u8]> {
        self.secrets.iter().filter(|_| self.kind == SubscriptionKind::Webhook).map(|key| key.as_slice())
    }
}

/// The result of one round of delivery.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeliveryAttempt {
    /// The position of the last event that was fully processed.
    pub position: u64,
    /// The number of requests that the endpoint accepted.
    pub delivered: u64,
    /// The reason why the next request failed.
    pub failure: Option<String>,
    /// The start time of a full reconciliation that finished in this attempt.
    pub reconcile_started_at: Option<Timestamp>,
    /// The revision at which the running full reconciliation started; zero if none runs.
    pub reconcile_revision: u64,
    /// The delay that the endpoint asked for with `Retry-After`, in milliseconds.
    pub retry_after_ms: u64,
    /// The events that the endpoint has rejected since it last accepted one.
    pub rejection_streak: Option<RejectionStreak>,
    /// The new entries of the delivery log.
    pub log: Vec<Delivery>,
    /// The position of an event that a webhook accepted ahead of earlier ones in this attempt.
    pub reordered_position: Option<u64>,
    /// The latest response of a SCIM target that fails for one item after another. Delivery does not pause for it.
    pub item_failure: Option<String>,
}

impl DeliveryAttempt {
    /// Starts an attempt at the target's current position.
    #[must_use]
    pub fn start(target: &DeliveryTarget) -> Self {
        let DeliveryCursor { position, reconcile_revision, rejection_streak, .. } = target.cursor;
        Self { position, reconcile_revision, rejection_streak, ..Self::default() }
    }

    /// Returns whether the endpoint rejects one item after another.
    #[must_use]
    pub fn rejects_everything(&self) -> bool {
        self.item_failure.is_some()
            || (!self.log.is_empty()
                && self.rejection_streak.is_some_and(|streak| streak.length >= FAILING_STREAK_LENGTH))
    }

    /// Returns whether the attempt ended at the endpoint's rate limit.
    #[must_use]
    pub fn is_rate_limited(&self) -> bool {
        self.failure.as_deref().is_some_and(is_rate_limit)
    }

    /// Returns whether the attempt has nothing to record.
    #[must_use]
    pub fn is_idle(&self, target: &DeliveryTarget) -> bool {
        *self == Self::start(target)
    }
}

fn is_rate_limit(reason: &str) -> bool {
    reason.starts_with("429")
}

/// Returns whether delivery makes no progress. Waiting once for a rate limit is normal.
pub(super) fn is_failing(cursor: &DeliveryCursor) -> bool {
    cursor.failures > u32::from(is_rate_limit(&cursor.last_error))
        || cursor.rejection_streak.map_or(cursor.failures == 0 && !cursor.last_error.is_empty(), |streak| {
            streak.length >= FAILING_STREAK_LENGTH
        })
}

/// Returns the delay after a failed attempt, with up to a fifth added at random.
fn retry_delay_ms(attempt: &DeliveryAttempt, earlier_failures: u32, random: u8) -> u64 {
    let backoff = (1000_u64 << earlier_failures.min(20)).min(MAX_BACKOFF_MS);
    let minimum = if attempt.is_rate_limited() { MIN_RATE_LIMIT_DELAY_MS } else { 0 };
    let delay = backoff.max(minimum).max(attempt.retry_after_ms.min(MAX_RETRY_AFTER_MS));
    delay + delay * u64::from(random) / (5 * 255)
}

/// Schedules the next retry of a streak's first event. After four days, a long streak disables a webhook.
fn update_streak(cursor: &mut DeliveryCursor, kind: SubscriptionKind, log: &[Delivery], now: u64) {
    let (Some(streak), Some(entry)) = (&mut cursor.rejection_streak, log.first()) else { return };
    let age_ms = now.saturating_sub(streak.since_ms);
    cursor.last_error.clone_from(&entry.response);
    if kind == SubscriptionKind::Webhook {
        streak.retry_ms = now + age_ms.clamp(1000, MAX_BACKOFF_MS);
        cursor.disabled = age_ms >= DISABLE_AFTER_MS && streak.length >= FAILING_STREAK_LENGTH;
    }
}

/// Advances the cursor, and sets the backoff after a failure. Returns `false` if the cursor was changed concurrently,
/// in which case that change is kept.
pub fn record_attempt(
    tx: &mut Tx<'_>,
    target: &DeliveryTarget,
    attempt: &DeliveryAttempt,
    random: [u8; 10],
    caller: &Caller,
) -> Result<TxDecision<bool>, AbortError> {
    let key = &target.subscription.key;
    let now = tx.now().0;
    if tx.get::<DeliveryCursors>(key)?.map(|cursor| cursor.revision) != Some(target.revision) {
        return Ok(TxDecision::NoWrite(false));
    }
    let mut cursor = DeliveryCursor {
        position: attempt.position,
        delivered: target.cursor.delivered + attempt.delivered,
        ..target.cursor.clone()
    };
    if attempt.delivered != 0 || attempt.failure.is_none() {
        let delivered_ms = if attempt.delivered == 0 { cursor.delivered_ms } else { now };
        cursor = DeliveryCursor {
            delivered_ms,
            failures: 0,
            failing_since_ms: 0,
            next_ms: 0,
            last_error: attempt
                .item_failure
                .as_deref()
                .map(shorten_response)
                .or((cursor.failures == 0 && attempt.delivered == 0).then_some(cursor.last_error))
                .unwrap_or_default(),
            ..cursor
        };
    }
    cursor.reconciled_ms = attempt.reconcile_started_at.map_or(cursor.reconciled_ms, |began| began.0);
    if target.is_upgraded {
        cursor.reconcile_revision = attempt.reconcile_revision;
        cursor.rejection_streak = attempt.rejection_streak;
        cursor.reordered_position = attempt.reordered_position.unwrap_or(cursor.reordered_position);
        cursor.last_log_number = delivery_log::append(tx, &target.subscription, cursor.last_log_number, &attempt.log)?;
    }
    update_streak(&mut cursor, target.kind, &attempt.log, now);
    if let Some(reason) = &attempt.failure {
        cursor.last_error = shorten_response(reason);
        cursor.next_ms = now + retry_delay_ms(attempt, cursor.failures, random[0]);
        cursor.failing_since_ms = if cursor.failures == 0 { now } else { cursor.failing_since_ms };
        cursor.failures += 1;
        // Status 410 means that the endpoint wants no more events (Standard Webhooks).
        cursor.disabled = now - cursor.failing_since_ms >= DISABLE_AFTER_MS
            || (target.kind == SubscriptionKind::Webhook && reason.starts_with("410"));
    }
    if cursor == target.cursor {
        return Ok(TxDecision::NoWrite(true));
    }
    if cursor.disabled {
        unchecked::record_event(
            tx,
            &unchecked::unchecked_access(&key.0, caller),
            "receiver.switch_off",
            &key.1,
            serde_json::Value::Null,
        )?;
        notify_administrators(tx, target, &cursor.last_error, random)?;
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DeliveryCursors>(key.clone(), cursor)?;
    Ok(TxDecision::Commit(true))
}

fn notify_administrators(
    tx: &mut Tx<'_>,
    target: &DeliveryTarget,
    response: &str,
    mut random: [u8; 10],
) -> Result<(), AbortError> {
    let realm = &target.realm;
    let id = &target.subscription.key.1;
    let values = json!({ "receiver": id, "answer": response, "link": email::absolute_url(&realm.row, "/webhooks") });
    for (index, recipient) in
        (0..=u8::MAX).take(email::MAX_RECIPIENTS).zip(woad_enrolment::administrator_recipients(tx, realm)?)
    {
        random[0] = index;
        let mailing = EmailRequest {
            kind: EmailKind::SubscriptionDisabled,
            recipient: &recipient,
            values: values.clone(),
            topic: "",
            valid_until: None,
        };
        // If the outbox is full, the subscription is still disabled, and its page shows that.
        let _ = email::send(tx, realm, &mailing, random)?;
    }
    Ok(())
}
