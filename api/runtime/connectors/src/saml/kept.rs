//! The state that a node keeps for a SAML identity source between requests: our keys, and the search index of its IdPs.

use std::sync::{Arc, OnceLock};

use raft_store_core::{Freshness, View};
use tokio::sync::Mutex;
use woad_identity::realm::Realm;
use woad_identity_sources::saml::{self, KeyPairs, Search, ServiceProvider, institutes};
use woad_identity_sources::setting;

use crate::fault::Fault;
use crate::remote::Remote;
use crate::write::Asker;

/// A search index with the [version](institutes::version) of the IdPs in it.
type Versioned = ((u64, usize), Arc<Search>);

/// The parsed key pairs and the IdP search index of a SAML identity source.
#[derive(Default)]
pub(crate) struct Kept {
    keys: OnceLock<Option<KeyPairs>>,
    /// Locked while the index is built, so that concurrent requests share the result.
    search: Mutex<Option<Versioned>>,
}

impl Remote {
    /// Returns the service provider that we act as towards the source's IdPs, or `None` if it is not a SAML source.
    #[must_use]
    pub fn service_provider(&self, realm: &Realm) -> Option<ServiceProvider<'_>> {
        let keys = self.saml.keys.get_or_init(|| KeyPairs::parse(self.source().secret(setting::SAML_KEY)).ok());
        Some(saml::service_provider(realm, self.source(), keys.as_ref()?))
    }

    /// Returns our service provider metadata with the organisation's name, or `None` if this is not a SAML source.
    #[must_use]
    pub fn own_metadata(&self, realm: &Realm, organisation: &str) -> Option<String> {
        Some(saml::metadata(&self.service_provider(realm)?, realm, &self.mapping, organisation))
    }

    /// Returns the search index of the source's IdPs, as this replica has them.
    ///
    /// # Errors
    /// When the store fails.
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
