//! `/iam/account/{id}/labels`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::step::Step;
use woad_identity::user;

use super::existing;
use crate::fields::{LabelView, NewLabel, account};
use crate::objects::LabelObject;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/account/{id}/labels";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List an account's labels"), list)
        .with(&Operation::put(PATH, "Set an account label"), set)
        .with(&Operation::delete(PATH, "Remove an account label").query(&["prefix", "name"]), remove)
}

async fn list(call: Call) -> Result<Json<Vec<LabelView>>, IamError> {
    let id = account(&call, 0)?;
    let person = call.read(|view| existing(&call, view, Right::ReadAccount(id), id)).await?;
    Ok(Json(person.row.labels.iter().map(|label| LabelView::from(LabelObject::from(label))).collect()))
}

async fn set(call: Call<NewLabel>) -> Result<Empty<200>, IamError> {
    let label = call.body(Right::Administer).await?.checked();
    let id = account(&call, 0)?;
    let done = call.transact(|tx| {
        existing(&call, tx, Right::Administer, id)?;
        let realm = call.realm(tx)?;
        user::set_label(tx, &realm, id, &label.clone()?, &call.caller).step()?;
        Ok(())
    });
    done.await.map(|_| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    let (id, label) = (account(&call, 0)?, NewLabel::named(&call));
    let done = call.transact(|tx| {
        existing(&call, tx, Right::Administer, id)?;
        let (realm, label) = (call.realm(tx)?, label.clone()?);
        user::remove_label(tx, &realm, id, &label.prefix, &label.name, &call.caller).step()?;
        Ok(())
    });
    done.await.map(drop)
}
