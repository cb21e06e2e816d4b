//! `DELETE /Groups/{id}` (RFC 7644 §3.6). A group with subgroups is not deleted. Once the response is sent, the group
//! has no members. The membership rows may be too many for one transaction, so a job on the leader removes them.

use axum::response::Response;
use woad_http::Services;
use woad_identity::group;
use woad_identity::step::Step;

use super::change::{acting, begin};
use crate::answer;
use crate::call::Call;
use crate::fault::Fault;

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let id = super::named(&call)?;
    let conditions = call.conditions()?;
    let deleted = call.transact(&services, |tx| {
        begin(tx, &call, id, &conditions)?;
        let caller = acting(tx, &call, id)?;
        Ok(group::delete_with_members(tx, &call.realm, id, &caller).step()?)
    });
    deleted.await?;
    Ok(answer::none())
}
