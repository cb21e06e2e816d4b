//! `GET /iam/group/search`: searches groups by a substring of their full name.

use axum::Json;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Right;

use crate::objects::GroupObject;
use crate::operation::{Call, ListOf, Operation, Operations, Page};

pub(super) fn operations(all: Operations) -> Operations {
    let search = Operation::get("/iam/group/search", "Search groups by full name or ID");
    all.with(&search.query(&["filter", "count", "startIndex"]), search_groups)
}

async fn search_groups(call: Call) -> Result<Json<ListOf<GroupObject>>, IamError> {
    let page = Page::search(&call)?;
    let text = call.text("filter").unwrap_or_default();
    let found = call.found(
        Right::ReadGroups,
        page,
        |_, lists| Ok(lists.search_groups(text, page.places())),
        |seen, shown, id| {
            let group = seen.group(GroupId(id))?.map(|group| shown.group(&group)).transpose()?;
            Ok(group.map(|group| GroupObject { schemas: None, ..group }))
        },
    );
    found.await.map(Json)
}
