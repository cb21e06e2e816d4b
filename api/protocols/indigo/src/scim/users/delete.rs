//! `DELETE /scim/Users/{id}`: deletes a user.

use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;
use woad_scim_resources::purge;

use super::{parse_user_id, user_not_found};
use crate::operation::IamCall;
use crate::path::IdPath;

pub(super) async fn handle(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_user_id(&call.path);
    let transaction = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::Provision)?;
        let id = id.clone()?;
        access.user(id)?.ok_or_else(|| user_not_found(&id.to_string()))?;
        user::delete(tx, call.realm_id(), id, &call.caller).into_result()?;
        Ok(id)
    });
    let id = transaction.await?.value;
    purge(&call.services.store, &call.store_request(), call.realm_id(), id).await;
    Ok(())
}
