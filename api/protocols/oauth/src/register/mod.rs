//! Dynamic client registration, by programs and by users: `/iam/api/client-registration` as in INDIGO IAM, and
//! `/register`, where old clients look for it. Both accept and return one object, which has the fields of RFC 7591 and
//! those of INDIGO's client object.

pub(crate) mod error;
mod response;

#[cfg(test)]
mod metadata_test;
#[cfg(test)]
mod tests;

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{Freshness, Tx, TxDecision, View};
use woad_http::json::parse;
use woad_http::media_type::MediaType;
use woad_http::path::matches_template;
use woad_http::{
    ClientPath, IncomingRequest, OptionalAuthCall, RegistrationOutcome, Rejection, RequirementKind, RouteRequirement,
    Services,
};
use woad_identity::ClientId;
use woad_identity::clients::client::registration::{
    self, ClientMetadata, ManagementRequest, NewCredentials, RegistrationError,
};
use woad_identity::clients::client::{ClientSecret, to_object};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;

use error::RegistrationEndpointError;
use response::{for_new_client, with_new_secrets, without_secrets};

/// The maximum size of client metadata, 16 KiB; `oidc-agent` sends less than 1 KiB. An IP address that registers as
/// often as it may stores at most 200 MB a day.
pub const MAX_METADATA_BYTES: usize = 16 * 1024;
/// The maximum size in bytes of a registration access token, including surrounding quotes.
const MAX_TOKEN_BYTES: usize = 1024;

async fn read_metadata(call: &mut OptionalAuthCall) -> Result<ClientMetadata, RegistrationEndpointError> {
    let body = call.incoming.read_bytes(MediaType::Json, MAX_METADATA_BYTES).await?;
    Ok(parse(&body)?)
}

fn generate_credentials(services: &Services) -> Result<NewCredentials, RegistrationEndpointError> {
    let secret = ClientSecret::from_random(&services.random()?);
    Ok(NewCredentials { secret, token: OpaqueToken::from_random(&services.random()?) })
}

/// A request to manage the registered client in the path.
pub(crate) struct ManagementCall {
    id: ClientId,
    call: OptionalAuthCall,
}

impl RouteRequirement<Services> for ManagementCall {
    const KIND: RequirementKind = RequirementKind::OptionalAuth;

    fn accepts_template(template: &str) -> bool {
        matches_template::<ClientPath>(template, &[])
    }

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let mut call = OptionalAuthCall::admit(services, incoming).await?;
        let path: ClientPath = call.incoming.path().await.map_err(RegistrationEndpointError::from)?;
        // A malformed ID gets the same response as the ID of an unknown client.
        let id = ClientId::parse(&path.client)
            .map_err(|_| RegistrationEndpointError::Registration(RegistrationError::InvalidToken))?;
        Ok(Self { id, call })
    }
}

/// Handles `POST`: registers a client.
pub(crate) async fn create(services: Services, mut call: OptionalAuthCall) -> Response {
    let result = register(&services, &mut call).await;
    services.metrics.record_registration(
        result.as_ref().map_or_else(RegistrationEndpointError::outcome, |_| RegistrationOutcome::Registered),
    );
    result.unwrap_or_else(RegistrationEndpointError::into_response)
}

async fn register(services: &Services, call: &mut OptionalAuthCall) -> Result<Response, RegistrationEndpointError> {
    let metadata = read_metadata(call).await?;
    let id = ClientId::from_random(services.random()?);
    let credentials = generate_credentials(services)?;
    let request = call.incoming.context.store_request();
    let run = |tx: &mut Tx<'_>| match realm::get(tx, &call.realm.key)? {
        Some(realm) => registration::register(tx, &realm, &id, &metadata, &credentials, &call.caller),
        None => Ok(TxDecision::NoWrite(Err(RegistrationError::Closed))),
    };
    let registered = services.store.transact(&request, run).await?.value?;
    Ok((StatusCode::CREATED, for_new_client(&call.realm, &registered, &credentials)).into_response())
}

/// Handles `GET`: returns a client, but never its secret.
pub(crate) async fn get(
    services: Services,
    ManagementCall { id, call }: ManagementCall,
) -> Result<Response, RegistrationEndpointError> {
    let managed = ManagementRequest { id: &id, token: call.secret.as_deref() };
    let query = |view: &View<'_>| match registration::load_authorized(view, &call.realm.key, managed, &call.caller)? {
        Ok(stored) => to_object(&id, &stored.row).map(Ok),
        Err(error) => Ok(Err(error)),
    };
    let client =
        services.store.view(&call.incoming.context.store_request(), Freshness::Linearizable, query).await?.value?;
    Ok(without_secrets(&call.realm, &client).into_response())
}

/// Handles `PUT`: replaces a client's metadata.
pub(crate) async fn replace(
    services: Services,
    ManagementCall { id, mut call }: ManagementCall,
) -> Result<Response, RegistrationEndpointError> {
    let metadata = read_metadata(&mut call).await?;
    let credentials = generate_credentials(&services)?;
    let managed = ManagementRequest { id: &id, token: call.secret.as_deref() };
    let run = |tx: &mut Tx<'_>| match realm::get(tx, &call.realm.key)? {
        Some(realm) => registration::replace(tx, &realm, managed, &metadata, &credentials, &call.caller),
        None => Ok(TxDecision::NoWrite(Err(RegistrationError::Closed))),
    };
    let replaced = services.store.transact(&call.incoming.context.store_request(), run).await?.value?;
    Ok(with_new_secrets(&call.realm, &replaced, &credentials, managed.token.is_some()).into_response())
}

/// Handles `DELETE`: deletes a client. Once this has responded, its tokens are invalid on every node.
pub(crate) async fn delete(
    services: Services,
    ManagementCall { id, call }: ManagementCall,
) -> Result<StatusCode, RegistrationEndpointError> {
    let managed = ManagementRequest { id: &id, token: call.secret.as_deref() };
    let run = |tx: &mut Tx<'_>| registration::remove(tx, &call.realm.key, managed, &call.caller);
    services.store.transact(&call.incoming.context.store_request(), run).await?.value?;
    Ok(StatusCode::NO_CONTENT)
}

/// Handles `POST …/redeem`, with the registration access token as the body: makes the signed-in user an owner of the
/// client.
pub(crate) async fn redeem(
    services: Services,
    ManagementCall { id, mut call }: ManagementCall,
) -> Result<Response, RegistrationEndpointError> {
    let body = call.incoming.read_bytes(MediaType::Token, MAX_TOKEN_BYTES).await?;
    let token = std::str::from_utf8(&body).unwrap_or_default().trim().trim_matches('"');
    services.check_throttle(&call.incoming.context, id.as_str(), token)?;
    let managed = ManagementRequest { id: &id, token: Some(token) };
    let run = |tx: &mut Tx<'_>| registration::redeem(tx, &call.realm.key, managed, &call.caller);
    let client = services.store.transact(&call.incoming.context.store_request(), run).await?.value?;
    Ok(without_secrets(&call.realm, &client).into_response())
}
