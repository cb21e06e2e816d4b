//! The stored records of event subscriptions. `woad-events` decides what is sent to them.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId};
use serde_json::Value;

use crate::clients::client::Clients;
use crate::ids::{GroupId, RealmId, UserId};
use crate::mentions::MentionIndex;
use crate::realms::realm::Realm;
use crate::tables;
use crate::tokens::keys::KeyCache;

/// An external system's subscription to a realm's events.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Subscription {
    /// The kind of subscription: `webhook`, `ssf` or `scim`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// The URL of the endpoint.
    #[prost(string, tag = "2")]
    pub url: String,
    /// For a webhook: event names, or prefixes that end with a dot. Empty means all events.
    #[prost(string, repeated, tag = "3")]
    pub events: Vec<String>,
    /// The client that the subscription belongs to; empty if none.
    #[prost(string, tag = "4")]
    pub application: String,
    /// For SCIM: the groups whose members are provisioned.
    #[prost(bytes = "vec", repeated, tag = "5")]
    pub groups: Vec<Vec<u8>>,
    /// A webhook's signing key, or the bearer token for the other kinds, sealed. Empty if there is none.
    #[prost(bytes = "vec", tag = "6")]
    pub secret: Vec<u8>,
    /// A webhook's previous signing key, sealed. It also signs for a while after a change.
    #[prost(bytes = "vec", tag = "7")]
    pub previous_secret: Vec<u8>,
    /// The time until which the previous key signs, in milliseconds of cluster time.
    #[prost(uint64, tag = "8")]
    pub previous_secret_until_ms: u64,
    /// The creation time, in milliseconds of cluster time.
    #[prost(uint64, tag = "9")]
    pub created_ms: u64,
    /// For SCIM: the options that are switched on, if any. Since level 4.
    #[prost(message, optional, tag = "10")]
    pub scim: Option<ScimOptions>,
}

/// The options of a SCIM target.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent setting")]
pub struct ScimOptions {
    /// Whether the selected groups and their members are sent.
    #[prost(bool, tag = "1")]
    pub send_groups: bool,
    /// Whether users are updated with PATCH instead of PUT.
    #[prost(bool, tag = "2")]
    pub patch: bool,
    /// Whether an existing account or group with the same name is taken over.
    #[prost(bool, tag = "3")]
    pub adopt: bool,
    /// Whether deleted users are only deactivated, and deleted groups only emptied.
    #[prost(bool, tag = "4")]
    pub keep_deleted: bool,
    /// Whether a user's verified email address is sent as their user name.
    #[prost(bool, tag = "5")]
    pub email_as_user_name: bool,
}

/// Subscriptions by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Subscriptions;

impl Table for Subscriptions {
    type Key = (RealmId, String);
    type Row = Subscription;
    type Indexes = ();
    type Sets = (SubscriptionsOfRealm,);
    const ID: TableId = tables::SUBSCRIPTIONS;
    const NAME: &'static str = "receivers of events";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The set of each realm's subscriptions, for guarding them as a whole.
#[derive(Clone, Copy, Debug)]
pub struct SubscriptionsOfRealm;

impl RecordSet for SubscriptionsOfRealm {
    type Table = Subscriptions;
    type Prefix = RealmId;
    const ID: SetId = tables::SUBSCRIPTIONS_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, _): &(RealmId, String), _: &Subscription) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// The delivery progress of a subscription. Times are in milliseconds of cluster time; zero means never.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DeliveryCursor {
    /// The number of the last event in the realm's chain that was delivered or skipped.
    #[prost(uint64, tag = "1")]
    pub position: u64,
    /// Whether delivery is switched off.
    #[prost(bool, tag = "2")]
    pub disabled: bool,
    /// The number of consecutive failed attempts.
    #[prost(uint32, tag = "3")]
    pub failures: u32,
    /// The time of the first of those failures.
    #[prost(uint64, tag = "4")]
    pub failing_since_ms: u64,
    /// The time of the next attempt.
    #[prost(uint64, tag = "5")]
    pub next_ms: u64,
    /// The reason for the last failure: the status and first line of the response, or the reason why there was none.
    #[prost(string, tag = "6")]
    pub last_error: String,
    /// The number of requests that the endpoint has accepted.
    #[prost(uint64, tag = "7")]
    pub delivered: u64,
    /// The time of the last accepted request.
    #[prost(uint64, tag = "8")]
    pub delivered_ms: u64,
    /// For SCIM: the start of the last completed full reconciliation; zero if one is due.
    #[prost(uint64, tag = "9")]
    pub reconciled_ms: u64,
    /// For SCIM: the revision at which the running full reconciliation started; zero if none runs. Since level 4.
    #[prost(uint64, tag = "10")]
    pub reconcile_revision: u64,
    /// The number of the last entry in the delivery log. Since level 4.
    #[prost(uint64, tag = "11")]
    pub last_log_number: u64,
    /// The events that the endpoint has rejected since it last accepted one. Since level 4.
    #[prost(message, optional, tag = "12")]
    pub rejection_streak: Option<RejectionStreak>,
    /// For a webhook: the position of the last event that it accepted ahead of earlier ones. Since level 4.
    #[prost(uint64, tag = "13")]
    pub reordered_position: u64,
}

