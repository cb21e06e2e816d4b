//! Lists users: all users by ID, the users with a given name or email address, or a sorted search.

use axum::Json;
use raft_store_core::{AbortError, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::user_list::{UserAuthority, UserOrder, UserStatus};
use woad_http::{PermissionCheck, Problem, UnavailableError};
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::users::{PageCursor, UserListPage, UserListQuery};
use woad_identity::listing::{Collation, ListField};
use woad_identity::users::user::Authority;

use super::{MAX_PAGE, UserView};
use crate::call::{AdminCall, ClusterCall, bad_request};

/// One page of users.
#[derive(Serialize, JsonSchema)]
pub(crate) struct UserPage {
    users: Vec<UserView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
    /// The number of users on all pages; absent if a search matches more than 1000.
    #[serde(skip_serializing_if = "Option::is_none")]
    total: Option<usize>,
}

/// Handles `GET /v1/realms/{realm}/users`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<UserPage>, Problem> {
    let is_ordered =
        ["search", "status", "authority", "sort", "reverse"].iter().any(|name| call.query_param(name).is_some());
    match (call.query_param("name"), call.query_param("email")) {
        (Some(_), Some(_)) => Err(bad_request("Specify only one of name and email")),
        (Some(_), None) | (None, Some(_)) if is_ordered => {
            Err(bad_request("name and email cannot be combined with search, status, authority, sort or reverse"))
        }
        _ if is_ordered => list_ordered(&call).await,
        (name, email) => list_by_id(&call, name, email).await,
    }
    .map(Json)
}

async fn list_by_id(call: &ClusterCall, name: Option<&str>, email: Option<&str>) -> Result<UserPage, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.query_param("after").map(UserId::parse).transpose().map_err(|_| bad_request("after must be a user ID"))?;
    call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let (records, is_complete) = match (name, email) {
            (Some(name), _) => (access.user_by_name(name)?.into_iter().collect(), true),
            (_, Some(email)) => (access.users_by_email(email)?, true),
            (None, None) => (access.users(after, count)?, false),
        };
        let next = records.last().filter(|_| !is_complete && records.len() == count).map(|last| last.id().to_string());
        Ok(UserPage { users: records.iter().map(UserView::from_stored).collect::<Result<_, _>>()?, next, total: None })
    })
    .await
}

/// Builds a page from the in-memory listings.
async fn list_ordered(call: &ClusterCall) -> Result<UserPage, Problem> {
    let query = parse_query(call)?;
    let realm = call.read(|view| call.load_realm(view)).await?.key;
    let services = &call.services;
    let check = PermissionCheck { realm: &realm, caller: &call.caller, permission: Permission::ReadUsers };
    let page =
        services.listings.view_complete_at(&services.store, &call.request, check, call.freshness(), |access, lists| {
            build_page(query.fetch_page(&lists.users), access)
        });
    let page = page.await.map_err(Problem::from)?.ok_or(UnavailableError::STARTING)?;
    Ok(page.value)
}

/// Parses the search, filter, sort and paging parameters.
fn parse_query(call: &ClusterCall) -> Result<UserListQuery, Problem> {
    let invalid_value = |name: &str, allowed: String| bad_request(format!("{name} must be one of {allowed}"));
    let sort_field = match call.query_param("sort").map(UserOrder::from_name) {
        Some(None) => return Err(invalid_value("sort", UserOrder::names())),
        order => match order.flatten().unwrap_or_default() {
            UserOrder::UserName => ListField::UserName,
            UserOrder::FamilyName => ListField::FamilyName,
            UserOrder::Created => ListField::Created,
            UserOrder::Modified => ListField::Modified,
        },
    };
    let status = match call.query_param("status").map(UserStatus::from_name) {
        Some(None) => return Err(invalid_value("status", UserStatus::names())),
        status => status.flatten(),
    };
    let authority = match call.query_param("authority").map(UserAuthority::from_name) {
        Some(None) => return Err(invalid_value("authority", UserAuthority::names())),
        authority => authority.flatten(),
    };
    let is_reverse = match call.query_param("reverse") {
        None | Some("false") => false,
        Some("true") => true,
        Some(_) => return Err(bad_request("reverse must be true or false")),
    };
    let parse_cursor = |text| {
        PageCursor::parse(sort_field, is_reverse, text)
            .ok_or_else(|| bad_request("after must be the value of next in an earlier page with the same sort order"))
    };
    let after = call.query_param("after").map(parse_cursor);
    Ok(UserListQuery {
        collation: Collation::CodePoint,
        terms: Collation::CodePoint.parse_terms(call.query_param("search").unwrap_or_default()),
        active: status.map(|status| status == UserStatus::Active),
        authority: authority.map(|authority| match authority {
            UserAuthority::Administrator => Authority::Administrator,
            UserAuthority::Reader => Authority::Reader,
        }),
        sort_by: sort_field,
        is_reverse,
        after: after.transpose()?,
        page_size: call.page_size(MAX_PAGE)?,
        ..UserListQuery::default()
    })
}

fn build_page<R: Read>(page: UserListPage, access: ReadAccess<'_, R>) -> Result<UserPage, AbortError> {
    let mut users = Vec::with_capacity(page.ids.len());
    for id in page.ids {
        users.extend(access.user(UserId(id))?.as_ref().map(UserView::from_stored).transpose()?);
    }
    Ok(UserPage { users, next: page.next, total: page.total })
}
