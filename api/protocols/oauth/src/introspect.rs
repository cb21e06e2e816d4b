//! The token introspection endpoint, `POST /introspect` (RFC 7662).

use std::convert::identity;
use std::time::Duration;

use axum::Json;
use axum::body::Bytes;
use axum::response::{IntoResponse, Response};
use raft_store_core::{AbortError, Freshness, Read, StoreError, StoreResponse, Timestamp, Tx, View};
use serde_json::{Value, json};
use woad_connectors::oidc_upstream::{self, TrustedProvider};
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services, UnavailableError, json_response};
use woad_identity::clients::client::AuthMethod;
use woad_identity::clients::client::registration::should_record_use;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::query_cache::CachedResult;
use woad_identity::tokens::token::{
    Introspection, IntrospectionDenial, IntrospectionInactiveReason, introspect, needs_current_state,
};

use crate::client_auth::{
    ClientCheckError, ClientOperationError, RealmClient, authenticate_client, read_with_single_use_credentials,
};

/// The reason why an introspection request is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum IntrospectError {
    #[error(transparent)]
    Client(#[from] ClientCheckError),
    #[error("Client authentication is required")]
    PublicClient,
    #[error(transparent)]
    Denied(#[from] IntrospectionDenial),
}

impl ClientOperationError for IntrospectError {}

impl IntrospectError {
    fn into_oauth_error(self, client_id: &str) -> OAuthError {
        match self {
            Self::Client(auth_error) => auth_error.into_oauth_error(client_id),
            Self::PublicClient => OAuthError::new(OAuthErrorCode::InvalidClient, self.to_string()),
            Self::Denied(IntrospectionDenial::NotAllowed) => {
                OAuthError::new(OAuthErrorCode::AccessDenied, self.to_string())
            }
        }
    }
}

/// The encoded response for an active token.
struct ActiveResponse(Bytes);

impl CachedResult for ActiveResponse {
    fn estimated_bytes(&self) -> usize {
        self.0.len()
    }
}

/// The result of looking up a token on this node.
enum TokenLookup {
    Active(Bytes),
    Inactive(IntrospectionInactiveReason),
    /// The token's issuer must be queried. If the second field holds the calling client's ID, that client sees only
    /// tokens with itself as audience; otherwise it sees all.
    Foreign(Box<TrustedProvider>, Option<String>),
}

type LookupResult = Result<TokenLookup, IntrospectError>;

/// Introspects a token. Any result but an active token is returned as the inner error, which is not cached.
fn introspect_token(
    services: &Services,
    read: &dyn Read,
    (realm, client): &RealmClient,
    token: &str,
) -> Result<Result<ActiveResponse, LookupResult>, AbortError> {
    let reason = match introspect(read, realm, &services.keys, client, token)? {
        Ok(Introspection::Active(fields)) => {
            let json = serde_json::to_vec(&fields).map_err(|_| AbortError::corrupt("claims"))?;
            return Ok(Ok(ActiveResponse(json.into_boxed_slice().into())));
        }
        Ok(Introspection::Inactive(reason)) => reason,
        Err(denial) => return Ok(Err(Err(denial.into()))),
    };
    if matches!(reason, IntrospectionInactiveReason::Invalid(_))
        && let Some(trusted) = oidc_upstream::find_trusted_provider(services, read, realm, token)?
    {
        let audience = client.record().introspect_own_audience_only.then(|| client.id().to_string());
        return Ok(Err(Ok(TokenLookup::Foreign(Box::new(trusted), audience))));
    }
    Ok(Err(Ok(TokenLookup::Inactive(reason))))
}

/// Rejects a public client, and otherwise records that the client is in use.
fn admit_and_record_client(
    services: &Services,
    (realm, client): &RealmClient,
    now: Timestamp,
) -> Result<(), IntrospectError> {
    if client.method() == AuthMethod::None {
        return Err(IntrospectError::PublicClient);
    }
    // A service that only introspects tokens also counts as in use.
    if should_record_use(client.record(), now) {
        services.activity.record(&realm.key, LifecycleSubject::Client(client.id().clone()));
    }
    Ok(())
}

/// Looks up a token. The response for an active one is reused for the client's next requests (ADR 88). The client must
/// have been authenticated in this view.
fn look_up_token(
    services: &Services,
    view: &View<'_>,
    authenticated: &RealmClient,
    token: &str,
) -> Result<LookupResult, AbortError> {
    if let Err(error) = admit_and_record_client(services, authenticated, view.now()) {
        return Ok(Err(error));
    }
    let (realm, client) = authenticated;
    let active = services.query_cache.get_or_run(view, (&client.stored().key, token), |view| {
        view.depend_on(realm)?;
        view.depend_on(client.stored())?;
        introspect_token(services, view, authenticated, token)
    })?;
    Ok(active.map_or_else(identity, |response| Ok(TokenLookup::Active(response.0.clone()))))
}

/// Looks up a token in the transaction that consumes single-use credentials. It must guard what it reads, and so cannot
/// use cached results.
fn look_up_token_in_transaction(
    services: &Services,
    tx: &Tx<'_>,
    authenticated: &RealmClient,
    token: &str,
) -> Result<LookupResult, AbortError> {
    if let Err(error) = admit_and_record_client(services, authenticated, tx.now()) {
        return Ok(Err(error));
    }
    let active = introspect_token(services, tx, authenticated, token)?;
    Ok(active.map_or_else(identity, |response| Ok(TokenLookup::Active(response.0))))
}

/// Looks up the token for a client that was last seen to accept state of the age `hint`. A rejection of the client and
/// a token that the state cannot know are decided in a linearizable view.
async fn look_up_with_staleness(
    services: &Services,
    call: &ClientCall,
    token: &str,
    hint: Duration,
) -> Result<StoreResponse<LookupResult>, StoreError> {
    let request = call.context.store_request();
    let query = |view: &View<'_>| -> Result<_, AbortError> {
        let authenticated = match authenticate_client(services, view, call)? {
            Ok(authenticated) => authenticated,
            Err(error) => return Ok((Err(IntrospectError::from(error)), Duration::ZERO)),
        };
        let max_age = services.staleness_hints.record(authenticated.1.stored());
        let lookup = look_up_token(services, view, &authenticated, token)?;
        let revision = authenticated.0.row.to_token_revision(view.revision());
        let needs_current_state = match &lookup {
            Ok(TokenLookup::Active(_)) => needs_current_state(token, None, revision),
            Ok(TokenLookup::Inactive(reason)) => needs_current_state(token, Some(reason), revision),
            Ok(TokenLookup::Foreign(..)) | Err(_) => true,
        };
        Ok((lookup, if needs_current_state { Duration::ZERO } else { max_age }))
    };
    services.view_with_staleness(&request, hint, query).await
}

