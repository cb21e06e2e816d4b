//! Lists, sets and removes a group's attributes: `/iam/group/{id}/attributes`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group;

use super::load_group;
use crate::labels_and_attributes::{SetAttributeRequest, parse_group_id};
use crate::objects::AttributeObject;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/group/{id}/attributes";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List a group's attributes"), list)
        .with(&Operation::put(PATH, "Set a group attribute"), set)
        .with(&Operation::delete(PATH, "Remove a group attribute").query(&["name"]), remove)
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<Vec<AttributeObject>>, IamError> {
    let id = parse_group_id(&call.path.id)?;
    let group = call.read(|view| load_group(&call, view, Permission::ReadGroup(id), id)).await?;
    Ok(Json(group.row.attributes.iter().map(AttributeObject::from).collect()))
}

async fn set(call: IamCall<SetAttributeRequest, IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let attribute = call.body(Permission::Administer).await?.validate();
    let id = parse_group_id(&call.path.id);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = id.clone()?;
        load_group(&call, tx, Permission::Administer, id)?;
        Ok(group::set_attribute(tx, call.realm_id(), id, &attribute.clone()?, &call.caller).into_result()?)
    });
    result.await.map(|_| EmptyResponse)
}

async fn remove(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_group_id(&call.path.id);
    let attribute = SetAttributeRequest::parse_params(&call);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = id.clone()?;
        load_group(&call, tx, Permission::Administer, id)?;
        let attribute = attribute.clone()?;
        Ok(group::remove_attribute(tx, call.realm_id(), id, &attribute.name, &call.caller).into_result()?)
    });
    result.await.map(drop)
}
