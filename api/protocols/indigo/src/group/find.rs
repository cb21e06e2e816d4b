//! `GET /iam/group/find/…`: finds groups by one exact value, and returns a SCIM list.

use axum::Json;
use raft_store_core::View;
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::listing::{Found, OfRealm};
use woad_identity::step::Stop;
use woad_identity::{GroupId, UserId};

use crate::objects::{GroupObject, Shown};
use crate::operation::{Call, ListOf, MemberCall, Operation, Operations, Page, Scim};

/// Default page size when finding groups by label.
const USUAL_LABELLED: i64 = 100;

type Answer = Result<Scim<Json<ListOf<GroupObject>>>, IamError>;

pub(super) fn operations(all: Operations) -> Operations {
    let find = |path, summary, query| Operation::get(path, summary).query(query).scim();
    let label = &["name", "value", "count", "startIndex"];
    let page = &["filter", "count", "startIndex"];
    all.with(&find("/iam/group/find/byname", "Find a group by full name", &["name"]), by_name)
        .with(&find("/iam/group/find/bylabel", "Find groups by label", label), by_label)
        .with(&find("/iam/group/find/unsubscribed/{account}", "Find the groups that a user is not in", page), unsubscribed)
}

async fn by_name(call: Call) -> Answer {
    let name = call.required("name")?;
    let found = call.read(|view| {
        let seen = call.see(view, Right::ReadRealm)?;
        let group = seen.group_by_full_name(name)?;
        Ok(group.map(|group| Shown::new(seen, &call.realm.row).group(&group)).transpose()?)
    });
    found.await.map(|found| Scim(Json(ListOf::only(found))))
}

/// Returns a page of the groups that `find` selects from the in-memory listings.
async fn listed(
    call: &MemberCall,
    page: Page,
    find: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<Found, Stop<IamError>> + Send,
) -> Answer {
    let found = call.found(Right::ReadRealm, page, find, |seen, shown, id| {
        seen.group(GroupId(id))?.map(|group| shown.group(&group)).transpose()
    });
    found.await.map(|list| Scim(Json(list.scim())))
}

async fn by_label(call: Call) -> Answer {
    let (name, value) = (call.required("name")?, call.text("value"));
    let page = Page::lenient(&call, USUAL_LABELLED)?;
    listed(&call, page, |_, lists| Ok(lists.groups_labelled("", name, value, page.places()))).await
}

async fn unsubscribed(call: Call) -> Answer {
    let page = Page::strict(&call, "Invalid find group request")?;
    let user = UserId::parse(call.parameter(0)).ok();
    let text = call.text("filter").unwrap_or_default();
    listed(&call, page, |seen, lists| {
        let theirs = user.map(|user| seen.memberships_of(user)).transpose()?.unwrap_or_default();
        let theirs: Vec<[u8; 16]> = theirs.into_iter().map(|membership| membership.key.2.0).collect();
        let others =
            lists.search_groups(text, 0..usize::MAX).ids.into_iter().filter(|id| !theirs.contains(id)).collect();
        let (total, ids) = page.of_all(others);
        Ok(Found { total, ids })
    })
    .await
}
