//! `GET /scim/Groups`, and a group's members and subgroups.

use axum::Json;
use serde_json::Value;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::listing::SearchResults;
use woad_identity::{GroupId, RecordKey as _, UserId};

use super::parse_group_id;
use crate::objects::{GroupObject, ObjectRenderer, ResourceReference};
use crate::operation::{IamCall, ListResponse, ScimResponse, load_each};
use crate::path::IdPath;
use crate::scim::parse_page;
use crate::scim::projection::AttributeProjection;

/// A group with only the requested attributes.
#[derive(Debug, serde::Serialize, schemars::JsonSchema)]
#[serde(transparent)]
#[schemars(rename = "ListedGroup")]
pub(super) struct PartialGroup(#[schemars(with = "GroupObject")] Value);

type ListResult<T> = Result<ScimResponse<Json<ListResponse<T>>>, IamError>;

pub(super) async fn list_groups(call: IamCall) -> ListResult<PartialGroup> {
    let page = parse_page(&call)?;
    let attributes = AttributeProjection::from_call(&call);
    let list = call.find_page(
        Permission::ReadUsers,
        page,
        |_, lists| Ok(SearchResults { total: lists.groups.len(), ids: lists.groups.by_id().ids(page.range()) }),
        |access, renderer, id| {
            let group = access.group(GroupId(id))?.map(|group| renderer.render_group(&group)).transpose()?;
            Ok(group.map(|group| attributes.apply(&group)).transpose()?.map(PartialGroup))
        },
    );
    list.await.map(|list| ScimResponse(Json(list.with_scim_schema())))
}

/// Lists a group's members, sorted by user name.
pub(super) async fn list_members(call: IamCall<(), IdPath>) -> ListResult<ResourceReference> {
    let page = parse_page(&call)?;
    let id = parse_group_id(&call.path);
    let permission = id.as_ref().map_or(Permission::ReadUsers, |id| Permission::ReadGroup(*id));
    let list = call.find_page(
        permission,
        page,
        |access, lists| {
            let id = id.clone()?;
            access.group(id)?.ok_or_else(|| super::group_not_found(&id.to_string()))?;
            let members = lists.select_members(access, id)?;
            Ok(lists.search_selected_users(&members, "", page.range()))
        },
        |access, renderer, id| Ok(access.user(UserId(id))?.map(|user| renderer.user_reference(&user))),
    );
    list.await.map(|list| ScimResponse(Json(list.with_scim_schema())))
}

/// Lists a group's direct subgroups, sorted by name.
pub(super) async fn list_subgroups(call: IamCall<(), IdPath>) -> ListResult<ResourceReference> {
    let page = parse_page(&call)?;
    let id = parse_group_id(&call.path);
    let permission = id.as_ref().map_or(Permission::ReadUsers, |id| Permission::ReadGroup(*id));
    let list = call.read(|view| {
        let access = call.authorize_read(view, permission)?;
        let id = id.clone()?;
        access.group(id)?.ok_or_else(|| super::group_not_found(&id.to_string()))?;
        let (total, children) = page.slice(access.subgroups(Some(id))?);
        let renderer = ObjectRenderer::new(access, &call.realm.row);
        Ok(page
            .to_response(total, load_each(children, |group| renderer.find_group_reference(group.id()))?)
            .with_scim_schema())
    });
    list.await.map(|list| ScimResponse(Json(list)))
}
