//! What a node keeps of a SAML manager between requests: our keys, and the index of its institutes.

use std::sync::{Arc, OnceLock};

use raft_store_core::{Freshness, View};
use tokio::sync::Mutex;
use woad_identity::realm::Realm;
use woad_identity_sources::saml::{self, KeyPairs, Search, ServiceProvider, institutes};
use woad_identity_sources::setting;

use crate::fault::Fault;
use crate::remote::Remote;
use crate::write::Asker;

/// An index, with the [version](institutes::version) of the institutes in it.
type Versioned = ((u64, usize), Arc<Search>);

/// See the module.
#[derive(Default)]
pub(crate) struct Kept {
    keys: OnceLock<Option<KeyPairs>>,
    /// Held while it is made, so that others wait for the same.
    search: Mutex<Option<Versioned>>,
}

impl Remote {
    /// We, towards its institutes; `None`: it is no SAML manager.
    #[must_use]
    pub fn service_provider(&self, realm: &Realm) -> Option<ServiceProvider<'_>> {
        let keys = self.saml.keys.get_or_init(|| KeyPairs::parse(self.source().secret(setting::SAML_KEY)).ok());
        Some(saml::service_provider(realm, self.source(), keys.as_ref()?))
    }

    /// Our SAML metadata under the organisation's name; `None`: it is no SAML manager.
    #[must_use]
    pub fn own_metadata(&self, realm: &Realm, organisation: &str) -> Option<String> {
        Some(saml::metadata(&self.service_provider(realm)?, realm, &self.mapping, organisation))
    }

    /// The index of its institutes, as this replica has them.
    ///
    /// # Errors
    /// When the store gives no answer.
    pub async fn search(&self, asker: &Asker<'_>) -> Result<Arc<Search>, Fault> {
        let mut kept = self.saml.search.lock().await;
        let look = |view: &View<'_>| {
            let version = institutes::version(view, self.source())?;
            if let Some(kept) = kept.as_ref().filter(|(known, _)| *known == version) {
                return Ok(kept.clone());
            }
            let mut search = Search::default();
            institutes::each(view, self.source(), |one| search.add(&one))?;
            Ok((version, Arc::new(search)))
        };
        let now = asker.view(Freshness::Local, look).await?;
        Ok(Arc::clone(&kept.insert(now).1))
    }
}
