//! `GET /scim/Groups`, and a group's members and subgroups.

use axum::Json;
use serde_json::Value;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::listing::Found;
use woad_identity::{GroupId, UserId};

use super::named;
use crate::objects::{GroupObject, Reference, Shown};
use crate::operation::{Call, ListOf, Scim, each};
use crate::scim::page;
use crate::scim::project::Attributes;

/// A group with only the requested attributes.
#[derive(Debug, serde::Serialize, schemars::JsonSchema)]
#[serde(transparent)]
pub(super) struct ListedGroup(#[schemars(with = "GroupObject")] Value);

type Answer<T> = Result<Scim<Json<ListOf<T>>>, IamError>;

pub(super) async fn groups(call: Call) -> Answer<ListedGroup> {
    let (page, attributes) = (page(&call)?, Attributes::of(&call));
    let list = call.found(
        Right::ReadPeople,
        page,
        |_, lists| Ok(Found { total: lists.groups.len(), ids: lists.groups.by_id().ids(page.places()) }),
        |seen, shown, id| {
            let group = seen.group(GroupId(id))?.map(|group| shown.group(&group)).transpose()?;
            Ok(group.map(|group| attributes.shown(&group)).transpose()?.map(ListedGroup))
        },
    );
    list.await.map(|list| Scim(Json(list.scim())))
}

/// Lists a group's members, sorted by user name.
pub(super) async fn members(call: Call) -> Answer<Reference> {
    let (page, id) = (page(&call)?, named(&call));
    let right = id.as_ref().map_or(Right::ReadPeople, |id| Right::ReadGroup(*id));
    let list = call.found(
        right,
        page,
        |seen, lists| {
            let id = id.clone()?;
            seen.group(id)?.ok_or_else(|| super::not_found(&id.to_string()))?;
            let members = seen.members(id, None, usize::MAX)?.into_iter().map(|member| member.key.1.0);
            Ok(lists.among(&members.collect::<Vec<_>>(), "", page.places()))
        },
        |seen, shown, id| Ok(seen.user(UserId(id))?.map(|person| shown.member(&person))),
    );
    list.await.map(|list| Scim(Json(list.scim())))
}

/// Lists a group's direct subgroups, sorted by name.
pub(super) async fn subgroups(call: Call) -> Answer<Reference> {
    let (page, id) = (page(&call)?, named(&call));
    let right = id.as_ref().map_or(Right::ReadPeople, |id| Right::ReadGroup(*id));
    let list = call.read(|view| {
        let seen = call.see(view, right)?;
        let id = id.clone()?;
        seen.group(id)?.ok_or_else(|| super::not_found(&id.to_string()))?;
        let (total, below) = page.of_all(seen.subgroups(Some(id))?);
        let shown = Shown::new(seen, &call.realm.row);
        Ok(page.list(total, each(below, |group| shown.subgroup(group.key.1))?).scim())
    });
    list.await.map(|list| Scim(Json(list)))
}
