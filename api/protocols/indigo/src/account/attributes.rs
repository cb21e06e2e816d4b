//! `/iam/account/{id}/attributes`: name and value pairs that tokens and attribute certificates may carry.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::step::Step;
use woad_identity::user::{self, Provenance};

use super::existing;
use crate::fields::{NewAttribute, account};
use crate::objects::AttributeObject;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/account/{id}/attributes";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List an account's attributes"), list)
        .with(&Operation::put(PATH, "Set an account attribute"), set)
        .with(&Operation::delete(PATH, "Remove an account attribute").query(&["name"]), remove)
}

async fn list(call: Call) -> Result<Json<Vec<AttributeObject>>, IamError> {
    let id = account(&call, 0)?;
    let person = call.read(|view| existing(&call, view, Right::ReadAccount(id), id)).await?;
    Ok(Json(person.row.attributes.iter().map(AttributeObject::from).collect()))
}

async fn set(call: Call<NewAttribute>) -> Result<Empty<200>, IamError> {
    let attribute = call.body(Right::Administer).await?.checked();
    let id = account(&call, 0)?;
    let done = call.transact(|tx| {
        existing(&call, tx, Right::Administer, id)?;
        let (realm, by) = (call.realm(tx)?, Provenance::Administrator);
        user::set_attribute(tx, &realm, id, &attribute.clone()?, by, &call.caller).step()?;
        Ok(())
    });
    done.await.map(|_| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    let (id, attribute) = (account(&call, 0)?, NewAttribute::named(&call));
    let done = call.transact(|tx| {
        existing(&call, tx, Right::Administer, id)?;
        let realm = call.realm(tx)?;
        user::remove_attribute(tx, &realm, id, &attribute.clone()?.name, &call.caller).step()?;
        Ok(())
    });
    done.await.map(drop)
}
