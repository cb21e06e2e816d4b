//! `GET /iam/group/search`: searches groups by a substring of their full name.

use axum::Json;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Permission;

use crate::objects::GroupObject;
use crate::operation::{IamCall, ListResponse, Operation, OperationTable, PageRange};

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let search = Operation::get("/iam/group/search", "Search groups by full name or ID");
    table.with(&search.query(&["filter", "count", "startIndex"]), search_groups)
}

async fn search_groups(call: IamCall) -> Result<Json<ListResponse<GroupObject>>, IamError> {
    let page = PageRange::parse_for_search(&call)?;
    let text = call.param("filter").unwrap_or_default();
    let response = call.find_page(
        Permission::ReadGroups,
        page,
        |_, lists| Ok(lists.search_groups_by_code_point(text, page.range())),
        |access, renderer, id| {
            let group = access.group(GroupId(id))?.map(|group| renderer.render_group(&group)).transpose()?;
            Ok(group.map(|group| GroupObject { schemas: None, ..group }))
        },
    );
    response.await.map(Json)
}
