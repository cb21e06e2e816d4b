//! The client credentials grant (RFC 6749 §4.4).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::response::Response;
use raft_store_core::{
    AbortError, Freshness, Read as _, StoreError, StoreRequest, StoreResponse, StoredRecord, Tx, TxDecision, View,
};
use woad_connectors::refresh_user;
use woad_http::{ClientCall, Services};
use woad_identity::ClientId;
use woad_identity::clients::client::registration::{self, should_record_use};
use woad_identity::clients::client::{AuthenticatedClient, GrantType};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::credential_holder::{PresentedCredential, list_external_owners};
use woad_identity::tokens::keys::Signer;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::{CachedPermit, IssueTokenRequest, PreparedToken, TokenSubject, decide, issue};

use super::TokenRequest;
use super::error::TokenError;
use super::response::IssuedTokens;
use crate::client_auth::{RealmClient, authenticate_client, read_with_single_use_credentials};

/// The maximum time that a request waits for its client's last use to be recorded.
const RECORD_USE_TIMEOUT: Duration = Duration::from_millis(500);

/// The token to sign, its signer, and whether the client's last use must be recorded.
type TokenDecision = (PreparedToken, Arc<Signer>, bool);

fn build_issue_request<'a>(
    client: &'a AuthenticatedClient,
    scopes: Option<&'a ScopeList>,
    params: &'a TokenRequest,
) -> IssueTokenRequest<'a> {
    IssueTokenRequest {
        client,
        subject: TokenSubject::Client,
        grant_type: GrantType::ClientCredentials,
        scopes,
        audience: &params.audience,
        expires_in: params.expires_in,
    }
}

/// Decides on the token and finds the signing key, in the view in which the client was authenticated.
fn evaluate(
    services: &Services,
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    request: &IssueTokenRequest<'_>,
    random: [u8; 16],
) -> Result<Result<TokenDecision, TokenError>, AbortError> {
    let cache = &services.query_cache;
    let permit = match CachedPermit::decide(view, cache, realm, request)? {
        Ok(permit) => permit,
        Err(denial) => return Ok(Err(denial.into())),
    };
    let signer = match services.keys.cached_signer(view, cache, &realm.key, realm.row.access_token_alg()?)? {
        Ok(signer) => signer,
        Err(no_key) => return Ok(Err(no_key.into())),
    };
    let is_use_record_due = should_record_use(request.client.record(), view.now());
    Ok(permit.issue(&signer, random).map(|prepared| (prepared, signer, is_use_record_due)).map_err(TokenError::from))
}

/// Works like [`evaluate`] in the transaction that consumes single-use credentials. It must guard what it reads, and so
/// cannot use cached results.
fn evaluate_in_transaction(
    services: &Services,
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    request: &IssueTokenRequest<'_>,
    random: [u8; 16],
) -> Result<Result<TokenDecision, TokenError>, AbortError> {
    let permit = match decide(tx, realm, request)? {
        Ok(permit) => permit,
        Err(denial) => return Ok(Err(denial.into())),
    };
    let signer = match services.keys.signer(tx, &realm.key, realm.row.access_token_alg()?)? {
        Ok(signer) => signer,
        Err(no_key) => return Ok(Err(no_key.into())),
    };
    let is_use_record_due = should_record_use(request.client.record(), tx.now());
    Ok(issue(&permit, &signer, random, None)
        .map(|prepared| (prepared, signer, is_use_record_due))
        .map_err(TokenError::from))
}