/// Consecutive events that an endpoint has rejected. Until it accepts a later one, the fault may be the endpoint's.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RejectionStreak {
    /// The position before the first of the events.
    #[prost(uint64, tag = "1")]
    pub after: u64,
    /// The number of events.
    #[prost(uint32, tag = "2")]
    pub length: u32,
    /// The time of the first rejection.
    #[prost(uint64, tag = "3")]
    pub since_ms: u64,
    /// The time at which the first event is sent again.
    #[prost(uint64, tag = "4")]
    pub retry_ms: u64,
}

/// Delivery cursors by the key of their subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeliveryCursors;

impl Table for DeliveryCursors {
    type Key = (RealmId, String);
    type Row = DeliveryCursor;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::DELIVERY_CURSORS;
    const NAME: &'static str = "bookmarks of receivers";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// A user who has been, or may have been, provisioned to a SCIM target.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ProvisionedUser {
    /// The user's ID at the target; empty if not yet known.
    #[prost(string, tag = "1")]
    pub remote_id: String,
    /// The SHA-256 of the data that the target last accepted; empty if the user is deactivated there, or nothing was
    /// accepted.
    #[prost(bytes = "vec", tag = "2")]
    pub digest: Vec<u8>,
    /// Whether the user may be active at the target.
    #[prost(bool, tag = "3")]
    pub active: bool,
    /// The reason why the target rejected the user; empty if it accepted them.
    #[prost(string, tag = "4")]
    pub rejection: String,
    /// Whether a restore went back to before the user was created. Their account is deactivated, not deleted. Since
    /// level 4.
    #[prost(bool, tag = "5")]
    pub lost_in_restore: bool,
    /// The groups that the user may be in at the target, by their IDs there. Since level 4.
    #[prost(btree_map = "string, message", tag = "6")]
    pub groups: BTreeMap<String, ProvisionedMembership>,
    /// Whether the target may have roles that were sent for the user. Since level 4.
    #[prost(bool, tag = "7")]
    pub has_roles: bool,
}

/// A membership that has been, or may have been, provisioned to a SCIM target.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ProvisionedMembership {
    /// Whether the target has accepted the membership or rejected it for good, so that it is not sent again.
    #[prost(bool, tag = "1")]
    pub is_settled: bool,
    /// The reason why the target rejected the last change; empty if it accepted it.
    #[prost(string, tag = "2")]
    pub rejection: String,
}

/// A group that has been, or may have been, provisioned to a SCIM target.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ProvisionedGroup {
    /// The group's ID at the target; empty if not yet known.
    #[prost(string, tag = "1")]
    pub remote_id: String,
    /// The name that was last sent.
    #[prost(string, tag = "2")]
    pub name: String,
    /// Whether the target has accepted that name.
    #[prost(bool, tag = "3")]
    pub is_current: bool,
    /// The reason why the target rejected the last change; empty if it accepted it.
    #[prost(string, tag = "4")]
    pub rejection: String,
    /// Whether a restore went back to before the group was selected. It is emptied, not deleted.
    #[prost(bool, tag = "5")]
    pub lost_in_restore: bool,
}

/// Provisioned groups by realm, subscription and group ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProvisionedGroups;

impl Table for ProvisionedGroups {
    type Key = (RealmId, String, GroupId);
    type Row = ProvisionedGroup;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PROVISIONED_GROUPS;
    const NAME: &'static str = "groups at SCIM targets";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// Returns the key under which a SCIM target's users are recorded. It includes the creation time, because a later
/// subscription with the same ID may be another service.
#[must_use]
pub fn provisioning_key(subscription: &StoredRecord<Subscriptions>) -> String {
    format!("{} {}", subscription.key.1, subscription.row.created_ms)
}

/// Provisioned users by realm, subscription and user ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProvisionedUsers;

impl Table for ProvisionedUsers {
    type Key = (RealmId, String, UserId);
    type Row = ProvisionedUser;
    type Indexes = (MentionIndex<Self>,);
    type Sets = ();
    const ID: TableId = tables::PROVISIONED_USERS;
    const NAME: &'static str = "people at SCIM services";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// Signs a Security Event Token (RFC 8417) with these claims, in the same way as the client's ID tokens. Returns `None`
/// if no key can sign for the client.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn sign_security_event_token(
    read: &dyn Read,
    realm: &Realm,
    keys: &KeyCache,
    client: &StoredRecord<Clients>,
    claims: &Value,
) -> Result<Option<String>, AbortError> {
    // This claim ensures that the token is never mistaken for an ID token.
    if claims.get("events").is_none() {
        return Err(AbortError::corrupt("security event"));
    }
    let Ok(signer) = keys.id_token_signer(read, realm, client)? else { return Ok(None) };
    Ok(signer.sign_with_typ("secevent+jwt", claims.to_string().as_bytes()).ok())
}
