//! `GET /authorizations?userid=…`: returns a user's groups and attributes, for systems that query a web service for
//! them.

use axum::Json;
use http::StatusCode;
use raft_store_core::{Freshness, View};
use woad_http::{OAuthError, OAuthErrorCode, QueryCall, Services};
use woad_identity_sources::attribute_endpoint::{EndpointError, EndpointResponse, build_response};

use crate::client_auth::authenticate_client;

pub(crate) async fn handle(
    services: Services,
    QueryCall(call): QueryCall,
) -> Result<Json<EndpointResponse>, OAuthError> {
    let userid = call
        .form
        .get("userid")
        .ok_or_else(|| OAuthError::new(OAuthErrorCode::InvalidRequest, "Missing parameter: userid"))?;
    let query = |view: &View<'_>| match authenticate_client(&services, view, &call)? {
        Ok((realm, client)) => build_response(view, &realm.key, &client, userid).map(Ok),
        Err(auth_error) => Ok(Err(auth_error)),
    };
    let result = services.store.view(&call.context.store_request(), Freshness::Linearizable, query).await?.value;
    services.count_client_request(&call);
    match result {
        Ok(Ok(result)) => Ok(Json(result)),
        Ok(Err(denial @ EndpointError::NotAllowed)) => {
            Err(OAuthError::new(OAuthErrorCode::AccessDenied, denial.to_string()))
        }
        Ok(Err(denial @ EndpointError::UserNotFound)) => {
            Err(OAuthError::new(OAuthErrorCode::InvalidRequest, denial.to_string()).with_status(StatusCode::NOT_FOUND))
        }
        Err(auth_error) => {
            auth_error.record_failure(&services, &call);
            Err(auth_error.into_oauth_error(&call.credentials.client_id))
        }
    }
}
