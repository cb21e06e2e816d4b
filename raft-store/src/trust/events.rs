//! Audit events about certificates, keys and members, which are recorded in the cluster's own audit chain.

use raft_store_core::{AuditChain, EncodedEvent, Tx};
use serde::{Deserialize, Serialize};

/// The body of an event, in JSON like all other audit events. Fields are never renamed, because bodies are retained for
/// years.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrustEvent {
    /// The event's name: one of the constants in this module.
    pub action: String,
    /// The ID of the affected object. It is never a secret.
    pub subject: String,
    /// The cluster time, in ms.
    pub at_ms: u64,
    /// Additional details; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub detail: String,
}

/// A cluster was created. Subject: its ID.
pub const CLUSTER_CREATED: &str = "cluster.created";
/// An operator confirmed that the recovery bundle is in safe custody. Subject: the cluster ID.
pub const CUSTODY_CONFIRMED: &str = "cluster.recovery_custody_confirmed";
/// A join token was created. Subject: its ID.
pub const TOKEN_CREATED: &str = "join_token.created";
/// A join token was redeemed. Subject: its ID.
pub const TOKEN_REDEEMED: &str = "join_token.redeemed";
/// A data key was added to the keyring. Subject: its ID.
pub const DATA_KEY_CREATED: &str = "data_key.created";

/// A rotation started. Subject: the rotation's target.
pub const ROTATION_STARTED: &str = "rotation.begun";
/// A rotation finished, so the old key or CA is no longer valid. Subject: the rotation's target.
pub const ROTATION_ENDED: &str = "rotation.ended";
/// An operator stopped a rotation from waiting for some nodes. Subject: the rotation's target.
pub const ROTATION_FORCED: &str = "rotation.forced";
/// A survivor of a lost quorum started a new incarnation. Subject: the new cluster's ID.
pub const CLUSTER_RECOVERED: &str = "cluster.recovered";

/// The cluster level was raised. Subject: the new level.
pub const LEVEL_RAISED: &str = "cluster.level_raised";

/// A node was admitted. Subject: its ID.
pub const NODE_JOINED: &str = "node.joined";
/// A node's peer address changed. Subject: its ID.
pub const NODE_MOVED: &str = "node.moved";
/// A read replica was promoted to a voter. Subject: its ID.
pub const NODE_PROMOTED: &str = "node.promoted";
/// A voter was demoted to a read replica. Subject: its ID.
pub const NODE_DEMOTED: &str = "node.demoted";
/// A node was removed. Subject: its ID.
pub const NODE_REMOVED: &str = "node.removed";

/// Appends an event to the cluster's audit chain.
pub(crate) fn record(tx: &mut Tx<'_>, action: &str, subject: String, detail: String) {
    use raft_store_core::Read;
    let at_ms = tx.now().0;
    let event = TrustEvent { action: action.to_owned(), subject, at_ms, detail };
    // Serialising a struct of strings and a number cannot fail.
    let body = serde_json::to_vec(&event).unwrap_or_default();
    tx.audit(&AuditChain::Cluster, EncodedEvent(body));
}
