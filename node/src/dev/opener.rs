//! Opens the store of `woad dev` and seeds it before any request is served.

use std::sync::Arc;

use super::seed::SeedData;
use crate::config::SecretText;
use crate::store::{BundleText, ClusterMember, DataDirState, OpenFuture, StoreOpenError, StoreOpener, StoreOptions};

/// An opener that initialises a cluster automatically if there is none.
pub(super) struct DevOpener {
    inner: Box<dyn StoreOpener>,
    seed: Arc<SeedData>,
}

impl DevOpener {
    pub(super) fn new(inner: Box<dyn StoreOpener>, seed: SeedData) -> Self {
        Self { inner, seed: Arc::new(seed) }
    }
}

impl StoreOpener for DevOpener {
    /// Always reports a member, because [`Self::start`] creates one.
    fn data_dir_state(&self, _: &StoreOptions) -> Result<DataDirState, StoreOpenError> {
        Ok(DataDirState::Member)
    }

    fn init(&self, options: StoreOptions) -> OpenFuture<(Arc<dyn ClusterMember>, BundleText)> {
        self.inner.init(options)
    }

    fn join(&self, options: StoreOptions, token: SecretText) -> OpenFuture<Arc<dyn ClusterMember>> {
        self.inner.join(options, token)
    }

    fn start(&self, options: StoreOptions) -> OpenFuture<Arc<dyn ClusterMember>> {
        let presence = self.inner.data_dir_state(&options);
        let opening: OpenFuture<Arc<dyn ClusterMember>> = match presence {
            Err(error) => return Box::pin(async { Err(error) }),
            Ok(DataDirState::Member) => self.inner.start(options),
            Ok(DataDirState::Empty) => {
                let init = self.inner.init(options);
                Box::pin(async { init.await.map(|(member, _)| member) })
            }
        };
        let seed = Arc::clone(&self.seed);
        Box::pin(async move {
            let prepared = matches!(presence, Ok(DataDirState::Empty)).then(|| seed.prepare());
            let member = opening.await?;
            let seeded = seed.apply(&member.store(), prepared).await;
            seeded.map_err(|error| StoreOpenError::Start(Box::new(error)))?;
            Ok(member)
        })
    }
}
