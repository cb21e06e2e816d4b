//! `DELETE /Groups/{id}` (RFC 7644 §3.6). A group with subgroups is not deleted. Once the response is sent, the group
//! has no members. The membership rows may be too many for one transaction, so a job on the leader removes them.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group;

use super::update::{effective_caller, load_for_update};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::response;

pub(crate) async fn handle(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let id = super::group_id_from_path(&path)?;
    let conditions = call.conditions()?;
    let deleted = call.transact(&services, |tx| {
        load_for_update(tx, &call, id, &conditions)?;
        let caller = effective_caller(tx, &call, id)?;
        Ok(group::delete_with_members(tx, &call.realm, id, &caller).into_result()?)
    });
    deleted.await?;
    Ok(response::no_content())
}
