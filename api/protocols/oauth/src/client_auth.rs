//! Authentication of the client that sent a request.

use std::sync::Arc;

use raft_store_core::{AbortError, Read as _, StoreError, StoreResponse, StoredRecord, Tx, TxDecision, View};
use woad_http::{AUTH_FAILURE_EVENT, ClientCall, OAuthError, OAuthErrorCode, Services};
use woad_identity::clients::client::{AuthenticatedClient, ClientAuthError, authenticate_cached, authenticate_once};
use woad_identity::events::rejection::RejectionKind;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::sender_constraint::{self, DpopError};

/// The reason why a request's client was not authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ClientCheckError {
    /// The client's credentials are wrong, or the client is not allowed to do anything.
    #[error(transparent)]
    Auth(#[from] ClientAuthError),
    /// The client is authenticated, but its DPoP proof is invalid.
    #[error(transparent)]
    Proof(#[from] DpopError),
    /// The realm was deleted after the host was looked up.
    #[error("realm no longer exists")]
    RealmNotFound,
}

impl ClientCheckError {
    /// Counts the failure for the realm's audit chain.
    pub(crate) fn record_failure(self, services: &Services, call: &ClientCall) {
        if matches!(self, Self::Proof(_)) {
            return;
        }
        if self != Self::Auth(ClientAuthError::UnknownClient) {
            call.context.mark_subject_known();
        }
        let subject = if self == Self::Auth(ClientAuthError::UnknownClient) { "" } else { &call.credentials.client_id };
        services.rejections.record(Some(&call.realm.key), RejectionKind::Client, subject, call.context.client_ip());
    }

    /// Converts to an OAuth error. An unknown client and a wrong secret get the same response. An error in the
    /// assertion itself is reported, as it reveals nothing about the client. Suspension is only disclosed after the
    /// secret has been verified.
    ///
    /// An unknown client ID is not logged: it may be a secret in the wrong field, and the sender controls its length.
    pub(crate) fn into_oauth_error(self, client_id: &str) -> OAuthError {
        if let Self::Proof(error) = self {
            return error.into();
        }
        let known_id = (self != Self::Auth(ClientAuthError::UnknownClient)).then_some(client_id);
        tracing::info!(
            "@type" = AUTH_FAILURE_EVENT,
            category = "AUTHENTICATION",
            client_id = known_id,
            reason = %self,
            "client not authenticated"
        );
        match self {
            Self::Auth(ClientAuthError::Suspended) => {
                OAuthError::new(OAuthErrorCode::InvalidClient, format!("Client {client_id} is suspended"))
            }
            Self::Auth(ClientAuthError::Assertion(error)) => {
                OAuthError::new(OAuthErrorCode::InvalidClient, error.to_string())
            }
            Self::Auth(ClientAuthError::Workload(error)) if error.is_from_bound_workload() => {
                OAuthError::new(OAuthErrorCode::InvalidClient, error.to_string())
            }
            Self::Auth(_) | Self::Proof(_) | Self::RealmNotFound => {
                OAuthError::new(OAuthErrorCode::InvalidClient, "Bad client credentials")
            }
        }
    }
}

/// The error of an operation that authenticates a client.
pub(crate) trait ClientOperationError: From<ClientCheckError> + Send {
    /// Whether the operation is repeated, with the same credentials, once hooks have answered.
    fn is_waiting_for_hooks(&self) -> bool {
        false
    }
}

impl ClientOperationError for ClientCheckError {}

/// The realm and the authenticated client of a call.
pub(crate) type RealmClient = (Arc<StoredRecord<Realms>>, AuthenticatedClient);

/// Authenticates the call's client in the operation's own view. Rejects single-use credentials.
pub(crate) fn authenticate_client(
    services: &Services,
    view: &View<'_>,
    call: &ClientCall,
) -> Result<Result<RealmClient, ClientCheckError>, AbortError> {
    let Some(realm) = realm::get_cached(view, &services.query_cache, &call.realm.key)? else {
        return Ok(Err(ClientCheckError::RealmNotFound));
    };
    Ok(match authenticate_cached(view, &services.query_cache, &realm.key, &call.credentials.to_presented())? {
        Ok(client) => {
            call.set_authenticated_client(&realm.row, &client, view.now());
            Ok((realm, client.with_possession(call.proof_of_possession()).with_hook_answers(call.hook_answers.clone())))
        }
        Err(error) => Err(error.into()),
    })
}

/// Authenticates the call's client in a transaction, which records the use of single-use credentials and of the DPoP
/// proof.
fn authenticate_client_once(
    tx: &mut Tx<'_>,
    call: &ClientCall,
) -> Result<Result<RealmClient, ClientCheckError>, AbortError> {
    let Some(realm) = realm::get(tx, &call.realm.key)? else { return Ok(Err(ClientCheckError::RealmNotFound)) };
    let client = match authenticate_once(tx, &realm, &call.credentials.to_presented())? {
        Ok(client) => client,
        Err(error) => return Ok(Err(error.into())),
    };
    call.set_authenticated_client(&realm.row, &client, tx.now());
    let possession = match call.dpop_proof.as_deref().filter(|_| tx.level() >= sender_constraint::SINCE) {
        None => Ok(call.proof_of_possession()),
        Some(Ok(proof)) => proof.consume(tx, client.stored(), call.proof_of_possession())?,
        Some(Err(failure)) => Err(*failure),
    };
    let client = client.with_hook_answers(call.hook_answers.clone());
    Ok(possession
        .map(|possession| (Arc::new(realm), client.with_possession(possession)))
        .map_err(ClientCheckError::from))
}

/// Returns whether this result consumes the credentials that the call presented. An assertion is consumed unless the
/// operation will be repeated with the answers of hooks. A DPoP proof is consumed only if the request succeeds:
/// otherwise anyone could cause writes by sending proofs in the name of a public client.
fn consumes_credentials<T, E: ClientOperationError>(call: &ClientCall, result: &Result<T, E>) -> bool {
    match result {
        Ok(_) => call.is_single_use(),
        Err(error) => call.credentials.is_single_use() && !error.is_waiting_for_hooks(),
    }
}

/// Consumes the single-use credentials of a request that has changed nothing else.
pub(crate) async fn consume_credentials(
    services: &Services,
    call: &ClientCall,
) -> Result<Result<(), ClientCheckError>, StoreError> {
    let request = call.context.store_request();
    let consume = services.store.transact(&request, |tx| {
        Ok(match authenticate_client_once(tx, call)? {
            Ok(_) => TxDecision::Commit(Ok(())),
            Err(error) => TxDecision::NoWrite(Err(error)),
        })
    });
    Ok(consume.await?.value)
}

/// Authenticates the call's client and runs an operation in one transaction. Single-use credentials are consumed in
/// that transaction or, if the operation writes nothing, in a second one.
pub(crate) async fn transact_as_client<T: Send, E: ClientOperationError>(
    services: &Services,
    call: &ClientCall,
    mut operation: impl FnMut(&mut Tx<'_>, &RealmClient) -> Result<TxDecision<Result<T, E>>, AbortError> + Send,
) -> Result<StoreResponse<Result<T, E>>, StoreError> {
    let request = call.context.store_request();
    let mut must_consume = false;
    let outcome = services.store.transact(&request, |tx| {
        must_consume = false;
        let authenticated = match authenticate_client_once(tx, call)? {
            Ok(authenticated) => authenticated,
            Err(error) => return Ok(TxDecision::NoWrite(Err(error.into()))),
        };
        let decision = operation(tx, &authenticated)?;
        must_consume = matches!(&decision, TxDecision::NoWrite(result) if consumes_credentials(call, result));
        Ok(decision)
    });
    let outcome = outcome.await?;
    if must_consume && let Err(error) = consume_credentials(services, call).await? {
        return Ok(StoreResponse { value: Err(error.into()), ..outcome });
    }
    Ok(outcome)
}

/// Runs a read-only operation for a client with single-use credentials, which are consumed in the same transaction.
/// Callers box the future, so that other requests do not have to reserve space for it.
pub(crate) async fn read_with_single_use_credentials<T: Send, E: ClientOperationError>(
    services: &Services,
    call: &ClientCall,
    mut operation: impl FnMut(&Tx<'_>, &RealmClient) -> Result<Result<T, E>, AbortError> + Send,
) -> Result<StoreResponse<Result<T, E>>, StoreError> {
    let run = |tx: &mut Tx<'_>| {
        Ok(match authenticate_client_once(tx, call)? {
            Ok(authenticated) => {
                let result = operation(tx, &authenticated)?;
                if consumes_credentials(call, &result) {
                    TxDecision::Commit(result)
                } else {
                    TxDecision::NoWrite(result)
                }
            }
            Err(error) => TxDecision::NoWrite(Err(error.into())),
        })
    };
    services.store.transact(&call.context.store_request(), run).await
}