/// Issues a token at the cost of one view and one signature. It writes only once a day, unless the client has
/// single-use credentials or presents a DPoP proof.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    params: &TokenRequest,
) -> Result<Response, TokenError> {
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let scopes = scopes.as_ref();
    let random = services.random()?;
    let outcome = if call.is_single_use() {
        let evaluate = |tx: &Tx<'_>, (realm, client): &RealmClient| {
            evaluate_in_transaction(services, tx, realm, &build_issue_request(client, scopes, params), random)
        };
        Box::pin(revalidate_owners(services, call, scopes)).await?;
        Box::pin(read_with_single_use_credentials(services, call, evaluate)).await?
    } else {
        let freshness = Freshness::Issuing { grace: call.realm.row.grace() };
        let has_owner_scopes = AtomicBool::new(false);
        let evaluate = |view: &View<'_>, (realm, client): &RealmClient| {
            has_owner_scopes.store(!client.record().owner_scope.is_empty(), Ordering::Relaxed);
            evaluate(services, view, realm, &build_issue_request(client, scopes, params), random)
        };
        let outcome = evaluate_in_view(services, call, freshness, evaluate).await?;
        if has_owner_scopes.load(Ordering::Relaxed) && outcome.age.is_zero() {
            // Boxed, so that other clients' requests do not reserve space for this future.
            Box::pin(async move {
                Ok::<_, TokenError>(if revalidate_owners(services, call, scopes).await? {
                    evaluate_in_view(services, call, freshness, evaluate).await?
                } else {
                    outcome
                })
            })
            .await?
        } else {
            outcome
        }
    };
    let (prepared, signer, is_use_record_due) = outcome.value?;
    if is_use_record_due && outcome.age.is_zero() {
        Box::pin(record_last_use(services, call)).await;
    }
    let token = prepared.sign(&signer)?;
    let issued = IssuedTokens {
        grant_type: GrantType::ClientCredentials,
        prepared_token: &prepared,
        signer: &signer,
        access_token: &token,
        user: None,
        refresh_token: None,
        id_token: None,
        issued_token_type: None,
    };
    Ok(issued.respond(call))
}

/// Queries the identity sources of an authenticated client's owners. Returns whether any owner has an identity source
/// to query.
async fn revalidate_owners(
    services: &Services,
    call: &ClientCall,
    scopes: Option<&ScopeList>,
) -> Result<bool, TokenError> {
    let scopes = scopes.cloned().unwrap_or_default();
    let Ok(id) = ClientId::parse(&call.credentials.client_id) else { return Ok(false) };
    let is_due = |view: &View<'_>| {
        Ok(!list_external_owners(view, &call.realm, &id, &scopes)?.is_empty()
            && authenticate_client(services, view, call)?.is_ok())
    };
    let is_due = services.store.view(&call.context.store_request(), Freshness::Local, is_due).await?.value;
    if is_due {
        refresh_user(services, &call.context, &call.realm, PresentedCredential::Client(&id, &scopes)).await?;
    }
    Ok(is_due)
}

/// Authenticates the client and runs `evaluate` on the state from which tokens are issued.
async fn evaluate_in_view<T: Send>(
    services: &Services,
    call: &ClientCall,
    freshness: Freshness,
    evaluate: impl Fn(&View<'_>, &RealmClient) -> Result<Result<T, TokenError>, AbortError> + Send + Sync,
) -> Result<StoreResponse<Result<T, TokenError>>, StoreError> {
    let request = call.context.store_request();
    let decide = |freshness| {
        let query = |view: &View<'_>| match authenticate_client(services, view, call)? {
            Ok(authenticated) => evaluate(view, &authenticated),
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&request, freshness, query)
    };
    let outcome = decide(freshness).await?;
    if outcome.value.as_ref().is_err_and(|error| error.find_hook_query().is_none()) && !outcome.age.is_zero() {
        // Without a quorum, tokens are issued from older state for the realm's grace period. But a rejection based on
        // older state may be wrong by now (a new secret, a client created a moment ago), and the client takes it as
        // final. So reject only after a quorum has confirmed the state.
        return decide(Freshness::Linearizable).await;
    }
    Ok(outcome)
}

/// Records the client's last use. If that fails, the client still gets its token and the next request tries again.
async fn record_last_use(services: &Services, call: &ClientCall) {
    let Ok(id) = ClientId::parse(&call.credentials.client_id) else { return };
    let request = StoreRequest { timeout: RECORD_USE_TIMEOUT, ..call.context.store_request() };
    let recorded = services.store.transact(&request, |tx| {
        let Some(realm) = realm::get(tx, &call.realm.key)? else { return Ok(TxDecision::NoWrite(())) };
        let written = registration::record_use(tx, &realm, &id)?;
        Ok(if written { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
    });
    if let Err(error) = recorded.await {
        tracing::debug!(%error, client_id = %id, "failed to record the client's last use");
    }
}
