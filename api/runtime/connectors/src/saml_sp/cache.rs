//! The state that a node keeps for a SAML identity source between requests: our keys, and the search index of its IdPs.

use std::sync::Arc;

use raft_store_core::{AbortError, Freshness, Read, Revision, StoredRecord, View};
use tokio::sync::Mutex;
use woad_identity::protocols::federation_key::{FederationEntity, KeyRing};
use woad_identity::realms::realm::Realms;
use woad_identity_sources::saml_sp::{self, IdpSearchIndex, SamlKeyPairs, idps};

use super::failed_queries::FailedQueries;
use crate::connector::SourceConnector;
use crate::context::SourceRequestContext;
use crate::error::ConnectorError;

/// A search index with the [version](idps::version) of the IdPs in it.
type VersionedIndex = (idps::IdpSetVersion, Arc<IdpSearchIndex>);

/// The parsed key pairs and the IdP search index of a SAML identity source.
#[derive(Default)]
pub(crate) struct SamlCache {
    /// The keys, with the revision of their record if a rollover has replaced those in the settings.
    keys: parking_lot::Mutex<Option<(Option<Revision>, Arc<SamlKeyPairs>)>>,
    pub(super) failed_queries: FailedQueries,
    /// Locked while the index is built, so that concurrent requests share the result.
    index: Mutex<Option<VersionedIndex>>,
}

impl SourceConnector {
    /// Returns the keys of our service provider, or `None` if this is not a SAML source. `read` must be the view from
    /// which this connector was obtained.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn load_sp_keys(&self, read: &dyn Read) -> Result<Option<Arc<SamlKeyPairs>>, AbortError> {
        let source = self.source();
        let revision = KeyRing::load_sp_revision(read, &source.realm, &source.id)?;
        let cached = self.saml.keys.lock().clone();
        if let Some((_, keys)) = cached.filter(|(cached_revision, _)| *cached_revision == revision) {
            return Ok(Some(keys));
        }
        let entity = FederationEntity::SamlSp(source.id.clone());
        let Some(ring) = KeyRing::load(read, &source.realm, &entity)? else { return Ok(None) };
        let keys = Arc::new(ring.to_saml_keys()?);
        *self.saml.keys.lock() = Some((revision, Arc::clone(&keys)));
        Ok(Some(keys))
    }

    /// Returns our service provider metadata, or `None` if this is not a SAML source.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn render_sp_metadata(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<Option<String>, AbortError> {
        self.load_sp_keys(read)?.map(|keys| saml_sp::render_metadata(read, realm, &self.mapping, &keys)).transpose()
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
