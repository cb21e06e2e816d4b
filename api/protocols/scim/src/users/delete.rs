//! `DELETE /Users/{id}` (RFC 7644 §3.6). Once the response is sent, the user no longer exists and everything issued to
//! them is invalid. This request removes the user's dependent rows if that is quick; otherwise a job on the leader
//! does.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;
use woad_scim_resources::purge;

use super::UserAccess;
use super::update::{effective_caller, load_for_update};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::response;

pub(crate) async fn handle(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let access = super::access_from_path(&path)?;
    delete(&services, &call, access).await
}

/// Deletes a user.
pub(crate) async fn delete(services: &Services, call: &ScimCall, access: UserAccess) -> Result<Response, ScimApiError> {
    let conditions = call.conditions()?;
    let deleted = call.transact(services, |tx| {
        load_for_update(tx, call, access, &conditions)?;
        let caller = effective_caller(tx, call, access)?;
        Ok(user::delete(tx, &call.realm, access.id(), &caller).into_result()?)
    });
    deleted.await?;
    purge(&services.store, &call.store_request(), &call.realm, access.id()).await;
    Ok(response::no_content())
}
