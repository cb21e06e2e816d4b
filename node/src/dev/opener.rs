//! Opens the store of `woad dev` and seeds it before any request is served.

use std::sync::Arc;

use super::seed::Seed;
use crate::config::SecretText;
use crate::store::{Bundle, Member, OpenError, Opener, Opening, Options, Presence};

/// An opener that initialises a cluster automatically if there is none.
pub(super) struct DevOpener {
    inner: Box<dyn Opener>,
    seed: Arc<Seed>,
}

impl DevOpener {
    pub(super) fn new(inner: Box<dyn Opener>, seed: Seed) -> Self {
        Self { inner, seed: Arc::new(seed) }
    }
}

impl Opener for DevOpener {
    /// Always reports a member, because [`Self::start`] creates one.
    fn presence(&self, _: &Options) -> Result<Presence, OpenError> {
        Ok(Presence::Member)
    }

    fn init(&self, options: Options) -> Opening<(Arc<dyn Member>, Bundle)> {
        self.inner.init(options)
    }

    fn join(&self, options: Options, token: SecretText) -> Opening<Arc<dyn Member>> {
        self.inner.join(options, token)
    }

    fn start(&self, options: Options) -> Opening<Arc<dyn Member>> {
        let presence = self.inner.presence(&options);
        let opening: Opening<Arc<dyn Member>> = match presence {
            Err(error) => return Box::pin(async { Err(error) }),
            Ok(Presence::Member) => self.inner.start(options),
            Ok(Presence::Fresh) => {
                let made = self.inner.init(options);
                Box::pin(async { made.await.map(|(member, _)| member) })
            }
        };
        let seed = Arc::clone(&self.seed);
        Box::pin(async move {
            let prepared = matches!(presence, Ok(Presence::Fresh)).then(|| seed.prepare());
            let member = opening.await?;
            let filled = seed.fill(&member.store(), prepared).await;
            filled.map_err(|error| OpenError::Start(Box::new(error)))?;
            Ok(member)
        })
    }
}
