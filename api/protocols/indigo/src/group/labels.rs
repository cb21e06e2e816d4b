//! `/iam/group/{id}/labels`. The label `wlcg.optional-group` makes a group optional in tokens, and `voms.role` makes it
//! a role.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::group;
use woad_identity::step::Step;

use super::existing;
use crate::fields::{LabelView, NewLabel, group as named_group};
use crate::objects::LabelObject;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/group/{id}/labels";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List a group's labels"), list)
        .with(&Operation::put(PATH, "Set a group label"), set)
        .with(&Operation::delete(PATH, "Remove a group label").query(&["prefix", "name"]), remove)
}

async fn list(call: Call) -> Result<Json<Vec<LabelView>>, IamError> {
    let id = named_group(&call, 0)?;
    let group = call.read(|view| existing(&call, view, Right::ReadGroups, id)).await?;
    Ok(Json(group.row.labels.iter().map(|label| LabelView::from(LabelObject::from(label))).collect()))
}

async fn set(call: Call<NewLabel>) -> Result<Empty<200>, IamError> {
    let label = call.body(Right::Administer).await?.checked();
    let id = named_group(&call, 0);
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = id.clone()?;
        existing(&call, tx, Right::Administer, id)?;
        Ok(group::set_label(tx, call.realm_id(), id, &label.clone()?, &call.caller).step()?)
    });
    done.await.map(|_| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    let (id, label) = (named_group(&call, 0), NewLabel::named(&call));
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = id.clone()?;
        existing(&call, tx, Right::Administer, id)?;
        let label = label.clone()?;
        Ok(group::remove_label(tx, call.realm_id(), id, &label.prefix, &label.name, &call.caller).step()?)
    });
    done.await.map(drop)
}
