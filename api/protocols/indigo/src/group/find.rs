//! `GET /iam/group/find/…`: finds groups by one exact value, and returns a SCIM list.

use axum::Json;
use raft_store_core::View;
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::{RealmLists, SearchResults};
use woad_identity::transaction_step::HandlerError;
use woad_identity::{GroupId, RecordKey as _, UserId};

use crate::objects::{GroupObject, ObjectRenderer};
use crate::operation::{AuthenticatedCall, IamCall, ListResponse, Operation, OperationTable, PageRange, ScimResponse};
use crate::path::AccountPath;

/// Default page size when finding groups by label.
const DEFAULT_LABEL_PAGE_SIZE: i64 = 100;

type GroupListResult = Result<ScimResponse<Json<ListResponse<GroupObject>>>, IamError>;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let find = |path, summary, query| Operation::get(path, summary).query(query).scim();
    let label = &["name", "value", "count", "startIndex"];
    let page = &["filter", "count", "startIndex"];
    table
        .with(&find("/iam/group/find/byname", "Find a group by full name", &["name"]), find_by_name)
        .with(&find("/iam/group/find/bylabel", "Find groups by label", label), find_by_label)
        .with(
            &find("/iam/group/find/unsubscribed/{account}", "Find the groups that a user is not in", page),
            find_unsubscribed,
        )
}

async fn find_by_name(call: IamCall) -> GroupListResult {
    let name = call.required_param("name")?;
    let result = call.read(|view| {
        let access = call.authorize_read(view, Permission::ReadRealm)?;
        let group = access.group_by_full_name(name)?;
        Ok(group.map(|group| ObjectRenderer::new(access, &call.realm.row).render_group(&group)).transpose()?)
    });
    result.await.map(|group| ScimResponse(Json(ListResponse::from_single(group))))
}

/// Returns a page of the groups that `find` selects from the in-memory listings.
async fn find_page(
    call: &AuthenticatedCall,
    page: PageRange,
    find: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<SearchResults, HandlerError<IamError>> + Send,
) -> GroupListResult {
    let response = call.find_page(Permission::ReadRealm, page, find, |access, renderer, id| {
        access.group(GroupId(id))?.map(|group| renderer.render_group(&group)).transpose()
    });
    response.await.map(|list| ScimResponse(Json(list.with_scim_schema())))
}

async fn find_by_label(call: IamCall) -> GroupListResult {
    let name = call.required_param("name")?;
    let value = call.param("value");
    let page = PageRange::parse_lenient(&call, DEFAULT_LABEL_PAGE_SIZE)?;
    find_page(&call, page, |_, lists| Ok(lists.groups_with_label("", name, value, page.range()))).await
}

async fn find_unsubscribed(call: IamCall<(), AccountPath>) -> GroupListResult {
    let page = PageRange::parse_strict(&call, "Invalid find group request")?;
    let user = UserId::parse(&call.path.account).ok();
    let text = call.param("filter").unwrap_or_default();
    find_page(&call, page, |access, lists| {
        let joined = user.map(|user| access.user_memberships(user)).transpose()?.unwrap_or_default();
        let joined: Vec<[u8; 16]> = joined.into_iter().map(|membership| membership.group_id().0).collect();
        let others = lists
            .search_groups_by_code_point(text, 0..usize::MAX)
            .ids
            .into_iter()
            .filter(|id| !joined.contains(id))
            .collect();
        let (total, ids) = page.slice(others);
        Ok(SearchResults { total, ids })
    })
    .await
}
