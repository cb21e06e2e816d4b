//! The audit logs of the cluster and of its realms.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The retention period of audit events.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Retention")]
pub struct SetRetentionRequest {
    /// The number of days to keep events. Null keeps them indefinitely.
    pub keep_days: Option<u32>,
}

/// The age at which audit events are moved to the backup target.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetArchivingRequest {
    /// The age in seconds. With null, no further events are archived.
    pub after_seconds: Option<u32>,
}

/// The maximum number of pending erasures that a page of events lists.
pub const MAX_PENDING_ERASURES: usize = 1000;

endpoints! {
    /// List the size of each audit chain, and the state of its archive.
    CHAINS: Get "/v1/cluster/audit/chains" {"stale"};
    /// List the cluster's audit events.
    EVENTS: Get "/v1/cluster/audit" {"from" "count" "stale"};
    /// Search the cluster's audit events, newest first. Pass the response's `next` as `before` for the next page.
    SEARCH_EVENTS: Get "/v1/cluster/audit/search"
        {"actor" "event" "since_ms" "until_ms" "address" "before" "count" "stale"};
    /// Set the retention period of the cluster's audit events.
    SET_EVENT_RETENTION: Put "/v1/cluster/audit/retention" [Required SetRetentionRequest];
    /// Set the age at which the cluster's audit events are archived.
    SET_EVENT_ARCHIVING: Put "/v1/cluster/audit/archiving" [Required SetArchivingRequest];
    /// Erase the body of one of the cluster's audit events.
    ERASE_EVENT: Delete "/v1/cluster/audit/{number}";
    /// List a realm's audit events.
    REALM_EVENTS: Get "/v1/realms/{realm}/audit" {"from" "count" "stale"};
    /// Search a realm's audit events, newest first. Pass the response's `next` as `before` for the next page.
    SEARCH_REALM_EVENTS: Get "/v1/realms/{realm}/audit/search"
        {"person" "actor" "event" "since_ms" "until_ms" "address" "before" "count" "stale"};
    /// Set the retention period of a realm's audit events.
    SET_REALM_EVENT_RETENTION: Put "/v1/realms/{realm}/audit/retention" [Required SetRetentionRequest];
    /// Set the age at which a realm's audit events are archived.
    SET_REALM_EVENT_ARCHIVING: Put "/v1/realms/{realm}/audit/archiving" [Required SetArchivingRequest];
    /// Erase the body of one of a realm's audit events.
    ERASE_REALM_EVENT: Delete "/v1/realms/{realm}/audit/{number}";
}