/// Handles the request with a linearizable read, so that no replica reports a token as active that another has revoked.
/// The exception is a client that has a maximum staleness.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    crate::federation::renew_caller(&services, &mut call).await;
    let missing_token = || OAuthError::new(OAuthErrorCode::InvalidRequest, "Missing parameter: token");
    let token = call.form.get("token").ok_or_else(missing_token)?;
    let outcome = if call.credentials.is_single_use() {
        Box::pin(read_with_single_use_credentials(&services, &call, |tx, authenticated| {
            look_up_token_in_transaction(&services, tx, authenticated, token)
        }))
        .await?
    } else if let Some(hint) = services.staleness_hints.get(&call.realm.key, &call.credentials.client_id) {
        Box::pin(look_up_with_staleness(&services, &call, token, hint)).await?
    } else {
        let request = call.context.store_request();
        let query = |view: &View<'_>| match authenticate_client(&services, view, &call)? {
            Ok(authenticated) => {
                services.staleness_hints.record(authenticated.1.stored());
                look_up_token(&services, view, &authenticated, token)
            }
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&request, Freshness::Linearizable, query).await?
    };
    services.count_client_request(&call);
    match outcome.value {
        Ok(TokenLookup::Foreign(trusted, audience)) => {
            let introspection = Box::pin(oidc_upstream::introspect(*trusted, token, audience.as_deref()))
                .await
                .map_err(UnavailableError::from)?;
            Ok(Json(introspection.map_or_else(|| json!({ "active": false }), Value::Object)).into_response())
        }
        Ok(TokenLookup::Active(json)) => Ok(json_response(json)),
        Ok(TokenLookup::Inactive(because)) => {
            if let IntrospectionInactiveReason::CustomClaim(reason) = &because {
                tracing::warn!(%reason, "token inactive");
            } else {
                tracing::debug!(%because, "token inactive");
            }
            Ok(Json(Introspection::Inactive(because).into_json()).into_response())
        }
        Err(error) => {
            if let IntrospectError::Client(auth_error) = error {
                auth_error.record_failure(&services, &call);
            }
            Err(error.into_oauth_error(&call.credentials.client_id))
        }
    }
}
