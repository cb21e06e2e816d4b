//! `GET /authorizations?userid=…`: returns a user's groups and attributes, for systems that query a web service for
//! them.

use axum::Json;
use http::StatusCode;
use raft_store_core::{Freshness, View};
use woad_http::{Code, OAuthError, QueryCall, Services};
use woad_identity_sources::endpoint::{NotTold, Told, tell};

use crate::client::prove;

pub(crate) async fn handle(services: Services, QueryCall(call): QueryCall) -> Result<Json<Told>, OAuthError> {
    let userid =
        call.form.get("userid").ok_or_else(|| OAuthError::new(Code::InvalidRequest, "Missing parameter: userid"))?;
    let look = |view: &View<'_>| match prove(view, &call)? {
        Ok((realm, client)) => tell(view, &realm.key, &client, userid).map(Ok),
        Err(no_client) => Ok(Err(no_client)),
    };
    let told = services.store.view(&call.context.request(), Freshness::Linearizable, look).await?.answer;
    services.count_call(&call);
    match told {
        Ok(Ok(told)) => Ok(Json(told)),
        Ok(Err(why @ NotTold::NotAllowed)) => Err(OAuthError::new(Code::AccessDenied, why.to_string())),
        Ok(Err(why @ NotTold::NoSuchUser)) => {
            Err(OAuthError::new(Code::InvalidRequest, why.to_string()).with_status(StatusCode::NOT_FOUND))
        }
        Err(no_client) => {
            no_client.note(&services, &call);
            Err(no_client.into_error(&call.credentials.client_id))
        }
    }
}
