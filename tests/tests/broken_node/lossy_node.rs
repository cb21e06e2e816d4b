//! A deliberately broken node: after a leader change, it occasionally acknowledges a write without performing it.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use anyhow::Result;
use prometheus::core::Collector;
use raft_store_core::cluster::{ClusterControl, NodeHealth};
use raft_store_core::store::{Backend, BoxFuture, Freshness, StoreError, StoreRequest, StoreResponse, TxFn, ViewFn};
use raft_store_core::{Store, TxDecision};
use woad::config::{self, SecretText};
use woad::runtime::{self, NodeControls};
use woad::store::{ClusterMember, DataDirState, OpenFuture, StoreOpenError, StoreOpener, StoreOptions};

/// The node drops one in this many writes, but only after the first leader change, so that the demo gets as far as its
/// stream of writes.
const DROP_INTERVAL: u64 = 10;

/// Runs the node until a signal stops it.
pub(crate) fn run(path: &Path) -> Result<()> {
    let config = config::load(Some(path), [])?;
    let _log_guard = woad::log::init(&config.log)?;
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(async {
        let controls = NodeControls::default();
        controls.install_signal_handlers()?;
        runtime::run(config, Arc::new(LossyOpener(woad::store::default_opener())), controls).await?;
        Ok(())
    })
}

struct LossyOpener(Box<dyn StoreOpener>);

impl StoreOpener for LossyOpener {
    fn data_dir_state(&self, options: &StoreOptions) -> Result<DataDirState, StoreOpenError> {
        self.0.data_dir_state(options)
    }

    fn init(&self, options: StoreOptions) -> OpenFuture<(Arc<dyn ClusterMember>, woad::store::BundleText)> {
        let opening = self.0.init(options);
        Box::pin(async move { opening.await.map(|(member, bundle)| (LossyMember::wrap(member), bundle)) })
    }

    fn join(&self, options: StoreOptions, token: SecretText) -> OpenFuture<Arc<dyn ClusterMember>> {
        let opening = self.0.join(options, token);
        Box::pin(async move { opening.await.map(LossyMember::wrap) })
    }

    fn start(&self, options: StoreOptions) -> OpenFuture<Arc<dyn ClusterMember>> {
        let opening = self.0.start(options);
        Box::pin(async move { opening.await.map(LossyMember::wrap) })
    }
}

struct LossyMember {
    member: Arc<dyn ClusterMember>,
    store: Store,
}

impl LossyMember {
    fn wrap(member: Arc<dyn ClusterMember>) -> Arc<dyn ClusterMember> {
        let backend = LossyBackend {
            store: member.store(),
            member: Arc::clone(&member),
            first_leader: OnceLock::new(),
            writes: AtomicU64::new(0),
        };
        Arc::new(Self { member, store: Store::new(Arc::new(backend)) })
    }
}

impl ClusterMember for LossyMember {
    fn store(&self) -> Store {
        self.store.clone()
    }

    fn control(&self) -> Arc<dyn ClusterControl> {
        self.member.control()
    }

    fn health(&self) -> NodeHealth {
        self.member.health()
    }

    fn collectors(&self) -> Vec<Box<dyn Collector>> {
        self.member.collectors()
    }

    fn shutdown(&self) -> BoxFuture<'_, ()> {
        self.member.shutdown()
    }
}

struct LossyBackend {
    store: Store,
    member: Arc<dyn ClusterMember>,
    first_leader: OnceLock<u64>,
    writes: AtomicU64,
}

impl LossyBackend {
    fn should_drop_write(&self) -> bool {
        let Some(leader) = self.member.health().leader else { return false };
        let changed = *self.first_leader.get_or_init(|| leader) != leader;
        changed && self.writes.fetch_add(1, Ordering::Relaxed).is_multiple_of(DROP_INTERVAL)
    }
}

impl Backend for LossyBackend {
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        let drop_write = self.should_drop_write();
        Box::pin(self.store.transact(cx, move |tx| {
            let outcome = f(tx)?;
            Ok(if drop_write { TxDecision::NoWrite(()) } else { outcome })
        }))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(self.store.view(cx, fresh, move |view| f(view)))
    }
}
