//! Fetches one IdP from a metadata query service (MDQ) when a user chooses it.

use http::StatusCode;
use raft_store_core::{Freshness, Read as _, View};
use woad_http::RequestContext;
use woad_identity_sources::saml_sp::feeds;
use woad_identity_sources::saml_sp::on_demand::{self, QueryCause};
use woad_identity_sources::source_setting;
use woad_outgoing::{FetchError, RequestPurpose};

use super::download_metadata::to_memory;
use crate::connector::SourceConnector;
use crate::context::{SourceRequestContext, WriteMode};
use crate::error::ConnectorError;

/// The maximum size of a response, which may contain logos.
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;
/// An entity ID that no service knows.
const TEST_ENTITY_ID: &str = "https://idp.invalid/connection-test";

impl SourceConnector {
    /// Returns the service's document about an entity, or `None` if it does not know the entity.
    async fn query_entity(&self, entity_id: &str) -> Result<Option<Vec<u8>>, ConnectorError> {
        let url = feeds::build_query_url(self.source(), entity_id).unwrap_or_default();
        let certificates = self.source().text(source_setting::CERTIFICATE);
        let requester = RequestPurpose::MetadataQueries.into();
        match to_memory(self.outgoing()?, requester, &url, certificates, MAX_RESPONSE_BYTES).await {
            Err(FetchError::Status(StatusCode::NOT_FOUND)) => Ok(None),
            result => Ok(Some(result?)),
        }
    }

    /// Checks that the service responds. Its signature can be checked only with a real entity.
    pub(super) async fn test_query_service(&self) -> Result<(), ConnectorError> {
        let describe =
            |error| ConnectorError::Server(self.source().text(source_setting::MDQ_URL).to_owned(), Box::new(error));
        self.query_entity(TEST_ENTITY_ID).await.map(drop).map_err(describe)
    }

    /// Queries an IdP and stores the result. Returns whether the service knows the IdP.
    async fn load_idp(
        &self,
        context: &SourceRequestContext<'_>,
        entity_id: &str,
        now_secs: u64,
    ) -> Result<bool, ConnectorError> {
        let source = self.source();
        let document = self.query_entity(entity_id).await?;
        let idp = document.map(|document| on_demand::verify_response(source, entity_id, &document, now_secs));
        let idp = idp.transpose().map_err(ConnectorError::BadResponse)?;
        let stored =
            context.transact(source, WriteMode::Commit, |tx, _| on_demand::store(tx, source, entity_id, idp.as_ref()));
        stored.await?.map_err(|error| ConnectorError::BadResponse(error.to_string()))?;
        Ok(idp.is_some())
    }

    /// Fetches an IdP's metadata if the source gets it on demand and has no fresh copy.
    ///
    /// # Errors
    /// When the service gave no usable response. An earlier copy then stays in use until it expires.
    pub async fn refresh_idp(
        &self,
        context: &SourceRequestContext<'_>,
        request: &RequestContext,
        entity_id: &str,
    ) -> Result<(), ConnectorError> {
        if !on_demand::is_enabled(self.source()) {
            return Ok(());
        }
        let read = |view: &View<'_>| Ok((on_demand::find_due(view, self.source(), entity_id)?, view.now().seconds()));
        let (Some(cause), now_secs) = context.view(Freshness::Linearizable, read).await? else { return Ok(()) };
        let is_limited =
            || cause == QueryCause::Unknown && context.services.device_flow.admit(request, "metadata queries").is_err();
        if self.saml.failed_queries.contains(entity_id) || is_limited() {
            return Err(ConnectorError::BackingOff);
        }
        let result = self.load_idp(context, entity_id, now_secs).await;
        if !matches!(result, Ok(true)) {
            self.saml.failed_queries.insert(entity_id);
        }
        match &result {
            Ok(_) => self.record_outcome("metadata", "done"),
            Err(error) => self.record_failure("metadata", error),
        }
        result.map(drop)
    }
}
