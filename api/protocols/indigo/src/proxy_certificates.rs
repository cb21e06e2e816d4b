//! Users store a proxy certificate, from which their clients obtain shorter ones at `/iam/proxycert`.

use std::time::Duration;

use axum::Json;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::{IamError, IssuedProxy, ProxyError};
use woad_identity::access::Permission;
use woad_identity::clients::client::{self, AuthMethod, AuthenticatedClient, ClientProof, PresentedCredentials};
use woad_identity::users::user::DistinguishedName;
use woad_identity::users::user::stored_proxy::{self, MAX_PROXY_BYTES, StoredProxyError, UnsealedProxy};
use zeroize::Zeroizing;

use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};

const OWN_PATH: &str = "/iam/account/me/proxycert";
const MIN_LIFETIME_SECONDS: i64 = 120;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let form = &["client_id", "client_secret", "lifetimeSecs", "issuer", "issuerDn"];
    table
        .with(&Operation::put(OWN_PATH, "Store a proxy of one of your linked certificates"), handle_store)
        .with(&Operation::delete(OWN_PATH, "Delete your stored proxies"), handle_delete)
        .with(
            &Operation::post("/iam/proxycert", "Get a new proxy from the token's user's stored proxy").query(form),
            handle_generate,
        )
}

/// A proxy to store.
#[derive(Deserialize, JsonSchema)]
struct StoreProxyRequest {
    /// The proxy file in PEM: the proxy, its unencrypted key, and the certificates that issued it.
    certificate_chain: String,
}

/// A new proxy.
#[derive(Serialize, JsonSchema)]
struct GenerateProxyResponse {
    /// The subject of the new proxy.
    subject: String,
    /// The issuer of the new proxy, which is the stored one.
    issuer: String,
    /// The subject of the user's certificate.
    identity: String,
    /// The expiry, in ms since 1970.
    not_after: u64,
    /// The proxy file in PEM, with its unencrypted key.
    certificate_chain: String,
}

fn map_stored_error(error: StoredProxyError) -> IamError {
    let status = match error {
        StoredProxyError::Disabled => StatusCode::NOT_FOUND,
        StoredProxyError::NotLinked | StoredProxyError::TooLarge => StatusCode::BAD_REQUEST,
        StoredProxyError::NotFound => StatusCode::PRECONDITION_FAILED,
    };
    IamError::Message(status, error.to_string())
}

fn map_proxy_error(error: &ProxyError, status: StatusCode, introduction: &str) -> IamError {
    match error {
        ProxyError::Unavailable => IamError::Message(StatusCode::SERVICE_UNAVAILABLE, error.to_string()),
        _ => IamError::Message(status, format!("{introduction}: {error}")),
    }
}

/// Returns the realm's longest proxy lifetime in seconds, unless the realm has proxies turned off.
async fn load_max_lifetime(call: &AuthenticatedCall) -> Result<u32, IamError> {
    let seconds =
        call.view(Freshness::Linearizable, |view| Ok(call.load_realm(view)?.row.proxy_certificate_seconds)).await?;
    if seconds == 0 { Err(map_stored_error(StoredProxyError::Disabled)) } else { Ok(seconds) }
}

async fn handle_store(call: IamCall<StoreProxyRequest>) -> Result<EmptyResponse<200>, IamError> {
    let id = call.require_user()?;
    call.read(|view| Ok(call.authorize(view, Permission::ManageLinks(id)).map(drop)?)).await?;
    load_max_lifetime(&call).await?;
    let pem = Zeroizing::new(call.body(Permission::ManageLinks(id)).await?.certificate_chain);
    if pem.len() > MAX_PROXY_BYTES {
        return Err(map_stored_error(StoredProxyError::TooLarge));
    }
    let proxy = call
        .services
        .verify_proxy(&pem)
        .map_err(|error| map_proxy_error(&error, StatusCode::BAD_REQUEST, "Invalid proxy"))?;
    let stored = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let stored = stored_proxy::store(tx, &realm, id, (&proxy.identity, &proxy.pem, proxy.expires), &call.caller)?;
        Ok(stored.into_inner().map_err(map_stored_error)?)
    });
    stored.await.map(|_| EmptyResponse)
}

