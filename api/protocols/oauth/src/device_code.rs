//! The device authorization endpoint, `POST /devicecode` (RFC 8628 §3.1): a client without a browser requests a device
//! code and a user code.

use axum::Json;
use axum::response::{IntoResponse, Response};
use raft_store_core::{Abort, StoreError, Tx, TxDecision};
use serde::Serialize;
use woad_http::services::NoRandomness;
use woad_http::{ClientCall, Code, DeviceCodeStep, OAuthError, Services, Unavailable};
use woad_identity::authorize::{AuthorizationRequest, AuthorizeError};
use woad_identity::client::{AuthMethod, ClientAuthError};
use woad_identity::device::{self, BeginError, Begun, DeviceSeed, INTERVAL_SECONDS};
use woad_identity::discovery::{DEVICE_PATH, endpoint};
use woad_identity::token::IssueRefused;
use woad_identity::{Caller, ClientId, realm};

use crate::client::NoClient;
use crate::token::of_decision;

/// The reason why a device authorization request failed.
#[derive(Debug, thiserror::Error)]
enum DeviceCodeError {
    #[error(transparent)]
    Client(#[from] NoClient),
    #[error(transparent)]
    Request(#[from] AuthorizeError),
    #[error(transparent)]
    Refused(#[from] BeginError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl DeviceCodeError {
    fn into_error(self, client_id: &str) -> OAuthError {
        let text = self.to_string();
        match self {
            Self::Client(NoClient::Auth(ClientAuthError::Suspended)) => {
                of_decision(&IssueRefused::Suspended, client_id)
            }
            Self::Client(no_client) => no_client.into_error(client_id),
            Self::Request(AuthorizeError::Scope(_)) => OAuthError::new(Code::InvalidScope, text),
            Self::Request(AuthorizeError::Target(_)) => OAuthError::new(Code::InvalidTarget, text),
            Self::Request(_) => OAuthError::new(Code::InvalidRequest, text),
            Self::Refused(BeginError::Refused(refused)) => of_decision(&refused, client_id),
            Self::Refused(BeginError::NoneFree) => Unavailable::BUSY.into(),
            Self::Store(error) => error.into(),
            Self::Random(none) => Unavailable::from(none).into(),
        }
    }
}

/// The device authorization response (RFC 8628 §3.2).
#[derive(Serialize)]
struct Codes<'a> {
    device_code: &'a str,
    user_code: String,
    verification_uri: &'a str,
    verification_uri_complete: String,
    expires_in: u32,
    interval: u32,
}

impl Codes<'_> {
    fn respond(issuer: &str, begun: &Begun) -> Response {
        let (page, user_code) = (endpoint(issuer, DEVICE_PATH), begun.user_code.to_string());
        let codes = Codes {
            device_code: begun.device_code.reveal(),
            verification_uri: &page,
            // Letters and a hyphen need no encoding.
            verification_uri_complete: format!("{page}?user_code={user_code}"),
            user_code,
            expires_in: begun.expires_in,
            interval: INTERVAL_SECONDS,
        };
        Json(codes).into_response()
    }
}

fn begin(
    tx: &mut Tx<'_>,
    call: &ClientCall,
    seed: &DeviceSeed,
) -> Result<TxDecision<Result<Begun, DeviceCodeError>>, Abort> {
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    let Some(realm) = realm::get(tx, &call.realm.key)? else { return refuse(NoClient::RealmGone.into()) };
    let client = match device::client(tx, &realm, &call.credentials.presented())? {
        Ok(client) => client,
        Err(error) => return refuse(NoClient::from(error).into()),
    };
    let id: &ClientId = &client.key.1;
    let request = match AuthorizationRequest::of_device(id, call.form.parameters()) {
        Ok(request) => request,
        Err(error) => return refuse(error.into()),
    };
    let caller = Caller::client(id, call.context.client(), call.context.id.as_ref());
    Ok(match device::begin(tx, &realm, &client, &request, seed, &caller)? {
        TxDecision::Commit(begun) => TxDecision::Commit(begun.map_err(DeviceCodeError::from)),
        TxDecision::NoWrite(begun) => TxDecision::NoWrite(begun.map_err(DeviceCodeError::from)),
    })
}

async fn ask(services: &Services, call: &ClientCall) -> Result<Response, DeviceCodeError> {
    let user_codes = [services.random()?, services.random()?, services.random()?, services.random()?];
    let seed = DeviceSeed { device_code: services.random()?, user_codes };
    let done = services.store.transact(&call.context.request(), |tx| begin(tx, call, &seed)).await?;
    let begun = done.answer?;
    services.metrics.device_code(DeviceCodeStep::Asked);
    Ok(Codes::respond(&call.realm.row.issuer, &begun))
}

/// Handles the request, responding once the codes are on a quorum's disks, so that every node knows them. A client
/// needs no credentials here, but wrong ones are rejected.
pub(crate) async fn handle(services: Services, call: ClientCall) -> Result<Response, OAuthError> {
    if call.credentials.method == AuthMethod::None {
        services.device_flow.admit(&call.context, "device codes")?;
    }
    let answer = ask(&services, &call).await;
    if let Err(DeviceCodeError::Client(no_client)) = &answer {
        no_client.note(&services, &call);
    }
    answer.map_err(|error| error.into_error(&call.credentials.client_id))
}
