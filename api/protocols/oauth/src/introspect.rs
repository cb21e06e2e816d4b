//! The token introspection endpoint, `POST /introspect` (RFC 7662).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{Abort, Freshness, Read, View};
use serde_json::{Value, json};
use woad_connectors::provider::{self, Trusted};
use woad_http::{ClientCall, Code, OAuthError, Services, Unavailable};
use woad_identity::client::AuthMethod;
use woad_identity::client::registration::use_is_due;
use woad_identity::ending::Whose;
use woad_identity::token::{InactiveBecause, IntrospectRefused, Introspection, introspect};

use crate::client::{NoClient, Proved, look_once, prove};

/// The reason why an introspection request is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum IntrospectError {
    #[error(transparent)]
    Client(#[from] NoClient),
    #[error("Client authentication is required")]
    PublicClient,
    #[error(transparent)]
    Refused(#[from] IntrospectRefused),
}

impl IntrospectError {
    fn into_error(self, client_id: &str) -> OAuthError {
        match self {
            Self::Client(no_client) => no_client.into_error(client_id),
            Self::PublicClient => OAuthError::new(Code::InvalidClient, self.to_string()),
            Self::Refused(IntrospectRefused::NotAllowed) => OAuthError::new(Code::AccessDenied, self.to_string()),
        }
    }
}

/// The result of looking up a token on this node.
enum Said {
    Own(Introspection),
    /// The token's issuer must be queried. If the second field holds the calling client's ID, that client sees only
    /// tokens with itself as audience; otherwise it sees all.
    Foreign(Box<Trusted>, Option<String>),
}

fn answer(
    services: &Services,
    read: &impl Read,
    (realm, client): &Proved,
    token: &str,
) -> Result<Result<Said, IntrospectError>, Abort> {
    if client.method() == AuthMethod::None {
        return Ok(Err(IntrospectError::PublicClient));
    }
    // A service that only introspects tokens also counts as in use.
    if use_is_due(client.record(), read.now()) {
        services.uses.note(&realm.key, Whose::Client(client.id().clone()));
    }
    let said = introspect(read, realm, &services.keys, client, token)?;
    if matches!(said, Ok(Introspection::Inactive(InactiveBecause::Fault(_))))
        && let Some(trusted) = provider::trusted_for(services, read, realm, token)?
    {
        let audience = client.record().introspect_own_audience_only.then(|| client.id().to_string());
        return Ok(Ok(Said::Foreign(Box::new(trusted), audience)));
    }
    Ok(said.map(Said::Own).map_err(IntrospectError::from))
}

/// Handles the request with a linearizable read, so that no replica reports a token as active that another has revoked.
pub(crate) async fn handle(services: Services, call: ClientCall) -> Result<Response, OAuthError> {
    let missing = || OAuthError::new(Code::InvalidRequest, "Missing parameter: token");
    let token = call.form.get("token").ok_or_else(missing)?;
    let answered = if call.credentials.work_once() {
        Box::pin(look_once(&services, &call, |tx, proved| answer(&services, tx, proved, token))).await?
    } else {
        let request = call.context.request();
        let look = |view: &View<'_>| match prove(view, &call)? {
            Ok(proved) => answer(&services, view, &proved, token),
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&request, Freshness::Linearizable, look).await?
    };
    services.count_call(&call);
    match answered.answer {
        Ok(Said::Foreign(trusted, audience)) => {
            let said = Box::pin(provider::introspect(*trusted, token, audience.as_deref()))
                .await
                .map_err(Unavailable::from)?;
            Ok(Json(said.map_or_else(|| json!({ "active": false }), Value::Object)).into_response())
        }
        Ok(Said::Own(said)) => {
            if let Introspection::Inactive(because) = &said {
                tracing::debug!(%because, "token inactive");
            }
            Ok((StatusCode::OK, Json(said.into_json())).into_response())
        }
        Err(error) => {
            if let IntrospectError::Client(no_client) = error {
                no_client.note(&services, &call);
            }
            Err(error.into_error(&call.credentials.client_id))
        }
    }
}
