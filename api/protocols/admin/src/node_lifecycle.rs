//! The interface between the admin API and the node that it runs in.

use std::sync::Arc;

use raft_store_core::cluster::ClusterControl;
use raft_store_core::health::HealthFinding;
use raft_store_core::store::BoxFuture;
use woad_http::Services;
use zeroize::Zeroizing;

use crate::backup_service::BackupService;

/// A node that is a running member of a cluster.
#[derive(Clone)]
pub struct RunningNode {
    /// The replicated state and the other services that handlers need.
    pub services: Services,
    /// The interface for cluster operations.
    pub control: Arc<dyn ClusterControl>,
    /// The backup service; `None` if the store cannot be backed up.
    pub backups: Option<Arc<dyn BackupService>>,
    /// Findings that need an operator's attention and do not concern the store.
    pub findings: Vec<HealthFinding>,
}

/// An error that prevents creating or joining a cluster.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClusterInitError {
    /// This node is already a member of a cluster, or is becoming one.
    #[error("this node already belongs to a cluster")]
    AlreadyInitialised,
    /// Any other failure, as a message for the operator, such as a clearly wrong clock or an unwritable directory. Must
    /// not contain secrets.
    #[error("{0}")]
    Failed(String),
}

/// The node's lifecycle operations, implemented by the node.
pub trait NodeLifecycle: Send + Sync {
    /// Returns the running member, or `None` while this node belongs to no cluster or is starting or stopping.
    fn running(&self) -> Option<RunningNode>;

    /// Returns whether the node is starting or stopping, in which case a retry may succeed shortly.
    fn is_starting_or_stopping(&self) -> bool {
        false
    }

    /// Creates a cluster with this node as its only member. Returns the recovery bundle as JSON, which is shown once
    /// and not stored.
    fn init(&self) -> BoxFuture<'_, Result<Zeroizing<String>, ClusterInitError>>;

    /// Joins the cluster that issued this token.
    fn join(&self, token: Zeroizing<String>) -> BoxFuture<'_, Result<(), ClusterInitError>>;
}
