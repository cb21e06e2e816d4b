//! Lists, sets and removes an account's labels: `/iam/account/{id}/labels`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;

use super::load_user;
use crate::labels_and_attributes::{LabelView, SetLabelRequest, parse_account_id};
use crate::objects::LabelObject;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/account/{id}/labels";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List an account's labels"), list)
        .with(&Operation::put(PATH, "Set an account label"), set)
        .with(&Operation::delete(PATH, "Remove an account label").query(&["prefix", "name"]), remove)
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<Vec<LabelView>>, IamError> {
    let id = parse_account_id(&call.path.id)?;
    let user = call.read(|view| load_user(&call, view, Permission::ReadAccount(id), id)).await?;
    Ok(Json(user.row.labels.iter().map(|label| LabelView::from(LabelObject::from(label))).collect()))
}

async fn set(call: IamCall<SetLabelRequest, IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let label = call.body(Permission::Administer).await?.validate();
    let id = parse_account_id(&call.path.id)?;
    let result = call.transact(|tx| {
        load_user(&call, tx, Permission::Administer, id)?;
        let realm = call.load_realm(tx)?;
        user::set_label(tx, &realm, id, &label.clone()?, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}

async fn remove(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_account_id(&call.path.id)?;
    let label = SetLabelRequest::parse_params(&call);
    let result = call.transact(|tx| {
        load_user(&call, tx, Permission::Administer, id)?;
        let realm = call.load_realm(tx)?;
        let label = label.clone()?;
        user::remove_label(tx, &realm, id, &label.prefix, &label.name, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(drop)
}
