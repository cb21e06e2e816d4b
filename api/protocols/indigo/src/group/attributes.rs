//! `/iam/group/{id}/attributes`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::group;
use woad_identity::step::Step;

use super::existing;
use crate::fields::{NewAttribute, group as named_group};
use crate::objects::AttributeObject;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/group/{id}/attributes";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List a group's attributes"), list)
        .with(&Operation::put(PATH, "Set a group attribute"), set)
        .with(&Operation::delete(PATH, "Remove a group attribute").query(&["name"]), remove)
}

async fn list(call: Call) -> Result<Json<Vec<AttributeObject>>, IamError> {
    let id = named_group(&call, 0)?;
    let group = call.read(|view| existing(&call, view, Right::ReadGroup(id), id)).await?;
    Ok(Json(group.row.attributes.iter().map(AttributeObject::from).collect()))
}

async fn set(call: Call<NewAttribute>) -> Result<Empty<200>, IamError> {
    let attribute = call.body(Right::Administer).await?.checked();
    let id = named_group(&call, 0);
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = id.clone()?;
        existing(&call, tx, Right::Administer, id)?;
        Ok(group::set_attribute(tx, call.realm_id(), id, &attribute.clone()?, &call.caller).step()?)
    });
    done.await.map(|_| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    let (id, attribute) = (named_group(&call, 0), NewAttribute::named(&call));
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = id.clone()?;
        existing(&call, tx, Right::Administer, id)?;
        let attribute = attribute.clone()?;
        Ok(group::remove_attribute(tx, call.realm_id(), id, &attribute.name, &call.caller).step()?)
    });
    done.await.map(drop)
}
