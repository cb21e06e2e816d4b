//! The pushed authorization request endpoint, `POST /par` (RFC 9126): a client pushes its authorization request before
//! it redirects the browser.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, StoreError, Table as _, Tx, TxDecision};
use serde_json::json;
use woad_connectors::client_document::IfUnknown;
use woad_http::services::RandomError;
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services, UnavailableError};
use woad_identity::clients::client::{AuthMethod, FetchedKeys};
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizeError, AuthorizeRequestError, IncomingRequest, PUSHED_REQUEST_LIFETIME_SECONDS, PushedRequests,
};

use crate::client_auth::{ClientCheckError, ClientOperationError, RealmClient, transact_as_client};

/// The reason why a pushed request is not stored.
#[derive(Debug, thiserror::Error)]
enum PushError {
    #[error(transparent)]
    Client(#[from] ClientCheckError),
    #[error(transparent)]
    Request(#[from] AuthorizeRequestError),
    #[error("request_uri must not be part of a pushed request")]
    RequestUriNotAllowed,
    #[error("pushed authorization requests are unavailable until the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
}

impl ClientOperationError for PushError {}

impl PushError {
    fn into_oauth_error(self, client_id: &str) -> OAuthError {
        let description = self.to_string();
        let code = match self {
            Self::Client(auth_error) => return auth_error.into_oauth_error(client_id),
            Self::Store(error) => return error.into(),
            Self::Random(none) => return UnavailableError::from(none).into(),
            Self::Request(AuthorizeRequestError::Redirect(failure)) => match failure.error {
                AuthorizeError::InvalidScope(_) => OAuthErrorCode::InvalidScope,
                AuthorizeError::InvalidTarget(_) => OAuthErrorCode::InvalidTarget,
                AuthorizeError::UnauthorizedClient => OAuthErrorCode::UnauthorizedClient,
                AuthorizeError::UnsupportedResponseType => OAuthErrorCode::UnsupportedResponseType,
                AuthorizeError::InvalidRequestObject(_) => OAuthErrorCode::InvalidRequestObject,
                _ => OAuthErrorCode::InvalidRequest,
            },
            Self::Request(AuthorizeRequestError::Page(_)) | Self::RequestUriNotAllowed | Self::UpgradeNotFinalised => {
                OAuthErrorCode::InvalidRequest
            }
        };
        OAuthError::new(code, description)
    }
}

/// Parses the form as an authorization request. The form need not contain the ID of the authenticated client.
fn parse_request(call: &ClientCall) -> Result<IncomingRequest, AuthorizeRequestError> {
    let others = call.form.parameters().iter().filter(|(name, _)| name != "client_id").cloned();
    let client_id_param = ("client_id".to_owned(), call.credentials.client_id.clone());
    IncomingRequest::parse(&others.chain([client_id_param]).collect::<Vec<_>>())
}

fn store_request(
    services: &Services,
    tx: &mut Tx<'_>,
    (realm, client): &RealmClient,
    incoming: &Result<IncomingRequest, AuthorizeRequestError>,
    fetched: Option<&FetchedKeys>,
    random: &[u8; 32],
) -> Result<TxDecision<Result<String, PushError>>, AbortError> {
    let parsed = match incoming {
        _ if tx.level() < PushedRequests::SINCE => Err(PushError::UpgradeNotFinalised),
        Ok(IncomingRequest::Plain(parsed)) => Ok(parsed.as_ref().clone()),
        Ok(IncomingRequest::Signed(signed)) => signed.verify_once(tx, realm, fetched)?.map_err(PushError::from),
        Ok(IncomingRequest::Pushed(_)) => Err(PushError::RequestUriNotAllowed),
        Err(failure) => Err(failure.clone().into()),
    };
    let request = match parsed {
        Ok(parsed) => parsed.resolve(tx, realm, &services.keys)?,
        Err(error) => return Ok(TxDecision::NoWrite(Err(error))),
    };
    Ok(authorize::push(tx, realm, client, request, random)?.map(|pushed| pushed.map_err(PushError::from)))
}

async fn push_request(services: &Services, call: &ClientCall) -> Result<String, PushError> {
    let incoming = parse_request(call);
    let random = services.random()?;
    let fetched = match &incoming {
        Ok(IncomingRequest::Signed(signed)) => {
            services.fetch_request_object_keys(&call.context, &call.realm, &signed.object).await
        }
        _ => None,
    };
    transact_as_client(services, call, |tx, authenticated| {
        store_request(services, tx, authenticated, &incoming, fetched.as_ref(), &random)
    })
    .await?
    .value
}

/// Handles the request, responding once it is on a quorum's disks, so that the browser may arrive at any node.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    if call.credentials.method == AuthMethod::None {
        services.device_flow.admit(&call.context, "pushed requests")?;
    }
    crate::federation::register_caller(&services, &mut call).await;
    crate::client_document::refresh(&services, &mut call, IfUnknown::Reject).await?;
    let pushed = push_request(&services, &call).await;
    services.count_client_request(&call);
    if let Err(PushError::Client(auth_error)) = &pushed {
        auth_error.record_failure(&services, &call);
    }
    let uri = pushed.map_err(|error| error.into_oauth_error(&call.credentials.client_id))?;
    Ok((StatusCode::CREATED, Json(json!({ "request_uri": uri, "expires_in": PUSHED_REQUEST_LIFETIME_SECONDS })))
        .into_response())
}
