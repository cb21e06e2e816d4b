//! `GET /iam/group/{id}/group-managers`.

use axum::Json;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Right;

use crate::objects::{PersonObject, Shown};
use crate::operation::{Call, Operation, Operations, each};

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/iam/group/{id}/group-managers", "List a group's managers"), list)
}

async fn list(call: Call) -> Result<Json<Vec<PersonObject>>, IamError> {
    let text = call.parameter(0);
    let id = GroupId::parse(text).ok();
    let right = id.map_or(Right::ReadPeople, Right::ReadGroup);
    let managers = call.read(|view| {
        let seen = call.see(view, right)?;
        let unknown = || IamError::bad(format!("Group '{text}' not found"));
        let id = id.ok_or_else(unknown)?;
        seen.group(id)?.ok_or_else(unknown)?;
        let shown = Shown::new(seen, &call.realm.row);
        let one = |manager| seen.user(manager)?.map(|person| shown.person(&person)).transpose();
        Ok(each(seen.managers(id)?.into_iter().map(|manager| manager.key.2).collect(), one)?)
    });
    managers.await.map(Json)
}
