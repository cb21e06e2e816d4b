//! The replicated store behind the node's store interface.

use std::sync::Arc;

use prometheus::core::Collector;
use raft_store::backup::BackupSource;
use raft_store::{Node, RecoveryBundle};
use raft_store_core::Store;
use raft_store_core::cluster::{ClusterControl, NodeHealth};
use raft_store_core::store::BoxFuture;

use super::{BundleText, ClusterMember, DataDirState, OpenFuture, StoreOpenError, StoreOpener, StoreOptions};
use crate::config::SecretText;

/// Opens members of real clusters.
pub(super) struct ReplicatedOpener;

impl From<StoreOptions> for raft_store::NodeOptions {
    fn from(options: StoreOptions) -> Self {
        let defaults = raft_store::CompactionPolicy::default();
        let compaction = raft_store::CompactionPolicy {
            snapshot_bytes: options.debug_snapshot_bytes.unwrap_or(defaults.snapshot_bytes),
            retention_bytes: options.debug_snapshot_bytes.map_or(defaults.retention_bytes, |bytes| bytes / 4),
            ..defaults
        };
        Self {
            data_dir: options.data_dir,
            peer_listen: options.peer_listen,
            peer_advertise: options.peer_advertise,
            peer_addresses: options.peer_addresses,
            cluster_key_file: options.cluster_key_file,
            debug_fsync_delay: options.debug_fsync_delay,
            debug_certificate_lifetime: options.debug_certificate_lifetime,
            compaction,
            watermarks: options.watermarks,
            tables: woad_http::tables(),
            late_indexes: woad_identity::late_indexes(),
            version: crate::VERSION.to_owned(),
            audit_observer: Some(crate::log::audit_observer()),
        }
    }
}

fn bundle_text(bundle: &RecoveryBundle) -> Result<BundleText, StoreOpenError> {
    bundle.to_text().map_err(|error| StoreOpenError::Init(Box::new(error)))
}

impl StoreOpener for ReplicatedOpener {
    fn data_dir_state(&self, options: &StoreOptions) -> Result<DataDirState, StoreOpenError> {
        match raft_store::inspect_data_dir(&options.data_dir) {
            Ok(raft_store::DataDirState::Fresh) => Ok(DataDirState::Empty),
            Ok(raft_store::DataDirState::Member) => Ok(DataDirState::Member),
            Err(error) => Err(StoreOpenError::DataDir(Box::new(error))),
        }
    }

    fn init(&self, options: StoreOptions) -> OpenFuture<(Arc<dyn ClusterMember>, BundleText)> {
        Box::pin(async move {
            let created = raft_store::init(options.into()).await;
            let (node, bundle) = created.map_err(|error| StoreOpenError::Init(Box::new(error)))?;
            Ok((Arc::new(ReplicatedMember(node)) as Arc<dyn ClusterMember>, bundle_text(&bundle)?))
        })
    }

    fn join(&self, options: StoreOptions, token: SecretText) -> OpenFuture<Arc<dyn ClusterMember>> {
        Box::pin(async move {
            let joined = raft_store::join(options.into(), token.reveal()).await;
            let node = joined.map_err(|error| StoreOpenError::Join(Box::new(error)))?;
            Ok(Arc::new(ReplicatedMember(node)) as Arc<dyn ClusterMember>)
        })
    }

    fn start(&self, options: StoreOptions) -> OpenFuture<Arc<dyn ClusterMember>> {
        Box::pin(async move {
            let started = raft_store::start(options.into()).await;
            let node = started.map_err(|error| StoreOpenError::Start(Box::new(error)))?;
            Ok(Arc::new(ReplicatedMember(node)) as Arc<dyn ClusterMember>)
        })
    }
}

/// A member of a real cluster.
struct ReplicatedMember(Node);

impl ClusterMember for ReplicatedMember {
    fn store(&self) -> Store {
        self.0.store()
    }

    fn control(&self) -> Arc<dyn ClusterControl> {
        self.0.control()
    }

    fn health(&self) -> NodeHealth {
        self.0.health()
    }

    fn backup_source(&self) -> Option<BackupSource> {
        Some(self.0.backup())
    }

    fn collectors(&self) -> Vec<Box<dyn Collector>> {
        self.0.collectors()
    }

    fn wait_for_failure(&self) -> BoxFuture<'_, raft_store::FatalError> {
        Box::pin(self.0.wait_for_fatal_error())
    }

    fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.0.shutdown())
    }
}
