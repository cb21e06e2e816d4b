//! The state that a node keeps for a SAML identity source between requests: our keys, and the search index of its IdPs.

use std::sync::{Arc, OnceLock};

use raft_store_core::{Freshness, View};
use tokio::sync::Mutex;
use woad_identity::realms::realm::Realm;
use woad_identity_sources::saml_sp::{self, IdpSearchIndex, LocalSp, SamlKeyPairs, idps};
use woad_identity_sources::source_setting;

use crate::connector::SourceConnector;
use crate::context::SourceRequestContext;
use crate::error::ConnectorError;

/// A search index with the [version](idps::version) of the IdPs in it.
type VersionedIndex = ((u64, usize), Arc<IdpSearchIndex>);

/// The parsed key pairs and the IdP search index of a SAML identity source.
#[derive(Default)]
pub(crate) struct SamlCache {
    keys: OnceLock<Option<SamlKeyPairs>>,
    /// Locked while the index is built, so that concurrent requests share the result.
    index: Mutex<Option<VersionedIndex>>,
}

impl SourceConnector {
    /// Returns the service provider that we act as towards the source's IdPs, or `None` if it is not a SAML source.
    #[must_use]
    pub fn service_provider(&self, realm: &Realm) -> Option<LocalSp<'_>> {
        let keys =
            self.saml.keys.get_or_init(|| SamlKeyPairs::parse(self.source().secret(source_setting::SAML_KEY)).ok());
        Some(saml_sp::build_service_provider(realm, self.source(), keys.as_ref()?))
    }

    /// Returns our service provider metadata with the organisation's name, or `None` if this is not a SAML source.
    #[must_use]
    pub fn sp_metadata(&self, realm: &Realm, organisation: &str) -> Option<String> {
        Some(saml_sp::render_metadata(&self.service_provider(realm)?, realm, &self.mapping, organisation))
    }

    /// Returns the search index of the source's IdPs, as this replica has them.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn idp_index(
        &self,
        source_context: &SourceRequestContext<'_>,
    ) -> Result<Arc<IdpSearchIndex>, ConnectorError> {
        let mut cached = self.saml.index.lock().await;
        let read = |view: &View<'_>| {
            let version = idps::version(view, self.source())?;
            if let Some(cached) = cached.as_ref().filter(|(cached_version, _)| *cached_version == version) {
                return Ok(cached.clone());
            }
            let mut index = IdpSearchIndex::default();
            idps::for_each(view, self.source(), |idp| index.insert(&idp))?;
            Ok((version, Arc::new(index)))
        };
        let current = source_context.view(Freshness::Local, read).await?;
        Ok(Arc::clone(&cached.insert(current).1))
    }
}
