//! `DELETE /scim/Users/{id}`.

use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::step::Step;
use woad_identity::user;
use woad_scim_resources::purge;

use super::{named, not_found};
use crate::operation::Call;

pub(super) async fn handle(call: Call) -> Result<(), IamError> {
    let id = named(&call);
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::Provision)?;
        let id = id.clone()?;
        seen.user(id)?.ok_or_else(|| not_found(&id.to_string()))?;
        user::delete(tx, call.realm_id(), id, &call.caller).step()?;
        Ok(id)
    });
    let id = done.await?.answer;
    purge(&call.services.store, &call.request(), call.realm_id(), id).await;
    Ok(())
}
