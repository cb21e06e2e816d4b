//! `GET /iam/account/search`: searches users by a substring of their name or identifiers.

use axum::Json;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::listing::{Search, SearchOrder};

use crate::objects::PersonObject;
use crate::operation::{Call, ListOf, Operation, Operations, Page};

pub(super) fn operations(all: Operations) -> Operations {
    let search =
        Operation::get("/iam/account/search", "Search users by name, user name, email address, ID or certificate");
    all.with(&search.query(&["filter", "sortBy", "sortDirection", "count", "startIndex"]), search_people)
}

async fn search_people(call: Call) -> Result<Json<ListOf<PersonObject>>, IamError> {
    let page = Page::search(&call)?;
    let named = |name: &str| call.text(name).unwrap_or_default().to_ascii_lowercase();
    let by = match named("sortBy").as_str() {
        "email" => SearchOrder::Email,
        "creation" => SearchOrder::Created,
        _ => SearchOrder::Name,
    };
    let (text, descending) = (call.text("filter").unwrap_or_default(), named("sortDirection") == "desc");
    let found = call.found(
        Right::FindPeople,
        page,
        |seen, lists| {
            Ok(lists
                .search_people(&Search { text, by, descending, summary_only: seen.is_summary_only() }, page.places()))
        },
        |seen, shown, id| seen.user(UserId(id))?.map(|person| shown.found_person(&person)).transpose(),
    );
    found.await.map(Json)
}
