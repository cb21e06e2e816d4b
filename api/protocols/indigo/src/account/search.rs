//! `GET /iam/account/search`: searches users by a substring of their name or identifiers.

use axum::Json;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::listing::{SearchOrder, UserSearch};

use crate::objects::UserObject;
use crate::operation::{IamCall, ListResponse, Operation, OperationTable, PageRange};

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let search =
        Operation::get("/iam/account/search", "Search users by name, user name, email address, ID or certificate");
    table.with(&search.query(&["filter", "sortBy", "sortDirection", "count", "startIndex"]), search_users)
}

async fn search_users(call: IamCall) -> Result<Json<ListResponse<UserObject>>, IamError> {
    let page = PageRange::parse_for_search(&call)?;
    let lowercase_param = |name: &str| call.param(name).unwrap_or_default().to_ascii_lowercase();
    let search_order = match lowercase_param("sortBy").as_str() {
        "email" => SearchOrder::Email,
        "creation" => SearchOrder::Created,
        _ => SearchOrder::Name,
    };
    let text = call.param("filter").unwrap_or_default();
    let descending = lowercase_param("sortDirection") == "desc";
    let response = call.find_page(
        Permission::SearchUsers,
        page,
        |access, lists| {
            Ok(lists.search_users(
                &UserSearch { text, sort_by: search_order, descending, summary_only: access.is_summary_only() },
                page.range(),
            ))
        },
        |access, renderer, id| access.user(UserId(id))?.map(|user| renderer.render_user_summary(&user)).transpose(),
    );
    response.await.map(Json)
}
