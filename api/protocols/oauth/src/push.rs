//! The pushed authorization request endpoint, `POST /par` (RFC 9126): a client pushes its authorization request before
//! it redirects the browser.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{Abort, Read as _, StoreError, Table as _, Tx, TxDecision};
use serde_json::json;
use woad_connectors::federation::meet;
use woad_http::services::NoRandomness;
use woad_http::{ClientCall, Code, OAuthError, Services, Unavailable};
use woad_identity::authorize::{self, AuthorizeError, PUSHED_SECONDS, PushedRequests, RequestFault, Sent};
use woad_identity::client::{AuthMethod, FetchedKeys};

use crate::client::{NoClient, Proved, act};

/// The reason why a pushed request is not stored.
#[derive(Debug, thiserror::Error)]
enum PushError {
    #[error(transparent)]
    Client(#[from] NoClient),
    #[error(transparent)]
    Request(#[from] RequestFault),
    #[error("request_uri must not be part of a pushed request")]
    RequestUri,
    #[error("pushed authorization requests are unavailable until the cluster's upgrade is finalised")]
    NotYet,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl PushError {
    fn into_error(self, client_id: &str) -> OAuthError {
        let text = self.to_string();
        let code = match self {
            Self::Client(no_client) => return no_client.into_error(client_id),
            Self::Store(error) => return error.into(),
            Self::Random(none) => return Unavailable::from(none).into(),
            Self::Request(RequestFault::Redirect(fault)) => match fault.error {
                AuthorizeError::Scope(_) => Code::InvalidScope,
                AuthorizeError::Target(_) => Code::InvalidTarget,
                AuthorizeError::Unauthorized => Code::UnauthorizedClient,
                AuthorizeError::ResponseType => Code::UnsupportedResponseType,
                AuthorizeError::RequestObject(_) => Code::InvalidRequestObject,
                _ => Code::InvalidRequest,
            },
            Self::Request(RequestFault::Page(_)) | Self::RequestUri | Self::NotYet => Code::InvalidRequest,
        };
        OAuthError::new(code, text)
    }
}

/// Parses the form as an authorization request. The form need not contain the ID of the authenticated client.
fn sent(call: &ClientCall) -> Result<Sent, RequestFault> {
    let others = call.form.parameters().iter().filter(|(name, _)| name != "client_id").cloned();
    let own = ("client_id".to_owned(), call.credentials.client_id.clone());
    Sent::parse(&others.chain([own]).collect::<Vec<_>>())
}

fn keep(
    services: &Services,
    tx: &mut Tx<'_>,
    (realm, client): &Proved,
    (sent, fetched): (&Result<Sent, RequestFault>, Option<&FetchedKeys>),
    random: &[u8; 32],
) -> Result<TxDecision<Result<String, PushError>>, Abort> {
    let parsed = match sent {
        _ if tx.level() < PushedRequests::SINCE => Err(PushError::NotYet),
        Ok(Sent::Open(parsed)) => Ok(parsed.as_ref().clone()),
        Ok(Sent::Signed(signed)) => signed.verify(tx, realm, fetched)?.map_err(PushError::from),
        Ok(Sent::Pushed(_)) => Err(PushError::RequestUri),
        Err(fault) => Err(fault.clone().into()),
    };
    let request = match parsed {
        Ok(parsed) => parsed.resolve(tx, realm, &services.keys)?,
        Err(error) => return Ok(TxDecision::NoWrite(Err(error))),
    };
    Ok(authorize::push(tx, realm, client, request, random)?.map(|pushed| pushed.map_err(PushError::from)))
}

async fn push(services: &Services, call: &ClientCall) -> Result<String, PushError> {
    let (sent, random) = (sent(call), services.random()?);
    let fetched = match &sent {
        Ok(Sent::Signed(signed)) => services.keys_for_request(&call.context, &call.realm, &signed.object).await,
        _ => None,
    };
    act(services, call, |tx, proved| keep(services, tx, proved, (&sent, fetched.as_ref()), &random)).await?.answer
}

/// Handles the request, responding once it is on a quorum's disks, so that the browser may arrive at any node.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    if call.credentials.method == AuthMethod::None {
        services.device_flow.admit(&call.context, "pushed requests")?;
    }
    if meet(&services, (&call.context, &call.realm), &call.credentials.client_id).await {
        services.complete_proof(&call.context, &call.realm, &mut call.credentials).await;
    }
    let pushed = push(&services, &call).await;
    services.count_call(&call);
    if let Err(PushError::Client(no_client)) = &pushed {
        no_client.note(&services, &call);
    }
    let uri = pushed.map_err(|error| error.into_error(&call.credentials.client_id))?;
    Ok((StatusCode::CREATED, Json(json!({ "request_uri": uri, "expires_in": PUSHED_SECONDS }))).into_response())
}
