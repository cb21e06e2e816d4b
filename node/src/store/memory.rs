//! An in-memory store behind the node's store interface, for tests of the rest of the node. Nothing is persisted.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use prometheus::core::Collector;
use raft_store_core::cluster::{
    ClusterControl, ClusterError, ClusterStatus, DiskSpace, Health, JoinToken, Newcomer, TrustStatus,
};
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{BoxFuture, Request};
use raft_store_core::{NodeId, Store, Timestamp};

use super::{Bundle, Member, OpenError, Opener, Opening, Options, Presence};
use crate::config::SecretText;

/// The only node of an in-memory cluster.
const ONLY: NodeId = NodeId(1);

/// Opens a single in-memory store.
pub struct MemoryOpener {
    presence: Presence,
    member: Arc<MemoryMember>,
}

impl MemoryOpener {
    /// Creates an opener that reports `presence` for every data directory.
    #[must_use]
    pub fn new(presence: Presence) -> Self {
        Self { presence, member: Arc::new(MemoryMember::default()) }
    }

    /// Returns the member that this opener opens.
    #[must_use]
    pub fn member(&self) -> Arc<MemoryMember> {
        Arc::clone(&self.member)
    }
}

impl Opener for MemoryOpener {
    fn presence(&self, _: &Options) -> Result<Presence, OpenError> {
        Ok(self.presence)
    }

    fn init(&self, _: Options) -> Opening<(Arc<dyn Member>, Bundle)> {
        let member: Arc<dyn Member> = self.member();
        Box::pin(async { Ok((member, Bundle::new("{\"memory\":true}".to_owned()))) })
    }

    fn join(&self, _: Options, _: SecretText) -> Opening<Arc<dyn Member>> {
        Box::pin(async { Err(OpenError::Join("an in-memory store cannot join a cluster".into())) })
    }

    fn start(&self, _: Options) -> Opening<Arc<dyn Member>> {
        let member: Arc<dyn Member> = self.member();
        Box::pin(async { Ok(member) })
    }
}

/// An in-memory store that presents itself as a single-node cluster.
pub struct MemoryMember {
    store: Arc<MemoryStore>,
    health: Mutex<Health>,
}

impl Default for MemoryMember {
    fn default() -> Self {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis());
        let health = Health {
            initialised: true,
            recovered: true,
            leader: Some(ONLY.0),
            quorum_age: Some(Duration::ZERO),
            storage_ok: true,
            ..Health::default()
        };
        let store = MemoryStore::new(Timestamp(u64::try_from(now).unwrap_or(u64::MAX)), woad_http::tables());
        Self { store, health: Mutex::new(health) }
    }
}

impl MemoryMember {
    /// Changes the health that this member reports.
    pub fn set_health(&self, change: impl FnOnce(&mut Health)) {
        change(&mut self.health.lock());
    }
}

impl Member for MemoryMember {
    fn store(&self) -> Store {
        Store::new(Arc::clone(&self.store) as _).observed_by(Some(crate::log::audit_observer()))
    }

    fn control(&self) -> Arc<dyn ClusterControl> {
        Arc::new(MemoryControl)
    }

    fn health(&self) -> Health {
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
            node: ONLY,
            state: "leader".to_owned(),
            term: 1,
            leader: Some(ONLY),
            last_log: 0,
            applied: 0,
            purged: 0,
            snapshot: 0,
            level: 1,
            clock: Timestamp(0),
            sealed: false,
            custody_confirmed: false,
            trust: TrustStatus::default(),
            version: crate::VERSION.to_owned(),
            disk: DiskSpace::Ample,
            disk_free: 0,
            fault: None,
            members: Vec::new(),
            health: raft_store_core::health::ClusterHealth::default(),
        }
    }

    fn create_join_token<'a>(
        &'a self,
        _: &'a Request,
        _: Duration,
        _: Newcomer,
    ) -> BoxFuture<'a, Result<JoinToken, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no members".to_owned())) })
    }

    fn remove<'a>(
        &'a self,
        _: &'a Request,
        node: NodeId,
        _: bool,
    ) -> BoxFuture<'a, Result<Option<Bundle>, ClusterError>> {
        Box::pin(async move { Err(ClusterError::NoSuchMember(node)) })
    }

    fn rotate_key<'a>(&'a self, _: &'a Request) -> BoxFuture<'a, Result<Bundle, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no keys".to_owned())) })
    }

    fn rotate_authority<'a>(&'a self, _: &'a Request) -> BoxFuture<'a, Result<Bundle, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("an in-memory store has no CA".to_owned())) })
    }

    fn finish_rotation<'a>(&'a self, _: &'a Request) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    fn confirm_custody<'a>(&'a self, _: &'a raft_store_core::Request) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async { Ok(true) })
    }

    fn transfer<'a>(&'a self, _: &'a Request, _: Option<NodeId>) -> BoxFuture<'a, Result<NodeId, ClusterError>> {
        Box::pin(async { Ok(ONLY) })
    }
}
