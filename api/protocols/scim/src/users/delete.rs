//! `DELETE /Users/{id}` (RFC 7644 §3.6). Once the response is sent, the user no longer exists and everything issued to
//! them is invalid. This request removes the user's dependent rows if that is quick; otherwise a job on the leader
//! does.

use axum::response::Response;
use woad_http::Services;
use woad_identity::step::Step;
use woad_identity::user;
use woad_scim_resources::purge;

use super::Access;
use super::change::{acting, begin};
use crate::answer;
use crate::call::Call;
use crate::fault::Fault;

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let access = super::named(&call)?;
    delete(&services, &call, access).await
}

/// Deletes a user.
pub(crate) async fn delete(services: &Services, call: &Call, access: Access) -> Result<Response, Fault> {
    let conditions = call.conditions()?;
    let deleted = call.transact(services, |tx| {
        begin(tx, call, access, &conditions)?;
        let caller = acting(tx, call, access)?;
        Ok(user::delete(tx, &call.realm, access.id(), &caller).step()?)
    });
    deleted.await?;
    purge(&services.store, &call.request(), &call.realm, access.id()).await;
    Ok(answer::none())
}