async fn handle_delete(call: IamCall) -> Result<EmptyResponse<204>, IamError> {
    let id = call.require_user()?;
    // Having no proxy is the requested result.
    call.transact(|tx| Ok(stored_proxy::delete(tx, call.realm_id(), id, &call.caller).map(drop)?))
        .await
        .map(|_| EmptyResponse)
}

fn authenticate_client(
    read: &dyn Read,
    call: &AuthenticatedCall,
    presented: &PresentedCredentials<'_>,
) -> Result<Result<AuthenticatedClient, IamError>, AbortError> {
    Ok(client::authenticate(read, call.realm_id(), presented)?.map_err(|_| IamError::Unauthorized("Bad credentials")))
}

/// Signs a new proxy with the first stored one whose chain is still valid.
async fn issue_from_first_valid(
    call: &AuthenticatedCall,
    candidates: Vec<UnsealedProxy>,
    lifetime: Duration,
) -> Result<(UnsealedProxy, IssuedProxy), IamError> {
    let mut last_error = map_stored_error(StoredProxyError::NotFound);
    for stored in candidates {
        match call.services.issue_proxy(&stored.pem, lifetime).await {
            Ok(proxy) => return Ok((stored, proxy)),
            Err(error) => {
                last_error =
                    map_proxy_error(&error, StatusCode::PRECONDITION_FAILED, "The stored proxy is no longer valid");
                if matches!(error, ProxyError::Unavailable) {
                    break;
                }
            }
        }
    }
    Err(last_error)
}

async fn handle_generate(call: IamCall) -> Result<Json<GenerateProxyResponse>, IamError> {
    let (Some(client_id), Some(secret)) = (call.param("client_id"), call.param("client_secret")) else {
        return Err(IamError::Unauthorized("No client credentials found in request"));
    };
    call.check_throttle(client_id, secret)?;
    let requested = call.integer_param("lifetimeSecs")?;
    if requested.is_some_and(|seconds| seconds < MIN_LIFETIME_SECONDS) {
        return Err(IamError::bad_request(format!("lifetimeSecs must be at least {MIN_LIFETIME_SECONDS}")));
    }
    let issuer = call.param("issuer").or_else(|| call.param("issuerDn")).filter(|name| !name.is_empty());
    let issuer = issuer
        .map(DistinguishedName::parse_lenient)
        .transpose()
        .map_err(|_| IamError::bad_request("issuer is not a distinguished name"))?;
    let lifetime = requested.map_or(u64::MAX, i64::unsigned_abs).min(load_max_lifetime(&call).await?.into());
    let presented =
        PresentedCredentials { client_id, proof: ClientProof::Secret(secret, AuthMethod::ClientSecretPost) };
    let candidates = call.read(|view| {
        let client = authenticate_client(view, &call, &presented)??;
        Ok(stored_proxy::unseal_for_client(view, call.realm_id(), &client, issuer.as_ref(), &call.caller)?)
    });
    let (stored, proxy) = issue_from_first_valid(&call, candidates.await?, Duration::from_secs(lifetime)).await?;
    let serial = proxy.serial.to_decimal();
    let recorded = call.transact(|tx| {
        let (realm, client) = (call.load_realm(tx)?, authenticate_client(tx, &call, &presented)??);
        Ok(stored_proxy::record_issue(tx, &realm, &client, (&stored, &serial), &call.caller)?
            .into_inner()
            .map_err(map_stored_error)?)
    });
    recorded.await?;
    call.services.metrics.extensions.record_proxy(call.realm_id().as_str());
    Ok(Json(GenerateProxyResponse {
        subject: proxy.names.subject.as_str().to_owned(),
        issuer: proxy.names.issuer.as_str().to_owned(),
        identity: stored.identity,
        not_after: proxy.expires.0,
        certificate_chain: proxy.pem.to_string(),
    }))
}
