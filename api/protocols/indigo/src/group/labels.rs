//! `/iam/group/{id}/labels`. The label `wlcg.optional-group` makes a group optional in the `wlcg.groups` claim, and
//! `voms.role` makes it a role.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group;

use super::load_group;
use crate::labels_and_attributes::{LabelView, SetLabelRequest, parse_group_id};
use crate::objects::LabelObject;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/group/{id}/labels";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List a group's labels"), list)
        .with(&Operation::put(PATH, "Set a group label"), set)
        .with(&Operation::delete(PATH, "Remove a group label").query(&["prefix", "name"]), remove)
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<Vec<LabelView>>, IamError> {
    let id = parse_group_id(&call.path.id)?;
    let group = call.read(|view| load_group(&call, view, Permission::ReadGroups, id)).await?;
    Ok(Json(group.row.labels.iter().map(|label| LabelView::from(LabelObject::from(label))).collect()))
}

async fn set(call: IamCall<SetLabelRequest, IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let label = call.body(Permission::Administer).await?.validate();
    let id = parse_group_id(&call.path.id);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = id.clone()?;
        load_group(&call, tx, Permission::Administer, id)?;
        Ok(group::set_label(tx, call.realm_id(), id, &label.clone()?, &call.caller).into_result()?)
    });
    result.await.map(|_| EmptyResponse)
}

async fn remove(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_group_id(&call.path.id);
    let label = SetLabelRequest::parse_params(&call);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = id.clone()?;
        load_group(&call, tx, Permission::Administer, id)?;
        let label = label.clone()?;
        Ok(group::remove_label(tx, call.realm_id(), id, &label.prefix, &label.name, &call.caller).into_result()?)
    });
    result.await.map(drop)
}
