//! Lists users: all users by ID, the users with a given name or email address, or a sorted search.

use axum::Json;
use raft_store_core::{Abort, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::order::{UserAuthority, UserOrder, UserStatus};
use woad_http::{Problem, Unavailable};
use woad_identity::UserId;
use woad_identity::access::{Right, Seen};
use woad_identity::listing::Field;
use woad_identity::listing::people::{Found, Place, Query};
use woad_identity::user::Authority;

use super::{MAX_PAGE, UserView};
use crate::call::{Call, ClusterCall, bad};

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

pub(crate) async fn list(call: Call) -> Result<Json<UserPage>, Problem> {
    let is_ordered = ["search", "status", "authority", "sort", "reverse"].iter().any(|name| call.text(name).is_some());
    match (call.text("name"), call.text("email")) {
        (Some(_), Some(_)) => Err(bad("Specify only one of name and email")),
        (Some(_), None) | (None, Some(_)) if is_ordered => {
            Err(bad("name and email can't be combined with search, status, authority, sort or reverse"))
        }
        _ if is_ordered => ordered(&call).await,
        (name, email) => by_id(&call, name, email).await,
    }
    .map(Json)
}

async fn by_id(call: &ClusterCall, name: Option<&str>, email: Option<&str>) -> Result<UserPage, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after: not a user id"))?;
    call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let (found, whole) = match (name, email) {
            (Some(name), _) => (seen.user_by_name(name)?.into_iter().collect(), true),
            (_, Some(email)) => (seen.users_by_email(email)?, true),
            (None, None) => (seen.users(after, count)?, false),
        };
        let next = found.last().filter(|_| !whole && found.len() == count).map(|last| last.key.1.to_string());
        Ok(UserPage { users: found.iter().map(UserView::of).collect::<Result<_, _>>()?, next, total: None })
    })
    .await
}

/// Builds a page from the in-memory listings.
async fn ordered(call: &ClusterCall) -> Result<UserPage, Problem> {
    let query = query(call)?;
    let realm = call.read(|view| call.realm(view)).await?.key;
    let (services, who) = (&call.running.services, (&realm, &call.caller, Right::ReadPeople));
    let page = services.listings.whole_at(&services.store, &call.request, who, call.freshness(), |seen, lists| {
        shown(query.page(&lists.users), seen)
    });
    let page = page.await.map_err(Problem::from)?.ok_or(Unavailable::STARTING)?;
    Ok(page.answer)
}

/// Parses the search, filter, sort and paging parameters.
fn query(call: &ClusterCall) -> Result<Query, Problem> {
    let known = |name: &str, all: String| bad(format!("{name} must be one of {all}"));
    let by = match call.text("sort").map(UserOrder::by_name) {
        Some(None) => return Err(known("sort", UserOrder::names())),
        order => match order.flatten().unwrap_or_default() {
            UserOrder::UserName => Field::UserName,
            UserOrder::FamilyName => Field::FamilyName,
            UserOrder::Created => Field::Created,
            UserOrder::Modified => Field::Modified,
        },
    };
    let status = match call.text("status").map(UserStatus::by_name) {
        Some(None) => return Err(known("status", UserStatus::names())),
        status => status.flatten(),
    };
    let authority = match call.text("authority").map(UserAuthority::by_name) {
        Some(None) => return Err(known("authority", UserAuthority::names())),
        authority => authority.flatten(),
    };
    let is_reverse = match call.text("reverse") {
        None | Some("false") => false,
        Some("true") => true,
        Some(_) => return Err(bad("reverse must be true or false")),
    };
    let place = |text| Place::parse(by, is_reverse, text).ok_or_else(|| bad("after must be the value of next in an earlier page with the same sort order"));
    let after = call.text("after").map(place);
    Ok(Query {
        words: Query::words(call.text("search").unwrap_or_default()),
        active: status.map(|status| status == UserStatus::Active),
        authority: authority.map(|authority| match authority {
            UserAuthority::Administrator => Authority::Administrator,
            UserAuthority::Reader => Authority::Reader,
        }),
        by,
        is_reverse,
        after: after.transpose()?,
        count: call.page_size(MAX_PAGE)?,
        ..Query::default()
    })
}

fn shown<R: Read>(found: Found, seen: Seen<'_, R>) -> Result<UserPage, Abort> {
    let mut users = Vec::with_capacity(found.ids.len());
    for id in found.ids {
        users.extend(seen.user(UserId(id))?.as_ref().map(UserView::of).transpose()?);
    }
    Ok(UserPage { users, next: found.next, total: found.total })
}
