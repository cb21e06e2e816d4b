//! The administrator's view of event subscriptions.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_authorization::{AuthorizationResult, find};
use woad_identity::access::Permission;
use woad_identity::events::subscription::{DeliveryCursors, SubscriptionsOfRealm};
use woad_identity::{Caller, GroupId, RealmId, unchecked};

use super::delivery::is_failing;
use super::scim_settings::ScimSettings;
use super::subscription::{SubscriptionKind, url_origin};

/// An event subscription and its delivery status. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ReceiverView")]
pub struct SubscriptionView {
    /// The subscription's ID.
    pub id: String,
    /// The delivery protocol.
    pub kind: SubscriptionKind,
    /// The endpoint URL. Only administrators see the path, because it may contain a secret.
    pub url: String,
    /// The events that a webhook receives; empty for all events.
    pub events: Vec<String>,
    /// The client that the subscription belongs to.
    #[serde(rename = "application")]
    pub client_id: Option<String>,
    /// The groups whose members a SCIM target receives.
    pub groups: Vec<String>,
    /// The options of a SCIM target.
    pub scim: Option<ScimSettings>,
    /// `on`, `failing`, `off`, or `restored` (disabled since the cluster was restored from a backup).
    pub state: &'static str,
    /// The position of the last event that was fully processed.
    pub position: u64,
    /// The number of events after that position.
    #[serde(rename = "behind")]
    pub pending_events: u64,
    /// The number of requests that the endpoint has accepted.
    pub delivered: u64,
    /// The time of the last accepted request.
    pub delivered_ms: Option<u64>,
    /// The reason why the last attempt failed.
    #[serde(rename = "answer")]
    pub last_error: Option<String>,
    /// The time of the next attempt.
    pub next_ms: Option<u64>,
    /// The time at which a SCIM target was last sent all users.
    pub reconciled_ms: Option<u64>,
}

/// Lists a realm's subscriptions, ordered by ID.
pub fn list(view: &View<'_>, realm: &RealmId, caller: &Caller) -> AuthorizationResult<Vec<SubscriptionView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let is_administrator = find::has_permission(view, realm, caller, Permission::Administer)?;
    let last = view.audit_head(realm.as_str())?.count;
    let mut subscriptions = Vec::new();
    for StoredRecord { key, row, .. } in view.all::<SubscriptionsOfRealm>(realm)? {
        let StoredRecord { row: cursor, revision, .. } =
            view.get::<DeliveryCursors>(&key)?.ok_or_else(|| AbortError::corrupt("cursor of a subscription"))?;
        let state = if cursor.disabled {
            "off"
        } else if unchecked::is_pre_restore(view, revision)? {
            "restored"
        } else if is_failing(&cursor) {
            "failing"
        } else {
            "on"
        };
        let kind = SubscriptionKind::from_row(&row)?;
        let names = row
            .groups
            .iter()
            .filter_map(|id| find::id_from_bytes(id))
            .map(|id| unchecked::group::full_name(view, realm, GroupId(id)));
        let to_optional = |time_ms: u64| (time_ms != 0).then_some(time_ms);
        subscriptions.push(SubscriptionView {
            id: key.1,
            kind,
            scim: (kind == SubscriptionKind::Scim).then(|| ScimSettings::from_stored(row.scim.unwrap_or_default())),
            groups: names.filter_map(Result::transpose).collect::<Result<_, _>>()?,
            url: if is_administrator { row.url } else { url_origin(&row.url) },
            events: row.events,
            client_id: Some(row.application).filter(|id| !id.is_empty()),
            state,
            position: cursor.position,
            pending_events: last.saturating_sub(cursor.position),
            delivered: cursor.delivered,
            delivered_ms: to_optional(cursor.delivered_ms),
            last_error: Some(cursor.last_error).filter(|response| !response.is_empty()),
            next_ms: to_optional(cursor.next_ms).filter(|_| matches!(state, "on" | "failing")),
            reconciled_ms: to_optional(cursor.reconciled_ms),
        });
    }
    Ok(subscriptions)
}

/// Returns the revision of a subscription's settings, or `None` if it does not exist. A transaction that reads it
/// conflicts with a concurrent change.
pub fn find_revision(
    read: &dyn Read,
    realm: &RealmId,
    id: &str,
    caller: &Caller,
) -> AuthorizationResult<Option<Revision>> {
    find::authorize(read, realm, caller, Permission::ReadRealm)?;
    Ok(read.all::<SubscriptionsOfRealm>(realm)?.iter().find(|stored| stored.key.1 == id).map(|stored| stored.revision))
}
