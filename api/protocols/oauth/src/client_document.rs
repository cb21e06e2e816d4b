//! Updates a client from its metadata document before the client is authenticated.

use http::StatusCode;
use woad_connectors::client_document::{DocumentResolver, IfUnknown};
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services};
use woad_identity::clients::client::registration::document;

/// The delay after which a client should retry while its document is unavailable.
const RETRY_AFTER_SECONDS: u64 = 15;

/// Updates the call's client if its document is due, and rejects the call if the document cannot be used.
pub(crate) async fn refresh(
    services: &Services,
    call: &mut ClientCall,
    if_unknown: IfUnknown,
) -> Result<(), OAuthError> {
    if !document::is_candidate(&call.realm.row, &call.credentials.client_id) {
        return Ok(());
    }
    // Boxed, so that the requests of other clients do not reserve space for this future.
    Box::pin(refresh_candidate(services, call, if_unknown)).await
}

async fn refresh_candidate(
    services: &Services,
    call: &mut ClientCall,
    if_unknown: IfUnknown,
) -> Result<(), OAuthError> {
    let resolver = DocumentResolver { services, context: &call.context, realm: &call.realm };
    let result = resolver.resolve(&call.credentials.client_id, if_unknown).await?;
    match result {
        Ok(None) => Ok(()),
        Ok(Some(_)) => {
            // The document may have another `jwks_uri` now.
            services.complete_proof(&call.context, &call.realm, &mut call.credentials).await;
            Ok(())
        }
        Err(error) if error.is_transient() => {
            Err(OAuthError::new(OAuthErrorCode::TemporarilyUnavailable, error.to_string())
                .with_status(StatusCode::SERVICE_UNAVAILABLE)
                .with_retry_after(RETRY_AFTER_SECONDS))
        }
        Err(error) => Err(OAuthError::new(OAuthErrorCode::InvalidClient, error.to_string())),
    }
}
