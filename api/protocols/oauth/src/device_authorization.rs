//! The device authorization endpoint, `POST /devicecode` (RFC 8628 §3.1): a client without a browser requests a device
//! code and a user code.

use axum::Json;
use axum::response::{IntoResponse, Response};
use raft_store_core::{AbortError, StoreError, Tx, TxDecision};
use serde::Serialize;
use woad_connectors::client_document::IfUnknown;
use woad_http::services::RandomError;
use woad_http::{ClientCall, DeviceCodeStep, OAuthError, OAuthErrorCode, Services, UnavailableError};
use woad_identity::clients::client::{AuthMethod, ClientAuthError};
use woad_identity::protocols::oauth::authorize::{AuthorizationRequest, AuthorizeError};
use woad_identity::protocols::oauth::device::{
    self, DeviceAuthorization, DeviceAuthorizationError, DeviceSeed, INTERVAL_SECONDS,
};
use woad_identity::realms::realm;
use woad_identity::tokens::discovery::{DEVICE_PATH, endpoint_url};
use woad_identity::tokens::token::IssueTokenError;
use woad_identity::{Caller, ClientId, RecordKey as _};

use crate::client_auth::ClientCheckError;
use crate::token::map_issue_denial;

/// The reason why a device authorization request failed.
#[derive(Debug, thiserror::Error)]
enum DeviceCodeError {
    #[error(transparent)]
    Client(#[from] ClientCheckError),
    #[error(transparent)]
    Request(#[from] AuthorizeError),
    #[error(transparent)]
    Rejected(#[from] DeviceAuthorizationError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
}

impl DeviceCodeError {
    fn into_oauth_error(self, client_id: &str) -> OAuthError {
        let description = self.to_string();
        match self {
            Self::Client(ClientCheckError::Auth(ClientAuthError::Suspended)) => {
                map_issue_denial(&IssueTokenError::ClientSuspended, client_id)
            }
            Self::Client(auth_error) => auth_error.into_oauth_error(client_id),
            Self::Request(AuthorizeError::InvalidScope(_)) => {
                OAuthError::new(OAuthErrorCode::InvalidScope, description)
            }
            Self::Request(AuthorizeError::InvalidTarget(_)) => {
                OAuthError::new(OAuthErrorCode::InvalidTarget, description)
            }
            Self::Request(_) => OAuthError::new(OAuthErrorCode::InvalidRequest, description),
            Self::Rejected(DeviceAuthorizationError::Denied(denial)) => map_issue_denial(&denial, client_id),
            Self::Rejected(DeviceAuthorizationError::UserCodesExhausted) => UnavailableError::BUSY.into(),
            Self::Store(error) => error.into(),
            Self::Random(none) => UnavailableError::from(none).into(),
        }
    }
}

/// The device authorization response (RFC 8628 §3.2).
#[derive(Serialize)]
struct DeviceAuthorizationResponse<'a> {
    device_code: &'a str,
    user_code: String,
    verification_uri: &'a str,
    verification_uri_complete: String,
    expires_in: u32,
    interval: u32,
}

impl DeviceAuthorizationResponse<'_> {
    fn respond(issuer: &str, authorization: &DeviceAuthorization) -> Response {
        let verification_url = endpoint_url(issuer, DEVICE_PATH);
        let user_code = authorization.user_code.to_string();
        let codes = DeviceAuthorizationResponse {
            device_code: authorization.device_code.reveal(),
            verification_uri: &verification_url,
            // Letters and a hyphen need no encoding.
            verification_uri_complete: format!("{verification_url}?user_code={user_code}"),
            user_code,
            expires_in: authorization.expires_in,
            interval: INTERVAL_SECONDS,
        };
        Json(codes).into_response()
    }
}

fn begin_authorization(
    tx: &mut Tx<'_>,
    call: &ClientCall,
    seed: &DeviceSeed,
) -> Result<TxDecision<Result<DeviceAuthorization, DeviceCodeError>>, AbortError> {
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    let Some(realm) = realm::get(tx, &call.realm.key)? else { return reject(ClientCheckError::RealmNotFound.into()) };
    let client = match device::identify_client(tx, &realm, &call.credentials.to_presented())? {
        Ok(client) => client,
        Err(error) => return reject(ClientCheckError::from(error).into()),
    };
    let id: &ClientId = client.client_id();
    let request = match AuthorizationRequest::parse_device_request(id, call.form.parameters()) {
        Ok(request) => request,
        Err(error) => return reject(error.into()),
    };
    let caller = Caller::client(id, call.context.client_ip(), call.context.id.as_ref());
    Ok(match device::create_authorization(tx, &realm, &client, &request, seed, &caller)? {
        TxDecision::Commit(authorization) => TxDecision::Commit(authorization.map_err(DeviceCodeError::from)),
        TxDecision::NoWrite(authorization) => TxDecision::NoWrite(authorization.map_err(DeviceCodeError::from)),
    })
}

async fn issue_codes(services: &Services, call: &ClientCall) -> Result<Response, DeviceCodeError> {
    let user_codes = [services.random()?, services.random()?, services.random()?, services.random()?];
    let seed = DeviceSeed { device_code: services.random()?, user_codes };
    let outcome =
        services.store.transact(&call.context.store_request(), |tx| begin_authorization(tx, call, &seed)).await?;
    let authorization = outcome.value?;
    services.metrics.record_device_code(DeviceCodeStep::Requested);
    Ok(DeviceAuthorizationResponse::respond(&call.realm.row.issuer, &authorization))
}

/// Handles the request, responding once the codes are on a quorum's disks, so that every node knows them. A client
/// needs no credentials here, but wrong ones are rejected.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    if call.credentials.method == AuthMethod::None {
        services.device_flow.admit(&call.context, "device codes")?;
    }
    crate::client_document::refresh(&services, &mut call, IfUnknown::Reject).await?;
    crate::federation::renew_caller(&services, &mut call).await;
    let result = issue_codes(&services, &call).await;
    if let Err(DeviceCodeError::Client(auth_error)) = &result {
        auth_error.record_failure(&services, &call);
    }
    result.map_err(|error| error.into_oauth_error(&call.credentials.client_id))
}
