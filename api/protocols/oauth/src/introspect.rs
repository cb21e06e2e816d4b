//! The token introspection endpoint, `POST /introspect` (RFC 7662).

use std::time::Duration;

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read, StoreError, StoreResponse, View};
use serde_json::{Value, json};
use woad_connectors::oidc_upstream::{self, TrustedProvider};
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services, UnavailableError};
use woad_identity::clients::client::AuthMethod;
use woad_identity::clients::client::registration::should_record_use;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::tokens::token::{Introspection, IntrospectionDenial, IntrospectionInactiveReason, introspect};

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

/// The result of looking up a token on this node.
enum TokenLookup {
    Local(Introspection),
    /// The token's issuer must be queried. If the second field holds the calling client's ID, that client sees only
    /// tokens with itself as audience; otherwise it sees all.
    Foreign(Box<TrustedProvider>, Option<String>),
}

fn look_up_token(
    services: &Services,
    read: &impl Read,
    (realm, client): &RealmClient,
    token: &str,
) -> Result<Result<TokenLookup, IntrospectError>, AbortError> {
    if client.method() == AuthMethod::None {
        return Ok(Err(IntrospectError::PublicClient));
    }
    // A service that only introspects tokens also counts as in use.
    if should_record_use(client.record(), read.now()) {
        services.activity.record(&realm.key, LifecycleSubject::Client(client.id().clone()));
    }
    let introspection = introspect(read, realm, &services.keys, client, token)?;
    if matches!(introspection, Ok(Introspection::Inactive(IntrospectionInactiveReason::Invalid(_))))
        && let Some(trusted) = oidc_upstream::find_trusted_provider(services, read, realm, token)?
    {
        let audience = client.record().introspect_own_audience_only.then(|| client.id().to_string());
        return Ok(Ok(TokenLookup::Foreign(Box::new(trusted), audience)));
    }
    Ok(introspection.map(TokenLookup::Local).map_err(IntrospectError::from))
}

/// Looks up the token for a client that was last seen to accept state of the age `hint`. A rejection of the client and
/// a token that the state cannot know are decided in a linearizable view.
async fn look_up_with_staleness(
    services: &Services,
    call: &ClientCall,
    token: &str,
    hint: Duration,
) -> Result<StoreResponse<Result<TokenLookup, IntrospectError>>, StoreError> {
    let request = call.context.store_request();
    let query = |view: &View<'_>| -> Result<_, AbortError> {
        let authenticated = match authenticate_client(view, call)? {
            Ok(authenticated) => authenticated,
            Err(error) => return Ok((Err(IntrospectError::from(error)), Duration::ZERO)),
        };
        let max_age = services.staleness_hints.record(authenticated.1.stored());
        let lookup = look_up_token(services, view, &authenticated, token)?;
        let needs_current_state = match &lookup {
            Ok(TokenLookup::Local(introspection)) => {
                introspection.needs_current_state(token, authenticated.0.row.to_token_revision(view.revision()))
            }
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
            look_up_token(&services, tx, authenticated, token)
        }))
        .await?
    } else if let Some(hint) = services.staleness_hints.get(&call.realm.key, &call.credentials.client_id) {
        Box::pin(look_up_with_staleness(&services, &call, token, hint)).await?
    } else {
        let request = call.context.store_request();
        let query = |view: &View<'_>| match authenticate_client(view, &call)? {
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
        Ok(TokenLookup::Local(introspection)) => {
            match &introspection {
                Introspection::Inactive(IntrospectionInactiveReason::CustomClaim(reason)) => {
                    tracing::warn!(%reason, "token inactive");
                }
                Introspection::Inactive(because) => tracing::debug!(%because, "token inactive"),
                Introspection::Active(_) => {}
            }
            Ok((StatusCode::OK, Json(introspection.into_json())).into_response())
        }
        Err(error) => {
            if let IntrospectError::Client(auth_error) = error {
                auth_error.record_failure(&services, &call);
            }
            Err(error.into_oauth_error(&call.credentials.client_id))
        }
    }
}
