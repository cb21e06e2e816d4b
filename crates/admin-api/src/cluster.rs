//! Cluster administration: members, keys, upgrades, diagnostics and the log level.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;
use crate::optional_fields::fields;

fields! {
    /// Options for a join token, which lets one node join the cluster.
    #[schemars(rename = "JoinToken")]
    CreateJoinTokenRequest {
        /// The lifetime of the token, in seconds.
        valid_seconds: u64,
        /// Whether the node joins as a read replica, which holds all data and serves every request but never votes.
        reader: bool,
        /// The member that the node replaces. That member stays in the cluster until it is removed.
        replaces: u64,
    }
}

fields! {
    /// The target of a leadership transfer.
    #[schemars(rename = "Transfer")]
    TransferLeadershipRequest {
        /// The new leader. Default: the most up-to-date member.
        to: u64,
    }
}

fields! {
    /// A temporary log level for all nodes.
    #[schemars(rename = "LogLevel")]
    SetLogLevelRequest {
        /// A level such as `debug`, or levels by log target such as `info,raft_store=debug`. Default: each node's
        /// configured level.
        level: String,
        /// Seconds until the configured level applies again. Default: 900. Maximum: 604800.
        seconds: u64,
    }
}

/// The credentials with which this node joins a cluster.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "JoinCluster")]
pub struct JoinClusterRequest {
    /// A join token created by a member of that cluster.
    pub token: Secret,
}

/// The compaction that a member is to run.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CompactMemberRequest {
    /// The log index that `POST /v1/cluster/compact` returned.
    pub index: u64,
}

endpoints! {
    /// Initialise a new cluster on this node. The recovery bundle is shown only once.
    INIT: Post "/v1/cluster/init";
    /// Join this node to a cluster. The node must not belong to one yet.
    JOIN: Post "/v1/cluster/join" [Required JoinClusterRequest];
    /// Show the cluster's status as this node sees it.
    STATUS: Get "/v1/cluster";
    /// Confirm that the recovery bundle is stored safely.
    CONFIRM_CUSTODY: Post "/v1/cluster/custody";
    /// List the access restrictions that a restore has reverted.
    REVERTED_RESTRICTIONS: Get "/v1/cluster/reverted-restrictions" {"count" "after"};
    /// Remove the first entries from the list of reverted restrictions. Does not change any access.
    ACKNOWLEDGE_REVERTED: Post "/v1/cluster/reverted-restrictions/acknowledge";
    /// Create a token that lets one node join.
    CREATE_JOIN_TOKEN: Post "/v1/cluster/join-tokens" [Optional CreateJoinTokenRequest];
    /// Remove a member.
    REMOVE: Delete "/v1/cluster/members/{node}" {"destroyed"};
    /// Promote a read replica to a voter.
    PROMOTE: Post "/v1/cluster/members/{node}/promote";
    /// Demote a voter to a read replica. `anyway=true`: even if the remaining voters tolerate fewer failures.
    DEMOTE: Post "/v1/cluster/members/{node}/demote" {"anyway"};
    /// Start rotating the cluster key. The new recovery bundle is shown only once.
    ROTATE_KEY: Post "/v1/cluster/rotate-key";
    /// Start rotating the CA that signs members' certificates. The new recovery bundle is shown only once.
    ROTATE_CA: Post "/v1/cluster/rotate-ca";
    /// Finish rotations without waiting for unresponsive nodes.
    FINISH_ROTATION: Post "/v1/cluster/finish-rotation";
    /// Transfer leadership to another node.
    TRANSFER: Post "/v1/cluster/transfer" [Optional TransferLeadershipRequest];
    /// Show how far the cluster level can be raised, and what blocks it.
    PLAN_UPGRADE: Get "/v1/cluster/upgrade";
    /// Raise the cluster level to the highest level that every member supports.
    FINALISE_UPGRADE: Post "/v1/cluster/upgrade/finalise";
    /// Show the result of the last replica consistency check.
    CONSISTENCY: Get "/v1/cluster/agreement";
    /// Start a replica consistency check.
    VERIFY: Post "/v1/cluster/verify";
    /// Prepare to remove deleted data from the members' disks. Returns the index and order for compacting them.
    PREPARE_COMPACTION: Post "/v1/cluster/compact";
    /// Remove deleted data from a member's disk. Returns immediately; repeat it while the state is `running`.
    COMPACT_MEMBER: Post "/v1/cluster/members/{node}/compact" [Required CompactMemberRequest];
    /// Show selected metrics of each node.
    STATS: Get "/v1/cluster/figures";
    /// Show which binary each node runs, and which is installed on its host.
    PROGRAMS: Get "/v1/cluster/programs";
    /// Stop a node gracefully and restart it with the binary installed on its host.
    RESTART: Post "/v1/cluster/members/{node}/restart";
    /// Collect each node's diagnostics: version, machine, configuration, failed requests, metrics. No secrets.
    SUPPORT: Get "/v1/cluster/support";
    /// Show the log level of each node.
    LOG_LEVELS: Get "/v1/cluster/log-level";
    /// Temporarily change the log level of all nodes.
    SET_LOG_LEVEL: Put "/v1/cluster/log-level" [Required SetLogLevelRequest];
}
