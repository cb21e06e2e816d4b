//! An in-memory store behind the node's store interface, for tests of the rest of the node. Nothing is persisted.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use prometheus::core::Collector;
use raft_store_core::cluster::{
    ClusterControl, ClusterError, ClusterStatus, DiskSpace, IssuedJoinToken, JoinOptions, MemberData, NodeHealth,
    TrustStatus,
};
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{BoxFuture, StoreRequest};
use raft_store_core::{NodeId, Store, Timestamp};

use super::{BundleText, ClusterMember, DataDirState, OpenFuture, StoreOpenError, StoreOpener, StoreOptions};
use crate::config::SecretText;

/// The only node of an in-memory cluster.
const ONLY_NODE: NodeId = NodeId(1);

/// Opens a single in-memory store.
pub struct MemoryOpener {
    data_dir_state: DataDirState,
    member: Arc<MemoryMember>,
}

impl MemoryOpener {
    /// Creates an opener that reports `presence` for every data directory.
    #[must_use]
    pub fn new(presence: DataDirState) -> Self {
        Self { data_dir_state: presence, member: Arc::new(MemoryMember::default()) }
    }

    /// Returns the member that this opener opens.
    #[must_use]
    pub fn member(&self) -> Arc<MemoryMember> {
        Arc::clone(&self.member)
    }
}

impl StoreOpener for MemoryOpener {
    fn data_dir_state(&self, _: &StoreOptions) -> Result<DataDirState, StoreOpenError> {
        Ok(self.data_dir_state)
    }

    fn init(&self, _: StoreOptions) -> OpenFuture<(Arc<dyn ClusterMember>, BundleText)> {
        let member: Arc<dyn ClusterMember> = self.member();
        Box::pin(async { Ok((member, BundleText::new("{\"memory\":true}".to_owned()))) })
    }

    fn join(&self, _: StoreOptions, _: SecretText) -> OpenFuture<Arc<dyn ClusterMember>> {
        Box::pin(async { Err(StoreOpenError::Join("an in-memory store cannot join a cluster".into())) })
    }

    fn start(&self, _: StoreOptions) -> OpenFuture<Arc<dyn ClusterMember>> {
        let member: Arc<dyn ClusterMember> = self.member();
        Box::pin(async { Ok(member) })
    }
}

/// An in-memory store that presents itself as a single-node cluster.
pub struct MemoryMember {
    store: Arc<MemoryStore>,
    health: Mutex<NodeHealth>,
}

impl Default for MemoryMember {
    fn default() -> Self {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis());
        let health = NodeHealth {
            initialised: true,
            recovered: true,
            leader: Some(ONLY_NODE.0),
            quorum_age: Some(Duration::ZERO),
            storage_ok: true,
            ..NodeHealth::default()
        };
        let store = MemoryStore::new(Timestamp(u64::try_from(now).unwrap_or(u64::MAX)), woad_http::tables());
        Self { store, health: Mutex::new(health) }
    }
}

impl MemoryMember {
    /// Changes the health that this member reports.
    pub fn set_health(&self, change: impl FnOnce(&mut NodeHealth)) {
        change(&mut self.health.lock());
    }
}

impl ClusterMember for MemoryMember {
    fn store(&self) -> Store {
        Store::new(Arc::clone(&self.store) as _).with_observer(Some(crate::log::audit_observer()))
    }

    fn control(&self) -> Arc<dyn ClusterControl> {
        Arc::new(MemoryControl)
    }

    fn health(&self) -> NodeHealth {
        self.health.lock().clone()
    }

    fn collectors(&self) -> Vec<Box<dyn Collector>> {
        Vec::new()
    }

    fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }
}

struct MemoryControl;

impl ClusterControl for MemoryControl {
    fn status(&self) -> ClusterStatus {
        ClusterStatus {
            cluster_id: "memory".to_owned(),
            node: ONLY_NODE,
            state: "leader".to_owned(),
            term: 1,
            leader: Some(ONLY_NODE),
            last_log_index: 0,
            applied_index: 0,
            purged_index: 0,
            snapshot_index: 0,
            level: 1,
            clock: Timestamp(0),
            sealed: false,
            custody_confirmed: false,
            trust: TrustStatus::default(),
            version: crate::VERSION.to_owned(),
            disk: DiskSpace::Ample,
            disk_free: 0,
            fatal_error: None,
            members: Vec::new(),
            health: raft_store_core::health::ClusterHealth::default(),
        }
    }

    fn create_join_token<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: Duration,
        _: JoinOptions,
    ) -> BoxFuture<'a, Result<IssuedJoinToken, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no members".to_owned())) })
    }

    fn remove<'a>(
        &'a self,
        _: &'a StoreRequest,
        node: NodeId,
        _: MemberData,
    ) -> BoxFuture<'a, Result<Option<BundleText>, ClusterError>> {
        Box::pin(async move { Err(ClusterError::MemberNotFound(node)) })
    }

    fn rotate_key<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<BundleText, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no keys".to_owned())) })
    }

    fn rotate_ca<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<BundleText, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no CA".to_owned())) })
    }

    fn finish_rotation<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    fn confirm_custody<'a>(
        &'a self,
        _: &'a raft_store_core::StoreRequest,
    ) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async { Ok(true) })
    }

    fn transfer_leadership<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: Option<NodeId>,
    ) -> BoxFuture<'a, Result<NodeId, ClusterError>> {
        Box::pin(async { Ok(ONLY_NODE) })
    }
}
