//! `/iam/account/{id}/attributes`: name and value pairs that tokens and attribute certificates may carry.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user::{self, Provenance};

use super::load_user;
use crate::labels_and_attributes::{SetAttributeRequest, parse_account_id};
use crate::objects::AttributeObject;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/account/{id}/attributes";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List an account's attributes"), list)
        .with(&Operation::put(PATH, "Set an account attribute"), set)
        .with(&Operation::delete(PATH, "Remove an account attribute").query(&["name"]), remove)
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<Vec<AttributeObject>>, IamError> {
    let id = parse_account_id(&call.path.id)?;
    let user = call.read(|view| load_user(&call, view, Permission::ReadAccount(id), id)).await?;
    Ok(Json(user.row.attributes.iter().map(AttributeObject::from).collect()))
}

async fn set(call: IamCall<SetAttributeRequest, IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let attribute = call.body(Permission::Administer).await?.validate();
    let id = parse_account_id(&call.path.id)?;
    let result = call.transact(|tx| {
        load_user(&call, tx, Permission::Administer, id)?;
        let realm = call.load_realm(tx)?;
        let provenance = Provenance::Administrator;
        user::set_attribute(tx, &realm, id, &attribute.clone()?, provenance, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}

async fn remove(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_account_id(&call.path.id)?;
    let attribute = SetAttributeRequest::parse_params(&call);
    let result = call.transact(|tx| {
        load_user(&call, tx, Permission::Administer, id)?;
        let realm = call.load_realm(tx)?;
        user::remove_attribute(tx, &realm, id, &attribute.clone()?.name, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(drop)
}
