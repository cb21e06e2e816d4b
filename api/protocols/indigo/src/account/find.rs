//! `GET /iam/account/find/…`: finds users by one exact value, and returns a SCIM list.

use axum::Json;
use raft_store_core::{Abort, Stored, View};
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::listing::{Found, OfRealm};
use woad_identity::step::Stop;
use woad_identity::user::{Authority, DistinguishedName, Users};
use woad_identity::{GroupId, UserId};

use crate::objects::{PersonObject, Shown};
use crate::operation::{Call, ListOf, MemberCall, Operation, Operations, Page, Scim, each};

const FAULT: &str = "Invalid find account request";
const PAGE: &[&str] = &["filter", "count", "startIndex"];
/// Default page size when finding users by label.
const USUAL_LABELLED: i64 = 100;

type Answer = Result<Scim<Json<ListOf<PersonObject>>>, IamError>;

pub(super) fn operations(all: Operations) -> Operations {
    let find = |path, summary, query| Operation::get(path, summary).query(query).scim();
    let label = &["name", "value", "count", "startIndex"];
    let authority = &["authority", "count", "startIndex"];
    all.with(&find("/iam/account/find/bylabel", "Find users by label", label), by_label)
        .with(&find("/iam/account/find/byemail", "Find a user by email address", &["email"]), by_email)
        .with(&find("/iam/account/find/byusername", "Find a user by user name", &["username"]), by_user_name)
        .with(
            &find("/iam/account/find/bycertsubject", "Find a user by certificate subject", &["certificateSubject"]),
            by_subject,
        )
        .with(&find("/iam/account/find/byuuid/{id}", "Find a user by ID", &[]), by_id)
        .with(&find("/iam/account/find/byauthority", "Find users by authority", authority), by_authority)
        .with(&find("/iam/account/find/bygroup/{group}", "Find the users in a group", PAGE), by_group)
        .with(&find("/iam/account/find/notingroup/{group}", "Find the users who are not in a group", PAGE), not_in_group)
}

/// Returns the user that `find` finds. If several users share an email address, all of them are returned.
async fn exactly(
    call: &MemberCall,
    mut find: impl FnMut(Seen<'_, View<'_>>) -> Result<Vec<Stored<Users>>, Abort> + Send,
) -> Answer {
    let found = call.read(|view| {
        let seen = call.see(view, Right::ReadRealm)?;
        let shown = Shown::new(seen, &call.realm.row);
        Ok(find(seen)?.iter().map(|person| shown.person(person)).collect::<Result<Vec<_>, _>>()?)
    });
    let mut found = found.await?;
    Ok(Scim(Json(match found.len() {
        0 | 1 => ListOf::only(found.pop()),
        total => Page::whole(total).list(total, found).scim(),
    })))
}

async fn by_email(call: Call) -> Answer {
    let email = call.required("email")?.trim().to_owned();
    exactly(&call, |seen| seen.users_by_email(&email)).await
}

async fn by_user_name(call: Call) -> Answer {
    let name = call.required("username")?.trim().to_owned();
    exactly(&call, |seen| Ok(seen.user_by_name(&name)?.into_iter().collect())).await
}

async fn by_id(call: Call) -> Answer {
    let id = UserId::parse(call.parameter(0)).ok();
    exactly(&call, |seen| Ok(id.map(|id| seen.user(id)).transpose()?.flatten().into_iter().collect())).await
}

async fn by_subject(call: Call) -> Answer {
    let subject = DistinguishedName::read(call.required("certificateSubject")?).ok();
    exactly(&call, |seen| {
        let holders = subject.as_ref().map(|subject| seen.certificates_of(subject)).transpose()?.unwrap_or_default();
        each(holders, |(holder, _)| seen.user(holder))
    })
    .await
}

/// Returns a page of the users that `find` selects from the in-memory listings.
async fn listed(
    call: &MemberCall,
    page: Page,
    find: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<Found, Stop<IamError>> + Send,
) -> Answer {
    let found = call.found(Right::ReadRealm, page, find, |seen, shown, id| {
        seen.user(UserId(id))?.map(|person| shown.person(&person)).transpose()
    });
    found.await.map(|list| Scim(Json(list.scim())))
}

async fn by_label(call: Call) -> Answer {
    let (name, value) = (call.required("name")?, call.text("value"));
    let page = Page::lenient(&call, USUAL_LABELLED)?;
    listed(&call, page, |_, lists| Ok(lists.people_labelled("", name, value, page.places()))).await
}

async fn by_authority(call: Call) -> Answer {
    let text = call.required("authority")?.to_ascii_lowercase();
    let text = text.strip_prefix("role_").unwrap_or(&text);
    let page = Page::strict(&call, FAULT)?;
    let manager = text.strip_prefix("gm:").map(GroupId::parse);
    listed(&call, page, |seen, lists| match (text, &manager) {
        ("admin", _) => Ok(lists.people_with(Authority::Administrator, page.places())),
        ("reader", _) => Ok(lists.people_with(Authority::Reader, page.places())),
        ("user", _) => Ok(lists.others(&[], "", page.places())),
        (_, Some(Ok(group))) => {
            let managers: Vec<_> = seen.managers(*group)?.into_iter().map(|manager| manager.key.2.0).collect();
            Ok(lists.among(&managers, "", page.places()))
        }
        _ => Err(IamError::bad(format!("{FAULT}: authority is none of admin, reader, user and gm:<group>")).into()),
    })
    .await
}

/// Returns the IDs of the members of the group in the path.
fn members(call: &MemberCall, seen: Seen<'_, View<'_>>) -> Result<Vec<[u8; 16]>, Stop<IamError>> {
    let text = call.parameter(0);
    let unknown = || IamError::bad(format!("Group does not exist: {text}"));
    let group = GroupId::parse(text).map_err(|_| unknown())?;
    seen.group(group)?.ok_or_else(unknown)?;
    Ok(seen.members(group, None, usize::MAX)?.into_iter().map(|member| member.key.1.0).collect())
}

async fn by_group(call: Call) -> Answer {
    let page = Page::strict(&call, FAULT)?;
    let text = call.text("filter").unwrap_or_default();
    listed(&call, page, |seen, lists| Ok(lists.among(&members(&call, seen)?, text, page.places()))).await
}

async fn not_in_group(call: Call) -> Answer {
    let page = Page::strict(&call, FAULT)?;
    let text = call.text("filter").unwrap_or_default();
    listed(&call, page, |seen, lists| Ok(lists.others(&members(&call, seen)?, text, page.places()))).await
}
