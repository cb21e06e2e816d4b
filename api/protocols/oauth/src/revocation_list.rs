//! `POST /revocations`: the signed revocation list, for clients that may introspect tokens.

use std::borrow::Cow;

use axum::response::{IntoResponse, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{AbortError, EvaluatedTx, Freshness, View};
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services};
use woad_identity::clients::client::AuthMethod;
use woad_identity::clients::client::registration::should_record_use;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::tokens::token::{RevocationListError, build_revocation_page};

use crate::client_auth::{
    ClientCheckError, ClientOperationError, RealmClient, authenticate_client, read_with_single_use_credentials,
};

/// The reason why the revocation list is not returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum RevocationsRequestError {
    #[error(transparent)]
    Client(#[from] ClientCheckError),
    #[error("Client authentication is required")]
    PublicClient,
    #[error(transparent)]
    List(#[from] RevocationListError),
}

impl ClientOperationError for RevocationsRequestError {}

fn load_page(
    services: &Services,
    call: &ClientCall,
    view: &View<'_>,
    (realm, client): &RealmClient,
    since: u64,
    page: &str,
) -> Result<Result<String, RevocationsRequestError>, AbortError> {
    if client.method() == AuthMethod::None {
        return Ok(Err(RevocationsRequestError::PublicClient));
    }
    if should_record_use(client.record(), raft_store_core::Read::now(view)) {
        services.activity.record(&realm.key, LifecycleSubject::Client(client.id().clone()));
    }
    // A service that is configured with a previous issuer compares the list's `iss` with that one.
    let issuer = call.requested_issuer(&realm.row, raft_store_core::Read::now(view));
    let mut published = Cow::Borrowed(&**realm);
    if issuer != realm.row.issuer {
        issuer.clone_into(&mut published.to_mut().row.issuer);
    }
    Ok(build_revocation_page(view, &published, &services.keys, client, since, page)?
        .map_err(RevocationsRequestError::from))
}

/// Handles the request with a linearizable read, so that the list has every revocation that any replica has
/// acknowledged.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    crate::federation::renew_caller(&services, &mut call).await;
    let since = call.form.get("since").map_or(Ok(0), str::parse);
    let since = since.map_err(|_| {
        OAuthError::new(OAuthErrorCode::InvalidRequest, "since must be the position of an earlier list")
    })?;
    let page = call.form.get("page").unwrap_or_default();
    let outcome = if call.credentials.is_single_use() {
        Box::pin(read_with_single_use_credentials(&services, &call, |tx, authenticated| {
            load_page(&services, &call, EvaluatedTx::new(tx).before(), authenticated, since, page)
        }))
        .await?
    } else {
        let query = |view: &View<'_>| match authenticate_client(&services, view, &call)? {
            Ok(authenticated) => load_page(&services, &call, view, &authenticated, since, page),
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&call.context.store_request(), Freshness::Linearizable, query).await?
    };
    services.count_client_request(&call);
    let failure = match outcome.value {
        Ok(list) => return Ok(([(CONTENT_TYPE, "application/revocations+jwt")], list).into_response()),
        Err(failure) => failure,
    };
    let code = match failure {
        RevocationsRequestError::Client(auth_error) => {
            auth_error.record_failure(&services, &call);
            return Err(auth_error.into_oauth_error(&call.credentials.client_id));
        }
        RevocationsRequestError::PublicClient => OAuthErrorCode::InvalidClient,
        RevocationsRequestError::List(RevocationListError::NotAllowed) => OAuthErrorCode::AccessDenied,
        RevocationsRequestError::List(RevocationListError::InvalidCursor) => OAuthErrorCode::InvalidRequest,
        RevocationsRequestError::List(RevocationListError::SigningUnavailable) => {
            return Err(woad_http::UnavailableError::TEMPORARY.into());
        }
    };
    Err(OAuthError::new(code, failure.to_string()))
}
