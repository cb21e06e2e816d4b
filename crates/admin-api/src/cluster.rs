//! The cluster itself, and its audit chains.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;
use crate::fields::fields;

fields! {
    /// A token by which one node may join.
    JoinToken {
        /// For how long it is good.
        valid_seconds: u64,
        /// It becomes a read replica: it has all data and answers every request, and never votes.
        reader: bool,
        /// The member whose place it takes. That one stays until it is removed.
        replaces: u64,
    }
}

fields! {
    /// To whom leadership goes.
    Transfer {
        /// The node; without one, the member that is furthest.
        to: u64,
    }
}

fields! {
    /// How much the nodes log for a time.
    LogLevel {
        /// `debug`, or by part, such as `info,raft_store=debug`; without one, what each node's configuration says.
        level: String,
        /// After how many seconds the configuration counts again; 900 without a number, 604800 at most.
        seconds: u64,
    }
}

/// By which this node joins a cluster.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinCluster {
    /// The join token that one of its members made.
    pub token: Secret,
}

/// For how many days events are kept.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Retention {
    /// Null: for ever.
    pub keep_days: Option<u32>,
}

endpoints! {
    /// Make a cluster of this node. Its recovery bundle is shown once.
    INIT: Post "/v1/cluster/init";
    /// Let this node, which belongs to no cluster, join one.
    JOIN: Post "/v1/cluster/join" [Required JoinCluster];
    /// Show the cluster as this node sees it.
    STATUS: Get "/v1/cluster";
    /// Say that the recovery bundle is in safe custody.
    CONFIRM_CUSTODY: Post "/v1/cluster/custody";
    /// List the changes that narrowed access and that a restore has reverted.
    REVERTED: Get "/v1/cluster/reverted-restrictions" {"count" "after"};
    /// Remove the first entries from the list of reverted restrictions. Changes no access.
    ACKNOWLEDGE_REVERTED: Post "/v1/cluster/reverted-restrictions/acknowledge";
    /// Make a token by which one node may join.
    CREATE_JOIN_TOKEN: Post "/v1/cluster/join-tokens" [Optional JoinToken];
    /// Remove a member.
    REMOVE: Delete "/v1/cluster/members/{node}" {"destroyed"};
    /// Make a read replica a voter.
    PROMOTE: Post "/v1/cluster/members/{node}/promote";
    /// Make a voter a read replica. `anyway=true`: also when the voters that are left tolerate fewer failures.
    DEMOTE: Post "/v1/cluster/members/{node}/demote" {"anyway"};
    /// Begin to replace the cluster key. The new recovery bundle is shown once.
    ROTATE_KEY: Post "/v1/cluster/rotate-key";
    /// Begin to replace the authority that signs members' certificates. The new recovery bundle is shown once.
    ROTATE_CA: Post "/v1/cluster/rotate-ca";
    /// Let rotations wait no longer for nodes that don't answer.
    FINISH_ROTATION: Post "/v1/cluster/finish-rotation";
    /// Hand leadership on.
    TRANSFER: Post "/v1/cluster/transfer" [Optional Transfer];
    /// Show how far the cluster's level can rise, and what stands in the way.
    PLAN_UPGRADE: Get "/v1/cluster/upgrade";
    /// Raise the cluster's level as far as every member understands it.
    FINALISE_UPGRADE: Post "/v1/cluster/upgrade/finalise";
    /// Show what came of the last comparison of the replicas.
    AGREEMENT: Get "/v1/cluster/agreement";
    /// Begin to compare the replicas.
    VERIFY: Post "/v1/cluster/verify";
    /// Show some metrics of each node.
    FIGURES: Get "/v1/cluster/figures";
    /// Show which program each node runs, and which is installed on its host.
    PROGRAMS: Get "/v1/cluster/programs";
    /// Have a node stop in order and go on as the program that is installed on its host.
    RESTART: Post "/v1/cluster/members/{node}/restart";
    /// Report what helps to find a fault, of each node: version, machine, configuration, failed requests, metrics. No secrets.
    SUPPORT: Get "/v1/cluster/support";
    /// Show how much each node logs.
    LOG_LEVELS: Get "/v1/cluster/log-level";
    /// Have all nodes log more or less for a time.
    SET_LOG_LEVEL: Put "/v1/cluster/log-level" [Required LogLevel];
    /// Explain a failed request by the reference that its error page shows, whichever node answered it.
    EXPLAIN_ERROR: Get "/v1/errors/{reference}";
    /// List the cluster's audit events.
    EVENTS: Get "/v1/cluster/audit" {"from" "count" "stale"};
    /// Search the cluster's audit events, newest first. `next` in the answer is `before` for the next page.
    SEARCH_EVENTS: Get "/v1/cluster/audit/search"
        {"actor" "event" "since_ms" "until_ms" "address" "before" "count" "stale"};
    /// Set for how long the cluster's audit events are kept.
    RETAIN_EVENTS: Put "/v1/cluster/audit/retention" [Required Retention];
    /// Erase the body of one of the cluster's audit events.
    ERASE_EVENT: Delete "/v1/cluster/audit/{number}";
    /// List a realm's audit events.
    REALM_EVENTS: Get "/v1/realms/{realm}/audit" {"from" "count" "stale"};
    /// Search a realm's audit events, newest first. `next` in the answer is `before` for the next page.
    SEARCH_REALM_EVENTS: Get "/v1/realms/{realm}/audit/search"
        {"person" "actor" "event" "since_ms" "until_ms" "address" "before" "count" "stale"};
    /// Set for how long a realm's audit events are kept.
    RETAIN_REALM_EVENTS: Put "/v1/realms/{realm}/audit/retention" [Required Retention];
    /// Erase the body of one of a realm's audit events.
    ERASE_REALM_EVENT: Delete "/v1/realms/{realm}/audit/{number}";
}
