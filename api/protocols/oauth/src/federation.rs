//! OpenID Federation 1.0: the realm's entity configuration, and client registration.

use axum::response::{IntoResponse as _, Response};
use http::StatusCode;
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, StoredRecord};
use serde_json::Value;
use woad_connectors::federation::{self as federation_connector, FederationRegistrationError, SignedProof};
use woad_http::media_type::MediaType;
use woad_http::services::RandomError;
use woad_http::{
    ClientCall, ErrorFormat, OAuthError, OAuthErrorCode, OptionalAuthCall, PublicCall, RegistrationOutcome,
    RequestContext, Services, UnavailableError,
};
use woad_identity::protocols::federation_key::{self, FederationEntity};
use woad_identity::protocols::openid_federation::{self, EntityKey};
use woad_identity::realms::realm::Realms;
use woad_identity_sources::federation::{STATEMENT_TYPE, entity_configuration};

use crate::register::error::RegistrationEndpointError;

/// The maximum size in bytes of a request, which may be a whole trust chain.
const MAX_REQUEST_BYTES: usize = 64 * 1024;

fn not_federated_error() -> OAuthError {
    OAuthError::new(OAuthErrorCode::InvalidRequest, "This realm is not part of an OpenID Federation")
        .with_status(StatusCode::NOT_FOUND)
}

/// Returns the realm's federation keys, generating the first on first use. The read is linearizable, so that a superior
/// that is told to fetch a new key gets it from any node.
async fn load_or_create_keys(
    services: &Services,
    context: &RequestContext,
    realm: &StoredRecord<Realms>,
) -> Result<Vec<EntityKey>, OAuthError> {
    let request = context.store_request();
    let load = || {
        services.store.view(&request, Freshness::Linearizable, |view| openid_federation::load_keys(view, &realm.key))
    };
    let keys = load().await?.value;
    if !keys.is_empty() {
        return Ok(keys);
    }
    let new_key = EntityKey::generate().ok_or_else(|| UnavailableError::from(RandomError))?;
    let entity = FederationEntity::OpenIdFederation;
    services.store.transact(&request, |tx| federation_key::store_first_key(tx, &realm.key, &entity, &new_key)).await?;
    Ok(load().await?.value)
}

fn signed_response(keys: &[EntityKey], typ: &str, claims: &Value) -> Result<Response, OAuthError> {
    let jwt = keys.first().and_then(|key| key.sign(typ, claims)).ok_or_else(|| UnavailableError::from(RandomError))?;
    Ok(([(CONTENT_TYPE, format!("application/{typ}"))], jwt).into_response())
}

/// Handles `GET /.well-known/openid-federation`.
pub(crate) async fn entity_configuration(services: Services, call: PublicCall) -> Result<Response, OAuthError> {
    let realm = &call.realm;
    if realm.row.federation_anchors.is_empty() && realm.row.federation_authorities.is_empty() {
        return Err(not_federated_error());
    }
    let keys = load_or_create_keys(&services, &call.context, realm).await?;
    let request = call.context.store_request();
    let claims =
        services.store.view(&request, Freshness::Local, |view| entity_configuration::build_claims(view, realm, &keys));
    signed_response(&keys, STATEMENT_TYPE, &claims.await?.value)
}

fn error_response(failure: FederationRegistrationError) -> Response {
    let (code, message) = match failure {
        FederationRegistrationError::InvalidRequest(message) => (OAuthErrorCode::InvalidRequest, message),
        FederationRegistrationError::InvalidTrustChain(message) => (OAuthErrorCode::InvalidTrustChain, message),
        FederationRegistrationError::Registration(error) => {
            return RegistrationEndpointError::from(error).into_response();
        }
        FederationRegistrationError::Store(error) => return RegistrationEndpointError::from(error).into_response(),
        FederationRegistrationError::Random(error) => return RegistrationEndpointError::from(error).into_response(),
    };
    tracing::info!(reason = message, "client registration rejected");
    OAuthError::new(code, message).into_response()
}

/// Handles `POST /iam/api/oid-fed/client-registration`. Only the first statement of a trust chain is read; the others
/// are fetched again.
pub(crate) async fn register(services: Services, mut call: OptionalAuthCall) -> Result<Response, OAuthError> {
    if call.realm.row.federation_anchors.is_empty() {
        return Err(not_federated_error());
    }
    services.device_flow.admit(&call.incoming.context, "trust chains")?;
    let body = match call.incoming.read_bytes(MediaType::EntityStatement, MAX_REQUEST_BYTES).await {
        Ok(body) => body,
        Err(rejection) => return Ok(rejection.respond(ErrorFormat::OAuth)),
    };
    let first = serde_json::from_slice::<Vec<String>>(&body).ok().and_then(|chain| chain.into_iter().next());
    let statement = first.unwrap_or_else(|| String::from_utf8_lossy(&body).into_owned());
    let context = &call.incoming.context;
    let keys = load_or_create_keys(&services, context, &call.realm).await?;
    let result = federation_connector::register_explicitly(&services, (context, &call.realm), &statement).await;
    services.metrics.record_registration(match &result {
        Ok(_) => RegistrationOutcome::Registered,
        Err(FederationRegistrationError::Store(_) | FederationRegistrationError::Random(_)) => {
            RegistrationOutcome::Unavailable
        }
        Err(_) => RegistrationOutcome::Rejected,
    });
    result.map_or_else(
        |failure| Ok(error_response(failure)),
        |claims| signed_response(&keys, "explicit-registration-response+jwt", &claims),
    )
}

/// Makes the call's client ID a client if it is that of a federation entity, or renews its trust chain if that is due.
pub(crate) async fn register_caller(services: &Services, call: &mut ClientCall) {
    let ClientCall { context, realm, credentials, .. } = call;
    let proof = credentials.assertion().map(SignedProof::Assertion);
    if federation_connector::register_automatically(services, (context, realm), &credentials.client_id, proof).await {
        // The client may have another `jwks_uri` now.
        Box::pin(services.complete_proof(context, realm, credentials)).await;
    }
}

/// Renews the trust chain of the call's client if it is a member of a federation and that is due.
pub(crate) async fn renew_caller(services: &Services, call: &mut ClientCall) {
    let ClientCall { context, realm, credentials, .. } = call;
    let proof = credentials.assertion().map(SignedProof::Assertion);
    if federation_connector::renew_trust_chain(services, (context, realm), &credentials.client_id, proof).await {
        Box::pin(services.complete_proof(context, realm, credentials)).await;
    }
}
